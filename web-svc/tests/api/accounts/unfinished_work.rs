//! Work of many commits is listed while it runs, and does not stay half done.

use reqwest::Method;
use serde_json::json;
use triton_api::clock;
use triton_records::RecordKey;
use triton_testkit::Work;

use super::many_people::user_id;
use crate::{
    NO_ENCODING,
    api::collections::{School, VIDEOS, loans::lend},
    support::{
        callers::{Caller, People},
        test_app::{TestApp, pass_hours},
    },
};

/// The severity and the code of each finding about unfinished work.
async fn unfinished(admin: &Caller) -> Vec<String> {
    let health = admin.json("/api/v1/admin/health").await;
    let findings = health["findings"].as_array().unwrap().iter();
    let texts = findings.map(|one| format!("{} {}", one["severity"].as_str().unwrap(), one["code"].as_str().unwrap()));
    texts.filter(|text| text.ends_with("-unfinished")).collect()
}

/// Marks a task of the administrator as running in the present process. A restart then interrupts it.
async fn mark(web: &TestApp, admin: &Caller, key: RecordKey, task: serde_json::Value) {
    let process = admin.json("/api/v1/admin/cluster").await["leader"].take();
    let by = user_id(admin, "admin").await;
    web.put_record(key, json!({"v": 1, "began_at": clock::now(), "task": task, "by": by, "process": process})).await;
}

/// A school whose owner has lent a video, and was disabled during a handover to this person. Returns the video's path, too.
async fn interrupted_handover(heir: &str) -> (School, String) {
    let mut school = School::at(TestApp::start(NO_ENCODING).await).await;
    let (admin, owner) = (&school.people.admin, &school.people.owner);
    let video = school.web.video().of(owner).visibility("private").create().await;
    lend(owner, &video, &school.course, 200).await;
    let person = user_id(admin, "owner").await;
    let task = json!({"kind": "handover", "person": person, "handover": {"owner": heir}});
    mark(&school.web, admin, RecordKey::task(person.parse().ok(), "1"), task).await;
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
async fn leader_finishes_an_interrupted_handover() {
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
async fn leader_finishes_an_interrupted_end_of_the_year() {
    let mut web = TestApp::start(NO_ENCODING).await;
    let admin = People::of(&web).await.admin;
    admin.add_person("ben", "viewer", &["7b"]).await;
    let run = json!({
        "v": 1, "number": 1, "plan_digest": "", "steps": [{"kind": "move", "from": "7b", "to": "8b"}], "steps_total": 1,
        "steps_done": 0, "started_at": clock::now(),
    });
    web.put_record(RecordKey::year_end(), run).await;
    mark(&web, &admin, RecordKey::task(None, "1"), json!({"kind": "year-end"})).await;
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
        web.put_record(key, json!({"v": 1, "began_at": clock::now()})).await;
    }
    pass_hours(2);
    assert_eq!(unfinished(&local).await, ["warning restore-unfinished", "warning import-unfinished"]);
    pass_hours(30 * 24);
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
        mark(&web, &admin, RecordKey::task(person.parse().ok(), "1"), task).await;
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
async fn later_handover_takes_the_place_of_an_interrupted_one() {
    let web = TestApp::start(NO_ENCODING).await;
    let admin = People::of(&web).await.admin;
    let person = user_id(&admin, "owner").await;
    let task = json!({"kind": "handover", "person": person, "handover": {"owner": "creator"}});
    mark(&web, &admin, RecordKey::task(person.parse().ok(), "1"), task).await;
    admin.send(Method::PATCH, &format!("/api/v1/users/{person}/belongings"), json!({"owner": "admin"}), 200).await;
    assert!(unfinished(&admin).await.is_empty());
}
