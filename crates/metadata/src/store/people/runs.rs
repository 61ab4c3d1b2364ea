//! Turns names into the words of `people_search`: their runs of one to three characters.

use std::collections::BTreeSet;

use triton_api::rest::account::NAME_CHARS_MAX;

const RUN_CHARS_MAX: usize = 3;

/// The text to index for these folded names.
pub(super) fn indexed(names: &[String]) -> String {
    let mut words = BTreeSet::new();
    for name in names {
        let characters: Vec<char> = name.chars().collect();
        words.extend((1..=RUN_CHARS_MAX).flat_map(|length| characters.windows(length)).map(word));
    }
    words.into_iter().collect::<Vec<_>>().join(" ")
}

/// The query that finds all names with this folded text, which is not empty. It may find others, too.
pub(super) fn query(text: &str) -> String {
    let characters: Vec<char> = text.chars().take(NAME_CHARS_MAX).collect();
    let runs = characters.windows(characters.len().clamp(1, RUN_CHARS_MAX));
    runs.map(|run| format!("\"{}\"", word(run))).collect::<Vec<_>>().join(" AND ")
}

/// The tokenizer splits at ASCII spaces and punctuation, so a character outside of ASCII takes their place.
fn word(run: &[char]) -> String {
    run.iter().map(|&one| if one.is_ascii() && !one.is_ascii_alphanumeric() { '·' } else { one }).collect()
}
