//! A collection records who has watched only while it is told to, and forgets it completely.

use reqwest::Method;
use serde_json::{Value, json};

use super::course::{Course, text, text_at, view};
use crate::support::{callers::Caller, test_app::TestApp};

impl Course {
    pub(crate) async fn take_attendance(&self, is_on: bool) {
        self.people.owner.send(Method::PATCH, &self.collection, json!({"takes_attendance": is_on}), 200).await;
    }

    pub(crate) async fn attend(&self, caller: &Caller, ranges_ms: &[[u64; 2]], status: u16) {
        caller.send(Method::POST, &format!("{}/attendance", self.video), view(ranges_ms), status).await;
    }

    async fn attendance(&self, query: &str) -> Value {
        self.people.owner.json(&format!("{}/attendance?{query}", self.collection)).await
    }

    async fn attendance_records(&self) -> usize {
        self.export().await.matches("\"attendance/").count()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn attendance_begins_with_its_switch_and_ends_with_the_switch_the_person_or_the_collection() {
    let mut course = Course::on(TestApp::start(&[]).await, "public").await;
    let (admin, owner) = (course.people.admin.clone(), course.people.owner.clone());
    let (viewer, creator) = (course.people.viewer.clone(), course.people.creator.clone());
    assert_eq!(viewer.json(&course.video).await["takes_attendance"], false);
    course.attend(&viewer, &[[0, 10_000]], 409).await;
    assert!(course.tritonctl("collection edit COLLECTION --attendance on").await.contains("Attendance"));
    assert_eq!(viewer.json(&course.video).await["takes_attendance"], true);
    assert_eq!(course.people.anonymous.json(&course.video).await["takes_attendance"], false);

    course.attend(&course.people.anonymous, &[[0, 10_000]], 401).await;
    course.watch(&admin, &[[0, 10_000]]).await;
    course.attend(&viewer, &[[0, 3000], [0, 3000]], 204).await;
    course.attend(&creator, &[[0, 5000]], 204).await;
    course.restart().await;
    course.attend(&creator, &[[5000, 9000]], 204).await;
    course.take_attendance(true).await;
    course.restart().await;
    let first = course.attendance("limit=1").await;
    let second = course.attendance(&format!("limit=1&cursor={}", text(&first["next_cursor"]))).await;
    let row = |page: &Value| {
        let person = &page["items"][0];
        json!([person["name"], person["videos"][0]["percent"], person["finished"]])
    };
    assert_eq!([row(&first), row(&second)], [json!(["creator", 90, 1]), json!(["viewer", 30, 0])]);
    assert!(second["next_cursor"].is_null(), "a report for the statistics names nobody");
    let file = text_at(&owner, &format!("{}/attendance.csv", course.collection)).await;
    assert!(file.contains("Videos finished,clip\r\ncreator,") && file.ends_with(",0,30\r\n"), "{file}");
    assert!(course.tritonctl("collection attendance COLLECTION").await.contains("viewer"));
    for list in ["attendance", "attendance.csv"] {
        assert_eq!(viewer.status(Method::GET, &format!("{}/{list}", course.collection)).await, 403);
    }
    assert!(!text_at(&admin, "/api/v1/admin/metadata?people=true").await.contains("\"attendance/"));

    assert!(course.tritonctl("user hand-over viewer").await.contains("Safety"));

    // Each end comes while a report still waits in memory.
    let person = text(&viewer.json("/api/v1/session").await["user"]["id"]);
    course.attend(&viewer, &[[3000, 4000]], 204).await;
    assert_eq!(admin.status(Method::DELETE, &format!("/api/v1/users/{person}")).await, 204);
    assert_eq!(course.attendance_records().await, 1);
    course.attend(&creator, &[[9000, 10_000]], 204).await;
    course.take_attendance(false).await;
    assert_eq!(course.attendance_records().await, 0);
    course.take_attendance(true).await;
    let changes = admin.json("/api/v1/activity").await;
    assert_eq!(changes["items"][0]["event"], "attendance-started");
    assert_eq!(changes["items"][1]["event"], "attendance-stopped");
    course.attend(&admin, &[[0, 1000]], 204).await;
    course.restart().await;
    assert_eq!((course.attendance_records().await, row(&course.attendance("").await)), (1, json!(["admin", 10, 0])));
    assert_eq!(owner.status(Method::DELETE, &course.collection).await, 204);
    assert_eq!(course.attendance_records().await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn list_of_everybody_shows_who_has_not_begun_and_who_finished_late() {
    let mut course = Course::on(TestApp::start(&[]).await, "private").await;
    let (admin, owner) = (course.people.admin.clone(), course.people.owner.clone());
    let ben = admin.add_person("ben", "viewer", &["7b"]).await;
    admin.add_person("cem", "viewer", &["7b"]).await;
    let patch = json!({"shared_with": {"users": ["creator"], "groups": ["7b"]}, "editors": {"users": ["creator"]}});
    owner.send(Method::PATCH, &course.collection, patch, 200).await;
    let due = async |caller: &Caller| caller.json("/api/v1/collections?due=true").await["items"][0]["due_at"].clone();
    for (hours_ago, is_listed) in [(8 * 24, false), (1, true)] {
        let due_at = jiff::Timestamp::now() - jiff::SignedDuration::from_hours(hours_ago);
        owner.send(Method::PATCH, &course.collection, json!({"due_at": due_at, "takes_attendance": true}), 200).await;
        assert_eq!(due(&ben).await == json!(due_at), is_listed);
    }
    assert!(due(&course.people.viewer).await.is_null());

    course.attend(&ben, &[[0, 5000]], 204).await;
    course.attend(&ben, &[[5000, 10_000]], 204).await;
    course.restart().await;
    let list = course.attendance("everybody=true").await;
    assert_eq!(list["not_begun"], json!([{"name": "cem", "display_name": "cem"}]));
    assert!(list["items"][0]["finished_at"].is_string() && course.attendance("").await["not_begun"].is_null());
    let file = text_at(&owner, &format!("{}/attendance.csv?everybody=true", course.collection)).await;
    assert!(file.contains("\r\ncem,cem,,0,not begun,,\r\nben,") && file.contains(",1,finished late,"), "{file}");

    // Only administrators may list all accounts.
    owner.send(Method::PATCH, &course.collection, json!({"visibility": "internal", "due_at": null}), 200).await;
    assert!(due(&ben).await.is_null());
    assert_eq!(course.attendance("everybody=true").await["not_begun"], list["not_begun"]);
    assert!(course.tritonctl("collection attendance COLLECTION --everybody").await.contains("viewer"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn later_pages_read_the_people_again_only_after_a_change() {
    let mut course = Course::on(TestApp::start(&[]).await, "public").await;
    course.take_attendance(true).await;
    for person in [&course.people.admin, &course.people.creator, &course.people.viewer] {
        course.attend(person, &[[0, 1000]], 204).await;
    }
    course.restart().await;
    let viewer = text(&course.people.viewer.json("/api/v1/session").await["user"]["id"]);
    let after = |page: &Value| format!("limit=1&cursor={}", text(&page["next_cursor"]));
    let first = course.attendance("limit=1").await;

    // This edit bypasses the journal, so only a page that reads the records again can show it.
    let catalog = format!("sqlite://{}", course.web.data_dir().join("catalog.db").display());
    let pool = sqlx::SqlitePool::connect(&catalog).await.unwrap();
    let edit = "UPDATE records SET value = json_set(value, '$.last_date', '2001-01-01') WHERE key LIKE 'attendance/%'";
    assert_eq!(sqlx::query(edit).execute(&pool).await.unwrap().rows_affected(), 3);
    let second = course.attendance(&after(&first)).await;
    assert_eq!(second["items"][0]["name"], "creator");
    assert_ne!(second["items"][0]["last_date"], "2001-01-01");

    let path = format!("/api/v1/users/{viewer}");
    course.people.admin.send(Method::PATCH, &path, json!({"display_name": "Zoe"}), 200).await;
    let third = course.attendance(&after(&second)).await;
    assert_eq!(third["items"][0]["display_name"], "Zoe");
    assert!(third["next_cursor"].is_null());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn figures_mark_a_video_that_the_class_cannot_watch_yet() {
    let course = Course::on(TestApp::start(&[]).await, "public").await;
    for (from, mark) in [("2199-01-01T00:00:00Z", json!(true)), ("2020-01-01T00:00:00Z", Value::Null)] {
        course.people.owner.send(Method::PATCH, &course.video, json!({"available_from": from}), 200).await;
        let figures = course.people.owner.json(&format!("{}/statistics", course.collection)).await;
        assert_eq!(figures["videos"][0]["unavailable"], mark);
    }
}
