//! Reads the dates and the marks for hidden videos from Google Photos, iCloud Photos and XMP files.

use std::{
    collections::{HashMap, HashSet},
    io,
    path::PathBuf,
};

use super::{
    Pool, dates,
    takeout::{Table, cell, is_top_folder, without_number},
};
use crate::import::{
    files::{SourceFile, name_of},
    plan::{PlannedVideo, Remarks},
};

const GOOGLE_ENDING: &str = "supplemental-metadata";
/// Google cuts the name of a JSON file to this length, before it adds a number and the extension.
const GOOGLE_NAME_CHARS_MAX: usize = 46;
const GOOGLE_MARKS: [&str; 3] = ["inLockedFolder", "trashed", "archived"];
/// The best one comes first.
const XMP_DATES: [&str; 3] = ["DateTimeOriginal", "DateCreated", "CreateDate"];

/// The name of a folder, and that of a file without its extension. An export repeats a folder in each of its parts, and
/// the clip of a live photo has only the details of the photo.
type Key = (String, String);

#[derive(Default)]
pub(super) struct Libraries {
    sidecars: HashMap<Key, Vec<SourceFile>>,
    rows: HashMap<Key, Vec<Details>>,
    /// Every video in these folders should have details.
    exported: HashSet<PathBuf>,
}

#[derive(Clone)]
struct Details {
    /// The path of the file that they describe, possibly with further endings.
    path: PathBuf,
    is_hidden: bool,
    date: String,
}

impl Libraries {
    pub(super) fn read(pool: &mut Pool, remarks: &mut Remarks) -> Self {
        let mut libraries = Self::default();
        for file in pool.iter().filter(|file| file.has_extension("json xmp") && !file.name.ends_with(".info.json")) {
            let name = without_number(file.stem());
            let number = &file.stem()[name.len()..];
            let parts = name.rsplit_once('.').filter(|(_, ending)| GOOGLE_ENDING.starts_with(*ending));
            if name.contains(".suppl") {
                libraries.exported.insert(file.folder().to_owned());
            }
            let name = parts.map_or(name, |(name, _)| name);
            for name in HashSet::from([name, without_extension(name)]) {
                libraries.sidecars.entry(key(file, &format!("{name}{number}"))).or_default().push(file.clone());
            }
        }
        for file in pool.take_all(SourceFile::is_photo_table) {
            libraries.exported.insert(file.folder().to_owned());
            if let Err(error) = libraries.add_table(&file) {
                remarks.note(file, format!("Cannot read it: {error}."));
            }
        }
        libraries
    }

    fn add_table(&mut self, file: &SourceFile) -> io::Result<()> {
        let table = Table::parse(&file.text()?);
        let column =
            |name: &str| table.named(&[name]).ok_or_else(|| io::Error::other(format!("it has no column `{name}`")));
        let (name, marks) = (column("imgname")?, [column("hidden")?, column("deleted")?]);
        let date = table.named(&["originalcreationdate"]);
        for row in &table.rows {
            let name = cell(row, Some(name));
            let is_set = |mark: usize| !matches!(cell(row, Some(mark)).to_lowercase().as_str(), "no" | "false" | "0");
            let is_hidden = marks.into_iter().any(is_set);
            let details = Details { path: file.folder().join(name), is_hidden, date: cell(row, date).to_owned() };
            self.rows.entry(key(file, without_extension(name))).or_default().push(details);
        }
        Ok(())
    }

