//! Streams: who sees and manages them, and what their guest links show.

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::rest::stream::STREAM_LINKS_MAX;
use triton_testkit::eventually;

use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    api::accounts::many_people::{token, user_id},
    support::{
        callers::{Caller, People},
        test_app::{TestApp, service_log},
    },
};

const STREAMS: &str = "/api/v1/streams";

/// Creates a stream, and returns its path with the answer.
async fn create(owner: &Caller, new: Value) -> (String, Value) {
    let stream = owner.send(Method::POST, STREAMS, new, 201).await;
    (format!("{STREAMS}/{}", stream["id"].as_str().unwrap()), stream)
}

/// Begins a broadcast over HTTP, and returns the id of its video.
async fn broadcast(owner: &Caller, stream: &Value) -> Value {
    owner.send(Method::POST, "/api/v1/broadcasts", json!({"stream": stream["id"]}), 201).await["id"].take()
}

async fn end(owner: &Caller, video: &Value) {
    owner.send(Method::POST, &format!("/api/v1/videos/{}/end", video.as_str().unwrap()), json!({}), 200).await;
}

async fn open(guest: &Caller, link: &Value, status: u16) -> Value {
    let path = format!("/api/v1/stream-links/{}", token(link));
    guest.send(Method::POST, &path, json!({"password": "piano"}), status).await
}

