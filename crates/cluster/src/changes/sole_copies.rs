//! Looks for blobs that only the leaving nodes have. Digests cannot prove that there are none, so the nodes list them.

use std::{collections::BTreeSet, future::ready};

use futures_util::{StreamExt as _, stream};
use tokio::time::sleep;
use triton_api::{BlobKey, NodeId, PartitionId, rest::layout::LayoutRecord};
use triton_client::NodeClient;

use crate::{Cluster, nodes::survey::WRITE_TIME, repair::digest_comparison::DigestComparison};

const PARTITIONS_IN_FLIGHT: usize = 8;
/// So many sole copies in one partition are not writes in progress.
const REMEMBERED_KEYS_MAX: usize = 32;

/// The content of a partition on a node's disk.
#[derive(Debug)]
pub(crate) struct Listing<K> {
    pub(crate) blobs: BTreeSet<K>,
    pub(crate) deleted: BTreeSet<K>,
}

/// The nodes to ask about one partition.
#[derive(Debug)]
pub(crate) struct Search {
    pub(crate) partition: PartitionId,
    leaving: Vec<NodeId>,
    /// The leaving nodes that have reported the partition as unreadable. They count as dead if they cannot list it.
    unreadable: Vec<NodeId>,
    /// The fullest comes first, and usually has everything.
    remaining: Vec<NodeId>,
}

/// One search for each partition of which a leaving node may have blobs. Silent nodes cannot be asked.
pub(crate) fn searches(leaving: &BTreeSet<NodeId>, comparison: &DigestComparison) -> Vec<Search> {
    let search = |partition| {
        let may_have_blobs = |id: &NodeId| {
            !comparison.can_list(*id, partition) || comparison.digest(*id, partition).is_some_and(|own| own.blobs > 0)
        };
        let asked: Vec<NodeId> = comparison.nodes().filter(|id| leaving.contains(id)).filter(may_have_blobs).collect();
        let mut remaining: Vec<NodeId> = comparison.nodes().filter(|id| !leaving.contains(id)).collect();
        remaining.sort_by_key(|id| std::cmp::Reverse(comparison.bytes(*id, partition)));
        let unreadable = asked.iter().copied().filter(|id| !comparison.can_list(*id, partition)).collect();
        (!asked.is_empty()).then_some(Search { partition, leaving: asked, unreadable, remaining })
    };
    comparison.partitions().into_iter().filter_map(search).collect()
}

impl Search {
    /// The blobs that no remaining node lists, or `None` if a leaving node fails to name its own. `list` returns `None`
    /// if the node or its disk fails.
    pub(crate) async fn run<K: Ord, F>(&self, list: impl Fn(NodeId) -> F) -> Option<BTreeSet<K>>
    where
        F: Future<Output = Option<Listing<K>>>,
    {
        let mut sole = BTreeSet::new();
        for id in &self.leaving {
            match list(*id).await {
                Some(listing) => sole.extend(listing.blobs),
                None if self.unreadable.contains(id) => {}
                None => return None,
            }
        }
        for id in &self.remaining {
            if sole.is_empty() {
                break;
            }
            if let Some(listing) = list(*id).await {
                sole.retain(|key| !listing.blobs.contains(key) && !listing.deleted.contains(key));
            }
        }
        Some(sole)
    }
}

impl Cluster {
    /// The partitions with blobs that only the `leaving` nodes have, or that a running one cannot list.
    pub(super) async fn partitions_with_sole_copies(
        &self,
        record: &LayoutRecord,
        leaving: &BTreeSet<NodeId>,
        comparison: &DigestComparison,
    ) -> BTreeSet<PartitionId> {
        let look = |search: Search| async move {
            let sole = search.run(|id| self.list(record, id, search.partition)).await;
            (search, sole)
        };
        let looks = stream::iter(searches(leaving, comparison)).map(look).buffer_unordered(PARTITIONS_IN_FLIGHT);
        let samples = looks.filter_map(|(search, sole)| {
            let sample: Option<BTreeSet<BlobKey>> =
                sole.map(|sole| sole.into_iter().take(REMEMBERED_KEYS_MAX).collect());
            let is_safe = sample.as_ref().is_some_and(BTreeSet::is_empty);
            ready((!is_safe).then_some((search, sample)))
        });
        let doubtful: Vec<_> = samples.collect().await;
        if !doubtful.is_empty() {
            // The other copies of a write may have been on their way.
            sleep(WRITE_TIME).await;
        }
        let look_again = |(search, earlier): (Search, Option<BTreeSet<BlobKey>>)| async move {
            let later = search.run(|id| self.list(record, id, search.partition)).await;
            let is_lost = match (earlier, later) {
                (_, None) => true,
                (Some(earlier), Some(later)) if earlier.len() < REMEMBERED_KEYS_MAX => !later.is_disjoint(&earlier),
                (_, Some(later)) => !later.is_empty(),
            };
            is_lost.then_some(search.partition)
        };
        stream::iter(doubtful).map(look_again).buffer_unordered(PARTITIONS_IN_FLIGHT).filter_map(ready).collect().await
    }

    /// For its first page, a node reads the directory again.
    pub(crate) async fn list(
        &self,
        record: &LayoutRecord,
        id: NodeId,
        partition: PartitionId,
    ) -> Option<Listing<BlobKey>> {
        let client = NodeClient::of(&self.inner.caller, record.node(id)?);
        let mut listing = Listing { blobs: BTreeSet::new(), deleted: BTreeSet::new() };
        let mut cursor = None::<String>;
        loop {
            let page = client.inventory(partition, cursor.as_deref()).await;
            let failed = |error: &_| tracing::warn!(node.id = %id, %partition, %error, "cannot list a partition");
            let page = page.inspect_err(failed).ok()?;
            for entry in page.items {
                let keys = if entry.deleted { &mut listing.deleted } else { &mut listing.blobs };
                keys.insert(entry.key);
            }
            // A cursor that does not grow would cause an endless loop.
            if page.next_cursor <= cursor {
                return Some(listing);
            }
            cursor = page.next_cursor;
        }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;
    use triton_api::{BlobHash, rest::storage::PartitionDigest};

    use super::*;
    use crate::sample::{compare, node};

    #[test]
    fn failed_listing_proves_nothing_unless_the_node_has_reported_its_damage() {
        for (unreadable, expected) in [(false, None), (true, Some(BTreeSet::<u8>::new()))] {
            let partition = PartitionId::new(0);
            let digest =
                PartitionDigest { partition, blobs: 1, bytes: 1, tombstones: 0, digest: BlobHash::of(b""), unreadable };
            let comparison = compare(&[(node(1).id, vec![digest])]);
            let search = searches(&[node(1).id].into(), &comparison).remove(0);
            assert_eq!(search.run(|_| ready(None)).now_or_never().unwrap(), expected);
        }
    }
}
