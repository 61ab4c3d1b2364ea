//! The ranked search, which answers questions.
//!
//! 1. `scope` selects the texts that the person may search.
//! 2. `lookup` finds the sentences with the rarer words of the question, and `passages` scores them.
//! 3. The best passages are read, which adds the frequent words and the distances between words.
//! 4. `by_date` adds the videos from a year, a month or a season that the question names.
//!
//! FTS5's own ranking is not used. It would score every sentence with a frequent word, and count hidden videos.

mod by_date;
mod lookup;
mod named_dates;
mod passages;
mod question;
mod reader;
mod scope;
mod signs;
#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};

use jiff::Timestamp;
use sqlx::{Row as _, SqliteConnection};
use tokio::{runtime::Handle, task::spawn_blocking};
use triton_api::{
    Language,
    local_time::zone_named,
    rest::viewing::{SENTENCES_MAX, Sentence, SentenceSource},
};

pub(super) use self::scope::TextList;
use triton_records::VideoRecord;

use self::{
    lookup::{Lookup, Weight},
    passages::{Candidate, Evidence, Hit, REACH, Reading, Scorer, TitleMatch, bonus, number},
    question::Question,
    reader::Reader,
    scope::{Line, Scope, numbers},
};
use super::{
    super::{During, ListViewer, StoreError, decode_row},
    CaptionIndex, Connections,
    sources::{Source, details},
    terms::tokens,
};

/// The number of videos whose best passages are read.
const READ_VIDEOS: usize = 30;
/// The number of passages that are read in the best video. Later ones get fewer.
const READ_PASSAGES: usize = 20;

/// A question, and the part of the answer that is needed.
#[derive(Debug, Clone, Default)]
pub struct RankedRequest {
    pub question: String,
    /// The person who asks.
    pub viewer: ListViewer,
    pub recorded_from: Option<Timestamp>,
    pub recorded_before: Option<Timestamp>,
    /// The name of the zone for the dates in the question.
    pub time_zone: Option<String>,
    /// The number of videos on earlier pages.
    pub skip: usize,
    /// The maximum number of videos, and of sentences per video.
    pub limit: usize,
    pub sentences: usize,
}

/// A video that matches.
#[derive(Debug, Clone, PartialEq)]
pub struct RankedVideo {
    pub video: VideoRecord,
    /// The best first.
    pub sentences: Vec<Sentence>,
    /// The starts of the best [`SENTENCES_MAX`] matches, in order.
    pub match_times_ms: Vec<u64>,
    /// The words that matched, as they are written.
    pub matched_words: Vec<String>,
    /// True if other videos match the date in the question, and this one has only some of the words.
    pub is_partial: bool,
}

impl CaptionIndex {
    /// The videos that answer a question, the best first.
    pub async fn best(&self, request: RankedRequest) -> Result<Vec<RankedVideo>, StoreError> {
        let index = self.connections().await?;
        let found = async {
            // One transaction sees permissions and texts of the same moment. The pool limits the searches at a time.
            let (mut transaction, index) = (index.readers.begin().await?, Arc::clone(&index));
            // Scoring takes too long for the threads that serve players.
            let now = self.0.clock.now();
            let task =
                spawn_blocking(move || Handle::current().block_on(answer(&index, &mut transaction, &request, now)));
            task.await.map_err(|error| sqlx::Error::Io(error.into()))?
        };
        self.checked(&index, found.await.during("searching")).await
    }
}

async fn answer(
    index: &Connections,
    connection: &mut SqliteConnection,
    request: &RankedRequest,
    now: Timestamp,
) -> sqlx::Result<Vec<RankedVideo>> {
    let list = TextList::current(index, connection).await?;
    let mut scope = Scope::of(request, &list, connection, now).await?;
    let mut question = Question::parse(&request.question, &scope.grammars);
    let (mut videos, weights) = Lookup::run(&mut scope, &mut question, &request.question).await?;
    let weight = weights.iter().map(|weight| weight.value).sum();
    let scorer = Scorer { words: question.words.len() + question.phrases.len() + 1, weight, readings: HashMap::new() };
    let mut ranking = Ranking { scope, question: &question, reader: Reader::new(&question), weights, scorer };
    ranking.sort(&mut videos);
    if let Some(best) = videos.chunks_mut(READ_VIDEOS).next() {
        ranking.read(best).await?;
        ranking.sort(best);
    }
    let videos = ranking.add_by_date(videos, &request.question, &zone_named(request.time_zone.as_deref())).await?;
    let page: Vec<Candidate> = videos.into_iter().skip(request.skip).take(request.limit).collect();
    ranking.describe(&page, request.sentences).await
}

struct Ranking<'a> {
    scope: Scope<'a>,
    question: &'a Question,
    reader: Reader<'a>,
    weights: Vec<Weight>,
    scorer: Scorer,
}

