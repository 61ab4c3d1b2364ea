//! Turns files into a plan. Each format takes the files that it knows, and leaves the others to the next one.

mod audience;
pub mod caption_files;
pub mod dates;
mod folders;
pub mod meetings;
pub mod nfo;
mod peertube;
pub mod photos;
pub mod takeout;
mod twins;
mod yt_dlp;

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use serde_json::Value;
use triton_api::{
    Language,
    rest::video::{DESCRIPTION_CHARS_MAX, EncodeTime, TITLE_CHARS_MAX, Visibility},
};
use unicode_normalization::UnicodeNormalization as _;

pub(crate) use self::dates::is_in_period;
use self::dates::time_of;
use super::{
    files::SourceFile,
    plan::{Plan, Remarks, cut},
};

/// The values for files that have none of their own.
#[derive(Debug)]
pub struct Defaults {
    pub visibility: Visibility,
    pub language: Language,
    pub encode: Option<EncodeTime>,
}

pub fn plan(files: Vec<SourceFile>, defaults: &Defaults, remarks: &mut Remarks) -> Plan {
    let (mut pool, mut plan) = (Pool::new(files), Plan::default());
    peertube::read(&mut pool, &mut plan, remarks);
    takeout::read(&mut pool, &mut plan, remarks);
    let without_playlist = folders::read(&mut pool, &mut plan, defaults, remarks);
    audience::narrow(&mut pool, &mut plan, defaults.visibility, remarks);
    folders::add_collections(&without_playlist, &mut plan, defaults);
    caption_files::attach(&mut pool, &mut plan, &defaults.language, remarks);
    for file in pool.take_all(|_| true) {
        let is_archive = file.has_extension("zip tgz tar gz 7z rar");
        let reason = if is_archive {
            "Only ZIP archives are read, and none inside of another. Unpack it first."
        } else {
            "It is not a video, and has no details of one."
        };
        remarks.note(file, reason);
    }
    for video in &mut plan.videos {
        video.fit_limits(remarks);
    }
    for playlist in &mut plan.playlists {
        if playlist.title.trim().is_empty() {
            "Untitled".clone_into(&mut playlist.title);
        }
        if cut(&mut playlist.title, TITLE_CHARS_MAX) | cut(&mut playlist.description, DESCRIPTION_CHARS_MAX) {
            remarks.note(&playlist.title, "The title or the description was too long, and was shortened.");
        }
    }
    plan
}

/// The files that no format has taken yet.
struct Pool {
    files: Vec<Option<SourceFile>>,
    by_path: BTreeMap<PathBuf, usize>,
}

impl Pool {
    fn new(files: Vec<SourceFile>) -> Self {
        let by_path = files.iter().enumerate().map(|(index, file)| (Self::key(&file.path), index)).collect();
        Self { files: files.into_iter().map(Some).collect(), by_path }
    }

    fn key(path: &Path) -> PathBuf {
        path.to_string_lossy().nfc().collect::<String>().into()
    }

    fn iter(&self) -> impl Iterator<Item = &SourceFile> {
        self.files.iter().flatten()
    }

    fn take(&mut self, path: &Path) -> Option<SourceFile> {
        self.files.get_mut(*self.by_path.get(&Self::key(path))?)?.take()
    }

    /// Takes the file with the same stem and this ending.
    fn take_beside(&mut self, file: &SourceFile, ending: &str) -> Option<SourceFile> {
        self.take(&file.folder().join(format!("{}.{ending}", file.stem())))
    }

    /// The result is in natural order.
    fn take_all(&mut self, is_wanted: impl Fn(&SourceFile) -> bool) -> Vec<SourceFile> {
        self.files.iter_mut().filter_map(|file| file.take_if(|file| is_wanted(file))).collect()
    }
}

/// A text, or a number as text. Everything else is empty.
fn text_of(value: &Value) -> String {
    match value {
        Value::String(text) => text.trim().to_owned(),
        Value::Number(number) => number.to_string(),
        _ => String::new(),
    }
}

fn items_of(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// Reads chapters whose field `start` has seconds.
fn chapters_of(value: &Value, start: &str) -> Vec<(u64, String)> {
    let chapter = |chapter: &Value| {
        let start = std::time::Duration::try_from_secs_f64(text_of(&chapter[start]).parse().ok()?).ok()?;
        Some((u64::try_from(start.as_millis()).ok()?, text_of(&chapter["title"])))
    };
    items_of(value).filter_map(chapter).collect()
}
