//! The slides of a video as they are stored: one blob with a JSON list, and one with all pictures in a row. Pure.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use triton_captions::Sentence;

/// The maximum size of each blob. The hot cache takes no larger ones.
pub const DECK_BYTES_MAX: u64 = 16 << 20;
const SLIDES_MAX: usize = 1000;
/// The longest interruption of one slide, such as by a menu or a passing person.
const GAP_MS_MAX: u64 = 5000;

/// An entry of the list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredSlide {
    pub start_ms: u64,
    pub end_ms: u64,
    /// The text, with line breaks.
    pub text: String,
    /// The place of its JPEG among the pictures.
    pub picture_bytes: Range<usize>,
}

/// The slides in a stored list. An unreadable list has none, so that the video still plays and is found.
pub fn stored_slides(blob: &[u8]) -> Vec<StoredSlide> {
    serde_json::from_slice(blob)
        .inspect_err(|error| tracing::warn!(%error, "cannot read a stored list of slides"))
        .unwrap_or_default()
}

/// The slides in a stored list as sentences for the search, each on one line.
pub fn sentences(blob: &[u8]) -> Vec<Sentence> {
    let sentence =
        |StoredSlide { start_ms, end_ms, text, .. }| Sentence { start_ms, end_ms, text: text.replace('\n', " ") };
    stored_slides(blob).into_iter().map(sentence).collect()
}

/// The slides that were found so far.
#[derive(Debug, Default)]
pub struct Deck {
    pub slides: Vec<StoredSlide>,
    pub pictures: Vec<u8>,
    /// True if a slide did not fit any more.
    pub is_full: bool,
}

impl Deck {
    /// Adds the next still picture. Returns false if it is no new slide, because it has no text or continues the last one.
    pub fn add(&mut self, shown_ms: Range<u64>, text: String, picture: &[u8]) -> bool {
        self.is_full |=
            self.slides.len() >= SLIDES_MAX || (self.pictures.len() + picture.len()) as u64 > DECK_BYTES_MAX;
        if text.is_empty() || self.is_full {
            return false;
        }
        let Range { start: mut start_ms, end: end_ms } = shown_ms;
        let earlier = self.slides.pop_if(|last| start_ms <= last.end_ms + GAP_MS_MAX && continues(&last.text, &text));
        if let Some(earlier) = &earlier {
            start_ms = earlier.start_ms;
            self.pictures.truncate(earlier.picture_bytes.start);
        } else if let Some(last) = self.slides.last_mut() {
            last.end_ms = last.end_ms.min(start_ms);
        }
        let picture_bytes = self.pictures.len()..self.pictures.len() + picture.len();
        self.pictures.extend_from_slice(picture);
        self.slides.push(StoredSlide { start_ms, end_ms, text, picture_bytes });
        earlier.is_none()
    }
}

/// Returns true if `after` has the words of `before` in their order. A pointer may cover one in twenty. A short text must be the
/// beginning, because the title of a section often recurs in its first slide.
fn continues(before: &str, after: &str) -> bool {
    let words: Vec<&str> = before.split_whitespace().collect();
    if words.len() < 8 {
        return after.lines().take(before.lines().count()).eq(before.lines());
    }
    // The length of the longest common subsequence, for each beginning of `words`.
    let mut common = vec![0_usize; words.len() + 1];
    for word in after.split_whitespace() {
        let mut diagonal = 0;
        for (at, known) in words.iter().enumerate() {
            let longest = if *known == word { diagonal + 1 } else { common[at].max(common[at + 1]) };
            diagonal = std::mem::replace(&mut common[at + 1], longest);
        }
    }
    words.len() - common[words.len()] <= words.len() / 20
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slide_continues_only_with_its_words_in_their_order() {
        let long = "a b c d e f g h i j k l m n o p q r s t";
        for (before, after, expected) in [
            ("Cells", "Cells\nhave walls", true),
            ("Cells", "Cells and organs", false),
            ("Part 1", "Part 2", false),
            (long, "a b c d e f g h i j ? l m n o p q r s t u v", true),
            (long, "x y c d e f g h i j k l m n o p q r s t", false),
            (long, "k l m n o p q r s t a b c d e f g h i j", false),
        ] {
            assert_eq!(continues(before, after), expected, "{after}");
        }
    }

    #[test]
    fn continued_slide_keeps_its_start_and_takes_the_later_picture() {
        let mut deck = Deck::default();
        let stills = [(0, "One", "1"), (9000, "Two", "2"), (18_000, "Two\nmore", "22"), (27_000, "", "x")];
        let added = stills.map(|(ms, text, picture)| deck.add(ms..ms + 9000, text.to_owned(), picture.as_bytes()));
        assert_eq!(added, [true, true, false, false]);
        assert_eq!((&deck.pictures[..], &deck.slides[1].picture_bytes), (&b"122"[..], &(1..3)));
        let sentences = sentences(&serde_json::to_vec(&deck.slides).unwrap());
        assert_eq!(sentences[1..], [Sentence { start_ms: 9000, end_ms: 27_000, text: "Two more".to_owned() }]);
    }

    #[test]
    fn deck_has_limits() {
        for (picture_bytes, expected) in [(1, SLIDES_MAX), (6 << 20, 2)] {
            let (mut deck, picture) = (Deck::default(), vec![0; picture_bytes]);
            let added = (0..2000_u64).filter(|ms| deck.add(*ms..ms + 1, ms.to_string(), &picture)).count();
            assert_eq!((added, deck.is_full), (expected, true));
        }
    }
}
