//! The blob that tells from which file and with which cuts a generation was made.
//!
//! `web-svc recover` learns from it the edits that no catalog knows.

use serde::{Deserialize, Serialize};
use triton_api::rest::editing::TimeRange;

use crate::records::Original;

/// The source of a generation of an edited video. Only the recovery of a lost catalog reads it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceNote {
    pub original: Original,
    /// The kept parts; empty without cuts.
    pub keep: Vec<TimeRange>,
}

impl SourceNote {
    /// The name of the blob in the folder of the generation.
    pub const FILE: &'static str = "source.json";
}
