//! Tells `C++` and `C#` from `C`. The index has only their letter, so the ranking reads the signs in the texts.

use std::collections::BTreeSet;

use crate::store::typed_letters::typed_letters;

/// The signs that make another name of a word: of a language, a note, a grade or an ion.
const SIGNS: [char; 5] = ['+', '⁺', '#', '♯', '♭'];

/// The words of a text in typed letters, each with the signs at its end.
#[derive(Debug)]
pub(super) struct SignedWords(BTreeSet<(String, String)>);

impl SignedWords {
    pub(super) fn of(text: &str) -> Self {
        let text = typed_letters(text);
        let mut words = BTreeSet::new();
        let mut rest = text.as_str();
        while let Some(start) = rest.find(char::is_alphanumeric) {
            let from_word = &rest[start..];
            let after_word = from_word.trim_start_matches(char::is_alphanumeric);
            rest = after_word.trim_start_matches(SIGNS);
            let word = &from_word[..from_word.len() - after_word.len()];
            let signs = after_word[..after_word.len() - rest.len()].replace('⁺', "+").replace('♯', "#");
            // `a+b` is a sum, and `Lesson#3` has a number.
            let is_separator = signs.len() == 1 && rest.starts_with(char::is_alphanumeric);
            words.insert((word.to_owned(), if is_separator { String::new() } else { signs }));
        }
        Self(words)
    }

    pub(super) fn has_signs(&self, word: &str) -> bool {
        self.0.iter().any(|(other, signs)| other == word && !signs.is_empty())
    }

    /// Returns true if `text` has signs, and this word has the same ones there.
    pub(super) fn agrees_on(&self, word: &str, text: &str) -> bool {
        text.contains(SIGNS) && self.shares(word, &Self::of(text))
    }

    /// Returns true if `text` has one of these words, but only with other signs.
    pub(super) fn differs_from(&self, text: &str) -> bool {
        let text = Self::of(text);
        let is_in_text = |word: &str| text.0.iter().any(|(other, _)| other == word);
        self.0.iter().any(|(word, _)| is_in_text(word) && !self.shares(word, &text))
    }

    fn shares(&self, word: &str, other: &Self) -> bool {
        self.0.intersection(&other.0).any(|(shared, _)| shared == word)
    }
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

    use super::*;

    #[test]
    fn only_signs_at_the_end_of_a_shared_word_make_a_difference() {
        for (question, text, differs) in [
            ("c++", "Pointers in C", true),
            ("c", "C#: pointers", true),
            ("c++", "C++17", false),
            ("c++", "From C to C++", false),
            ("c++", "Pointers in Go", false),
            ("F# Na+", "F♯ and Na⁺", false),
            ("a b", "a+b", false),
            ("lesson 3", "Lesson#3", false),
        ] {
            assert_eq!(SignedWords::of(question).differs_from(text), differs, "{question}, {text}");
        }
    }

    #[test]
    fn no_text_differs_from_itself() {
        let mut rng = StdRng::seed_from_u64(1);
        let letters: Vec<char> = "cÄİ東2₂+⁺#♯♭ .\u{301}".chars().collect();
        for _ in 0..1000 {
            let text: String = (0..12).map(|_| letters[rng.random_range(0..letters.len())]).collect();
            assert!(!SignedWords::of(&text).differs_from(&text), "{text}");
        }
    }
}
