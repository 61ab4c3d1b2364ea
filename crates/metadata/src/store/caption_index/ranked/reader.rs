//! Finds the words of a question in a text, without the index.

use std::collections::{BTreeSet, HashMap};

use super::{
    super::terms::{Grammar, PART_CHARS_MIN, Token, tokens},
    question::Question,
};
use crate::store::{typed_letters::typed_letters, word_forms::other_forms};

/// A word of the question in a text.
#[derive(Debug, Clone, Copy)]
pub(super) struct Occurrence {
    /// The positions in the text and in the question.
    pub(super) at: usize,
    pub(super) word: usize,
    pub(super) is_as_typed: bool,
}

pub(super) struct Reader<'a> {
    question: &'a Question,
    /// For each list of languages, its grammars and the words that were compared already.
    known: HashMap<&'a str, (Vec<Grammar>, Compared)>,
    /// The first letters of the question's stems, and of the parts that compounds can contain.
    beginnings: Vec<&'a [u8]>,
    parts: Vec<&'a [u8]>,
}

type Compared = HashMap<Token, Vec<Occurrence>>;

impl<'a> Reader<'a> {
    pub(super) fn new(question: &'a Question) -> Self {
        let letters = |term: &'a String, count| term.split_once('_')?.1.as_bytes().chunks(count).next();
        let stems = question
            .words
            .iter()
            .flat_map(|word| [&word.forms, &word.variants, &word.guesses])
            .flat_map(|terms| &terms.0);
        let mut beginnings: Vec<_> = stems.filter_map(|term| letters(term, 2)).collect();
        beginnings.dedup();
        let parts = question.words.iter().flat_map(|word| &word.compounds.0).filter_map(|term| letters(term, 3));
        Self { question, known: HashMap::new(), beginnings, parts: parts.collect() }
    }

    /// Stemming is slow, so this skips words that begin differently. It misses a few, such as `dying` for `die`.
    pub(super) fn occurrences(&mut self, text: &[Token], languages: &'a str) -> Vec<Occurrence> {
        let is_possible = |(_, token): &(usize, &Token)| {
            let word = token.written.as_bytes();
            let begins = |start: &&[u8]| word.get(..start.len()).is_some_and(|one| one.eq_ignore_ascii_case(start));
            let contains = |part: &&[u8]| word.windows(part.len()).skip(PART_CHARS_MIN).any(|one| one.iter().eq(*part));
            !word.is_ascii()
                || !token.joined.is_empty()
                || self.beginnings.iter().any(begins)
                || self.parts.iter().any(contains)
        };
        let (grammars, known) = self.known.entry(languages).or_insert_with(|| (Grammar::of(languages), HashMap::new()));
        let mut found = Vec::new();
        for (at, token) in text.iter().enumerate().filter(is_possible) {
            if !known.contains_key(token) {
                known.insert(token.clone(), compare(self.question, token, grammars));
            }
            found.extend(known[token].iter().map(|one| Occurrence { at, ..*one }));
        }
        found
    }

    /// The words to mark, as they are written. Function words are marked only if nothing else is. If the text
    /// `is_plain_match`, the rules of the plain search apply, too.
    pub(super) fn marks(&mut self, text: &str, languages: &'a str, is_plain_match: bool) -> Vec<String> {
        let Question { words, phrases, .. } = self.question;
        let text = tokens(text);
        let mut found = self.occurrences(&text, languages);
        let has_subject = self.question.has_subject();
        found.retain(|one| !has_subject || !words[one.word].is_function_word);
        let mut others: BTreeSet<String> =
            phrases.iter().flat_map(|phrase| tokens(phrase)).map(|token| typed_letters(&token.written)).collect();
        let subjects = words.iter().filter(|word| !word.is_function_word);
        if is_plain_match {
            others.extend(subjects.flat_map(|word| other_forms(&word.typed)));
            others.extend(words.windows(2).map(|pair| format!("{}{}", pair[0].typed, pair[1].typed)));
        }
        let begun = words.last().filter(|_| is_plain_match);
        let is_other = |token: &&Token| {
            let typed = typed_letters(&token.written);
            others.contains(&typed) || begun.is_some_and(|word| typed.starts_with(&word.typed))
        };
        let marked = found.iter().map(|one| &text[one.at]).chain(text.iter().filter(is_other));
        marked.map(|token| token.written.clone()).collect()
    }
}

fn compare(question: &Question, token: &Token, grammars: &[Grammar]) -> Vec<Occurrence> {
    let (stems, parts) = (token.stems(grammars), token.parts(grammars));
    let mut found = Vec::new();
    for (word, asked) in question.words.iter().enumerate() {
        let is_form = [&asked.forms, &asked.variants, &asked.guesses].iter().any(|terms| terms.matches(&stems));
        if is_form || asked.compounds.matches(&parts) {
            found.push(Occurrence { at: 0, word, is_as_typed: typed_letters(&token.written) == asked.typed });
        }
    }
    found
}
