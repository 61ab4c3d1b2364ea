//! The broadcast from which a video comes: its slices, its live generation, and its end.
//!
//! A *run* is one process that receives and encodes. Reads trust any replica, so two runs must never write one key: the keys
//! contain the number of the run, and the record tells where each run begins. A run commits nothing until it stops, so only
//! the storage knows how far it has come.

use std::{collections::BTreeMap, ops::Range};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    BlobKey, Generation, Refusal, StreamId, UnknownFields, VideoId,
    rest::{editing::TimeRange, video::VideoState},
    timeline::Timeline,
};
use triton_media_plan::{INIT_FILE, LiveFormat};

use super::{
    event::{LATE, require},
    versions::recorded_parts,
};
use crate::{EndReason, Media, Published, VideoRecord, video::video_record::key};

/// A run may store this many slices and segments before it notices its successor. The search for orphans finds later ones.
const LATE_WRITES_MAX: u32 = 4;

/// The broadcast of a video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts")]
pub struct BroadcastRecord {
    pub stream: Option<StreamId>,
    pub started_at: Timestamp,
    /// True if the sender numbers the slices itself, and puts them to any web service.
    pub is_over_http: bool,
    /// The start of each run. Empty when the slices and the live generation are gone.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub runs: Vec<Mark>,
    /// The process of the last run.
    pub process: String,
    /// The place at which the last run has stopped.
    pub stop: Option<Mark>,
    /// True if the last sender has said goodbye, and so will not return by itself.
    pub has_left: bool,
    /// The renditions of the live generation, from the time at which it plays.
    pub format: Option<LiveFormat>,
    /// Set as soon as nothing more is accepted. The run may still store what it has.
    pub end: Option<(EndReason, Timestamp)>,
    /// True if the slices have become the original.
    pub is_joined: bool,
    /// The parts of the live generation that the original has; empty without gaps. `None` until the gaps are measured.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_parts: Option<Vec<TimeRange>>,
    /// The length of these parts. Unlike that of the original, it outlasts a new file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub aired_ms: Option<u64>,
    /// True while runs store a segment of captions with each segment. `None` if they never have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub live_captions: Option<bool>,
    /// True if its stream has asked for short segments.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub low_latency: bool,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// A place in a broadcast, as the amounts before it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub slices: u32,
    pub segments: u32,
    /// The size of the slices. After a crash, some seconds are missing.
    pub bytes: u64,
}

/// Something that happens to a broadcast. Events of a run name its number.
#[derive(Debug, Clone)]
pub enum BroadcastEvent {
    /// The first run begins in this process.
    Began {
        stream: Option<StreamId>,
        is_over_http: bool,
        low_latency: bool,
        process: String,
    },
    /// A new run begins at this place, and ends the one before it.
    Continued {
        run: u32,
        start: Mark,
        process: String,
    },
    /// The first segments are stored.
    Aired {
        run: u32,
        format: LiveFormat,
    },
    Stopped {
        run: u32,
        stop: Mark,
        has_left: bool,
    },
    /// A stopped run has stored one more segment while the broadcast waits for its sender.
    Filled {
        run: u32,
        segment: u32,
    },
    /// Live captions are turned on or off.
    Captioned(bool),
    Ended(EndReason),
    /// The ended live generation has fillers at these times.
    Measured(Vec<TimeRange>),
    /// The original is stored.
    Joined {
        len_bytes: u64,
        file_name: String,
    },
    /// Nobody watches the live generation any more.
    Expired,
}

impl BroadcastRecord {
    /// The generation that plays during the broadcast, and until the original is encoded.
    pub const GENERATION: Generation = Generation::new(1);
    /// The maximum number of runs. After it, a returning sender begins a new video.
    pub const RUNS_MAX: u32 = 500;

    /// The number of the last run, from 1.
    pub fn run(&self) -> u32 {
        u32::try_from(self.runs.len()).unwrap_or(u32::MAX)
    }

    /// The place that the broadcast has certainly reached.
    pub fn reached(&self) -> Mark {
        self.stop.or(self.runs.last().copied()).unwrap_or_default()
    }

    /// Returns true if the numbers of slices and segments are final.
    pub fn is_over(&self) -> bool {
        self.end.is_some() && self.stop.is_some()
    }

