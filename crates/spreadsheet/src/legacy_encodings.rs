//! Tells Excel's three Western encodings apart: those of "CSV", "CSV (Macintosh)" and "CSV (MS-DOS)".

use encoding_rs::{MACINTOSH, WINDOWS_1252};

/// The bytes from 0x80 in code page 850. `?` stands for the signs that names do not have.
const DOS_LETTERS: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø?Ø??áíóúñÑªº?????????????ÁÂÀ????????\
                           ??????ãÃ????????ðÐÊËÈ?ÍÎÏ?????Ì?ÓßÔÒõÕ?þÞÚÛÙýÝ??????????°???????";
/// Another reading wins only if Windows-1252 gives more than this many times its number of odd characters.
const LEAD: usize = 4;

/// Decodes a file that is not Unicode.
pub(super) fn decode(file: &[u8]) -> String {
    let windows = WINDOWS_1252.decode(file).0.into_owned();
    let mac = MACINTOSH.decode(file).0.into_owned();
    let has_mac_lines = file.contains(&b'\r') && !file.contains(&b'\n');
    if has_mac_lines && odd_characters(&mac) == 0 {
        return mac;
    }
    let odd_in_windows = odd_characters(&windows);
    let best = [mac, from_dos(file)].into_iter().min_by_key(|text| odd_characters(text));
    best.filter(|text| odd_characters(text) * LEAD < odd_in_windows).unwrap_or(windows)
}

/// The forms in which release 0.4.0 stored this name from a file of a Mac, and of DOS.
pub fn misreadings(name: &str) -> [String; 2] {
    let byte_of = |letter: char| match u8::try_from(letter) {
        Ok(byte) if byte.is_ascii() => byte,
        _ => DOS_LETTERS.chars().zip(0x80..=0xff).find(|(known, _)| *known == letter).map_or(0, |(_, byte)| byte),
    };
    let files = [MACINTOSH.encode(name).0.into_owned(), name.chars().map(byte_of).collect()];
    files.map(|file| WINDOWS_1252.decode(&file).0.into_owned())
}

fn from_dos(file: &[u8]) -> String {
    let letters: Vec<char> = DOS_LETTERS.replace('?', "\u{fffd}").chars().collect();
    let letter = |byte: &u8| byte.checked_sub(0x80).map_or(char::from(*byte), |at| letters[usize::from(at)]);
    file.iter().map(letter).collect()
}

/// Counts the characters that are unlikely at their place in a name, as in `JosŽ Mu–oz`.
fn odd_characters(text: &str) -> usize {
    let previous = std::iter::once(' ').chain(text.chars());
    let next = text.chars().skip(1).chain([' ']);
    let around = previous.zip(text.chars()).zip(next);
    around.filter(|&((before, letter), after)| !letter.is_ascii() && is_odd(before, letter, after)).count()
}

fn is_odd(before: char, letter: char, after: char) -> bool {
    let is_inside = before.is_alphabetic() && after.is_lowercase();
    match letter {
        '’' | '‘' | '´' | '·' | 'ª' | 'º' | 'ß' => false,
        '–' | '—' | '“' | '”' | '«' | '»' | '°' | '…' | '€' | '\u{a0}' => is_inside,
        '„' | '‚' | '¡' | '¿' => before.is_alphabetic(),
        'À'..='ž' if letter.is_uppercase() => before.is_lowercase() || is_inside,
        'À'..='ž' if letter.is_lowercase() => {
            let is_alone = !before.is_alphabetic() && !after.is_alphabetic() && letter != 'à';
            is_alone || after.is_uppercase()
        }
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_read_in_both_encodings_with_any_line_end() {
        for name in ["José Muñoz", "María López", "Hélène", "Jürgen Groß", "JOÃO", "Zoë O’Neil", "François", "1º Ángel"]
        {
            for encoding in [MACINTOSH, WINDOWS_1252] {
                for end in ["\r", "\r\n"] {
                    let text = format!("{name}{end}André{end}");
                    assert_eq!(decode(&encoding.encode(&text).0), text, "{encoding:?}");
                }
            }
        }
    }

    #[test]
    fn line_ends_decide_between_two_likely_readings() {
        assert_eq!(decode(b"Garc\x92a\rJ\x9arg\r"), "García\rJörg\r");
        assert_eq!(decode(b"Ma\x92ayan\r\nMilo\x9a\r\n"), "Ma’ayan\r\nMiloš\r\n");
    }

    #[test]
    fn the_former_readings_of_a_name_are_known() {
        assert_eq!(misreadings("Muñoz"), ["Mu–oz", "Mu¤oz"]);
    }

    #[test]
    fn names_from_dos_are_read() {
        assert_eq!(decode(b"Jos\x82 Mu\xa4oz;J\x81rgen Gro\xe1;\xb5ngel"), "José Muñoz;Jürgen Groß;Ángel");
        assert_eq!(from_dos(b"\xf8\xff"), "°\u{fffd}");
    }
}
