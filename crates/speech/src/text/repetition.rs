//! Removes repetition loops. If a speaker has really repeated a phrase, the retry of its audio brings it back.

use super::Token;

/// Shorter repetitions, such as "no, no, no", are normal speech.
const MIN_REPEATED_TOKENS: usize = 7;

/// Keeps the first copy of each phrase that follows itself.
pub(super) fn remove(mut tokens: &[Token]) -> Vec<Token> {
    let mut kept = Vec::new();
    while !tokens.is_empty() {
        let (keep, skip) = (1..=tokens.len() / 2).find_map(|period| repetition(tokens, period)).unwrap_or((1, 0));
        kept.extend_from_slice(&tokens[..keep]);
        tokens = &tokens[keep + skip..];
    }
    kept
}

/// If the first `period` tokens repeat, returns `period` and the number of tokens in the copies.
fn repetition(tokens: &[Token], period: usize) -> Option<(usize, usize)> {
    let matching = tokens.iter().zip(&tokens[period..]).take_while(|(a, b)| a.bytes == b.bytes).count();
    // A loop that runs until the limit of tokens ends with an incomplete copy.
    let repeated = if period + matching == tokens.len() { matching } else { matching - matching % period };
    (repeated >= period.max(MIN_REPEATED_TOKENS)).then_some((period, repeated))
}
