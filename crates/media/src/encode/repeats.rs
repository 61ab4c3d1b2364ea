//! Builds the filters that leave out the repeated pictures of a screen. Pure.

use triton_media_plan::{Chunk, FrameRate};

/// A picture is repeated if the sum of its differences stays within this in each block of 8x8. That is less than one level.
const BLOCK_DIFFERENCE_MAX: u32 = 63;

/// Returns the filters, each after a comma. They get the frames of the chunk.
///
/// The first and the last frame of each segment stay. `mpdecimate` cannot be told so, and it ignores the edges of a picture.
/// So it gets a margin, with a mark that changes at these frames.
pub(super) fn without_repeats(chunk: &Chunk, rate: FrameRate) -> String {
    let dropped_max = rate.skipped_frames_max();
    // For `mpdecimate`, 0 would mean no limit.
    if dropped_max == 0 {
        return String::new();
    }
    let mut kept = Vec::new();
    let mut end = 0;
    for frames in &chunk.segments {
        end += u64::from(*frames);
        kept.extend([end.saturating_sub(1), end]);
    }
    kept.dedup();
    format!(
        ",pad=iw+40:ih+8:32:0,drawbox=8:0:8:8:white:fill:enable='mod({},2)',\
         mpdecimate=max={dropped_max}:hi={BLOCK_DIFFERENCE_MAX}:lo={BLOCK_DIFFERENCE_MAX},crop=iw-40:ih-8:32:0",
        count_reached(&kept)
    )
}

/// An expression for the number of these frames up to the current one. It is a balanced tree, because ffmpeg limits the depth.
fn count_reached(frames: &[u64]) -> String {
    match frames {
        [] => "0".to_owned(),
        [frame] => format!("gte(n,{frame})"),
        _ => {
            let (earlier, later) = frames.split_at(frames.len() / 2);
            format!("({}+{})", count_reached(earlier), count_reached(later))
        }
    }
}
