//! Generates a lecture and camera footage in 1080p.

use std::{
    fmt::Write as _,
    path::{Path, PathBuf},
};

use triton_testkit::clips;

pub(super) const LECTURE_SECONDS: u32 = 64;
pub(super) const SHORT_SECONDS: u32 = 16;
/// Open groups of pictures rule out passthrough.
const ENCODED: &str = "-crf 20 -x264-params open-gop=1";
const SLIDE_SECONDS: u32 = 16;
const WORDS: &str = "the of a replica quorum writes reads node fails leader log entry commit follower term election \
                     timeout majority is when each and must before state machine applies client request";

/// A lecture that has to be encoded.
pub(super) fn lecture(dir: &Path) -> anyhow::Result<PathBuf> {
    Ok(generate(&dir.join("lecture.mp4"), &slides()?, LECTURE_SECONDS, ENCODED))
}

/// The lecture as a screen recorder writes it: with a constant bit rate, and without an index of frame sizes.
pub(super) fn recorded_lecture(dir: &Path) -> anyhow::Result<PathBuf> {
    let options = "-g 60 -b:v 6M -maxrate 6M -bufsize 6M -nal-hrd cbr";
    Ok(generate(&dir.join("recorded.mkv"), &slides()?, SHORT_SECONDS, options))
}

/// The slides alone, as the recording of a meeting has them.
pub(super) fn shared_screen(dir: &Path) -> anyhow::Result<PathBuf> {
    Ok(generate(&dir.join("screen.mp4"), &still_slides()?, LECTURE_SECONDS, ENCODED))
}

/// A camera that moves over a detailed scene.
pub(super) fn camera(dir: &Path) -> PathBuf {
    generate(&dir.join("camera.mp4"), &moving_picture(1920, 1080), SHORT_SECONDS, ENCODED)
}

pub(super) fn generate(file: &Path, picture: &str, seconds: u32, options: &str) -> PathBuf {
    let rest = format!(
        "-f lavfi -i anoisesrc=c=pink:a=0.1:seed=1 -t {seconds} -c:a aac -c:v libx264 -preset veryfast {options}"
    );
    let arguments: Vec<&str> = ["-f", "lavfi", "-i", picture].into_iter().chain(rest.split(' ')).collect();
    clips::generate(file, &arguments);
    file.to_owned()
}

/// Slides with a title and twelve lines of small text.
pub(super) fn still_slides() -> anyhow::Result<String> {
    let words: Vec<&str> = WORDS.split(' ').collect();
    let mut text = (0_usize..).map(|at| words[(at * at / 7 + at * 5) % words.len()]);
    let mut line = |count: usize| text.by_ref().take(count).collect::<Vec<_>>().join(" ");
    let mut graph = format!("color=white:s=1920x1080:r=1/{SLIDE_SECONDS},drawbox=h=130:c=0x1d3557:t=fill");
    for slide in 0..LECTURE_SECONDS / SLIDE_SECONDS {
        let body = (0..12).map(|_| line(16)).collect::<Vec<_>>().join("\n");
        let on_slide = format!("x=80:enable='eq(n,{slide})'");
        write!(graph, ",drawtext=text='{}':fontsize=56:fontcolor=white:y=36:{on_slide}", line(5))?;
        write!(graph, ",drawtext=text='{body}':fontsize=28:line_spacing=26:y=180:{on_slide}")?;
    }
    Ok(format!("{graph},format=yuv420p,fps=30"))
}

/// The slides with a pointer that never rests, and a camera picture in a corner.
pub(super) fn slides() -> anyhow::Result<String> {
    let graph = still_slides()?;
    Ok(format!(
        "{graph}[slides];color=red:s=16x16:r=30[pointer];{}[camera];\
         [slides][pointer]overlay=800+600*sin(t/3):550+300*sin(t/2)[screen];[screen][camera]overlay=W-w-20:H-h-20",
        moving_picture(384, 216)
    ))
}

/// A swaying view of a still picture, with the noise of a sensor.
pub(super) fn moving_picture(width: u32, height: u32) -> String {
    format!(
        "mandelbrot=s={}x{}:r=30:maxiter=200,trim=end_frame=1,format=yuv420p,noise=c0s=30,gblur=sigma=1.5,loop=-1:1,\
         crop={width}:{height}:(iw-ow)*(1+sin(t)/2)/2:(ih-oh)*(1+sin(1.7*t)/3)/2,noise=c0s=4:c0f=t",
        width * 3 / 2,
        height * 3 / 2
    )
}
