//! Joins the fragments of an engine into words with times.

use std::ops::Range;

use icu_properties::{
    CodePointMapData,
    props::{GeneralCategory, LineBreak},
};

/// Scripts without spaces come in units of at least this many characters.
const UNIT_CHARACTERS: usize = 2;
/// These marks belong to the next word, even if a space follows them.
const OPENING_MARKS: [char; 8] = ['«', '„', '“', '¿', '¡', '-', '「', '『'];

/// A word, or a fragment of one. It begins with a space if a word begins with it, and its script has spaces.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Word {
    pub text: String,
    pub frames: Range<usize>,
}

/// Joins fragments into words. Every word has a letter or a digit.
pub fn assemble(mut fragments: Vec<Word>) -> Vec<Word> {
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
