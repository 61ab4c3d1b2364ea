//! Statistics survive cuts, new files, backups and exports, grow old, and end with their video.

use reqwest::{Method, multipart::Form};
use serde_json::{Value, json};
use triton_api::{CollectionId, UserId, VideoId};
use triton_records::{Deflated, RecordKey};
use triton_testkit::{Work, eventually};

use super::course::{Course, plays_at};
use crate::{
    READY_DEADLINE,
    support::{backups::Backups, callers::Caller, test_app::TestApp},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn curve_follows_cuts_and_begins_again_with_a_new_file() {
    let course = Course::on(TestApp::start(&[]).await, "public").await;
    let (owner, guest) = (&course.people.owner, &course.people.anonymous);
    for _ in 0..5 {
        course.watch(guest, &[[0, 6000]]).await;
    }
    let cuts = format!("{}/cuts", course.video);
    let keep = json!({"keep": [{"start_ms": 4000, "end_ms": 9000}]});
    assert!(owner.request(Method::PUT, &cuts).json(&keep).send().await.unwrap().status().is_success());
    eventually(READY_DEADLINE, async || owner.json(&course.video).await["cuts"]["pending"] == false).await;
    course.watch(guest, &[[1000, 3000]]).await;
    let figures = course.figures(6).await;
    assert_eq!(plays_at(&figures, [0, 1100, 2100, 3100]), [5, 6, 1, 0]);
    assert_eq!(figures["retention_ms"], owner.json(&course.video).await["duration_ms"]);
    assert!(owner.status(Method::DELETE, &cuts).await.is_success());
    eventually(READY_DEADLINE, async || owner.json(&course.video).await["cuts"].is_null()).await;
    assert_eq!(plays_at(&course.figures(6).await, [0, 5100, 6100, 7100]), [5, 6, 1, 0]);

    let form = Form::new().file("file", &course.clip).await.unwrap();
    let replaced = owner.request(Method::PUT, &format!("{}/file", course.video)).multipart(form).send().await.unwrap();
    assert!(replaced.status().is_success(), "{replaced:?}");
    eventually(READY_DEADLINE, async || owner.json(&course.video).await["files"]["former"][0].is_object()).await;
    assert_eq!(course.figures(6).await["retention"], json!([]));
    for _ in 0..5 {
        course.watch(guest, &[[8000, 9000]]).await;
    }
    let figures = course.figures(11).await;
    assert_eq!((plays_at(&figures, [0, 8100]), &figures["watched_ms"]), ([0, 5], &json!(37_000)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn statistics_attendance_and_comments_survive_a_restore_and_an_import_and_end_with_their_video() {
    let mut course = Course::on(TestApp::start(&[]).await, "public").await;
    course.take_attendance(true).await;
    course.attend(&course.people.viewer, &[[0, 10_000]], 204).await;
    for end_ms in [1000, 2000, 3000, 4000, 5000] {
        course.watch(&course.people.anonymous, &[[0, end_ms]]).await;
    }
    course.restart().await;
    let (statistics, attendance) =
        (format!("{}/statistics", course.video), format!("{}/attendance", course.collection));
    let comments = format!("{}/comments", course.video);
    course.people.owner.send(Method::PATCH, &course.collection, json!({"allow_comments": true}), 200).await;
    course.people.viewer.send(Method::POST, &comments, json!({"text": "Why?", "at_ms": 1000}), 201).await;
    let read = async |owner: &Caller| {
        (owner.json(&statistics).await, owner.json(&attendance).await, owner.json(&comments).await)
    };
    let before = read(&course.people.owner).await;
    assert_eq!((plays_at(&before.0, [0, 4100]), &before.1["items"][0]["finished"]), ([5, 1], &json!(1)));

    let mut backups = Backups::in_directory();
    backups.variables.push(("TRITON_TOKEN", course.admin_token().await));
    backups.run(&course.web, "create", 0);
    backups.variables.clear();
    let (restored, imported) = tokio::join!(TestApp::start(&[]), TestApp::start(&[]));
    backups.run(&restored, "restore", 0);
    Caller::anonymous(&restored.origin).sign_in("admin").await.open_site().await;
    let import = Caller::anonymous(&imported.origin).request(Method::POST, "/api/v1/admin/metadata?without_nodes=true");
    let import = import.header("content-type", "application/x-ndjson").body(course.export().await);
    assert_eq!(import.send().await.unwrap().status(), 200);
    for web in [&restored, &imported] {
        let owner = Caller::anonymous(&web.origin).sign_in("owner").await;
        owner.ready(&course.id).await;
        assert_eq!(read(&owner).await, before);
    }

    let owner = &course.people.owner;
    assert_eq!(owner.status(Method::DELETE, &course.video).await, 204);
    owner.send(Method::POST, &format!("{}/restore", course.video), Value::Null, 200).await;
    assert_eq!(read(owner).await, before);
    course.watch(owner, &[[0, 1000]]).await;
    assert_eq!(owner.status(Method::DELETE, &format!("{}?now=true", course.video)).await, 204);
    assert!(!course.export().await.contains("\"statistics/"));
    course.restart().await;
    assert!(!course.export().await.contains("\"statistics/"), "a late report must not bring them back");
    course.web.round(Work::StatisticsSweep).await;
    assert!(!course.export().await.contains("\"attendance/"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_merges_old_days_and_deletes_what_older_processes_have_left() {
    let course = Course::on(TestApp::start(&[]).await, "public").await;
    let old = json!({"v": 1, "periods": {"2019-03-01": [1, 10], "2019-07": [2, 20], "2020-01-05": [4, 40]}, "new": 1});
    let (key, orphan) = (RecordKey::statistics(course.id.parse().unwrap()), RecordKey::statistics(VideoId::generate()));
    let left = RecordKey::attendance(CollectionId::generate(), UserId::generate());
    for key in [&key, &orphan, &left] {
        course.web.put_record(key.clone(), old.clone()).await;
    }

    course.web.round(Work::StatisticsSweep).await;
    let export = course.export().await;
    assert!(!export.contains(orphan.as_str()) && !export.contains(left.as_str()));
    let line: Value = serde_json::from_str(export.lines().find(|line| line.contains(key.as_str())).unwrap()).unwrap();
    let Deflated::<Value>(merged) = serde_json::from_value(line["value"].clone()).unwrap();
    assert_eq!((&merged["periods"], &merged["new"]), (&json!({"2019": [3, 30], "2020": [4, 40]}), &json!(1)));
    let year = json!({"date": "2019-01-01", "last_date": "2019-12-31", "views": 3, "watched_ms": 30});
    assert_eq!(course.figures(7).await["days"][0], year);
}
