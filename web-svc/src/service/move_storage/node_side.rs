//! The storage nodes of a move: their layout, their client, and the list of their blobs.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use futures_util::{StreamExt as _, TryStreamExt as _, stream, stream::BoxStream};
use tokio::sync::watch;
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::{
    BlobKey, NodeId, NodeUrl, PartitionId,
    rest::layout::{LayoutRecord, NodeState},
};
use triton_client::{Caller, ClientError, NodeClient};
use triton_cluster::{ClusterSettings, nodes::first_layout};
use triton_ring::{Ring, RingLimits};

use super::{MoveError, passes::Entry};

pub(super) struct NodeSide {
    caller: Caller,
    /// The nodes that the operator has named. The layout may have other addresses for them, and further nodes.
    named: BTreeMap<NodeId, NodeUrl>,
    /// `None` for unused nodes.
    layout: Option<LayoutRecord>,
}

impl NodeSide {
    /// Asks the nodes for the newest layout that they know.
    pub(super) async fn ask(caller: Caller, urls: Vec<NodeUrl>) -> Result<Self, MoveError> {
        let (mut named, mut layouts) = (BTreeMap::new(), Vec::new());
        for url in urls {
            let client = NodeClient::preferring_tls(&caller, &url).await.map_err(failed(&url))?;
            layouts.extend(client.layout().await.map_err(failed(&url))?);
            named.insert(client.info().await.map_err(failed(&url))?.id, url);
        }
        Ok(Self { caller, named, layout: layouts.into_iter().max_by_key(LayoutRecord::rank) })
    }

    /// Prefers the layout of the metadata, which the named nodes must be a part of.
    pub(super) fn use_layout(&mut self, layout: LayoutRecord) -> Result<(), MoveError> {
        if self.named.keys().all(|id| layout.node(*id).is_none()) {
            return Err(MoveError::OtherNodes);
        }
        self.layout = Some(layout);
        Ok(())
    }

    pub(super) async fn create_layout(&mut self, settings: &ClusterSettings) -> Result<(), MoveError> {
        let urls: Vec<NodeUrl> = self.named.values().cloned().collect();
        self.layout = Some(first_layout::first_record(&self.caller, settings, &urls).await?);
        Ok(())
    }

    /// Sends the layout to the nodes, because they refuse writes without it.
    pub(super) async fn announce(&self) -> Result<(), MoveError> {
        for (url, client) in self.clients()? {
            client.put_layout(self.layout()?).await.map_err(failed(&url))?;
        }
        Ok(())
    }

    pub(super) fn layout(&self) -> Result<&LayoutRecord, MoveError> {
        let names = || self.named.values().map(NodeUrl::as_str).collect::<Vec<_>>().join(",");
        self.layout.as_ref().ok_or_else(|| MoveError::Unused(names()))
    }

    pub(super) fn ids(&self) -> Result<BTreeSet<NodeId>, MoveError> {
        Ok(self.layout()?.nodes().iter().map(|node| node.id).collect())
    }

    pub(super) fn has_any(&self, ids: &BTreeSet<NodeId>) -> bool {
        self.ids().is_ok_and(|own| !own.is_disjoint(ids))
    }

    pub(super) fn ring(&self) -> Result<Ring, MoveError> {
        let mut layout = self.layout()?.clone();
        if layout.next.is_some() {
            return Err(MoveError::Rebalancing);
        }
        for node in &mut layout.current.nodes {
            node.url = self.named.get(&node.id).unwrap_or(&node.url).clone();
        }
        let (_, layout) = watch::channel(Arc::new(layout));
        Ok(Ring::new(self.caller.clone(), layout, RingLimits::default(), TaskTracker::new(), CancellationToken::new()))
    }

    /// Each key once. All nodes must answer, except those that are marked down.
    pub(super) fn entries(&self) -> BoxStream<'_, Result<Entry, MoveError>> {
        let partitions = stream::once(self.partitions()).map_ok(|all| stream::iter(all).map(Ok)).try_flatten();
        let entries = partitions.and_then(|partition| self.entries_of(partition));
        entries.map_ok(|entries| stream::iter(entries).map(Ok)).try_flatten().boxed()
    }

    async fn partitions(&self) -> Result<BTreeSet<PartitionId>, MoveError> {
        let mut partitions = BTreeSet::new();
        for (url, client) in self.clients()? {
            let digests = client.partitions().await.map_err(failed(&url))?.into_iter();
            partitions.extend(digests.filter(|d| d.blobs > 0 || d.unreadable).map(|digest| digest.partition));
            let tombstones = client.tombstone_digests().await.map_err(failed(&url))?;
            partitions.extend(tombstones.into_iter().map(|digest| digest.partition));
        }
        Ok(partitions)
    }

    async fn entries_of(&self, partition: PartitionId) -> Result<Vec<Entry>, MoveError> {
        // The length, the number of copies, and if any node has a tombstone.
        let mut found: BTreeMap<BlobKey, (u64, usize, bool)> = BTreeMap::new();
        for (url, client) in self.clients()? {
            let mut cursor = None::<String>;
            loop {
                let page = client.inventory(partition, cursor.as_deref()).await.map_err(failed(&url))?;
                for item in page.items {
                    let (len_bytes, copies, is_deleted) = found.entry(item.key).or_default();
                    (*len_bytes, *copies, *is_deleted) = (item.len_bytes, *copies + 1, *is_deleted || item.deleted);
                }
                // A cursor that does not grow would cause an endless loop.
                if page.next_cursor <= cursor {
                    break;
                }
                cursor = page.next_cursor;
            }
        }
        let quorum = self.layout()?.current.replicas_of(partition).count() / 2 + 1;
        let entry =
            |(key, (len_bytes, copies, is_deleted))| Entry { key, len_bytes, is_deleted, is_durable: copies >= quorum };
        Ok(found.into_iter().map(entry).collect())
    }

    fn clients(&self) -> Result<Vec<(NodeUrl, NodeClient)>, MoveError> {
        let nodes = self.layout()?.nodes().into_iter().filter(|node| node.state != NodeState::Down);
        let urls = nodes.map(|node| (self.named.get(&node.id).unwrap_or(&node.url), node.tls));
        Ok(urls
            .map(|(url, tls)| (url.clone(), NodeClient::new(self.caller.clone(), url.clone()).with_tls(tls)))
            .collect())
    }
}

fn failed(url: &NodeUrl) -> impl FnOnce(ClientError) -> MoveError {
    move |source| MoveError::Node { url: url.clone(), source: Box::new(source) }
}
