//! Sorts titles as people expect: numbers by their value, and letters by the alphabet of a language.
//!
//! The order depends on the reader: `Ä` follows `A` in German, but `Z` in Swedish. An index stores the
//! default order. For other languages, each request sorts all listed titles.

use std::cmp::Ordering;

use icu_collator::{
    CollatorBorrowed, CollatorPreferences,
    options::{CollatorOptions, Strength},
    preferences::CollationNumericOrdering,
};
use icu_locale_core::LanguageIdentifier;
use triton_api::Language;

use super::VideoPosition;

/// Languages that sort like the default order.
const DEFAULT_LANGUAGES: [&str; 5] = ["de", "en", "it", "nl", "pt"];

/// Returns true if the reader's order is that of [`key`].
pub(super) fn is_default(language: Option<&Language>) -> bool {
    language.and_then(|language| language.as_str().split('-').next()).is_none_or(|tag| DEFAULT_LANGUAGES.contains(&tag))
}

/// Bytes that sort like the title does in the default order.
pub(super) fn key(title: &str) -> Vec<u8> {
    let mut key = Vec::new();
    let Ok(()) = collator(None).write_sort_key_to(title, &mut key);
    key
}

/// The first `limit` positions after `after`, in order. Their keys are titles.
pub(super) fn page(
    mut positions: Vec<VideoPosition>,
    language: Option<&Language>,
    after: Option<&VideoPosition>,
    limit: usize,
) -> Vec<VideoPosition> {
    let collator = collator(language);
    let compare = |a: &VideoPosition, b: &VideoPosition| -> Ordering {
        collator.compare(&a.key, &b.key).then_with(|| a.id.cmp(&b.id))
    };
    positions.retain(|position| after.is_none_or(|after| compare(after, position).is_lt()));
    if limit < positions.len() {
        positions.select_nth_unstable_by(limit, compare);
        positions.truncate(limit);
    }
    positions.sort_unstable_by(compare);
    positions
}

/// Without a known language, the order is the one that English, German, French and many others share.
pub(super) fn collator(language: Option<&Language>) -> CollatorBorrowed<'static> {
    let language = language.and_then(|language| LanguageIdentifier::try_from_str(language.as_str()).ok());
    let mut preferences = language.map_or_default(CollatorPreferences::from);
    preferences.numeric_ordering = Some(CollationNumericOrdering::True);
    let mut options = CollatorOptions::default();
    // Accents matter, but case does not.
    options.strength = Some(Strength::Secondary);
    CollatorBorrowed::try_new(preferences, options).expect("the built-in data has a default order for all languages")
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use triton_api::{VideoId, rest::video::VideoSort};
    use triton_records::RecordKey;

    use super::*;
    use crate::{
        journal::{Change, Expect, Journal as _, SqliteJournal},
        store::{Durability, Store, VideoListing},
    };

    #[test]
    fn titles_follow_numbers_and_the_alphabet_of_the_language() {
        for (language, titles) in [
            (None, "Äpfel|apfelmus|Teil 2|teil 9b|Teil 010|Teil 11|Zoo"),
            (Some("de-AT"), "Ofen|Öl|Ost|Zug"),
            (Some("sv-SE"), "Ost|Zebra|Åland|Älg|Öl"),
            (Some("es"), "Nube|Ñandú|Oso"),
            (Some("cs"), "Cukr|Čaj|Hrad|Chata"),
            (Some("tr"), "Işık|İnci"),
            (Some("uk"), "Гора|Ґанок|Урок 3|Урок 12"),
            (Some("tlh"), "a 2|a 10"),
        ] {
            let position = |title: &str| VideoPosition { key: title.to_owned(), id: String::new() };
            let language: Option<Language> = language.map(|tag| tag.parse().unwrap());
            let sorted = page(titles.rsplit('|').map(position).collect(), language.as_ref(), None, 9);
            assert_eq!(sorted, titles.split('|').map(position).collect::<Vec<_>>());
        }
    }

    #[test]
    fn stored_keys_keep_their_form() {
        let reason = "ICU has new keys: add a migration that empties `videos`, so that all are derived again";
        assert_eq!(key("Az 10 я語"), [43, 93, 4, 16, 12, 4, 98, 244, 255, 250, 124, 50, 1, 11], "{reason}");
    }

    #[tokio::test]
    async fn pages_contain_every_listed_video_once() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal = SqliteJournal::new(store.clone());
        for title in ["Del 10", "Ära", "Del 2", "Hemlig", "Del 2", "Zon", "Del 1"] {
            let (id, visibility) = (VideoId::generate(), if title == "Hemlig" { "private" } else { "public" });
            let video = json!({"v": 1, "id": id, "title": title, "description": "", "visibility": visibility,
                "state": "queued", "created_at": "2026-01-02T03:04:05Z", "generation": 1,
                "original": {"len_bytes": 1, "file_name": "f"}});
            journal
                .commit(Change::new().put_imported(RecordKey::video(id), Expect::Absent, &video).unwrap())
                .await
                .unwrap();
        }
        for (language, expected) in
            [("sv", "Del 1|Del 2|Del 2|Del 10|Zon|Ära"), ("de-AT", "Ära|Del 1|Del 2|Del 2|Del 10|Zon")]
        {
            let language = Some(language.parse().unwrap());
            let mut listing = VideoListing { sort: VideoSort::Title, limit: 2, language, ..VideoListing::default() };
            let mut titles = Vec::new();
            for _ in 0..3 {
                for (video, position) in store.videos(&listing).await.unwrap() {
                    titles.push(video.title);
                    // The cursors of earlier releases contain the title in lower case.
                    listing.after = Some(VideoPosition { key: position.key.to_lowercase(), ..position });
                }
            }
            assert_eq!(titles.join("|"), expected);
            assert!(store.videos(&listing).await.unwrap().is_empty());
        }
    }
}
