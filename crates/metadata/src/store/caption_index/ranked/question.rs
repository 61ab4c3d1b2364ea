//! Divides a question into words and quoted phrases, and guesses what a word could mean.

use std::collections::BTreeSet;

use super::{
    super::{
        terms::{Grammar, PART_CHARS_MIN, Token, WORD_BYTES_MAX, part_term, tokens},
        word_seams,
    },
    signs::SignedWords,
};
use crate::store::{
    search_words::{is_paired, phrase_expression, small_digits::with_other_digits, word_sequence},
    typed_letters::typed_letters,
    word_forms::with_other_particles,
};

pub(super) const QUOTES: [char; 6] = ['"', '“', '”', '„', '«', '»'];
/// Each phrase is a lookup without a budget. Further ones count as ordinary words.
const PHRASES_MAX: usize = 4;
/// The shortest word in which a typing mistake is corrected.
const CORRECTED_CHARS_MIN: usize = 5;
/// In shorter words, another first letter mostly makes another word: `house` and `mouse`.
const FIRST_LETTER_CHARS_MIN: usize = 7;
/// Words that form a question but name no subject, in English, German, Spanish and French. People ask with them more
/// often than speakers use them, so their rarity would mislead.
///
/// The second list of each language has words with a meaning in another one. They need a word of the first list beside them.
const FUNCTION_WORDS: [(&str, &str); 4] = [
    (
        "a about an and are as at be been but by can could did do does for from had has have how i if in into is it its me \
         my of on or s should so that the their there these they this to was we were what when where which who whom whose \
         why will with would you your",
        "",
    ),
    (
        "als am auf aus bei das dass dem den der des ein eine einem einen einer eines er es haben ich im ist kann mit sich \
         sie sind und vom von wann warum welche welchem welchen welcher welches wem wen wer werden wie wieso wir wird wo \
         wodurch wofur woher wohin womit woraus wozu wurde wurden zu zum zur",
        "die fur hat man war",
    ),
    (
        "al como con cual cuales cuando cuanta cuantas cuanto cuantos de del donde el en fue la las lo los para por que \
         quien quienes se su sus un una y",
        "era son",
    ),
    (
        "au aux avec ce combien d dans du est et il je l le les ou pourquoi qu quand quel quelle quelles quels qui quoi \
         sont une",
        "comment par pour son sur",
    ),
];

#[derive(Debug)]
pub(super) struct Question {
    /// The different words outside of quotes, in order.
    pub(super) words: Vec<Asked>,
    pub(super) phrases: Vec<String>,
    pub(super) signs: SignedWords,
}

/// A word of a question.
#[derive(Debug)]
pub(super) struct Asked {
    /// In lower case and without accents.
    pub(super) typed: String,
    pub(super) is_function_word: bool,
    /// The terms of its forms.
    pub(super) forms: Terms,
    /// The terms of its spellings with other digits or particles.
    pub(super) variants: Terms,
    /// The terms of the compounds that contain it.
    pub(super) compounds: Terms,
    /// The terms of the corrections and the halves that were found.
    pub(super) guesses: Terms,
}

/// Terms of which any matches. A star at the end makes a prefix.
#[derive(Debug, Default)]
pub(super) struct Terms(pub(super) Vec<String>);

impl Question {
    pub(super) fn parse(text: &str, grammars: &[Grammar]) -> Self {
        let mut question = Self { words: Vec::new(), phrases: Vec::new(), signs: SignedWords::of(text) };
        let pieces: Vec<&str> = text.split(QUOTES).collect();
        for (at, piece) in pieces.iter().enumerate() {
            if at % 2 == 1 && at + 1 < pieces.len() && question.phrases.len() < PHRASES_MAX {
                question.phrases.extend(phrase_expression(piece).map(|_| (*piece).to_owned()));
                continue;
            }
            let tokens = tokens(piece);
            for (position, token) in tokens.iter().enumerate() {
                let mut word = Asked::new(token, grammars);
                word.is_function_word &= !is_label(&tokens, position) && !question.signs.has_signs(&word.typed);
                if !word.typed.is_empty() && question.words.iter().all(|other| other.typed != word.typed) {
                    question.words.push(word);
                }
            }
        }
        for (certain, ambiguous) in FUNCTION_WORDS {
            if question.words.iter().any(|word| is_in(certain, &word.typed)) {
                for word in &mut question.words {
                    word.is_function_word |= is_in(ambiguous, &word.typed);
                }
            }
        }
        question
    }

    /// Returns false if it has only function words.
    pub(super) fn has_subject(&self) -> bool {
        !self.phrases.is_empty() || self.words.iter().any(|word| !word.is_function_word)
    }
}

/// The FTS5 expression for exactly these words in a row, also across the end of a caption.
pub(super) fn exactly(phrase: &str) -> String {
    let words = word_sequence(phrase);
    let seams = word_seams::phrases(&words).map(|seam| seam.trim_end_matches('*').to_owned());
    phrase_expression(phrase).into_iter().chain(seams).collect::<Vec<_>>().join(" OR ")
}

