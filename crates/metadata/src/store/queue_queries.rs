//! The place of a new video in the queue, and the work that is ahead of the waiting ones.

use std::{collections::HashMap, time::Duration};

use sqlx::Row;
use triton_api::{VideoId, clock};
use triton_records::{JobRecord, Line, QueuePlace, VideoRecord};

use super::{During, Store, StoreError};

/// The number of finished chunks that tell the speed of the workers.
const TIMED_CHUNKS_MAX: u32 = 64;

impl Store {
    /// The end of a line of the video's owner. Videos without an owner share their lines.
    pub async fn queue_place(&self, video: &VideoRecord, line: Line) -> Result<QueuePlace, StoreError> {
        let query = sqlx::query(
            "SELECT COUNT(*), MAX(r.value ->> 'line_end') FROM videos v
             CROSS JOIN jobs j ON j.id = v.id || '/' || v.generation || '/finalize'
             CROSS JOIN records r ON r.key = j.record_key
             WHERE v.state IN ('queued', 'processing') AND +v.owner IS ? AND v.id <> ?
               AND (r.value ->> 'line_end' >= ?) = ? AND COALESCE(r.value ->> 'is_short', FALSE) = ?",
        );
        let query = query.bind(video.access.owner.map(|owner| owner.to_string())).bind(video.id.to_string());
        let query = query.bind(JobRecord::BULK_PRIORITY).bind(line == Line::Bulk).bind(line == Line::Short);
        let row = query.fetch_one(&self.readers).await.during("looking for the end of a line")?;
        let after_own = row.get::<Option<i64>, _>(1).unwrap_or(0);
        Ok(QueuePlace { line, start: self.served_priority(line).await?.max(after_own), videos_ahead: row.get(0) })
    }

    /// The priority number of the next job, or else of the latest one that runs.
    async fn served_priority(&self, line: Line) -> Result<i64, StoreError> {
        if let Some((_, next)) = self.runnable_jobs(clock::now(), line.priorities(), &[], 1).await?.first() {
            return Ok(next.value.priority);
        }
        let query = sqlx::query(
            "SELECT COALESCE(MAX(priority), ?1) FROM jobs WHERE state = 'running' AND priority >= ?1 AND priority < ?2",
        );
        let query = query.bind(line.priorities().start).bind(line.priorities().end);
        Ok(query.fetch_one(&self.readers).await.during("looking for the front of the queue")?.get(0))
    }

    /// For each video with unfinished chunks, the time that one slot would need for these and for all before them. Empty until
    /// a chunk has shown the speed. This reads the whole queue.
    pub async fn slot_times(&self) -> Result<HashMap<VideoId, Duration>, StoreError> {
        let query = sqlx::query(
            "SELECT TOTAL(value ->> 'took_ms') / 1000 / TOTAL(value ->> 'work') FROM records
             WHERE key IN (SELECT record_key FROM jobs WHERE state = 'done' AND kind = 'chunk' ORDER BY rowid DESC LIMIT ?)
               AND value ->> 'took_ms' IS NOT NULL AND value ->> 'work' IS NOT NULL",
        );
        let row = query.bind(TIMED_CHUNKS_MAX).fetch_one(&self.readers).await.during("measuring the speed of jobs")?;
        let Some(seconds_per_work) = row.get::<Option<f64>, _>(0) else { return Ok(HashMap::new()) };
        let query = sqlx::query(
            "SELECT video_id, MAX(work) FROM (
                 SELECT j.video_id, TOTAL((r.value ->> 'work') * (1 - (r.value ->> 'progress')))
                     OVER (ORDER BY j.state = 'waiting', j.priority, j.created_ms) AS work
                 FROM jobs j CROSS JOIN videos v ON v.id = j.video_id AND v.generation = j.generation
                 CROSS JOIN records r ON r.key = j.record_key
                 WHERE j.state IN ('running', 'waiting') AND j.kind = 'chunk' AND v.state IN ('queued', 'processing'))
             GROUP BY video_id",
        );
        let rows = query.fetch_all(&self.readers).await.during("adding up the waiting work")?;
        let time = |work: f64| Duration::try_from_secs_f64(work * seconds_per_work).ok();
        Ok(rows.iter().filter_map(|row| Some((row.get::<&str, _>(0).parse().ok()?, time(row.get(1))?))).collect())
    }
}
