//! Joins tokens into words with times.

use icu_properties::{
    CodePointMapData,
    props::{GeneralCategory, LineBreak},
};

use super::{Token, Word};
use crate::audio::SECOND;

/// A token starts where the one before it ends, unless it would then be longer than this.
const MAX_TOKEN_FRAMES: usize = SECOND * 7 / 10;
/// Scripts without spaces come in units of at least this many characters.
const UNIT_CHARACTERS: usize = 2;
/// These marks belong to the next word, even if a space follows them.
const OPENING_MARKS: [char; 8] = ['«', '„', '“', '¿', '¡', '-', '「', '『'];

/// Joins tokens until they end with a whole character. Invalid bytes and control characters are dropped.
pub(super) fn fragments(tokens: &[Token]) -> Vec<Word> {
    let mut fragments = Vec::new();
    let mut previous_end = 0;
    let continues_character = |token: &Token| token.bytes.first().is_some_and(|byte| byte & 0xc0 == 0x80);
    for group in tokens.chunk_by(|_, next| continues_character(next)) {
        let bytes: Vec<u8> = group.iter().flat_map(|token| token.bytes.iter().copied()).collect();
        let letters = bytes.utf8_chunks().flat_map(|chunk| chunk.valid().chars());
        let letters = letters.map(|letter| if letter.is_whitespace() { ' ' } else { letter });
        let text = letters.filter(|&letter| !letter.is_control() && letter != char::REPLACEMENT_CHARACTER).collect();
        let end = group[group.len() - 1].end.max(previous_end);
        fragments.push(Word { text, frames: end.saturating_sub(MAX_TOKEN_FRAMES).max(previous_end)..end });
        previous_end = end;
    }
    fragments
}

/// Joins fragments into words. Every word has a letter or a digit.
pub(super) fn assemble(mut fragments: Vec<Word>) -> Vec<Word> {
    fragments.retain(|fragment| !fragment.text.is_empty());
    let mut words: Vec<Word> = Vec::new();
    let mut prefix = String::new();
    for Word { text, frames } in join_unspaced(fragments) {
        if has_letters(&text) {
            words.push(Word { text: single_spaces(&(std::mem::take(&mut prefix) + &text)), frames });
        } else if text.trim().starts_with(OPENING_MARKS) {
            prefix = text;
        } else if let Some(last) = words.last_mut() {
            last.text = single_spaces(&format!("{}{text}", last.text));
        }
    }
    words
}

fn join_unspaced(fragments: Vec<Word>) -> Vec<Word> {
    let mut joined: Vec<Word> = Vec::new();
    for fragment in fragments {
        match joined.last_mut().filter(|word| !starts_word(&word.text, &fragment.text)) {
            None => joined.push(fragment),
            Some(word) => {
                // The alignment gives the pause after a word to its punctuation, so only letters set the time.
                if !has_letters(&word.text) {
                    word.frames = fragment.frames;
                } else if has_letters(&fragment.text) {
                    word.frames.end = fragment.frames.end;
                }
                word.text += &fragment.text;
            }
        }
    }
    joined
}

fn starts_word(before: &str, text: &str) -> bool {
    let is_complete = before.trim().chars().count() >= UNIT_CHARACTERS;
    text.starts_with([' ', '「', '『']) || (is_complete && text.starts_with(is_unspaced_letter))
}

/// Returns true for the letters of scripts such as Chinese and Thai, but not for their vowel marks.
fn is_unspaced_letter(letter: char) -> bool {
    let line_break = CodePointMapData::<LineBreak>::new().get(letter);
    [LineBreak::Ideographic, LineBreak::ComplexContext].contains(&line_break)
        && CodePointMapData::<GeneralCategory>::new().get(letter) == GeneralCategory::OtherLetter
}

fn has_letters(text: &str) -> bool {
    text.chars().any(char::is_alphanumeric)
}

fn single_spaces(text: &str) -> String {
    let leading = if text.starts_with(' ') { " " } else { "" };
    format!("{leading}{}", text.split_whitespace().collect::<Vec<_>>().join(" "))
}
