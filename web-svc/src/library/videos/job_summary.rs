//! Caches what viewers learn about the jobs of a video. Ten hours have more than a thousand jobs, and reading them for
//! every view and event stream would take the processors from the transcode.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use moka::{Expiry, future::Cache};
use triton_api::{Generation, VideoId, rest::video::VideoState};
use triton_metadata::store::{Store, StoreError};
use triton_records::{VideoRecord, api_view};

/// The time for which a summary is used, for each of its jobs. So short videos are always up to date.
const AGE_MAX_PER_JOB: Duration = Duration::from_millis(2);
/// The longest time for which any summary is used.
const AGE_MAX: Duration = Duration::from_secs(2);
/// The maximum number of cached summaries.
const VIDEOS_MAX: u64 = 1_000;

/// The state of the jobs of a video's current generation.
#[derive(Debug, Clone, Default)]
pub struct JobSummary {
    /// From 0 to 1.
    pub progress: f32,
    /// The reason why the processing waits, in words.
    pub waiting_for: Option<String>,
    /// Summaries may lack a change for this time.
    pub age_max: Duration,
}

type Key = (VideoId, Generation, VideoState);

/// A summary, and the time at which its reading began.
type Entry = (JobSummary, Instant);

/// The cached summaries. Cloning is cheap.
#[derive(Clone)]
pub struct JobSummaries(Cache<Key, Entry>);

impl Default for JobSummaries {
    fn default() -> Self {
        Self(Cache::builder().max_capacity(VIDEOS_MAX).expire_after(AtAgeMax).build())
    }
}

impl JobSummaries {
    /// The summary of a video. Requests that arrive together share one reading.
    pub(crate) async fn of(&self, store: &Store, video: &VideoRecord) -> Result<JobSummary, Arc<StoreError>> {
        if !matches!(video.state, VideoState::Queued | VideoState::Processing) {
            return Ok(JobSummary {
                waiting_for: api_view::waiting_for(video, &[], store.now()),
                ..JobSummary::default()
            });
        }
        let read = async {
            let began = Instant::now();
            let rows = store.jobs_of(video.id, video.generation).await?;
            let jobs: Vec<_> = rows.into_iter().map(|(_, job)| job.value).collect();
            let age_max = AGE_MAX_PER_JOB.saturating_mul(jobs.len().try_into().unwrap_or(u32::MAX)).min(AGE_MAX);
            let (progress, waiting_for) = (api_view::progress(&jobs), api_view::waiting_for(video, &jobs, store.now()));
            Ok((JobSummary { progress, waiting_for, age_max }, began))
        };
        let (summary, _) = Box::pin(self.0.try_get_with((video.id, video.generation, video.state), read)).await?;
        Ok(summary)
    }
}

struct AtAgeMax;

impl Expiry<Key, Entry> for AtAgeMax {
    fn expire_after_create(&self, _: &Key, (summary, began): &Entry, _: Instant) -> Option<Duration> {
        Some(summary.age_max.saturating_sub(began.elapsed()))
    }

    // An expired entry may still be in the cache when the next one replaces it.
    fn expire_after_update(&self, key: &Key, entry: &Entry, now: Instant, _: Option<Duration>) -> Option<Duration> {
        self.expire_after_create(key, entry, now)
    }
}
