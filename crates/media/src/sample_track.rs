//! A track for unit tests.

use triton_media_plan::{SegmentInfo, Track};

/// A track whose segments have these durations, in ticks.
pub(crate) fn track(timescale: u32, durations: &[u64]) -> Track {
    let info = |(&duration_ticks, number)| SegmentInfo { number, duration_ticks, bytes_len: 1 };
    let segments = durations.iter().zip(1..).map(info).collect();
    Track { name: "240p".parse().unwrap(), codecs: String::new(), timescale, segments, bandwidth: None }
}
