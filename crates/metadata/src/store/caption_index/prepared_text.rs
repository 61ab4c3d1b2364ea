//! Prepares a text for the index.

use std::collections::{BTreeSet, HashMap};

use serde_json::{Value, json};
use triton_captions::Sentence;

use super::{
    super::search_words::{indexed, word_sequence},
    MissingCaption,
    terms::{Grammar, checksum, tokens},
    word_seams,
};

/// The maximum number of sentences per caption file. The rest is not searched.
const INDEXED_SENTENCES_MAX: usize = 100_000;

/// A text in the form of the index.
#[derive(Debug)]
pub struct CaptionText {
    pub(super) name: String,
    /// For each sentence: its terms, `[start, end, text]` and its words.
    pub(super) sentences: Vec<[Value; 3]>,
    /// The checksums of the stems.
    pub(super) stems: BTreeSet<u32>,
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
            [terms.into(), json!([sentence.start_ms, sentence.end_ms, sentence.text]), words.into()]
        };
        let sentences = sentences.iter().take(INDEXED_SENTENCES_MAX).enumerate().map(row).collect();
        Self { name, sentences, stems: checksums }
    }
}
