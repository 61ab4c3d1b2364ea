//! Queries over the jobs that make early renditions. These jobs are also the list of their blobs.

use std::ops::Range;

use jiff::Timestamp;
use sqlx::Row;
use triton_api::{Generation, VideoId};
use triton_media_plan::{EarlyPiece, EarlyTrack};
use triton_records::{JobKind, JobRecord, JobRules, RecordKey};

use super::{During, Store, StoreError};

impl Store {
    /// The jobs for pieces of a track that begin with one of these segments, and perhaps some later ones.
    pub async fn early_jobs_from(
        &self,
        video: VideoId,
        generation: Generation,
        track: EarlyTrack,
        firsts: Range<u32>,
    ) -> Result<Vec<JobRecord>, StoreError> {
        let prefix = RecordKey::job(video, generation, &JobKind::early_prefix(track));
        let first = JobKind::early_suffix(firsts.start);
        let jobs = self.list_from::<JobRecord>(prefix.as_str(), &first, firsts.end - firsts.start).await?;
        Ok(jobs.into_iter().map(|(_, job)| job.value).collect())
    }

    /// All pieces that have been asked for, in the order of their tracks and segments.
    pub async fn early_pieces(&self, video: VideoId, generation: Generation) -> Result<Vec<EarlyPiece>, StoreError> {
        let jobs = self.jobs_of(video, generation).await?;
        Ok(jobs.iter().filter_map(|(_, job)| job.value.kind.early_piece()).collect())
    }

    /// The number of unfinished jobs for pieces of a track.
    pub async fn open_early_jobs(
        &self,
        video: VideoId,
        generation: Generation,
        track: EarlyTrack,
    ) -> Result<u64, StoreError> {
        let query = sqlx::query(
            "SELECT COUNT(*) FROM jobs
             WHERE video_id = ? AND generation = ? AND kind = ? AND state <> 'done' AND instr(record_key, ?) = 1",
        );
        let prefix = RecordKey::job(video, generation, &JobKind::early_prefix(track));
        let query = query.bind(video.to_string()).bind(i64::from(generation.get())).bind(JobRules::EARLY.label);
        let row = query.bind(prefix.to_string()).fetch_one(&self.readers).await.during("counting early jobs")?;
        Ok(row.get::<i64, _>(0).unsigned_abs())
    }

    /// The number of unfinished pieces that the viewers of all videos have asked for.
    pub async fn awaited_early_jobs(&self) -> Result<u64, StoreError> {
        let query = sqlx::query("SELECT COUNT(*) FROM jobs WHERE state IN ('waiting', 'running') AND priority = ?");
        let row =
            query.bind(JobRecord::VIEWER_PRIORITY).fetch_one(&self.readers).await.during("counting early jobs")?;
        Ok(row.get::<i64, _>(0).unsigned_abs())
    }

    /// Returns true if a piece for the viewers of this video, or of any, pauses because of the storage or the metadata. Such
    /// failures are the ones that do not count.
    pub async fn has_stalled_early_jobs(&self, video: Option<VideoId>) -> Result<bool, StoreError> {
        let query = sqlx::query_scalar(
            "SELECT EXISTS (SELECT 1 FROM jobs j CROSS JOIN records r ON r.key = j.record_key
                            WHERE j.state = 'waiting' AND j.priority = ?1 AND j.not_before_ms > ?2
                              AND j.video_id = coalesce(?3, j.video_id)
                              AND r.value ->> 'last_error' IS NOT NULL AND r.value ->> 'failures' = 0)",
        );
        let query = query.bind(JobRecord::VIEWER_PRIORITY).bind(self.now().as_millisecond());
        let query = query.bind(video.map(|id| id.to_string()));
        query.fetch_one(&self.readers).await.during("looking for stalled early jobs")
    }

    /// Videos with early jobs whose early renditions were superseded before `before`, or have ended. At most `limit`.
    pub async fn expired_early(&self, before: Timestamp, limit: u32) -> Result<Vec<(VideoId, Generation)>, StoreError> {
        let query = sqlx::query(
            "SELECT j.video_id, j.generation
             FROM (SELECT DISTINCT video_id, generation FROM jobs WHERE kind = ?1 AND created_ms < ?2) j
             JOIN videos v ON v.id = j.video_id JOIN records r ON r.key = 'video/' || j.video_id
             WHERE COALESCE(unixepoch(json_extract(r.value, '$.early_superseded_at')) < ?2 / 1000, v.state = 'ready')
               AND NOT COALESCE(r.value ->> '$.published.deferred.is_on_request', FALSE)
             LIMIT ?3",
        );
        let query = query.bind(JobRules::EARLY.label).bind(before.as_millisecond()).bind(limit);
        let rows = query.fetch_all(&self.readers).await.during("looking for expired early renditions")?;
        let parse = |row: &sqlx::sqlite::SqliteRow| {
            let generation = u32::try_from(row.get::<i64, _>(1)).ok()?;
            Some((row.get::<&str, _>(0).parse().ok()?, Generation::new(generation)))
        };
        Ok(rows.iter().filter_map(parse).collect())
    }
}
