//! The leader's tasks for a bucket: one renews the marker, the other searches for orphans and counts the blobs.

use std::time::Duration;

use futures_util::{TryStreamExt as _, future::ready};
use jiff::{SignedDuration, Timestamp};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use triton_api::rest::cluster::BucketUsage;
use triton_http::background::BackgroundWork;
use triton_ring::bucket::{Bucket, Folder};

use super::ownership;
use crate::{
    Cluster,
    orphans::{self, OrphanError, SeenOrphans},
};

const ROUND_INTERVAL: Duration = Duration::from_secs(60);
/// A copy of the metadata is recognised as restored once the marker has been renewed after it.
const RENEW_INTERVAL: Duration = Duration::from_secs(15 * 60);
/// A count stays valid for this long per blob, because listings cost money. Each search for orphans counts, too.
const COUNT_MS_PER_BLOB: i64 = 100;

pub(crate) struct BucketUpkeep<'a> {
    cluster: &'a Cluster,
    bucket: &'a Bucket,
    seen_orphans: SeenOrphans,
    is_first_round: bool,
    searched_at: Instant,
}

impl<'a> BucketUpkeep<'a> {
    pub(crate) fn new(cluster: &'a Cluster, bucket: &'a Bucket) -> Self {
        Self {
            cluster,
            bucket,
            seen_orphans: SeenOrphans::default(),
            is_first_round: true,
            searched_at: Instant::now(),
        }
    }

    async fn round(&mut self) -> Result<(), OrphanError> {
        let records = &self.cluster.records;
        if self.searched_at.elapsed() >= self.cluster.inner.settings.orphan_interval {
            let now = ownership::renew(records.journal(), records.store(), self.bucket).await?;
            orphans::record(self.cluster.orphan_run_in(self.bucket, &mut self.seen_orphans, now).await);
            self.searched_at = Instant::now();
            return Ok(());
        }
        if records.bucket_usage().await?.is_none_or(|usage| is_outdated(&usage, Timestamp::now())) {
            let blobs = self.bucket.list(Folder::Blobs).try_filter(|object| ready(!object.is_tombstone()));
            let add = |(blobs, bytes), len_bytes| ready(Ok((blobs + 1, bytes + len_bytes)));
            let (blobs, used_bytes) = blobs.map_ok(|object| object.len_bytes).try_fold((0, 0), add).await?;
            records.set_bucket_usage(blobs, used_bytes).await?;
        }
        Ok(())
    }
}

impl BackgroundWork for BucketUpkeep<'_> {
    const NAME: &'static str = "keep the bucket tidy";

    async fn wait(&mut self) {
        if !std::mem::take(&mut self.is_first_round) {
            sleep(ROUND_INTERVAL.min(self.cluster.inner.settings.orphan_interval)).await;
        }
    }

    async fn work(&mut self, stop: &CancellationToken) {
        // Every step may be interrupted: an orphan is copied before it is removed.
        if let Some(Err(error)) = stop.run_until_cancelled(Box::pin(self.round())).await {
            tracing::warn!(%error, "cannot look after the bucket; the next round tries again");
        }
    }
}

/// A task of its own, because a listing can take hours.
pub(crate) struct MarkerRenewal<'a> {
    cluster: &'a Cluster,
    bucket: &'a Bucket,
    pause: Duration,
}

impl<'a> MarkerRenewal<'a> {
    pub(crate) fn new(cluster: &'a Cluster, bucket: &'a Bucket) -> Self {
        Self { cluster, bucket, pause: Duration::ZERO }
    }
}

impl BackgroundWork for MarkerRenewal<'_> {
    const NAME: &'static str = "renew the marker in the bucket";

    async fn wait(&mut self) {
        sleep(self.pause).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        let records = &self.cluster.records;
        let renewal = ownership::renew(records.journal(), records.store(), self.bucket);
        self.pause = RENEW_INTERVAL;
        if let Some(Err(error)) = stop.run_until_cancelled(Box::pin(renewal)).await {
            self.pause = ROUND_INTERVAL;
            tracing::warn!(%error, "cannot renew the marker in the bucket; the next round tries again");
        }
    }
}

fn is_outdated(usage: &BucketUsage, now: Timestamp) -> bool {
    let valid_ms = i64::try_from(usage.blobs).unwrap_or(i64::MAX).saturating_mul(COUNT_MS_PER_BLOB);
    now.duration_since(usage.counted_at).abs() >= SignedDuration::from_millis(valid_ms)
}
