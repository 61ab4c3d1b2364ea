//! Reads `playlists.csv` and the tables with the videos of each playlist.

use std::{collections::HashMap, path::PathBuf};

use super::{
    matching::{Match, Titles, without_number},
    privacy,
    table::{Table, cell, is_channel_id, is_playlist_id, is_time, is_video_id},
};
use crate::import::{
    files::SourceFile,
    plan::{Plan, Playlist, Remarks, narrower},
};

const TITLE: [&str; 4] = ["playlisttitleoriginal", "playlisttiteloriginal", "title", "titel"];
const DESCRIPTION: [&str; 2] = ["description", "beschreibung"];

/// Plans the playlists among these tables, and returns the paths of the tables that it has used.
pub(super) fn read(
    tables: &[(SourceFile, Table)],
    by_id: &HashMap<String, usize>,
    plan: &mut Plan,
    remarks: &mut Remarks,
) -> Vec<PathBuf> {
    let mut add = |mut playlist: Playlist, entries: &[Vec<String>], remarks: &mut Remarks| {
        let id = |row: &Vec<String>| row.iter().find(|cell| is_video_id(cell)).cloned();
        let ids: Vec<String> = entries.iter().filter_map(id).collect();
        playlist.videos = ids.iter().filter_map(|id| by_id.get(id)).copied().collect();
        remarks.missing_in_playlist(&playlist.title, entries.len() - playlist.videos.len());
        plan.playlists.push(playlist);
    };
    let overviews = tables.iter().filter(|(_, table)| table.shaped(is_playlist_id).is_some());
    let folders: Vec<_> = overviews.filter_map(|(file, _)| file.folder().file_name()).collect();
    let (lists, others): (Vec<_>, Vec<_>) = tables.iter().partition(|(file, table)| {
        let is_beside_overview = file.folder().file_name().is_some_and(|folder| folders.contains(&folder));
        let is_list = is_beside_overview || (table.header.len() == 2 && file.stem().contains('-'));
        is_list && has_entries(table)
    });
    let overviews = others.iter().filter(|(_, table)| table.shaped(is_playlist_id).is_some());
    let cells = Titles::new(overviews.flat_map(|(_, table)| table.rows.iter().flatten()).map(String::as_str));
    let stems: Vec<String> = lists.iter().map(|(file, _)| title_in_name(file.stem(), &cells)).collect();
    let mut used: Vec<PathBuf> = lists.iter().map(|(file, _)| file.path.clone()).collect();
    let mut described: Vec<Playlist> = Vec::new();
    for (file, table) in others {
        if let Some((playlist, entries)) = single_playlist(table, remarks) {
            add(playlist, entries, remarks);
        } else if let Some(playlists) = playlists(table, &stems, remarks) {
            for new in playlists {
                match described.iter_mut().find(|old| old.key == new.key) {
                    Some(old) => old.visibility = narrower(old.visibility, new.visibility),
                    None => described.push(new),
                }
            }
        } else {
            continue;
        }
        used.push(file.path.clone());
    }
    let matches = Titles::new(described.iter().map(|playlist| playlist.title.as_str())).assign(&stems, |_, _| None);
    for (((file, table), stem), found) in lists.into_iter().zip(stems).zip(matches) {
        let playlist = match found {
            Match::One(index) => described[index].clone(),
            Match::Tie(_) | Match::None => {
                remarks.note(file, "Its title fits no playlist, or several. Its collection is private.");
                Playlist::private(format!("takeout {}", file.name), stem)
            }
        };
        add(playlist, &table.rows, remarks);
    }
    used
}

/// Returns true if the table has ids of videos, and none of a playlist. Titles can look like the id of a video.
fn has_entries(table: &Table) -> bool {
    let mut cells = table.rows.iter().flatten();
    !cells.clone().any(|cell| is_playlist_id(cell) && !is_video_id(cell)) && cells.any(|cell| is_video_id(cell))
}

/// The title in `TITLE-videos`, `TITLE videos` or `TITLE-videos(1)`. The ending is translated, and can have spaces.
fn title_in_name(stem: &str, known: &Titles) -> String {
    let name = without_number(stem);
    let parts = name.rsplit_once([' ', '-']).filter(|(title, _)| !known.candidates(title, 1).is_empty());
    let title = parts.or_else(|| name.rsplit_once('-')).map_or(name, |(title, _)| title);
    format!("{title}{}", &stem[name.len()..])
}

/// The rows of `playlists.csv`.
fn playlists(table: &Table, stems: &[String], remarks: &mut Remarks) -> Option<Vec<Playlist>> {
    let id = table.shaped(is_playlist_id)?;
    let title = table.named(&TITLE).or_else(|| table.naming(stems))?;
    let description = table.with_same_brackets(title);
    let privacy = privacy::columns(table, &[Some(title), description]);
    Some(table.rows.iter().map(|row| playlist(row, id, title, description, &privacy, remarks)).collect())
}

/// Reads a file from before 2024: one row about the playlist, then a second header, and the entries.
fn single_playlist<'a>(table: &'a Table, remarks: &mut Remarks) -> Option<(Playlist, &'a [Vec<String>])> {
    let [row, second_header, entries @ ..] = table.rows.as_slice() else { return None };
    if !is_playlist_id(cell(row, Some(0))) || second_header.iter().filter(|name| !name.is_empty()).count() != 2 {
        return None;
    }
    let head = Table { header: table.header.clone(), rows: vec![row.clone()] };
    let is_text = |column: &usize| !head.has_shape(*column, |value| is_channel_id(value) || is_time(value));
    let title = head.named(&TITLE).or_else(|| head.columns().skip(1).find(is_text))?;
    let description = head.named(&DESCRIPTION).or((title + 2 < head.header.len()).then_some(title + 1));
    let privacy = privacy::columns(&head, &[Some(title), description]);
    Some((playlist(row, 0, title, description, &privacy, remarks), entries))
}

fn playlist(
    row: &[String],
    id: usize,
    title: usize,
    description: Option<usize>,
    privacy: &[usize],
    remarks: &mut Remarks,
) -> Playlist {
    Playlist {
        description: cell(row, description).to_owned(),
        visibility: remarks.privacy(cell(row, Some(title)), privacy::of_row(row, privacy)),
        ..Playlist::private(format!("playlist {}", cell(row, Some(id))), cell(row, Some(title)).to_owned())
    }
}
