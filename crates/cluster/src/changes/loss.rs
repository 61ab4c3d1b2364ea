//! Finds the content that is lost when nodes with the only copies are marked down.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::{FutureExt as _, StreamExt, TryStreamExt as _, stream};
use triton_api::{
    BlobKey, NodeId, Page, PartitionId, VideoId,
    rest::{
        backup::BackupFile,
        health::VideoName,
        layout::{Layout, LayoutNode, LayoutRecord, NodeState},
        rebalance::{LossQuery, LostBlob},
    },
};
use triton_client::NodeClient;
use triton_placement::partition_of;
use triton_records::{BlobSet, VideoRecord};

use super::staged::{StagedLayout, StagedNode};
use crate::{
    Cluster, error::ClusterError, migration::fence::is_marked_down, repair::digest_comparison::DigestComparison,
};

/// The default and the maximum number of entries per page.
const PAGE_ENTRIES: u16 = 100;
const PAGE_ENTRIES_MAX: u16 = 1000;
/// The number of videos that one page examines. So a page may be short or empty without being the last.
const PAGE_VIDEOS_MAX: u32 = 200;
/// The number of blobs that are requested at once.
const REQUESTS_IN_FLIGHT: usize = 8;

/// The nodes that a change marks down or removes.
pub(crate) fn nodes_marked_down(record: &LayoutRecord, next: &Layout) -> BTreeSet<NodeId> {
    let leaves = |node: &&LayoutNode| next.node(node.id).is_none_or(|next| next.state == NodeState::Down);
    record.nodes().into_iter().filter(leaves).map(|node| node.id).collect()
}

/// The partitions whose replicas are all marked down by a change, unless all of these report that they have no blobs.
/// If all of them were marked down before, the loss was accepted then, and is not reported again.
///
/// During a migration, this applies to the replicas of each epoch: those of the next one may have the only copies of
/// recent writes.
pub(crate) fn lost_partitions(
    record: &LayoutRecord,
    next: &Layout,
    comparison: &DigestComparison,
) -> BTreeSet<PartitionId> {
    let marked_down = nodes_marked_down(record, next);
    let is_empty = |id: &NodeId, partition| {
        comparison.can_list(*id, partition) && comparison.digest(*id, partition).is_none_or(|digest| digest.blobs == 0)
    };
    let loses = |layout: &Layout, partition| {
        let replicas: Vec<NodeId> = layout.replicas_of(partition).map(|node| node.id).collect();
        replicas.iter().all(|id| marked_down.contains(id))
            && !replicas.iter().all(|id| is_marked_down(record, *id))
            && !replicas.iter().all(|id| is_empty(id, partition))
    };
    let is_lost = |partition: &PartitionId| {
        loses(&record.current, *partition) || record.next.as_ref().is_some_and(|layout| loses(layout, *partition))
    };
    next.partitions().filter(is_lost).collect()
}

/// The content that no node has after a change.
#[derive(Debug, Default)]
pub(crate) struct Loss {
    pub(crate) partitions: BTreeSet<PartitionId>,
    /// Some of the videos that it belongs to.
    pub(crate) videos: Vec<VideoName>,
}

/// The input of a search for lost blobs.
struct Search {
    record: LayoutRecord,
    lost: BTreeSet<PartitionId>,
    /// Remaining nodes that have content of a lost partition, such as fallback replicas.
    remaining: BTreeMap<PartitionId, Vec<NodeId>>,
}

/// The start of a page: a video, and the number of its blobs that earlier pages examined.
struct PageStart {
    video: String,
    blobs: usize,
}

impl PageStart {
    fn parse(cursor: &str) -> Result<Self, ClusterError> {
        let start = cursor.split_once(':').and_then(|(video, blobs)| {
            let video: VideoId = video.parse().ok()?;
            Some(Self { video: video.to_string(), blobs: blobs.parse().ok()? })
        });
        start.ok_or_else(|| ClusterError::Invalid(format!("`{cursor}` is not a cursor of this list.")))
    }
}

impl Cluster {
    /// The content that a change would lose: whole partitions, or the blobs that the remaining nodes lack.
    pub(crate) async fn find_loss(
        &self,
        record: &LayoutRecord,
        next: &Layout,
        comparison: &DigestComparison,
    ) -> Result<Loss, ClusterError> {
        let leaving = nodes_marked_down(record, next);
        let mut loss = Loss { partitions: lost_partitions(record, next, comparison), videos: Vec::new() };
        loss.partitions.extend(self.partitions_with_sole_copies(record, &leaving, comparison).boxed().await);
        let goes_now = |id: &NodeId| !is_marked_down(record, *id) || next.node(*id).is_none();
        // A dead node cannot tell what it has, so only the records can.
        if !loss.partitions.is_empty() || leaving.iter().any(|id| goes_now(id) && !comparison.lists_all(*id)) {
            self.add_lacking_blobs(&mut loss, record, &leaving, comparison).boxed().await?;
        }
        Ok(loss)
    }