    pub(super) fn apply(&self, video: &mut PlannedVideo, pool: &mut Pool, remarks: &mut Remarks) {
        let file = video.file.clone();
        let is_exported = self.exported.contains(file.folder()) || file.path.ancestors().any(is_top_folder);
        let own_key =
            keys(&file).into_iter().find(|key| self.sidecars.contains_key(key) || self.rows.contains_key(key));
        let own_key = own_key.unwrap_or_default();
        let mut found = self.rows.get(&own_key).cloned().unwrap_or_default();
        let sidecars = self.sidecars.get(&own_key).into_iter().flatten();
        // Cameras repeat the names of their folders and files.
        for sidecar in sidecars.filter(|sidecar| is_exported || sidecar.folder() == file.folder()) {
            match details_in(sidecar) {
                Ok(None) => continue,
                Ok(Some(details)) => found.push(details),
                Err(error) => video
                    .make_private(&format!("Cannot read {}: {error}. It may hide the video", sidecar.name), remarks),
            }
            pool.take(&sidecar.path);
        }
        if found.iter().any(|details| details.is_hidden) {
            video.make_private("Its photo library marks it as hidden, archived or deleted", remarks);
        } else if found.is_empty() && is_exported && video.listed_as.is_none() {
            video.make_private("It is part of an export that has no details of it", remarks);
        }
        let distance = |details: &Details| {
            (details.path.parent() != Some(file.folder()), !name_of(&details.path).starts_with(&file.name))
        };
        found.retain(|details| !details.date.is_empty());
        let least = found.iter().map(distance).min();
        let nearest = found.into_iter().filter(|details| Some(distance(details)) == least);
        let texts: HashSet<String> = nearest.map(|details| details.date).collect();
        if texts.len() > 1 {
            remarks.note(&file, "Its photo library has several dates for this name. They are left out.");
        } else {
            dates::apply(texts, video, remarks);
        }
    }
}

fn key(file: &SourceFile, name: &str) -> Key {
    (name_of(file.folder()), name.to_lowercase())
}

/// The keys that the details of a video can have: by its name, by its cut name, or by its name before an edit.
fn keys(video: &SourceFile) -> [Key; 3] {
    let name = without_number(video.stem());
    let cut: String = name.chars().take(GOOGLE_NAME_CHARS_MAX).collect();
    let edited = ["-edited", "_edited", "-bearbeitet", "-modifié", "-ha editado"];
    let unedited = edited.into_iter().find_map(|ending| name.strip_suffix(ending)).unwrap_or(name);
    let number = &video.stem()[name.len()..];
    [name, cut.as_str(), unedited].map(|name| key(video, &format!("{name}{number}")))
}

/// `Lesson 1.2` has no extension.
fn without_extension(name: &str) -> &str {
    let parts = name.rsplit_once('.').filter(|(_, ending)| ending.len() <= 4 && ending.contains(char::is_alphabetic));
    parts.map_or(name, |(stem, _)| stem)
}

/// Returns `None` for the JSON files of other programs.
fn details_in(sidecar: &SourceFile) -> io::Result<Option<Details>> {
    let path = sidecar.path.clone();
    if sidecar.has_extension("xmp") {
        let text = sidecar.text()?;
        if !text.contains("</rdf:RDF") && !text.trim_end().ends_with("xmpmeta>") {
            return Err(io::Error::other("it is not a complete XMP file"));
        }
        let date = XMP_DATES.into_iter().find_map(|name| xmp_value(&text, name)).unwrap_or_default().to_owned();
        // This rating means "rejected". Exporters give it to hidden and deleted videos.
        let is_hidden = xmp_value(&text, "Rating").is_some_and(|rating| rating.starts_with("-1"));
        return Ok(Some(Details { path, is_hidden, date }));
    }
    let json = sidecar.json()?;
    let is_hidden = GOOGLE_MARKS.into_iter().any(|mark| !json[mark].is_null() && json[mark] != false);
    let date = dates::text_of_seconds(&json["photoTakenTime"]["timestamp"]);
    Ok((is_hidden || json["photoTakenTime"].is_object()).then_some(Details { path, is_hidden, date }))
}

/// A simple property, which XMP writes as an element or as an attribute, with any prefix.
pub fn xmp_value<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    let name = format!(":{name}");
    text.split(name.as_str()).skip(1).filter(|rest| !rest.starts_with(char::is_alphanumeric)).find_map(|rest| {
        let value = match rest.trim_start().strip_prefix('=') {
            Some(quoted) => quoted.split(['"', '\'']).nth(1)?,
            None => rest.split(['>', '<']).nth(1)?,
        };
        Some(value.trim()).filter(|value| !value.is_empty())
    })
}
