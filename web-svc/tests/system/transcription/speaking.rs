//! Clips with speech, and services that transcribe them.

use std::path::{Path, PathBuf};

use triton_api::{
    VideoId,
    rest::{transcription::Transcription, video::Video},
};
use triton_testkit::{Program, WebService, clips, eventually, speech_model_dir};

use super::DEADLINE;

pub(crate) const SHORT_TEXT: &str = "Good morning. Today we talk about the ocean and the moon.";

/// A clip in which a synthetic voice reads a text without commas, colons and quotes.
pub(crate) fn spoken_clip(dir: &Path, text: &str) -> PathBuf {
    clip_with_sound(dir, &format!("flite=voice=slt:text='{text}'"))
}

pub(crate) fn clip_with_sound(dir: &Path, source: &str) -> PathBuf {
    let file = dir.join("sound.mp4");
    let picture = ["-f", "lavfi", "-i", "color=s=160x90:r=5"];
    let output = ["-shortest", "-fflags", "+shortest", "-max_interleave_delta", "0", "-pix_fmt", "yuv420p"];
    clips::generate(&file, &[picture.as_slice(), &["-f", "lavfi", "-i", source], &output].concat());
    file
}

/// The arguments for a process that transcribes one piece at a time.
pub(crate) fn speech_args() -> [&'static str; 4] {
    ["--speech-model", speech_model_dir().to_str().unwrap().to_owned().leak(), "--transcode-slots", "1"]
}

/// Gives the engine one thread. Several would wait actively for each other while other tests use the processors.
pub(crate) fn on_one_core(program: Program) -> Program {
    let status = std::fs::read_to_string("/proc/self/stat").unwrap();
    // The core on which this test runs: field 39 in proc(5).
    program.under("taskset", ["--cpu-list", status.split(' ').nth(38).unwrap()])
}

/// Waits until the transcription has ended.
pub(crate) async fn transcribed(web: &WebService, id: VideoId) -> (Video, Transcription) {
    let client = web.client();
    eventually(DEADLINE, || async { !client.video(id).await.unwrap().transcription.unwrap().state.is_open() }).await;
    let video = client.video(id).await.unwrap();
    (video.clone(), video.transcription.unwrap())
}
