//! Finds other forms of a word, so that a search for `Häuser` also finds `Haus`.
//!
//! Titles have no language, and neither have searches. So the endings of English and German apply to all words. In
//! other languages, most of the resulting forms do not exist, and a search for them finds nothing. The page marks words
//! by the same rules (`web-svc/ui/src/library/search/word-forms.ts`).
//!
//! Arabic and Hebrew join *particles* such as "and", "the" and "in" to the next word. Their stemmers remove only some of
//! them, so a search tries each one.

use std::collections::BTreeSet;

use unicode_script::UnicodeScript as _;

/// Endings that can replace each other. The first one is that of the basic form.
const ENDINGS: [&[&str]; 12] = [
    &["", "s", "es", "ed", "ing"],
    &["", "e", "es", "en", "em", "er", "ern"],
    &["e", "es", "ed", "ing"],
    &["y", "ies", "ied", "ying"],
    &["a", "en"],
    &["el", "eln"],
    &["in", "innen"],
    &["g", "gs", "gged", "gging"],
    &["m", "ms", "mmed", "mming"],
    &["n", "ns", "nned", "nning"],
    &["p", "ps", "pped", "pping"],
    &["t", "ts", "tted", "tting"],
];
/// Shorter basic forms are mostly wrong, such as `th` for `thing`.
const BASIC_CHARS_MIN: usize = 3;
/// Very common words that only look like forms of `died`, `evening`, `notes`, `offer`, `seed`, `themes` or `under`, for
/// example.
const INVARIABLE: [&str; 14] =
    ["die", "even", "hat", "mal", "not", "off", "out", "see", "she", "should", "the", "them", "und", "wir"];
/// The particles of Arabic and of Hebrew, with spaces between them. Those of the first list are also removed from a
/// searched word. The others begin too many words by chance.
const PARTICLES: [[&str; 2]; 2] = [
    ["و ال وال فال بال كال لل وبال وكال ولل فبال فلل", "ف ب ك ل وب وك ول"],
    ["ו ה וה", "ב כ ל מ ש וב וכ ול ומ וש מה שה שב של כש ומה כשה"],
];

/// The possible other forms of a word. `word` is in lower case.
pub(super) fn other_forms(word: &str) -> BTreeSet<String> {
    let mut forms = with_other_particles(word);
    if INVARIABLE.contains(&word) {
        return forms;
    }
    for endings in ENDINGS {
        for stem in endings.iter().filter_map(|ending| word.strip_suffix(ending)) {
            if stem.chars().count() + endings[0].len() >= BASIC_CHARS_MIN {
                forms.extend(endings.iter().map(|ending| format!("{stem}{ending}")));
            }
        }
    }
    forms.retain(|form| form != word && !INVARIABLE.contains(&form.as_str()));
    forms
}

/// The forms of an Arabic or Hebrew word with other particles, or without any. `word` is in typed letters.
pub(super) fn with_other_particles(word: &str) -> BTreeSet<String> {
    let mut forms = BTreeSet::new();
    let is_of_script = |[removed, _]: &&[&str; 2]| {
        removed.chars().next().map(|c| c.script()) == word.chars().next().map(|c| c.script())
    };
    let Some([removed, others]) = PARTICLES.iter().find(is_of_script) else { return forms };
    let bare = removed.split(' ').filter_map(|particle| word.strip_prefix(particle));
    forms.extend(bare.filter(|bare| bare.chars().count() >= BASIC_CHARS_MIN).map(str::to_owned));
    let stems = forms.iter().map(String::as_str).chain([word]).filter(|stem| stem.chars().count() > 1);
    let particles = removed.split(' ').chain(others.split(' '));
    let joined = stems.flat_map(|stem| particles.clone().map(move |particle| [particle, stem].concat()));
    // One letter before a word of two mostly makes another word.
    let joined: Vec<String> = joined.filter(|form| form.chars().count() > BASIC_CHARS_MIN).collect();
    forms.extend(joined);
    forms.remove(word);
    forms
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `marked-words.test.ts` has the same words.
    #[test]
    fn forms_of_a_word_find_each_other() {
        for forms in [
            "replica replicas",
            "explain explains explained explaining",
            "make makes making",
            "use used using",
            "study studies studied studying",
            "plan plans planned planning",
            "video videos",
            "zelle zellen",
            "haus hauser hausern",
            "regel regeln",
            "schulerin schulerinnen",
            "thema themen",
            "مدرسه المدرسه والمدرسه بالمدرسه للمدرسه ومدرسه",
            "ספר הספר והספר וספר",
        ] {
            let forms: Vec<&str> = forms.split(' ').collect();
            for (word, other) in forms.iter().flat_map(|word| forms.iter().map(move |other| (word, other))) {
                assert!(word == other || other_forms(word).contains(*other), "{word} does not find {other}");
            }
        }
    }

    #[test]
    fn different_words_do_not_find_each_other() {
        for (word, other) in [
            ("notes", "not"),
            ("thing", "the"),
            ("under", "und"),
            ("king", "ke"),
            ("haus", "hausarbeit"),
            ("حر", "بحر"),
        ] {
            assert!(!other_forms(word).contains(other), "{word} finds {other}");
            assert!(!other_forms(other).contains(word), "{other} finds {word}");
        }
        assert!(other_forms("it").is_empty());
    }
}
