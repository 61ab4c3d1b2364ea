//! Replaces letters by those that people type, so that a search for `елка` or `strasse` finds `Ёлка` or `Straße`.
//!
//! The index and the searches contain only these letters. The index must be built again when they change. The page
//! marks words by the same rules (`web-svc/ui/src/library/search/typed-letters.ts`).

use unicode_normalization::{UnicodeNormalization as _, char::is_combining_mark};

/// Letters that are not composed of a letter and an accent, and what people type instead.
const LETTERS: [(char, &str); 19] = [
    ('ß', "ss"),
    ('æ', "ae"),
    ('œ', "oe"),
    ('ø', "o"),
    ('ł', "l"),
    ('đ', "d"),
    ('ð', "d"),
    ('þ', "th"),
    ('ħ', "h"),
    ('ı', "i"),
    ('ə', "e"),
    ('ς', "σ"),
    ('ґ', "г"),
    // Arabic: the stretching of words, alef wasla, alef maksura, the Persian forms of yeh and kaf, and teh marbuta.
    ('\u{640}', ""),
    ('\u{671}', "\u{627}"),
    ('\u{649}', "\u{64a}"),
    ('\u{6cc}', "\u{64a}"),
    ('\u{6a9}', "\u{643}"),
    ('\u{629}', "\u{647}"),
];
/// Letters that people also write as two letters.
const SPELLED_OUT: [(char, &str); 5] = [('ä', "ae"), ('ö', "oe"), ('ü', "ue"), ('å', "aa"), ('ø', "oe")];
/// The marks of Latin, Greek, Cyrillic, Hebrew and Arabic letters come before this character. Later ones are mostly
/// letters, such as the vowels of Thai and Hindi.
const ACCENTS_END: char = '\u{700}';
/// The only mark that people leave out in Hindi.
const NUKTA: char = '\u{93c}';
const BREVE: char = '\u{306}';

/// The text in lower case, without accents, with letters of normal width.
pub(super) fn typed_letters(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let mut ordinary = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            // Ligatures, the forms of Arabic letters within words, and halfwidth and fullwidth forms.
            '\u{fb00}'..='\u{fdff}' | '\u{fe70}'..='\u{ffef}' => ordinary.extend(c.nfkd()),
            _ => ordinary.push(c),
        }
    }
    let mut typed = String::with_capacity(ordinary.len());
    for c in ordinary.to_lowercase().nfd() {
        // Cyrillic keyboards have the letter й.
        let is_short_i = c == BREVE && typed.ends_with('и');
        if c == NUKTA || c < ACCENTS_END && is_combining_mark(c) && !is_short_i {
            continue;
        }
        match LETTERS.iter().find(|(letter, _)| *letter == c) {
            Some((_, letters)) => typed.push_str(letters),
            None => typed.push(c),
        }
    }
    typed.nfc().collect()
}

/// The text as Germans and Scandinavians write it in file names: `Köln` becomes `koeln`. `None` if that changes no
/// letter.
pub(super) fn spelled_out(text: &str) -> Option<String> {
    if text.is_ascii() {
        return None;
    }
    let lower: String = text.to_lowercase().nfc().collect();
    let spelled = SPELLED_OUT.iter().fold(lower.clone(), |text, (letter, letters)| text.replace(*letter, letters));
    (spelled != lower).then_some(spelled)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `marked-words.test.ts` compares the letters of the page with the ones here.
    #[test]
    fn letters_become_those_that_people_type() {
        for (text, typed) in [
            ("Café A\u{30a}ngström, Œuvre", "cafe angstrom, oeuvre"),
            ("ΤΑΞΙΔΙ σοφός Όλα", "ταξιδι σοφοσ ολα"),
            ("Ёлка мой мои\u{306}", "елка мой мой"),
            ("STRASSE Straße", "strasse strasse"),
            ("Łódź Đà Nẵng Øresund", "lodz da nang oresund"),
            ("İstanbul IŞIK ışık", "istanbul isik isik"),
            ("مُحَمَّد أحمد مدرسة مـــرحبا ﻣﺮﺣﺒﺎ", "محمد احمد مدرسه مرحبا مرحبا"),
            ("שָׁלוֹם", "שלום"),
            ("बाज़ार हिन्दी", "बाजार हिन्दी"),
            ("ﬁnal ｉＰｈｏｎｅ ﾀﾜｰ が 서울 ที่", "final iphone タワー が 서울 ที่"),
        ] {
            assert_eq!(typed_letters(text), typed, "{text}");
        }
    }
}
