//! The time from a spoken word to its live caption in Chromium.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};

use anyhow::{Context as _, ensure};
use serde::Deserialize;
use serde_json::json;
use triton_api::rest::transcription::SpeechState;
use triton_captions::Word;
use triton_testkit::{clips, eventually};

use super::{Figures, Room, latency};
use crate::{
    cases::speech::{LECTURE, Material, PARAKEET},
    harness::Bench,
};

const MODEL_DEADLINE: Duration = Duration::from_secs(300);
/// A word that takes longer counts as missing.
const DELAY_S_MAX: f64 = 15.0;
/// Shorter words could be mistaken for others.
const LETTERS_MIN: usize = 4;

pub(super) fn with_both_models(bench: &Bench) -> anyhow::Result<Figures> {
    let clip = spoken_clip(bench)?;
    let sides = [
        (["captions-p50", "captions-p95", "captions-shown", "captions-picture"], PARAKEET.to_owned()),
        (
            ["captions-base-p50", "captions-base-p95", "captions-base-shown", "captions-base-picture"],
            format!("{PARAKEET}/whisper"),
        ),
    ];
    let mut figures = Vec::new();
    for (goals, model) in sides {
        figures.extend(goals.into_iter().zip(measure(bench, &clip, &model)?));
    }
    Ok(figures)
}

/// The words of the last seconds do not count, so captions need a longer measurement than the picture.
fn watched_seconds(bench: &Bench) -> u32 {
    2 * bench.live.live_seconds
}

fn spoken_clip(bench: &Bench) -> anyhow::Result<PathBuf> {
    let numbered = latency::numbered_clip(bench, watched_seconds(bench));
    let speech = Material::new(bench)?.audio;
    let clip = numbered.with_file_name("spoken.flv");
    let inputs = ["-i", name(&numbered)?, "-stream_loop", "-1", "-i", name(&speech)?];
    let output = "-map 0:v -map 1:a -shortest -c:v copy -c:a aac -ar 48000 -ac 2".split(' ');
    clips::generate(&clip, &inputs.into_iter().chain(output).collect::<Vec<_>>());
    Ok(clip)
}

/// The median and the 95th percentile of the words' delays, the percentage of words that appear, and the picture's 95th percentile.
fn measure(bench: &Bench, clip: &Path, model: &str) -> anyhow::Result<[f64; 4]> {
    let room = bench.runtime.block_on(open_room(model))?;
    let mut words = spoken_words(&room, clip)?;
    if bench.speech.speech_audio.is_none() {
        // Correct captions do not have the words that Whisper has misheard.
        words.retain(|(_, word)| LECTURE.split_whitespace().any(|said| letters(said) == *word));
    }
    let watched = latency::watch(watched_seconds(bench), clip, &room.rtmp_url, &room.stream_url)?;
    let [_, picture_p95] = latency::picture_delays(&watched, model)?;
    let (first, last) = watched.captions.first().zip(watched.captions.last()).context("there are no samples")?;
    let is_clear = |(end_s, word): &&(f64, String)| {
        let similar =
            words.iter().filter(|(other_s, other)| other == word && (other_s - end_s).abs() < 2.0 * DELAY_S_MAX);
        word.len() >= LETTERS_MIN && similar.count() == 1 && (first.0..last.0 - DELAY_S_MAX).contains(end_s)
    };
    let delay_s = |(end_s, word): &(f64, String)| {
        let near = watched.captions.iter().filter(|(time_s, _)| (time_s - end_s).abs() < DELAY_S_MAX);
        near.into_iter()
            .find(|(_, text)| text.split_whitespace().any(|shown| letters(shown) == *word))
            .map(|(time_s, _)| time_s - end_s)
    };
    let all: Vec<Option<f64>> = words.iter().filter(is_clear).map(delay_s).collect();
    let mut delays_s: Vec<f64> = all.iter().flatten().copied().collect();
    ensure!(!delays_s.is_empty(), "none of {} words has appeared", all.len());
    delays_s.sort_by(f64::total_cmp);
    println!("{} of {} words have appeared", delays_s.len(), all.len());
    let [p50, p95] = [50, 95].map(|percent| delays_s[(delays_s.len() - 1) * percent / 100]);
    Ok([p50, p95, f64::from(u32::try_from(100 * delays_s.len() / all.len())?), picture_p95])
}

async fn open_room(model: &str) -> anyhow::Result<Room> {
    let room = Room::open(&["--speech-model", model]).await?;
    room.change(&json!({"live_captions": true})).await?;
    let is_ready =
        || async { room.web.client().health().await.is_ok_and(|health| health.speech[0].state == SpeechState::Ready) };
    eventually(MODEL_DEADLINE, is_ready).await;
    Ok(room)
}

/// The end and the letters of each word in the first two minutes, as the service's Whisper hears them without haste.
fn spoken_words(room: &Room, clip: &Path) -> anyhow::Result<Vec<(f64, String)>> {
    #[derive(Deserialize)]
    struct Answer {
        words: Vec<Word>,
    }

    let samples = clip.with_extension("pcm");
    clips::generate(&samples, &["-i", name(clip)?, "-t", "120", "-ac", "1", "-ar", "16000", "-f", "s16le"]);
    let models = fs::read_dir(room.web.data_dir().join("models"))?.flatten();
    let whisper =
        models.min_by_key(|file| file.metadata().map_or(0, |file| file.len())).context("there is no model")?;
    let mut engine = Command::new(std::env::current_exe()?.with_file_name("triton-speech"));
    let output =
        engine.args(["transcribe", "--language", "en"]).arg(samples).stdin(File::open(whisper.path())?).output()?;
    let Answer { words } = serde_json::from_slice(&output.stdout).context("triton-speech has failed")?;
    Ok(words.iter().map(|word| (Duration::from_millis(word.end_ms).as_secs_f64(), letters(&word.text))).collect())
}

fn letters(word: &str) -> String {
    word.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "")
}

fn name(file: &Path) -> anyhow::Result<&str> {
    file.to_str().context("the name of a clip is not UTF-8")
}
