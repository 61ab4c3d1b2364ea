//! Kills services at every numbered step of a migration, while users write, read and delete content.

mod blob_users;
mod migration_checks;
mod step_cluster;

use triton_api::rest::{
    cluster::{NewNode, NodeChange},
    rebalance::ApplyRequest,
};
use triton_http::{
    MigrationStep,
    migration_step::Side::{self, Leader},
};

use self::step_cluster::StepCluster;

/// The steps of one side within a range, in order, each with its successor.
fn steps(side: Side, from: MigrationStep, to: MigrationStep) -> Vec<(MigrationStep, Option<MigrationStep>)> {
    let within = |step: &MigrationStep| step.side() == side && (from..=to).contains(step);
    let steps: Vec<_> = MigrationStep::ALL.iter().copied().filter(within).collect();
    steps.iter().copied().zip(steps.iter().skip(1).copied().map(Some).chain([None])).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_lost_if_a_service_is_killed_at_any_step_of_a_migration() {
    let mut cluster = StepCluster::start().await;

    // A fifth node joins and the first one leaves. The leader is killed at each of its steps.
    let joining = NewNode { url: cluster.nodes[4].url.clone(), zone: None, weight: None, tls: None };
    let leaving = cluster.nodes[0].id;
    cluster.arm(MigrationStep::ChangeStaged);
    cluster.request_during_kill(None, async |web| web.add_node(&joining).await).await;
    cluster.web().remove_node(leaving, false).await.unwrap();
    cluster.arm(MigrationStep::PlanMade);
    cluster.request_during_kill(None, async |web| web.rebalance_apply(ApplyRequest::default()).await).await;
    cluster.arm(MigrationStep::EpochsOpened);
    let next = Some(MigrationStep::NodeAcknowledged);
    cluster.request_during_kill(next, async |web| web.rebalance_apply(ApplyRequest::default()).await).await;
    for (_, next) in steps(Leader, MigrationStep::NodeAcknowledged, MigrationStep::NodesRemoved) {
        cluster.wait_for_kill(next).await;
    }
    cluster.wait_until_stable().await;
    assert_eq!(cluster.web().nodes().await.unwrap().items.len(), 4);
    cluster.check_blobs("after the leader's steps").await;

    // A weight changes, and the migration is aborted while blobs are copied.
    let change = NodeChange { weight: Some(300), zone: None, tls: None };
    cluster.web().change_node(cluster.nodes[1].id, &change).await.unwrap();
    cluster.web().rebalance_apply(ApplyRequest::default()).await.unwrap();
    cluster.wait_until_copying().await;
    cluster.arm(MigrationStep::AbortCommitted);
    cluster.request_during_kill(None, async |web| web.rebalance_abort().await).await;
    cluster.wait_until_stable().await;
    cluster.check_blobs("after the abort").await;

    // The first node joins again without content, and the last one leaves. A node is killed at each of its steps.
    let (returning, leaving) = (cluster.nodes[0].url.clone(), cluster.nodes[4].id);
    cluster.web().add_node(&NewNode { url: returning, zone: None, weight: None, tls: None }).await.unwrap();
    cluster.web().remove_node(leaving, false).await.unwrap();
    cluster.arm(MigrationStep::LayoutLearned);
    cluster.web().rebalance_apply(ApplyRequest::default()).await.unwrap();
    for (_, next) in steps(Side::Node, MigrationStep::LayoutLearned, MigrationStep::PageReleased) {
        cluster.wait_for_kill(next).await;
    }
    cluster.wait_until_stable().await;
    cluster.check_blobs("after the nodes' steps").await;
    cluster.end().await;
}
