//! Searches titles, descriptions and captions.
//!
//! The permissions are a condition of the query. So pages are full, and neither counts nor positions depend on videos
//! that the person may not see. One exception: if more than `COUNTED_SENTENCES_MAX` sentences match, including those of
//! hidden videos, none are counted.

use std::{collections::HashMap, sync::Arc};

use jiff::Timestamp;
use sqlx::{QueryBuilder, Row, Sqlite, sqlite::SqliteRow};
use triton_api::{
    Language, VideoId,
    rest::viewing::{SENTENCES_MAX, Sentence},
};
use triton_records::VideoRecord;

use super::{
    super::{
        During, ListViewer, StoreError, decode_row,
        library::list_viewer::Candidates,
        projection::DELETED,
        search_words::{exact_expression, match_expression, searched_sequence},
    },
    CaptionIndex, Connections, NUMBER_BITS, word_seams,
};

/// Up to this number of caption files, each gets a query of its own. More of them share one.
const SINGLE_TEXTS_MAX: usize = 4;
/// The longest beginnings of words that `schema.sql` indexes. Finding them in a single file is fast.
const INDEXED_PREFIX_CHARS: usize = 3;
/// Sorting more matching sentences than this by video would take longer than the rest of the search.
pub(super) const COUNTED_SENTENCES_MAX: u32 = 20_000;

/// The words to search for, and the part of the result that is needed.
#[derive(Debug, Clone, Default)]
pub struct SearchRequest {
    /// The words. The last one may be incomplete.
    pub words: String,
    /// The person who asks.
    pub viewer: ListViewer,
    /// The last entry of the previous page.
    pub after: Option<FoundPlace>,
    /// The maximum number of videos.
    pub limit: u32,
}

/// The place of a video in the result. Videos with matching titles come first, then those that contain the words as
/// they were typed, then those with the most matching sentences, then the newest ones. The sentences of very common
/// words are neither counted nor compared with the typed words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FoundPlace {
    /// 2 or 3 if the title matches, otherwise 0 or 1. The odd numbers mean that the words occur as they were typed.
    pub rank: u8,
    /// The number of matching sentences, up to [`SENTENCES_MAX`]. This is also the number for very common words.
    pub matches: u32,
    /// The creation of the video, in milliseconds.
    pub created_ms: i64,
    /// The id of the video.
    pub id: String,
}

/// A video that matches.
#[derive(Debug, Clone, PartialEq)]
pub struct FoundVideo {
    pub video: VideoRecord,
    /// The matching sentences in the order of their starts, at most [`SENTENCES_MAX`].
    pub sentences: Vec<Sentence>,
    /// Its place in the result.
    pub place: FoundPlace,
}

/// The matching sentences of each video, in the order of their starts.
pub type SpokenSentences = HashMap<VideoId, Vec<Sentence>>;

impl CaptionIndex {
    /// The videos that contain all words in their title and description, or in one sentence of their captions.
    pub async fn search(&self, request: &SearchRequest) -> Result<Vec<FoundVideo>, StoreError> {
        let Some((words, typed)) = expressions(&request.words) else { return Ok(Vec::new()) };
        let index = self.connections().await?;
        let mut query = search(request, &words, &typed, self.0.clock.now());
        let rows = query.build().fetch_all(&index.readers).await.during("searching");
        let rows = self.checked(&index, rows).await?;
        let found = |row: &SqliteRow| {
            let (_, video) = decode_row::<VideoRecord>(row)?;
            let place = FoundPlace { rank: row.get(3), matches: row.get(4), created_ms: row.get(5), id: row.get(6) };
            let sentences = serde_json::from_str(row.get(7)).ok()?;
            Some(FoundVideo { video: video.value, sentences, place })
        };
        let mut videos: Vec<FoundVideo> = rows.iter().filter_map(found).collect();
        if rows.first().is_some_and(|row| row.get(8)) {
            let ids: Vec<VideoId> = videos.iter().map(|found| found.video.id).collect();
            let mut sentences = self.sentences(&request.words, &ids).await?;
            for found in &mut videos {
                found.sentences = sentences.remove(&found.video.id).unwrap_or_default();
            }
        }
        Ok(videos)
    }

