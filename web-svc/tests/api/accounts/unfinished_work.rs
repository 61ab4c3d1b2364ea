//! Work of many commits is listed while it runs, and does not stay half done.

use reqwest::Method;
use serde_json::json;
use triton_metadata::store::wait_for_change;
use triton_records::RecordKey;
use triton_testkit::{Work, eventually};

use super::many_people::user_id;
use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    api::collections::{School, VIDEOS, loans::lend, pending_edits::cut},
    support::{
        backups::Backups,
        callers::{Caller, People},
        test_app::{TestApp, service_log},
    },
};

/// The severity and the code of each finding about unfinished work.
async fn unfinished(admin: &Caller) -> Vec<String> {
    let health = admin.json("/api/v1/admin/health").await;
    let findings = health["findings"].as_array().unwrap().iter();
    let texts = findings.map(|one| format!("{} {}", one["severity"].as_str().unwrap(), one["code"].as_str().unwrap()));
    texts.filter(|text| text.ends_with("-unfinished")).collect()
}

/// Marks a task of the administrator as running in the present process, as version 0.4.0 does. A restart then interrupts it.
async fn mark(web: &TestApp, admin: &Caller, task: serde_json::Value) {
    let process = admin.json("/api/v1/admin/cluster").await["leader"].take();
    let by = user_id(admin, "admin").await;
    let key = RecordKey::task(&serde_json::from_value(task.clone()).unwrap(), "1");
    web.put_record(key, json!({"v": 1, "began_at": web.now(), "task": task, "by": by, "process": process})).await;
}

