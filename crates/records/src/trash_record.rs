//! The record of blobs to delete.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{BlobKey, Generation, UnknownFields, VideoId};
use triton_media_plan::{DOWNLOAD_HEAD_FILE, DOWNLOAD_PARTS_FILE, EarlyPiece, INIT_FILE, Plan, segment_file};

use super::{BlobSet, BroadcastRecord, CaptionRecord, SourceNote, VideoRecord};

/// The blobs of one generation of a video, or of its original (generation 0), that nothing refers to any more.
///
/// The record is written in the change that removes the last reference, and deleted after the last blob, so a crash
/// leaves nothing behind. It describes the keys by a rule instead of listing them. So it also deletes segments that a
/// late job has not written yet, and their tombstones then refuse the write.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrashRecord {
    /// The version of this shape.
    pub v: u32,
    pub video_id: VideoId,
    /// The generation; 0 for the original.
    pub generation: Generation,
    /// The number of parts of the original.
    pub parts: u64,
    /// The names of the renditions.
    pub renditions: Vec<String>,
    /// The maximum number of segments per rendition.
    pub segments: u32,
    /// The file names of captions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<String>,
    /// The name of a chosen poster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chosen_poster: Option<String>,
    /// The name of a note about the edits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The name of a blob of slides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slides: Option<String>,
    /// The broadcast whose slices (generation 0) or live generation are deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub broadcast: Option<BroadcastRecord>,
    /// The early renditions of a generation that may stay. The record then has the generation 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub early: Option<EarlyTrash>,
    /// True if the generation may have the files of an edited video.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_edited: bool,
    /// The earliest time of the deletion, so that current readers can finish.
    pub not_before: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// The parts of early renditions that players have asked for. Most segments never exist, and would only leave tombstones.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlyTrash {
    pub generation: Generation,
    pub pieces: Vec<EarlyPiece>,
}

impl EarlyTrash {
    /// Joins the pieces that follow each other, so that the record stays small.
    pub fn new(generation: Generation, mut pieces: Vec<EarlyPiece>) -> Self {
        pieces.sort_unstable();
        pieces.dedup_by(|next, joined| {
            let follows = next.track == joined.track && next.first == joined.numbers().end;
            if follows {
                joined.count += next.count;
            }
            follows
        });
        Self { generation, pieces }
    }

    fn keys(&self, video: VideoId) -> impl Iterator<Item = BlobKey> + '_ {
        self.pieces.iter().flat_map(move |piece| {
            let rendition = piece.track.rendition();
            let files = piece.numbers().map(segment_file).chain([INIT_FILE.to_owned()]);
            files.filter_map(move |file| VideoRecord::media_file(video, self.generation, rendition.as_str(), &file))
        })
    }
}

impl TrashRecord {
    /// Everything that the jobs of a plan may have written.
    pub fn of_plan(video_id: VideoId, generation: Generation, plan: &Plan, not_before: Timestamp) -> Self {
        let last = plan.grid.chunks.last();
        let video_segments =
            last.map_or(0, |chunk| chunk.first_segment + u32::try_from(chunk.segments.len()).unwrap_or(0));
        // Audio is cut at other positions, so it may have a few more segments.
        let segments = video_segments + video_segments / 8 + 4;
        let video_renditions = plan.video_renditions().map(|rung| &rung.name);
        let renditions = video_renditions.chain(plan.audio.iter().map(|audio| &audio.name));
        Self {
            generation,
            renditions: renditions.map(|name| name.as_str().to_owned()).collect(),
            segments,
            captions: (0..plan.info.text_tracks().count()).map(CaptionRecord::embedded_file).collect(),
            is_edited: plan.cut.is_some(),
            ..Self::of_original(video_id, 0, not_before)
        }
    }

    /// The parts of an original.
    pub fn of_original(video_id: VideoId, parts: u64, not_before: Timestamp) -> Self {
        Self {
            v: 1,
            video_id,
            generation: Generation::new(0),
            parts,
            renditions: Vec::new(),
            segments: 0,
            captions: Vec::new(),
            chosen_poster: None,
            note: None,
            slides: None,
            broadcast: None,
            early: None,
            is_edited: false,
            not_before,
            rest: UnknownFields::new(),
        }
    }

    /// The sets that it deletes.
    pub fn sets(&self) -> impl Iterator<Item = BlobSet> + '_ {
        let generation = (self.generation.get() > 0).then_some(BlobSet::Generation(self.generation));
        let captions = self.captions.iter().filter(|_| self.generation.get() == 0).cloned().map(BlobSet::Caption);
        let (poster, note) = (self.chosen_poster.clone().map(BlobSet::Poster), self.note.clone().map(BlobSet::Note));
        captions
            .chain((self.parts > 0).then_some(BlobSet::Original(self.video_id)))
            .chain(self.broadcast.as_ref().filter(|_| self.generation.get() == 0).map(|_| BlobSet::Slices))
            .chain(generation)
            .chain(self.early.as_ref().map(|early| BlobSet::Early(early.generation)))
            .chain(poster)
            .chain(note)
            .chain(self.slides.clone().map(BlobSet::Slides))
    }

    /// The keys of a generation without its media segments. Some of them exist once any of its jobs has finished.
    pub fn first_keys(self) -> Vec<BlobKey> {
        Self { segments: 0, is_edited: true, ..self }.keys().collect()
    }

    /// Every key that may exist.
    pub fn keys(&self) -> impl Iterator<Item = BlobKey> + '_ {
        let parts = (0..self.parts).map(|part| VideoRecord::original_part(self.video_id, part));
        let stills = ["poster.jpg", "storyboard.jpg", "storyboard.vtt"];
        let of_edits = [SourceNote::FILE, DOWNLOAD_HEAD_FILE, DOWNLOAD_PARTS_FILE];
        let stills = stills
            .into_iter()
            .chain(of_edits.into_iter().filter(|_| self.is_edited))
            .filter(|_| self.generation.get() > 0)
            .map(|file| VideoRecord::still_file(self.video_id, self.generation, file));
        let segments = self.renditions.iter().flat_map(move |rendition| {
            let files = (1..=self.segments).map(|number| format!("seg-{number:05}.m4s"));
            std::iter::once("init.mp4".to_owned())
                .chain(files)
                .filter_map(|file| VideoRecord::media_file(self.video_id, self.generation, rendition, &file))
        });
        let embedded = self.captions.iter().filter(|_| self.generation.get() > 0);
        let embedded = embedded.filter_map(|file| CaptionRecord::blob(self.video_id, self.generation, file));
        let live = |has_slices| self.broadcast.iter().filter(move |_| has_slices == (self.generation.get() == 0));
        let slices = live(true).flat_map(|broadcast| broadcast.all_slices(self.video_id));
        let live = slices.chain(live(false).flat_map(|broadcast| broadcast.all_segments(self.video_id)));
        let named = self.sets().filter_map(|set| set.key(self.video_id));
        let early = self.early.iter().flat_map(|early| early.keys(self.video_id));
        parts.chain(stills).chain(segments).chain(embedded).chain(live).chain(early).chain(named)
    }
}
