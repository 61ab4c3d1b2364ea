//! Turns tesseract's table of words into lines of text. Pure.

/// tesseract also finds letters in faces and drawings, but with less confidence, in percent.
const CONFIDENCE_MIN: f32 = 50.0;
/// A slide has a word of this length and confidence.
const CERTAIN_LETTERS_MIN: usize = 4;
const CERTAIN_CONFIDENCE_MIN: f32 = 80.0;
const TEXT_BYTES_MAX: usize = 4000;

/// The place of a word in the picture, in pixels.
#[derive(Debug, Clone, Copy)]
pub(super) struct Area {
    pub(super) left: usize,
    pub(super) top: usize,
    pub(super) width: usize,
    pub(super) height: usize,
}

/// The lines of a slide, in the order of reading.
#[derive(Debug)]
pub(super) struct RecognizedText(Vec<Line>);

#[derive(Debug, Default)]
struct Line {
    words: Vec<String>,
    areas: Vec<Area>,
    is_certain: bool,
}

impl RecognizedText {
    pub(super) fn of_table(table: &str) -> Self {
        let mut lines: Vec<Line> = Vec::new();
        let mut last_number = None;
        for row in table.lines() {
            let fields: Vec<&str> = row.split('\t').collect();
            let [_, _, block, paragraph, line, _, left, top, width, height, confidence, word] = fields[..] else {
                continue;
            };
            let confidence = confidence.parse().unwrap_or(0.0_f32);
            let word = word.trim();
            if confidence < CONFIDENCE_MIN || word.is_empty() || word.contains(char::is_control) {
                continue;
            }
            let number = (block, paragraph, line);
            let continued = lines.pop_if(|_| last_number == Some(number));
            last_number = Some(number);
            let mut line = continued.unwrap_or_default();
            let [left, top, width, height] = [left, top, width, height].map(|pixels| pixels.parse().unwrap_or(0));
            let letters = word.chars().filter(|one| one.is_alphanumeric()).count();
            line.is_certain |= letters >= CERTAIN_LETTERS_MIN && confidence >= CERTAIN_CONFIDENCE_MIN;
            line.words.push(word.to_owned());
            line.areas.push(Area { left, top, width, height });
            lines.push(line);
        }
        lines.retain(|line| line.words.iter().any(|word| word.contains(char::is_alphanumeric)));
        Self(lines)
    }

    pub(super) fn areas(&self) -> Vec<Area> {
        self.0.iter().flat_map(|line| &line.areas).copied().collect()
    }

    /// Adds the lines of a second reading at their heights. It sees mostly drawings, so only certain lines count.
    pub(super) fn add(&mut self, second: Self) {
        let top = |line: &Line| line.areas.iter().map(|area| area.top).min();
        for line in second.0.into_iter().filter(|line| line.is_certain) {
            let below = self.0.iter().position(|other| top(other) > top(&line));
            self.0.insert(below.unwrap_or(self.0.len()), line);
        }
    }

    /// The text, or an empty one if no word is certain.
    pub(super) fn text(&self) -> String {
        let mut text = String::new();
        if !self.0.iter().any(|line| line.is_certain) {
            return text;
        }
        for (at, word) in self.0.iter().flat_map(|line| line.words.iter().enumerate()) {
            if text.len() + word.len() >= TEXT_BYTES_MAX {
                break;
            }
            if !text.is_empty() {
                text.push(if at == 0 { '\n' } else { ' ' });
            }
            text.push_str(word);
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

    use super::*;

    fn recognized(words: impl IntoIterator<Item = (u32, u32, &'static str)>) -> RecognizedText {
        let row = |(line, confidence, word)| format!("5\t1\t1\t1\t{line}\t1\t0\t{line}0\t9\t9\t{confidence}.5\t{word}");
        RecognizedText::of_table(&words.into_iter().map(row).collect::<Vec<_>>().join("\n"))
    }

    fn text(words: impl IntoIterator<Item = (u32, u32, &'static str)>) -> String {
        recognized(words).text()
    }

    #[test]
    fn second_reading_adds_its_certain_lines_at_their_heights() {
        let mut slide = recognized([(2, 95, "Dunes"), (4, 95, "Oases")]);
        slide.add(recognized([(1, 95, "Deserts"), (3, 60, "Seer"), (5, 90, "Summary")]));
        assert_eq!(slide.text(), "Deserts\nDunes\nOases\nSummary");
    }

    #[test]
    fn lines_stay_and_guesses_go() {
        let words = [(1, 96, "Größe"), (1, 20, "wv"), (1, 60, "="), (1, 90, "7"), (2, 95, "|"), (3, 70, "next")];
        assert_eq!(text(words), "Größe = 7\nnext");
        assert_eq!(text([(1, 95, "ae"), (1, 60, "Seer")]), "");
    }

    #[test]
    fn any_table_gives_a_bounded_text_without_empty_lines() {
        let (mut rng, words) = (StdRng::seed_from_u64(1), ["Wärmeleitung", "", " ", "a\tb", "a\u{1b}b", "\n", "-"]);
        for rows in (0..8000).step_by(400) {
            let word = |_| (rng.random_range(0..2), rng.random_range(0..100), words[rng.random_range(0..words.len())]);
            let text = text((0..rows).map(word));
            assert!(text.len() <= TEXT_BYTES_MAX);
            assert!(text.lines().all(|line| !line.trim().is_empty() && !line.contains(char::is_control)), "{text}");
        }
    }
}
