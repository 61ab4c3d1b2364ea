//! The delivery of events. The Python package `standardwebhooks` checks the signatures.

use std::{collections::BTreeSet, fs, path::Path, time::Duration};

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::rest::webhook::EVENT_TYPES;
use triton_metadata::store::catalog_copies::CatalogCopies;
use triton_records::OutboxRecord;
use triton_testkit::{Program, WebService, clips, eventually, rtmp_argument};

use super::{pipeline::retried_captions::failing_ffmpeg, several_services::installation::Installation};
use crate::{
    READY_DEADLINE, SETTLE_DEADLINE,
    api::collections::hand_ins,
    support::{
        backups::Backups,
        callers::{Caller, People},
        room::Room,
        test_app::TestApp,
        webhook_receiver::{ALLOW_LOOPBACK, HANG, Received, Receiver, drained},
    },
};

const DELETED: &[&str] = &["video.deleted"];
const VERIFIER: &str = "
import json, sys, standardwebhooks
for request in json.load(open(sys.argv[2])):
    standardwebhooks.Webhook(sys.argv[1]).verify(request['body'], request['headers'])
";

#[track_caller]
fn assert_signed(secret: &str, requests: &[Received]) {
    let requests = requests.iter().map(|Received { headers, body, .. }| {
        let headers = headers.iter().map(|(name, value)| (name.as_str(), value.to_str().unwrap()));
        json!({"body": body, "headers": headers.collect::<Value>()})
    });
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("requests"), requests.collect::<Value>().to_string()).unwrap();
    let python = Path::new(env!("CARGO_MANIFEST_DIR")).join("../.run/checkers/bin/python");
    assert!(python.exists(), "run scripts/install.sh system");
    let verifier = Program::at(python, dir.path().join("log")).args(["-c", VERIFIER, secret]);
    let (status, log) = verifier.arg(dir.path().join("requests")).run(SETTLE_DEADLINE);
    assert!(status.success(), "{log}");
}

