//! Lets `H2O` and `H₂O` find each other.
//!
//! The index has digits as they are written, so a search tries each way to write them.

use std::collections::BTreeSet;

use unicode_normalization::UnicodeNormalization as _;

use crate::store::typed_letters::typed_letters;

/// Ordinary digits, subscripts and superscripts.
const STYLES: [&str; 3] = ["0123456789", "₀₁₂₃₄₅₆₇₈₉", "⁰¹²³⁴⁵⁶⁷⁸⁹"];
/// This many numbers of a word vary independently. Further ones have the style of the number before them.
const VARIED_NUMBERS_MAX: usize = 3;

/// The other spellings of a word in typed letters. A number has none, because `10²` is not `102`.
pub(in crate::store) fn with_other_digits(word: &str) -> BTreeSet<String> {
    let ordinary = with_ordinary_digits(word);
    if !ordinary.contains(char::is_alphabetic) || !ordinary.chars().all(char::is_alphanumeric) {
        return BTreeSet::new();
    }
    let letters: Vec<char> = ordinary.chars().collect();
    let mut spellings = vec![(String::new(), STYLES[0])];
    let mut numbers = 0;
    for part in letters.chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()) {
        if part[0].is_ascii_digit() && numbers < VARIED_NUMBERS_MAX {
            numbers += 1;
            spellings = spellings.iter().flat_map(|(start, _)| STYLES.map(|style| (start.clone(), style))).collect();
        }
        for (spelling, style) in &mut spellings {
            spelling.extend(part.iter().map(|letter| in_style(*letter, style)));
        }
    }
    spellings.into_iter().map(|(spelling, _)| spelling).filter(|spelling| spelling != word).collect()
}

/// The text in typed letters, with ordinary characters in place of small, circled or decorated ones.
pub(in crate::store) fn with_ordinary_digits(text: &str) -> String {
    typed_letters(&text.nfkc().collect::<String>())
}

fn in_style(letter: char, style: &str) -> char {
    letter.to_digit(10).and_then(|digit| style.chars().nth(digit as usize)).unwrap_or(letter)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_find_each_other() {
        for (typed, written) in
            [("h2o", "h₂o"), ("m2", "m²"), ("14c", "¹⁴c"), ("2h2o", "2h₂o"), ("c8h10n4o2", "c₈h₁₀n₄o₂")]
        {
            assert!(with_other_digits(typed).contains(written), "{typed}");
            assert!(with_other_digits(written).contains(typed), "{written}");
        }
    }

    #[test]
    fn numbers_and_words_without_digits_have_no_other_spelling() {
        for word in ["102", "10²", "½", "a½", "water", ""] {
            assert_eq!(with_other_digits(word), BTreeSet::new(), "{word}");
        }
    }

    #[test]
    fn many_numbers_do_not_multiply_the_spellings() {
        assert_eq!(with_other_digits(&"a1".repeat(100)).len(), 26);
    }
}
