//! Reads the YouTube part of a Google Takeout, in any language.
//!
//! The names of its folders, files and columns are translated, so tables are recognised by their values. The tables
//! and the videos can be in different archives.

mod duration;
mod matching;
mod playlists;
mod privacy;
mod table;
mod video_table;

use std::collections::{BTreeSet, HashMap, HashSet};

pub(super) use self::table::is_video_id;
use self::{
    matching::{Match, Titles},
    table::Table,
    video_table::VideoRow,
};
use super::Pool;
use crate::import::{
    files::{SourceFile, name_of},
    plan::{Plan, PlannedVideo, Remarks},
};

pub(super) fn read(pool: &mut Pool, plan: &mut Plan, remarks: &mut Remarks) {
    let products: BTreeSet<String> = pool.iter().filter(|file| file.has_extension("csv")).map(product).collect();
    for name in products {
        read_product(&name, pool, plan, remarks);
    }
    // As plain files, they would lose their details for good.
    let is_in_takeout =
        |file: &SourceFile| file.path.ancestors().nth(3).is_some_and(|above| above.ends_with("Takeout"));
    for file in pool.take_all(|file| file.is_media() && is_in_takeout(file) && product(file).contains("YouTube")) {
        remarks.error(file, "The table with its title and privacy is missing. Name all parts of the Takeout at once.");
    }
}

/// The name of the folder above the file's folder, such as "YouTube and YouTube Music". A table only describes videos
/// of the same product. Otherwise, an unrelated file with the title of a public video would be published.
fn product(file: &SourceFile) -> String {
    let name = file.folder().parent().map(name_of).unwrap_or_default();
    if name.to_lowercase().ends_with(".zip") { String::new() } else { name }
}

fn read_product(name: &str, pool: &mut Pool, plan: &mut Plan, remarks: &mut Remarks) {
    let is_video = |file: &SourceFile| file.is_media() && product(file) == name;
    let stems: Vec<String> = pool.iter().filter(|file| is_video(file)).map(|file| file.stem().to_owned()).collect();
    let (mut rows, mut others, mut used) = (Vec::new(), Vec::new(), Vec::new());
    for file in pool.iter().filter(|file| file.has_extension("csv") && product(file) == name) {
        let table = match file.text() {
            Ok(text) => Table::parse(&text),
            Err(error) if name.contains("YouTube") => {
                remarks.unreadable(file, error);
                continue;
            }
            Err(_) => continue,
        };
        match video_table::rows(&table, &stems) {
            Some(found) => {
                rows.extend(found);
                used.push(file.path.clone());
            }
            None => others.push((file.clone(), table)),
        }
    }
    if rows.is_empty() {
        return;
    }
    let by_id = add_videos(pool.take_all(is_video), &without_repetitions(rows), plan, remarks);
    used.extend(playlists::read(&others, &by_id, plan, remarks));
    for path in used {
        pool.take(&path);
    }
}

/// Two exports of one channel list the same videos. If they disagree about the privacy, the video is private.
fn without_repetitions(rows: Vec<VideoRow>) -> Vec<VideoRow> {
    let (mut unique, mut places) = (Vec::<VideoRow>::new(), HashMap::new());
    for row in rows {
        let place = *places.entry((row.id.clone(), row.title.clone())).or_insert(unique.len());
        match unique.get_mut(place) {
            Some(first) if first.visibility != row.visibility => first.visibility = None,
            Some(_) => {}
            None => unique.push(row),
        }
    }
    unique
}

/// Returns the index in the plan for each id.
fn add_videos(
    files: Vec<SourceFile>,
    rows: &[VideoRow],
    plan: &mut Plan,
    remarks: &mut Remarks,
) -> HashMap<String, usize> {
    let stems: Vec<&str> = files.iter().map(SourceFile::stem).collect();
    let mut durations = HashMap::new();
    let matches = Titles::new(rows.iter().map(|row| row.title.as_str())).assign(&stems, |file, row| {
        let own_ms = *durations.entry(file).or_insert_with(|| files[file].read(duration::of_mp4_ms).ok());
        Some(own_ms?.abs_diff(rows[row].duration_ms?))
    });
    let (mut by_id, mut with_file) = (HashMap::new(), HashSet::new());
    for (file, found) in files.into_iter().zip(matches) {
        let mut video = PlannedVideo::of(file);
        match found {
            Match::One(row) => {
                rows[row].describe(&mut video, remarks);
                with_file.insert(row);
                by_id.insert(rows[row].id.clone(), plan.videos.len());
            }
            Match::Tie(tied) => {
                let reason =
                    "Its title and length fit several videos, so it is private and has no details or playlists.";
                remarks.note(&video.file, reason);
                if tied.iter().all(|row| rows[*row].title == rows[tied[0]].title) {
                    video.set_title(&rows[tied[0]].title);
                }
                with_file.extend(tied);
            }
            Match::None => remarks.note(&video.file, "No table lists it, so it is private and named after its file."),
        }
        plan.add(video);
    }
    for (_, row) in rows.iter().enumerate().filter(|(index, _)| !with_file.contains(index)) {
        remarks.note(&row.title, "The table lists this video, but its file is missing. Name all parts of the Takeout.");
    }
    by_id
}