    /// The key of a slice. They count from 0.
    pub fn slice(&self, id: VideoId, number: u32) -> BlobKey {
        self.slice_of_run(id, self.runs.partition_point(|start| start.slices <= number), number)
    }

    /// The key of a segment. They count from 1; 0 stands for the init segment. `None` if `rendition` is not valid in a key.
    pub fn segment(&self, id: VideoId, rendition: &str, number: u32) -> Option<BlobKey> {
        segment_of_run(id, rendition, self.run_of_segment(number), number)
    }

    /// Returns true if live captions are turned on.
    pub fn has_captions(&self) -> bool {
        self.live_captions == Some(true)
    }

    /// The key of the live captions of a segment. Those from a time without captions do not exist.
    pub fn captions(&self, id: VideoId, number: u32) -> BlobKey {
        captions_of_run(id, self.run_of_segment(number), number)
    }

    /// The number for the name of a file in the manifests.
    pub fn segment_number(file: &str) -> Option<u32> {
        let number = || file.strip_prefix("seg-")?.strip_suffix(".m4s")?.parse().ok().filter(|number| *number > 0);
        if file == INIT_FILE { Some(0) } else { number() }
    }

    /// The run and the number in the key of a slice.
    pub fn slice_number(key: &BlobKey) -> Option<(u32, u32)> {
        let (run, number) = key.as_str().split_once("/0/live-")?.1.split_once('-')?;
        Some((run.parse().ok()?, number.parse().ok()?))
    }

    /// The keys of all slices that may exist.
    pub(crate) fn all_slices(&self, id: VideoId) -> impl Iterator<Item = BlobKey> + '_ {
        self.written(|mark| mark.slices).map(move |(run, number)| self.slice_of_run(id, run, number))
    }

    /// The keys of all segments that may exist.
    pub(crate) fn all_segments(&self, id: VideoId) -> impl Iterator<Item = BlobKey> + '_ {
        let numbers = move || self.written(|mark| mark.segments);
        let media =
            self.format.iter().flat_map(LiveFormat::names).flat_map(move |name| {
                numbers().filter_map(move |(run, at)| segment_of_run(id, name.as_str(), run, at))
            });
        let captions = self.live_captions.into_iter().flat_map(move |_| numbers());
        media.chain(captions.map(move |(run, at)| captions_of_run(id, run, at)))
    }

    fn measure(&mut self, gaps: &[TimeRange]) {
        let parts = recorded_parts(gaps);
        let live_ms = self.format.as_ref().map(|format| format.duration_ms(self.reached().segments));
        self.aired_ms = live_ms.map(|live_ms| Timeline(&parts).to_cut(live_ms));
        self.recorded_parts = Some(parts);
    }

    /// The length of the ended live generation. Once it is measured, it leaves out the wait for a sender that never returned.
    fn ended_duration_ms(&self) -> Option<u64> {
        let format = self.format.as_ref().filter(|_| self.is_over())?;
        let Some((parts, aired_ms)) = self.recorded_parts.as_deref().zip(self.aired_ms) else {
            return Some(format.duration_ms(self.reached().segments));
        };
        Some(Timeline(parts).original_ranges(0..aired_ms).last().map_or(0, |last| last.end))
    }

    fn run_of_segment(&self, number: u32) -> usize {
        self.runs.partition_point(|start| start.segments < number.max(1))
    }

    fn written(&self, count: fn(&Mark) -> u32) -> impl Iterator<Item = (usize, u32)> + '_ {
        let ends = self.runs.iter().skip(1).copied().chain([self.reached()]);
        self.runs.iter().zip(ends).zip(1..).flat_map(move |((start, end), run)| {
            (count(start)..=count(&end).saturating_add(LATE_WRITES_MAX)).map(move |number| (run, number))
        })
    }

    fn slice_of_run(&self, id: VideoId, run: usize, number: u32) -> BlobKey {
        key(&format!("v/{id}/0/live-{}-{number:06}", if self.is_over_http { 0 } else { run }))
    }

    fn new(stream: Option<StreamId>, is_over_http: bool, process: String, now: Timestamp) -> Self {
        Self {
            stream,
            started_at: now,
            is_over_http,
            runs: vec![Mark::default()],
            process,
            stop: None,
            has_left: false,
            format: None,
            end: None,
            is_joined: false,
            recorded_parts: None,
            aired_ms: None,
            live_captions: None,
            low_latency: false,
            rest: UnknownFields::new(),
        }
    }
}

