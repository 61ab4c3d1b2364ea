//! Writes the plan of another import as a table, for an operator to fill in.

use std::{
    collections::HashSet,
    fs::File,
    io::{self, Write as _},
    path::{Path, PathBuf},
};

use super::sheet::{COLUMNS, Column};
use crate::{
    import::{
        files::SourceFile,
        plan::{Plan, PlannedCaption, PlannedVideo, Remarks},
    },
    table::enum_name,
};

/// Never replaces a file, because somebody may have filled it in.
pub fn write(path: &Path, plan: &Plan, remarks: &mut Remarks) -> io::Result<()> {
    let mut file = File::create_new(path)?;
    let mut folder = path.canonicalize()?;
    folder.pop();
    let is_needed = |column: Column| match column {
        Column::Tags => plan.videos.iter().any(|video| !video.tags.is_empty()),
        Column::AllowDownload => plan.videos.iter().any(|video| video.downloads_off),
        _ => true,
    };
    let (columns, header): (Vec<Column>, Vec<&str>) = COLUMNS.into_iter().filter(|(one, _)| is_needed(*one)).unzip();
    let rows = in_order(plan, remarks)
        .into_iter()
        .map(|(video, collection)| columns.iter().map(|column| cell(*column, video, &collection, &folder)).collect());
    file.write_all(triton_spreadsheet::write(b',', &header, rows)?.as_bytes())
}

/// Each video once, with the title of its first playlist. The order of the rows is that of the playlists.
fn in_order<'a>(plan: &'a Plan, remarks: &mut Remarks) -> Vec<(&'a PlannedVideo, String)> {
    let mut rows = Vec::new();
    let mut placed = HashSet::new();
    let mut titles = HashSet::new();
    for playlist in &plan.playlists {
        // Equal titles would join two playlists.
        let mut title = playlist.title.clone();
        let mut number = 1;
        while !titles.insert(title.to_lowercase()) {
            number += 1;
            title = format!("{:.280} ({number})", playlist.title);
        }
        for &index in &playlist.videos {
            let video = &plan.videos[index];
            if placed.insert(index) {
                rows.push((video, title.clone()));
            } else {
                let source = format!("{}: {title}", video.file);
                remarks.note(source, "A row has only one collection, so the table lacks this further one.");
            }
        }
    }
    let others = plan.videos.iter().enumerate().filter(|(index, _)| !placed.contains(index));
    rows.extend(others.map(|(_, video)| (video, String::new())));
    rows
}

fn cell(column: Column, video: &PlannedVideo, collection: &str, folder: &Path) -> String {
    let caption = |one: &PlannedCaption| format!("{}={}", one.language, path_from(folder, &one.file));
    match column {
        Column::File => path_from(folder, &video.file),
        Column::Title => video.title.clone(),
        Column::Description => video.description.clone(),
        Column::RecordedAt => {
            video.recorded_in.clone().or(video.recorded_at.map(|time| time.to_string())).unwrap_or_default()
        }
        Column::Owner | Column::Groups => String::new(),
        Column::Collection => collection.to_owned(),
        Column::Visibility => enum_name(&video.visibility),
        Column::Captions => video.captions.iter().map(caption).collect::<Vec<_>>().join("\n"),
        Column::OldId => video.listed_as.clone().unwrap_or_default(),
        Column::Tags => video.tags.join(", "),
        Column::AllowDownload => if video.downloads_off { "no" } else { "yes" }.to_owned(),
    }
}

fn path_from(folder: &Path, file: &SourceFile) -> String {
    let shared = folder.iter().zip(file.location()).take_while(|(one, other)| one == other).count();
    let mut path: PathBuf = folder.iter().skip(shared).map(|_| "..").collect();
    path.extend(file.location().iter().skip(shared));
    path.to_string_lossy().into_owned()
}
