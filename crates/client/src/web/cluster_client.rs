//! The calls of the web service's client for storage nodes, rebalancing and jobs.

use std::time::Duration;

use http::Method;
use triton_api::{
    NodeId, Page, VideoId,
    rest::{
        certificate::{self, CertificateRenewal},
        cluster::{Cluster, NewNode, Node, NodeChange, route},
        experience::{self, ExperienceHistory},
        health::{self, Health},
        job::Job,
        rebalance::{ApplyRequest, LossQuery, LostBlob, Rebalance, RebalancePlan},
        video::work_timeline::{self, WorkTimeline},
    },
};

use crate::{ClientError, WebClient, web::web_client::query_string};

/// Time limit for a call that may let a node list all of its blobs, to find those that a forced removal would lose.
const LISTING_TIMEOUT: Duration = Duration::from_mins(30);

impl WebClient {
    /// An overview of the cluster.
    pub async fn cluster(&self) -> Result<Cluster, ClientError> {
        self.get(route::CLUSTER).await
    }

    /// The verdicts about the installation.
    pub async fn health(&self) -> Result<Health, ClientError> {
        self.get(health::route::HEALTH).await
    }

    /// Opens the site after a restore.
    pub async fn open_site(&self) -> Result<Health, ClientError> {
        self.post(health::route::OPENING).await
    }

    /// The experience of viewers in the last 24 hours.
    pub async fn experience(&self) -> Result<ExperienceHistory, ClientError> {
        self.get(experience::route::HISTORY).await
    }

    /// Orders a certificate at once.
    pub async fn renew_certificate(&self) -> Result<CertificateRenewal, ClientError> {
        self.call(Method::POST, certificate::RENEW_ROUTE, None::<&()>).await
    }

    /// The storage nodes.
    pub async fn nodes(&self) -> Result<Page<Node>, ClientError> {
        self.get(route::NODES).await
    }

    /// Stages a new node.
    pub async fn add_node(&self, node: &NewNode) -> Result<Node, ClientError> {
        self.call(Method::POST, route::NODES, Some(node)).await
    }

    /// Stages draining a node.
    pub async fn drain_node(&self, id: NodeId) -> Result<Node, ClientError> {
        self.post(&node_path(route::DRAIN, id)).await
    }

    /// Stages a new weight, zone or TLS setting for a node.
    pub async fn change_node(&self, id: NodeId, change: &NodeChange) -> Result<Node, ClientError> {
        self.call(Method::PATCH, &node_path(route::NODE, id), Some(change)).await
    }

    /// Removes an empty node immediately. For a node with content, the removal is staged.
    pub async fn remove_node(&self, id: NodeId, force: bool) -> Result<(), ClientError> {
        let query = if force { "?force=true" } else { "" };
        self.send_delete(&format!("{}{query}", node_path(route::NODE, id))).await
    }

    /// Stages draining all nodes on the machine of a node, and returns them.
    pub async fn drain_machine(&self, id: NodeId) -> Result<Page<Node>, ClientError> {
        self.post(&node_path(route::MACHINE_DRAIN, id)).await
    }

    /// Stages the removal of all nodes on the machine of a node, and returns them.
    pub async fn remove_machine(&self, id: NodeId, force: bool) -> Result<Page<Node>, ClientError> {
        let path = format!("{}?force={force}", node_path(route::MACHINE, id));
        self.call(Method::DELETE, &path, None::<&()>).await
    }

    /// The effect of draining the machine of a node, without draining it.
    pub async fn plan_drain_machine(&self, id: NodeId) -> Result<RebalancePlan, ClientError> {
        self.post(&dry_run(&node_path(route::MACHINE_DRAIN, id))).await
    }

    /// The effect of removing the machine of a node, without removing it.
    pub async fn plan_remove_machine(&self, id: NodeId, force: bool) -> Result<RebalancePlan, ClientError> {
        let path = format!("{}&force={force}", dry_run(&node_path(route::MACHINE, id)));
        self.call(Method::DELETE, &path, None::<&()>).await
    }