fn segment_of_run(id: VideoId, rendition: &str, run: usize, number: u32) -> Option<BlobKey> {
    VideoRecord::media_file(id, BroadcastRecord::GENERATION, rendition, &format!("run-{run}-{number:05}.m4s"))
}

fn captions_of_run(id: VideoId, run: usize, number: u32) -> BlobKey {
    key(&format!("v/{id}/{}/{}/run-{run}-{number:05}.vtt", BroadcastRecord::GENERATION, LiveFormat::CAPTIONS))
}

impl Media {
    /// Returns true if the video is a broadcast that still grows, or waits for its sender.
    pub fn is_on_air(&self) -> bool {
        self.broadcast.as_ref().is_some_and(|broadcast| !broadcast.is_over())
    }

    /// The broadcast, as long as its slices are the only original.
    pub fn arriving(&self) -> Option<&BroadcastRecord> {
        self.broadcast.as_ref().filter(|broadcast| !broadcast.is_joined)
    }

    /// The broadcast, if viewers get its live generation. Open players keep it after the finished video has replaced it.
    pub fn shown_broadcast(&self) -> Option<&BroadcastRecord> {
        self.broadcast.as_ref().filter(|broadcast| broadcast.format.is_some())
    }

    /// Returns true if the live generation is the published one.
    pub fn plays_broadcast(&self) -> bool {
        let is_live = |published: &Published| published.generation == BroadcastRecord::GENERATION;
        self.shown_broadcast().is_some() && self.published.as_ref().is_some_and(is_live)
    }

    /// Returns true if a request names the live generation, or names none while that plays.
    pub fn is_live_generation(&self, generation: Option<Generation>) -> bool {
        let playing = self.published.as_ref().map(|published| published.generation);
        if generation.is_none() || generation == playing {
            return self.plays_broadcast();
        }
        generation == Some(BroadcastRecord::GENERATION) && self.broadcast.is_some()
    }

    /// The length of an ended broadcast, without the times in which it had no signal. `None` until that is known.
    pub fn aired_ms(&self) -> Option<u64> {
        let measured_ms = self.broadcast.as_ref().and_then(|broadcast| broadcast.aired_ms);
        measured_ms.or_else(|| self.uncut().ok().map(|uncut| uncut.duration_ms))
    }

    pub(super) fn after_broadcast_event(&mut self, event: BroadcastEvent, now: Timestamp) -> Result<(), Refusal> {
        if let BroadcastEvent::Began { stream, is_over_http, low_latency, process } = event {
            require(self.state == VideoState::Uploading, LATE)?;
            self.begin_broadcast(BroadcastRecord {
                low_latency,
                ..BroadcastRecord::new(stream, is_over_http, process, now)
            });
            return Ok(());
        }
        require(self.broadcast.is_some(), "The video is not a broadcast.")?;
        let Some(broadcast) = &mut self.broadcast else { return Ok(()) };
        let is_current = |run| run == broadcast.run() && broadcast.stop.is_none();
        match event {
            BroadcastEvent::Began { .. } => {}
            BroadcastEvent::Continued { run, start, process } => {
                require(
                    run == broadcast.run() + 1 && run <= BroadcastRecord::RUNS_MAX && broadcast.end.is_none(),
                    LATE,
                )?;
                // The former run may have stopped since the storage was asked.
                let start = broadcast.stop.unwrap_or(start);
                // Without a format, the new run chooses its own, and encodes from the beginning.
                broadcast
                    .runs
                    .push(Mark { segments: broadcast.format.as_ref().map_or(0, |_| start.segments), ..start });
                (broadcast.process, broadcast.stop, broadcast.has_left) = (process, None, false);
            }
            BroadcastEvent::Aired { run, format } => {
                require(is_current(run) && broadcast.format.as_ref().is_none_or(|known| *known == format), LATE)?;
                self.published = Some(live_generation(&format, broadcast.started_at));
                broadcast.format = Some(format);
            }
            BroadcastEvent::Stopped { run, stop, has_left } => {
                require(is_current(run), LATE)?;
                (broadcast.stop, broadcast.has_left) = (Some(stop), has_left);
            }
            BroadcastEvent::Filled { run, segment } => {
                let is_next = broadcast.stop.is_some_and(|stop| stop.segments + 1 == segment);
                require(is_next && run == broadcast.run() && broadcast.end.is_none(), LATE)?;
                broadcast.stop = broadcast.stop.map(|stop| Mark { segments: segment, ..stop });
            }
            BroadcastEvent::Captioned(is_on) => {
                require(broadcast.end.is_none(), "The broadcast has ended.")?;
                if is_on != broadcast.has_captions() {
                    broadcast.live_captions = Some(is_on);
                }
            }
            BroadcastEvent::Ended(reason) => broadcast.end = broadcast.end.or(Some((reason, now))),
            BroadcastEvent::Measured(gaps) => broadcast.measure(&gaps),
            BroadcastEvent::Joined { len_bytes, file_name } => {
                require(broadcast.is_over() && !broadcast.is_joined, LATE)?;
                (broadcast.is_joined, self.original.len_bytes, self.original.file_name) = (true, len_bytes, file_name);
                self.continue_work(now);
            }
            BroadcastEvent::Expired => {
                require(broadcast.is_joined && !self.plays_broadcast(), LATE)?;
                self.drop_live_generation();
            }
        }
        Ok(())
    }

