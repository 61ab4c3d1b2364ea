//! The slides that a video shows, with their text.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Paths of slides.
pub mod route {
    /// The slides of a video.
    pub const SLIDES: &str = "/api/v1/videos/{id}/slides";
    /// The picture of one slide.
    pub const PICTURE: &str = "/media/{id}/slides/{file}";
}

/// The slides of a video.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Slides {
    /// The slides that were found so far, in their order. Empty while they are hidden.
    pub items: Vec<Slide>,
    /// The state of the work.
    pub state: SlidesState,
    /// The part of the video that has been read, from 0 to 1.
    pub progress: f32,
}

/// A still picture with text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Slide {
    /// The time at which it appears. It can be about a second late.
    pub start_ms: u64,
    /// The time at which it disappears.
    pub end_ms: u64,
    /// The recognized text, with line breaks.
    pub text: String,
    /// The address of a JPEG of at most 480 by 480 pixels.
    pub picture: String,
}

/// The state of the work on a video's slides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum SlidesState {
    /// Nobody has asked for the slides.
    Unread,
    /// The work waits or runs.
    Reading,
    /// The work has ended. The video may have no slides.
    Done,
    /// The work has ended, but a part of the video could not be read.
    Failed,
}

/// Tells if an installation reads slides.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum SlideSupport {
    /// A worker reads them.
    On,
    /// It is turned off for all workers.
    #[default]
    Off,
    /// It is turned on, but no worker has tesseract.
    Missing,
}
