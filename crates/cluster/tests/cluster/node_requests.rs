//! Tests several changes at once, planned changes, and their losses.

use std::collections::BTreeSet;

use bytes::Bytes;
use serde_json::json;
use triton_api::{
    BlobHash, BlobKey, NodeId, VideoId,
    rest::{
        caption::CaptionKind,
        cluster::{NewNode, NodeChange, NodeHealth},
        rebalance::{ApplyRequest, LossQuery, RebalancePhase},
    },
};
use triton_cluster::{ClusterError, changes::node_request::PendingChange};
use triton_metadata::journal::{Change, Expect, Journal as _, SqliteJournal};
use triton_placement::partition_of;
use triton_records::{CaptionRecord, PART_BYTES, RecordKey, VideoRecord};
use triton_testkit::{eventually, patched};

use crate::test_cluster::{
    Content, DEADLINE, Node, WebService, quick_settings, start_nodes, throttled_settings, urls, without_space,
};

fn new(node: &Node) -> NewNode {
    NewNode { url: node.url(), zone: None, weight: None, tls: None }
}

async fn wait_until_down(web: &WebService, id: NodeId) {
    let is_down = || async {
        web.cluster.nodes().await.unwrap().iter().any(|node| node.id == id && node.health == NodeHealth::Down)
    };
    eventually(DEADLINE, is_down).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn several_changes_of_nodes_are_applied_as_one_migration() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(7).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..5])).await;
    let content = web.write_blobs(80, 3000).await;
    nodes[4].kill();
    wait_until_down(&web, nodes[4].id).await;
    for node in &nodes[5..] {
        web.cluster.add_node(new(node)).await.unwrap();
    }
    web.cluster.drain_node(nodes[0].id).await.unwrap();
    web.cluster.change_node(nodes[1].id, NodeChange { weight: Some(50), zone: None, tls: None }).await.unwrap();
    web.cluster.remove_node(nodes[4].id, true).await.unwrap();
    let plan = web.cluster.plan().await.unwrap();
    assert_eq!((plan.changes.len(), plan.partitions_lost), (5, 0), "{plan:?}");
    assert_eq!(plan.replicas_to_move, plan.replicas_to_move_min);
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    content.read_all(&web.ring).await;
    let layout = web.cluster.layout().borrow().current.clone();
    assert_eq!(layout.node(nodes[4].id), None);
    assert_eq!(layout.partitions_of(nodes[0].id), 0);
    let shares = [1, 2, 3, 5, 6].map(|n| layout.partitions_of(nodes[n].id));
    assert!(shares[1..].iter().all(|share| *share > shares[0] * 19 / 10), "{shares:?}");
    assert_eq!(nodes[0].blobs().await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn dry_run_returns_the_plan_or_the_error_and_changes_nothing() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..4])).await;
    web.write_blobs(40, 2000).await;
    let (id, heavy) = (nodes[0].id, NodeChange { weight: Some(300), zone: None, tls: None });
    for change in [
        PendingChange::Add(new(&nodes[4])),
        PendingChange::Drain(id),
        PendingChange::Update(id, heavy),
        PendingChange::Remove { id, force: false },
        PendingChange::Remove { id, force: true },
    ] {
        let plan = web.cluster.plan_change(change.clone()).await.unwrap();
        assert!(plan.replicas_to_move > 0 && plan.changes.len() == 1, "{change:?}: {plan:?}");
        assert_eq!(web.status().await.staged, Vec::<String>::new(), "{change:?}");
    }
    // The plan is the same when the change is staged and applied.
    let planned = without_space(web.cluster.plan_change(PendingChange::Drain(id)).await.unwrap());
    web.cluster.drain_node(id).await.unwrap();
    assert_eq!(without_space(web.cluster.plan().await.unwrap()), planned);
    assert_eq!(without_space(web.cluster.plan_apply(ApplyRequest::default()).await.unwrap()), planned);
    assert_eq!(web.status().await.phase, RebalancePhase::Stable);
    // Together with the staged drain, only two nodes would remain for three replicas.
    let refused = web.cluster.plan_change(PendingChange::Drain(nodes[1].id)).await.unwrap_err();
    assert!(matches!(refused, ClusterError::Infeasible(_)), "{refused}");
    assert!(refused.to_string().contains("3 replicas are wanted, 3 are kept now, and only 2"), "{refused}");
    assert_eq!(web.status().await.staged.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn drained_node_returns_with_its_zone_and_weight() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let id = nodes[0].id;
    web.cluster
        .change_node(id, NodeChange { weight: Some(50), zone: Some("east".to_owned()), tls: None })
        .await
        .unwrap();
    web.cluster.drain_node(id).await.unwrap();
    web.cluster.add_node(new(&nodes[0])).await.unwrap();
    assert_eq!(web.status().await.staged.len(), 2, "the new weight and zone are still staged, but not the drain");
    web.cluster.drain_node(id).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    let plan = web.cluster.plan_change(PendingChange::Add(new(&nodes[0]))).await.unwrap();
    assert_eq!(plan.changes, [format!("use node {id} ({}) again", nodes[0].url())]);
}

