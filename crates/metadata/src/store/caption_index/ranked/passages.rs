//! Scores passages and videos. It performs no I/O.
//!
//! Each sentence with a match is the middle of a passage, so passages overlap. A word counts once per passage, by its
//! rarity, and less with each sentence between it and the middle.
#![expect(clippy::cast_precision_loss, reason = "scores need no exact counts")]

use std::{cmp::Ordering, collections::HashMap};

use super::{
    super::{NUMBER_BITS, sources::Source},
    lookup::Weight,
    reader::Occurrence,
    scope::VideoPlace,
};

/// The number of sentences on each side of a passage's middle, and the share with which a word counts at each distance.
pub(super) const REACH: i64 = 3;
const BY_DISTANCE: [f32; 4] = [1.0, 0.55, 0.4, 0.3];
/// A longer pause ends a passage.
const PAUSE_MS_MAX: u64 = 60_000;
/// The weights of a word in the title, the tags, the chapters and the description.
const BY_DETAIL: [f32; 4] = [2.0, 1.7, 1.6, 0.8];
/// The weight of a word that a video repeats often, in addition to its best passage.
const TOPIC: f32 = 0.5;
/// The bonus for two words side by side, for the typed form of a word, and for a short sentence.
const ADJACENT: f32 = 0.4;
const AS_TYPED: f32 = 0.1;
const SHORT: f32 = 0.2;
const USUAL_SENTENCE_WORDS: f32 = 20.0;
/// Moments with a smaller share of the best one's score are no matches.
const MATCH_SHARE_MIN: f32 = 0.15;
/// A moment beside a better one shows mostly the same, so it keeps only this share.
const BESIDE_BETTER: f32 = 0.7;

/// A word or a phrase of the question in a sentence.
#[derive(Debug, Clone, Copy)]
pub(super) struct Hit {
    pub(super) id: i64,
    /// Its position in the question. Phrases follow the words.
    pub(super) word: usize,
    pub(super) weight: f32,
    pub(super) evidence: Evidence,
    pub(super) source: Source,
}

/// The reason to show a sentence, the weakest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    /// A function word, which is no reason.
    None,
    /// A part of a compound, which can be chance: `port` in `support`.
    Part,
    Word,
    /// The plain search finds it.
    AllWords,
    Phrase,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum TitleMatch {
    #[default]
    Other,
    AllWords,
    /// The same words in the same order.
    Typed,
    /// The same punctuation and symbols as well.
    Exact,
}

/// A video with matches.
#[derive(Debug, Default)]
pub(super) struct Candidate {
    pub(super) video: VideoPlace,
    pub(super) title: TitleMatch,
    /// True if its title has `C` and the question `C++`, for example. Such a title does not put it first.
    pub(super) has_other_signs: bool,
    /// True if other videos match the date in the question, and this one has only some of the words.
    pub(super) is_partial: bool,
    pub(super) hits: Vec<Hit>,
    pub(super) score: f32,
}

/// The middle of a passage, or a slide.
#[derive(Debug, Clone, Copy)]
pub(super) struct Moment {
    pub(super) id: i64,
    pub(super) score: f32,
    pub(super) evidence: Evidence,
}

/// The facts about a sentence that only its text tells.
#[derive(Debug, Clone, Copy)]
pub(super) struct Reading {
    pub(super) start_ms: u64,
    pub(super) bonus: f32,
}

pub(super) struct Scorer {
    /// The number of words and phrases, including the question itself.
    pub(super) words: usize,
    /// The sum of the weights of the words.
    pub(super) weight: f32,
    pub(super) readings: HashMap<i64, Reading>,
}

impl Candidate {
    /// The best comes first, and then the newest.
    pub(super) fn order(&self, other: &Self) -> Ordering {
        let title = |video: &Self| if video.has_other_signs { TitleMatch::Other } else { video.title };
        title(other)
            .cmp(&title(self))
            .then(other.score.total_cmp(&self.score))
            .then(self.video.number.cmp(&other.video.number))
    }
}

impl Scorer {
    /// Scores a video by its best passage, its details and the words that it repeats.
    pub(super) fn score(&self, video: &mut Candidate) {
        video.hits.sort_unstable_by_key(|hit| (hit.id, hit.word));
        video.hits.dedup_by(|hit, kept| {
            let is_same = (hit.id, hit.word) == (kept.id, kept.word);
            if is_same {
                (kept.weight, kept.evidence) = (kept.weight.max(hit.weight), kept.evidence.max(hit.evidence));
            }
            is_same
        });
        let mut words = vec![[0.0_f32; 4]; self.words];
        let mut title_bonus = 0.0;
        for hit in &video.hits {
            let [in_details, named, weight, count] = &mut words[hit.word];
            if hit.source == Source::Details {
                let factor = BY_DETAIL.get(number(hit.id)).filter(|_| hit.evidence != Evidence::Part);
                *in_details = in_details.max(hit.weight * factor.unwrap_or(&1.0));
                *named = named.max(hit.weight);
                title_bonus = self.readings.get(&hit.id).map_or(title_bonus, |reading| reading.bonus);
            } else {
                (*weight, *count) = (weight.max(hit.weight), *count + 1.0);
            }
        }
        // A title with two of six words must not beat a passage with all of them.
        let share = (words.iter().map(|[_, named, ..]| named).sum::<f32>() / self.weight.max(f32::EPSILON)).min(1.0);
        let overall = words
            .iter()
            .map(|[in_details, _, weight, count]| share * in_details + TOPIC * weight * count / (count + 2.0));
        let best = self.passages(&video.hits).iter().map(|moment| moment.score).fold(0.0, f32::max);
        video.score = best + share * title_bonus + overall.sum::<f32>();
    }

