//! Makes the storyboard: small images from the whole video in one sprite, for the player's seek bar.
//!
//! The images come from the smallest rendition, and only the segments that contain one are read. Decoding the source
//! again would take a tenth of the time that all its renditions take.

use std::fmt::Write;
use std::path::Path;

use bytes::Bytes;
use tokio_util::sync::CancellationToken;
use triton_media_plan::{Track, VideoRendition};

use crate::{
    Pipeline,
    encode::{filters::tiles_graph, video_input::InputContext},
    error::PipelineError,
    ffmpeg::runner::private_directory,
};

const OPERATION: &str = "make the storyboard";
/// The maximum number of tiles in a sprite.
const TILES_MAX: u64 = 100;
const COLUMNS_MAX: u32 = 10;
/// The longer side of a tile in pixels.
const TILE_SIDE: u32 = 160;
const VIDEO_FILE: &str = "video.mp4";

/// The number and size of the tiles in a sprite, and the time between two tiles.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Storyboard {
    pub(crate) tiles: u32,
    pub(crate) columns: u32,
    pub(crate) width: u32,
    pub(crate) height: u32,
    pub(crate) interval_ms: u64,
    duration_ms: u64,
}

impl Storyboard {
    /// At most 100 tiles of about 160 pixels, at regular intervals of a second or more.
    pub fn of(rendition: &VideoRendition) -> Self {
        let track = &rendition.track;
        let duration_ms = (track.duration_ticks() * 1000 / u64::from(track.timescale.max(1))).max(1);
        let interval_ms = duration_ms.div_ceil(TILES_MAX).max(1000);
        let tiles = u32::try_from(duration_ms.div_ceil(interval_ms)).unwrap_or(1);
        let (width, height) = (u64::from(rendition.width.max(1)), u64::from(rendition.height.max(1)));
        let side = |side: u64| {
            let scaled = side * u64::from(TILE_SIDE) / width.max(height);
            u32::try_from(scaled).unwrap_or(TILE_SIDE).max(2) & !1
        };
        Self {
            tiles,
            columns: tiles.min(COLUMNS_MAX),
            width: side(width),
            height: side(height),
            interval_ms,
            duration_ms,
        }
    }

    /// The numbers of the segments of `track` that contain the frame of a tile: at most one per tile.
    pub fn segments(&self, track: &Track) -> Vec<u32> {
        let mut times = (0..u64::from(self.tiles)).map(|tile| tile * self.interval_ms).peekable();
        let (mut numbers, mut end_ticks) = (Vec::new(), 0);
        for segment in &track.segments {
            end_ticks += segment.duration_ticks;
            let is_before = |time: &u64| time * u64::from(track.timescale) < end_ticks * 1000;
            if times.next_if(is_before).is_some() {
                numbers.push(segment.number);
            }
            while times.next_if(is_before).is_some() {}
        }
        numbers
    }

    /// The WebVTT file whose cues point into the sprite at `sprite_url`, a URL relative to the WebVTT file.
    pub fn vtt(&self, sprite_url: &str) -> String {
        let mut text = String::from("WEBVTT\n");
        let Self { tiles, columns, width, height, interval_ms, duration_ms } = *self;
        for tile in 0..tiles {
            let start = u64::from(tile) * interval_ms;
            let end = (start + interval_ms).min(duration_ms);
            let (x, y) = (tile % columns * width, tile / columns * height);
            write!(text, "\n{} --> {}\n{sprite_url}#xywh={x},{y},{width},{height}\n", clock(start), clock(end))
                .expect("writing to a string cannot fail");
        }
        text
    }
}

impl Pipeline {
    /// Makes the sprite, a JPEG with all tiles row by row. `segments` are a rendition's init segment and the segments
    /// listed by [`Storyboard::segments`].
    ///
    /// # Errors
    /// [`PipelineError::Transient`] if ffmpeg fails.
    pub async fn sprite(
        &self,
        board: &Storyboard,
        segments: &[Bytes],
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Bytes, PipelineError> {
        let directory = private_directory(OPERATION, work_dir)?;
        let failed = |error| PipelineError::transient(OPERATION, error);
        tokio::fs::write(directory.path().join(VIDEO_FILE), segments.concat()).await.map_err(failed)?;
        let mut arguments = self.common_arguments();
        // The scaling hides the edges of the blocks.
        arguments.words("-protocol_whitelist file -threads 1 -skip_loop_filter all -f mov -i").word(VIDEO_FILE);
        arguments.option("-filter_complex", tiles_graph(board));
        // Only this limit ends a run that hangs, so it does not grow with the length of the video.
        let media_seconds = f64::from(board.tiles);
        let sprite =
            self.render_jpeg(arguments, InputContext::default(), directory.path(), media_seconds, cancel).await;
        sprite.map_err(|error| error.for_operation(OPERATION))
    }
}

/// Formats a time as `01:02:03.004`.
fn clock(ms: u64) -> String {
    format!("{:02}:{:02}:{:02}.{:03}", ms / 3_600_000, ms / 60_000 % 60, ms / 1000 % 60, ms % 1000)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample_track::track;

    #[test]
    fn cues_cover_the_video_and_point_into_the_sprite() {
        let board =
            Storyboard { tiles: 12, columns: 10, width: 160, height: 90, interval_ms: 1000, duration_ms: 11_500 };
        let vtt = board.vtt("1/storyboard.jpg");
        assert!(vtt.starts_with("WEBVTT\n\n00:00:00.000 --> 00:00:01.000\n1/storyboard.jpg#xywh=0,0,160,90\n"));
        assert!(vtt.ends_with("\n00:00:11.000 --> 00:00:11.500\n1/storyboard.jpg#xywh=160,90,160,90\n"));
    }

    #[test]
    fn only_segments_that_contain_a_tile_are_read() {
        let short = VideoRendition {
            track: track(30_000, &[120_120, 120_120, 30_030]),
            width: 426,
            height: 240,
            frame_rate: "30000/1001".parse().unwrap(),
            has_captions: false,
        };
        let board = Storyboard::of(&short);
        assert_eq!((board.tiles, board.interval_ms, board.height), (10, 1000, 90));
        assert_eq!(board.segments(&short.track), [1, 2, 3]);
        // 1000 s in segments of 4 s: a tile every 10 s.
        let long = VideoRendition { track: track(1000, &[4000; 250]), ..short };
        let numbers = Storyboard::of(&long).segments(&long.track);
        assert_eq!(numbers.len(), 100);
        assert_eq!(numbers[..5], [1, 3, 6, 8, 11]);
    }
}
