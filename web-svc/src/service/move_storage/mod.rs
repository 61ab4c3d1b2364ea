//! `web-svc move-storage`: moves the blobs of an installation from nodes to S3, or back.
//!
//! Blobs never change, so copying is safe while the service runs, and can be repeated. The last pass needs a stopped
//! service: it copies the rest, and one commit then names the new storage. The former storage stays complete until the
//! operator asks to delete it.
#![expect(clippy::result_large_err, reason = "the command fails at most once")]

mod move_error;
mod move_note;
mod move_report;
mod node_side;
mod passes;

use std::{fs::File, time::Duration};

use tokio::time::{Instant, sleep};
use triton_client::Caller;
use triton_cluster::in_s3::{BucketRecord, StorageRecord, ownership};
use triton_metadata::{
    journal::{Change, Expect},
    store::Stored,
};
use triton_records::RecordKey;
use triton_ring::bucket::Bucket;
use uuid::Uuid;

use self::{
    move_note::{Kind, MoveNote},
    move_report::MoveReport,
    node_side::NodeSide,
    passes::{Passes, Side},
};
use crate::{
    config::{Config, MoveArgs, Storage},
    service::{
        StartError, description, dirs,
        open_metadata::Metadata,
        open_storage::{open_bucket, start_node, with_originals_class},
    },
};

pub use self::move_error::MoveError;

/// The time between two looks for other processes during the last pass.
const PROCESSES_INTERVAL: Duration = Duration::from_millis(200);
/// The longest wait for the first list of them.
const PROCESSES_TIMEOUT: Duration = Duration::from_secs(30);

/// Moves the installation, and returns a text for the operator.
pub async fn move_storage(config: &Config, args: &MoveArgs) -> Result<String, MoveError> {
    let (address, nodes, target) = match (&config.storage, &args.to) {
        (Storage::Embedded | Storage::Nodes(_), Storage::S3(address)) => (address, &config.storage, Kind::Bucket),
        (Storage::S3(address), Storage::Embedded | Storage::Nodes(_)) => (address, &args.to, Kind::Nodes),
        _ => return Err(MoveError::SameKind),
    };
    dirs::make_dir(&config.data_dir)?;
    dirs::check_user(&config.data_dir)?;
    let lock = lock(config, args)?;
    let mut bucket = open_bucket(config, address).await?;
    if matches!(args.to, Storage::S3(_)) {
        bucket = with_originals_class(config, bucket).await?;
    }
    let secret = config.secret.load().map_err(StartError::from)?;
    let caller = Caller::untraced(secret.clone()).map_err(StartError::from)?;
    let is_embedded_source = *nodes == Storage::Embedded && target == Kind::Bucket;
    let (node, urls) = if is_embedded_source && lock.is_none() {
        // The running service has this node.
        (None, format!("http://{}", config.node_listen).parse().into_iter().collect())
    } else {
        start_node(config, nodes, secret).await?
    };
    let moved = async {
        let nodes = NodeSide::ask(caller, urls).await?;
        Box::pin(Move { config, args, target, bucket, nodes }.run()).await
    };
    let moved = moved.await;
    if let Some(node) = node {
        node.stop().await;
    }
    let report = moved?;
    if report.is_source_deleted && is_embedded_source {
        // Its tombstones would refuse a move back.
        let dir = config.node(None).dir;
        storage_svc::erase(&dir).map_err(|source| MoveError::NodeDirectory { dir, source })?;
    }
    if args.json { Ok(format!("{}\n", serde_json::json!(report))) } else { Ok(report.to_string()) }
}

/// `None` if the service runs in the data directory.
fn lock(config: &Config, args: &MoveArgs) -> Result<Option<File>, MoveError> {
    match dirs::lock(&config.data_dir) {
        Err(StartError::InUse { .. }) if args.copy_only => Ok(None),
        Err(StartError::InUse { .. }) => Err(MoveError::Running),
        locked => Ok(Some(locked?)),
    }
}

struct Move<'a> {
    config: &'a Config,
    args: &'a MoveArgs,
    target: Kind,
    bucket: Bucket,
    nodes: NodeSide,
}

