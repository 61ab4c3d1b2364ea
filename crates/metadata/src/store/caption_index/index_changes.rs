//! Adds the texts of captions to the index, and removes those that are not needed any more.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::atomic::Ordering,
};

use sqlx::{Row, Sqlite, SqlitePool, Transaction, sqlite::SqliteRow};
use triton_api::BlobKey;
use triton_captions::Sentence;
use triton_records::VideoRecord;

use super::{
    super::{During, StoreError, decode_row},
    CaptionIndex, CaptionText, NUMBER_BITS,
    sources::details,
};

/// The number of videos whose details are indexed at once.
const DETAILS_AT_ONCE: u32 = 500;
/// The number of texts that are removed at once.
const REMOVED_AT_ONCE: u32 = 100;

/// A caption whose text is not in the index.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissingCaption {
    /// Its position. The latest captions have the greatest one.
    pub position: i64,
    /// The file with the text.
    pub blob: BlobKey,
    pub language: String,
    /// True if the file has the text of slides.
    pub is_slides: bool,
}

impl CaptionIndex {
    /// The latest captions before `position` whose text is not in the index.
    pub async fn missing(&self, position: i64, limit: u32) -> Result<Vec<MissingCaption>, StoreError> {
        let index = self.connections().await?;
        let rows = sqlx::query(
            "SELECT c.row_id, c.blob, c.language, c.source = 'slides' FROM captions c
             WHERE c.row_id < ? AND c.source <> 'details'
               AND NOT EXISTS (SELECT 1 FROM texts t WHERE t.blob = c.blob AND t.sentence_count NOT NULL)
             ORDER BY c.row_id DESC LIMIT ?",
        )
        .bind(position)
        .bind(limit)
        .fetch_all(&index.readers)
        .await
        .during("looking for captions to index");
        let rows = self.checked(&index, rows).await?;
        let missing = |row: &SqliteRow| {
            Some(MissingCaption {
                position: row.get(0),
                blob: row.get::<&str, _>(1).parse().ok()?,
                language: row.get(2),
                is_slides: row.get(3),
            })
        };
        Ok(rows.iter().filter_map(missing).collect())
    }

    /// Indexes the missing titles, tags, chapters and descriptions of some videos. Returns true if there may be more.
    pub async fn add_details(&self) -> Result<bool, StoreError> {
        let index = self.connections().await?;
        let rows = sqlx::query(
            "SELECT r.key, r.revision, r.value, c.blob, c.language
             FROM captions c CROSS JOIN videos v ON v.row_id = c.video CROSS JOIN records r ON r.key = v.record_key
             WHERE c.source = 'details' AND c.blob NOT IN (SELECT blob FROM texts) ORDER BY c.row_id DESC LIMIT ?",
        );
        let rows = rows.bind(DETAILS_AT_ONCE).fetch_all(&index.readers).await.during("looking for titles to index");
        let mut texts = Vec::new();
        for row in self.checked(&index, rows).await? {
            let details = decode_row::<VideoRecord>(&row).map_or_default(|(_, video)| details(&video.value));
            let sentences = details.map(|text| Sentence { start_ms: 0, end_ms: 0, text });
            texts.push(CaptionText::prepare(row.get(3), row.get(4), &sentences, false));
            tokio::task::yield_now().await;
        }
        self.add(&texts).await?;
        Ok(texts.len() == DETAILS_AT_ONCE as usize)
    }

    /// The number of texts that are not in the index.
    pub async fn count_missing(&self) -> Result<u32, StoreError> {
        let index = self.connections().await?;
        let row = sqlx::query(
            "SELECT count(*) FROM captions c
             WHERE NOT EXISTS (SELECT 1 FROM texts t WHERE t.blob = c.blob AND t.sentence_count NOT NULL)",
        )
        .fetch_one(&index.readers)
        .await
        .during("counting captions to index");
        Ok(self.checked(&index, row).await?.get(0))
    }

    /// Adds texts. Those that are in the index already are ignored.
    pub async fn add(&self, texts: &[CaptionText]) -> Result<(), StoreError> {
        let index = self.connections().await?;
        let added = add_all(&index.writer, texts).await.during("indexing captions");
        index.changes.fetch_add(u64::from(!texts.is_empty()), Ordering::SeqCst);
        self.checked(&index, added).await
    }

