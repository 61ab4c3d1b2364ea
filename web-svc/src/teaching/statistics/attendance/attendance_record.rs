//! The record of one person in one collection. It performs no I/O.

use std::collections::{BTreeMap, HashSet};

use jiff::{Timestamp, civil::Date};
use serde::{Deserialize, Serialize};
use triton_api::{
    UnknownFields, VideoId,
    rest::statistics::{AttendedVideo, Completion},
};
use triton_records::{CollectionRecord, FileNumber, VideoRecord};

use super::VIDEOS_MAX;
use crate::teaching::statistics::{
    today,
    watched::{LIVE_RANGES_MAX, LiveRanges, Watched, is_finished, percent},
};

/// The parts of a collection's videos that one person has played.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttendanceRecord {
    /// The version of this shape.
    v: u32,
    /// The collection's `attendance_since`. So a record that outlives a pause of the recording is never shown.
    since: Timestamp,
    pub(super) last_date: Date,
    /// One bit for each part whose middle was played. The parts divide the video as it was then, so a person who has finished
    /// it stays finished after cuts, and with a new file of the same edition.
    parts: BTreeMap<Edition, u64>,
    /// The second at which each edition was finished. Older releases do not note it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    finished: BTreeMap<Edition, i64>,
    /// The latest file that was played until then, unless it is the first of its edition.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    versions: BTreeMap<Edition, u32>,
    /// The ranges of broadcasts that have not become parts yet.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) live: BTreeMap<Edition, LiveRanges>,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

/// The files of a video that count as the same lesson. Each edition has its own entry, so reports may arrive in any order.
///
/// The first one is stored as the id of the video, and later ones as `ID@NUMBER`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Edition {
    pub video: VideoId,
    pub number: u32,
}

impl AttendanceRecord {
    pub(super) fn empty(since: Timestamp, now: Timestamp) -> Self {
        Self {
            v: 1,
            since,
            last_date: today(now),
            parts: BTreeMap::new(),
            finished: BTreeMap::new(),
            versions: BTreeMap::new(),
            live: BTreeMap::new(),
            rest: UnknownFields::new(),
        }
    }

    pub fn of_report(since: Timestamp, video: VideoId, file: FileNumber, watched: Watched, now: Timestamp) -> Self {
        let mut record = Self::empty(since, now);
        let edition = Edition { video, number: file.edition };
        record.add_parts(edition, watched.parts, file.version, None, now);
        record.live.extend(watched.live.map(|live| (edition, live)));
        record
    }

    /// Returns true if the collection has recorded without a pause since this record was made.
    pub(crate) fn belongs_to(&self, collection: &CollectionRecord) -> bool {
        collection.attendance_since == Some(self.since)
    }

    /// Adds later reports. Adding them twice changes nothing.
    pub fn add(&mut self, later: &Self, now: Timestamp) {
        if later.since != self.since {
            self.clone_from(later);
        }
        self.last_date = self.last_date.max(later.last_date);
        for (edition, parts) in &later.parts {
            self.add_parts(*edition, *parts, later.version(*edition), later.finished.get(edition).copied(), now);
        }
        for (edition, live) in later.live.iter().filter(|(edition, _)| self.parts.contains_key(edition)) {
            self.live.entry(*edition).and_modify(|known| known.add(live)).or_insert_with(|| live.clone());
        }
    }

    /// Replaces the ranges of an ended broadcast with their parts.
    pub(super) fn settle(&mut self, edition: Edition, parts: u64) {
        if let Some(live) = self.live.remove(&edition) {
            self.add_parts(edition, parts, self.version(edition), None, live.reported_at);
        }
    }

    pub(crate) fn videos(&self) -> Vec<VideoId> {
        let mut videos: Vec<_> = self.parts.keys().map(|edition| edition.video).collect();
        videos.dedup();
        videos
    }

    pub(crate) fn keep_videos(&mut self, kept: &HashSet<VideoId>) {
        self.retain(&|edition| kept.contains(&edition.video));
    }