    /// Adds the blobs that the records need, and that no remaining node has.
    async fn add_lacking_blobs(
        &self,
        loss: &mut Loss,
        record: &LayoutRecord,
        leaving: &BTreeSet<NodeId>,
        comparison: &DigestComparison,
    ) -> Result<(), ClusterError> {
        let stored = self.blobs_on_nodes(record, comparison, leaving).await;
        let remaining: Vec<NodeId> = comparison.nodes().filter(|id| !leaving.contains(id)).collect();
        let mut videos = self.records.store().all_videos();
        while let Some(video) = videos.try_next().await? {
            let mut needs_name = loss.videos.len() < VideoName::LISTED_MAX;
            for key in self.blob_keys(&video).await?.into_iter().filter(|key| !stored.contains(key)) {
                let is_news = needs_name || !loss.partitions.contains(&partition_of(&key));
                // The blob may be newer than the list.
                if is_news && !self.is_on_any(record, &remaining, &key).await {
                    loss.partitions.insert(partition_of(&key));
                    if std::mem::take(&mut needs_name) {
                        loss.videos.push(VideoName { id: video.id, title: video.title.clone() });
                    }
                }
            }
        }
        Ok(())
    }

    /// The blobs that metadata refers to and that no node has after the staged changes are applied, in the order of
    /// their videos.
    pub async fn losses(&self, query: &LossQuery) -> Result<Page<LostBlob>, ClusterError> {
        let start = query.cursor.as_deref().map(PageStart::parse).transpose()?;
        let limit = usize::from(query.limit.unwrap_or(PAGE_ENTRIES).clamp(1, PAGE_ENTRIES_MAX));
        let search = self.search(query.give_up).await?;
        if search.lost.is_empty() {
            return Ok(Page { items: Vec::new(), next_cursor: None });
        }
        let from = start.as_ref().map_or("", |start| start.video.as_str());
        let videos = self.records.videos_from(from, PAGE_VIDEOS_MAX + 1).await?;
        let mut items = Vec::new();
        for (number, video) in videos.iter().enumerate() {
            if number == usize::try_from(PAGE_VIDEOS_MAX).unwrap_or(usize::MAX) {
                return Ok(Page { items, next_cursor: Some(format!("{}:0", video.id)) });
            }
            let id = video.id.to_string();
            let skipped = start.as_ref().filter(|start| start.video == id).map_or(0, |start| start.blobs);
            let keys = self.blob_keys(video).await?;
            let mut found = self.lost_keys(&search, keys.into_iter().enumerate().skip(skipped));
            while let Some((position, key)) = found.next().await {
                if items.len() == limit {
                    return Ok(Page { items, next_cursor: Some(format!("{id}:{position}")) });
                }
                items.push(LostBlob { key, video_id: video.id });
            }
        }
        Ok(Page { items, next_cursor: None })
    }

    async fn search(&self, give_up: Option<NodeId>) -> Result<Search, ClusterError> {
        let state = self.records.state().await?;
        let record = state.layout.value.clone();
        let mut staged: StagedLayout = state.staged();
        if let Some(id) = give_up {
            let node = record.write_layout().node(id).ok_or(ClusterError::UnknownNode(id))?;
            let node = LayoutNode { state: NodeState::Down, ..node.clone() };
            staged = staged.with(record.write_layout(), StagedNode::new(node, true));
        }
        // Only the states of the nodes matter here, so the table of the next layout is not computed.
        let next = Layout { nodes: staged.node_list(record.write_layout()), ..record.write_layout().clone() };
        let comparison = self.compare_digests(&record).await;
        let lost = self.find_loss(&record, &next, &comparison).await?.partitions;
        let marked_down = nodes_marked_down(&record, &next);
        let others =
            |partition| comparison.nodes_with_blobs(partition).filter(|id| !marked_down.contains(id)).collect();
        let remaining = lost.iter().map(|partition| (*partition, others(*partition))).collect();
        Ok(Search { record, lost, remaining })
    }

