//! Turns the bytes of tokens into text with times.

use triton_speech_core::{audio::SECOND, words::Word};

use super::Token;

/// A token starts where the one before it ends, unless it would then be longer than this.
const MAX_TOKEN_FRAMES: usize = SECOND * 7 / 10;

/// Joins tokens until they end with a whole character. Invalid bytes and control characters are dropped.
pub(super) fn of(tokens: &[Token]) -> Vec<Word> {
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
