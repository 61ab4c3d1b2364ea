//! Invents what people say: always the same lines, with few common and many rare words, as in real languages.

use std::collections::{BTreeMap, HashSet};

use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

/// The number of different words.
const WORDS: u32 = 20_000;
/// The most common words.
const COMMON: [&str; 24] = [
    "the", "and", "of", "to", "a", "in", "is", "it", "that", "we", "you", "this", "for", "on", "with", "so", "are",
    "not", "what", "water", "when", "there", "then", "from",
];
const SYLLABLES: [&str; 20] = [
    "ba", "cor", "den", "fi", "gra", "hel", "ion", "ju", "ka", "lum", "mo", "ne", "or", "pli", "qua", "ri", "sto",
    "tur", "ves", "zan",
];

/// The word at a place of the list, which begins with the most common one.
fn word(rank: usize) -> String {
    if let Some(word) = COMMON.get(rank) {
        return (*word).to_owned();
    }
    let mut word = String::new();
    let mut rest = rank;
    while rest > 0 {
        word.push_str(SYLLABLES[rest % SYLLABLES.len()]);
        rest /= SYLLABLES.len();
    }
    word
}

/// The lines of one video.
pub(crate) fn lines(video: u32, count: u32) -> Vec<String> {
    lines_of(video, count, |random| word(random_rank(WORDS, random)))
}

/// The same with other words.
pub(super) fn lines_of(video: u32, count: u32, word: impl Fn(&mut StdRng) -> String) -> Vec<String> {
    let mut random = StdRng::seed_from_u64(u64::from(video));
    (0..count)
        .map(|_| {
            let words = (0..random.random_range(6..12)).map(|_| word(&mut random));
            words.collect::<Vec<_>>().join(" ") + "."
        })
        .collect()
}

/// Follows Zipf's law: a word is half as common as the one with half of its rank.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a rank in the list")]
pub(super) fn random_rank(words: u32, random: &mut StdRng) -> usize {
    f64::from(words).powf(random.random::<f64>()) as usize - 1
}

/// Searches for two words, the second of which may be incomplete. Each matches at least one and at most `matches_max`
/// lines.
pub(crate) fn searches(videos: u32, lines_each: u32, count: usize, matches_max: usize) -> Vec<String> {
    let mut places: BTreeMap<String, Vec<u32>> = BTreeMap::new();
    for (number, line) in (0_u32..).zip((0..videos).flat_map(|video| lines(video, lines_each))) {
        for word in line.trim_end_matches('.').split(' ') {
            places.entry(word.to_owned()).or_default().push(number);
        }
    }
    let mut random = StdRng::seed_from_u64(u64::from(u32::MAX));
    let mut searches = Vec::with_capacity(count);
    while searches.len() < count {
        let said = lines(random.random_range(0..videos), lines_each);
        let said: Vec<&str> = said[random.random_range(0..said.len())].trim_end_matches('.').split(' ').collect();
        let (first, second) = (said[0], said[random.random_range(1..said.len())]);
        let with_first: HashSet<&u32> = places[first].iter().collect();
        let begin_alike = places.range(second.to_owned()..).take_while(|(word, _)| word.starts_with(second));
        let matches: HashSet<&u32> =
            begin_alike.flat_map(|(_, lines)| lines).filter(|line| with_first.contains(line)).collect();
        if (1..=matches_max).contains(&matches.len()) {
            searches.push(format!("{first} {second}"));
        }
    }
    searches
}
