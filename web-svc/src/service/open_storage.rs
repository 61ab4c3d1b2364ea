//! Opens the storage that `--storage` names: the embedded node, other nodes, or a prefix in S3.

use std::{sync::Arc, time::Duration};

use tokio::time::{Instant, sleep};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::{NodeUrl, rest::backup::disk_id, secret::ClusterSecret};
use triton_client::Caller;
use triton_cluster::{
    Cluster,
    in_s3::{StorageRecord, ownership},
};
use triton_http::monitoring::trace;
use triton_metadata::store::{Store, Stored, wait_for_change};
use triton_records::RecordKey;
use triton_ring::{Ring, RingLimits, bucket::Bucket};
use triton_s3::S3Address;
use uuid::Uuid;

use super::{
    StartError, description, dirs,
    open_metadata::Metadata,
    recover::at_start::{self, Source},
};
use crate::{
    base::watermark::Gate,
    config::{Config, Role, Storage},
};

/// The pause between two checks of a worker for the record of the storage.
const RECORD_PAUSE: Duration = Duration::from_millis(100);

/// The embedded storage node.
pub(crate) struct Node {
    running: storage_svc::Running,
    stop: CancellationToken,
}

impl Node {
    pub(crate) async fn stop(self) {
        self.stop.cancel();
        self.running.stopped().await;
    }
}

/// Starts the client of the storage and its cluster, and the embedded node if there is one.
pub(super) async fn open(
    config: &Config,
    metadata: &Metadata,
    secret: Option<ClusterSecret>,
    gate: &Gate,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> Result<(Ring, Cluster, Option<Node>), StartError> {
    let caller = Caller::new(secret.clone(), trace::outgoing)?;
    let Metadata { journal, store, membership, .. } = metadata;
    if let Some(address) = bucket_address(config, metadata).await? {
        let mut bucket = open_bucket(config, &address).await?;
        // Workers write no originals.
        if config.role != Some(Role::Worker) {
            bucket = with_originals_class(config, bucket).await?;
        }
        let (journal, store, membership) = (Arc::clone(journal), store.clone(), membership.clone());
        let cluster =
            Cluster::start_in_bucket(journal, store, caller, config.cluster(), membership, bucket.clone()).await?;
        at_start::is_older(metadata, &cluster, gate).await?;
        at_start::recover_if_needed(metadata, Source::Bucket(&bucket)).await?;
        return Ok((Ring::in_bucket(bucket), cluster, None));
    }
    // This is no error, because the service shares its settings with a move to S3.
    if config.s3.originals_storage_class.is_some() {
        tracing::warn!("--originals-storage-class has no effect, because the videos are not in S3");
    }
    let (node, urls) = start_node(config, &config.storage, secret).await?;
    // A recovery can bring a newer layout, so the cluster starts again after it.
    let cluster = loop {
        at_start::recover_if_needed(metadata, Source::Nodes(&caller, &urls)).await?;
        let (journal, store, membership) = (Arc::clone(journal), store.clone(), membership.clone());
        let cluster = Cluster::start(journal, store, caller.clone(), config.cluster(), membership, &urls).await?;
        if !at_start::is_older(metadata, &cluster, gate).await? {
            break cluster;
        }
    };
    let degraded_file = Some(config.data_dir.join("degraded.json"));
    let limits = RingLimits { degraded_file, zone: config.zone.clone(), ..RingLimits::default() };
    Ok((Ring::new(caller, cluster.layout(), limits, tasks.clone(), stop.clone()), cluster, node))
}

/// The id of the file system of the embedded node, which must have started.
pub(super) fn video_disk(config: &Config) -> Option<String> {
    disk_id(&config.node(None).dir).filter(|_| matches!(config.storage, Storage::Embedded))
}

/// The prefix to use, or `None` for nodes. A worker needs no `--storage`: it waits for the metadata to tell.
async fn bucket_address(config: &Config, metadata: &Metadata) -> Result<Option<S3Address>, StartError> {
    if let Storage::S3(address) = &config.storage {
        return Ok(Some(address.clone()));
    }
    let (is_worker, until) = (config.role == Some(Role::Worker), Instant::now() + config.cluster().bootstrap_timeout);
    loop {
        match StorageRecord::read(&metadata.store).await?.map(|stored| stored.value) {
            Some(StorageRecord::Bucket(record)) => {
                let address = record.bucket.parse().ok().filter(|_| is_worker);
                return address.map(Some).ok_or(StartError::InBucket(record.bucket));
            }
            None if is_worker && Instant::now() < until => sleep(RECORD_PAUSE).await,
            None if is_worker => return Err(triton_cluster::StartError::NoNodes.into()),
            _ => return Ok(None),
        }
    }
}

/// Returns when the metadata says that the blobs are in S3. A process on nodes must then end at once, because nobody would
/// find what it writes. This happens if it was frozen or without etcd during a move.
pub(super) async fn moved_to_bucket(store: &Store) -> StartError {
    let (mut changes, key) = (store.subscribe(), RecordKey::layout());
    loop {
        if let Ok(Some(Stored { value: StorageRecord::Bucket(record), .. })) = StorageRecord::read(store).await {
            return StartError::InBucket(record.bucket);
        }
        wait_for_change(&mut changes, |changed| *changed == key).await;
    }
}

pub(crate) async fn open_bucket(config: &Config, address: &S3Address) -> Result<Bucket, StartError> {
    Ok(Box::pin(Bucket::open(config.s3.settings(), address)).await?.with_clock(config.clock.clone()))
}

/// Applies `--originals-storage-class`, if it is set.
pub(crate) async fn with_originals_class(config: &Config, bucket: Bucket) -> Result<Bucket, StartError> {
    let Some(class) = config.s3.originals_storage_class.clone() else { return Ok(bucket) };
    Ok(Box::pin(bucket.with_originals_class(class)).await?)
}

/// Returns the addresses of the nodes in `storage`, and starts the embedded one if it is meant.
pub(crate) async fn start_node(
    config: &Config,
    storage: &Storage,
    secret: Option<ClusterSecret>,
) -> Result<(Option<Node>, Vec<NodeUrl>), StartError> {
    match storage {
        _ if config.role == Some(Role::Worker) => Ok((None, Vec::new())),
        Storage::S3(_) => Ok((None, Vec::new())),
        Storage::Nodes(urls) => Ok((None, urls.clone())),
        Storage::Embedded => {
            let stop = CancellationToken::new();
            let running = storage_svc::serve(config.node(secret), stop.clone()).await?;
            let url: Result<NodeUrl, _> = format!("http://{}", running.address()).parse();
            Ok((Some(Node { running, stop }), url.into_iter().collect()))
        }
    }
}

/// `web-svc take-over`: makes this installation the owner of its prefix, and returns a text for the operator.
pub(super) async fn take_over(config: &Config, accepts_empty_metadata: bool) -> Result<String, StartError> {
    let Storage::S3(address) = &config.storage else { return Err(StartError::TakeOverWithoutS3) };
    dirs::make_dir(&config.data_dir)?;
    dirs::check_user(&config.data_dir)?;
    let _lock = dirs::lock(&config.data_dir)?;
    let bucket = open_bucket(config, address).await?;
    let process = Uuid::now_v7();
    let metadata = Metadata::open(config, process, description(config, process)).await?;
    let taken = ownership::take_over(&*metadata.journal, &metadata.store, &bucket, accepts_empty_metadata).await;
    metadata.close().await;
    Ok(format!(
        "{address} {} to this installation. You can start web-svc now.\n",
        if taken? { "now belongs" } else { "already belongs" }
    ))
}
