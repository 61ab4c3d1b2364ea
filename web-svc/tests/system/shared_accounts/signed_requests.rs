//! Requests that are signed with the cluster secret come from an administrator. Each of them works once.

use jiff::Timestamp;
use reqwest::{Method, StatusCode};
use serde_json::{Value, json};
use triton_api::secret::{ClusterSecret, SIGNATURE_HEADER, SignedScope};
use triton_client::{Caller, WebClient};
use triton_testkit::{Etcd, Program, StorageNode, WebService, sign_as_version_1};

const SECRET: &str = "correct horse battery staple";
const USERS: &str = "/api/v1/users";

fn sign(method: &Method, body: &str) -> String {
    let secret: ClusterSecret = SECRET.parse().unwrap();
    secret.sign(method.as_str(), USERS, &SignedScope::of_content(body.as_bytes()), Timestamp::now())
}

async fn send(web: &WebService, method: &Method, signature: &str, body: &str) -> (StatusCode, String) {
    let http = reqwest::Client::builder().no_proxy().build().unwrap();
    let request = http.request(method.clone(), format!("{}{USERS}", web.origin)).header(SIGNATURE_HEADER, signature);
    let request = if body.is_empty() { request } else { request.header("content-type", "application/json") };
    let answer = request.body(body.to_owned()).send().await.unwrap();
    (answer.status(), answer.text().await.unwrap())
}

fn person(name: &str, role: &str) -> String {
    json!({"name": name, "role": role}).to_string()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recorded_request_works_at_no_web_service_again() {
    let (etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let (metadata, storage) = (etcd.url(), node.url.to_string());
    let args = ["--metadata", &metadata, "--storage", storage.trim_end_matches('/'), "--transcode-slots", "0"];
    let start =
        async || WebService::start_with(&args, |program: Program| program.env("TRITON_CLUSTER_SECRET", SECRET)).await;
    let (mut first, second) = (start().await, start().await);

    let (anna, post) = (person("anna", "admin"), Method::POST);
    let signature = sign(&post, &anna);
    assert_eq!(send(&first, &post, &signature, &anna).await.0, 201);
    for web in [&first, &second] {
        let (status, text) = send(web, &post, &signature, &anna).await;
        assert!(status == 401 && text.contains("sent before"), "{status} {text}");
    }
    first.restart().await;
    assert_eq!(send(&first, &post, &signature, &anna).await.0, 401, "the service has forgotten the request");

    let read = sign(&Method::GET, "");
    assert_eq!(send(&first, &Method::GET, &read, "").await.0, 200);
    assert_eq!(send(&first, &Method::GET, &read, "").await.0, 401);

    // Somebody on the way makes another person an administrator.
    let signature = sign(&post, &person("ben", "viewer"));
    let (status, text) = send(&first, &post, &signature, &person("eve", "admin")).await;
    assert!(status.is_client_error() && text.contains("signed"), "{status} {text}");
    let (status, text) = send(&first, &post, &sign(&post, &anna), "").await;
    assert!(status == 401 && text.contains("signed"), "{status} {text}");

    let operator = WebClient::new(Caller::untraced(SECRET.parse().ok()).unwrap(), &first.origin);
    let users: Vec<Value> = operator.users("").await.unwrap().items.iter().map(|user| json!(user.name)).collect();
    assert_eq!(users, [json!("anna")]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn signature_of_version_1_is_valid_only_without_content() {
    let secret = |program: Program| program.env("TRITON_CLUSTER_SECRET", SECRET);
    let web = WebService::start_with(&["--transcode-slots", "0"], secret).await;
    let http = reqwest::Client::builder().no_proxy().build().unwrap();
    let status = async |method: &Method, target: &str, signature: &str| {
        let request = http.request(method.clone(), format!("{}{target}", web.origin));
        request.header(SIGNATURE_HEADER, signature).send().await.unwrap().status()
    };
    for (method, target) in [(Method::GET, "/api/v1/videos?all=true"), (Method::POST, "/api/v1/admin/rebalance/plan")] {
        let signature = sign_as_version_1(SECRET, method.as_str(), target);
        assert_eq!(status(&method, &format!("{target}?other"), &signature).await, 401, "{target}: another query");
        assert_eq!(status(&method, target, &signature).await, 200, "{target}");
        assert_eq!(status(&method, target, &signature).await, 401, "{target}: a repetition");
    }

    let (post, apply) = (Method::POST, "/api/v1/admin/rebalance/apply");
    assert_eq!(status(&post, apply, &sign_as_version_1(SECRET, "POST", apply)).await, 401, "the plan may be removed");
    let (status, text) = send(&web, &post, &sign_as_version_1(SECRET, "POST", USERS), &person("eve", "admin")).await;
    assert!(status == 401 && text.contains("older version"), "{status} {text}");
}