async fn record(web: &TestApp, stream: &Value) -> Value {
    let id = stream["id"].as_str().unwrap().parse().unwrap();
    json!(web.running().store().stream(id).await.unwrap().unwrap().value)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn audience_sees_a_stream_and_only_its_managers_see_how_to_send() {
    let web = TestApp::start(&[NO_ENCODING, &["--rtmp-listen=127.0.0.1:0"]].concat()).await;
    let People { anonymous, admin, owner, creator, viewer } = People::of(&web).await;
    let (path, stream) = create(&owner, json!({"title": "Assembly"})).await;
    let key = stream["key"].as_str().unwrap();
    assert!(key.len() == 64 && key.bytes().all(|byte| byte.is_ascii_alphanumeric()));
    assert!(stream["rtmp_url"].as_str().unwrap().starts_with("rtmp://127.0.0.1:") && stream["rtmps_url"].is_null());
    let page = stream["url"].as_str().unwrap().strip_prefix(&web.origin).unwrap();
    let (status, html) = anonymous.get(page).await;
    assert!(status == 404 && !String::from_utf8_lossy(&html).contains("Assembly"));
    for (caller, count) in [(&owner, 1), (&admin, 1), (&creator, 0)] {
        let list = caller.json(STREAMS).await;
        assert!(list["items"].as_array().unwrap().len() == count && list["items"][0]["key"].is_null(), "{list}");
    }

    let first = broadcast(&owner, &stream).await;
    assert_eq!(owner.json(&path).await["video"], first);
    let course = json!({"title": "Art", "shared_with": {"users": ["viewer"]}, "editors": {"users": ["creator"]}});
    let course = owner.add_collection(course).await;
    owner.send(Method::PATCH, &path, json!({"title": "Hall"}), 200).await;
    assert_eq!(record(&web, &stream).await["has_changed"], false);
    owner.send(Method::PATCH, &path, json!({"collection": course}), 200).await;
    assert_eq!(record(&web, &stream).await["has_changed"], true);
    for caller in [&viewer, &creator] {
        let seen = caller.json(&path).await;
        assert!(["rtmp_url", "shared_with", "video"].iter().all(|field| seen[field].is_null()), "{seen}");
        caller.send(Method::POST, &format!("{path}/key"), json!({}), 403).await;
    }
    let foreign = admin.add_collection(json!({"title": "Staff"})).await;
    owner.send(Method::PATCH, &path, json!({"collection": foreign}), 404).await;
    admin.send(Method::PATCH, &path, json!({"collection": foreign}), 422).await;
    assert_eq!(owner.status(Method::DELETE, &format!("/api/v1/collections/{course}")).await, 204);
    assert!(viewer.status(Method::GET, &path).await == 404 && record(&web, &stream).await["collection"].is_null());

    owner.send(Method::PATCH, &path, json!({"visibility": "unlisted"}), 200).await;
    assert!(anonymous.json(&path).await["video"].is_null() && web.text(page).await.contains("Hall"));
    let renewed = owner.send(Method::POST, &format!("{path}/key"), json!({}), 200).await;
    let activity = admin.json("/api/v1/activity").await;
    let newest = &activity["items"][0];
    assert_eq!(json!([newest["event"], newest["subject"]]), json!(["stream-key-replaced", "Hall"]));
    let traces = format!("{} {activity} {}", service_log(), record(&web, &stream).await);
    assert!(
        renewed["key"] != key && [key, renewed["key"].as_str().unwrap()].iter().all(|key| !traces.contains(&key[32..]))
    );
    assert_eq!(owner.status(Method::DELETE, &path).await, 204);
    assert_eq!(owner.status(Method::GET, &path).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn running_broadcast_loses_the_people_who_lose_its_stream_and_gains_nobody() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, owner, creator, viewer, .. } = People::of(&web).await;
    let (path, stream) = create(&owner, json!({"title": "Hall", "visibility": "public"})).await;
    let video = format!("/api/v1/videos/{}", broadcast(&owner, &stream).await.as_str().unwrap());
    for (change, watchers, begins_anew) in [
        (json!({"visibility": "internal"}), [false, true, true], false),
        (json!({"visibility": "private", "shared_with": {"users": ["viewer"]}}), [false, false, true], false),
        (json!({"shared_with": {"users": ["creator"]}}), [false, false, false], true),
        (json!({"visibility": "public"}), [false, false, false], true),
    ] {
        owner.send(Method::PATCH, &path, change.clone(), 200).await;
        for (caller, watches) in [&anonymous, &creator, &viewer].into_iter().zip(watchers) {
            assert_eq!(caller.status(Method::GET, &video).await == 200, watches, "{} after {change}", caller.name);
        }
        assert_eq!(record(&web, &stream).await["has_changed"], begins_anew, "{change}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn running_broadcast_leaves_a_collection_with_its_stream() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { owner, viewer, .. } = People::of(&web).await;
    let course = owner.add_collection(json!({"title": "Art", "shared_with": {"users": ["viewer"]}})).await;
    let (path, stream) = create(&owner, json!({"title": "Hall", "collection": course})).await;
    let video = format!("/api/v1/videos/{}", broadcast(&owner, &stream).await.as_str().unwrap());
    assert_eq!(viewer.status(Method::GET, &video).await, 200);
    owner.send(Method::PATCH, &path, json!({"collection": null}), 200).await;
    assert_eq!(viewer.status(Method::GET, &video).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guest_link_covers_one_broadcast_unless_its_maker_chooses_all() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous: guest, owner, .. } = People::of(&web).await;
    let (path, stream) = create(&owner, json!({"title": "Wedding"})).await;
    let links = format!("{path}/links");
    let share = async |new: Value| owner.send(Method::POST, &links, new, 201).await;
    let (one, all) = (share(json!({"password": "piano"})).await, share(json!({"all_broadcasts": true})).await);
    guest.send(Method::POST, &format!("/api/v1/stream-links/{}", token(&one)), json!({}), 401).await;
    let waiting = json!({"title": "Wedding", "shared_by": null, "link_expires_at": null, "video": null});
    assert_eq!(open(&guest, &one, 200).await, waiting);

    // A broadcast without content uses up no link.
    end(&owner, &broadcast(&owner, &stream).await).await;
    eventually(SETTLE_DEADLINE, || async { open(&guest, &one, 200).await == waiting }).await;

    let first = broadcast(&owner, &stream).await;
    let late = share(json!({})).await;
    assert_eq!(late["video"], first);
    let video = format!("/api/v1/videos/{}", first.as_str().unwrap());
    let slice = owner.request(Method::PUT, &format!("{video}/slices/0")).body("content");
    assert_eq!(slice.send().await.unwrap().status(), 204);
    end(&owner, &first).await;
    let next = share(json!({})).await;
    assert!(open(&guest, &next, 200).await["video"].is_null(), "a link shows no earlier broadcast");
    let second = broadcast(&owner, &stream).await;
    for (link, shown) in [(&one, &first), (&late, &first), (&all, &second), (&next, &second)] {
        assert_eq!(&open(&guest, link, 200).await["video"]["id"], shown, "{link}");
    }

    let copies = async || owner.json(&format!("{video}/links")).await["items"].as_array().unwrap().len();
    assert_eq!(copies().await, 3);
    assert_eq!(owner.status(Method::DELETE, &format!("{links}/{}", all["id"].as_str().unwrap())).await, 204);
    open(&guest, &all, 404).await;
    assert_eq!(copies().await, 2);
    assert_eq!(owner.status(Method::DELETE, &format!("{video}/links/{}", late["id"].as_str().unwrap())).await, 204);
    open(&guest, &late, 404).await;
    for _ in 3..STREAM_LINKS_MAX {
        share(json!({})).await;
    }
    owner.send(Method::POST, &links, json!({}), 409).await;
    assert_eq!(owner.status(Method::DELETE, &path).await, 204);
    open(&guest, &one, 404).await;
    assert!(copies().await == 0 && !service_log().contains(token(&one)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stream_follows_its_groups_and_its_heirs() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator, .. } = People::of(&web).await;
    admin.send(Method::POST, "/api/v1/groups", json!({"name": "7b"}), 201).await;
    let (path, stream) = create(&owner, json!({"title": "Lab", "shared_with": {"groups": ["7b"]}})).await;
    admin.send(Method::PATCH, "/api/v1/groups?name=7b", json!({"name": "8b"}), 200).await;
    assert_eq!(owner.json(&path).await["shared_with"]["groups"], json!(["8b"]));
    assert_eq!(admin.status(Method::DELETE, "/api/v1/groups?name=8b").await, 204);
    assert_eq!(owner.json(&path).await["shared_with"]["groups"], json!([]));

    let link = owner.send(Method::POST, &format!("{path}/links"), json!({}), 201).await;
    let belongings = format!("/api/v1/users/{}/belongings", user_id(&admin, "owner").await);
    let (listed, former) = (admin.json(&belongings).await, record(&web, &stream).await);
    assert_eq!(json!([listed["streams"], listed["links"][0]["title"]]), json!([1, "Lab"]));
    admin.send(Method::PATCH, &belongings, json!({"owner": "creator", "keep_links": true}), 200).await;
    assert!(creator.json(&path).await["can_manage"] == true && owner.status(Method::GET, &path).await == 404);
    assert_ne!(record(&web, &stream).await["key_hash"], former["key_hash"]);
    let heir = format!("/api/v1/users/{}", creator.json("/api/v1/session").await["user"]["id"].as_str().unwrap());
    creator.send(Method::PATCH, &heir, json!({"display_name": "Cora"}), 200).await;
    assert_eq!(open(&anonymous, &link, 200).await["shared_by"], "Cora");

    assert_eq!(admin.status(Method::DELETE, &format!("/api/v1/users/{}", user_id(&admin, "creator").await)).await, 204);
    open(&anonymous, &link, 404).await;
    assert_eq!(admin.send(Method::POST, &format!("{path}/key"), json!({}), 200).await["owner"], "admin");
}
