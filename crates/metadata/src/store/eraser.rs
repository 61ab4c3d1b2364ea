//! Removes the traces of deleted records from the files of this process: after the removal of a person, and once a day.
//!
//! `secure_delete` overwrites a deleted row, but three places can still have its text:
//! - A full-text index keeps the words until it merges its segments.
//! - A page keeps copies of rows that SQLite has moved to another page, until the file is rewritten.
//! - The write-ahead log keeps former versions of pages.

use std::time::Duration;

use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _, SqlitePool};
use tokio::{
    sync::broadcast::Receiver,
    time::{Instant, sleep, timeout_at},
};
use tokio_util::sync::CancellationToken;
use triton_api::RecordKind;
use triton_http::background::BackgroundWork;

use super::{Changed, Store, caption_index::CaptionIndex};

/// The first round comes early, because the former process may have ended just after a removal.
const FIRST_ROUND_AFTER: Duration = Duration::from_mins(15);
const INTERVAL: Duration = Duration::from_hours(24);
/// The wait for the remaining commits of a removal.
const PAUSE_MIN: Duration = Duration::from_secs(1);
/// During many removals, the pause is this many times as long as a round.
const PAUSE_FACTOR: u32 = 20;
/// All changes wait for a rewrite, which takes a few seconds at this size.
const REWRITTEN_BYTES_MAX: u64 = 128 << 20;
/// Changes wait for one step of a merge.
const PAGES_PER_STEP: i32 = 500;
/// Changes also wait while the log waits for its readers.
const READERS_TIMEOUT: Duration = Duration::from_millis(100);
const LOG_RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// Every process runs this, because each has its own files.
#[derive(Debug)]
pub struct Eraser {
    store: Store,
    captions: CaptionIndex,
    changes: Receiver<Changed>,
    daily_round_at: Instant,
    pause: Duration,
}

impl Eraser {
    pub fn new(store: Store, captions: CaptionIndex) -> Self {
        let daily_round_at = Instant::now() + FIRST_ROUND_AFTER;
        Self { changes: store.subscribe(), store, captions, daily_round_at, pause: PAUSE_MIN }
    }

    async fn round(&mut self) -> Result<(), sqlx::Error> {
        let began = Instant::now();
        let is_daily = began >= self.daily_round_at;
        if is_daily {
            self.daily_round_at = began + INTERVAL;
        }
        let erased = erase(&self.store.writer, ["people_search", "video_search"]).await;
        self.pause = (began.elapsed() * PAUSE_FACTOR).clamp(PAUSE_MIN, FIRST_ROUND_AFTER);
        // The index of captions is large, and a removal deletes nothing in it.
        if is_daily && let Some(writer) = self.captions.writer().await {
            erase(&writer, ["sentence_words", "sentence_terms"]).await?;
        }
        erased
    }
}

impl BackgroundWork for Eraser {
    const NAME: &'static str = "erase deleted records";

    async fn wait(&mut self) {
        let removal = self.store.wait_for_deletion(&mut self.changes, &[RecordKind::User]);
        timeout_at(self.daily_round_at, removal).await.ok();
        sleep(self.pause).await;
        // The round covers the changes so far.
        self.changes = self.changes.resubscribe();
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Some(Err(error)) = stop.run_until_cancelled(self.round()).await {
            tracing::warn!(%error, "cannot erase the traces of deleted records; the next attempt is within a day");
        }
    }
}

async fn erase(writer: &SqlitePool, indexes: [&str; 2]) -> Result<(), sqlx::Error> {
    for index in indexes {
        merge(writer, index).await?;
    }
    // A failed rewrite leaves a large log, too.
    let rewritten = rewrite(writer).await;
    empty_log(writer).await.and(rewritten)
}

async fn merge(writer: &SqlitePool, index: &str) -> Result<(), sqlx::Error> {
    // A negative number begins to merge all segments, and a positive one continues.
    let mut pages = -PAGES_PER_STEP;
    loop {
        let mut connection = writer.acquire().await?;
        let total_changes = || sqlx::query_scalar::<_, i64>("SELECT total_changes()");
        let before = total_changes().fetch_one(&mut *connection).await?;
        let step = format!("INSERT INTO {index} ({index}, rank) VALUES ('merge', {pages})");
        sqlx::query(AssertSqlSafe(step)).execute(&mut *connection).await?;
        // The statement itself counts as one change.
        if total_changes().fetch_one(&mut *connection).await? <= before + 1 {
            return Ok(());
        }
        pages = PAGES_PER_STEP;
    }
}

