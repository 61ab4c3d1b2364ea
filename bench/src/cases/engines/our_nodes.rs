//! Three storage nodes, a web service as their leader, and the ring in this process.

use std::{path::Path, sync::Arc};

use anyhow::Context as _;
use tokio::sync::watch;
use tokio_util::{
    sync::{CancellationToken, DropGuard},
    task::TaskTracker,
};
use triton_api::rest::{cluster::NewNode, layout::LayoutRecord, rebalance::ApplyRequest};
use triton_client::Caller;
use triton_ring::{Ring, RingLimits};
use triton_testkit::{Process, StorageNode, WebService};

use super::{LOST_NODE, NODES, StorageSystem, data_dir, data_files, object_client::ObjectClient, trial::wait_for};

pub(super) struct OurNodes {
    web: WebService,
    nodes: Vec<StorageNode>,
    client: ObjectClient,
    _layout: watch::Sender<Arc<LayoutRecord>>,
    _stop_probes: DropGuard,
}

impl StorageSystem for OurNodes {
    const NAME: &str = "ours";

    async fn start(dir: &Path) -> anyhow::Result<Self> {
        let mut nodes = Vec::new();
        for node in 0..NODES {
            let args = ["--cache-bytes=0".to_owned(), format!("--machine=machine-{node}")];
            nodes.push(StorageNode::start_with(Some(&data_dir(dir, node)), |program| program.args(args)).await);
        }
        let urls: Vec<_> = nodes.iter().map(|node| node.url.clone()).collect();
        let web = WebService::start_on(&urls, &["--replicas=3", "--transcode-slots=0"]).await;
        for node in &nodes {
            wait_for("the layout", async || Ok(node.client().layout().await?.is_some())).await?;
        }
        let record = nodes[0].client().layout().await?.context("the node has lost its layout")?;
        let (layout, known) = watch::channel(Arc::new(record));
        let stop = CancellationToken::new();
        let ring = Ring::new(Caller::untraced(None)?, known, RingLimits::default(), TaskTracker::new(), stop.clone());
        Ok(Self { web, nodes, client: ObjectClient::Ring(ring), _layout: layout, _stop_probes: stop.drop_guard() })
    }

    fn reader(&self) -> &ObjectClient {
        &self.client
    }

    fn pids(&self) -> Vec<u32> {
        self.nodes.iter().map(|node| node.process.pid()).chain([self.web.process.pid()]).collect()
    }

    fn nodes_behind_gateway(&self) -> Vec<&Process> {
        self.nodes.iter().map(|node| &node.process).collect()
    }

    fn client_buffer_bytes(&self) -> usize {
        RingLimits::default().write_bytes_in_flight_max
    }

    async fn copies(&self, node: usize) -> anyhow::Result<u64> {
        Ok(self.nodes[node].client().info().await?.blobs)
    }

    async fn replace_disk(&mut self) -> anyhow::Result<()> {
        let node = &mut self.nodes[LOST_NODE];
        node.process.kill();
        data_files::replace_with_empty(node.dir())?;
        node.restart().await;
        Ok(())
    }

    /// Sends the requests of `tritonctl node add`. See "A dead disk" in docs/run/failures.md.
    async fn refill(&self) -> anyhow::Result<()> {
        let expected = self.copies(0).await?;
        let leader = self.web.client();
        let url = self.nodes[LOST_NODE].url.clone();
        leader.add_node(&NewNode { url, zone: None, weight: None, tls: None }).await?;
        leader.rebalance_apply(ApplyRequest::default()).await?;
        wait_for("all blobs", async || Ok(self.copies(LOST_NODE).await? >= expected)).await
    }
}
