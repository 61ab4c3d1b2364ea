//! Finds the videos whose files are lost, and those whose files have returned.

use std::time::Duration;

use futures_util::TryStreamExt as _;
use serde::{Deserialize, Serialize, de::IgnoredAny};
use tokio::{
    sync::broadcast::error::RecvError,
    time::{Instant, sleep},
};
use tokio_util::sync::CancellationToken;
use triton_api::VideoId;
use triton_cluster::{
    Cluster,
    stored_blobs::{StorageCondition, StoredBlobs},
};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect},
    store::{Store, StoreError},
};
use triton_records::RecordKey;

use crate::library::{Library, videos::lifecycle::losses};

const ROUND_INTERVAL: Duration = Duration::from_secs(5);
/// After a comparison, the storage gets this many times its duration to rest.
const REST_FACTOR: u32 = 10;
/// The number of videos with lost files for which one round asks again.
const RECHECKS_MAX: usize = 20;

/// The result of the last comparison that no video's record has.
#[derive(Debug, Serialize, Deserialize)]
struct Unreachable {
    videos: u64,
}

/// The number of videos that had files only on machines that did not answer.
pub(in crate::operation) async fn unreachable_videos(store: &Store) -> Result<u64, StoreError> {
    Ok(store.get::<Unreachable>(&RecordKey::unreachable_videos()).await?.map_or(0, |found| found.value.videos))
}

/// Checks the video of each blob that this process has failed to read, until the service stops.
pub(crate) async fn follow_failed_reads(app: Library) {
    let mut keys = app.ring.failed_reads();
    let follow = async {
        loop {
            let key = match keys.recv().await {
                Ok(key) => key,
                Err(RecvError::Lagged(_)) => continue,
                Err(RecvError::Closed) => return,
            };
            if let Err(error) = losses::check_after_failed_read::<ApiError>(&app, &key).await {
                tracing::debug!(%key, ?error, "cannot check a video after a failed read");
            }
        }
    };
    app.shutdown.run_until_cancelled(Box::pin(follow)).await;
}

/// The leader's task, which also finds the losses of videos that nobody plays.
pub(crate) struct FileCheck {
    app: Library,
    cluster: Cluster,
    /// The condition of the storage at the last comparison, and its end.
    compared: Option<(StorageCondition, Instant)>,
    rests_until: Instant,
    last_rechecked: Option<VideoId>,
}

impl FileCheck {
    pub(crate) fn new(app: Library, cluster: Cluster) -> Self {
        Self { app, cluster, compared: None, rests_until: Instant::now(), last_rechecked: None }
    }

    async fn round(&mut self) -> Result<(), ApiError> {
        let Some(interval) = self.cluster.file_check_interval() else { return self.recheck().await };
        let Some(condition) = self.cluster.storage_condition() else { return self.recheck().await };
        let is_known = self.compared.as_ref().is_some_and(|(known, at)| *known == condition && at.elapsed() < interval);
        if is_known || Instant::now() < self.rests_until {
            return self.recheck().await;
        }
        let began = Instant::now();
        let compared = self.compare().await;
        self.rests_until = Instant::now() + began.elapsed() * REST_FACTOR;
        compared.map(|()| self.compared = Some((condition, Instant::now())))
    }

    async fn compare(&self) -> Result<(), ApiError> {
        let (app, mut unreachable) = (&self.app, 0);
        let has_videos = !app.store.list::<IgnoredAny>("video/", 1).await?.is_empty();
        let stored = if has_videos {
            self.cluster.stored_blobs().await.map_err(ApiError::internal)?
        } else {
            StoredBlobs::default()
        };
        let mut videos = app.store.all_videos();
        while let Some(video) = videos.try_next().await? {
            if video.deleted_at.is_none() {
                unreachable += u64::from(!losses::check::<ApiError>(app, &video, &|key| !stored.contains(key)).await?);
            }
        }
        if unreachable != unreachable_videos(&app.store).await? {
            let found = Unreachable { videos: unreachable };
            app.journal.commit(Change::new().put(RecordKey::unreachable_videos(), Expect::Anything, &found)?).await?;
        }
        Ok(())
    }

    async fn recheck(&mut self) -> Result<(), ApiError> {
        let (ids, after) = (self.app.store.videos_with_losses().await?, self.last_rechecked.take());
        let start = ids.iter().position(|id| Some(*id) == after).map_or(0, |position| position + 1);
        for id in ids.iter().cycle().skip(start).take(ids.len().min(RECHECKS_MAX)) {
            self.last_rechecked = Some(*id);
            if let Some(video) = self.app.store.video(*id).await? {
                losses::check::<ApiError>(&self.app, &video.value, &|_| false).await?;
            }
        }
        Ok(())
    }
}

impl BackgroundWork for FileCheck {
    const NAME: &'static str = "look for lost files";

    async fn wait(&mut self) {
        sleep(ROUND_INTERVAL).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Some(Err(error)) = stop.run_until_cancelled(Box::pin(self.round())).await {
            tracing::warn!(?error, "cannot look for lost files; the next round tries again");
        }
    }
}
