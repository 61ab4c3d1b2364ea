//! Finds the reports about videos and comments. A report ends with its subject.

use sqlx::{AssertSqlSafe, Row as _};
use triton_records::{RecordKey, ReportRecord};

use crate::store::{During, Store, StoreError};

/// Holds if an administrator can still judge the subject of the report `r`. A video in the trash can return, unless it was taken
/// down. A comment is empty after the removal of its author.
const HAS_SUBJECT: &str = "EXISTS (
    SELECT 1 FROM records v WHERE v.key = 'video/' || (r.value ->> 'video_id') AND CASE
        WHEN r.value ->> 'comment_id' IS NULL THEN v.value ->> 'is_taken_down' IS NULL
        ELSE EXISTS (SELECT 1 FROM records c WHERE c.key = 'comment/' || (r.value ->> 'comment_id') AND c.value ->> 'text' <> '')
    END)";

impl Store {
    /// The reports that wait for an administrator, the oldest first.
    pub async fn open_reports(&self) -> Result<Vec<ReportRecord>, StoreError> {
        let sql = format!("SELECT value FROM records r WHERE key > 'report/' AND key < 'report0' AND {HAS_SUBJECT}");
        let rows = sqlx::query(AssertSqlSafe(sql)).fetch_all(&self.readers).await.during("listing reports")?;
        let readable = rows.iter().filter_map(|row| serde_json::from_str::<ReportRecord>(row.get(0)).ok());
        let mut reports: Vec<ReportRecord> = readable.filter(|report| report.expires_at > self.now()).collect();
        reports.sort_by_key(|report| report.created_at);
        Ok(reports)
    }

    /// The keys of the reports whose subject is gone.
    pub async fn lost_reports(&self) -> Result<Vec<RecordKey>, StoreError> {
        let sql = format!("SELECT key FROM records r WHERE key > 'report/' AND key < 'report0' AND NOT {HAS_SUBJECT}");
        let rows = sqlx::query(AssertSqlSafe(sql)).fetch_all(&self.readers).await.during("looking for lost reports")?;
        Ok(rows.iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }
}