    /// The moments of a scored video, the best first. `position` orders the texts.
    pub(super) fn moments(&self, video: &Candidate, position: impl Fn(i64) -> usize) -> Vec<Moment> {
        let mut all = self.passages(&video.hits);
        let best = all.iter().map(|moment| moment.score).fold(0.0, f32::max);
        all.retain(|moment| moment.evidence > Evidence::Word || moment.score >= MATCH_SHARE_MIN * best);
        let mut moments = all.clone();
        for (at, moment) in moments.iter_mut().enumerate() {
            let mut near = all.iter().skip(at.saturating_sub(1)).take(3);
            if moment.evidence <= Evidence::Word
                && near.any(|other| other.id.abs_diff(moment.id) == 1 && other.score > moment.score)
            {
                moment.score *= BESIDE_BETTER;
            }
        }
        let place = |moment: &Moment| (position(moment.id), moment.id);
        moments.sort_by(|a, b| b.score.total_cmp(&a.score).then_with(|| place(a).cmp(&place(b))));
        moments
    }

    fn passages(&self, hits: &[Hit]) -> Vec<Moment> {
        let (mut moments, mut words) = (Vec::new(), vec![0.0_f32; self.words]);
        for sentence in hits.chunk_by(|a, b| a.id == b.id) {
            let Hit { id, source, .. } = sentence[0];
            let evidence = sentence.iter().map(|hit| hit.evidence).max().unwrap_or(Evidence::None);
            if source == Source::Details || evidence == Evidence::None {
                continue;
            }
            let reach = if source == Source::Speech { REACH } else { 0 };
            let reading = self.readings.get(&id);
            let is_near = |hit: &&Hit| {
                let both = reading.and_then(|middle| Some((middle, self.readings.get(&hit.id)?)));
                both.is_none_or(|(middle, other)| middle.start_ms.abs_diff(other.start_ms) <= PAUSE_MS_MAX)
            };
            words.fill(0.0);
            let from_first = hits[hits.partition_point(|hit| hit.id < id - reach)..].iter();
            for hit in from_first.take_while(|hit| hit.id <= id + reach).filter(is_near) {
                words[hit.word] = words[hit.word].max(hit.weight * BY_DISTANCE[number(hit.id).abs_diff(number(id))]);
            }
            let score = words.iter().sum::<f32>() + reading.map_or(0.0, |reading| reading.bonus);
            moments.push(Moment { id, score, evidence });
        }
        if moments.iter().any(|moment| moment.evidence == Evidence::Phrase) {
            moments.retain(|moment| moment.evidence == Evidence::Phrase);
        }
        moments
    }
}

/// The weight of a word that occurs in `count` of `total` sentences, as in BM25.
pub(super) fn rarity(count: usize, total: usize) -> f32 {
    ((total.max(count) as f32 + 1.0) / (count as f32 + 0.5)).ln()
}

/// The bonus of a sentence with `length` words: for words near each other, for typed forms, and for being short.
pub(super) fn bonus(found: &[Occurrence], length: usize, weights: &[Weight]) -> f32 {
    /// The number of later matches that can be near one.
    const NEIGHBOURS: usize = 4;
    let mut words = vec![0.0_f32; weights.len()];
    let short = SHORT * USUAL_SENTENCE_WORDS / (USUAL_SENTENCE_WORDS + length as f32);
    for (at, one) in found.iter().enumerate() {
        let weight = weights[one.word].value;
        let later = found[at + 1..].iter().take(NEIGHBOURS).filter(|other| other.word != one.word);
        let nearness = later.map(|other| {
            let distance = (other.at - one.at).max(1) + usize::from(other.word < one.word);
            ADJACENT * weight.min(weights[other.word].value) / (distance as f32).sqrt()
        });
        let own = weight * (short + if one.is_as_typed { AS_TYPED } else { 0.0 });
        words[one.word] = words[one.word].max(own + nearness.fold(0.0, f32::max));
    }
    words.iter().sum()
}

/// The number of a sentence within its text.
pub(super) fn number(id: i64) -> usize {
    usize::try_from(id % (1 << NUMBER_BITS)).unwrap_or_default()
}
