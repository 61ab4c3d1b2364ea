//! The place of a new video in the queue, and the work that is ahead of the waiting ones.

use std::{collections::HashMap, sync::LazyLock, time::Duration};

use jiff::Timestamp;
use sqlx::Row;
use triton_api::VideoId;
use triton_records::{Ability, JobRecord, JobRules, Line, QueuePlace, VideoRecord};

use super::{
    During, Store, StoreError,
    job_queries::{from_runnable, kinds_for},
};

/// The number of finished jobs of a kind that tell the speed of the workers.
const TIMED_JOBS_MAX: u32 = 64;
/// Until a chunk has shown the speed: the time that one core needs for a unit of `Plan::work`.
const GUESSED_SECONDS_PER_WORK: f64 = 0.06;
/// The same for a whole job of another kind.
const GUESSED_SECONDS_PER_JOB: f64 = 5.0;

static RUNNABLE_SUMS: LazyLock<String> = LazyLock::new(|| {
    format!(
        "SELECT j.kind, j.priority < ?3, TOTAL(COALESCE(r.value ->> 'work', 1)),
                (?1 - MIN(MAX(j.created_ms, j.not_before_ms))) / 1000.0 {} GROUP BY 1, 2",
        from_runnable()
    )
});

/// The jobs that wait only for a free slot.
#[derive(Debug, Default, PartialEq)]
pub struct RunnableWork {
    /// The estimated time that one slot would need for all of them.
    pub work_seconds: f64,
    /// The age of the oldest one that a new upload needs. A retry is as old as the end of its pause.
    pub oldest_upload_seconds: f64,
    /// The same for the jobs that come after all uploads.
    pub oldest_background_seconds: f64,
}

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
        if let Some((_, next)) = self.runnable_jobs(self.now(), line.priorities(), &[], 1).await?.first() {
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
        let Some(seconds_per_work) = self.seconds_per_work(JobRules::CHUNK.label).await? else {
            return Ok(HashMap::new());
        };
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

    /// Adds up the jobs that workers with these abilities may lease at `now`. This reads the whole queue.
    pub async fn runnable_work(&self, now: Timestamp, abilities: &[Ability]) -> Result<RunnableWork, StoreError> {
        let query = sqlx::query(RUNNABLE_SUMS.as_str()).bind(now.as_millisecond()).bind(kinds_for(abilities));
        let query = query.bind(JobRecord::OPTIONAL_PRIORITY);
        let mut sums = RunnableWork::default();
        for row in query.fetch_all(&self.readers).await.during("adding up the runnable work")? {
            let kind: &str = row.get(0);
            let guess = if kind == JobRules::CHUNK.label { GUESSED_SECONDS_PER_WORK } else { GUESSED_SECONDS_PER_JOB };
            sums.work_seconds += row.get::<f64, _>(2) * self.seconds_per_work(kind).await?.unwrap_or(guess);
            let is_upload: bool = row.get(1);
            let oldest = if is_upload { &mut sums.oldest_upload_seconds } else { &mut sums.oldest_background_seconds };
            *oldest = oldest.max(row.get(3));
        }
        Ok(sums)
    }

    /// The speed of the latest jobs of a kind. Only chunks state their work, so any other job is one unit.
    async fn seconds_per_work(&self, kind: &str) -> Result<Option<f64>, StoreError> {
        let query = sqlx::query(
            "SELECT TOTAL(value ->> 'took_ms') / 1000 / TOTAL(COALESCE(value ->> 'work', 1)) FROM records
             WHERE key IN (SELECT record_key FROM jobs WHERE state = 'done' AND kind = ?1 ORDER BY rowid DESC LIMIT ?2)
               AND value ->> 'took_ms' IS NOT NULL AND (?1 <> 'chunk' OR value ->> 'work' IS NOT NULL)",
        );
        let query = query.bind(kind.to_owned()).bind(TIMED_JOBS_MAX);
        Ok(query.fetch_one(&self.readers).await.during("measuring the speed of jobs")?.get(0))
    }
}