    /// The sentences of these videos that contain all words, at most [`SENTENCES_MAX`] per video. The caller must have
    /// checked the permission for the videos.
    pub async fn sentences(&self, words: &str, videos: &[VideoId]) -> Result<SpokenSentences, StoreError> {
        let last_word = words.trim_end().rsplit(char::is_whitespace).next().unwrap_or_default();
        let is_short = last_word.chars().count() <= INDEXED_PREFIX_CHARS;
        let Some((words, typed)) = expressions(words) else { return Ok(HashMap::new()) };
        // Looking for many forms in one file after the other would take longer.
        let is_fast = is_short && typed == words;
        let videos = serde_json::Value::from(videos.iter().map(ToString::to_string).collect::<Vec<_>>()).to_string();
        let index = self.connections().await?;
        let rows = sqlx::query(
            "SELECT t.id, v.id, c.language FROM json_each(?) wanted JOIN videos v ON v.id = wanted.value
             JOIN captions c ON c.video = v.row_id JOIN texts t ON t.blob = c.blob
             WHERE c.source = 'speech' ORDER BY t.id",
        )
        .bind(&videos)
        .fetch_all(&index.readers)
        .await
        .during("looking for the captions of videos");
        let rows = self.checked(&index, rows).await?;
        let text = |row: &SqliteRow| {
            let (video, language) = (row.get::<&str, _>(1).parse().ok()?, row.get::<&str, _>(2).parse().ok()?);
            Some((row.get(0), (video, language)))
        };
        let texts: Vec<(i64, (VideoId, Language))> = rows.iter().filter_map(text).collect();
        let at_once = if is_fast || texts.len() <= SINGLE_TEXTS_MAX { 1 } else { texts.len() };
        let mut found = SpokenSentences::new();
        for texts in texts.chunks(at_once) {
            let by_id: HashMap<i64, &(VideoId, Language)> = texts.iter().map(|(id, text)| (*id, text)).collect();
            for row in self.matching_rows(&index, &words, texts).await? {
                let Some((video, language)) = by_id.get(&(row.get::<i64, _>(0) >> NUMBER_BITS)) else { continue };
                let ms = |column: usize| row.get::<i64, _>(column).unsigned_abs();
                let sentence = Sentence {
                    start_ms: ms(1),
                    end_ms: ms(2),
                    text: row.get(3),
                    language: language.clone(),
                    source: None,
                    picture: None,
                };
                found.entry(*video).or_default().push(sentence);
            }
        }
        for sentences in found.values_mut() {
            sentences.sort_by_key(|sentence| sentence.start_ms);
            sentences.truncate(SENTENCES_MAX as usize);
        }
        Ok(found)
    }

    /// The matching sentences of some caption files, which are sorted by id.
    async fn matching_rows<T>(
        &self,
        index: &Arc<Connections>,
        words: &str,
        texts: &[(i64, T)],
    ) -> Result<Vec<SqliteRow>, StoreError> {
        let ids = serde_json::Value::from(texts.iter().map(|(id, _)| *id).collect::<Vec<_>>()).to_string();
        let first = texts.first().map_or(0, |(id, _)| id << NUMBER_BITS);
        let end = texts.last().map_or(0, |(id, _)| (id + 1) << NUMBER_BITS);
        let rows = sqlx::query(
            "SELECT s.id, s.start_ms, s.end_ms, s.text
             FROM (SELECT rowid AS id, row_number() OVER (PARTITION BY rowid >> ?1 ORDER BY rowid) AS number
                   FROM sentence_words
                   WHERE sentence_words MATCH ?2 AND rowid >= ?3 AND rowid < ?4
                     AND rowid >> ?1 IN (SELECT value FROM json_each(?5))) m
             JOIN sentences s ON s.id = m.id WHERE m.number <= ?6",
        )
        .bind(NUMBER_BITS)
        .bind(words)
        .bind(first)
        .bind(end)
        .bind(ids)
        .bind(SENTENCES_MAX)
        .fetch_all(&index.readers)
        .await
        .during("searching captions");
        self.checked(index, rows).await
    }
}

/// The FTS5 expressions for all forms of the searched words, and for the typed ones. Both also find the words across
/// the end of a caption.
pub(super) fn expressions(text: &str) -> Option<(String, String)> {
    let seams: Vec<String> = word_seams::phrases(&searched_sequence(text)).collect();
    let with_seams = |words: String| seams.iter().fold(format!("({words})"), |all, seam| all + " OR " + seam);
    Some((with_seams(match_expression(text)?), with_seams(exact_expression(text)?)))
}

