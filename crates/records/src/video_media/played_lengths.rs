//! The lengths of the generations that have played. A browser without a connection sends its reports weeks later.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::Generation;

use crate::Media;

/// Browsers keep a report for 30 days. The further month covers pages that stay open, and wrong clocks.
const KEPT_FOR: SignedDuration = SignedDuration::from_hours(60 * 24);
const LENGTHS_MAX: usize = 100;

/// A generation that no longer plays.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct PlayedLength {
    generation: Generation,
    duration_ms: u64,
    ended_at: Timestamp,
}

impl Media {
    /// The length of a generation that has played before. Release 0.5.0 has only kept it with a former file.
    pub fn former_duration_ms(&self, generation: Generation) -> Option<u64> {
        let lengths = self.played_lengths.iter().map(|played| (played.generation, played.duration_ms));
        let of_files = self.former_files.iter().flat_map(|former| &former.published);
        let mut all = lengths.chain(of_files.map(|published| (published.generation, published.duration_ms)));
        all.find(|(own, _)| *own == generation).map(|(_, duration_ms)| duration_ms)
    }

    /// The entry for the generation that plays, if an event ends it now.
    pub(super) fn playing_length(&self, now: Timestamp) -> Option<PlayedLength> {
        let published = self.published.as_ref().filter(|_| !self.plays_broadcast())?;
        Some(PlayedLength { generation: published.generation, duration_ms: published.duration_ms, ended_at: now })
    }

    /// Remembers the generation from before an event, unless it still plays.
    pub(super) fn remember_length(&mut self, before: Option<PlayedLength>) {
        let playing = self.published.as_ref().map(|published| published.generation);
        let Some(ended) = before.filter(|before| Some(before.generation) != playing) else { return };
        let is_kept = |played: &PlayedLength| ended.ended_at.duration_since(played.ended_at) < KEPT_FOR;
        self.played_lengths.retain(|played| played.generation != ended.generation && is_kept(played));
        self.played_lengths.push(ended);
        self.played_lengths.drain(..self.played_lengths.len().saturating_sub(LENGTHS_MAX));
    }
}
