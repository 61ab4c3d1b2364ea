//! Looks the words of a question up, the rarest first, and collects the videos that contain them.

use super::{
    super::{
        NUMBER_BITS,
        search::expressions,
        terms::{PART_CHARS_MIN, tokens},
        word_seams,
    },
    passages::{Candidate, Evidence, Hit, TitleMatch, rarity},
    question::{Asked, QUOTES, Question, Terms, exactly},
    reader::Reader,
    scope::{HITS_MAX, Scope, Table, VideoPlace},
    signs::SignedWords,
};
use crate::store::{
    search_words::{
        match_expression, rough_expression, searched_sequence, small_digits::with_ordinary_digits, word_sequence,
    },
    typed_letters::typed_letters,
};

/// The number of sentences from which frequencies are estimated.
const SAMPLE_SENTENCES: usize = 400;
/// The words that are looked up may together occur in a tenth of the sentences, within these bounds.
const BUDGET_MIN: usize = 500;
const BUDGET_MAX: usize = 30_000;
/// The maximum number of words per question that are corrected.
const CORRECTED_WORDS_MAX: usize = 4;
/// The plain search for this number of words needs no cheaper trial.
const SHORT_WORDS_MAX: usize = 4;
/// The maximum number of sentences per question that are read to tell `C++` from `C`.
const SIGNED_SENTENCES_MAX: usize = 5000;
/// The share of a word's weight for each kind of match.
const FUNCTION_WORD: f32 = 0.2;
const PLAIN: f32 = 0.5;
const FORM: Certainty = (1.0, Evidence::Word);
const VARIANT: Certainty = (0.9, Evidence::Word);
const OTHER_SIGNS: Certainty = (0.3, Evidence::Word);
const GUESS: Certainty = (0.7, Evidence::Word);
const COMPOUND: Certainty = (0.6, Evidence::Part);
/// The weight of all words in their typed order, in addition to their own.
const IN_A_ROW: f32 = 0.2;

type Certainty = (f32, Evidence);

/// The importance of a word of the question.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Weight {
    /// 0 for an unknown word.
    pub(super) value: f32,
    /// True if the word is too frequent for a lookup. It counts only in the passages that are read.
    pub(super) is_skipped: bool,
}

pub(super) struct Lookup<'s, 'a> {
    scope: &'s mut Scope<'a>,
    /// The candidates by the numbers of their videos. It grows with the first one.
    candidates: Vec<Option<Candidate>>,
    weights: Vec<Weight>,
    corrected_words: usize,
    signed_sentences: usize,
}

impl<'s, 'a> Lookup<'s, 'a> {
    /// Returns the videos, and the weight of each word. It adds successful guesses to the question.
    pub(super) async fn run(
        scope: &'s mut Scope<'a>,
        question: &mut Question,
        text: &str,
    ) -> sqlx::Result<(Vec<Candidate>, Vec<Weight>)> {
        let weights = vec![Weight::default(); question.words.len()];
        let mut lookup = Self { scope, candidates: Vec::new(), weights, corrected_words: 0, signed_sentences: 0 };
        let phrases = question.words.len()..question.words.len() + question.phrases.len();
        for (at, phrase) in phrases.clone().zip(&question.phrases) {
            let ids = lookup.scope.find(Table::Words, &exactly(phrase)).await?;
            lookup.add(&ids, at, lookup.rarity(ids.len()), Evidence::Phrase);
        }
        lookup.variants(question).await?;
        lookup.words(question).await?;
        lookup.all_subjects(question).await?;
        lookup.plain_search(text, phrases.end).await?;
        let has_phrases = |one: &Candidate| phrases.clone().all(|at| one.hits.iter().any(|hit| hit.word == at));
        Ok((lookup.candidates.into_iter().flatten().filter(has_phrases).collect(), lookup.weights))
    }

    async fn variants(&mut self, question: &mut Question) -> sqlx::Result<()> {
        for word in &mut question.words {
            let possible = word.possible_variants(&self.scope.grammars);
            if !possible.is_empty() {
                word.variants = Terms(self.scope.plausible(possible).await?);
            }
        }
        Ok(())
    }

