//! Builds the filter graph that cuts an audio track. Pure.
//!
//! The whole track is encoded again. Blocks of AAC overlap, so copied ones would click where they meet new ones.

use std::ops::Range;

use triton_media_plan::FrameRate;

/// The length of the fade on each side of a cut: 5 ms. A jump in the waveform would click.
const FADE_SAMPLES: u64 = 240;

/// Continues the graph `stereo`, which never ends, so that only the kept frames remain. The result is labelled `a0`.
///
/// Removed parts are emptied and joined like the others. With `anullsink`, ffmpeg 7.1 buffers whole parts, or crashes.
pub(crate) fn cut_audio_graph(stereo: &str, keep: &[Range<u64>], rate: FrameRate, sample_rate: u32) -> String {
    let sample =
        |frame: u64| frame * u64::from(rate.frame_ticks()) * u64::from(sample_rate) / u64::from(rate.timescale());
    let (mut points, mut labels, mut branches, mut joined) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    let mut kept_frames = 0;
    for (number, frames) in keep.iter().enumerate() {
        // Lengths follow from the time of the cut video, so that rounding errors do not add up.
        let before = sample(kept_frames);
        kept_frames += frames.end - frames.start;
        let (start, len) = (sample(frames.start), sample(kept_frames) - before);
        if start > 0 {
            points.push(start);
            labels.push(format!("[r{number}]"));
            branches.push(format!("[r{number}]aselect=0[e{number}]"));
            joined.push(format!("[e{number}]"));
        }
        points.push(start + len);
        labels.push(format!("[k{number}]"));
        let fade_out = len.saturating_sub(FADE_SAMPLES);
        branches.push(format!(
            "[k{number}]asetpts=N/SR/TB,afade=in:ns={FADE_SAMPLES},afade=out:ss={fade_out}:ns={FADE_SAMPLES}[f{number}]"
        ));
        joined.push(format!("[f{number}]"));
    }
    // The last part ends at a point, too, so that there is always one. A single sample follows it.
    let end = points.last().map_or(0, |last| last + 1);
    let points: Vec<String> = points.iter().map(u64::to_string).collect();
    format!(
        "{stereo},atrim=end_sample={end},asegment=samples={}{}[rest];[rest]aselect=0[end];{};\
         {}[end]concat=n={}:v=0:a=1,asetpts=N/SR/TB[a0]",
        points.join("|"),
        labels.concat(),
        branches.join(";"),
        joined.concat(),
        joined.len() + 1
    )
}
