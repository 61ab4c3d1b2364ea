//! Tests the first layout, later starts, and refused changes.

use std::sync::Arc;

use tempfile::TempDir;
use tokio_util::sync::CancellationToken;
use triton_api::{
    Epoch, NodeId, NodeUrl,
    rest::{
        cluster::{NewNode, NodeChange},
        layout::{LayoutRecord, NodeState},
        rebalance::ApplyRequest,
        storage::DiskState,
    },
};
use triton_cluster::{Cluster, ClusterError, StartError, changes::node_request::Removal};
use triton_metadata::{
    journal::{Change, Expect, Journal, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::RecordKey;
use triton_testkit::{caller, eventually};

use crate::test_cluster::{
    DEADLINE, Node, WebService, quick_settings, single_process, start_nodes, throttled_settings, urls, without_space,
};

fn new(node: &Node) -> NewNode {
    NewNode { url: node.url(), zone: None, weight: None, tls: None }
}

fn copy_files(from: &TempDir, to: &TempDir) {
    for file in std::fs::read_dir(from.path()).unwrap().map(Result::unwrap) {
        std::fs::copy(file.path(), to.path().join(file.file_name())).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn first_start_creates_a_layout_and_later_ones_keep_it() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..2])).await;
    let first = web.cluster.layout().borrow().clone();
    assert_eq!((first.current.epoch.get(), first.current.nodes.len(), first.current.table[0].len()), (1, 2, 2));
    for node in &nodes[..2] {
        assert_eq!(node.client().layout().await.unwrap().as_ref(), Some(&*first));
    }
    web.crash().await;

    // Configuring other nodes does not change the cluster.
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    assert_eq!(*web.cluster.layout().borrow(), first);
    web.crash().await;

    // A known node is recognised at a new address.
    nodes[0].move_to_another_port();
    nodes[0].restart().await;
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let moved = web.cluster.layout().borrow().clone();
    assert_eq!(moved.current.node(nodes[0].id).unwrap().url, nodes[0].url());
    assert_eq!((moved.current.epoch.get(), &moved.current.table), (2, &first.current.table));
    eventually(DEADLINE, || async { nodes[1].client().layout().await.unwrap().as_ref() == Some(&*moved) }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn cluster_continues_after_its_metadata_was_restored_from_a_backup() {
    let (dir, backup, nodes) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    web.write_blobs(20, 2000).await;
    web.crash().await;
    copy_files(&dir, &backup);
    let drain = async |web: &WebService, node: &Node| {
        web.cluster.drain_node(node.id).await.unwrap();
        web.cluster.apply(ApplyRequest::default()).await.unwrap();
        web.until_stable().await;
    };
    let web = WebService::start(&dir, quick_settings(), &[]).await;
    drain(&web, &nodes[0]).await;
    web.crash().await;

    let web = WebService::start(&backup, quick_settings(), &[]).await;
    let content = web.write_blobs(30, 2000).await;
    drain(&web, &nodes[1]).await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    web.ring.delete(content.blobs.keys().next().unwrap()).await.unwrap();

    // If somebody also starts the former installation, the two do not take the nodes from each other for ever.
    let former = WebService::start(&dir, quick_settings(), &[]).await;
    let epochs = || [&web, &former].map(|web| web.cluster.layout().borrow().current.epoch);
    eventually(DEADLINE, || async { epochs()[0] < epochs()[1] }).await;
    let settled = epochs();
    tokio::time::sleep(10 * quick_settings().probe_interval).await;
    assert_eq!(epochs(), settled);
}

#[tokio::test(flavor = "multi_thread")]
async fn running_cluster_continues_after_its_metadata_was_restored() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let backup = web.cluster.layout().borrow().clone();
    web.cluster.drain_node(nodes[0].id).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    let restore = Change::new().put(RecordKey::layout(), Expect::Anything, &*backup).unwrap();
    SqliteJournal::new(web.store.clone()).commit(restore).await.unwrap();
    // The nodes know epoch 2.
    web.until(|status| status.epoch.get() == 3).await;
    assert_eq!(web.cluster.layout().borrow().current.table, backup.current.table);
}

/// Sends the layout with a newer epoch to a node, like a cluster that has continued after its backup.
async fn send_newer_layout(node: &Node, backup: &LayoutRecord, epoch: u64) {
    let mut newer = backup.clone();
    newer.current.epoch = Epoch::new(epoch);
    newer.current.digest = triton_placement::digest(&newer.current);
    node.client().put_layout(&newer).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn restored_layout_gets_newer_than_that_of_a_node_that_returns_later() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let backup = web.cluster.layout().borrow().clone();
    web.crash().await;
    send_newer_layout(&nodes[0], &backup, 5).await;
    send_newer_layout(&nodes[1], &backup, 9).await;
    nodes[1].kill();
    let web = WebService::start(&dir, quick_settings(), &[]).await;
    web.until(|status| status.epoch.get() == 6).await;
    nodes[1].restart().await;
    web.until(|status| status.epoch.get() == 10).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn migration_that_was_committed_after_the_backup_runs_again() {
    let (dir, backup, nodes) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, throttled_settings(10_000), &urls(&nodes[..3])).await;
    let content = web.write_blobs(60, 4000).await;
    web.cluster.add_node(new(&nodes[3])).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.crash().await;
    copy_files(&dir, &backup);
    let web = WebService::start(&dir, quick_settings(), &[]).await;
    web.until_stable().await;
    web.crash().await;

    let web = WebService::start(&backup, quick_settings(), &[]).await;
    web.until_stable().await;
    // The nodes know epoch 2, so the migration from 1 to 2 becomes one from 3 to 4.
    assert_eq!(web.cluster.layout().borrow().current.epoch.get(), 4);
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn first_start_names_a_silent_node_and_a_node_of_another_cluster() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(2).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..1])).await;
    let other = tempfile::tempdir().unwrap();
    let store = Store::open(&other.path().join("catalog.db"), Durability::Full).await.unwrap();
    let journal: Arc<dyn Journal> = Arc::new(SqliteJournal::new(store.clone()));
    let mut settings = quick_settings();
    settings.bootstrap_timeout = std::time::Duration::from_millis(300);
    let start = async |nodes: &[NodeUrl]| {
        Cluster::start(Arc::clone(&journal), store.clone(), caller(), settings.clone(), single_process(), nodes)
            .await
            .err()
            .unwrap()
    };
    let refused = start(&urls(&nodes)).await;
    assert!(matches!(&refused, StartError::NodeInUse { url, .. } if *url == nodes[0].url()), "{refused}");
    nodes[1].kill();
    let refused = start(&urls(&nodes[1..])).await;
    assert!(matches!(&refused, StartError::NoAnswer { url, .. } if *url == nodes[1].url()), "{refused}");
    assert!(matches!(start(&[]).await, StartError::NoNodes));
    let refused = start(&[nodes[0].url(), "http://10.0.0.12:8090".parse().unwrap()]).await;
    assert!(matches!(refused, StartError::Unreachable(_)), "{refused}");
    web.crash().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_of_this_machine_cannot_join_those_of_others() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..2])).await;
    let mut record = LayoutRecord::clone(&web.cluster.layout().borrow());
    for node in &mut record.current.nodes {
        node.url = format!("http://storage-{}:8090", node.id).parse().unwrap();
    }
    let journal: Arc<dyn Journal> = Arc::new(SqliteJournal::new(web.store.clone()));
    let change = Change::new().put(RecordKey::layout(), Expect::Anything, &record).unwrap();
    journal.commit(change).await.unwrap();
    let refused = web.cluster.add_node(new(&nodes[2])).await.unwrap_err();
    assert!(matches!(refused, ClusterError::Unreachable(_)), "{refused}");

    // The next start finds the first node at an address of this machine.
    let first = urls(&nodes[..1]);
    let start = Cluster::start(journal, web.store.clone(), caller(), quick_settings(), single_process(), &first);
    let refused = start.await.err().unwrap();
    assert!(matches!(refused, StartError::Unreachable(_)), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn impossible_changes_are_refused_with_a_reason() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..3])).await;
    let cluster = &web.cluster;
    for outcome in [cluster.drain_node(nodes[0].id).await, cluster.remove_node(nodes[0].id, true).await.map(drop)] {
        assert!(matches!(&outcome, Err(ClusterError::Infeasible(_))), "{outcome:?}");
    }
    assert!(matches!(cluster.add_node(new(&nodes[1])).await, Err(ClusterError::Refused(_))));
    let unreachable = NewNode { url: "http://127.0.0.1:1".parse().unwrap(), zone: None, weight: None, tls: None };
    assert!(matches!(cluster.add_node(unreachable).await, Err(ClusterError::NoAnswer { .. })));
    let zero_weight = NewNode { weight: Some(0), ..new(&nodes[3]) };
    assert!(matches!(cluster.add_node(zero_weight).await, Err(ClusterError::Invalid(_))));
    let unknown = NodeId::from_u128(7);
    assert!(matches!(cluster.drain_node(unknown).await, Err(ClusterError::UnknownNode(_))));
    assert!(matches!(cluster.remove_node(unknown, false).await, Err(ClusterError::UnknownNode(_))));
    assert!(matches!(
        cluster.apply(ApplyRequest { epoch: Some(triton_api::Epoch::new(9)), ..ApplyRequest::default() }).await,
        Err(ClusterError::EpochMoved { .. })
    ));
    assert!(matches!(cluster.set_paused(true).await, Err(ClusterError::Refused(_))));
    assert!(web.status().await.staged.is_empty());
    assert_eq!(cluster.plan().await.unwrap().changes, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn staged_changes_survive_a_restart_and_can_be_dropped() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..3])).await;
    let added = web.cluster.add_node(NewNode { weight: Some(50), ..new(&nodes[3]) }).await.unwrap();
    web.cluster
        .change_node(nodes[0].id, NodeChange { zone: Some("east".to_owned()), weight: None, tls: None })
        .await
        .unwrap();
    let plan = web.cluster.plan().await.unwrap();
    assert_eq!((plan.changes.len(), plan.replicas_to_move > 0), (2, true));
    web.crash().await;

    let web = WebService::start(&dir, quick_settings(), &[]).await;
    assert_eq!(without_space(web.cluster.plan().await.unwrap()), without_space(plan));
    let staged = web.cluster.nodes().await.unwrap();
    let described = staged.iter().map(|node| (node.id, node.staged, node.partitions > 0)).collect::<Vec<_>>();
    let expected = [(0, true, true), (1, false, true), (2, false, true), (3, true, false)];
    assert_eq!(described, expected.map(|(n, staged, has_partitions)| (nodes[n].id, staged, has_partitions)));
    assert_eq!(web.cluster.remove_node(added, false).await.unwrap(), Removal::Done);
    assert_eq!(web.status().await.staged.len(), 1);
    web.cluster.abort().await.unwrap();
    assert!(web.status().await.staged.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn node_with_a_full_disk_is_recognisable() {
    let (dir, data) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let config = storage_svc::Config::new(data.path(), "127.0.0.1:0".parse().unwrap());
    let config = storage_svc::Config { reserve_bytes: Some(u64::MAX), ..config };
    let node = storage_svc::serve(config, CancellationToken::new()).await.unwrap();
    let url = format!("http://{}", node.address()).parse().unwrap();
    let web = WebService::start(&dir, quick_settings(), &[url]).await;
    assert_eq!(web.cluster.nodes().await.unwrap()[0].disk, Some(DiskState::Full));
}

#[tokio::test(flavor = "multi_thread")]
async fn one_node_grows_to_three_replicas() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..1])).await;
    let content = web.write_blobs(40, 3000).await;
    for node in &nodes[1..] {
        web.cluster.add_node(new(node)).await.unwrap();
    }
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    let record = web.cluster.layout().borrow().clone();
    assert!(record.current.table.iter().all(|replicas| replicas.len() == 3));
    assert!(record.current.nodes.iter().all(|node| node.state == NodeState::Active));
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    for node in &nodes {
        assert_eq!(node.blobs().await, 40);
    }
}
