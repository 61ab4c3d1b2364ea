//! The videos and the model of the speech case, and faster-whisper as its reference.

use std::{
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use anyhow::{Context as _, ensure};
use serde::Deserialize;

use crate::{cases::transcode::run, harness::Bench};

/// `scripts/install.sh bench-speech` fills both folders.
pub(super) const MODEL: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../.run/whisper-base");
/// `scripts/install.sh parakeet` fills this one.
pub(crate) const PARAKEET: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../.run/parakeet");
const PYTHON: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../.run/faster-whisper/bin/python");
const REFERENCE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/faster-whisper/reference.py");

/// About a minute of speech, so that no window of 30 s hears a sentence twice.
pub(crate) const LECTURE: &str = "Good morning, and welcome back. Today we follow a river from the mountains to the sea. \
    Most rivers begin as rain or melting snow. The water gathers in small streams, and these join to form larger ones. \
    Near its source, a river is steep and fast, so it can carry stones and cut a narrow valley. \
    Further down, the land becomes flat. The current slows, and the river drops the sand that it has carried. \
    This is why farmers have always settled on its banks, although they knew that a flood could take their homes. \
    Many of our oldest cities grew where people could cross the water, or where ships had to stop. \
    Engineers later built dams, which give us power and protect the towns below them. \
    But a dam also holds back the mud that feeds the fields, and it blocks the way of fish. \
    For next week, please choose a river near your home. Find out where it starts, who uses its water, \
    and how it has changed during the last hundred years.";

#[derive(Debug, clap::Args)]
pub(crate) struct SpeechOptions {
    /// Length of the video that the case `speech` transcribes; its long video has ten times this length
    #[arg(long, default_value_t = 10, value_name = "N", value_parser = clap::value_parser!(u32).range(2..=30))]
    pub(super) speech_minutes: u32,
    /// A recording that the case `speech` repeats, instead of ffmpeg's synthetic voice
    #[arg(long, value_name = "FILE")]
    pub(crate) speech_audio: Option<PathBuf>,
}

/// A recording from which videos of any length are made.
pub(crate) struct Material {
    pub(crate) audio: PathBuf,
}

impl Material {
    pub(crate) fn new(bench: &Bench) -> anyhow::Result<Self> {
        let audio = bench.scratch().join("speech.wav");
        let mut command = ffmpeg();
        match &bench.speech.speech_audio {
            Some(recording) => command.arg("-i").arg(recording),
            None => command.args(["-f", "lavfi", "-i", &format!("flite=voice=slt:text='{LECTURE}'")]),
        };
        run(command.args(["-ar", "16000", "-ac", "1"]).arg(&audio))?;
        Ok(Self { audio })
    }

    /// Silence follows the speech, and the picture is small and still. So even a long video is soon ready.
    pub(super) fn video(&self, speech_minutes: u32, total_minutes: u32) -> anyhow::Result<PathBuf> {
        let video = self.audio.with_file_name(format!("speech-{total_minutes}.mkv"));
        let mut command = ffmpeg();
        command.args("-f lavfi -i color=size=160x90:rate=1 -stream_loop -1 -i".split(' ')).arg(&self.audio);
        let (speech_seconds, total_seconds) = (speech_minutes * 60, total_minutes * 60);
        let options = format!("-af atrim=end={speech_seconds},apad -t {total_seconds} -c:a flac -c:v libx264");
        run(command.args(options.split(' ')).arg(&video))?;
        Ok(video)
    }
}

#[derive(Deserialize)]
pub(super) struct Reference {
    pub(super) cpu_seconds: f64,
    pub(super) words: usize,
}

/// Transcribes a video with faster-whisper.
pub(super) fn reference(video: &Path) -> anyhow::Result<Reference> {
    ensure!(Path::new(PYTHON).exists(), "faster-whisper is missing: run `scripts/install.sh bench-speech`");
    let mut command = Command::new(PYTHON);
    command.args([REFERENCE, "transcribe", MODEL]).arg(video).stderr(Stdio::inherit());
    // Otherwise the idle threads of NumPy would count as its work.
    let output = command.env("OPENBLAS_NUM_THREADS", "1").output().context("cannot run faster-whisper")?;
    ensure!(output.status.success(), "faster-whisper ended with {}", output.status);
    Ok(serde_json::from_slice(&output.stdout)?)
}

fn ffmpeg() -> Command {
    let mut command = Command::new("ffmpeg");
    command.args(["-nostdin", "-v", "error", "-y"]);
    command
}
