//! Creates words for the full-text index and for searches.
//!
//! FTS5 treats everything between two spaces or punctuation marks as one word. Chinese, Japanese, Thai and some other
//! languages have no spaces between words. Their characters are indexed as overlapping pairs: 東京都 becomes `東京 京都 都`. A
//! search for several characters is a phrase of pairs. A search for a single character is a prefix search.
//!
//! People write `Wi-Fi` or `wifi`, and `Köln` or `Koeln`. Texts and searches both get the second spelling in addition,
//! so each spelling finds the other.

pub(super) mod small_digits;

use std::{cmp::Reverse, collections::BTreeSet, iter::once};

use unicode_normalization::char::is_combining_mark;
use unicode_script::{Script, UnicodeScript as _};

use self::small_digits::with_other_digits;
use super::{
    typed_letters::{spelled_out, typed_letters},
    word_forms::other_forms,
};

/// The maximum number of words in a search.
const WORDS_MAX: usize = 16;
/// The maximum number of characters in a search: the length of the longest title.
const SEARCH_CHARS_MAX: usize = triton_api::rest::video::TITLE_CHARS_MAX;

/// The characters within words that people leave out.
pub(super) const CONNECTORS: [char; 10] = ['-', '\u{2010}', '\u{2011}', '\u{ad}', '\'', '’', '‘', '`', '´', '.'];

/// The scripts that are indexed as pairs. Korean has spaces, but attaches particles and compounds to words.
const PAIRED: [Script; 15] = [
    Script::Han,
    Script::Hiragana,
    Script::Katakana,
    Script::Bopomofo,
    Script::Hangul,
    Script::Yi,
    Script::Thai,
    Script::Lao,
    Script::Khmer,
    Script::Myanmar,
    Script::Tai_Le,
    Script::New_Tai_Lue,
    Script::Tai_Tham,
    Script::Tai_Viet,
    Script::Javanese,
];

/// A part of a text without spaces or punctuation.
#[derive(Debug, Default)]
struct Word {
    text: String,
    is_paired: bool,
    /// Only a hyphen, an apostrophe or a point separates it from the word before it.
    is_attached: bool,
    /// Only a space or a line break separates it from the word before it.
    follows_space: bool,
}

/// The text in the form of the index. The index must be built again when this function changes.
pub(super) fn indexed(text: &str) -> String {
    let (mut tokens, mut others) = (Vec::new(), BTreeSet::new());
    let typed = words(text);
    for (at, word) in typed.iter().enumerate() {
        if word.is_paired {
            tokens.extend(pairs(&word.text));
            // The last character must be searchable as well. Captions break lines within words, so it forms a pair with
            // the character after a space.
            let next = typed.get(at + 1).filter(|next| next.is_paired && next.follows_space);
            let next = next.and_then(|next| next.text.chars().next());
            tokens.push(word.text.chars().next_back().into_iter().chain(next).collect());
        } else {
            tokens.push(word.text.clone());
        }
    }
    let spelled = spelled_out(text).map_or_default(|text| words(&text));
    let changed = spelled.iter().zip(&typed).filter(|(spelled, typed)| spelled.text != typed.text);
    others.extend(changed.map(|(spelled, _)| spelled.text.clone()));
    for compound in compounds(&typed).chain(compounds(&spelled)).filter(|parts| parts.len() > 1) {
        others.extend(compound.windows(2).chain([compound]).map(joined));
    }
    tokens.extend(others);
    tokens.join(" ")
}

/// The words of a text in order. In scripts without spaces, each character counts as a word.
pub(super) fn word_sequence(text: &str) -> Vec<String> {
    let parts =
        |word: Word| if word.is_paired { word.text.chars().map(String::from).collect() } else { vec![word.text] };
    words(text).into_iter().flat_map(parts).collect()
}

/// The same for a search, up to its limits.
pub(super) fn searched_sequence(text: &str) -> Vec<String> {
    let mut words = word_sequence(&limited(text));
    words.truncate(WORDS_MAX);
    words
}

/// An FTS5 expression that finds all words of `text` in any form and spelling; the last one may also be a prefix.
/// `None` if there are no words.
pub(super) fn match_expression(text: &str) -> Option<String> {
    let text = limited(text);
    let spelled = spelled_out(&text).map_or_default(|text| words(&text));
    expression(&words(&text), |typed, at| {
        let spellings = [typed, spelled.get(..typed.len()).unwrap_or_default()];
        spellings.into_iter().flat_map(|words| alternatives(words, at)).collect()
    })
}

/// The same for the three longest words. It is cheaper, and finds everything that [`match_expression`] finds.
pub(super) fn rough_expression(text: &str) -> Option<String> {
    let all = match_expression(text)?;
    // The words are in lower case, so none is an operator.
    let mut clauses: Vec<&str> = all.split(" AND ").collect();
    clauses.sort_by_key(|clause| Reverse(clause.split('"').nth(1).map(str::len)));
    clauses.truncate(3);
    Some(clauses.join(" AND "))
}

/// The same for the words exactly as they were typed.
pub(super) fn exact_expression(text: &str) -> Option<String> {
    expression(&words(&limited(text)), |_, _| BTreeSet::new())
}