/// The beginning of the query: tables of the matching sentences and videos. `words` matches all forms of the searched
/// words, and `typed` only the typed ones.
///
/// The cross joins keep SQLite from reading all videos and looking for the matches of each.
fn matches(words: &str, typed: &str) -> QueryBuilder<Sqlite> {
    const SENTENCES: &str = "CROSS JOIN sentence_words WHERE sentence_words MATCH";
    let mut query = QueryBuilder::new(format!(
        "WITH sentence_matches (id, text) AS MATERIALIZED (
              SELECT rowid, rowid >> {NUMBER_BITS} FROM sentence_words WHERE sentence_words MATCH "
    ));
    query.push_bind(words.to_owned());
    query.push(format_args!(
        " LIMIT {COUNTED_SENTENCES_MAX} + 1),
          total (is_common) AS MATERIALIZED (SELECT count(*) > {COUNTED_SENTENCES_MAX} FROM sentence_matches),
          spoken (text, matches, rank) AS MATERIALIZED (
              SELECT text, count(*), 0 FROM total CROSS JOIN sentence_matches WHERE NOT is_common GROUP BY text
              UNION ALL SELECT DISTINCT rowid >> {NUMBER_BITS}, 0, 1 FROM total {SENTENCES} "
    ));
    query.push_bind(typed.to_owned()).push(format_args!(
        " AND NOT is_common
              UNION ALL SELECT DISTINCT rowid >> {NUMBER_BITS}, {SENTENCES_MAX}, 1 FROM total {SENTENCES} "
    ));
    query.push_bind(words.to_owned()).push(
        " AND is_common),
          found (video, matches, rank) AS (
              SELECT c.video, s.matches, s.rank
              FROM spoken s CROSS JOIN texts t ON t.id = s.text CROSS JOIN captions c ON c.blob = t.blob
              WHERE c.source = 'speech'",
    );
    let in_title = |words: &str| format!("title : ({words})");
    let by_rank = [words.to_owned(), typed.to_owned(), in_title(words), in_title(typed)];
    for (rank, words) in by_rank.into_iter().enumerate() {
        query.push(format_args!(" UNION ALL SELECT rowid, 0, {rank} FROM video_search WHERE video_search MATCH "));
        query.push_bind(words);
    }
    query.push(")");
    query
}

/// The query for a page of videos with their sentences. If `is_common` is true, sentences are missing.
fn search(request: &SearchRequest, words: &str, typed: &str, now: Timestamp) -> QueryBuilder<Sqlite> {
    let mut query = matches(words, typed);
    query.push(
        ", ranked AS (
              SELECT max(f.rank) AS rank, min(sum(f.matches), ",
    );
    query.push_bind(SENTENCES_MAX).push(
        ") AS matches, v.created_ms, v.id, v.row_id, v.record_key
              FROM found f CROSS JOIN videos v ON v.row_id = f.video
              WHERE v.state <> ",
    );
    query.push_bind(DELETED);
    request.viewer.restrict(&mut query, Candidates::Many, now);
    query.push(" GROUP BY v.row_id), page AS (SELECT * FROM ranked");
    if let Some(FoundPlace { rank, matches, created_ms, id }) = &request.after {
        query.push(" WHERE (rank, matches, created_ms, id) < (").push_bind(*rank).push(", ").push_bind(*matches);
        query.push(", ").push_bind(*created_ms).push(", ").push_bind(id.clone()).push(")");
    }
    query.push(" ORDER BY rank DESC, matches DESC, created_ms DESC, id DESC LIMIT ").push_bind(request.limit);
    query.push(
        ") SELECT r.key, r.revision, r.value, p.rank, p.matches, p.created_ms, p.id,
             (SELECT json_group_array(json_object(
                         'start_ms', start_ms, 'end_ms', end_ms, 'text', text, 'language', language))
              FROM (SELECT s.start_ms, s.end_ms, s.text, c.language
                    FROM captions c CROSS JOIN texts t ON t.blob = c.blob
                    CROSS JOIN sentence_matches m ON m.text = t.id CROSS JOIN sentences s ON s.id = m.id
                    WHERE c.video = p.row_id AND c.source = 'speech' AND NOT is_common
                    ORDER BY s.start_ms, s.id LIMIT ",
    );
    query.push_bind(SENTENCES_MAX).push(
        ")), is_common
           FROM page p JOIN records r ON r.key = p.record_key CROSS JOIN total
           ORDER BY p.rank DESC, p.matches DESC, p.created_ms DESC, p.id DESC",
    );
    query
}
