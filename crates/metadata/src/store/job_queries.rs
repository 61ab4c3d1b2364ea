//! Queries over jobs.

use std::{ops::Range, sync::LazyLock};

use jiff::Timestamp;
use sqlx::Row;
use triton_api::{Generation, VideoId, rest::video::VideoState};
use triton_records::{Ability, After, JobRecord, JobRules, RecordKey};

use super::{
    During, Store, StoreError, Stored, decode_row,
    projection::{UNKNOWN_FORMAT, enum_name},
};

/// A job with its record's key and revision.
pub type JobRow = (RecordKey, Stored<JobRecord>);

/// The condition that the generation of the job `j` plays on request. It does so until an edit is complete.
const PLAYS_ON_REQUEST: &str = "EXISTS (SELECT 1 FROM records own WHERE own.key = 'video/' || j.video_id
    AND own.value ->> '$.published.deferred.is_on_request' AND own.value ->> '$.published.generation' = j.generation)";

/// The jobs that a worker may lease at the time `?1`: waiting, due, of a generation that their video needs, and permitted
/// by the rules of their kind. `?2` lists the kinds that the worker can run.
pub(super) fn from_runnable() -> String {
    let cases = JobRules::ALL.map(|rules| format!("WHEN '{}' THEN {}", rules.label, condition(rules))).join(" ");
    let early = JobRules::EARLY.label;
    format!(
        "FROM jobs j INDEXED BY jobs_by_state
         CROSS JOIN videos v ON v.id = j.video_id CROSS JOIN records r ON r.key = j.record_key
         WHERE j.state = 'waiting' AND j.not_before_ms <= ?1
           AND j.kind IN (SELECT value FROM json_each(?2))
           AND ((v.generation = j.generation AND CASE j.kind {cases} END) OR (j.kind = '{early}' AND {PLAYS_ON_REQUEST}))"
    )
}

/// The kinds that a worker with these abilities can run, as a JSON list.
pub(super) fn kinds_for(abilities: &[Ability]) -> String {
    let can_run = |rules: &JobRules| rules.ability.is_none_or(|ability| abilities.contains(&ability));
    JobRules::ALL.into_iter().filter(can_run).map(|rules| rules.label).collect::<serde_json::Value>().to_string()
}

static RUNNABLE: LazyLock<String> = LazyLock::new(|| {
    format!(
        "SELECT r.key, r.revision, r.value {} AND j.priority >= ?3 AND j.priority < ?4
         ORDER BY j.priority, j.created_ms, j.id LIMIT ?5",
        from_runnable()
    )
});

/// The rules of one kind as a condition on the job `j` and its video `v`.
fn condition(rules: JobRules) -> String {
    let states = match rules.after {
        After::Ready(_) => "'ready'",
        _ if rules.is_needed => "'queued', 'processing'",
        _ => "'queued', 'processing', 'ready'",
    };
    let others = |is_awaited: bool| {
        let others = JobRules::ALL.into_iter().filter(|other| rules.waits_for(*other) == is_awaited);
        others.map(|other| format!("'{}'", other.label)).collect::<Vec<_>>().join(", ")
    };
    let awaited = match rules.after {
        After::Nothing => return format!("v.state IN ({states})"),
        After::NeededJobs => format!("NOT IN ({})", others(false)),
        After::Ready(_) => format!("IN ({})", others(true)),
    };
    format!(
        "v.state IN ({states}) AND NOT EXISTS (
             SELECT 1 FROM jobs other WHERE other.video_id = j.video_id AND other.generation = j.generation
               AND other.kind {awaited} AND other.state <> 'done')"
    )
}

/// Leaves out the priorities of speech and slides if a worker cannot run them, because a whole library may wait there.
fn possible_parts(priorities: Range<i64>, abilities: &[Ability]) -> Vec<Range<i64>> {
    let bands = [
        (Ability::Speech, JobRecord::OPTIONAL_PRIORITY..JobRecord::BULK_PRIORITY),
        (Ability::Speech, JobRecord::BACKGROUND_PRIORITY..JobRecord::SLIDES_PRIORITY),
        (Ability::Slides, JobRecord::SLIDES_PRIORITY..i64::MAX),
    ];
    let mut parts = Vec::new();
    let mut start = priorities.start;
    for (_, band) in bands.into_iter().filter(|(ability, _)| !abilities.contains(ability)) {
        parts.push(start..band.start.min(priorities.end));
        start = start.max(band.end);
    }
    parts.push(start..priorities.end);
    parts.retain(|part| !part.is_empty());
    parts
}

impl Store {
    /// The jobs with one of these priorities that a worker with these abilities may lease at `now`, the most urgent
    /// first.
    pub async fn runnable_jobs(
        &self,
        now: Timestamp,
        priorities: Range<i64>,
        abilities: &[Ability],
        limit: u32,
    ) -> Result<Vec<JobRow>, StoreError> {
        let mut found = Vec::new();
        for part in possible_parts(priorities, abilities) {
            let query = sqlx::query(RUNNABLE.as_str()).bind(now.as_millisecond()).bind(kinds_for(abilities));
            let query = query.bind(part.start).bind(part.end).bind(limit);
            found.extend(rows(&query.fetch_all(&self.readers).await.during("looking for work")?));
            if found.len() >= limit as usize {
                break;
            }
        }
        found.truncate(limit as usize);
        Ok(found)
    }