    async fn words(&mut self, question: &mut Question) -> sqlx::Result<()> {
        let counts = self.estimated_counts(question).await?;
        let mut order: Vec<usize> = (0..counts.len()).collect();
        order.sort_by_key(|at| (question.words[*at].is_function_word, counts[*at]));
        let mut budget = (self.scope.sentence_count / 10).clamp(BUDGET_MIN, BUDGET_MAX);
        let has_subject = question.has_subject();
        for at in order {
            let word = &mut question.words[at];
            let is_needless = !self.candidates.is_empty() && (word.is_function_word || counts[at] > budget);
            if is_needless || word.is_function_word && has_subject {
                let share = if word.is_function_word { FUNCTION_WORD } else { 1.0 };
                self.weights[at] = Weight { value: share * self.rarity(counts[at]), is_skipped: true };
                continue;
            }
            let has_signed = self.signed(word, at, &question.signs).await?;
            let mut count = self.find(&word.forms, at, if has_signed { OTHER_SIGNS } else { FORM }, 0).await?;
            count += self.find(&word.compounds, at, COMPOUND, count).await?;
            count += self.halves(word, at, count).await?;
            if count == 0 {
                count = self.guess(word, at).await?;
            }
            count += self.find(&word.variants, at, VARIANT, count).await?;
            budget = budget.saturating_sub(count);
        }
        Ok(())
    }

    /// Counting a frequent word in the index would take as long as looking it up.
    async fn estimated_counts(&mut self, question: &Question) -> sqlx::Result<Vec<usize>> {
        let mut counts = vec![0; question.words.len()];
        let sample = self.scope.sample(SAMPLE_SENTENCES).await?;
        let mut reader = Reader::new(question);
        for line in &sample {
            let found = reader.occurrences(&tokens(&line.text), &self.scope.text(line.id).languages);
            for (at, count) in counts.iter_mut().enumerate() {
                *count += usize::from(found.iter().any(|one| one.word == at));
            }
        }
        Ok(counts.into_iter().map(|count| count * self.scope.sentence_count / sample.len().max(1)).collect())
    }

    /// Finds `C++` among the sentences with `C`. Returns true if there are any.
    async fn signed(&mut self, word: &Asked, at: usize, signs: &SignedWords) -> sqlx::Result<bool> {
        if !signs.has_signs(&word.typed) {
            return Ok(false);
        }
        let mut ids = self.scope.find(Table::Terms, &word.forms.expression()).await?;
        ids.sort_by_key(|id| self.scope.position(*id));
        ids.truncate(SIGNED_SENTENCES_MAX - self.signed_sentences);
        self.signed_sentences += ids.len();
        let lines = self.scope.lines(ids).await?;
        let signed = lines.iter().filter(|line| signs.agrees_on(&word.typed, &line.text));
        let ids: Vec<i64> = signed.map(|line| line.id).collect();
        Ok(self.add_weighted(&ids, at, FORM, 0) > 0)
    }

    /// Finds `Kreislauf des Wassers` for `Wasserkreislauf`.
    async fn halves(&mut self, word: &mut Asked, at: usize, better: usize) -> sqlx::Result<usize> {
        let (halves, mut count) = (word.halves(), 0);
        let known = self.scope.plausible(halves.concat()).await?;
        for pair in halves.into_iter().filter(|pair| pair.iter().all(|half| known.contains(half))) {
            let both = pair.clone().map(|half| Terms(vec![half]).expression()).join(" AND ");
            let found = self.find_expression(&both, at, COMPOUND, better + count).await?;
            if found > 0 {
                word.guesses.0.extend(pair);
            }
            count += found;
        }
        Ok(count)
    }

    /// Tries an unknown word as the beginning of a word, if it is the last one, and then as a typing mistake.
    async fn guess(&mut self, word: &mut Asked, at: usize) -> sqlx::Result<usize> {
        if at + 1 == self.weights.len() && word.typed.len() > PART_CHARS_MIN {
            word.guesses = Terms(self.scope.grammars.iter().map(|grammar| grammar.term(&word.typed) + "*").collect());
        }
        let count = self.find(&word.guesses, at, GUESS, 0).await?;
        if count > 0 || self.corrected_words == CORRECTED_WORDS_MAX {
            return Ok(count);
        }
        let corrections = word.corrections(&self.scope.grammars);
        self.corrected_words += usize::from(!corrections.is_empty());
        word.guesses = Terms(self.scope.plausible(corrections).await?);
        self.find(&word.guesses, at, GUESS, 0).await
    }

    /// Counts the skipped words in the sentences that have all subjects. The rarest word makes this fast.
    async fn all_subjects(&mut self, question: &Question) -> sqlx::Result<()> {
        let is_subject = |at: &usize| !question.words[*at].is_function_word && self.weights[*at].value > 0.0;
        let mut subjects: Vec<usize> = (0..self.weights.len()).filter(is_subject).collect();
        let terms = |word: &Asked| Terms([&word.forms.0[..], &word.variants.0, &word.guesses.0].concat()).expression();
        let all: Vec<String> = subjects.iter().map(|at| terms(&question.words[*at])).collect();
        subjects.retain(|at| self.weights[*at].is_skipped);
        if !subjects.is_empty() {
            let ids = self.scope.find(Table::Terms, &all.join(" AND ")).await?;
            for at in subjects {
                self.add(&ids, at, self.weights[at].value, Evidence::Word);
            }
        }
        Ok(())
    }

