//! A server closes an idle connection just when the next request arrives.

use triton_api::{VideoId, rest::storage::OrphanRequest};
use triton_client::{Caller, NodeClient, WebClient};
use triton_testkit::Fault;

use crate::ring_fixture::{Cluster, MIB, content, key};

#[tokio::test]
async fn requests_are_repeated_if_the_node_closes_their_idle_connection() {
    let cluster = Cluster::start(1, 1).await;
    let (proxy, content) = (&cluster.nodes[0].proxy, content(1, MIB));
    cluster.ring.put(&key("a/first"), content.clone()).await.unwrap();
    let key = key("a/b");

    proxy.expire_connections();
    cluster.ring.put(&key, content.clone()).await.unwrap();
    proxy.expire_connections();
    assert!(cluster.ring.read_all(&key, MIB as u64).await.unwrap() == content);
    proxy.expire_connections();
    cluster.ring.head(&key).await.unwrap();
    proxy.expire_connections();
    cluster.ring.delete(&key).await.unwrap();
    assert!(cluster.ring.health()[0].last_error.is_none(), "the node counts as healthy");
}

#[tokio::test]
async fn only_harmless_requests_are_repeated_and_only_twice() {
    let cluster = Cluster::start(1, 1).await;
    let proxy = &cluster.nodes[0].proxy;
    let origin = format!("http://{}", proxy.addr);
    let caller = Caller::untraced(None).unwrap();
    let node = NodeClient::new(caller.clone(), origin.parse().unwrap());
    proxy.fault(Fault::CutAfter(0));
    proxy.record();

    let orphans = OrphanRequest { keys: Vec::new(), epoch: cluster.record().write_epoch(), age_ms_min: 0 };
    node.collect_orphans(&orphans).await.unwrap_err();
    WebClient::new(caller, &origin).delete_permanently(VideoId::generate()).await.unwrap_err();
    node.put_layout(&cluster.record()).await.unwrap_err();

    let sent = String::from_utf8_lossy(&proxy.record()).into_owned();
    assert_eq!(["POST /", "DELETE /", "PUT /"].map(|start| sent.matches(start).count()), [1, 1, 3]);
}