impl Ranking<'_> {
    fn sort(&self, videos: &mut [Candidate]) {
        let subjects: Vec<usize> =
            (0..self.weights.len()).filter(|at| !self.question.words[*at].is_function_word).collect();
        for video in videos.iter_mut() {
            self.scorer.score(video);
            let in_title = |word: &usize| {
                video.hits.iter().any(|hit| hit.word == *word && hit.evidence >= Evidence::Word && is_in_title(hit))
            };
            if !subjects.is_empty() && subjects.iter().all(in_title) {
                video.title = video.title.max(TitleMatch::AllWords);
            }
        }
        videos.sort_unstable_by(Candidate::order);
    }

    /// Reads the best passages and the matching titles.
    async fn read(&mut self, videos: &mut [Candidate]) -> sqlx::Result<()> {
        let mut ids = Vec::new();
        for (rank, video) in videos.iter().enumerate() {
            let moments = self.scorer.moments(video, |id| self.scope.position(id));
            let best = moments.iter().take(1 + READ_PASSAGES / (rank + 1));
            ids.extend(best.flat_map(|moment| moment.id - REACH..=moment.id + REACH));
            ids.extend(video.hits.iter().filter(|hit| is_in_title(hit)).map(|hit| hit.id));
        }
        for Line { id, start_ms, text: line, .. } in self.scope.lines(ids).await? {
            let (text, words) = (self.scope.text(id), tokens(&line));
            let found = self.reader.occurrences(&words, &text.languages);
            self.scorer.readings.insert(id, Reading { start_ms, bonus: bonus(&found, words.len(), &self.weights) });
            let Some(video) = videos.iter_mut().find(|video| video.video == text.video) else { continue };
            if text.source == Source::Details && number(id) == 0 {
                video.has_other_signs = self.question.signs.differs_from(&line);
            }
            for word in found.iter().map(|one| one.word).filter(|word| self.weights[*word].is_skipped) {
                let evidence = if self.question.words[word].is_function_word { Evidence::None } else { Evidence::Word };
                video.hits.push(Hit { id, word, weight: self.weights[word].value, evidence, source: text.source });
            }
        }
        Ok(())
    }

    async fn describe(&mut self, page: &[Candidate], sentences: usize) -> sqlx::Result<Vec<RankedVideo>> {
        let rows = sqlx::query(
            "SELECT r.key, r.revision, r.value, page.key, c.language
             FROM json_each(?) page CROSS JOIN videos v ON v.row_id = page.value JOIN records r ON r.key = v.record_key
             JOIN captions c ON c.video = v.row_id AND c.source = 'details' ORDER BY page.key",
        );
        let rows =
            rows.bind(numbers(page.iter().map(|one| one.video.row))).fetch_all(&mut *self.scope.connection).await?;
        let (mut described, mut reader) = (Vec::with_capacity(page.len()), Reader::new(self.question));
        for row in &rows {
            let Some((_, record)) = decode_row::<VideoRecord>(row) else { continue };
            let (video, candidate) = (record.value, &page[row.get::<u32, _>(3) as usize]);
            let mut moments = self.scorer.moments(candidate, |id| self.scope.position(id));
            moments.truncate(SENTENCES_MAX as usize);
            let lines = self.scope.lines(moments.iter().map(|moment| moment.id).collect()).await?;
            let (mut best, mut words) = (Vec::new(), BTreeSet::new());
            for moment in moments.iter().take(sentences) {
                let Some(line) = lines.iter().find(|line| line.id == moment.id) else { continue };
                let languages = &self.scope.text(line.id).languages;
                words.extend(self.reader.marks(&line.text, languages, moment.evidence == Evidence::AllWords));
                best.push(self.sentence(line));
            }
            for (at, detail) in details(&video).iter().enumerate() {
                let hits = candidate.hits.iter().filter(|hit| hit.source == Source::Details && number(hit.id) == at);
                let evidence = hits.map(|hit| hit.evidence).max();
                if at == 0 || evidence.is_some() || moments.is_empty() {
                    let is_plain = evidence == Some(Evidence::AllWords) || candidate.hits.is_empty();
                    words.extend(reader.marks(detail, row.get(4), is_plain));
                }
            }
            let mut match_times_ms: Vec<u64> = lines.iter().map(|line| line.start_ms).collect();
            match_times_ms.sort_unstable();
            described.push(RankedVideo {
                video,
                sentences: best,
                match_times_ms,
                matched_words: Vec::from_iter(words),
                is_partial: candidate.is_partial,
            });
        }
        Ok(described)
    }

    fn sentence(&self, line: &Line) -> Sentence {
        let text = self.scope.text(line.id);
        Sentence {
            start_ms: line.start_ms,
            end_ms: line.end_ms,
            text: line.text.clone(),
            language: text.languages.parse().unwrap_or_else(|_| Language::undetermined()),
            source: Some(if text.source == Source::Slides { SentenceSource::Slide } else { SentenceSource::Speech }),
            picture: None,
        }
    }
}

fn is_in_title(hit: &Hit) -> bool {
    hit.source == Source::Details && number(hit.id) == 0
}
