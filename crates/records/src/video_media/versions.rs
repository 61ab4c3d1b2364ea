//! Converts times between the versions of a video. A cut can become ready while somebody writes, so a request may name the
//! generation that was playing.
//!
//! All conversions go through the time of the original. A cut version lacks parts of the original. For a broadcast, it is
//! the other way round: the original is a cut of the live generation, without its fillers.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use triton_api::{
    Generation, ProblemCode, ProblemType, Refusal, VideoId, rest::editing::TimeRange, timeline::Timeline,
};
use triton_captions::{cut_captions, retime_captions, uncut_captions};
use triton_media_plan::{LiveFormat, Place};

use super::{
    cut_chapters::{chapter_lines, uncut_description, without_gaps},
    event::require,
};
use crate::{BroadcastRecord, Media};

const FORMER_VERSIONS_MAX: usize = 5;
/// The end of the last recorded part. The recording can be longer than the live generation, but no video is this long.
const OPEN_END_MS: u64 = 1 << 32;
const WHOLE: Timeline<'static> = Timeline(&[]);

const OTHER_FILE: &str =
    "The video has another file now, so these times may not fit. Check them in the new video, and send them again.";
const UNKNOWN: &str = "These times belong to a version of the video that is unknown or too old. Check them in the \
                       video as it plays now, and send them again.";

/// The file and the cuts of a generation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct VersionRecord {
    generation: Generation,
    file: VideoId,
    keep: Vec<TimeRange>,
}

/// One version of the present file.
#[derive(Debug, Clone, Copy)]
pub struct Version<'a> {
    pub(super) media: &'a Media,
    /// The parts of the original that it shows.
    cuts: Timeline<'a>,
    /// Set for the live generation.
    live: Option<&'a BroadcastRecord>,
}

impl Media {
    /// The version that viewers get now.
    pub fn playing_version(&self) -> Version<'_> {
        let live = if self.plays_broadcast() { self.broadcast.as_ref() } else { None };
        Version { media: self, cuts: self.timeline(), live }
    }

    /// The version that a request names, or else the one that plays. Refuses those of other files, and unknown ones.
    pub fn version(&self, generation: Option<Generation>) -> Result<Version<'_>, Refusal> {
        let outdated = |refusal: Refusal| refusal.with_code(ProblemCode::OutdatedTimes);
        let playing = self.published.as_ref().map(|published| published.generation);
        let Some(generation) = generation.filter(|named| Some(*named) != playing) else {
            return Ok(self.playing_version());
        };
        if self.uncut().is_ok_and(|uncut| uncut.generation == generation) {
            return Ok(Version { media: self, cuts: WHOLE, live: None });
        }
        if generation == BroadcastRecord::GENERATION && self.broadcast.is_some() {
            require(self.file_id() == self.id, OTHER_FILE).map_err(outdated)?;
            return Ok(Version { media: self, cuts: WHOLE, live: self.broadcast.as_ref() });
        }
        let former = self.former_versions.iter().find(|former| former.generation == generation);
        let former = former.ok_or_else(|| outdated(Refusal::new(ProblemType::Conflict, UNKNOWN)))?;
        require(former.file == self.file_id(), OTHER_FILE).map_err(outdated)?;
        Ok(Version { media: self, cuts: Timeline(&former.keep), live: None })
    }

    /// Like [`Self::version`], for positions and reports. A new file keeps these, so a refusal would only lose progress.
    pub fn watched_version(&self, generation: Option<Generation>) -> Version<'_> {
        self.version(generation).unwrap_or_else(|_| self.playing_version())
    }

    /// `None` for the live generation, which the broadcast describes.
    pub(super) fn playing_record(&self) -> Option<VersionRecord> {
        if self.plays_broadcast() {
            return None;
        }
        let generation = self.published.as_ref()?.generation;
        Some(VersionRecord { generation, file: self.file_id(), keep: self.timeline().0.to_vec() })
    }

    /// Remembers the version from before an event, unless it still plays.
    pub(super) fn remember_version(&mut self, before: Option<VersionRecord>) {
        let playing = self.published.as_ref().map(|published| published.generation);
        self.former_versions.extend(before);
        self.former_versions.retain(|former| Some(former.generation) != playing);
        self.former_versions.drain(..self.former_versions.len().saturating_sub(FORMER_VERSIONS_MAX));
    }

    /// Sets a description whose chapters have the times of this generation.
    pub(super) fn describe_version(&mut self, generation: Generation, description: String) -> Result<(), Refusal> {
        let has_times = !chapter_lines(&description).is_empty();
        let version = self.version(has_times.then_some(generation))?;
        if version.has_playing_times() {
            self.description = description;
            return Ok(());
        }
        let shown = self.timeline();
        let stored = self.cuts.as_ref().and_then(|cuts| cuts.description.as_deref());
        let earlier = uncut_description(&self.description, stored, shown, shown);
        let written = without_gaps(&description, version.recorded());
        let complete = uncut_description(&written, Some(&earlier), version.cuts, shown);
        self.set_complete_description(complete);
        Ok(())
    }

    /// Stops giving the live generation to new players, and moves the chapters to the time of the recording.
    pub(super) fn end_live_playback(&mut self) {
        if self.plays_broadcast() {
            self.description = without_gaps(&self.description, self.playing_version().recorded());
            self.published = None;
        }
    }
}

