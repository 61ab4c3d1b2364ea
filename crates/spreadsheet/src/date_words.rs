//! The words that spreadsheets accept in a date or a time, in English, German, French and Spanish.

use unicode_normalization::{UnicodeNormalization as _, char::is_combining_mark};

/// Without accents. Spreadsheets also accept their beginnings.
const MONTHS: &str = "january february march april may june july august september october november december \
                      januar janner februar feber marz mrz mai juni juli oktober dezember \
                      janvier fevrier mars avril juin juillet aout septembre octobre novembre decembre \
                      enero febrero marzo abril mayo junio julio agosto septiembre setiembre octubre noviembre diciembre";
const MONTH_LETTERS_MIN: usize = 3;
const WEEKDAYS: &str = "monday tuesday wednesday thursday friday saturday sunday \
                        montag dienstag mittwoch donnerstag freitag samstag sonntag \
                        lundi mardi mercredi jeudi vendredi samedi dimanche \
                        lunes martes miercoles jueves viernes sabado domingo";
const WEEKDAY_LETTERS_MIN: usize = 2;
/// As in `3 de mayo`, `2024-03-01T09:30Z` and `9:30 a. m.`
const JOINING_WORDS: [&str; 7] = ["de", "del", "t", "z", "a", "p", "m"];

/// Returns true if a text with these lower-case words and this many numbers may become a number or a date.
pub(crate) fn may_form_date(words: &[&str], numbers: usize) -> bool {
    let is_month = |word: &&str| begins_one_of(MONTHS, word, MONTH_LETTERS_MIN);
    // Names such as `7a` and `mo2` stay text.
    let has_several_parts = numbers > 1 || words.iter().any(is_month);
    let is_extra = |word: &&str| JOINING_WORDS.contains(word) || begins_one_of(WEEKDAYS, word, WEEKDAY_LETTERS_MIN);
    words.iter().all(|word| is_month(word) || matches!(*word, "am" | "pm") || (has_several_parts && is_extra(word)))
}

fn begins_one_of(names: &str, word: &str, letters_min: usize) -> bool {
    let plain: String = word.nfd().filter(|letter| !is_combining_mark(*letter)).collect();
    plain.len() >= letters_min && names.split(' ').any(|name| name.starts_with(&plain))
}
