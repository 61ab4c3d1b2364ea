//! Generates the still image of an audio-only file without cover art: bars like those of a level meter. Pure.

use triton_media_plan::FrameRate;

/// Width and height of the image.
pub(crate) const SYMBOL_SIZE: [u32; 2] = [640, 360];
/// The image is drawn in squares of this size, which are the blocks of H.264. So a keyframe has only a few hundred bytes.
const SQUARE: u32 = 8;
/// The background and the bars, as Y, Cb and Cr of BT.709.
const BACKGROUND: [u8; 3] = [36, 136, 124];
const BARS: [u8; 3] = [144, 181, 96];

/// The beginning of a graph that repeats the image for ever from time 0. It reads nothing.
pub(crate) fn symbol_frames([width, height]: [u32; 2], rate: FrameRate, frames: u64) -> String {
    let columns = width / SQUARE;
    let rows = height / SQUARE;
    // The length of the file shapes the bars, so that people can tell recordings in a list apart.
    let phase = frames % 1000;
    let bar = format!(
        "st(0,floor(X/4));between(ld(0),2,W/4-3)*between(mod(X,4),1,2)\
         *lte(abs(Y-(H-1)/2),1+H/3*sin(PI*(ld(0)-1)/(W/4-3))*(0.65+0.35*sin(ld(0)*2.1+{phase})))"
    );
    let [luma, blue, red] = [0, 1, 2].map(|plane| format!("'if({bar},{},{})'", BARS[plane], BACKGROUND[plane]));
    format!(
        "color=s={columns}x{rows}:r={rate},trim=end_frame=1,format=yuv444p,geq={luma}:{blue}:{red}:i=nearest,\
         scale={width}:{height}:flags=neighbor,format=yuv420p,setparams=colorspace=bt709:range=tv,\
         loop=loop=-1:size=1,setpts=N/({rate}*TB)"
    )
}
