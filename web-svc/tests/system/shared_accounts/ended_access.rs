//! Links and audiences that end at one web service end at all of them.

use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::NodeUrl;
use triton_testkit::{Etcd, StorageNode, WebService, clips, eventually};

use crate::{
    READY_DEADLINE,
    api::{
        access::sharing::{first_segment, path_of},
        collections::{
            School, VIDEOS, collection,
            loans::{lend, second_course},
            plays, segment,
            ways_to_watch::{LATER, ready_lecture},
        },
    },
    support::{callers::People, test_app::TestApp},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn former_viewers_stop_on_every_web_service() {
    let (etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let (nodes, metadata) = ([node.url.clone()], etcd.url());
    let school = School::at(TestApp::start_on(&node.url, &metadata).await).await;
    let second = WebService::start_on(&nodes, &["--metadata", &metadata, "--transcode-slots", "0"]).await;
    let video = ready_lecture(&school).await;
    let (path, course) = (format!("{VIDEOS}/{video}"), collection(&school.course, ""));
    let services = [school.people.anonymous.clone(), school.people.anonymous.at(&second.origin)];
    let class = json!({"shared_with": {"groups": ["7b"]}});
    let borrower = second_course(&school).await;
    for ends_by_time in [false, true] {
        lend(&school.people.owner, &video, &borrower, 200).await;
        let end = jiff::Timestamp::now() + Duration::from_secs(4);
        let timed = json!({"available_until": ends_by_time.then_some(end)});
        school.people.owner.send(Method::PATCH, &collection(&borrower, ""), timed, 200).await;
        let hot = segment(&school.people.viewer.json(&path).await);
        for service in &services {
            eventually(READY_DEADLINE, async || service.get(&hot).await.0 == 200).await;
        }
        if ends_by_time {
            tokio::time::sleep(end.duration_since(jiff::Timestamp::now()).try_into().unwrap_or_default()).await;
        } else {
            school.people.owner.send(Method::DELETE, &format!("{path}/loans/{borrower}"), Value::Null, 204).await;
        }
        for service in &services {
            eventually(Duration::from_secs(5), async || service.get(&hot).await.0 == 404).await;
        }
    }
    for (method, target, change, undo) in [
        (Method::PATCH, &path, json!({"collection": null}), json!({"collection": school.course})),
        (Method::PATCH, &path, json!({"available_from": LATER}), json!({"available_from": null})),
        (Method::PATCH, &course, json!({"shared_with": {}}), class),
        (Method::DELETE, &course, Value::Null, Value::Null),
    ] {
        let shown = school.pupil.json(&path).await;
        let (hot, download) = (segment(&shown), shown["download"].as_str().unwrap());
        let by_download_grant =
            download.replace(&format!("{path}/download"), &format!("/media/{video}/1/audio-0/init.mp4"));
        for service in &services {
            eventually(READY_DEADLINE, async || service.get(&hot).await.0 == 200).await;
            assert!(plays(service, &hot).await);
        }
        school.people.owner.send(method, target, change.clone(), if undo.is_null() { 204 } else { 200 }).await;
        for service in &services {
            eventually(Duration::from_secs(5), async || service.get(&hot).await.0 == 404).await;
            assert!(service.get(download).await.0 == 404 && !plays(service, &by_download_grant).await, "{change}");
        }
        if !undo.is_null() {
            school.people.owner.send(Method::PATCH, target, undo, 200).await;
        }
        assert!(!plays(&services[0], &hot).await, "{change}: the address has ended for good");
    }
}

/// Two web services on one etcd: a link that is ended at one stops playback at both. Without etcd, people keep
/// watching.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ended_link_stops_playback_everywhere_while_others_play_on() {
    let dir = tempfile::tempdir().unwrap();
    let mut etcd = Etcd::start(1).await;
    let node = StorageNode::start(None).await;
    let nodes: Vec<NodeUrl> = vec![node.url.clone()];
    let metadata = etcd.url();
    let args = ["--metadata", &metadata];
    let (first, second) = (WebService::start_on(&nodes, &args).await, WebService::start_on(&nodes, &args).await);
    let People { anonymous, owner, creator, .. } = People::of(&first).await;
    let id = owner.upload(&clips::clip(dir.path(), "clip.mp4", 2, "160x90"), "private").await;
    owner.ready(&id).await;
    let links = format!("/api/v1/videos/{id}/links");
    let new = json!({"name": "Grandma", "password": "piano", "expires_at": "2100-01-01T00:00:00Z"});
    let link = owner.send(Method::POST, &links, new, 201).await;
    let other = owner.send(Method::POST, &links, json!({"download": true}), 201).await;
    assert_eq!(owner.json(&links).await["items"].as_array().unwrap().len(), 2);
    creator.send(Method::POST, &links, json!({}), 404).await;

    let token = |link: &Value| path_of(&link["url"]).strip_prefix("/s/").unwrap().to_owned();
    let open = format!("/api/v1/links/{}", token(&link));
    let page = String::from_utf8(anonymous.get(&format!("/s/{}", token(&link))).await.1).unwrap();
    assert!(page.contains("<title>TritonTube</title>") && !page.contains("clip"), "{page}");
    let refused = anonymous.request(Method::POST, &open).send().await.unwrap();
    assert_eq!(refused.status(), 401);
    assert!(!refused.text().await.unwrap().contains("clip"));
    anonymous.send(Method::POST, &open, json!({"password": "wrong"}), 401).await;
    let video = anonymous.send(Method::POST, &open, json!({"password": "piano"}), 200).await;
    assert_eq!((&video["shared_by"], &video["download"]), (&json!(null), &json!(null)));
    assert_eq!(video["can_manage"], false);
    let guest = anonymous.at(&second.origin);
    let segment = first_segment(&guest, &video).await;
    let own_segment = first_segment(&guest, &owner.json(&format!("/api/v1/videos/{id}")).await).await;
    let open_other = format!("/api/v1/links/{}", token(&other));
    let with_download = anonymous.send(Method::POST, &open_other, json!({}), 200).await;
    let other_segment = first_segment(&guest, &with_download).await;
    let download = with_download["download"].as_str().unwrap();
    assert_eq!(anonymous.status(Method::GET, download).await, 200);
    let grant = segment.split('/').nth(2).unwrap();
    let forbidden = format!("/g/{grant}/api/v1/videos/{id}/download");
    assert_eq!(anonymous.status(Method::GET, &forbidden).await, 404, "this link does not allow downloads");

    let link_path = format!("{links}/{}", link["id"].as_str().unwrap());
    assert_eq!(owner.status(Method::DELETE, &link_path).await, 204);
    let began = Instant::now();
    while guest.status(Method::GET, &segment).await != 404 {
        assert!(began.elapsed() < Duration::from_secs(5), "the link still plays");
    }
    assert_eq!(anonymous.status(Method::GET, &segment).await, 404);
    anonymous.send(Method::POST, &open, json!({"password": "piano"}), 404).await;
    for player in [&guest, &anonymous] {
        for path in [&own_segment, &other_segment] {
            assert_eq!(player.status(Method::GET, path).await, 200, "{path}");
            let (_, without_grant) = path.split_once("/media/").unwrap();
            assert_eq!(player.status(Method::GET, &format!("/media/{without_grant}")).await, 404, "{path}");
        }
    }
    owner.send(Method::POST, &format!("{link_path}/restore"), json!({}), 200).await;
    anonymous.send(Method::POST, &open, json!({"password": "piano"}), 200).await;
    owner.send(Method::PATCH, &format!("/api/v1/videos/{id}"), json!({"visibility": "internal"}), 200).await;
    owner.send(Method::PATCH, &format!("/api/v1/videos/{id}"), json!({"visibility": "private"}), 200).await;
    assert_eq!(anonymous.status(Method::GET, &other_segment).await, 200, "links do not depend on the visibility");

    etcd.stop_all();
    for origin in [&first.origin, &second.origin] {
        let player = anonymous.at(origin);
        let own = owner.at(origin).json(&format!("/api/v1/videos/{id}")).await;
        let shared = player.send(Method::POST, &open, json!({"password": "piano"}), 200).await;
        for video in [own, shared] {
            let segment = first_segment(&player, &video).await;
            assert_eq!(player.status(Method::GET, &segment).await, 200, "{segment}");
        }
    }
}
