//! Turns texts and questions into the terms of the ranked search.
//!
//! A term is a stem with its language, such as `english_layer`. A long German word also gets a term for each of its
//! endings, such as `part_kreislauf`. A prefix search in those finds any part of a compound without a dictionary.

use frostem::{Algorithm, Stemmer};
use triton_api::Language;
use unicode_normalization::{UnicodeNormalization as _, char::is_combining_mark};

use super::super::{
    search_words::{CONNECTORS, is_paired, pairs},
    typed_letters::{spelled_out, typed_letters},
};

/// The shortest part of a compound.
pub(super) const PART_CHARS_MIN: usize = 3;
/// Longer words are neither stemmed, divided nor corrected.
pub(super) const WORD_BYTES_MAX: usize = 64;

/// The rules for the forms of words. `None` stands for all languages without a stemmer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Grammar(Option<Algorithm>);

/// A word of a text or a question. In scripts without spaces, it is a pair of characters.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Token {
    pub(super) written: String,
    /// The words that it forms with its neighbours across a hyphen: `WiFi` for both parts of `Wi-Fi`.
    pub(super) joined: Vec<String>,
}

impl Grammar {
    pub(super) const GERMAN: Self = Self(Some(Algorithm::German));

    /// The grammars of language tags with spaces between them.
    pub(super) fn of(languages: &str) -> Vec<Self> {
        let mut grammars = Vec::new();
        for language in languages.split(' ') {
            let is_known = language.parse::<Language>().is_ok_and(|language| language.is_determined());
            match language.split('-').next().filter(|_| is_known) {
                None | Some("mul") => grammars.extend([Self(Some(Algorithm::English)), Self::GERMAN]),
                Some("nb" | "nn") => grammars.push(Self(Some(Algorithm::Norwegian))),
                Some(code) => grammars.push(Self(Algorithm::from_name(code).ok())),
            }
        }
        grammars.sort_by_key(|grammar| grammar.name());
        grammars.dedup();
        grammars
    }

    /// The stem of a word in lower case, without accents.
    pub(super) fn stem(self, word: &str) -> String {
        match self.0.filter(|_| word.len() <= WORD_BYTES_MAX) {
            Some(algorithm) => typed_letters(&Stemmer::new(algorithm).stem(word)),
            None => typed_letters(word),
        }
    }

    pub(super) fn term(self, stem: &str) -> String {
        [self.name(), "_", stem].concat()
    }

    fn name(self) -> &'static str {
        self.0.map_or("other", Algorithm::name)
    }
}

impl Token {
    /// The terms of its spellings. Stemmers need accents, but people leave them out, so both spellings count.
    pub(super) fn stems(&self, grammars: &[Grammar]) -> Vec<String> {
        let mut spellings = Vec::new();
        for word in self.joined.iter().chain([&self.written]) {
            spellings.push(typed_letters(word));
            if !word.is_ascii() {
                spellings.extend(spelled_out(word).into_iter().chain([word.to_lowercase().nfc().collect()]));
            }
        }
        let terms = spellings.iter().flat_map(|word| grammars.iter().map(|grammar| grammar.term(&grammar.stem(word))));
        let mut terms: Vec<String> = terms.collect();
        terms.sort_unstable();
        terms.dedup();
        terms
    }

    /// The terms that find it as a German compound.
    pub(super) fn parts(&self, grammars: &[Grammar]) -> Vec<String> {
        let stem = self.german_stem(grammars).filter(|stem| stem.len() >= 2 * PART_CHARS_MIN);
        let Some(stem) = stem else { return Vec::new() };
        (PART_CHARS_MIN..=stem.len() - PART_CHARS_MIN).chain([0]).map(|start| part_term(&stem[start..])).collect()
    }

    /// `None` if it cannot be a German word.
    pub(super) fn german_stem(&self, grammars: &[Grammar]) -> Option<String> {
        let is_possible = grammars.contains(&Grammar::GERMAN) && self.written.len() <= WORD_BYTES_MAX;
        let stem = is_possible.then(|| Grammar::GERMAN.stem(&typed_letters(&self.written)));
        stem.filter(|stem| stem.bytes().all(|letter| letter.is_ascii_lowercase()))
    }
}

pub(super) fn part_term(stem: &str) -> String {
    ["part_", stem].concat()
}

/// The key of a term in the table `known_stems`.
pub(super) fn checksum(term: &str) -> u32 {
    crc32fast::hash(term.as_bytes())
}

/// The words of a text in order.
pub(super) fn tokens(text: &str) -> Vec<Token> {
    let token = |written: String| Token { written, joined: Vec::new() };
    let mut tokens: Vec<Token> = Vec::new();
    let (mut rest, mut can_join) = (text, false);
    while let Some(start) = rest.find(char::is_alphanumeric) {
        let (gap, from_word) = rest.split_at(start);
        let has_pairs = from_word.starts_with(is_paired);
        let continues = |c: char| c.is_alphanumeric() && is_paired(c) == has_pairs || is_combining_mark(c);
        let word;
        (word, rest) = from_word.split_at(from_word.find(|c| !continues(c)).unwrap_or(from_word.len()));
        if has_pairs && word.chars().count() > 1 {
            tokens.extend(pairs(&word.nfc().collect::<String>()).into_iter().map(token));
        } else {
            let mut next = token(word.to_owned());
            let is_attached = can_join && !has_pairs && gap.strip_prefix(CONNECTORS) == Some("");
            // `3.5` is not `35`.
            if let Some(last) = tokens.last_mut().filter(|_| is_attached)
                && !(last.written.ends_with(char::is_numeric) && word.starts_with(char::is_numeric))
            {
                next.joined.push([&last.written, word].concat());
                last.joined.extend_from_slice(&next.joined);
            }
            tokens.push(next);
        }
        can_join = !has_pairs;
    }
    tokens
}
