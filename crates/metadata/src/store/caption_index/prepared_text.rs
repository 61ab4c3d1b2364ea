//! Prepares a text for the index.

use std::collections::{BTreeSet, HashMap};

use serde_json::{Value, json};
use triton_media::captions::Sentence;

use super::{
    super::search_words::{indexed, word_sequence},
    MissingCaption,
    terms::{Grammar, checksum, tokens},
    word_seams,
};

/// The maximum number of sentences per caption file. The rest is not searched.
const INDEXED_SENTENCES_MAX: usize = 100_000;

/// A text in the form of the index. SQLite inserts each of its JSON arrays with one statement.
#[derive(Debug)]
pub struct CaptionText {
    pub(super) name: String,
    /// An array of `[start, end, text, words, terms]`.
    pub(super) sentences: String,
    /// The checksums of the stems.
    pub(super) stems: String,
}

impl CaptionText {
    /// Prepares a text. This takes some milliseconds for a long one.
    pub fn new(missing: &MissingCaption, sentences: &[Sentence]) -> Self {
        Self::prepare(missing.blob.to_string(), &missing.language, sentences, !missing.is_slides)
    }

    pub(super) fn prepare(name: String, languages: &str, sentences: &[Sentence], is_speech: bool) -> Self {
        let (grammars, mut known, mut checksums) = (Grammar::of(languages), HashMap::new(), BTreeSet::new());
        let row = |(at, sentence): (usize, &Sentence)| {
            let mut words = indexed(&sentence.text);
            if let Some(next) = sentences.get(at + 1).filter(|next| is_speech && sentence.runs_into(next))
                && let Some(seam) = word_seams::seam(&word_sequence(&sentence.text), &word_sequence(&next.text))
            {
                words.extend([" ", &seam]);
            }
            let mut terms = String::new();
            for token in tokens(&sentence.text) {
                let of_token: &String = known.entry(token).or_insert_with_key(|token| {
                    let stems = token.stems(&grammars);
                    checksums.extend(stems.iter().map(|stem| checksum(stem)));
                    [stems, token.parts(&grammars)].concat().join(" ")
                });
                terms.extend([of_token, " "]);
            }
            json!([sentence.start_ms, sentence.end_ms, sentence.text, words, terms])
        };
        let sentences: Value = sentences.iter().take(INDEXED_SENTENCES_MAX).enumerate().map(row).collect();
        Self { name, sentences: sentences.to_string(), stems: Value::from_iter(checksums).to_string() }
    }
}
