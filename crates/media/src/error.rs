//! Errors of media tasks, grouped by how the caller should react.

use std::time::Duration;

use triton_media_plan::{Demuxer, Plan, VideoStream, audio_plans};

use crate::extract::notices::Notice;

/// The message of the system, which both ffmpeg and the standard library pass on.
pub(crate) const DISK_FULL: &str = "No space left on device";

/// The reason why a media task failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PipelineError {
    /// The file itself is at fault, so a retry cannot help. The text is meant for the person who uploaded it.
    #[error("{0}")]
    Source(#[from] SourceFault),
    /// Something outside the file failed, such as the connection, the disk or a time limit. A bounded number of retries
    /// is worthwhile.
    #[error("{operation} failed and may work when tried again: {detail}")]
    Transient {
        /// The operation that failed, for example `encode chunk 3`.
        operation: String,
        /// The last message of ffmpeg, or the I/O error.
        detail: String,
    },
    /// The source's own video track is damaged and cannot be the top rendition, so every rendition must be encoded.
    #[error("the source's own video track cannot be a rendition: {0}")]
    PassthroughFailed(String),
    /// The source is only decoded properly from its start.
    #[error("the source cannot be decoded after a seek: {0}")]
    SeekFailed(String),
    /// ffmpeg cannot convert an audio track.
    #[error("audio track {position} cannot be converted: {detail}")]
    UnusableAudio {
        /// Its position in the plan.
        position: usize,
        /// The last message of ffmpeg.
        detail: String,
    },
    /// The caller's token was cancelled. No process is left running.
    #[error("the work was cancelled")]
    Cancelled,
    /// This machine cannot do the task, for example because ffmpeg is missing or the disk is full. Another worker may
    /// succeed.
    #[error("{0}")]
    Environment(String),
}

impl PipelineError {
    /// The failure of an operation of this process, such as writing a file. For those of ffmpeg, there is
    /// `RunError::for_operation`.
    #[expect(clippy::needless_pass_by_value, reason = "errors and texts alike, without a & at every call")]
    pub(super) fn transient(operation: impl Into<String>, detail: impl ToString) -> Self {
        let (operation, detail) = (operation.into(), detail.to_string());
        if detail.contains(DISK_FULL) {
            return Self::Environment(format!("{operation}: {detail}"));
        }
        Self::Transient { operation, detail }
    }

    /// A plan that avoids this error, if there is one.
    pub fn avoiding_plan(&self, mut plan: Plan) -> Option<Plan> {
        match self {
            Self::PassthroughFailed(_) => plan = plan.without_passthrough(),
            Self::SeekFailed(_) => plan.info.is_read_in_order = true,
            // A still image without its sound would be of no use.
            Self::UnusableAudio { position, .. } if plan.audio.len() > 1 || plan.info.video.held_from() != Some(0) => {
                let index = plan.audio.get(*position)?.track.index;
                plan.info.audio.retain(|track| track.index != index);
                plan.info.add_notice(Notice::AudioTrackLeftOut.into());
                plan.audio = audio_plans(&plan.info);
            }
            _ => return None,
        }
        Some(plan.with_affordable_chunks())
    }

    /// Returns true if a retry is pointless, here and on any other worker.
    pub fn is_permanent(&self) -> bool {
        matches!(self, Self::Source(_))
    }
}

/// A fault of the source, in words that the person who uploaded it understands.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SourceFault {
    /// The file has no bytes.
    #[error("The file is empty.")]
    Empty,
    /// The first bytes belong to another kind of file, which the text names.
    #[error("{0}")]
    NotAVideo(&'static str),
    /// The container is intact but has neither a video track nor an audio track.
    #[error("The file contains neither video nor sound.")]
    NoTracks,
    /// The container has a known format but cannot be read.
    #[error("The file looks like {container} but is damaged or incomplete: {detail}")]
    Damaged {
        /// The format that the first bytes indicate.
        container: Demuxer,
        /// The problem that was found.
        detail: String,
    },
    /// A part of the file, usually the video track, has a format that we cannot decode.
    #[error("The file contains {0} data, which is not supported.")]
    UnsupportedCodec(String),
    /// A sampling rate that no real audio has.
    #[error("Sound with a sampling rate of {0} Hz is not supported.")]
    SamplingRate(u32),
    /// Dimensions that no real video has. They are 0 if ffprobe itself rejected them as too large.
    #[error("{}", dimensions_message(*.width, *.height))]
    Dimensions {
        /// Coded width in pixels.
        width: u32,
        /// Coded height in pixels.
        height: u32,
    },
    /// More streams than any real video needs.
    #[error("The file contains {count} streams; at most {max} are supported.")]
    TooManyStreams {
        /// Streams found.
        count: usize,
        /// Streams allowed.
        max: usize,
    },
    /// More frames than any real video needs.
    #[error("The video has more than {max} frames, which is not supported.")]
    TooManyFrames {
        /// Frames allowed.
        max: u64,
    },
    /// Longer than this installation allows.
    #[error("The video is {} long; at most {} are allowed.", clock(*.duration), clock(*.max))]
    TooLong {
        /// The video's duration.
        duration: Duration,
        /// The longest duration allowed.
        max: Duration,
    },
    /// An audio-only file in which a long part is missing.
    #[error(
        "The sound has a gap of {}, which is most likely damage. Gaps of at most {} are filled with silence.",
        clock(*.duration), clock(*.max)
    )]
    Gap {
        /// Length of the missing part.
        duration: Duration,
        /// The longest gap allowed.
        max: Duration,
    },
    /// The container is readable, but no frame could be decoded.
    #[error("No picture could be decoded: {0}")]
    Undecodable(String),
    /// The container of an audio-only file is readable, but no audio could be decoded.
    #[error("No sound could be decoded: {0}")]
    UndecodableAudio(String),
}

impl SourceFault {
    /// The fault of a source in which not a single frame could be decoded.
    pub(crate) fn undecodable(video: &VideoStream, detail: String) -> Self {
        if video.is_waveform { Self::UndecodableAudio(detail) } else { Self::Undecodable(detail) }
    }
}

fn dimensions_message(width: u32, height: u32) -> String {
    if width == 0 || height == 0 {
        return "The video has no width or height, or is larger than supported.".to_owned();
    }
    format!("A picture of {width}x{height} pixels is not supported.")
}

/// Formats a duration for people, such as `3:07:09`.
fn clock(duration: Duration) -> String {
    let seconds = duration.as_secs();
    format!("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn error_for_a_long_video_states_its_duration_in_hours() {
        let fault = SourceFault::TooLong { duration: Duration::from_secs(45_296), max: Duration::from_secs(43_200) };
        assert_eq!(fault.to_string(), "The video is 12:34:56 long; at most 12:00:00 are allowed.");
    }
}
