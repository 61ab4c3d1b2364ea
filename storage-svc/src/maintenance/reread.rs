//! Retries reads that have failed. If a copy still cannot be read and another replica has the blob, the copy is moved
//! to quarantine, and the repair pulls a new one.

use std::{
    collections::BTreeMap,
    pin::pin,
    time::{Duration, Instant},
};

use futures_util::StreamExt as _;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use triton_api::BlobKey;
use triton_client::NodeClient;
use triton_http::background::BackgroundWork;

use crate::{
    blocking,
    node::Node,
    store::{StoreError, UnreadableCopy},
};

/// Interval at which the node looks for due retries.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// Time limit for reading another replica's copy.
const READ_TIMEOUT: Duration = Duration::from_secs(30);

/// Reads the suspects again: copies whose last read failed.
pub(crate) struct Rereader(pub(crate) Node);

impl BackgroundWork for Rereader {
    const NAME: &'static str = "check of unreadable copies";

    async fn wait(&mut self) {
        sleep(CHECK_INTERVAL).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        let Self(node) = self;
        for key in node.store.due_suspects(Instant::now()) {
            let (task_node, suspect) = (node.clone(), key.clone());
            let result = node.background.run(async move { reread(&task_node, &suspect).await });
            // Cancel safe: the copy is moved in a single step on a blocking thread.
            let Some(result) = stop.run_until_cancelled(result).await else { return };
            if let Err(error) = result {
                tracing::warn!(%key, %error, "cannot check an unreadable copy yet");
            }
        }
    }
}

async fn reread(node: &Node, key: &BlobKey) -> Result<(), StoreError> {
    let (store, suspect) = (node.store.clone(), key.clone());
    let Some(copy) = blocking::run(move || store.retry_read(&suspect)).await? else { return Ok(()) };
    let store = node.store.clone();
    let reason = if !blocking::run(move || store.may_quarantine(Instant::now())).await {
        "the disk refuses writes, or too many copies were moved to quarantine today"
    } else if !has_intact_replica(node, &copy).await {
        "no other replica delivers the blob"
    } else {
        let store = node.store.clone();
        // Retries run one after the other, so the daily limit still allows this move.
        blocking::run(move || store.quarantine_unreadable(&copy, Instant::now())).await?;
        return Ok(());
    };
    tracing::error!(%key, reason, "cannot read a copy and cannot move it to quarantine: check the disk");
    Ok(())
}

/// Returns true if another replica delivers the whole blob. The last copy is never moved: the disk may recover, and the
/// readable parts of two bad copies may add up to a good one.
async fn has_intact_replica(node: &Node, copy: &UnreadableCopy) -> bool {
    let Some(record) = node.store.layout() else { return false };
    let layouts = [Some(&record.current), record.next.as_ref()].into_iter().flatten();
    let replicas: BTreeMap<_, _> =
        layouts.flat_map(|layout| layout.replicas_of(copy.partition)).map(|replica| (replica.id, replica)).collect();
    for (_, replica) in replicas.into_iter().filter(|(id, _)| *id != node.store.id()) {
        let client = node.client(replica);
        // `head` confirms that the copy is durable, and reading it confirms that it is intact.
        if client.head(&copy.key).await.is_ok()
            && timeout(READ_TIMEOUT, read_whole(&client, &copy.key)).await == Ok(true)
        {
            return true;
        }
    }
    false
}

/// Returns true if a node delivers the complete blob with the declared hash.
async fn read_whole(replica: &NodeClient, key: &BlobKey) -> bool {
    let Ok(read) = replica.get(key, None).await else { return false };
    let (declared, mut hasher) = (read.hash, Box::<blake3::Hasher>::default());
    let mut content = pin!(read.into_stream());
    while let Some(chunk) = content.next().await {
        let Ok(chunk) = chunk else { return false };
        hasher.update(&chunk);
    }
    declared == hasher.finalize().into()
}
