//! Turns tesseract's table of words into lines of text. Pure.

/// tesseract also finds letters in faces and drawings, but with less confidence, in percent.
const CONFIDENCE_MIN: f32 = 50.0;
/// A slide has a word of this length and confidence.
const CERTAIN_LETTERS_MIN: usize = 4;
const CERTAIN_CONFIDENCE_MIN: f32 = 80.0;
const TEXT_BYTES_MAX: usize = 4000;

/// The text, or an empty one if no word is certain.
pub(super) fn of_table(table: &str) -> String {
    let (mut text, mut last_line, mut is_certain) = (String::new(), None, false);
    for row in table.lines() {
        let fields: Vec<&str> = row.split('\t').collect();
        let [_, _, block, paragraph, line, _, _, _, _, _, confidence, word] = fields[..] else { continue };
        let (confidence, word) = (confidence.parse().unwrap_or(0.0_f32), word.trim());
        if confidence < CONFIDENCE_MIN || word.is_empty() || word.contains(char::is_control) {
            continue;
        }
        if text.len() + word.len() >= TEXT_BYTES_MAX {
            break;
        }
        let line = (block, paragraph, line);
        text.extend(last_line.replace(line).map(|last| if last == line { ' ' } else { '\n' }));
        text.push_str(word);
        let letters = word.chars().filter(|one| one.is_alphanumeric()).count();
        is_certain |= letters >= CERTAIN_LETTERS_MIN && confidence >= CERTAIN_CONFIDENCE_MIN;
    }
    let lines = text.lines().filter(|line| is_certain && line.contains(char::is_alphanumeric));
    lines.collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use rand::{Rng as _, SeedableRng as _, rngs::StdRng};

    use super::*;

    fn text(words: impl IntoIterator<Item = (u32, u32, &'static str)>) -> String {
        let row = |(line, confidence, word)| format!("5\t1\t1\t1\t{line}\t1\t0\t0\t9\t9\t{confidence}.5\t{word}");
        of_table(&words.into_iter().map(row).collect::<Vec<_>>().join("\n"))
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
