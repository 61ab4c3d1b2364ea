//! The texts that one person may search. Every read of the index goes through [`Scope`], so nothing else can affect
//! an answer.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    sync::{Arc, atomic::Ordering},
};

use jiff::Timestamp;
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
    /// The position in `texts` at the id of each text.
    positions: Vec<usize>,
    /// The numbers of the videos by their rows.
    numbers: HashMap<i64, usize>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
pub(super) struct VideoPlace {
    /// Its row in the store.
    pub(super) row: i64,
    /// Its position among all videos, from the newest one.
    #[serde(skip)]
    pub(super) number: usize,
}

#[derive(Debug, Deserialize)]
pub(super) struct Text {
    pub(super) video: VideoPlace,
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
    list: &'a TextList,
    /// True at the number of each video.
    is_visible: Vec<bool>,
    texts: Vec<&'a Text>,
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
                "SELECT json_group_array(
                     json_array(json_array(c.video), c.source, c.language, t.id, coalesce(t.sentence_count, 0))
                     ORDER BY v.created_ms DESC, v.id DESC, c.source, c.language)
                 FROM captions c JOIN videos v ON v.row_id = c.video LEFT JOIN texts t ON t.blob = c.blob",
            );
            let mut list =
                Self { version: (changes, count, last), texts: fetch(connection, query).await?, ..Self::default() };
            for (at, text) in list.texts.iter_mut().enumerate() {
                let next = list.numbers.len();
                text.video.number = *list.numbers.entry(text.video.row).or_insert(next);
                if let Some(id) = text.id.map(slot) {
                    list.positions.resize(list.positions.len().max(id + 1), 0);
                    list.positions[id] = at;
                }
            }
            *shared = Arc::new(list);
        }
        Ok(Arc::clone(&shared))
    }
}

impl<'a> Scope<'a> {
    pub(super) async fn of(
        request: &RankedRequest,
        list: &'a TextList,
        connection: &'a mut SqliteConnection,
        now: Timestamp,
    ) -> sqlx::Result<Self> {
        let mut query = QueryBuilder::new("SELECT json_group_array(v.row_id) FROM videos v WHERE v.state <> ");
        query.push_bind(DELETED);
        for (comparison, time) in [(">=", request.recorded_from), ("<", request.recorded_before)] {
            if let Some(time) = time {
                query.push(format_args!(" AND v.recorded_ms {comparison} ")).push_bind(time.as_millisecond());
            }
        }
        request.viewer.restrict(&mut query, Candidates::Many, now);
        let (mut is_visible, mut mask) = (vec![false; list.numbers.len()], vec![0; list.positions.len()]);
        for number in fetch::<Vec<i64>>(connection, query).await?.iter().filter_map(|row| list.numbers.get(row)) {
            is_visible[*number] = true;
        }
        let texts: Vec<&Text> = list.texts.iter().filter(|text| is_visible[text.video.number]).collect();
        let mut languages = BTreeSet::new();
        for (id, text) in texts.iter().filter_map(|text| Some((text.id?, text))) {
            mask[slot(id)] = 1;
            languages.insert(text.languages.as_str());
        }
        Ok(Self {
            connection,
            grammars: Grammar::of(&Vec::from_iter(languages).join(" ")),
            sentence_count: texts.iter().map(|text| text.sentence_count).sum(),
            list,
            is_visible,
            texts,
            mask,
        })
    }

    /// The text of a sentence that this scope has returned.
    pub(super) fn text(&self, sentence: i64) -> &'a Text {
        &self.list.texts[self.position(sentence)]
    }

    /// Orders texts in the same way on all web services, which their ids do not.
    pub(super) fn position(&self, sentence: i64) -> usize {
        self.list.positions[slot(sentence >> NUMBER_BITS)]
    }

    /// The ids of the sentences that match an FTS5 expression.
    pub(super) async fn find(&mut self, table: Table, expression: &str) -> sqlx::Result<Vec<i64>> {
        self.select("rowid", table, expression).await
    }

    /// The videos with such sentences, also beyond [`HITS_MAX`] of them.
    pub(super) async fn find_videos(&mut self, table: Table, expression: &str) -> sqlx::Result<Vec<VideoPlace>> {
        let texts = self.select(&format!("DISTINCT rowid >> {NUMBER_BITS}"), table, expression).await?;
        Ok(texts.into_iter().map(|id| self.text(id << NUMBER_BITS).video).collect())
    }

    async fn select(&mut self, column: &str, table: Table, expression: &str) -> sqlx::Result<Vec<i64>> {
        let table = match table {
            Table::Words => "sentence_words",
            Table::Terms => "sentence_terms",
        };
        let mut query = QueryBuilder::new(format!("SELECT json_group_array(hit) FROM (SELECT {column} AS hit FROM "));
        if self.texts.len() <= SINGLE_TEXTS_MAX {
            query
                .push("(SELECT value AS text FROM json_each(")
                .push_bind(numbers(self.texts.iter().filter_map(|text| text.id)));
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

    /// The videos, with their titles, that match in the store's own index, which is never behind.
    pub(super) async fn find_listed(&mut self, expression: &str) -> sqlx::Result<Vec<(VideoPlace, String)>> {
        let mut query = QueryBuilder::new(
            "SELECT json_group_array(json_array(v.row_id, v.title_key))
             FROM video_search CROSS JOIN videos v ON v.row_id = video_search.rowid WHERE video_search MATCH ",
        );
        query.push_bind(expression);
        let found: Vec<(i64, String)> = fetch(self.connection, query).await?;
        let place = |(row, title)| Some((VideoPlace { row, number: *self.list.numbers.get(&row)? }, title));
        Ok(found.into_iter().filter_map(place).filter(|(video, _)| self.is_visible[video.number]).collect())
    }

    /// The videos that were recorded, or else uploaded, in one of these periods. The earliest is first.
    pub(super) async fn recorded_in(&mut self, ranges_ms: &[[i64; 2]]) -> sqlx::Result<Vec<VideoPlace>> {
        let mut query =
            QueryBuilder::new("SELECT json_group_array(v.row_id ORDER BY v.recorded_ms, v.id) FROM json_each(");
        query.push_bind(serde_json::json!(ranges_ms).to_string());
        query.push(") p CROSS JOIN videos v ON v.recorded_ms >= p.value ->> 0 AND v.recorded_ms < p.value ->> 1");
        let mut rows: Vec<i64> = fetch(self.connection, query).await?;
        rows.dedup();
        let place = |row| Some(VideoPlace { row, number: *self.list.numbers.get(&row)? });
        Ok(rows.into_iter().filter_map(place).filter(|video| self.is_visible[video.number]).collect())
    }

    /// Reads sentences. It skips the ids that do not exist.
    pub(super) async fn lines(&mut self, mut ids: Vec<i64>) -> sqlx::Result<Vec<Line>> {
        ids.retain(|id| self.mask.get(slot(id >> NUMBER_BITS)) == Some(&1));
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

/// Ids begin at 1.
fn slot(id: i64) -> usize {
    usize::try_from(id).unwrap_or_default()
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