    /// Removes some of the texts that belong to no current caption. Returns false if there are none.
    pub async fn remove_unused(&self) -> Result<bool, StoreError> {
        let index = self.connections().await?;
        let rows = sqlx::query(
            "SELECT t.id FROM texts t WHERE NOT EXISTS (SELECT 1 FROM captions c WHERE c.blob = t.blob) LIMIT ?",
        )
        .bind(REMOVED_AT_ONCE)
        .fetch_all(&index.readers)
        .await
        .during("looking for old captions in the index");
        let unused: Vec<i64> = self.checked(&index, rows).await?.iter().map(|row| row.get(0)).collect();
        let removed = remove_all(&index.writer, &unused).await.during("removing old captions from the index");
        self.checked(&index, removed).await?;
        Ok(!unused.is_empty())
    }
}

/// FTS5 writes a segment after each statement, so each table gets all its rows at once.
async fn add_all(writer: &SqlitePool, texts: &[CaptionText]) -> Result<(), sqlx::Error> {
    const STATEMENTS: [&str; 3] = [
        "INSERT INTO sentence_terms (rowid, terms) SELECT key + 0, value FROM json_each(?)",
        "INSERT INTO sentences (id, start_ms, end_ms, text)
         SELECT key + 0, value ->> 0, value ->> 1, value ->> 2 FROM json_each(?)",
        "INSERT INTO sentence_words (rowid, words) SELECT key + 0, value FROM json_each(?)",
    ];
    let mut transaction = writer.begin().await?;
    let mut tables = STATEMENTS.map(|_| BTreeMap::new());
    for text in texts {
        let Some((id, is_new)) = register(&mut transaction, text).await? else { continue };
        // A text from version 4 lacks only its terms.
        for (at, rows) in tables.iter_mut().enumerate().filter(|(at, _)| is_new || *at == 0) {
            rows.extend((id << NUMBER_BITS..).zip(text.sentences.iter().map(|sentence| &sentence[at])));
        }
    }
    for (statement, rows) in STATEMENTS.into_iter().zip(tables) {
        let rows = serde_json::to_string(&rows).map_err(|error| sqlx::Error::Encode(error.into()))?;
        sqlx::query(statement).bind(rows).execute(&mut *transaction).await?;
    }
    let stems: BTreeSet<&u32> = texts.iter().flat_map(|text| &text.stems).collect();
    let known = sqlx::query("INSERT OR IGNORE INTO known_stems SELECT value FROM json_each(?)");
    known.bind(serde_json::json!(stems).to_string()).execute(&mut *transaction).await?;
    transaction.commit().await
}

async fn remove_all(writer: &SqlitePool, ids: &[i64]) -> Result<(), sqlx::Error> {
    let mut transaction = writer.begin().await?;
    for id in ids {
        remove(&mut transaction, *id).await?;
    }
    transaction.commit().await
}

/// Returns the id of a text, and true if it is new. `None` if it is completely indexed.
async fn register(
    transaction: &mut Transaction<'static, Sqlite>,
    text: &CaptionText,
) -> Result<Option<(i64, bool)>, sqlx::Error> {
    let new = sqlx::query("INSERT INTO texts (blob) VALUES (?) ON CONFLICT DO NOTHING").bind(&text.name);
    let is_new = new.execute(&mut **transaction).await?.rows_affected() > 0;
    let id = sqlx::query_scalar(
        "UPDATE texts SET sentence_count = ? WHERE blob = ? AND sentence_count IS NULL RETURNING id",
    );
    let id = id.bind(i64::try_from(text.sentences.len()).unwrap_or_default()).bind(&text.name);
    Ok(id.fetch_optional(&mut **transaction).await?.map(|id| (id, is_new)))
}

async fn remove(transaction: &mut Transaction<'static, Sqlite>, id: i64) -> Result<(), sqlx::Error> {
    let (first, last) = (id << NUMBER_BITS, ((id + 1) << NUMBER_BITS) - 1);
    for statement in [
        "DELETE FROM sentence_words WHERE rowid IN (SELECT id FROM sentences WHERE id BETWEEN ? AND ?)",
        "DELETE FROM sentence_terms WHERE rowid IN (SELECT id FROM sentences WHERE id BETWEEN ? AND ?)",
        "DELETE FROM sentences WHERE id BETWEEN ? AND ?",
    ] {
        sqlx::query(statement).bind(first).bind(last).execute(&mut **transaction).await?;
    }
    sqlx::query("DELETE FROM texts WHERE id = ?").bind(id).execute(&mut **transaction).await.map(drop)
}
