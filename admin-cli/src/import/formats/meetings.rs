//! Recognises the recordings of Zoom and Teams by their names.

use std::{
    cmp::Reverse,
    collections::HashMap,
    path::{Path, PathBuf},
};

use jiff::{Timestamp, civil::DateTime, tz::TimeZone};

use crate::import::{files::SourceFile, plan::Remarks};

/// The length of `20260131-090012`.
const TIME_BYTES: usize = 15;
/// Zoom's marks for recordings that show only the speaker, the gallery or the screen.
const PARTIAL_VIEWS: [&str; 4] = ["_avo_", "_as_", "_gallery_", "_gvo_"];

#[derive(Debug, PartialEq)]
pub struct Meeting<'a> {
    /// The beginning of the name, which all files of the meeting share.
    pub(super) id: &'a str,
    /// The names of Zoom's cloud have none.
    pub(super) subject: Option<&'a str>,
    pub began_at: Timestamp,
}

impl<'a> Meeting<'a> {
    /// Reads `GMT20260131-090012_Recording` and `SUBJECT-20260131_090012-Meeting Recording`.
    pub fn of(stem: &'a str) -> Option<Self> {
        let time_at = |start: usize, format| {
            let time = DateTime::strptime(format, stem.get(start..start + TIME_BYTES)?).ok()?;
            let began_at = TimeZone::UTC.to_timestamp(time).ok().filter(|_| (2000..2200).contains(&time.year()))?;
            Some((stem.get(..start + TIME_BYTES)?, began_at))
        };
        if stem.starts_with("GMT")
            && let Some((id, began_at)) = time_at("GMT".len(), "%Y%m%d-%H%M%S")
        {
            return Some(Self { id, subject: None, began_at });
        }
        stem.rmatch_indices('-').find_map(|(dash, _)| {
            let (id, began_at) = time_at(dash + 1, "%Y%m%d_%H%M%S")?;
            let has_suffix = stem[id.len()..].trim_start_matches("UTC").starts_with('-');
            has_suffix.then(|| Self { id, subject: Some(&stem[..dash]), began_at })
        })
    }

    /// Reads Zoom's `2026-01-31 09.00.12 SUBJECT/video123.mp4`.
    pub(super) fn on_computer(file: &'a SourceFile) -> Option<Self> {
        let is_own = |name: &&str| {
            file.stem()
                .strip_prefix(*name)
                .is_some_and(|rest| rest.bytes().all(|byte| byte.is_ascii_digit() || byte == b'_'))
        };
        ["video", "zoom", "audio", "audio_only"].into_iter().find(is_own)?;
        Self::of_folder(file.folder())
    }

    fn of_folder(folder: &'a Path) -> Option<Self> {
        let (id, subject) = folder.file_name()?.to_str()?.split_at_checked("2026-01-31 09.00.12".len())?;
        let time =
            DateTime::strptime("%Y-%m-%d %H.%M.%S", id).ok().filter(|time| (2000..2200).contains(&time.year()))?;
        // The number at the end lets people join the meeting.
        let parts = subject.rsplit_once(' ').filter(|(_, number)| number.len() >= 9 && number.parse::<u64>().is_ok());
        let subject = Some(parts.map_or(subject, |(subject, _)| subject).trim());
        Some(Self { id, subject, began_at: TimeZone::UTC.to_timestamp(time).ok()? })
    }

    pub fn title(&self) -> String {
        self.subject.map_or_else(|| self.began_at.strftime("Zoom %F %R UTC").to_string(), str::to_owned)
    }
}

/// The time at which the owner has trimmed a recording in Zoom's cloud, as digits.
pub(super) fn trimmed_at(file: &SourceFile) -> Option<&str> {
    file.name.split_once(".cutfile.")?.1.split(['.', '_']).next()
}

/// Keeps one file of each Zoom meeting: the largest video with the complete view, after its last trim.
pub(super) fn without_other_views(files: Vec<SourceFile>, remarks: &mut Remarks) -> Vec<SourceFile> {
    let mut ranked: Vec<&SourceFile> = files.iter().collect();
    ranked.sort_by_key(|&file| {
        let is_partial = is_one_microphone(file) || PARTIAL_VIEWS.iter().any(|view| file.name.contains(view));
        (trimmed_at(file).is_none(), file.is_audio(), is_partial, Reverse(trimmed_at(file)), Reverse(file.len_bytes))
    });
    let best: HashMap<_, _> = ranked.into_iter().rev().filter_map(|file| Some((key(file)?, file.clone()))).collect();
    let (kept, others): (Vec<_>, Vec<_>) = files.into_iter().partition(|file| {
        key(file).and_then(|key| best.get(&key)).is_none_or(|best| {
            // On a computer, each new start of the recording begins another file.
            best.path == file.path || (Meeting::on_computer(file).is_some() && file.is_audio() == best.is_audio())
        })
    });
    for file in others {
        remarks.note(file, "It is another view of a meeting, its untrimmed version, or only its audio.");
    }
    kept
}

/// Identifies the Zoom meeting of a file.
fn key(file: &SourceFile) -> Option<PathBuf> {
    if is_one_microphone(file) {
        return file.folder().parent().map(Path::to_owned);
    }
    if Meeting::on_computer(file).is_some() {
        return Some(file.folder().to_owned());
    }
    let meeting = Meeting::of(file.stem()).filter(|meeting| meeting.subject.is_none())?;
    Some(file.folder().join(meeting.id))
}

fn is_one_microphone(file: &SourceFile) -> bool {
    file.is_audio() && file.name.starts_with("audio") && file.folder().parent().and_then(Meeting::of_folder).is_some()
}
