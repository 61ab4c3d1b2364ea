//! Sessions and invitations at two web services.

use std::time::{Duration, Instant};

use futures_util::future::join_all;
use reqwest::Method;
use serde_json::json;
use triton_api::NodeUrl;
use triton_testkit::{Etcd, StorageNode, WebService, eventually};

use crate::{
    READY_DEADLINE,
    api::accounts::many_people::token,
    support::callers::{Caller, PASSWORD, People},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn class_joins_at_the_same_moment_at_two_web_services_but_never_beyond_the_limit() {
    let (etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let (nodes, metadata) = ([node.url.clone()], etcd.url());
    let arguments = ["--metadata", &metadata, "--transcode-slots", "0"];
    let webs = [WebService::start_on(&nodes, &arguments).await, WebService::start_on(&nodes, &arguments).await];
    let People { admin, anonymous, .. } = People::set_up(&webs[0]).await;
    for uses_max in [0, 1001] {
        admin.send(Method::POST, "/api/v1/invitations", json!({"uses_max": uses_max}), 422).await;
    }
    let link = admin.send(Method::POST, "/api/v1/invitations", json!({"uses_max": 30, "groups": ["7b"]}), 201).await;
    assert_eq!(admin.json("/api/v1/groups").await["items"], json!([{"name": "7b", "members": 0}]));
    let path = format!("/api/v1/invitations/{}", token(&link));
    anonymous.send(Method::POST, &path, json!({"name": "early", "password": PASSWORD}), 201).await;
    anonymous.send(Method::POST, &path, json!({"name": "Early", "password": PASSWORD}), 409).await;
    assert_eq!(admin.json("/api/v1/invitations").await["items"][0]["uses"], 1, "a refusal costs no use");
    let other = anonymous.at(&webs[1].origin);
    eventually(READY_DEADLINE, async || other.status(Method::GET, &path).await == 200).await;

    let accept = async |(number, pupil): (u32, &Caller)| {
        let account = json!({"name": format!("pupil{number}"), "password": PASSWORD});
        pupil.request(Method::POST, &path).json(&account).send().await.unwrap().status().as_u16()
    };
    let mut statuses = join_all((0..35).zip([&anonymous, &other].into_iter().cycle()).map(accept)).await;
    statuses.sort_unstable();
    assert_eq!(statuses, [[201; 29].as_slice(), &[404; 6]].concat());
    eventually(READY_DEADLINE, async || admin.json("/api/v1/groups").await["items"][0]["members"] == 30).await;
    assert_eq!(admin.json("/api/v1/invitations").await["items"], json!([]));
}

/// Time limit until another web service knows about a session.
const SETTLE_DEADLINE: Duration = Duration::from_secs(30);

/// Two web services on one etcd: signing out at one counts at the other, and so do wrong passwords. Without etcd,
/// people stay signed in.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sessions_count_on_all_web_services_and_survive_an_outage_of_etcd() {
    let mut etcd = Etcd::start(1).await;
    let node = StorageNode::start(None).await;
    let nodes: Vec<NodeUrl> = vec![node.url.clone()];
    let args = ["--metadata", &etcd.url(), "--transcode-slots", "0"].map(str::to_owned);
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let (first, second) = (WebService::start_on(&nodes, &args).await, WebService::start_on(&nodes, &args).await);
    let People { viewer, creator, .. } = People::set_up(&first).await;
    let name = async |caller: &Caller| caller.at(&second.origin).json("/api/v1/session").await["user"]["name"].clone();
    let until_signed_in = async |caller: &Caller, user: &str| {
        eventually(SETTLE_DEADLINE, || async { name(caller).await == user }).await;
    };
    until_signed_in(&viewer, "viewer").await;
    assert_eq!(viewer.status(Method::DELETE, "/api/v1/session").await, 204);
    let until_signed_out = async |caller: &Caller| {
        eventually(SETTLE_DEADLINE, || async { name(caller).await.is_null() }).await;
    };
    until_signed_out(&viewer).await;

    let anonymous = Caller::anonymous(&first.origin);
    let lost = anonymous.sign_in("creator").await;
    let asked_at = Instant::now();
    let is_known = name(&lost).await == "creator";
    let has_waited = asked_at.elapsed() >= Duration::from_secs(1);
    assert!(is_known || has_waited, "a web service waits up to a second for a new session");
    until_signed_in(&lost, "creator").await;
    let newest = creator.json("/api/v1/sessions").await["items"][0]["id"].as_str().unwrap().to_owned();
    assert_eq!(creator.status(Method::DELETE, &format!("/api/v1/sessions/{newest}")).await, 204);
    until_signed_out(&lost).await;

    let guess = async |web: &WebService, password: &str, expected: u16| {
        let guess = json!({"name": "owner", "password": password});
        anonymous.at(&web.origin).send(Method::POST, "/api/v1/session", guess, expected).await;
    };
    for _ in 0..5 {
        guess(&first, "wrong", 401).await;
        guess(&second, "wrong", 401).await;
    }
    for web in [&second, &first] {
        guess(web, PASSWORD, 429).await;
    }
    etcd.stop_all();
    for origin in [&first.origin, &second.origin] {
        assert_eq!(creator.at(origin).json("/api/v1/session").await["user"]["name"], "creator");
    }
    // The session cannot be deleted, but the browser forgets it.
    let answer = creator.request(Method::DELETE, "/api/v1/session").send().await.unwrap();
    assert_eq!(answer.status(), 503);
    let cookie = answer.headers()["set-cookie"].to_str().unwrap();
    assert!(cookie.starts_with("tritontube_session=; Path=/; Max-Age=0; "), "{cookie}");
}
