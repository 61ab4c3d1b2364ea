//! The REST types of the viewers' experience: starts, waiting, picture heights and errors.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Paths of the viewers' experience.
pub mod route {
    /// Report how well a player plays.
    pub const REPORT: &str = "/media/experience";
    /// The sums of these reports.
    pub const HISTORY: &str = "/api/v1/admin/experience";
}

/// The experience of one player since its last report. Unknown fields are ignored, because the page may be newer than the service.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct ExperienceReport {
    /// True for a broadcast.
    pub live: bool,
    /// The time for which the video has played, by the clock.
    pub played_ms: u32,
    /// The time for which the viewer has waited, without the first 2.5 seconds of a start or a jump.
    pub waited_ms: u32,
    /// The shorter side of the picture, in pixels.
    pub height: u32,
    /// The end of the start. Only one report of a player has it.
    pub start: Option<StartOutcome>,
    /// The time from the request to play until that end.
    pub start_ms: u32,
    /// An error that the player has shown.
    pub error: Option<PlayerError>,
}

/// The end of a player's start.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum StartOutcome {
    /// The video began to play.
    Played,
    /// The player showed an error.
    Failed,
    /// The viewer left while waiting.
    Abandoned,
}

/// The cause of a player's error.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum PlayerError {
    /// A request failed.
    Network,
    /// The browser could not play the video.
    Browser,
}

/// The experience of viewers on all web services.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ExperienceHistory {
    /// Each quarter of an hour in the last 24 hours. The last one is still running.
    pub periods: Vec<ExperiencePeriod>,
}

/// The sums of a quarter of an hour. They come from a sample of the reports, so use them for shares.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize, ToSchema)]
pub struct ExperiencePeriod {
    /// The beginning of the period.
    pub at: Timestamp,
    /// The time for which videos have played.
    pub played_ms: u64,
    /// The part of it with a picture of at least 720 lines.
    pub hd_ms: u64,
    /// The time for which viewers have waited.
    pub waited_ms: u64,
    /// Starts with any outcome.
    pub starts: u64,
    /// Starts that have failed, or have taken more than 2.5 seconds.
    pub slow_starts: u64,
    /// Errors that players have shown.
    pub errors: u64,
}
