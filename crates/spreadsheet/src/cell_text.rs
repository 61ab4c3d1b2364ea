//! Converts between text and what spreadsheets read and write.

use std::borrow::Cow;

use encoding_rs::{Encoding, UTF_16BE, UTF_16LE};
use unicode_normalization::UnicodeNormalization as _;

use crate::{date_words, legacy_encodings, visible_form};

const TRUTH_VALUES: [&str; 8] = ["true", "false", "wahr", "falsch", "vrai", "faux", "verdadero", "falso"];

/// Decodes UTF-8, UTF-16 or an older Western encoding, and ends all lines with `\n`.
pub(crate) fn decode(file: &[u8]) -> String {
    let text = match Encoding::for_bom(file).map(|(encoding, _)| encoding).or_else(|| utf_16_without_mark(file)) {
        Some(encoding) => encoding.decode(file).0,
        None if is_mostly_utf_8(file) => String::from_utf8_lossy(file),
        None => legacy_encodings::decode(file).into(),
    };
    // Some programs end a file with Ctrl+Z or with zeros.
    text.trim_end_matches(['\u{1a}', '\0']).replace("\r\r\n", "\n").replace("\r\n", "\n").replace('\r', "\n")
}

/// Returns false if the file has an older encoding, which can only be guessed.
pub fn is_unicode(file: &[u8]) -> bool {
    Encoding::for_bom(file).is_some() || utf_16_without_mark(file).is_some() || is_mostly_utf_8(file)
}

/// Headers and separators are ASCII, so every second byte of them is zero.
fn utf_16_without_mark(file: &[u8]) -> Option<&'static Encoding> {
    let zeros = |first: usize| file.iter().skip(first).step_by(2).filter(|byte| **byte == 0).count();
    let (even, odd) = (zeros(0), zeros(1));
    (even.abs_diff(odd) > file.len() / 16).then_some(if odd > even { UTF_16LE } else { UTF_16BE })
}

/// In Windows-1252, valid sequences of UTF-8 are rare. In a mixed file, the other letters count as damaged.
fn is_mostly_utf_8(file: &[u8]) -> bool {
    let intact: usize = file.utf8_chunks().map(|chunk| chunk.valid().chars().filter(|c| !c.is_ascii()).count()).sum();
    let damaged = file.utf8_chunks().filter(|chunk| !chunk.invalid().is_empty()).count();
    intact * 4 >= damaged
}

/// Returns true if a text shows the signs of a wrong encoding, such as `JÃ¼rgen` or `JŸrgen`.
pub fn is_damaged(text: &str) -> bool {
    let is_wrong = |(before, letter): (char, char)| match letter {
        '\u{fffd}' | '\u{80}'..='\u{9f}' => true,
        '\u{a1}'..='\u{bf}' | '–' | 'œ' if before == 'Ã' => true,
        // The umlauts of classic Mac OS and of DOS.
        'Ÿ' | 'Š' | '„' | '†' | '‚' => before.is_alphabetic(),
        _ => false,
    };
    std::iter::once(' ').chain(text.chars()).zip(text.chars()).any(is_wrong)
}

/// The text of a cell, without the marks that keep it text in a spreadsheet, and without invisible characters.
pub fn read(cell: &str) -> String {
    let cell = cell.trim();
    // Control characters are a sign of damage, so the checks of names have to see them.
    if cell.contains(|letter: char| letter.is_control() && !letter.is_ascii_whitespace()) {
        return cell.to_owned();
    }
    let formula = cell.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"'));
    let marked = cell.strip_prefix('\'').filter(|rest| is_not_text(rest));
    let lines: Vec<String> = formula.or(marked).unwrap_or(cell).lines().map(visible_form).collect();
    lines.join("\n").nfc().collect()
}

/// A cell that stays text in a spreadsheet.
pub fn write(text: &str) -> Cow<'_, str> {
    if is_not_text(text) { format!("'{text}").into() } else { text.into() }
}

/// Returns true if a spreadsheet would read a formula, a number, a date or a truth value.
fn is_not_text(text: &str) -> bool {
    let text = text.trim_start_matches('\'').trim().to_lowercase();
    let is_exponent = |word: &str| word == "e" && text.ends_with(|letter: char| letter.is_ascii_digit());
    let words = text.split(|letter: char| !letter.is_alphabetic()).filter(|word| !word.is_empty());
    let words: Vec<&str> = words.filter(|word| !is_exponent(word)).collect();
    let numbers = text.split(|letter: char| !letter.is_ascii_digit()).filter(|digits| !digits.is_empty()).count();
    text.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠'])
        || TRUTH_VALUES.contains(&text.as_str())
        || (numbers > 0 && date_words::may_form_date(&words, numbers))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_numbers_and_dates_stay_text_and_can_be_read_again() {
        for text in ["=1+1", "+49", "-x", "@SUM(A1)", "007", "1-2", "5e1", "10.1", "jan2", "TRUE", "'=x"] {
            assert_eq!(write(text), format!("'{text}"));
            assert_eq!(read(&write(text)), text);
        }
        for text in ["7b", "5e", "anna2", "'t Hooft", "jan", "https://videos.example.com/password/12"] {
            assert_eq!(write(text), text);
            assert_eq!(read(text), text);
        }
        assert_eq!(read("=\"007\""), "007");
    }

    #[test]
    fn dates_in_all_languages_stay_text() {
        for text in ["September 2024", "1. Jänner", "14 févr. 2024", "3 de mayo de 2024", "Monday, 1 July", "VRAI"] {
            assert_eq!(write(text), format!("'{text}"));
            assert_eq!(read(&write(text)), text);
        }
        for text in ["7a", "mo2", "Summer 2019", "September", "March of 1000 drums"] {
            assert_eq!(write(text), text);
        }
    }

    #[test]
    fn wrong_encodings_are_noticed() {
        for file in ["JŸrgen".as_bytes(), "J\u{81}rgen".as_bytes(), "JÃ¼rgen".as_bytes(), b"J\xc3\xbcrgen M\xfcller"]
        {
            assert!(is_damaged(&read(&decode(file))), "{file:?}");
        }
        for file in [&b"J\xfcrgen \x8aimek"[..], b"Gro\xdf", "JOÃO „Jo“".as_bytes()] {
            assert!(!is_damaged(&decode(file)), "{file:?}");
        }
    }
}