    /// The effect of adding a node, without adding it.
    pub async fn plan_add_node(&self, node: &NewNode) -> Result<RebalancePlan, ClientError> {
        self.call(Method::POST, &dry_run(route::NODES), Some(node)).await
    }

    /// The effect of draining a node, without draining it.
    pub async fn plan_drain_node(&self, id: NodeId) -> Result<RebalancePlan, ClientError> {
        self.post(&dry_run(&node_path(route::DRAIN, id))).await
    }

    /// The effect of a new weight, zone or TLS setting, without changing it.
    pub async fn plan_change_node(&self, id: NodeId, change: &NodeChange) -> Result<RebalancePlan, ClientError> {
        self.call(Method::PATCH, &dry_run(&node_path(route::NODE, id)), Some(change)).await
    }

    /// The effect of removing a node, without removing it.
    pub async fn plan_remove_node(&self, id: NodeId, force: bool) -> Result<RebalancePlan, ClientError> {
        let path = format!("{}&force={force}", dry_run(&node_path(route::NODE, id)));
        self.call_within(LISTING_TIMEOUT, Method::DELETE, &path, None::<&()>).await
    }

    /// The effect of applying the staged changes, without applying them. Fails in the same cases as
    /// [`Self::rebalance_apply`].
    pub async fn plan_apply(&self, apply: ApplyRequest) -> Result<RebalancePlan, ClientError> {
        self.call_within(LISTING_TIMEOUT, Method::POST, &dry_run(route::REBALANCE_APPLY), Some(&apply)).await
    }

    /// One page of the blobs that would be lost.
    pub async fn rebalance_losses(&self, query: &LossQuery) -> Result<Page<LostBlob>, ClientError> {
        let path = format!("{}?{}", route::REBALANCE_LOSSES, query_string(query));
        self.call_within(LISTING_TIMEOUT, Method::GET, &path, None::<&()>).await
    }

    /// The state of the rebalance.
    pub async fn rebalance(&self) -> Result<Rebalance, ClientError> {
        self.get(route::REBALANCE).await
    }

    /// The effect of applying the staged changes.
    pub async fn rebalance_plan(&self) -> Result<RebalancePlan, ClientError> {
        self.call_within(LISTING_TIMEOUT, Method::POST, route::REBALANCE_PLAN, None::<&()>).await
    }

    /// Starts the rebalance.
    pub async fn rebalance_apply(&self, apply: ApplyRequest) -> Result<Rebalance, ClientError> {
        self.call_within(LISTING_TIMEOUT, Method::POST, route::REBALANCE_APPLY, Some(&apply)).await
    }

    /// Pauses the rebalance.
    pub async fn rebalance_pause(&self) -> Result<Rebalance, ClientError> {
        self.post(route::REBALANCE_PAUSE).await
    }

    /// Resumes a paused rebalance.
    pub async fn rebalance_resume(&self) -> Result<Rebalance, ClientError> {
        self.post(route::REBALANCE_RESUME).await
    }

    /// Returns to the committed epoch, or discards staged changes.
    pub async fn rebalance_abort(&self) -> Result<Rebalance, ClientError> {
        self.post(route::REBALANCE_ABORT).await
    }

    /// The waits, the work and the failures of a video.
    pub async fn timeline(&self, id: VideoId) -> Result<WorkTimeline, ClientError> {
        self.get(&work_timeline::ROUTE.replace("{id}", &id.to_string())).await
    }

    /// One page of the jobs.
    pub async fn jobs(&self, cursor: Option<&str>) -> Result<Page<Job>, ClientError> {
        let mut pairs = url::form_urlencoded::Serializer::new(String::new());
        if let Some(cursor) = cursor {
            pairs.append_pair("cursor", cursor);
        }
        self.get(&format!("{}?{}", route::JOBS, pairs.finish())).await
    }
}

fn dry_run(path: &str) -> String {
    format!("{path}?dry_run=true")
}

fn node_path(route: &str, id: NodeId) -> String {
    route.replace("{node_id}", &id.to_string())
}