    /// The keys of all blobs that a video owns.
    async fn blob_keys(&self, video: &VideoRecord) -> Result<Vec<BlobKey>, ClusterError> {
        let is_stored = |set: &BlobSet| video.check_received().is_ok() && !matches!(set, BlobSet::Note(_));
        let sets: Vec<BlobSet> = video.blobs().into_iter().filter(is_stored).collect();
        Ok(self.records.store().needed_files(video, sets).await?.iter().flat_map(BackupFile::blobs).collect())
    }

    /// The keys that no remaining node has.
    fn lost_keys<'a>(
        &'a self,
        search: &'a Search,
        keys: impl Iterator<Item = (usize, BlobKey)> + Send + 'a,
    ) -> stream::BoxStream<'a, (usize, BlobKey)> {
        let candidates = keys.filter(|(_, key)| search.lost.contains(&partition_of(key)));
        let checks = candidates.map(move |(position, key)| async move {
            let remaining = search.remaining.get(&partition_of(&key)).map_or_default(Vec::as_slice);
            let is_lost = !self.is_on_any(&search.record, remaining, &key).await;
            is_lost.then_some((position, key))
        });
        stream::iter(checks).buffered(REQUESTS_IN_FLIGHT).filter_map(std::future::ready).boxed()
    }

    async fn is_on_any(&self, record: &LayoutRecord, nodes: &[NodeId], key: &BlobKey) -> bool {
        for node in nodes.iter().filter_map(|id| record.node(*id)) {
            let client = NodeClient::of(&self.inner.caller, node);
            if client.head(key).await.is_ok() {
                return true;
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use triton_api::{BlobHash, rest::storage::PartitionDigest};

    use super::*;
    use crate::sample::{layout_of, node};

    fn without(layout: &Layout, n: u16) -> Layout {
        let mut nodes = layout.nodes.clone();
        for removed in nodes.iter_mut().filter(|other| other.id == node(n).id) {
            removed.state = NodeState::Down;
        }
        triton_placement::build::change(layout, nodes, layout.replicas).unwrap()
    }

    #[test]
    fn with_one_replica_everything_of_a_dead_node_is_lost() {
        let current = layout_of(3, 1);
        let next = without(&current, 2);
        let record = LayoutRecord::settled(current.clone());
        let lost = lost_partitions(&record, &next, &DigestComparison::default());
        assert_eq!(lost.len(), current.partitions_of(node(2).id));
        assert_eq!(nodes_marked_down(&record, &next), BTreeSet::from([node(2).id]));
        let accepted = LayoutRecord::migrating(current, next.clone());
        assert_eq!(lost_partitions(&accepted, &next, &DigestComparison::default()), BTreeSet::new());
    }

    #[test]
    fn accepted_losses_are_not_reported_with_those_of_another_node() {
        let current = layout_of(4, 1);
        let accepted = without(&current, 2);
        let next = without(&accepted, 3);
        let on_node_3 = accepted.partitions_of(node(3).id);
        let lost = lost_partitions(&LayoutRecord::migrating(current, accepted), &next, &DigestComparison::default());
        assert_eq!(lost.len(), on_node_3);
    }

    #[test]
    fn recent_writes_are_lost_with_the_new_node_that_has_the_only_copies() {
        let current = layout_of(3, 1);
        let next = triton_placement::build::change(&current, (1..=4).map(node).collect(), 1).unwrap();
        let (written, changed) = (next.partitions_of(node(4).id), without(&next, 4));
        let lost = lost_partitions(&LayoutRecord::migrating(current, next), &changed, &DigestComparison::default());
        assert_eq!(lost.len(), written);
    }

    #[test]
    fn with_more_replicas_nothing_is_lost() {
        let record = LayoutRecord::settled(layout_of(4, 3));
        let next = without(&record.current, 2);
        assert_eq!(lost_partitions(&record, &next, &DigestComparison::default()), BTreeSet::new());
    }

    #[test]
    fn empty_node_loses_nothing() {
        let current = layout_of(2, 1);
        let next = without(&current, 1);
        let record = LayoutRecord::settled(current.clone());
        let mut comparison = DigestComparison::default();
        comparison.add(node(1).id, Vec::new());
        assert_eq!(lost_partitions(&record, &next, &comparison), BTreeSet::new());
        let is_on_node = |p: &PartitionId| current.replicas_of(*p).any(|replica| replica.id == node(1).id);
        let partition = current.partitions().find(is_on_node).unwrap();
        let digest = BlobHash::of(b"");
        comparison.add(
            node(1).id,
            vec![PartitionDigest { partition, blobs: 1, bytes: 1, tombstones: 0, digest, unreadable: false }],
        );
        assert_eq!(lost_partitions(&record, &next, &comparison), BTreeSet::from([partition]));
    }
}