async fn rewrite(writer: &SqlitePool) -> Result<(), sqlx::Error> {
    let size = sqlx::query_scalar("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size");
    let file_bytes: u64 = size.fetch_one(writer).await?;
    let disk = rustix::fs::statvfs(writer.connect_options().get_filename()).map_err(std::io::Error::from)?;
    // The temporary file and the log each take a copy, and commits need space, too.
    if file_bytes <= REWRITTEN_BYTES_MAX && disk.f_bavail.saturating_mul(disk.f_frsize) > 3 * file_bytes {
        sqlx::query("VACUUM").execute(writer).await?;
    }
    Ok(())
}

/// Waits until no export or backup reads the former pages.
async fn empty_log(writer: &SqlitePool) -> Result<(), sqlx::Error> {
    let mut connection = (*writer.connect_options()).clone().busy_timeout(READERS_TIMEOUT).connect().await?;
    while sqlx::query_scalar::<_, bool>("PRAGMA wal_checkpoint(TRUNCATE)").fetch_one(&mut connection).await? {
        sleep(LOG_RETRY_INTERVAL).await;
    }
    connection.close().await
}

#[cfg(test)]
mod tests {
    use std::{fs, path::Path};

    use triton_captions::Sentence;
    use triton_records::RecordKey;

    use super::*;
    use crate::{
        journal::{Change, Expect, Journal as _, SqliteJournal},
        store::{
            Durability,
            caption_index::{CaptionText, MissingCaption},
        },
    };

    const WORD: &str = "zyxwvut";

    async fn eraser(dir: &Path) -> Eraser {
        let store = Store::open(&dir.join("replica.db"), Durability::EtcdCopy).await.unwrap();
        let captions = CaptionIndex::new(&dir.join("captions.db"), &store);
        Eraser { daily_round_at: Instant::now(), ..Eraser::new(store, captions) }
    }

    /// An index stores only the part of a word that differs from the former one.
    fn has_word(dir: &Path) -> bool {
        let mut files = fs::read_dir(dir).unwrap().map(|file| fs::read(file.unwrap().path()).unwrap());
        files.any(|content| String::from_utf8_lossy(&content).contains(&WORD[3..]))
    }

    #[tokio::test]
    async fn record_that_an_earlier_release_has_deleted_is_erased() {
        let dir = tempfile::tempdir().unwrap();
        let mut eraser = eraser(dir.path()).await;
        sqlx::query("PRAGMA secure_delete = OFF").execute(&eraser.store.writer).await.unwrap();
        let journal = SqliteJournal::new(eraser.store.clone());
        let key = RecordKey::worker("a");
        journal.commit(Change::new().put(key.clone(), Expect::Absent, &WORD.repeat(5000)).unwrap()).await.unwrap();
        journal.commit(Change::new().delete(key, Expect::Anything)).await.unwrap();
        assert!(has_word(dir.path()));
        eraser.round().await.unwrap();
        assert!(!has_word(dir.path()));
    }

    #[tokio::test]
    async fn words_of_deleted_titles_and_captions_are_erased() {
        let dir = tempfile::tempdir().unwrap();
        let mut eraser = eraser(dir.path()).await;
        let add = sqlx::query("INSERT INTO video_search (rowid, title) VALUES (1, ?)").bind(WORD);
        add.execute(&eraser.store.writer).await.unwrap();
        // With a tenth of its rows deleted, an index would merge by itself.
        let others = "WITH n (id) AS (SELECT 2 UNION ALL SELECT id + 1 FROM n WHERE id < 50)
                      INSERT INTO video_search (rowid, title) SELECT id, 'other' FROM n;
                      DELETE FROM video_search WHERE rowid = 1";
        sqlx::raw_sql(others).execute(&eraser.store.writer).await.unwrap();
        let sentences = [Sentence { start_ms: 0, end_ms: 1, text: WORD.to_owned() }];
        let caption =
            MissingCaption { position: 1, blob: "v/unused".parse().unwrap(), language: "en".into(), is_slides: false };
        eraser.captions.add(&[CaptionText::new(&caption, &sentences)]).await.unwrap();
        assert!(eraser.captions.remove_unused().await.unwrap());
        assert!(has_word(dir.path()));
        eraser.round().await.unwrap();
        assert!(!has_word(dir.path()));
    }
}
