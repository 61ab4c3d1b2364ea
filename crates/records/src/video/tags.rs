//! The tags of a video.

use std::collections::HashSet;

use thiserror::Error;
use triton_api::rest::library::{TAG_CHARS_MAX, TAGS_MAX};
use unicode_normalization::UnicodeNormalization as _;

use crate::video::title::one_line;

/// The reasons why tags are refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum TagError {
    #[error("A video can have at most {TAGS_MAX} tags.")]
    TooMany,
    #[error("A tag can have at most {TAG_CHARS_MAX} characters.")]
    TooLong,
}

/// The form in which tags are compared.
pub fn folded_tag(tag: &str) -> String {
    one_line(tag).to_lowercase().nfc().collect()
}

/// Trims tags, and drops empty and repeated ones. The first spelling stays.
pub fn checked_tags<'a>(tags: impl IntoIterator<Item = &'a String>) -> Result<Vec<String>, TagError> {
    let mut seen = HashSet::new();
    let is_new = |tag: &String| !tag.is_empty() && seen.insert(folded_tag(tag));
    let tags: Vec<String> = tags.into_iter().map(|tag| one_line(tag)).filter(is_new).collect();
    if tags.iter().any(|tag| tag.chars().count() > TAG_CHARS_MAX) {
        return Err(TagError::TooLong);
    }
    if tags.len() > TAGS_MAX { Err(TagError::TooMany) } else { Ok(tags) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tags_are_trimmed_and_unique() {
        let typed = [" Übung  1", "u\u{308}bung 1", "", "\n", "exam"].map(str::to_owned);
        assert_eq!(checked_tags(&typed).unwrap(), ["Übung 1", "exam"]);
        assert_eq!(checked_tags(&["x".repeat(TAG_CHARS_MAX + 1)]), Err(TagError::TooLong));
        assert_eq!(checked_tags(&(0..=TAGS_MAX).map(|n| n.to_string()).collect::<Vec<_>>()), Err(TagError::TooMany));
    }
}