    /// Returns true if the record is not larger than those that this version writes.
    pub fn is_within_limits(&self) -> bool {
        let counts = [self.parts.len(), self.finished.len(), self.versions.len(), self.live.len()];
        counts.iter().all(|count| *count <= VIDEOS_MAX)
            && self.live.values().all(|live| live.ranges().len() <= LIVE_RANGES_MAX)
    }

    pub(super) fn parts(&self, edition: Edition) -> u64 {
        self.parts.get(&edition).copied().unwrap_or(0)
    }

    pub fn has_finished(&self, edition: Edition) -> bool {
        is_finished(percent(self.parts(edition)))
    }

    /// A video without a time was finished before the others.
    pub(super) fn completion(&self, assigned: &[Edition]) -> Completion {
        let finished = assigned.iter().filter(|edition| self.has_finished(**edition)).count();
        let finished_all = finished > 0 && finished == assigned.len();
        let seconds = assigned.iter().filter_map(|edition| self.finished.get(edition));
        let last = if finished_all { seconds.max() } else { None };
        let finished_at = last.and_then(|second| Timestamp::from_second(*second).ok());
        Completion { finished, total: assigned.len(), finished_all, finished_at }
    }

    /// The share of a video while this edition plays.
    pub(super) fn attended(&self, edition: Edition) -> AttendedVideo {
        let of_video = self.parts.range(Edition { number: 0, ..edition }..=Edition { number: u32::MAX, ..edition });
        let outdated = of_video.map(|(other, _)| *other).rfind(|other| *other != edition && self.has_finished(*other));
        AttendedVideo {
            id: edition.video,
            percent: percent(self.parts(edition)),
            version: self.parts.contains_key(&edition).then(|| self.version(edition)),
            outdated_version: outdated.map(|other| self.version(other)),
        }
    }

    fn version(&self, edition: Edition) -> u32 {
        self.versions.get(&edition).copied().unwrap_or(edition.number)
    }

    fn add_parts(&mut self, edition: Edition, parts: u64, version: u32, finished_second: Option<i64>, now: Timestamp) {
        if !self.make_room(edition) {
            return;
        }
        let was_finished = self.has_finished(edition);
        *self.parts.entry(edition).or_default() |= parts;
        if was_finished {
            return;
        }
        if version > self.version(edition) {
            self.versions.insert(edition, version);
        }
        if self.has_finished(edition) {
            self.finished.insert(edition, finished_second.unwrap_or_else(|| now.as_second()));
        }
    }

    /// Returns true if the edition fits. A full record keeps only the latest edition of each video.
    fn make_room(&mut self, edition: Edition) -> bool {
        if self.parts.len() < VIDEOS_MAX || self.parts.contains_key(&edition) {
            return true;
        }
        let mut latest: BTreeMap<_, _> = self.parts.keys().map(|known| (known.video, known.number)).collect();
        latest.entry(edition.video).and_modify(|number| *number = edition.number.max(*number));
        self.retain(&|known| latest.get(&known.video) == Some(&known.number));
        self.parts.len() < VIDEOS_MAX
    }

    fn retain(&mut self, is_kept: &dyn Fn(&Edition) -> bool) {
        self.parts.retain(|edition, _| is_kept(edition));
        self.finished.retain(|edition, _| is_kept(edition));
        self.versions.retain(|edition, _| is_kept(edition));
        self.live.retain(|edition, _| is_kept(edition));
    }
}

impl Edition {
    /// The edition that plays.
    pub(super) fn of(video: &VideoRecord) -> Self {
        Self { video: video.id, number: video.file_number().edition }
    }
}

impl From<Edition> for String {
    fn from(Edition { video, number }: Edition) -> Self {
        if number == FileNumber::FIRST.edition { video.to_string() } else { format!("{video}@{number}") }
    }
}

impl TryFrom<String> for Edition {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let (video, number) = text.split_once('@').unwrap_or((&text, "1"));
        let parsed = video.parse().ok().zip(number.parse().ok());
        parsed.map(|(video, number)| Self { video, number }).ok_or("not an edition of a video")
    }
}