    /// Returns true if a job with this label waits or runs.
    pub async fn has_open_jobs(&self, label: &str) -> Result<bool, StoreError> {
        let query = sqlx::query("SELECT 1 FROM jobs WHERE state IN ('waiting', 'running') AND kind = ? LIMIT 1");
        Ok(query.bind(label.to_owned()).fetch_optional(&self.readers).await.during("looking for open jobs")?.is_some())
    }

    /// All jobs of one generation of a video.
    pub async fn jobs_of(&self, video: VideoId, generation: Generation) -> Result<Vec<JobRow>, StoreError> {
        let query = sqlx::query(
            "SELECT r.key, r.revision, r.value FROM jobs j JOIN records r ON r.key = j.record_key
             WHERE j.video_id = ? AND j.generation = ? ORDER BY j.id",
        );
        let query = query.bind(video.to_string()).bind(i64::from(generation.get()));
        Ok(rows(&query.fetch_all(&self.readers).await.during("listing a video's jobs")?))
    }

    /// A page of all jobs, in the order of their ids, starting after `after`.
    pub async fn jobs(&self, after: Option<&str>, limit: u32) -> Result<Vec<JobRow>, StoreError> {
        let query = sqlx::query(
            "SELECT r.key, r.revision, r.value FROM jobs j JOIN records r ON r.key = j.record_key
             WHERE j.id > ? AND j.state <> ? ORDER BY j.id LIMIT ?",
        );
        let query = query.bind(after.unwrap_or_default().to_owned()).bind(UNKNOWN_FORMAT).bind(limit);
        Ok(rows(&query.fetch_all(&self.readers).await.during("listing jobs")?))
    }

    /// Jobs with a lease, at most `limit`.
    pub async fn leased_jobs(&self, limit: u32) -> Result<Vec<JobRow>, StoreError> {
        let query = sqlx::query(
            "SELECT r.key, r.revision, r.value FROM jobs j JOIN records r ON r.key = j.record_key
             WHERE j.state = 'running' ORDER BY j.id LIMIT ?",
        );
        Ok(rows(&query.bind(limit).fetch_all(&self.readers).await.during("listing leases")?))
    }

    /// Jobs that are no longer needed, at most `limit`: finished jobs of ready videos that were created before
    /// `before`, if the generation has no unfinished ones apart from speech and slides; and all jobs of deleted videos.
    /// Early jobs list their blobs, so they stay until those go to the trash.
    pub async fn idle_jobs(&self, before: Timestamp, limit: u32) -> Result<Vec<RecordKey>, StoreError> {
        let query = sqlx::query(
            "SELECT j.record_key FROM jobs j LEFT JOIN videos v ON v.id = j.video_id
             WHERE (v.id IS NULL AND NOT EXISTS (SELECT 1 FROM records r WHERE r.key = 'video/' || j.video_id))
                OR (v.state = 'ready' AND j.state = 'done' AND j.kind <> ? AND j.created_ms < ? AND (j.video_id, j.generation) NOT IN (
                    SELECT video_id, generation FROM jobs WHERE state IN ('waiting', 'running', ?) AND kind NOT IN (?, ?)))
             LIMIT ?",
        );
        let query = query
            .bind(JobRules::EARLY.label)
            .bind(before.as_millisecond())
            .bind(UNKNOWN_FORMAT)
            .bind(JobRules::SPEECH.label)
            .bind(JobRules::SLIDES.label)
            .bind(limit);
        let rows = query.fetch_all(&self.readers).await.during("looking for idle jobs")?;
        Ok(rows.into_iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }

    /// The number of videos in one state. Jobs cannot tell this, because a restored video waits without any.
    pub async fn count_videos_in_state(&self, state: VideoState) -> Result<u64, StoreError> {
        let query = sqlx::query("SELECT COUNT(*) FROM videos WHERE state = ?").bind(enum_name(&state));
        let row = query.fetch_one(&self.readers).await.during("counting videos")?;
        Ok(row.get::<i64, _>(0).unsigned_abs())
    }

    /// The number of jobs in each state, including zeros.
    pub async fn job_counts(&self) -> Result<Vec<(String, u64)>, StoreError> {
        let rows = sqlx::query(
            "SELECT s.column1, (SELECT COUNT(*) FROM jobs WHERE state = s.column1)
             FROM (VALUES ('waiting'), ('running'), ('done'), ('failed')) s",
        )
        .fetch_all(&self.readers)
        .await
        .during("counting jobs")?;
        Ok(rows.into_iter().map(|row| (row.get(0), row.get::<i64, _>(1).unsigned_abs())).collect())
    }
}

fn rows(rows: &[sqlx::sqlite::SqliteRow]) -> Vec<JobRow> {
    rows.iter().filter_map(decode_row).collect()
}