impl Asked {
    fn new(token: &Token, grammars: &[Grammar]) -> Self {
        let typed = typed_letters(&token.written);
        let is_acronym = typed.len() > 1 && !token.written.contains(char::is_lowercase);
        let is_function_word = !is_acronym && is_function_word(&typed);
        let mut forms = token.stems(grammars);
        if typed.chars().count() == 1 && typed.starts_with(is_paired) {
            forms = forms.into_iter().map(|term| term + "*").collect();
        }
        // Three letters occur by chance in many words, so they only count at the end.
        let stem = token.german_stem(grammars).filter(|stem| stem.len() >= PART_CHARS_MIN && !is_function_word);
        let compounds = stem.map(|stem| part_term(&stem) + if stem.len() > PART_CHARS_MIN { "*" } else { "" });
        let compounds = Terms(compounds.into_iter().collect());
        Self {
            typed,
            is_function_word,
            forms: Terms(forms),
            variants: Terms::default(),
            compounds,
            guesses: Terms::default(),
        }
    }

    /// The terms of all spellings with other digits or particles. Few of them exist.
    pub(super) fn possible_variants(&self, grammars: &[Grammar]) -> Vec<String> {
        let words = with_other_digits(&self.typed).into_iter().chain(with_other_particles(&self.typed));
        let terms = words.flat_map(|word| grammars.iter().map(move |grammar| grammar.term(&grammar.stem(&word))));
        terms.filter(|term| !self.forms.0.contains(term)).collect()
    }

    /// The terms of all words that differ by one missing, added, wrong or swapped letter.
    pub(super) fn corrections(&self, grammars: &[Grammar]) -> Vec<String> {
        let letters: Vec<char> = self.typed.chars().collect();
        if letters.len() < CORRECTED_CHARS_MIN || !self.is_ordinary() {
            return Vec::new();
        }
        let scripts = ['a'..='z', 'α'..='ω', 'а'..='я'].into_iter().filter(|script| script.contains(&letters[0]));
        let alphabet: BTreeSet<char> = scripts.flatten().chain(letters.iter().copied()).collect();
        let mut words = BTreeSet::new();
        for at in 0..=letters.len() {
            let (before, rest) = letters.split_at(at);
            let mut replace = |count: usize, by: &[char]| {
                words.extend(rest.get(count..).map(|after| String::from_iter([before, by, after].concat())));
            };
            if let [first, second, ..] = rest {
                replace(2, &[*second, *first]);
            }
            if at > 0 || letters.len() >= FIRST_LETTER_CHARS_MIN {
                replace(1, &[]);
                for letter in &alphabet {
                    replace(0, &[*letter]);
                    replace(1, &[*letter]);
                }
            }
        }
        for word in FUNCTION_WORDS.iter().flat_map(|(words, _)| words.split(' ')) {
            words.remove(word);
        }
        words.iter().flat_map(|word| grammars.iter().map(|grammar| grammar.term(&grammar.stem(word)))).collect()
    }

    /// The terms of both halves for each place at which it could be a German compound.
    pub(super) fn halves(&self) -> Vec<[String; 2]> {
        if self.compounds.0.is_empty() || !self.typed.is_ascii() {
            return Vec::new();
        }
        let mut pairs = BTreeSet::new();
        for at in PART_CHARS_MIN..=self.typed.len().saturating_sub(PART_CHARS_MIN) {
            let (first, second) = self.typed.split_at(at);
            if !is_function_word(first) && !is_function_word(second) {
                pairs.insert([first, second].map(|half| Grammar::GERMAN.term(&Grammar::GERMAN.stem(half))));
            }
        }
        pairs.into_iter().collect()
    }

    fn is_ordinary(&self) -> bool {
        !self.is_function_word && self.typed.len() <= WORD_BYTES_MAX && !self.typed.contains(char::is_numeric)
    }
}

impl Terms {
    /// Terms have no quotation marks, so no text of a user has a meaning in FTS5.
    pub(super) fn expression(&self) -> String {
        let quoted = |term: &String| {
            // Some ligatures stand for several words, and this table has no phrases.
            let word =
                term.split(|c: char| c.is_ascii() && !c.is_alphanumeric() && c != '_').next().unwrap_or_default();
            format!("\"{word}\"{}", if term.ends_with('*') { "*" } else { "" })
        };
        format!("({})", self.0.iter().map(quoted).collect::<Vec<_>>().join(" OR "))
    }

    pub(super) fn matches(&self, terms: &[String]) -> bool {
        self.0.iter().any(|wanted| match wanted.strip_suffix('*') {
            Some(prefix) => terms.iter().any(|term| term.starts_with(prefix)),
            None => terms.contains(wanted),
        })
    }
}

/// Returns true for a letter that belongs to the subject before it, as in `vitamin D` and `World War I`.
fn is_label(tokens: &[Token], position: usize) -> bool {
    let follows_subject =
        tokens[..position].last().is_some_and(|word| !is_function_word(&typed_letters(&word.written)));
    let is_last = position + 1 == tokens.len();
    match tokens[position].written.as_bytes() {
        b"s" => false,
        b"I" => follows_subject && is_last,
        [letter] => follows_subject && (is_last || letter.is_ascii_uppercase()),
        _ => false,
    }
}

fn is_function_word(typed: &str) -> bool {
    FUNCTION_WORDS.iter().any(|(words, _)| is_in(words, typed))
}

pub(super) fn is_in(words: &str, typed: &str) -> bool {
    words.split(' ').any(|word| word == typed)
}
