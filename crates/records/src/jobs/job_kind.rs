//! The kinds of jobs, and the rules by which each one runs.
//!
//! The query for runnable jobs, the progress of a video and the handling of failures follow from these rules. Older
//! processes never lease an unknown kind, but they let publishing wait for it. So create jobs that a video does not
//! need only when it is ready, or when all processes know them.

use std::fmt;

use serde::{Deserialize, Serialize};
use triton_media_plan::{EarlyPiece, EarlyTrack};

/// The task of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", tag = "name")]
pub enum JobKind {
    /// Encodes one chunk of the video track into all renditions of the ladder.
    Chunk {
        /// The position in the plan.
        index: u32,
    },
    /// Encodes one chunk of the video track into the renditions of the extra set.
    Extra {
        /// The position in the plan.
        index: u32,
    },
    /// Encodes one audio track.
    Audio {
        /// The position in the plan.
        index: u32,
    },
    /// Creates the poster and extracts the captions.
    Poster,
    /// Creates the storyboard and publishes the video.
    Finalize,
    /// Publishes the renditions of the extra set.
    FinalizeExtra,
    /// Encodes one chunk of a ladder that has waited for viewers.
    Deferred {
        /// The position in the plan.
        index: u32,
    },
    /// Runs twice: it creates the jobs of such a ladder, and publishes it after them.
    FinalizeDeferred,
    /// Transcribes one piece of the audio, and creates the job for the next one.
    Speech(Piece),
    /// Reads the slides in one piece of the video, and creates the job for the next one.
    Slides(Piece),
    /// Makes segments of an early rendition. The first ones come with the plan, and players ask for the others.
    Early(EarlyPiece),
}

/// The part of a video that one job transcribes or reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Piece {
    /// The transcription or reading that it belongs to.
    pub run: u64,
    /// Its position among the pieces, from 0.
    pub index: u32,
    /// Its start in the video.
    pub start_ms: u64,
    /// Its end. A speech job finds a pause for it, and stores it together with the next job, so a retry cuts at the same place.
    #[serde(default)]
    pub end_ms: Option<u64>,
}

/// Something that not every worker can do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ability {
    /// Its ffmpeg encodes AV1.
    Av1,
    /// It has the speech engine and a model.
    Speech,
    /// It has tesseract.
    Slides,
}

impl Ability {
    pub const ALL: [Self; 3] = [Self::Av1, Self::Speech, Self::Slides];
}

/// The conditions that a job waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum After {
    /// It runs as soon as its video is queued.
    Nothing,
    /// It runs after all other jobs that the video needs, including those of kinds that only a newer version knows.
    NeededJobs,
    /// It runs when the video is ready, and after all jobs with these labels.
    Ready(&'static [&'static str]),
}

/// The rules of one kind of job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct JobRules {
    /// The name of the kind in records, metrics and the API.
    pub label: &'static str,
    /// Only workers with this ability lease it.
    pub ability: Option<Ability>,
    /// True if the video is not ready without it, and fails with it. Other jobs also run for a ready video.
    pub is_needed: bool,
    pub after: After,
    /// True if a worker returns it to the queue as soon as there is a job that a video needs.
    pub yields: bool,
}

impl JobRules {
    pub const CHUNK: Self = Self::needed("chunk");
    pub const AUDIO: Self = Self::needed("audio");
    pub const POSTER: Self = Self::needed("poster");
    pub const FINALIZE: Self = Self { after: After::NeededJobs, ..Self::needed("finalize") };
    pub const EXTRA: Self = Self { ability: Some(Ability::Av1), ..Self::optional("extra") };
    pub const FINALIZE_EXTRA: Self =
        Self { after: After::Ready(&[Self::EXTRA.label]), ..Self::optional("finalize-extra") };
    pub const DEFERRED: Self = Self { after: After::Ready(&[]), ..Self::optional("deferred") };
    pub const FINALIZE_DEFERRED: Self =
        Self { after: After::Ready(&[Self::DEFERRED.label]), ..Self::optional("finalize-deferred") };
    pub const SPEECH: Self =
        Self { ability: Some(Ability::Speech), after: After::Ready(&[]), yields: true, ..Self::optional("speech") };
    pub const SLIDES: Self = Self { label: "slides", ability: Some(Ability::Slides), ..Self::SPEECH };
    pub const EARLY: Self = Self::optional("early");