async fn delete(caller: &Caller, id: &str) {
    assert_eq!(caller.status(Method::DELETE, &format!("/api/v1/videos/{id}")).await, 204);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_event_arrives_once_for_its_cause() {
    let (dir, receiver) = (tempfile::tempdir().unwrap(), Receiver::start(204).await);
    let fault = dir.path().join("broken");
    let programs = failing_ffmpeg(dir.path(), &fault);
    let web = WebService::start_with(&[ALLOW_LOOPBACK, &rtmp_argument()], |web| web.env("PATH", &programs)).await;
    let People { anonymous, admin, owner, .. } = People::of(&web).await;
    let (webhook, secret) = receiver.subscribe(&admin, &EVENT_TYPES).await;
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");

    let lesson = owner.upload(&clip, "private").await;
    owner.ready(&lesson).await;
    let path = format!("/api/v1/videos/{lesson}");
    let captions = owner.request(Method::PUT, &format!("{path}/captions/en")).header("content-type", "text/vtt");
    assert!(captions.body("WEBVTT\n\n00:00.000 --> 00:01.000\nHello\n").send().await.unwrap().status().is_success());
    owner.send(Method::PATCH, &path, json!({"title": "Größe \"1\" <b>", "allow_comments": true}), 200).await;
    owner.send(Method::POST, &format!("{path}/comments"), json!({"text": "Why?"}), 201).await;
    delete(&owner, &lesson).await;
    owner.send(Method::DELETE, &format!("{path}?now=true"), json!({}), 204).await;

    fs::write(&fault, "").unwrap();
    let broken = owner.upload(&clip, "private").await;
    let path = format!("/api/v1/videos/{broken}");
    eventually(READY_DEADLINE, || async { owner.json(&path).await["state"] == "failed" }).await;
    fs::remove_file(&fault).unwrap();

    let course = owner.add_collection(json!({"title": "Course"})).await;
    let link = owner.send(Method::POST, &format!("/api/v1/collections/{course}/hand-in-links"), json!({}), 201).await;
    let (token, file) = (link["url"].as_str().unwrap().rsplit('/').next().unwrap(), fs::read(&clip).unwrap());
    let upload = hand_ins::begin(&anonymous, token, file.len()).await.unwrap();
    assert_eq!(hand_ins::append(&anonymous, &upload, token, &file).await, 204);
    let homework = upload.rsplit('/').next().unwrap();
    owner.ready(homework).await;

    let room = Room::of(&owner, json!({"title": "Assembly"})).await;
    room.send_all("", &room.clip(3, "160:90", ""), "").await;
    let broadcast = room.next_video("").await;
    room.wait(&broadcast, |video| video["playable"] == true).await;
    room.end(&broadcast).await;
    room.ready(&broadcast).await;

    receiver.wait_for(10).await;
    drained(&admin, &webhook).await;
    let requests = receiver.requests();
    assert_signed(&secret, &requests);
    let types_of = |id: &str| {
        let events = requests.iter().map(Received::event).filter(|event| event["data"]["video_id"] == id);
        events.map(|event| event["type"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    assert_eq!(types_of(&lesson), ["video.ready", "captions.ready", "comment.created", "video.deleted"]);
    assert_eq!(types_of(&broken), ["video.failed"]);
    assert_eq!(types_of(homework), ["hand_in.received", "video.ready"]);
    assert_eq!(types_of(broadcast.rsplit('/').next().unwrap()), ["live.started", "live.ended", "video.ready"]);
    assert_eq!(requests.len(), 10);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_services_send_no_doubles_and_lose_nothing_with_their_leader() {
    let mut installation = Installation::start(1, &[ALLOW_LOOPBACK, "--transcode-slots=0"]).await;
    let (receiver, (leader, other)) = (Receiver::start(204).await, installation.leader().await);
    let callers = [leader, other].map(|web| Caller::anonymous(&installation.webs[web].origin));
    let (webhook, secret) = receiver.subscribe(&callers[1], DELETED).await;
    eventually(SETTLE_DEADLINE, || async { callers[0].get(&webhook).await.0 == 200 }).await;
    let clip = installation.clip(1);
    let cause =
        async |number: usize| delete(&callers[number % 2], &callers[number % 2].upload(&clip, "public").await).await;
    for number in 0..6 {
        cause(number).await;
    }
    receiver.wait_for(6).await;
    drained(&callers[1], &webhook).await;
    assert_eq!(receiver.requests().len(), 6);

    // The leader dies with a failed message, one that is under way, and one that waits.
    receiver.answer_with(503);
    cause(0).await;
    receiver.wait_for(7).await;
    receiver.answer_with(HANG);
    cause(1).await;
    cause(0).await;
    receiver.wait_for(8).await;
    installation.webs[leader].process.kill();
    receiver.answer_with(204);
    let accepted = || receiver.requests().into_iter().filter(|request| request.answer == 204).collect::<Vec<_>>();
    eventually(SETTLE_DEADLINE, || async { accepted().len() >= 9 }).await;
    drained(&callers[1], &webhook).await;

    let requests = receiver.requests();
    assert_signed(&secret, &requests);
    let messages: BTreeSet<_> = requests.iter().map(|request| (request.id(), &request.body)).collect();
    let videos: BTreeSet<_> =
        accepted().iter().map(|request| request.event()["data"]["video_id"].to_string()).collect();
    assert_eq!((messages.len(), videos.len(), accepted().len()), (9, 9, 9));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hanging_receiver_times_out_and_delays_no_other() {
    let web = TestApp::start(&[ALLOW_LOOPBACK]).await;
    let (admin, hanging, healthy) =
        (Caller::anonymous(&web.origin), Receiver::start(HANG).await, Receiver::start(200).await);
    let (webhook, _) = hanging.subscribe(&admin, DELETED).await;
    healthy.subscribe(&admin, DELETED).await;
    for id in [web.video().create().await, web.video().create().await, web.video().create().await] {
        delete(&admin, &id).await;
        hanging.wait_for(1).await;
    }
    healthy.wait_for(3).await;
    let shown = admin.json(&webhook).await;
    assert_eq!(json!([shown["waiting"], shown["deliveries"]]), json!([3, []]), "the first attempt is still under way");
    let has_timed_out = || async { admin.json(&webhook).await["deliveries"][0]["error"] == "timeout" };
    eventually(Duration::from_secs(30), has_timed_out).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pauses_grow_and_a_message_is_dropped_after_a_day() {
    let (web, receiver) = (TestApp::start(&[ALLOW_LOOPBACK]).await, Receiver::start(500).await);
    let admin = Caller::anonymous(&web.origin);
    let (webhook, secret) = receiver.subscribe(&admin, DELETED).await;
    delete(&admin, &web.video().create().await).await;
    let (began, mut pauses) = (web.now(), Vec::new());
    let prefix = format!("outbox/{}/", webhook.rsplit('/').next().unwrap());
    let waiting =
        async || web.running().store().list::<OutboxRecord>(&prefix, 1).await.unwrap().pop().map(|one| one.1.value);
    for attempts in 1.. {
        receiver.wait_for(attempts as usize).await;
        eventually(SETTLE_DEADLINE, || async { waiting().await.is_none_or(|message| message.attempts >= attempts) })
            .await;
        let Some(message) = waiting().await else { break };
        pauses.push(web.now().duration_until(message.not_before));
        web.pass(pauses.last().unwrap().unsigned_abs() + Duration::from_secs(1)).await;
    }
    assert!(pauses[..7].is_sorted_by(|earlier, later| *earlier * 2 < *later), "{pauses:?}");
    assert!((22..24).contains(&began.duration_until(web.now()).as_hours()), "{pauses:?}");
    let requests = receiver.requests();
    assert!(requests.iter().all(|request| request.id() == requests[0].id()));
    assert_signed(&secret, &requests);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restores_send_nothing_old_and_pause_the_webhooks() {
    let (mut web, receiver) = (TestApp::start(&[ALLOW_LOOPBACK]).await, Receiver::start(503).await);
    let (admin, backups) = (Caller::anonymous(&web.origin), Backups::in_directory());
    let (kept, deleted) = (web.video().create().await, web.video().create().await);
    let (webhook, secret) = receiver.subscribe(&admin, &EVENT_TYPES).await;
    delete(&admin, &deleted).await;
    receiver.wait_for(1).await;
    backups.run(&web, "create", 0);
    let copies = CatalogCopies::beside(&web.data_dir().join("catalog.db"), web.clock().clone());
    copies.copy_now().await.unwrap();
    let dir = tempfile::tempdir().unwrap();
    let copy = dir.path().join("catalog.db");
    fs::copy(&copies.list().unwrap()[0].path, &copy).unwrap();

    web.restart_with(&format!("--metadata=sqlite:{}", copy.display())).await;
    let restored = TestApp::start(&[ALLOW_LOOPBACK]).await;
    backups.run(&restored, "restore", 0);
    receiver.answer_with(204);
    let earlier = receiver.requests().len();
    for (web, count) in [(&restored, 1), (&web, 2)] {
        let admin = Caller::anonymous(&web.origin);
        let shown = admin.json(&webhook).await;
        assert_eq!(json!([shown["paused"], shown["pause_reason"], shown["waiting"]]), json!([true, "restored", 0]));
        admin.send(Method::PATCH, &webhook, json!({"paused": false}), 200).await;
        // The backup has no renditions, so its video is encoded again. That is no news.
        admin.ready(&kept).await;
        delete(&admin, &kept).await;
        receiver.wait_for(earlier + count).await;
        drained(&admin, &webhook).await;
    }
    let requests = &receiver.requests()[earlier..];
    let events = requests.iter().map(Received::event).map(|event| json!([event["type"], event["data"]["video_id"]]));
    assert_eq!(events.collect::<Value>(), json!([["video.deleted", kept], ["video.deleted", kept]]));
    assert_signed(&secret, requests);
}
