//! Invents speech in English and German with word forms and compounds, and questions about it.

use std::sync::LazyLock;

use rand::{RngExt as _, SeedableRng as _, rngs::StdRng, seq::SliceRandom as _};

use super::speech::{lines_of, random_rank};

/// The number of words in each language.
const WORDS: u32 = 100_000;
/// Each vocabulary begins with this number of real words.
const FUNCTION_WORDS: usize = 20;
static ENGLISH: LazyLock<Vec<String>> = LazyLock::new(|| {
    invent("the and of to a in is it that we you this for on with so are not what how", ["s", "ed", "ing"], false)
});
static GERMAN: LazyLock<Vec<String>> = LazyLock::new(|| {
    invent("die der und in das ist zu den wir nicht von sie mit es ein auf für eine was wie", ["e", "en", "ung"], true)
});

/// Ten words: four function words, five from three lines in a row, and any other one.
pub(crate) struct Question {
    pub(crate) text: String,
    /// The middle one of the three lines.
    pub(crate) line: usize,
    /// The right spelling of the mistyped word.
    pub(crate) mistyped: Option<String>,
}

impl Question {
    pub(crate) fn about(video: u32, lines_each: u32, has_mistake: bool, random: &mut StdRng) -> Self {
        let (said, vocabulary) = (lines(video, lines_each), vocabulary(video));
        let (line, frequent) = (random.random_range(1..said.len() - 1), &vocabulary[..FUNCTION_WORDS]);
        let passage = said[line - 1..=line + 1].join(" ").replace('.', "");
        let mut words: Vec<String> = passage.split(' ').map(str::to_owned).collect();
        words.shuffle(random);
        words.sort_by_key(|word| frequent.contains(word));
        words.truncate(5);
        let mistyped = words.iter_mut().find(|word| has_mistake && word.len() > 5).map(|word| {
            let right = word.clone();
            word.insert(random.random_range(1..right.len()), 'x');
            right
        });
        words.push(vocabulary[random_rank(WORDS, random)].clone());
        words.extend((0..4).map(|_| frequent[random.random_range(0..FUNCTION_WORDS)].clone()));
        words.shuffle(random);
        Self { text: words.join(" ") + "?", line, mistyped }
    }
}

pub(super) fn language(video: u32) -> &'static str {
    if video.is_multiple_of(3) { "de" } else { "en" }
}

/// The lines of one video.
pub(super) fn lines(video: u32, count: u32) -> Vec<String> {
    let vocabulary = vocabulary(video);
    lines_of(video, count, |random| vocabulary[random_rank(WORDS, random)].clone())
}

fn vocabulary(video: u32) -> &'static [String] {
    if language(video) == "de" { GERMAN.as_slice() } else { ENGLISH.as_slice() }
}

/// The words of a language, the most frequent one first. Rare words are longer.
fn invent(function_words: &str, endings: [&str; 3], has_compounds: bool) -> Vec<String> {
    let mut random = StdRng::seed_from_u64(u64::MAX - u64::from(has_compounds));
    let mut words: Vec<String> = function_words.split(' ').map(str::to_owned).collect();
    for rank in FUNCTION_WORDS..WORDS as usize {
        let word = match rank % 4 {
            0 if rank > 100 => format!("{}{}", words[rank / 2], endings[rank % 3]),
            1 if rank > 1000 && has_compounds => {
                format!("{}{}", words[rank / 10], words[random.random_range(100..1000_usize)])
            }
            _ => {
                let length = rank.ilog10() as usize + random.random_range(3..6_usize);
                let kinds = ["bcdfghklmnprstvw", "aeiou"].into_iter().cycle().take(length);
                kinds.map(|letters| char::from(letters.as_bytes()[random.random_range(0..letters.len())])).collect()
            }
        };
        words.push(word);
    }
    words
}