/// An FTS5 phrase for exactly these words in a row. `None` if there are no words.
pub(super) fn phrase_expression(text: &str) -> Option<String> {
    let (words, mut terms) = (words(text), Vec::new());
    for (at, word) in words.iter().enumerate() {
        if !word.is_paired {
            terms.push(term(&word.text, false));
            continue;
        }
        let pairs = pairs(&word.text);
        terms.extend(pairs.iter().map(|pair| term(pair, false)));
        if pairs.is_empty() || at + 1 < words.len() {
            terms.extend(word.text.chars().next_back().map(|last| term(&last.to_string(), true)));
        }
    }
    (!terms.is_empty()).then(|| terms.join(" + "))
}

fn limited(text: &str) -> String {
    text.chars().take(SEARCH_CHARS_MAX).collect()
}

/// `alternatives` returns further terms for the word at a position.
fn expression(words: &[Word], alternatives: impl Fn(&[Word], usize) -> BTreeSet<String>) -> Option<String> {
    let words = words.chunks(WORDS_MAX).next()?;
    let terms = words.iter().enumerate().map(|(at, word)| {
        if word.is_paired {
            let pairs = pairs(&word.text);
            return if pairs.is_empty() { term(&word.text, true) } else { term(&pairs.join(" "), false) };
        }
        let typed = term(&word.text, at + 1 == words.len());
        let mut others = alternatives(words, at);
        others.remove(&typed);
        format!("({})", once(typed).chain(others).collect::<Vec<_>>().join(" OR "))
    });
    Some(terms.collect::<Vec<_>>().join(" AND "))
}

/// The terms that count as the word at a position: its forms, and the words that it forms with its neighbours.
fn alternatives(words: &[Word], at: usize) -> Vec<String> {
    let Some(word) = words.get(at) else { return Vec::new() };
    let mut terms = Vec::new();
    let mut add = |text: &str, is_prefix: bool| {
        // The prefix search finds longer forms already.
        let forms = other_forms(text).into_iter().filter(|form| !is_prefix || !form.starts_with(text));
        terms.extend(forms.map(|form| term(&form, false)).chain([term(text, is_prefix)]));
        terms.extend(with_other_digits(text).iter().map(|spelling| term(spelling, is_prefix)));
    };
    add(&word.text, at + 1 == words.len());
    let start = words[..=at].iter().rposition(|word| !word.is_attached).unwrap_or(0);
    let end = at + 1 + words[at + 1..].iter().take_while(|word| word.is_attached).count();
    if end - start > 1 {
        add(&joined(&words[start..end]), end == words.len());
    }
    let neighbours = &words[at.saturating_sub(1)..words.len().min(at + 2)];
    let joinable = neighbours.windows(2).filter(|pair| can_join(&pair[0], &pair[1]));
    terms.extend(joinable.map(|pair| term(&joined(pair), false)));
    terms
}

/// Every word is quoted, so no character of the user's text has a special meaning in FTS5.
fn term(text: &str, is_prefix: bool) -> String {
    format!("\"{text}\"{}", if is_prefix { "*" } else { "" })
}

fn compounds(words: &[Word]) -> impl Iterator<Item = &[Word]> {
    words.chunk_by(|_, word| word.is_attached)
}

fn joined(words: &[Word]) -> String {
    words.iter().map(|word| word.text.as_str()).collect()
}

/// Two numbers are not joined, because `3.5` is not `35`.
fn can_join(first: &Word, second: &Word) -> bool {
    let are_numbers = first.text.ends_with(char::is_numeric) && second.text.starts_with(char::is_numeric);
    !first.is_paired && !second.is_paired && !are_numbers
}

/// The words of a text, split where a paired script begins or ends.
fn words(text: &str) -> Vec<Word> {
    let (mut words, mut word) = (Vec::new(), Word::default());
    for c in typed_letters(text).chars() {
        let is_mark = is_combining_mark(c);
        // Thai and Khmer texts may contain invisible marks at possible line breaks.
        if is_selector(c) || word.is_paired && is_invisible(c) {
            continue;
        }
        let is_part = is_mark || c.is_alphanumeric();
        let is_paired = if is_mark && !word.text.is_empty() { word.is_paired } else { is_part && is_paired(c) };
        let ends_word = (!is_part || is_paired != word.is_paired) && !word.text.is_empty();
        if ends_word {
            words.push(std::mem::take(&mut word));
        }
        if is_part {
            word.text.push(c);
            word.is_paired = is_paired;
        } else {
            word.is_attached = ends_word && CONNECTORS.contains(&c);
            word.follows_space = ends_word && c.is_whitespace();
        }
    }
    if !word.text.is_empty() {
        words.push(word);
    }
    for at in 1..words.len() {
        words[at].is_attached &= can_join(&words[at - 1], &words[at]);
    }
    words
}

/// The overlapping pairs of characters.
pub(super) fn pairs(text: &str) -> Vec<String> {
    let pairs = text.chars().zip(text.chars().skip(1));
    pairs.map(|(first, second)| format!("{first}{second}")).collect()
}

pub(super) fn is_paired(c: char) -> bool {
    if c.is_ascii() {
        return false;
    }
    let scripts = c.script_extension();
    !scripts.is_common() && !scripts.is_inherited() && PAIRED.iter().any(|script| scripts.contains_script(*script))
}

/// Returns true for a variation selector, which chooses one of several shapes of the same character.
fn is_selector(c: char) -> bool {
    matches!(c, '\u{fe00}'..='\u{fe0f}' | '\u{e0100}'..='\u{e01ef}')
}

/// Returns true for a character without a width of its own that joins words or lets a line break.
fn is_invisible(c: char) -> bool {
    matches!(c, '\u{ad}' | '\u{200b}'..='\u{200d}' | '\u{2060}' | '\u{feff}')
}

#[cfg(test)]
mod tests;
