//! Converts between text and what spreadsheets read and write.

use std::borrow::Cow;

use encoding_rs::{Encoding, UTF_16BE, UTF_16LE};
use unicode_normalization::UnicodeNormalization as _;

use crate::{legacy_encodings, visible_form};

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
    const MONTHS: &str = "jan feb mar mär apr may mai jun jul aug sep sept oct okt nov dec dez march märz april june \
                          juni july juli august";
    let text = text.trim_start_matches('\'').trim().to_lowercase();
    let is_of_number = |word: &str| {
        let is_exponent = word == "e" && text.ends_with(|letter: char| letter.is_ascii_digit());
        word.is_empty() || is_exponent || matches!(word, "am" | "pm") || MONTHS.split(' ').any(|month| month == word)
    };
    let has_digit = text.contains(|letter: char| letter.is_ascii_digit());
    text.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠'])
        || matches!(text.as_str(), "true" | "false" | "wahr" | "falsch")
        || (has_digit && text.split(|letter: char| !letter.is_alphabetic()).all(is_of_number))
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
