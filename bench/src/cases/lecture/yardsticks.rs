//! The processor time of ffmpeg alone, for a source in 1080p30.

use std::path::Path;

use crate::{
    cases::transcode::{ffmpeg, plain, run},
    harness::Bench,
    process_usage::ended_children_cpu_time,
};

/// The default profile of `PeerTube`, for a source that it does not copy. It makes only the top rendition.
const PEERTUBE_OPTIONS: &str = "-c:v libx264 -preset veryfast -b_strategy 1 -bf 16 -g 60 -maxrate 6220800 \
                                -bufsize 12441600 -pix_fmt yuv420p -threads 1 -c:a copy -f null -";

/// One run with the full ladder and the plain preset.
pub(super) fn plain_seconds(bench: &Bench, clip: &Path) -> anyhow::Result<f64> {
    cpu_seconds(|| plain(bench, clip).map(drop))
}

pub(super) fn peertube_seconds(clip: &Path) -> anyhow::Result<f64> {
    cpu_seconds(|| run(ffmpeg(clip).args(PEERTUBE_OPTIONS.split_whitespace())))
}

/// For a source that `PeerTube` only puts into another container.
pub(super) fn copy_seconds(clip: &Path) -> anyhow::Result<f64> {
    cpu_seconds(|| run(ffmpeg(clip).args("-c copy -f null -".split(' '))))
}

fn cpu_seconds(work: impl FnOnce() -> anyhow::Result<()>) -> anyhow::Result<f64> {
    let before = ended_children_cpu_time(std::process::id())?;
    work()?;
    Ok(ended_children_cpu_time(std::process::id())?.saturating_sub(before).as_secs_f64())
}
