//! The day of deletion, and what a restore keeps of loans and ends.

use jiff::{SignedDuration, civil::Date, tz::TimeZone};
use reqwest::Method;
use serde_json::{Value, json};
use triton_metadata::store::catalog_copies::CatalogCopies;
use triton_testkit::{Work, eventually};

use super::{School, VIDEOS, collection, titles};
use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    support::{backups::Backups, callers::Caller, test_app::TestApp},
};

fn day_in(school: &School, days: i64) -> Date {
    TimeZone::UTC.to_datetime(school.web.now() + SignedDuration::from_hours(days * 24)).date()
}

/// Lends a new video of the course to a new collection of the pupil's class. Returns both.
async fn lend_one(school: &School) -> (String, String) {
    let (owner, video) = (&school.people.owner, school.lecture("Lent").await);
    let borrower = owner.add_collection(json!({"title": "Again", "shared_with": {"groups": ["7b"]}})).await;
    owner.send(Method::POST, &collection(&borrower, "/videos"), json!({"ids": [video], "lend": true}), 200).await;
    (video, borrower)
}

async fn assert_emptied(web: &TestApp, owner: &Caller, course: &str) {
    web.round(Work::DeletionDays).await;
    assert!(owner.json(course).await["delete_on"].is_null());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn own_videos_and_attendance_go_on_the_day_and_lent_videos_stay() {
    let mut school = School::start(NO_ENCODING).await;
    let (owner, course) = (school.people.owner.clone(), collection(&school.course, ""));
    let (own, (lent, _)) = (school.lecture("Own").await, lend_one(&school).await);
    for wrong in [day_in(&school, -1).to_string(), "2201-01-01".to_owned()] {
        owner.send(Method::PATCH, &course, json!({"delete_on": wrong}), 422).await;
    }
    school.editor.send(Method::PATCH, &course, json!({"delete_on": day_in(&school, 2)}), 403).await;
    school.edit_course(json!({"delete_on": day_in(&school, 2), "takes_attendance": true})).await;
    school.editor.send(Method::PATCH, &course, json!({"delete_on": null}), 403).await;
    let played = json!({"begins_view": true, "played": [{"start_ms": 0, "end_ms": 900}]});
    school.pupil.send(Method::POST, &format!("{VIDEOS}/{lent}/attendance"), played, 204).await;
    school.web.restart().await;
    let records = async || school.web.running().store().list::<Value>("attendance/", 9).await.unwrap().len();
    assert_eq!(records().await, 1);

    school.web.pass_hours(3 * 24);
    assert_emptied(&school.web, &owner, &course).await;
    assert_eq!(titles(&owner.json(&format!("{course}/videos")).await), ["Lent"]);
    assert_eq!(records().await, 0);
    let activity = async || school.people.admin.json("/api/v1/activity").await.to_string();
    eventually(SETTLE_DEADLINE, async || activity().await.contains("collection-emptied")).await;
    owner.send(Method::POST, &format!("{VIDEOS}/{own}/restore"), json!({}), 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restores_keep_loans_and_ends_and_a_passed_day_waits_for_the_owner() {
    const METADATA: &str = "/api/v1/admin/metadata";
    let (mut school, mut backups) = (School::start(NO_ENCODING).await, Backups::in_directory());
    let (admin, course) = (school.people.admin.clone(), collection(&school.course, ""));
    let ((lent, borrower), day, end) = (lend_one(&school).await, day_in(&school, 2), "2199-01-01T00:00:00Z");
    school.lecture("Own").await;
    school.edit(&lent, json!({"available_until": end})).await;
    school.edit_course(json!({"delete_on": day, "archived": true, "available_until": end})).await;

    let export = admin.get(&format!("{METADATA}?people=true")).await.1;
    let token = json!({"name": "backup", "scopes": ["read", "admin"]});
    let token = admin.send(Method::POST, "/api/v1/tokens", token, 201).await;
    backups.variables.push(("TRITON_TOKEN", token["secret"].as_str().unwrap().to_owned()));
    backups.run(&school.web, "create --renditions", 0);
    backups.variables.clear();
    let copies = CatalogCopies::beside(&school.web.data_dir().join("catalog.db"), school.web.clock().clone());
    copies.copy_now().await.unwrap();
    let copy = school.dir.path().join("catalog.db");
    std::fs::copy(&copies.list().unwrap()[0].path, &copy).unwrap();

    let (imported, restored) = (TestApp::start(NO_ENCODING).await, TestApp::start(NO_ENCODING).await);
    for web in [&imported, &restored, &school.web] {
        web.pass_hours(3 * 24);
    }
    let import = async |caller: &Caller| {
        let request = caller.request(Method::POST, &format!("{METADATA}?without_nodes=true")).body(export.clone());
        assert_eq!(request.send().await.unwrap().status(), 200);
    };
    import(&Caller::anonymous(&imported.origin)).await;
    import(&Caller::anonymous(&imported.origin).sign_in("admin").await).await;
    backups.run(&restored, "restore", 0);
    Caller::anonymous(&restored.origin).sign_in("admin").await.open_site().await;
    school.web.restart_with(&format!("--metadata=sqlite:{}", copy.display())).await;
    Caller::anonymous(&school.web.origin).sign_in("admin").await.open_site().await;

    let mut owners = Vec::new();
    for web in [&imported, &restored, &school.web] {
        let owner = Caller::anonymous(&web.origin).sign_in("owner").await;
        let (shown, video) = (owner.json(&course).await, owner.json(&format!("{VIDEOS}/{lent}")).await);
        let kept =
            ["deletion_waits", "delete_on", "archived", "available_until", "video_count"].map(|name| &shown[name]);
        assert_eq!(json!(kept), json!([true, day, true, end, 2]));
        assert_eq!(json!([video["loans"][0]["collection"], video["available_until"]]), json!([borrower, end]));
        owners.push(owner);
    }
    owners[0].send(Method::PATCH, &course, json!({"delete_on": day.yesterday().unwrap()}), 422).await;
    owners[0].send(Method::PATCH, &course, json!({"delete_on": day}), 200).await;
    assert_emptied(&imported, &owners[0], &course).await;
    for (owner, videos) in owners.iter().zip([1, 2, 2]) {
        assert_eq!(owner.json(&course).await["video_count"], videos);
    }
}