impl<'a> Version<'a> {
    /// Returns true if its times are those of the version that plays.
    pub fn has_playing_times(self) -> bool {
        let playing = self.media.playing_version();
        self.cuts == playing.cuts && self.recorded() == playing.recorded()
    }

    /// Returns true if it has fillers that the recording lacks.
    pub fn has_gaps(self) -> bool {
        self.recorded().is_cut()
    }

    /// The broadcast, if only its segments know the fillers of this version. Use [`BroadcastRecord::original_ms`] then.
    pub fn unmeasured_broadcast(self) -> Option<&'a BroadcastRecord> {
        self.live.filter(|broadcast| broadcast.recorded_parts.is_none())
    }

    /// Its length, if that is known.
    pub fn duration_ms(self) -> Option<u64> {
        if self.has_playing_times() {
            return self.media.published.as_ref().map(|published| published.duration_ms);
        }
        self.media.uncut().ok().map(|uncut| self.time_of(uncut.duration_ms))
    }

    /// Converts one of its times to that of the original.
    pub fn original_ms(self, time_ms: u64) -> u64 {
        self.cuts.to_original(self.recorded().to_cut(time_ms)).min(self.media.original_duration_ms())
    }

    /// Converts a time of the original to its own. A removed moment becomes the place of its cut.
    pub fn time_of(self, original_ms: u64) -> u64 {
        self.recorded().to_original(self.cuts.to_cut(original_ms))
    }

    /// Like [`Self::time_of`], but `None` for a removed moment.
    pub fn moment_of(self, original_ms: u64) -> Option<u64> {
        (self.cuts.kept_ms(original_ms..original_ms.saturating_add(1)) > 0).then(|| self.time_of(original_ms))
    }

    /// Converts one of its times to that of the version that plays. `None` if that lacks the moment.
    pub fn playing_ms(self, time_ms: u64) -> Option<u64> {
        if self.has_playing_times() {
            return Some(time_ms);
        }
        self.media.playing_version().moment_of(self.original_ms(time_ms))
    }

    /// The ranges of the original that one of its ranges shows.
    pub fn original_ranges(self, range_ms: Range<u64>) -> impl Iterator<Item = Range<u64>> + 'a {
        self.cuts.original_ranges(self.recorded().to_cut(range_ms.start)..self.recorded().to_cut(range_ms.end))
    }

    /// The ranges of the playing version that one of its ranges shows. Removed ones are empty.
    pub fn playing_ranges(self, range_ms: Range<u64>) -> Vec<Range<u64>> {
        if self.has_playing_times() {
            return vec![range_ms];
        }
        let playing = self.media.playing_version();
        self.original_ranges(range_ms).map(|range| playing.time_of(range.start)..playing.time_of(range.end)).collect()
    }

    /// Converts captions from the time of the original to its own. `None` if no cue remains.
    pub fn captions_of(self, complete: &str) -> Option<String> {
        if self.has_gaps() {
            return retime_captions(complete, &|original_ms| self.time_of(original_ms));
        }
        cut_captions(complete, self.cuts, self.media.original_duration_ms())
    }

    /// Reverses [`Self::captions_of`]. The parts that it lacks keep the cues of the `earlier` complete captions.
    pub(super) fn complete_captions(self, written: &str, earlier: Option<&str>) -> Option<String> {
        if self.has_gaps() {
            return retime_captions(written, &|time_ms| self.recorded().to_cut(time_ms));
        }
        uncut_captions(written, earlier, self.cuts, self.media.original_duration_ms())
    }

    /// Its parts that the original has.
    fn recorded(self) -> Timeline<'a> {
        self.live.and_then(|broadcast| broadcast.recorded_parts.as_deref()).map_or(WHOLE, Timeline)
    }
}

impl BroadcastRecord {
    /// The number of gaps that times are corrected for.
    pub const GAPS_MAX: usize = 200;

    /// Converts a time of the live generation to that of the original, with the place of its segment.
    pub fn original_ms(format: &LiveFormat, place: Place, time_ms: u64) -> u64 {
        if place.is_filler {
            return format.duration_ms(place.recorded);
        }
        time_ms.saturating_sub(format.duration_ms(place.number - place.recorded))
    }
}

/// The parts of a live generation around these ascending gaps. Empty without gaps.
pub(super) fn recorded_parts(gaps: &[TimeRange]) -> Vec<TimeRange> {
    if gaps.is_empty() {
        return Vec::new();
    }
    let starts = std::iter::once(0).chain(gaps.iter().map(|gap| gap.end_ms));
    let ends = gaps.iter().map(|gap| gap.start_ms).chain([OPEN_END_MS]);
    starts.zip(ends).map(|(start_ms, end_ms)| TimeRange { start_ms, end_ms }).collect()
}
