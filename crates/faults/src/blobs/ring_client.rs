//! Clients of the ring: the product's own client, following the layout like a web service does.

use std::{sync::Arc, time::Duration};

use anyhow::Context as _;
use tokio::{
    sync::watch,
    time::{Instant, timeout},
};
use tokio_util::{
    sync::{CancellationToken, DropGuard},
    task::{AbortOnDropHandle, TaskTracker},
};
use triton_api::rest::layout::LayoutRecord;
use triton_client::{Caller, NodeClient};
use triton_ring::{Ring, RingLimits};

use super::expected_blobs::BlobRun;

const ASK_TIMEOUT: Duration = Duration::from_millis(300);
const START_DEADLINE: Duration = Duration::from_secs(30);
/// A write or delete that takes longer counts as unanswered, so that a run ends in time.
const WRITE_TIMEOUT: Duration = Duration::from_secs(8);

/// A ring client, and the task that updates its layout.
#[derive(Debug)]
pub(super) struct Client {
    pub(super) ring: Ring,
    _follower: AbortOnDropHandle<()>,
    _shutdown: DropGuard,
}

impl Client {
    /// Gets the layout from the nodes through addresses that are never cut, just as a web service gets it from the
    /// journal. Checks for changes at this interval.
    pub(super) async fn start(run: &BlobRun, every: Duration) -> anyhow::Result<Self> {
        let (clients, began) = (run.nodes(), Instant::now());
        let first = loop {
            if let Some(record) = newest(&clients).await {
                break record;
            }
            anyhow::ensure!(began.elapsed() < START_DEADLINE, "no node has received a layout");
            tokio::time::sleep(every).await;
        };
        let (sender, layout) = watch::channel(Arc::new(first));
        let shutdown = CancellationToken::new();
        let limits = RingLimits { put_timeout: WRITE_TIMEOUT, delete_timeout: WRITE_TIMEOUT, ..RingLimits::default() };
        // A separate caller, so that the follower's connection pool does not warm up the ring's pool.
        let ring = Ring::new(
            Caller::untraced(None).context("no caller")?,
            layout,
            limits,
            TaskTracker::new(),
            shutdown.clone(),
        );
        let follower = AbortOnDropHandle::new(tokio::spawn(follow(clients, sender, every)));
        Ok(Self { ring, _follower: follower, _shutdown: shutdown.drop_guard() })
    }
}

async fn newest(clients: &[NodeClient]) -> Option<LayoutRecord> {
    let mut records = Vec::new();
    for client in clients {
        if let Ok(Ok(Some(record))) = timeout(ASK_TIMEOUT, client.layout()).await {
            records.push(record);
        }
    }
    records.into_iter().max_by_key(LayoutRecord::rank)
}

/// Asks one node after the other, and gets the whole layout only if it may have changed.
async fn follow(clients: Vec<NodeClient>, layout: watch::Sender<Arc<LayoutRecord>>, every: Duration) {
    for client in clients.iter().cycle() {
        tokio::time::sleep(every).await;
        let (known, migrates) = {
            let known = layout.borrow();
            (known.write_epoch(), known.next.is_some())
        };
        let Ok(Ok(info)) = timeout(ASK_TIMEOUT, client.info()).await else { continue };
        // A commit does not change the write epoch.
        if info.epoch.is_none_or(|epoch| epoch < known || (epoch == known && !migrates)) {
            continue;
        }
        if let Ok(Ok(Some(record))) = timeout(ASK_TIMEOUT, client.layout()).await
            && record.rank() > layout.borrow().rank()
        {
            layout.send_replace(Arc::new(record));
        }
    }
}
