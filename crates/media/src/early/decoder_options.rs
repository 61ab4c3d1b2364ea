//! Decoding takes most of the time of an early piece, so the decoder may take shortcuts. Pure.

use triton_media_plan::Plan;

/// The pixels per second that one processor decodes beside a viewer's browser, with room for catching up.
const H264_PIXELS_PER_SECOND: f64 = 50e6;
const NEWER_PIXELS_PER_SECOND: f64 = 25e6;
/// More threads than this only need more memory.
const THREADS_MAX: usize = 16;

/// The input options for a machine with this number of processors.
pub(crate) fn decoder_options(plan: &Plan, processors: usize) -> String {
    let video = &plan.info.video;
    // Threads wait for the frames of each other, so one for each processor would leave these idle.
    let mut options = format!("-threads {}", (2 * processors).min(THREADS_MAX));
    if plan.early.as_ref().is_some_and(|early| early.height * 2 <= video.height) {
        // The scaling hides the edges of the blocks.
        options.push_str(" -skip_loop_filter all");
    }
    let is_newer = matches!(video.codec.as_str(), "hevc" | "vp9" | "av1");
    let per_processor = if is_newer { NEWER_PIXELS_PER_SECOND } else { H264_PIXELS_PER_SECOND };
    let needed = f64::from(video.width) * f64::from(video.height) * video.frame_rate.fps() / per_processor;
    #[expect(clippy::cast_precision_loss, reason = "a small number")]
    let is_too_slow = needed > processors as f64;
    // This leaves out up to every second frame, which is better than a wait. On a screen, that frame may stay for minutes.
    if is_too_slow && !plan.is_quiet && !video.has_few_references {
        options.push_str(" -skip_frame noref");
    }
    options
}