    /// The rules of all kinds. Workers lease only these.
    pub const ALL: [Self; 11] = [
        Self::CHUNK,
        Self::AUDIO,
        Self::POSTER,
        Self::FINALIZE,
        Self::EXTRA,
        Self::FINALIZE_EXTRA,
        Self::DEFERRED,
        Self::FINALIZE_DEFERRED,
        Self::SPEECH,
        Self::SLIDES,
        Self::EARLY,
    ];

    const fn needed(label: &'static str) -> Self {
        Self { label, ability: None, is_needed: true, after: After::Nothing, yields: false }
    }

    const fn optional(label: &'static str) -> Self {
        Self { is_needed: false, ..Self::needed(label) }
    }

    /// Returns true if a job with these rules waits for an unfinished job with the `other` rules.
    pub fn waits_for(self, other: Self) -> bool {
        match self.after {
            After::Nothing => false,
            After::NeededJobs => other.is_needed && other != self,
            After::Ready(labels) => other == Self::FINALIZE || labels.contains(&other.label),
        }
    }
}

impl JobKind {
    pub const fn rules(self) -> JobRules {
        match self {
            Self::Chunk { .. } => JobRules::CHUNK,
            Self::Extra { .. } => JobRules::EXTRA,
            Self::Audio { .. } => JobRules::AUDIO,
            Self::Poster => JobRules::POSTER,
            Self::Finalize => JobRules::FINALIZE,
            Self::FinalizeExtra => JobRules::FINALIZE_EXTRA,
            Self::Deferred { .. } => JobRules::DEFERRED,
            Self::FinalizeDeferred => JobRules::FINALIZE_DEFERRED,
            Self::Speech(_) => JobRules::SPEECH,
            Self::Slides(_) => JobRules::SLIDES,
            Self::Early(_) => JobRules::EARLY,
        }
    }

    /// The kind alone, as the API shows it.
    pub const fn label(self) -> &'static str {
        self.rules().label
    }

    /// The piece, if the job makes one of an early rendition.
    pub fn early_piece(self) -> Option<EarlyPiece> {
        if let Self::Early(piece) = self { Some(piece) } else { None }
    }

    /// The beginning of the names of all early jobs of a track.
    pub fn early_prefix(track: EarlyTrack) -> String {
        let label = JobRules::EARLY.label;
        match track {
            EarlyTrack::Video => format!("{label}-video-"),
            EarlyTrack::Audio(position) => format!("{label}-audio-{position}-"),
        }
    }

    /// The rest of the name of the early job that begins with this segment.
    pub fn early_suffix(first: u32) -> String {
        format!("{first:05}")
    }
}

/// The name of the job, unique within its generation.
impl fmt::Display for JobKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let label = self.label();
        match self {
            Self::Chunk { index } | Self::Extra { index } | Self::Deferred { index } => write!(f, "{label}-{index:05}"),
            Self::Audio { index } => write!(f, "{label}-{index}"),
            Self::Speech(Piece { run, index, .. }) | Self::Slides(Piece { run, index, .. }) => {
                write!(f, "{label}-{run}-{index:05}")
            }
            Self::Early(piece) => write!(f, "{}{}", Self::early_prefix(piece.track), Self::early_suffix(piece.first)),
            Self::Poster | Self::Finalize | Self::FinalizeExtra | Self::FinalizeDeferred => f.write_str(label),
        }
    }
}
