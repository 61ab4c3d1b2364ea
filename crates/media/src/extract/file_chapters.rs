//! Reads the chapters that a source stores. Pure.

use std::collections::HashMap;

use serde::Deserialize;
use triton_api::rest::video::Chapter;
use triton_media_plan::Timestamp;

use crate::probe::ffprobe_output::Report;

/// The maximum number of chapters. Later ones are ignored.
const CHAPTERS_MAX: usize = 200;
/// A single chapter would be the whole video.
const CHAPTERS_MIN: usize = 2;
/// Longer titles are cut, because every job and every list of videos reads all of them.
const TITLE_CHARS_MAX: usize = 100;
/// A video that starts this close to zero is only offset by the delay of an encoder. Its chapters keep their times.
const ENCODER_DELAY_SECONDS_MAX: f64 = 0.5;

/// A chapter, as ffprobe describes it.
#[derive(Debug, Deserialize)]
pub(crate) struct StoredChapter {
    start_time: Option<String>,
    #[serde(default)]
    tags: HashMap<String, String>,
}

impl Report {
    /// The chapters of a video that begins at `start` on the container's clock, in order.
    pub(crate) fn chapters(&self, start: Timestamp, duration_ms: u64) -> Vec<Chapter> {
        let offset = Some(start.seconds()).filter(|seconds| seconds.abs() > ENCODER_DELAY_SECONDS_MAX).unwrap_or(0.0);
        let timed = self.chapters.iter().filter_map(|chapter| Some((chapter.start_seconds()? - offset, chapter)));
        let mut timed: Vec<(f64, &StoredChapter)> = timed.collect();
        timed.sort_by(|(one, _), (other, _)| one.total_cmp(other));
        let mut chapters: Vec<Chapter> = Vec::new();
        for (seconds, stored) in timed {
            #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the cast ends at the limits")]
            let start_ms = (seconds * 1000.0).round() as u64;
            // Of several chapters with one start, only the last has a length.
            chapters.pop_if(|last| last.start_ms == start_ms);
            if start_ms >= duration_ms || chapters.len() == CHAPTERS_MAX {
                break;
            }
            let title = stored.title().unwrap_or_else(|| format!("Chapter {}", chapters.len() + 1));
            chapters.push(Chapter { start_ms, title });
        }
        if chapters.len() < CHAPTERS_MIN { Vec::new() } else { chapters }
    }
}

impl StoredChapter {
    fn start_seconds(&self) -> Option<f64> {
        self.start_time.as_deref()?.parse().ok()
    }

    /// The title in one line, unless it is empty.
    fn title(&self) -> Option<String> {
        let (_, title) = self.tags.iter().find(|(name, _)| name.eq_ignore_ascii_case("title"))?;
        let words = title.split(|character: char| character.is_whitespace() || character.is_control());
        let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
        (!words.is_empty()).then(|| words.join(" ").chars().take(TITLE_CHARS_MAX).collect())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// The chapters of a video of five minutes that begins at `start_ms`.
    fn chapters(start_ms: i64, stored: &[(f64, &str)]) -> Vec<String> {
        let chapter = |(start, title): &(f64, &str)| json!({"start_time": start.to_string(), "tags": {"TITLE": title}});
        let stored: Vec<Value> = stored.iter().map(chapter).collect();
        let report: Report = serde_json::from_value(json!({"chapters": stored})).unwrap();
        let found = report.chapters(Timestamp { ticks: start_ms, numerator: 1, denominator: 1000 }, 300_000);
        found.iter().map(|chapter| format!("{} {}", chapter.start_ms, chapter.title)).collect()
    }

    #[test]
    fn chapters_are_sorted_named_and_inside_the_video() {
        let stored = [(9.5, "Fin\r\ndu film"), (0.0, "Vide"), (0.0, "Début"), (4.0, " "), (300.0, "Après")];
        assert_eq!(chapters(23, &stored), ["0 Début", "4000 Chapter 2", "9500 Fin du film"]);
        assert_eq!(chapters(0, &[(0.0, "Tout"), (301.0, "Après")]), [""; 0]);
    }

    #[test]
    fn times_count_from_the_start_of_playback() {
        assert_eq!(chapters(7000, &[(0.0, "a"), (5.0, "b"), (9.0, "c")]), ["0 b", "2000 c"]);
    }

    #[test]
    fn number_of_chapters_and_length_of_titles_are_limited() {
        let title = "я".repeat(500);
        let found = chapters(0, &(0..250).map(|second| (f64::from(second), title.as_str())).collect::<Vec<_>>());
        assert_eq!((found.len(), &found[0]), (200, &format!("0 {}", "я".repeat(100))));
    }
}
