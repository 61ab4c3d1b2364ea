//! A node and a client whose cluster secrets differ, by mistake or during a change.

use jiff::{SignedDuration, Timestamp};
use storage_svc::Config;
use tokio::{io::AsyncWriteExt as _, net::TcpListener};
use triton_api::{
    NodeUrl, Problem, ProblemType,
    secret::{ClusterSecret, SIGNATURE_HEADER, SignedScope},
};
use triton_client::{Caller, ClientError, NodeClient};

use crate::Node;

fn secret(name: &str) -> ClusterSecret {
    format!("the {name} secret of this cluster").parse().unwrap()
}

fn both(first: &str, second: &str) -> ClusterSecret {
    secret(first).also_accepting(&secret(second))
}

async fn node(secret: ClusterSecret) -> Node {
    Node::start_with(|config| Config { secret: Some(secret), ..config }).await
}

/// A plain client, and one with TLS.
fn clients(url: &NodeUrl, secret: Option<ClusterSecret>) -> [NodeClient; 2] {
    let plain = NodeClient::new(Caller::untraced(secret).unwrap(), url.clone());
    [plain.clone(), plain.with_tls(true)]
}

async fn refusal(request: reqwest::RequestBuilder) -> ClientError {
    let body = request.send().await.unwrap().bytes().await.unwrap();
    ClientError::Problem(serde_json::from_slice(&body).unwrap())
}

#[tokio::test]
async fn node_with_a_second_secret_serves_clients_of_the_neighbouring_steps() {
    let node = node(both("old", "new")).await;
    for secret in [secret("old"), both("old", "new"), both("new", "old")] {
        for client in clients(&node.url, Some(secret)) {
            client.info().await.unwrap();
        }
    }
}

#[tokio::test]
async fn other_or_missing_secret_is_a_wrong_secret() {
    let node = node(both("old", "new")).await;
    // The last client trusts the certificate, so the node refuses its signature with TLS, too.
    for secret in [None, Some(secret("other")), Some(both("other", "old"))] {
        for client in clients(&node.url, secret) {
            let head = client.head(&"a".parse().unwrap()).await;
            for error in [client.info().await.unwrap_err(), head.unwrap_err()] {
                assert!(error.is_wrong_secret(), "{error}");
            }
        }
    }
    let error = refusal(node.get("a").header("host", "node.example")).await;
    assert!(error.is_wrong_secret(), "{error}");
}

#[tokio::test]
async fn tls_to_a_node_without_a_secret_is_a_wrong_secret() {
    let node = Node::start().await;
    let [_, encrypted] = clients(&node.url, Some(secret("old")));
    let error = encrypted.info().await.unwrap_err();
    assert!(error.is_wrong_secret(), "{error}");
}

#[test]
fn refusals_of_release_0_4_are_a_wrong_secret() {
    for detail in [
        "the request is not signed with the cluster secret",
        "the request's signature is wrong: is TRITON_CLUSTER_SECRET the same on both sides?",
    ] {
        assert!(
            ClientError::Problem(Box::new(Problem {
                code: String::new(),
                ..Problem::new(ProblemType::Unauthorized, detail)
            }))
            .is_wrong_secret()
        );
    }
}

#[tokio::test]
async fn wrong_clock_is_no_wrong_secret() {
    let node = node(secret("old")).await;
    let earlier = Timestamp::now() - SignedDuration::from_hours(1);
    let signature = secret("old").sign("GET", "/v1/blobs/a", &SignedScope::of_content(b""), earlier);
    let error = refusal(node.get("a").header(SIGNATURE_HEADER, signature)).await;
    assert_eq!(error.problem_type(), Some(ProblemType::Unauthorized));
    assert!(!error.is_wrong_secret(), "{error}");
}

#[tokio::test]
async fn silent_node_is_no_wrong_secret() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap()).parse().unwrap();
    // Like a proxy in front of a dead node, it ends each connection without an answer.
    let proxy = tokio::spawn(async move {
        while let Ok((mut connection, _)) = listener.accept().await {
            connection.shutdown().await.unwrap();
            tokio::io::copy(&mut connection, &mut tokio::io::sink()).await.ok();
        }
    });
    for client in clients(&url, Some(secret("old"))) {
        let error = client.info().await.unwrap_err();
        assert!(!error.is_wrong_secret(), "{error}");
    }
    proxy.abort();
}
