//! The texts that one person may search. Every read of the index goes through [`Scope`], so nothing else can affect
//! an answer.

use std::{
    collections::{HashMap, HashSet},
    sync::{Arc, atomic::Ordering},
};

use serde::{Deserialize, de::DeserializeOwned};
use sqlx::{QueryBuilder, Sqlite, SqliteConnection};

use super::{
    super::{
        Connections, NUMBER_BITS,
        sources::Source,
        terms::{Grammar, checksum},
    },
    RankedRequest,
};
use crate::store::{library::list_viewer::Candidates, projection::DELETED};

/// The maximum number of sentences that one lookup returns.
pub(super) const HITS_MAX: usize = 250_000;
/// Up to this number of texts, a lookup jumps to each of them.
const SINGLE_TEXTS_MAX: usize = 8;

/// All texts of the library, those of the newest video first. Loading takes longer than a search, so searches share it.
#[derive(Debug, Default)]
pub(in super::super) struct TextList {
    /// The changes of the index, and the number and the last id of the store's texts. These ids are never reused.
    version: (u64, i64, i64),
    texts: Vec<Text>,
}

#[derive(Debug, Deserialize)]
pub(super) struct Text {
    /// The row of the video in the store.
    pub(super) video: i64,
    pub(super) source: Source,
    pub(super) languages: String,
    /// `None` until it is indexed.
    id: Option<i64>,
    sentence_count: usize,
}

/// A sentence of the index.
#[derive(Debug, Deserialize)]
pub(super) struct Line {
    pub(super) id: i64,
    pub(super) start_ms: u64,
    pub(super) end_ms: u64,
    pub(super) text: String,
}

/// The two full-text tables: words as they are written, and terms.
#[derive(Debug, Clone, Copy)]
pub(super) enum Table {
    Words,
    Terms,
}

pub(super) struct Scope<'a> {
    pub(super) connection: &'a mut SqliteConnection,
    pub(super) grammars: Vec<Grammar>,
    pub(super) sentence_count: usize,
    /// The rows of the videos, each with a number that is lower for newer ones.
    pub(super) videos: HashMap<i64, usize>,
    texts: Vec<&'a Text>,
    /// The positions in `texts` by id.
    positions: HashMap<i64, usize>,
    /// 1 at the id of each text. SQLite checks this faster than a list.
    mask: Vec<u8>,
}

impl TextList {
    pub(super) async fn current(index: &Connections, connection: &mut SqliteConnection) -> sqlx::Result<Arc<Self>> {
        let changes = index.changes.load(Ordering::SeqCst);
        let version = "SELECT (SELECT count(*) FROM captions), coalesce((SELECT max(row_id) FROM captions), 0)";
        let (count, last) = sqlx::query_as(version).fetch_one(&mut *connection).await?;
        let mut shared = index.text_list.lock().await;
        if shared.version != (changes, count, last) {
            let query = QueryBuilder::new(
                "SELECT json_group_array(json_array(c.video, c.source, c.language, t.id, coalesce(t.sentence_count, 0))
                                         ORDER BY v.created_ms DESC, v.id DESC, c.source, c.language)
                 FROM captions c JOIN videos v ON v.row_id = c.video LEFT JOIN texts t ON t.blob = c.blob",
            );
            *shared = Arc::new(Self { version: (changes, count, last), texts: fetch(connection, query).await? });
        }
        Ok(Arc::clone(&shared))
    }
}

impl<'a> Scope<'a> {
    pub(super) async fn of(
        request: &RankedRequest,
        list: &'a TextList,
        connection: &'a mut SqliteConnection,
    ) -> sqlx::Result<Self> {
        let mut query = QueryBuilder::new("SELECT json_group_array(v.row_id) FROM videos v WHERE v.state <> ");
        query.push_bind(DELETED);
        for (comparison, time) in [(">=", request.recorded_from), ("<", request.recorded_before)] {
            if let Some(time) = time {
                query.push(format_args!(" AND v.recorded_ms {comparison} ")).push_bind(time.as_millisecond());
            }
        }
        request.viewer.restrict(&mut query, Candidates::Many);
        let rows: HashSet<i64> = fetch(connection, query).await?;
        let texts: Vec<&Text> = list.texts.iter().filter(|text| rows.contains(&text.video)).collect();
        let mut positions = HashMap::with_capacity(texts.len());
        positions.extend(texts.iter().enumerate().filter_map(|(at, text)| Some((text.id?, at))));
        let mut mask = Vec::new();
        for id in positions.keys().filter_map(|id| usize::try_from(*id).ok()) {
            mask.resize(mask.len().max(id + 1), 0);
            mask[id] = 1;
        }
        let languages: HashSet<&str> = texts.iter().map(|text| text.languages.as_str()).collect();
        Ok(Self {
            connection,
            grammars: Grammar::of(&Vec::from_iter(languages).join(" ")),
            sentence_count: texts.iter().map(|text| text.sentence_count).sum(),
            videos: texts.iter().enumerate().map(|(at, text)| (text.video, at)).collect(),
            texts,
            positions,
            mask,
        })
    }

