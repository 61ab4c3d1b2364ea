//! The state of a video's transcription, which is a part of the video's record.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    Language, UnknownFields,
    rest::transcription::{Transcription, TranscriptionCause, TranscriptionState},
};

use crate::{JobRecord, Piece};

/// The cause of a transcription, which decides how urgent it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Occasion {
    /// A new upload. The transcription is dropped if the video gets captions before it begins.
    Upload,
    /// A request for many videos.
    Background,
    /// A request for this video.
    #[serde(other)]
    Request,
}

/// One run of speech recognition over a video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TranscriptionRecord {
    /// Distinguishes its jobs from those of earlier runs.
    pub run: u64,
    pub occasion: Occasion,
    pub state: TranscriptionState,
    /// The language that was chosen or detected.
    #[serde(default)]
    pub language: Option<Language>,
    /// The audio track that is transcribed, if the first one had no speech. Audio descriptions do not count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub track: Option<usize>,
    /// The length of all finished pieces together.
    pub done_ms: u64,
    /// True once any piece had words.
    #[serde(default)]
    pub has_words: bool,
    /// If it is set while the run goes on, a piece was left out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<TranscriptionCause>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl TranscriptionRecord {
    /// A run that has not begun.
    pub fn queued(occasion: Occasion, language: Option<Language>, now: Timestamp) -> Self {
        Self {
            run: now.as_microsecond().unsigned_abs(),
            occasion,
            state: TranscriptionState::Queued,
            language,
            track: None,
            done_ms: 0,
            has_words: false,
            cause: None,
            rest: UnknownFields::new(),
        }
    }

    /// Counts a finished piece. The run ends when the pieces cover the video.
    pub fn add_piece(&mut self, piece_ms: u64, has_words: bool, duration_ms: u64) {
        self.done_ms += piece_ms;
        self.has_words |= has_words;
        self.state = match (self.done_ms >= duration_ms, self.has_words) {
            (false, _) => TranscriptionState::Running,
            (true, _) if self.cause.is_some() => TranscriptionState::Failed,
            (true, true) => TranscriptionState::Done,
            (true, false) => TranscriptionState::NoSpeech,
        };
    }

    /// Begins again with the next of `tracks` audio tracks, if the run has found no speech. Returns true if it does.
    pub fn try_next_track(&mut self, tracks: usize) -> bool {
        let next = self.track.unwrap_or(0) + 1;
        let goes_on = self.state == TranscriptionState::NoSpeech && next < tracks;
        if goes_on {
            (self.state, self.track, self.done_ms) = (TranscriptionState::Running, Some(next), 0);
        }
        goes_on
    }

    /// Ends the run early.
    pub fn fail(&mut self, cause: TranscriptionCause) {
        (self.state, self.cause) = (TranscriptionState::Failed, Some(cause));
    }

    /// The priority of the job for a piece. The first pieces of all videos come before the second ones, so a long video
    /// does not starve a short one. In the background, one video is finished before the next one begins.
    pub fn priority(&self, piece: Piece) -> i64 {
        match self.occasion {
            Occasion::Background => JobRecord::BACKGROUND_PRIORITY,
            Occasion::Upload | Occasion::Request => JobRecord::OPTIONAL_PRIORITY + i64::from(piece.index),
        }
    }

    /// Converts it to the API type.
    #[expect(clippy::cast_precision_loss, reason = "a ratio for people")]
    pub fn view(&self, duration_ms: u64) -> Transcription {
        let cause = self.cause.filter(|_| self.state == TranscriptionState::Failed);
        let reason = cause.map(|cause| match cause {
            TranscriptionCause::CaptionsExist => {
                "The video already has captions in its spoken language. Automatic captions never replace them."
            }
            TranscriptionCause::Server => {
                "Not all of the speech could be transcribed on this server. Try again. If it fails again, ask the \
                 operator to search the log for the cause."
            }
        });
        Transcription {
            state: self.state,
            progress: (self.done_ms as f32 / duration_ms.max(1) as f32).min(1.0),
            language: self.language.clone(),
            reason: reason.map(str::to_owned),
            cause,
            speech_is_off: false,
        }
    }
}