impl Move<'_> {
    async fn run(mut self) -> Result<MoveReport, MoveError> {
        let mut report = MoveReport::new(&self.config.storage, &self.args.to);
        if self.args.copy_only {
            if self.note().await?.is_some_and(|note| note.in_use == self.target) {
                return Err(MoveError::AlreadyMoved);
            }
            self.prepare_target().await?;
            self.passes()?.copy(&mut report).await?;
            return Ok(report);
        }
        let process = Uuid::now_v7();
        let metadata = Metadata::open(self.config, process, description(self.config, process)).await?;
        let finished = self.finish(&metadata, &mut report).await;
        metadata.close().await;
        finished.map(|()| report)
    }

    async fn finish(&mut self, metadata: &Metadata, report: &mut MoveReport) -> Result<(), MoveError> {
        let Stored { value: record, revision } =
            StorageRecord::read(&metadata.store).await?.ok_or(MoveError::NoInstallation)?;
        let in_use = match record {
            StorageRecord::Nodes(layout) => self.nodes.use_layout(*layout).map(|()| Kind::Nodes)?,
            StorageRecord::Bucket(_) => {
                ownership::check(&*metadata.journal, &metadata.store, &self.bucket).await?;
                Kind::Bucket
            }
        };
        // With such metadata, the deletions of the former storage would be applied to the present one.
        if self.note().await?.is_some_and(|note| note.in_use != in_use && !note.is_switching) {
            return Err(MoveError::OlderMetadata);
        }
        if in_use != self.target {
            know_processes(metadata).await?;
            let last_pass = async {
                self.prepare_target().await?;
                self.passes()?.copy(report).await
            };
            // Cancel safe: the copies can be repeated.
            tokio::select! {
                biased;
                () = other_process(metadata) => return Err(MoveError::Running),
                copied = last_pass => copied?,
            }
            if let Some(note) = self.note().await? {
                MoveNote { is_switching: true, ..note }.write(&self.bucket).await?;
            }
            self.switch(metadata, Expect::At(revision)).await?;
        }
        report.is_switched = true;
        let note = self.note().await?;
        match note {
            Some(note) => {
                let note = MoveNote { in_use: self.target, is_switching: false, ..note };
                note.write(&self.bucket).await?;
                if self.args.delete_source {
                    self.delete_source(metadata, note, report).await?;
                }
            }
            None if self.args.delete_source => return Err(MoveError::NotTheSource(self.config.storage.to_string())),
            None => {}
        }
        Ok(())
    }

    /// The note of the last move, if it concerns these nodes.
    async fn note(&self) -> Result<Option<MoveNote>, MoveError> {
        Ok(MoveNote::read(&self.bucket).await?.filter(|note| self.nodes.has_any(&note.nodes)))
    }

    /// Makes sure that the target is unused or belongs to this move, and marks it.
    async fn prepare_target(&mut self) -> Result<(), MoveError> {
        let known = self.note().await?;
        let taken = || MoveError::TargetInUse(self.args.to.to_string());
        let marker = move_note::marker(&self.bucket).await?;
        match self.target {
            Kind::Bucket => {
                let nodes = self.nodes.ids()?;
                if known.is_none() && !self.bucket.is_empty().await? {
                    return Err(taken());
                }
                MoveNote::new(nodes, Kind::Nodes).write(&self.bucket).await?;
                if marker.is_none() {
                    move_note::write_first_marker(&self.bucket).await?;
                }
            }
            Kind::Nodes => {
                marker.ok_or_else(|| MoveError::Unused(self.config.storage.to_string()))?;
                if self.nodes.ids().is_err() {
                    self.nodes.create_layout(&self.config.cluster()).await?;
                } else if known.is_none_or(|note| note.has_emptied_nodes) {
                    return Err(taken());
                }
                MoveNote::new(self.nodes.ids()?, Kind::Bucket).write(&self.bucket).await?;
                self.nodes.announce().await?;
            }
        }
        Ok(())
    }

    async fn switch(&self, metadata: &Metadata, unchanged: Expect) -> Result<(), MoveError> {
        let record = match self.target {
            Kind::Nodes => StorageRecord::Nodes(Box::new(self.nodes.layout()?.clone())),
            Kind::Bucket => {
                let address = self.bucket.address().to_string();
                let marker =
                    move_note::marker(&self.bucket).await?.ok_or_else(|| MoveError::Unused(address.clone()))?;
                StorageRecord::Bucket(BucketRecord {
                    owner: marker.owner,
                    ..BucketRecord::new(address, marker.serial + 1)
                })
            }
        };
        let obsolete =
            [RecordKey::staged_layout(), RecordKey::migration(), RecordKey::replacements(), RecordKey::bucket_usage()];
        let change = Change::new().put(RecordKey::layout(), unchanged, &record)?;
        metadata
            .journal
            .commit(obsolete.into_iter().fold(change, |all, key| all.delete(key, Expect::Anything)))
            .await?;
        // A recovery refuses a copy of the catalog that names the former storage.
        if let Some(copies) = &metadata.copies
            && let Err(error) = copies.copy_now().await
        {
            tracing::warn!(cause = triton_http::error_chain(&error), "cannot copy the catalog after the move");
        }
        Ok(())
    }

    async fn delete_source(
        &self,
        metadata: &Metadata,
        note: MoveNote,
        report: &mut MoveReport,
    ) -> Result<(), MoveError> {
        let passes = self.passes()?;
        passes.verify(&triton_cluster::needed_blobs(&metadata.store).await?, report).await?;
        if self.target == Kind::Bucket {
            MoveNote { has_emptied_nodes: true, ..note }.write(&self.bucket).await?;
        }
        passes.delete_source(report).await?;
        if self.target == Kind::Nodes {
            move_note::delete_notes(&self.bucket).await?;
        }
        report.is_source_deleted = true;
        Ok(())
    }

    fn passes(&self) -> Result<Passes<'_>, MoveError> {
        let (bucket, nodes) = (Side::bucket(&self.bucket), Side::nodes(&self.nodes)?);
        let (source, target) = if self.target == Kind::Bucket { (nodes, bucket) } else { (bucket, nodes) };
        Ok(Passes { source, target, skips_damaged: self.args.skip_damaged })
    }
}

/// Waits until the list of processes has arrived. Before that, it is empty.
async fn know_processes(metadata: &Metadata) -> Result<(), MoveError> {
    let until = Instant::now() + PROCESSES_TIMEOUT;
    while metadata.membership.processes().is_empty() {
        if Instant::now() >= until {
            return Err(MoveError::NoEtcd);
        }
        sleep(PROCESSES_INTERVAL).await;
    }
    Ok(())
}

/// Returns when a web service or a worker runs. It could write blobs that the last pass misses.
async fn other_process(metadata: &Metadata) {
    let own = metadata.membership.own_id();
    while metadata.membership.processes().iter().all(|process| process.id == own) {
        sleep(PROCESSES_INTERVAL).await;
    }
}