/// A school whose owner has lent a video, and was disabled during a handover to this person. Returns the video's path, too.
async fn interrupted_handover(heir: &str) -> (School, String) {
    let mut school = School::at(TestApp::start(NO_ENCODING).await).await;
    let (admin, owner) = (&school.people.admin, &school.people.owner);
    let video = school.web.video().of(owner).visibility("private").create().await;
    lend(owner, &video, &school.course, 200).await;
    let person = user_id(admin, "owner").await;
    let task = json!({"kind": "handover", "person": person, "handover": {"owner": heir}});
    mark(&school.web, admin, task).await;
    admin.send(Method::PATCH, &format!("/api/v1/users/{person}"), json!({"disabled": true}), 200).await;
    school.web.round(Work::Tasks).await;
    let video = format!("{VIDEOS}/{video}");
    assert_eq!(school.pupil.get(&video).await.0, 200);
    assert_eq!(unfinished(admin).await, ["advice handover-unfinished"]);

    school.web.restart().await;
    school.web.round(Work::Tasks).await;
    assert!(unfinished(&school.people.admin).await.is_empty());
    (school, video)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_finishes_an_interrupted_handover() {
    let (school, video) = interrupted_handover("creator").await;
    assert_eq!(school.people.creator.json(&video).await["loans"][0]["lent_by"], "creator");
    assert_eq!(school.pupil.get(&video).await.0, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn handover_that_cannot_finish_spares_no_loan() {
    let (school, video) = interrupted_handover("viewer").await;
    assert_eq!(school.pupil.get(&video).await.0, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_finishes_an_interrupted_end_of_the_year() {
    let mut web = TestApp::start(NO_ENCODING).await;
    let admin = People::of(&web).await.admin;
    admin.add_person("ben", "viewer", &["7b"]).await;
    let run = json!({
        "v": 1, "number": 1, "plan_digest": "", "steps": [{"kind": "move", "from": "7b", "to": "8b"}], "steps_total": 1,
        "steps_done": 0, "started_at": web.now(),
    });
    web.put_record(RecordKey::year_end(), run).await;
    mark(&web, &admin, json!({"kind": "year-end"})).await;
    assert_eq!(unfinished(&admin).await, ["advice year-end-unfinished"]);

    web.restart().await;
    web.round(Work::Tasks).await;
    assert!(unfinished(&admin).await.is_empty());
    assert_eq!(admin.json("/api/v1/groups").await["items"][0]["name"], "8b");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn interrupted_import_and_restore_become_warnings_and_lapse() {
    let web = TestApp::start(NO_ENCODING).await;
    let local = Caller::anonymous(&web.origin);
    for key in [RecordKey::metadata_import(), RecordKey::restore()] {
        web.put_record(key, json!({"v": 1, "began_at": web.now()})).await;
    }
    web.pass_hours(2);
    assert_eq!(unfinished(&local).await, ["warning restore-unfinished", "warning import-unfinished"]);
    web.pass_hours(30 * 24);
    assert!(unfinished(&local).await.is_empty() && !web.running().store().is_receiving_records().await.unwrap());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn interrupted_removal_is_finished_only_while_the_account_is_disabled() {
    let mut web = TestApp::start(NO_ENCODING).await;
    let admin = People::of(&web).await.admin;
    let mut paths = Vec::new();
    for (name, disabled) in [("owner", true), ("creator", false)] {
        let person = user_id(&admin, name).await;
        let task = json!({"kind": "removal", "person": person, "removal": {}});
        mark(&web, &admin, task).await;
        let path = format!("/api/v1/users/{person}");
        admin.send(Method::PATCH, &path, json!({"disabled": disabled}), 200).await;
        paths.push(path);
    }
    web.restart().await;
    web.round(Work::Tasks).await;
    assert_eq!([admin.get(&paths[0]).await.0, admin.get(&paths[1]).await.0], [404, 200]);
    assert!(unfinished(&admin).await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn later_handover_leaves_no_mark_of_an_interrupted_one() {
    let web = TestApp::start(NO_ENCODING).await;
    let admin = People::of(&web).await.admin;
    let person = user_id(&admin, "owner").await;
    let task = json!({"kind": "handover", "person": person, "handover": {"owner": "creator"}});
    mark(&web, &admin, task).await;
    admin.send(Method::PATCH, &format!("/api/v1/users/{person}/belongings"), json!({"owner": "admin"}), 200).await;
    assert!(unfinished(&admin).await.is_empty());
}

#[tokio::test]
async fn removal_finishes_an_earlier_handover_first() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, creator, .. } = People::of(&web).await;
    let video = web.video().of(&owner).visibility("private").create().await;
    let person = user_id(&admin, "owner").await;
    mark(&web, &admin, json!({"kind": "handover", "person": person, "handover": {"owner": "creator"}})).await;
    assert_eq!(admin.status(Method::DELETE, &format!("/api/v1/users/{person}")).await, 204);
    assert_eq!(creator.get(&format!("{VIDEOS}/{video}")).await.0, 200);
}

#[tokio::test]
async fn handover_outlives_its_request() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, .. } = People::of(&web).await;
    for _ in 0..20 {
        owner.add_collection(json!({"title": "Course"})).await;
    }
    let path = format!("/api/v1/users/{}/belongings", user_id(&admin, "owner").await);
    let mut changes = web.running().store().subscribe();
    tokio::select! {
        _ = admin.send(Method::PATCH, &path, json!({"owner": "creator"}), 200) => {}
        () = wait_for_change(&mut changes, |key| key.collection_id().is_some()) => {}
    }
    eventually(SETTLE_DEADLINE, async || admin.json(&path).await["collections"] == 0).await;
    assert!(!service_log().contains("an interrupted task continues"));
}

#[tokio::test]
async fn stopped_handover_warns_and_spares_the_videos_until_it_is_repeated() {
    let (school, _) = interrupted_handover("viewer").await;
    let admin = &school.people.admin;
    let person = format!("/api/v1/users/{}", user_id(admin, "owner").await);
    let warns = async || admin.json("/api/v1/admin/health").await.to_string().contains("handover-stopped");
    admin.send(Method::POST, &format!("{person}/removal"), json!({"trash_videos": true}), 409).await;
    assert!(warns().await);
    admin.send(Method::PATCH, &format!("{person}/belongings"), json!({"owner": "creator"}), 200).await;
    assert!(!warns().await);
}

#[tokio::test]
async fn interrupted_renaming_is_finished_without_letting_the_class_wait() {
    let mut school = School::at(TestApp::start(NO_ENCODING).await).await;
    let admin = &school.people.admin;
    let video = school.lecture("Mitosis").await;
    cut(&school, &video).await;
    admin.send(Method::PATCH, "/api/v1/groups?name=7b", json!({"name": "8b"}), 200).await;
    // The state after a crash before the last step.
    let key = RecordKey::group(&blake3::hash(b"7b").to_hex());
    school.web.put_record(key, json!({"v": 1, "name": "7b", "renamed_to": "8b"})).await;
    assert_eq!(unfinished(admin).await, ["warning group-change-unfinished"]);
    mark(&school.web, admin, json!({"kind": "group", "name": "7b", "change": {"rename": {"to": "8b"}}})).await;

    school.web.restart().await;
    school.web.round(Work::Tasks).await;
    assert!(unfinished(admin).await.is_empty());
    assert_eq!(school.pupil.get(&format!("{VIDEOS}/{video}")).await.0, 200);
}

#[tokio::test]
async fn request_that_repeats_an_interrupted_one_succeeds() {
    let web = TestApp::start(NO_ENCODING).await;
    let admin = People::of(&web).await.admin;
    admin.send(Method::POST, "/api/v1/groups", json!({"name": "7b"}), 201).await;
    mark(&web, &admin, json!({"kind": "group", "name": "7b", "change": "delete"})).await;
    assert_eq!(admin.status(Method::DELETE, "/api/v1/groups?name=7b").await, 204);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restore_finishes_a_handover_and_names_a_removal_and_an_import() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, .. } = People::of(&web).await;
    owner.add_collection(json!({"title": "Course"})).await;
    let [leaver, removed] = [user_id(&admin, "owner").await, user_id(&admin, "viewer").await];
    mark(&web, &admin, json!({"kind": "handover", "person": leaver, "handover": {"owner": "creator"}})).await;
    admin.send(Method::PATCH, &format!("/api/v1/users/{removed}"), json!({"disabled": true}), 200).await;
    mark(&web, &admin, json!({"kind": "removal", "person": removed, "removal": {}})).await;
    web.put_record(RecordKey::metadata_import(), json!({"v": 1, "began_at": web.now()})).await;
    let token = json!({"name": "backup", "scopes": ["read", "admin"]});
    let token = admin.send(Method::POST, "/api/v1/tokens", token, 201).await;
    let mut backups = Backups::in_directory();
    backups.variables.push(("TRITON_TOKEN", token["secret"].as_str().unwrap().to_owned()));
    backups.run(&web, "create", 0);
    backups.variables.clear();

    let restored = TestApp::start(NO_ENCODING).await;
    backups.run(&restored, "restore", 0);
    restored.round(Work::Tasks).await;
    let admin = Caller::anonymous(&restored.origin).sign_in("admin").await;
    assert_eq!(admin.json(&format!("/api/v1/users/{leaver}/belongings")).await["collections"], 0);
    assert_eq!(admin.get(&format!("/api/v1/users/{removed}")).await.0, 200);
    assert!(admin.json("/api/v1/admin/health").await.to_string().contains("handover-stopped"));
    assert_eq!(unfinished(&admin).await, ["advice import-unfinished"]);
}