    /// The text of a sentence that this scope has returned.
    pub(super) fn text(&self, sentence: i64) -> &'a Text {
        self.texts[self.position(sentence)]
    }

    /// Orders texts in the same way on all web services, which their ids do not.
    pub(super) fn position(&self, sentence: i64) -> usize {
        self.positions[&(sentence >> NUMBER_BITS)]
    }

    /// The ids of the sentences that match an FTS5 expression.
    pub(super) async fn find(&mut self, table: Table, expression: &str) -> sqlx::Result<Vec<i64>> {
        self.select("rowid", table, expression).await
    }

    /// The videos with such sentences, also beyond [`HITS_MAX`] of them.
    pub(super) async fn find_videos(&mut self, table: Table, expression: &str) -> sqlx::Result<Vec<i64>> {
        let texts = self.select(&format!("DISTINCT rowid >> {NUMBER_BITS}"), table, expression).await?;
        Ok(texts.into_iter().map(|id| self.text(id << NUMBER_BITS).video).collect())
    }

    async fn select(&mut self, column: &str, table: Table, expression: &str) -> sqlx::Result<Vec<i64>> {
        let table = match table {
            Table::Words => "sentence_words",
            Table::Terms => "sentence_terms",
        };
        let mut query = QueryBuilder::new(format!("SELECT json_group_array(hit) FROM (SELECT {column} AS hit FROM "));
        if self.positions.len() <= SINGLE_TEXTS_MAX {
            query.push("(SELECT value AS text FROM json_each(").push_bind(numbers(self.positions.keys().copied()));
            query.push(format_args!(
                ")) CROSS JOIN {table} WHERE rowid >= text << {NUMBER_BITS} AND rowid < (text + 1) << {NUMBER_BITS}"
            ));
        } else {
            query.push(format_args!("{table} WHERE substr(")).push_bind(self.mask.clone());
            query.push(format_args!(", (rowid >> {NUMBER_BITS}) + 1, 1) = x'01'"));
        }
        query.push(format_args!(" AND {table} MATCH ")).push_bind(expression).push(format_args!(" LIMIT {HITS_MAX})"));
        fetch(self.connection, query).await
    }

    /// The rows and titles of the videos that match in the store's own index, which is never behind.
    pub(super) async fn find_listed(&mut self, expression: &str) -> sqlx::Result<Vec<(i64, String)>> {
        let mut query = QueryBuilder::new(
            "SELECT json_group_array(json_array(v.row_id, v.title_key))
             FROM video_search CROSS JOIN videos v ON v.row_id = video_search.rowid WHERE video_search MATCH ",
        );
        query.push_bind(expression);
        let mut found: Vec<(i64, String)> = fetch(self.connection, query).await?;
        found.retain(|(video, _)| self.videos.contains_key(video));
        Ok(found)
    }

    /// Reads sentences. It skips the ids that do not exist.
    pub(super) async fn lines(&mut self, mut ids: Vec<i64>) -> sqlx::Result<Vec<Line>> {
        ids.retain(|id| self.positions.contains_key(&(id >> NUMBER_BITS)));
        let mut query = QueryBuilder::new(
            "SELECT json_group_array(json_array(id, start_ms, end_ms, text))
             FROM sentences WHERE id IN (SELECT value FROM json_each(",
        );
        query.push_bind(numbers(ids)).push("))");
        fetch(self.connection, query).await
    }

    /// About `count` spoken sentences from all over the scope.
    pub(super) async fn sample(&mut self, count: usize) -> sqlx::Result<Vec<Line>> {
        let (mut ids, mut next, step) = (Vec::new(), 0, (self.sentence_count / count).max(1));
        for text in self.texts.iter().filter(|text| text.source == Source::Speech) {
            while next < text.sentence_count {
                ids.extend(text.id.zip(i64::try_from(next).ok()).map(|(id, number)| (id << NUMBER_BITS) + number));
                // Equal steps could meet the greeting of every video.
                next += step + ids.len() % 3;
            }
            next -= text.sentence_count;
        }
        self.lines(ids).await
    }

    /// Removes most of the terms that occur nowhere. The rest can come from hidden texts, so look them up.
    pub(super) async fn plausible(&mut self, mut terms: Vec<String>) -> sqlx::Result<Vec<String>> {
        let mut query = QueryBuilder::new("SELECT json_group_array(checksum) FROM json_each(");
        query.push_bind(numbers(terms.iter().map(|term| i64::from(checksum(term)))));
        query.push(") CROSS JOIN known_stems ON checksum = value");
        let known: HashSet<u32> = fetch(self.connection, query).await?;
        terms.retain(|term| known.contains(&checksum(term)));
        terms.sort_unstable();
        terms.dedup();
        Ok(terms)
    }
}

pub(super) fn numbers(values: impl IntoIterator<Item = i64>) -> String {
    serde_json::Value::from_iter(values).to_string()
}

/// Runs a query that returns one JSON value. sqlx passes each row to another thread, which is slow for many rows.
async fn fetch<T: DeserializeOwned>(
    connection: &mut SqliteConnection,
    mut query: QueryBuilder<Sqlite>,
) -> sqlx::Result<T> {
    let json: String = query.build_query_scalar().fetch_one(connection).await?;
    serde_json::from_str(&json).map_err(|error| sqlx::Error::Decode(error.into()))
}
