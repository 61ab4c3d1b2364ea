//! Reads the YouTube part of a Google Takeout, in any language.
//!
//! The names of its folders, files and columns are translated, so tables are recognised by their values. The tables
//! and the videos can be in different archives.

pub mod matching;
mod playlists;
pub mod privacy;
pub mod table;
pub mod video_table;

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    path::{Path, PathBuf},
};

use self::{matching::Match, table::is_channel_id, video_table::VideoRow};
pub(super) use self::{
    matching::{Titles, without_number},
    table::{Table, cell, is_video_id},
};
use super::{
    Pool,
    audience::{has_lengths, has_other_length},
};
use crate::import::{
    files::{SourceFile, name_of, without_part_number},
    plan::{Plan, PlannedVideo, Remarks},
};

pub(super) fn read(pool: &mut Pool, plan: &mut Plan, remarks: &mut Remarks) {
    let downloads = Downloads::of(pool);
    let mut products: BTreeSet<String> = pool.iter().filter(|file| file.has_extension("csv")).map(product).collect();
    products.retain(|name| read_product(name, &downloads, pool, plan, remarks));
    // As plain files, they would lose their details for good.
    let is_in_takeout = |file: &SourceFile| file.path.ancestors().nth(3).is_some_and(is_top_folder);
    for file in pool.take_all(|file| file.is_media() && is_in_takeout(file) && product(file).contains("YouTube")) {
        remarks.error(file, "The table with its title and privacy is missing. Name all parts of the Takeout at once.");
    }
    // "YouTube and YouTube Music" has this word twice in every language.
    let is_exported = |name: &str| products.contains(name) || name.matches("YouTube").count() == 2;
    let unlisted =
        pool.take_all(|file| file.is_media() && (is_exported(&product(file)) || downloads.large_file(file).is_some()));
    add_videos(unlisted, &[], &downloads, plan, remarks);
}

/// Returns true for `Takeout`, and for names such as `Takeout 2` that further parts get when they are unpacked.
pub(super) fn is_top_folder(folder: &Path) -> bool {
    name_of(folder).strip_prefix("Takeout").is_some_and(|rest| !rest.contains(char::is_alphabetic))
}

/// The folders that contain the parts of a Takeout, packed or unpacked.
struct Downloads(HashSet<PathBuf>);

impl Downloads {
    fn of(pool: &Pool) -> Self {
        let folders: HashSet<&Path> = pool.iter().flat_map(|file| file.folder().ancestors()).collect();
        let parts =
            folders.into_iter().filter(|folder| is_top_folder(folder) || name_of(folder).starts_with("takeout-"));
        Self(parts.filter_map(Path::parent).map(Path::to_owned).collect())
    }

    /// The name of a video that is too large for a part, and so lies beside the parts as `NAME-002.mp4`.
    fn large_file<'a>(&self, file: &'a SourceFile) -> Option<&'a str> {
        without_part_number(file.stem()).filter(|_| self.0.contains(file.folder()))
    }

    fn stem(&self, file: &SourceFile) -> String {
        self.large_file(file).unwrap_or_else(|| file.stem()).to_owned()
    }
}

/// The name of the folder above the file's folder, such as "YouTube and YouTube Music". A table only describes videos
/// of the same product. Otherwise, an unrelated file with the title of a public video would be published.
fn product(file: &SourceFile) -> String {
    let name = file.folder().parent().map_or_default(name_of);
    if name.to_lowercase().ends_with(".zip") { String::new() } else { name }
}

/// Returns true if the product has tables of YouTube, even if they describe none of its files.
fn read_product(name: &str, downloads: &Downloads, pool: &mut Pool, plan: &mut Plan, remarks: &mut Remarks) -> bool {
    let is_video =
        |file: &SourceFile| file.is_media() && (product(file) == name || downloads.large_file(file).is_some());
    let stems: Vec<String> = pool.iter().filter(|file| is_video(file)).map(|file| downloads.stem(file)).collect();
    let mut is_exported = false;
    let (mut rows, mut others, mut used) = (Vec::<VideoRow>::new(), Vec::new(), Vec::new());
    for file in pool.iter().filter(|file| file.has_extension("csv") && product(file) == name) {
        let table = match file.text() {
            Ok(text) => Table::parse(&text),
            Err(error) if name.contains("YouTube") => {
                remarks.unreadable(file, error);
                continue;
            }
            Err(_) => continue,
        };
        let is_from_youtube =
            table.shaped(is_video_id).and(table.shaped(|id| is_channel_id(id) && id.len() == 24)).is_some();
        is_exported |= is_from_youtube;
        if is_from_youtube && stems.is_empty() {
            // The videos may have been moved. In most languages, only their names reveal the column with the titles.
            let all: Vec<String> =
                pool.iter().filter(|file| file.is_media()).map(|file| downloads.stem(file)).collect();
            plan.listings.extend(video_table::rows(&table, &all).iter().flatten().map(VideoRow::listing));
        }
        match video_table::rows(&table, &stems) {
            Some(found) => {
                rows.extend(found);
                used.push(file.path.clone());
            }
            None => others.push((file.clone(), table)),
        }
    }
    if rows.is_empty() {
        return is_exported;
    }
    plan.listings.extend(rows.iter().map(VideoRow::listing));
    // Two exports of one channel list the same videos. The listings keep the privacy of both.
    let mut seen = HashSet::new();
    rows.retain(|row| seen.insert((row.id.clone(), row.title.clone())));
    let by_id = add_videos(pool.take_all(is_video), &rows, downloads, plan, remarks);
    used.extend(playlists::read(&others, &by_id, plan, remarks));
    for path in used {
        pool.take(&path);
    }
    true
}

/// Returns the index in the plan for each id.
fn add_videos(
    files: Vec<SourceFile>,
    rows: &[VideoRow],
    downloads: &Downloads,
    plan: &mut Plan,
    remarks: &mut Remarks,
) -> HashMap<String, usize> {
    let stems: Vec<String> = files.iter().map(|file| downloads.stem(file)).collect();
    let matches = Titles::new(rows.iter().map(|row| row.title.as_str()))
        .assign(&stems, |file, row| Some(files[file].duration_ms()?.abs_diff(rows[row].duration_ms?)));
    let (mut by_id, mut with_file) = (HashMap::new(), HashSet::new());
    for (file, found) in files.into_iter().zip(matches) {
        let mut video = PlannedVideo::of(file);
        match found {
            Match::One(row) if has_other_length(&video.file, rows[row].duration_ms) => {
                video.make_private("The table has its title only with another length", remarks);
            }
            Match::One(row) if may_be_namesake(&video.file, &rows[row]) => {
                video.make_private("Another video has the same title, and no length tells them apart", remarks);
            }
            Match::One(row)
                if downloads.large_file(&video.file).is_some() && !has_lengths(&video.file, rows[row].duration_ms) =>
            {
                video.make_private("It lies beside the Takeout, and no length proves that it belongs to it", remarks);
            }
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

/// An added number such as `(1)` proves that there is a second video of this title, even if its row is missing.
fn may_be_namesake(file: &SourceFile, row: &VideoRow) -> bool {
    let number = &file.stem()[without_number(file.stem()).len()..];
    !row.title.ends_with(number) && !has_lengths(file, row.duration_ms)
}