    /// Lets the live generation follow the rest of the record. It has no cuts, so it must go when something is removed.
    pub(super) fn settle_broadcast(&mut self) {
        let Some(broadcast) = &self.broadcast else { return };
        let duration_ms = broadcast.ended_duration_ms().filter(|_| self.plays_broadcast());
        if let Some((published, duration_ms)) = self.published.as_mut().zip(duration_ms) {
            published.duration_ms = duration_ms;
        }
        let is_outdated = self.timeline().is_cut() || self.original.upload.is_some() || self.needs_review;
        if self.arriving().is_none() && (is_outdated || self.shown_broadcast().is_none()) {
            self.drop_live_generation();
        }
    }

    pub(super) fn drop_live_generation(&mut self) {
        self.end_live_playback();
        if let Some(broadcast) = &mut self.broadcast {
            (broadcast.format, broadcast.runs) = (None, Vec::new());
        }
    }

    /// Ends the broadcast with the slices that a recovery has found, by the number in their keys.
    pub(super) fn recover_slices(&mut self, found: &BTreeMap<u32, Range<u32>>, now: Timestamp) {
        let known = self.broadcast.take().unwrap_or_else(|| BroadcastRecord::new(None, false, String::new(), now));
        let mark = |slices| Mark { slices, ..Mark::default() };
        let (last, end) = found.last_key_value().map_or((0, 0), |(run, slices)| (*run, slices.end));
        let start = |run| found.range(run..).map(|(_, slices)| slices.start).min().unwrap_or(0);
        let later = (2..=last.min(BroadcastRecord::RUNS_MAX)).map(start);
        self.begin_broadcast(BroadcastRecord {
            is_over_http: last == 0,
            runs: std::iter::once(0).chain(later).map(mark).collect(),
            stop: Some(mark(end)),
            format: None,
            end: known.end.or(Some((EndReason::SenderLeft, now))),
            ..known
        });
    }

    /// Notes that the slices were joined after the time of this record.
    pub(super) fn recover_joined(&mut self, now: Timestamp) {
        self.drop_live_generation();
        if let Some(broadcast) = &mut self.broadcast {
            let end = broadcast.end.or(Some((EndReason::SenderLeft, now)));
            (broadcast.stop, broadcast.end, broadcast.is_joined) = (Some(Mark::default()), end, true);
        }
    }

    fn begin_broadcast(&mut self, broadcast: BroadcastRecord) {
        (self.broadcast, self.published) = (Some(broadcast), None);
        self.enter(VideoState::Processing, BroadcastRecord::GENERATION);
    }
}

/// It keeps `growing_since` for ever, because it is never the complete generation that cuts and backups need.
fn live_generation(format: &LiveFormat, since: Timestamp) -> Published {
    let (width, height) = format.rungs.first().map_or((0, 0), |top| (top.width, top.height));
    Published {
        generation: BroadcastRecord::GENERATION,
        duration_ms: 0,
        width,
        height,
        renditions: format.presentation(BroadcastRecord::GENERATION).renditions(),
        // It is made on request, of a recent frame.
        poster: true,
        storyboard: false,
        captions: Vec::new(),
        chapters: Vec::new(),
        notices: Vec::new(),
        download_bytes: None,
        growing_since: Some(since),
        is_early: false,
        has_excerpts: false,
        deferred: None,
        rest: UnknownFields::new(),
    }
}