#[tokio::test(flavor = "multi_thread")]
async fn error_distinguishes_wanted_and_current_replicas() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(2).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let refused = web.cluster.drain_node(nodes[0].id).await.unwrap_err().to_string();
    assert!(refused.contains("3 replicas are wanted, 2 are kept now, and only 1 active node"), "{refused}");
}

/// A video with an original of three parts, one caption and a chosen poster.
fn video() -> VideoRecord {
    let caption = CaptionRecord {
        language: "en".parse().unwrap(),
        label: None,
        kind: CaptionKind::Subtitles,
        file: "en-1.vtt".to_owned(),
        blake3: BlobHash::of(b""),
        rest: triton_api::UnknownFields::new(),
    };
    let fields = json!({"state": "queued", "original": {"len_bytes": 2 * PART_BYTES + 5}, "captions": [caption],
        "chosen_poster": "a-picture"});
    patched(&VideoRecord::uploading(VideoId::generate(), None, "a.mp4", jiff::Timestamp::now()), fields)
}

#[tokio::test(flavor = "multi_thread")]
async fn removing_a_dead_node_with_the_only_copies_requires_accept_loss() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let mut settings = quick_settings();
    settings.replicas = 1;
    let web = WebService::start(&dir, settings, &urls(&nodes)).await;
    let journal = SqliteJournal::new(web.store.clone());
    let mut keys: BTreeSet<BlobKey> = BTreeSet::new();
    for _ in 0..20 {
        let video = video();
        journal
            .commit(Change::new().put_imported(RecordKey::video(video.id), Expect::Absent, &video).unwrap())
            .await
            .unwrap();
        let parts = (0..3).map(|part| VideoRecord::original_part(video.id, part));
        let others = ["captions/en-1.vtt", "posters/a-picture"].map(|name| format!("v/{}/0/{name}", video.id));
        for key in parts.chain(others.map(|key| key.parse().unwrap())) {
            web.ring.put(&key, Bytes::from(key.to_string())).await.unwrap();
            keys.insert(key);
        }
    }
    let layout = web.cluster.layout().borrow().current.clone();
    let dead = nodes[1].id;
    let (lost, kept): (BTreeSet<BlobKey>, BTreeSet<BlobKey>) =
        keys.into_iter().partition(|key| layout.replicas_of(partition_of(key)).any(|node| node.id == dead));
    assert!(lost.len() > 3 && kept.len() > 3, "{lost:?}");
    nodes[1].kill();
    wait_until_down(&web, dead).await;
    let losses = web.cluster.losses(&LossQuery { give_up: Some(dead), limit: Some(1000), cursor: None }).await.unwrap();
    assert_eq!(losses.items.iter().map(|blob| blob.key.clone()).collect::<BTreeSet<_>>(), lost);
    assert_eq!(web.cluster.losses(&LossQuery::default()).await.unwrap().items, []);

    web.cluster.remove_node(dead, true).await.unwrap();
    assert_eq!(web.cluster.plan().await.unwrap().partitions_lost as usize, layout.partitions_of(dead));
    for outcome in [
        web.cluster.apply(ApplyRequest::default()).await.map(drop),
        web.cluster.plan_apply(ApplyRequest::default()).await.map(drop),
    ] {
        let refused = outcome.unwrap_err();
        assert!(matches!(refused, ClusterError::Loss { .. }), "{refused}");
        assert!(refused.to_string().contains(&dead.to_string()), "{refused}");
    }
    // Page by page: each continues after the previous one.
    let (mut paged, mut cursor) = (Vec::new(), None);
    loop {
        let page = web.cluster.losses(&LossQuery { cursor, limit: Some(2), give_up: None }).await.unwrap();
        assert!(page.items.len() <= 2);
        paged.extend(page.items.into_iter().map(|blob| blob.key));
        cursor = page.next_cursor;
        if cursor.is_none() {
            break;
        }
    }
    assert_eq!((paged.len(), paged.into_iter().collect::<BTreeSet<_>>()), (lost.len(), lost));

    web.cluster.apply(ApplyRequest { accept_loss: true, ..ApplyRequest::default() }).await.unwrap();
    web.until_stable().await;
    let blobs = kept.into_iter().map(|key| (key.clone(), BlobHash::of(key.to_string().as_bytes()))).collect();
    let content = Content { blobs };
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    assert_eq!(web.cluster.nodes().await.unwrap().len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn figures_of_the_last_migration_survive_a_restart() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..3])).await;
    assert_eq!(web.status().await.last, None);
    web.write_blobs(40, 3000).await;
    web.cluster.add_node(new(&nodes[3])).await.unwrap();
    let plan = web.cluster.plan().await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    let last = web.status().await.last.unwrap();
    assert_eq!((last.from, last.to, last.aborting), (plan.epoch, plan.epoch.next(), false));
    assert_eq!((last.bytes_done, last.bytes_total), (plan.bytes_to_move, plan.bytes_to_move));
    assert_eq!((last.partitions_done, last.partitions_total), (768, 768));
    assert!(last.bytes_per_second > 0 && last.ended_at > last.started_at, "{last:?}");
    web.crash().await;
    let web = WebService::start(&dir, quick_settings(), &[]).await;
    assert_eq!(web.status().await.last, Some(last));
}