    /// Adds the results of the plain search, which also knows the texts whose terms are not indexed yet. The
    /// question itself counts as a phrase at the position `whole`.
    async fn plain_search(&mut self, text: &str, whole: usize) -> sqlx::Result<()> {
        let (Some((words, _)), Some(rough)) = (expressions(text), rough_expression(text)) else { return Ok(()) };
        // Few questions have such results, and trying all forms of all words takes longer than the rest of the search.
        let sequence = searched_sequence(text);
        let seams = sequence.windows(2).flat_map(word_seams::phrases);
        let possible = seams.fold(format!("({rough})"), |all, seam| all + " OR " + &seam);
        let is_short = sequence.len() <= SHORT_WORDS_MAX;
        let mut ids = Vec::new();
        // Without other words, the phrases decide alone.
        if !self.weights.is_empty() && (is_short || !self.scope.find(Table::Words, &possible).await?.is_empty()) {
            ids = self.scope.find(Table::Words, &words).await?;
        }
        for at in 0..self.weights.len().min(HITS_MAX / ids.len().max(1)) {
            let known = Some(self.weights[at].value).filter(|value| *value > 0.0);
            self.add(&ids, at, PLAIN * known.unwrap_or(self.rarity(ids.len())), Evidence::AllWords);
        }
        if ids.len() > 1 && self.weights.len() > 1 {
            let in_a_row = self.scope.find(Table::Words, &exactly(text)).await?;
            self.add(&in_a_row, whole, IN_A_ROW * self.rarity(in_a_row.len()), Evidence::AllWords);
        }
        if ids.len() == HITS_MAX {
            for video in self.scope.find_videos(Table::Words, &words).await? {
                self.candidate(video);
            }
        }
        if is_short || !self.scope.find_listed(&rough).await?.is_empty() {
            self.plain_titles(text).await?;
        }
        Ok(())
    }

    async fn plain_titles(&mut self, text: &str) -> sqlx::Result<()> {
        let Some(words) = match_expression(text) else { return Ok(()) };
        for (video, _) in self.scope.find_listed(&words).await? {
            self.candidate(video);
        }
        let signs = SignedWords::of(text);
        for (video, title) in self.scope.find_listed(&format!("title : ({words})")).await? {
            let candidate = self.candidate(video);
            candidate.title = title_match(&title, text);
            candidate.has_other_signs = signs.differs_from(&title);
        }
        Ok(())
    }

    async fn find(&mut self, terms: &Terms, word: usize, share: Certainty, better: usize) -> sqlx::Result<usize> {
        if terms.0.is_empty() { Ok(0) } else { self.find_expression(&terms.expression(), word, share, better).await }
    }

    async fn find_expression(
        &mut self,
        terms: &str,
        word: usize,
        share: Certainty,
        better: usize,
    ) -> sqlx::Result<usize> {
        let ids = self.scope.find(Table::Terms, terms).await?;
        Ok(self.add_weighted(&ids, word, share, better))
    }

    /// Adds matches, and returns their number. Counting the `better` ones keeps a rare compound behind the word itself.
    fn add_weighted(&mut self, ids: &[i64], word: usize, share: Certainty, better: usize) -> usize {
        let weight = if ids.is_empty() { 0.0 } else { share.0 * self.rarity(better + ids.len()) };
        self.weights[word].value = self.weights[word].value.max(weight);
        self.add(ids, word, weight, share.1);
        ids.len()
    }

    fn add(&mut self, ids: &[i64], word: usize, weight: f32, evidence: Evidence) {
        for ids in ids.chunk_by(|a, b| a >> NUMBER_BITS == b >> NUMBER_BITS) {
            let text = self.scope.text(ids[0]);
            let hits = ids.iter().map(|&id| Hit { id, word, weight, evidence, source: text.source });
            self.candidate(text.video).hits.extend(hits);
        }
    }

    fn candidate(&mut self, video: VideoPlace) -> &mut Candidate {
        self.candidates.resize_with(self.candidates.len().max(video.number + 1), || None);
        self.candidates[video.number].get_or_insert_with(|| Candidate { video, ..Candidate::default() })
    }

    fn rarity(&self, count: usize) -> f32 {
        rarity(count, self.scope.sentence_count)
    }
}

/// Compares a question with a title that has all its words.
fn title_match(title: &str, question: &str) -> TitleMatch {
    let characters = |text| typed_letters(text).replace(|c: char| c.is_whitespace() || QUOTES.contains(&c), "");
    let words = |text| word_sequence(&with_ordinary_digits(text));
    if word_sequence(title) != word_sequence(question) && words(title) != words(question) {
        TitleMatch::AllWords
    } else if characters(title) == characters(question) {
        TitleMatch::Exact
    } else {
        TitleMatch::Typed
    }
}
