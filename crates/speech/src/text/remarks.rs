//! Removes descriptions of sounds, such as `[Music]`, `(applause)`, `* Musik *` and notes.

use super::Word;

const BRACKETS: [(char, char); 5] = [('[', ']'), ('(', ')'), ('（', '）'), ('【', '】'), ('*', '*')];
/// `>>` marks a new speaker in television captions.
const SYMBOLS: [char; 7] = ['♪', '♫', '♬', '♩', '🎵', '🎶', '>'];

/// A remark that is never closed reaches to the end.
pub(super) fn remove(mut fragments: Vec<Word>) -> Vec<Word> {
    let mut awaited = None;
    let mut previous = ' ';
    for fragment in &mut fragments {
        fragment.text.retain(|letter| {
            if let Some(closing) = awaited {
                awaited = (letter != closing).then_some(closing);
                return false;
            }
            // Stars inside a word hide a curse.
            if letter != '*' || previous.is_whitespace() {
                awaited = BRACKETS.iter().find(|(opening, _)| *opening == letter).map(|&(_, closing)| closing);
            }
            let is_kept = awaited.is_none() && !SYMBOLS.contains(&letter);
            if is_kept {
                previous = letter;
            }
            is_kept
        });
    }
    fragments
}