#[tokio::test(flavor = "multi_thread")]
async fn migration_can_be_aborted_while_paused_and_paused_after_its_commit() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, throttled_settings(60_000), &urls(&nodes)).await;
    let content = web.write_blobs(40, 4000).await;
    // Paused while it copies, and then aborted.
    web.cluster.drain_node(nodes[0].id).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.bytes_done > 0).await;
    web.cluster.set_paused(true).await.unwrap();
    web.cluster.abort().await.unwrap();
    web.until_stable().await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    assert!(web.status().await.last.unwrap().aborting);
    web.crash().await;

    // Paused between the commit and the release.
    let mut settings = quick_settings();
    settings.release_grace = std::time::Duration::from_secs(1);
    let web = WebService::start(&dir, settings, &[]).await;
    let epoch = web.status().await.epoch;
    web.cluster.drain_node(nodes[0].id).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.epoch > epoch).await;
    web.cluster.set_paused(true).await.unwrap();
    tokio::time::sleep(std::time::Duration::from_secs(2)).await;
    assert_eq!(web.status().await.phase, RebalancePhase::Paused);
    assert!(nodes[0].blobs().await > 0, "nothing is released during the pause");
    web.cluster.set_paused(false).await.unwrap();
    web.until_stable().await;
    assert_eq!(nodes[0].blobs().await, 0);
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}
