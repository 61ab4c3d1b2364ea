//! Reads and raises the watermarks in the storage: one on each node, or one object in S3.

use futures_util::future::join_all;
use tokio::time::timeout;
use triton_api::rest::{
    cluster::NodeHealth,
    layout::LayoutNode,
    storage::{DiskState, Watermark},
};
use triton_client::NodeClient;
use triton_ring::bucket::{Bucket, BucketError};

use crate::{Cluster, nodes::node_health::PROBE_TIMEOUT};

/// The name of the object in S3.
pub const WATERMARK_NOTE: &str = "tritontube-watermark.json";

/// The answer of one node, or of the S3 server.
#[derive(Debug, Clone)]
pub struct StoredWatermark {
    pub watermark: Option<Watermark>,
    place: Place,
}

#[derive(Debug, Clone)]
enum Place {
    Node(LayoutNode),
    ReadOnlyNode,
    Bucket(Bucket),
}

/// The watermark in S3.
pub async fn watermark_in(bucket: &Bucket) -> Result<Option<Watermark>, BucketError> {
    Ok(bucket.read_note(WATERMARK_NOTE).await?.and_then(|note| note.content))
}

impl Cluster {
    /// Has one entry for each place that answers. Those of nodes come from their last probes, and cost no request.
    pub async fn watermarks(&self) -> Vec<StoredWatermark> {
        if let Some(watched) = &self.inner.bucket {
            let read = watermark_in(&watched.bucket).await;
            let stored = |watermark| StoredWatermark { watermark, place: Place::Bucket(watched.bucket.clone()) };
            return read.into_iter().map(stored).collect();
        }
        let stored = |node: &LayoutNode| {
            let status = self.inner.health.status(node);
            let is_up = status.health() == NodeHealth::Up;
            let info = status.info.filter(|_| is_up)?;
            let place = if info.disk == DiskState::ReadOnly { Place::ReadOnlyNode } else { Place::Node(node.clone()) };
            Some(StoredWatermark { watermark: info.watermark, place })
        };
        self.layout_record().nodes().into_iter().filter_map(stored).collect()
    }

    /// Sends a watermark to the places that were behind it. Returns true if one of them has it now.
    pub async fn raise_watermarks(&self, places: &[StoredWatermark], watermark: &Watermark) -> bool {
        let raise = async |stored: &StoredWatermark| match &stored.place {
            _ if stored.watermark.is_some_and(|known| known.has_reached(watermark)) => true,
            Place::Node(node) => NodeClient::of(&self.inner.caller, node).put_watermark(watermark).await.is_ok(),
            Place::ReadOnlyNode => false,
            Place::Bucket(bucket) => bucket.write_note(WATERMARK_NOTE, watermark).await.is_ok(),
        };
        let raises: Vec<_> = places.iter().map(|stored| timeout(PROBE_TIMEOUT, raise(stored))).collect();
        join_all(raises).await.contains(&Ok(true))
    }
}
