//! Counts and finds likes by their keys, which begin with the video. They need no derived rows.

use sqlx::Row as _;
use triton_api::{UserId, VideoId};
use triton_records::RecordKey;

use crate::store::{During, Store, StoreError};

impl Store {
    /// The number of people who like a video, without `except`.
    pub async fn count_likes(&self, video: VideoId, except: Option<UserId>) -> Result<u64, StoreError> {
        let query = sqlx::query_scalar(
            r#"SELECT count(*) FROM records
               WHERE key > ?1 || '/' AND key < ?1 || '0' AND key IS NOT ?1 || '/' || ?2 AND NOT instr(value, '"expires_at"')"#,
        );
        let query = query.bind(format!("like/{video}")).bind(except.map(|person| person.to_string()));
        let count: i64 = query.fetch_one(&self.readers).await.during("counting likes")?;
        Ok(count.unsigned_abs())
    }

    /// Some likes of videos that no longer exist.
    pub async fn lost_likes(&self, limit: u32) -> Result<Vec<RecordKey>, StoreError> {
        let query = sqlx::query(
            "SELECT l.key FROM records l WHERE l.key > 'like/' AND l.key < 'like0'
               AND NOT EXISTS (SELECT 1 FROM records v WHERE v.key = 'video/' || substr(l.key, 6, 22)) LIMIT ?",
        );
        let rows = query.bind(limit).fetch_all(&self.readers).await.during("looking for lost likes")?;
        Ok(rows.iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }
}
