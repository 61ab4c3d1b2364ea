//! Adds the videos from the dates that a question names.

use std::collections::{HashMap, HashSet};

use jiff::tz::TimeZone;

use super::{
    Ranking,
    lookup::Lookup,
    named_dates::NamedDates,
    passages::{Candidate, TitleMatch},
    question::Question,
};

impl Ranking<'_> {
    /// `found` has the ranked matches of the text. Those with all words stay first, because "1969" may be a subject.
    /// The videos from the dates follow, and then the other matches.
    pub(super) async fn add_by_date(
        &mut self,
        found: Vec<Candidate>,
        text: &str,
        zone: &TimeZone,
    ) -> sqlx::Result<Vec<Candidate>> {
        let dates = NamedDates::of(text, zone).filter(|dates| dates.is_certain || found.is_empty());
        let Some(dates) = dates else { return Ok(found) };
        let dated = self.dated(&dates, zone).await?;
        let ranks: HashMap<i64, usize> = dated.iter().enumerate().map(|(rank, one)| (one.video.row, rank)).collect();
        if ranks.is_empty() {
            return Ok(found);
        }
        // Without a year, "winter" is more often a subject than a date, so all matches of the text keep their places.
        let (mut videos, mut partial): (Vec<_>, Vec<_>) = found
            .into_iter()
            .partition(|video| dates.years.is_empty() || subjects(self.question, video).all(|is_found| is_found));
        let known: HashSet<i64> = videos.iter().chain(&partial).map(|one| one.video.row).collect();
        partial.extend(dated.into_iter().filter(|one| !known.contains(&one.video.row)));
        partial.sort_by_key(|one| ranks.get(&one.video.row).copied().unwrap_or(usize::MAX));
        for video in &mut partial {
            video.is_partial = !ranks.contains_key(&video.video.row);
        }
        videos.append(&mut partial);
        Ok(videos)
    }

    /// The videos from these dates with at least half of the other words, the best first. Without other words, the
    /// earliest is first.
    async fn dated(&mut self, dates: &NamedDates, zone: &TimeZone) -> sqlx::Result<Vec<Candidate>> {
        let recorded = self.scope.recorded_in(&dates.ranges_ms(zone)).await?;
        let mut question = Question::parse(&dates.other_words, &self.scope.grammars);
        if recorded.is_empty() || !question.has_subject() {
            return Ok(recorded.into_iter().map(|video| Candidate { video, ..Candidate::default() }).collect());
        }
        let rows: HashSet<i64> = recorded.iter().map(|video| video.row).collect();
        let (mut videos, _) = Lookup::run(&mut self.scope, &mut question, &dates.other_words).await?;
        videos.retain(|video| {
            let found = subjects(&question, video).filter(|is_found| *is_found).count();
            rows.contains(&video.video.row) && 2 * found >= subjects(&question, video).count()
        });
        self.scorer.words = self.scorer.words.max(question.words.len() + question.phrases.len() + 1);
        for video in &mut videos {
            self.scorer.score(video);
        }
        videos.sort_unstable_by(Candidate::order);
        Ok(videos)
    }
}

/// Tells for each subject of the question if the video has it.
fn subjects(question: &Question, video: &Candidate) -> impl Iterator<Item = bool> {
    // Only the plain search, which needs all words, finds videos without hits.
    let has_all = video.title >= TitleMatch::AllWords || video.hits.is_empty();
    let subjects = question.words.iter().enumerate().filter(|(_, word)| !word.is_function_word);
    subjects.map(move |(at, _)| has_all || video.hits.iter().any(|hit| hit.word == at))
}
