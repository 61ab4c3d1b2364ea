use std::fs;

use axum::{Router, routing::get};
use clap::Parser;
use triton_api::{rest::cluster::NewNode, secret::ClusterSecret};
use triton_client::{Caller, WebClient};
use triton_http::signature::{self, SecretArgs, SecretError, SignatureCheck};

use crate::Service;

#[derive(Parser)]
struct Args {
    #[command(flatten)]
    secret: SecretArgs,
}

fn load(args: &[&str]) -> Result<Option<ClusterSecret>, SecretError> {
    Args::parse_from(["service"].iter().chain(args)).secret.load()
}

#[test]
fn secret_is_set_by_flag_or_file_but_not_both() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("secret");
    fs::write(&file, "correct horse battery\n").unwrap();
    let file = file.to_str().unwrap();
    let same = load(&["--cluster-secret", "correct horse battery"]).unwrap();
    assert!(same.is_some());
    assert_eq!(load(&["--cluster-secret-file", file]).unwrap(), same);
    assert!(load(&[]).unwrap().is_none());
    assert!(load(&["--cluster-secret", "", "--cluster-secret-file", ""]).unwrap().is_none());
    for (args, named) in [
        (&["--cluster-secret", "correct horse battery", "--cluster-secret-file", file][..], "Unset one"),
        (&["--cluster-secret", "short"], "at least 16 characters"),
        (&["--cluster-secret-file", "/nowhere"], "--cluster-secret-file"),
    ] {
        let error = load(args).unwrap_err().to_string();
        assert!(error.contains(named), "{error}");
    }
}

#[test]
fn empty_setting_means_no_second_secret() {
    let loaded = load(&["--cluster-secret", "correct horse battery", "--second-secret-file", ""]).unwrap();
    assert_eq!(loaded, "correct horse battery".parse().ok());
}

#[test]
fn unusable_second_secret_stops_the_start() {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("short"), "short").unwrap();
    fs::write(directory.path().join("good"), "another secret, as long").unwrap();
    for (first, name, cause) in [
        ("correct horse battery", "absent", "No such file"),
        ("correct horse battery", "short", "at least 16 characters"),
        ("", "good", "needs a cluster secret"),
    ] {
        let file = directory.path().join(name);
        let args = ["--cluster-secret", first, "--second-secret-file", file.to_str().unwrap()];
        let error = load(&args).unwrap_err().to_string();
        assert!(error.starts_with("--second-secret-file") && error.contains(cause), "{error}");
    }
}

#[test]
fn listening_on_other_addresses_than_loopback_requires_a_secret() {
    let secret: ClusterSecret = "correct horse battery".parse().unwrap();
    let check = |address: &str, secret| signature::check_listen("--node-listen", address.parse().unwrap(), secret);
    check("127.0.0.1:1", None).unwrap();
    check("[::1]:1", None).unwrap();
    check("0.0.0.0:1", Some(&secret)).unwrap();
    for exposed in ["0.0.0.0:1", "192.168.1.1:80", "[::]:1"] {
        let error = check(exposed, None).unwrap_err().to_string();
        assert!(error.starts_with("--node-listen") && error.contains("TRITON_CLUSTER_SECRET_FILE"), "{error}");
    }
}

#[tokio::test]
async fn protected_route_requires_a_signature() {
    let secret: ClusterSecret = "correct horse battery".parse().unwrap();
    let guarded = Router::new().route("/api/v1/admin/nodes", get(async || r#"{"items":[],"next_cursor":null}"#));
    let router = signature::require_signature(guarded, Some(SignatureCheck::of_node(secret.clone())))
        .route("/open", get(async || "open"));
    let service = Service::start(router).await;
    assert_eq!(service.get("/open").await.status(), 200);
    assert_eq!(service.get("/api/v1/admin/nodes").await.status(), 401);
    assert_eq!(service.get("/absent").await.status(), 404, "the guard does not cover what is not there");

    let client = |secret: Option<ClusterSecret>| WebClient::new(Caller::untraced(secret).unwrap(), &service.origin);
    assert!(client(Some(secret.clone())).nodes().await.unwrap().items.is_empty());
    let refused = client("another secret, as long".parse().ok()).nodes().await.unwrap_err();
    assert!(refused.to_string().contains("TRITON_CLUSTER_SECRET"), "{refused}");
    // Signed for one method, the request is not taken for another.
    let node = NewNode { url: "http://127.0.0.1:1".parse().unwrap(), zone: None, weight: None, tls: None };
    let error = client(Some(secret)).add_node(&node).await.unwrap_err();
    assert!(error.to_string().contains("method"), "{error}");
}
