//! Learners see the same figures as their trainer, also after late reports and new files.

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Work, clips};

use super::course::{Course, text, text_at, view};
use crate::support::{callers::Caller, test_app::TestApp};

impl Course {
    async fn with_attendance() -> Self {
        let course = Self::on(TestApp::start(&[]).await, "internal").await;
        course.take_attendance(true).await;
        course
    }

    async fn progress(&self, caller: &Caller) -> Value {
        caller.json(&format!("{}/progress", self.collection)).await
    }

    /// The share that counts, its version, and the outdated one.
    async fn share(&self, caller: &Caller) -> Value {
        let watched = &caller.json(&format!("{}/attendance", self.video)).await["watched"];
        json!([watched["percent"], watched["version"], watched["outdated_version"]])
    }

    async fn replace_with_one_second(&self, flags: &str) {
        let clip = clips::clip(self.clip.parent().unwrap(), "new.mp4", 1, "160x90");
        self.tritonctl(&format!("video replace VIDEO {} {flags}", clip.display())).await;
        self.people.owner.ready(&self.id).await;
    }

    async fn report_first_file(&self, caller: &Caller, range_ms: [u64; 2]) {
        caller.send(Method::POST, &format!("{}/attendance?generation=1", self.video), view(&[range_ms]), 204).await;
    }

    async fn table(&self) -> String {
        self.web.round(Work::Statistics).await;
        text_at(&self.people.owner, &format!("{}/attendance.csv", self.collection)).await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learner_and_trainer_count_the_same_videos() {
    let course = Course::with_attendance().await;
    let (owner, viewer) = (&course.people.owner, &course.people.viewer);
    let home = course.collection.rsplit('/').next().unwrap();
    let mut ended = String::new();
    for times in [json!({"available_from": "2199-01-01T00:00:00Z"}), json!({"available_until": "2020-01-01T00:00:00Z"})]
    {
        ended = format!("/api/v1/videos/{}", course.web.video().of(owner).seconds(10).within(home).create().await);
        owner.send(Method::PATCH, &ended, times, 200).await;
    }
    course.attend(viewer, &[[0, 9000]], 204).await;
    let own = course.progress(viewer).await;
    assert_eq!(own["completion"], json!({"finished": 1, "total": 2, "finished_all": false}));
    assert_eq!(own["videos"].as_array().unwrap().len(), 1, "a video that has ended is not named");

    course.web.round(Work::Statistics).await;
    let list = owner.json(&format!("{}/attendance", course.collection)).await;
    assert_eq!(list["assigned"].as_array().unwrap().len(), 2);
    assert_eq!(list["items"][0]["videos"][0], own["videos"][0]["watched"]);

    owner.status(Method::DELETE, &ended).await;
    assert_eq!(course.progress(viewer).await["completion"]["finished_all"], true);
    assert_eq!(course.progress(viewer).await["is_course_finished"], false, "a lesson has not begun");
    assert!(course.tritonctl("collection progress COLLECTION").await.contains("0 of 1 finished"));

    course.take_attendance(false).await;
    assert_eq!(viewer.status(Method::GET, &format!("{}/progress", course.collection)).await, 409);
    course.take_attendance(true).await;
    assert_eq!(course.share(viewer).await, json!([0, null, null]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn burst_of_repeated_reports_finishes_a_collection_and_ends_its_reminder() {
    let course = Course::with_attendance().await;
    let viewer = &course.people.viewer;
    course.people.admin.send(Method::POST, &format!("{}/reminders", course.collection), json!({}), 200).await;
    for _ in 0..45 {
        course.report_first_file(viewer, [5000, 10_000]).await;
    }
    assert_eq!(course.share(viewer).await, json!([50, 1, null]));
    assert!(text_at(viewer, "/api/v1/notifications").await.contains("reminder"));
    course.report_first_file(viewer, [0, 5000]).await;
    assert!(!text_at(viewer, "/api/v1/notifications").await.contains("reminder"));
    assert_eq!(viewer.json("/api/v1/collections?completion=true").await["items"][0]["completion"]["finished"], 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn former_file_keeps_counting_by_default_and_with_its_own_length() {
    let course = Course::with_attendance().await;
    let viewer = &course.people.viewer;
    course.replace_with_one_second("--no-wait").await;
    course.report_first_file(viewer, [0, 5000]).await;
    assert_eq!(course.share(viewer).await, json!([50, 1, null]));
    course.report_first_file(viewer, [5000, 10_000]).await;
    for person in [viewer, &course.people.creator] {
        course.attend(person, &[[0, 200]], 204).await;
    }
    let table = course.table().await;
    assert!(table.contains(",clip,clip: version watched (now 2)\r\n"), "{table}");
    assert!(table.contains(",0,20,2\r\n") && table.ends_with(",1,100,1\r\n"), "{table}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn former_file_does_not_count_while_people_must_watch_again() {
    let course = Course::with_attendance().await;
    let (owner, viewer) = (&course.people.owner, &course.people.viewer);
    course.report_first_file(viewer, [0, 5000]).await;
    course.replace_with_one_second("--no-wait --watch-again").await;
    course.attend(viewer, &[[0, 200]], 204).await;
    course.report_first_file(viewer, [0, 10_000]).await;
    assert!(course.table().await.ends_with(",0,20,2\r\n"));
    assert_eq!(course.share(viewer).await, json!([20, 2, 1]));
    assert!(course.tritonctl("collection attendance COLLECTION").await.contains("VERSION WATCHED"));

    let former = text(&owner.json(&course.video).await["files"]["former"][0]["id"]);
    course.tritonctl(&format!("video files VIDEO --restore {former}")).await;
    assert_eq!(course.share(viewer).await, json!([100, 1, null]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn late_report_keeps_its_share_after_the_former_file_is_deleted() {
    let course = Course::with_attendance().await;
    let owner = &course.people.owner;
    course.replace_with_one_second("--no-wait").await;
    let former = text(&owner.json(&course.video).await["files"]["former"][0]["id"]);
    course.tritonctl(&format!("video files VIDEO --delete {former}")).await;
    course.report_first_file(&course.people.viewer, [0, 3000]).await;
    assert_eq!(course.share(&course.people.viewer).await, json!([30, 1, null]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn late_report_is_measured_against_the_cut_that_was_played() {
    let course = Course::with_attendance().await;
    let (owner, viewer) = (&course.people.owner, &course.people.viewer);
    let keep = json!({"keep": [{"start_ms": 0, "end_ms": 2000}]});
    owner.send(Method::PUT, &format!("{}/cuts", course.video), keep, 202).await;
    let generation = owner.ready(&course.id).await["playback"]["generation"].take();
    course.report_first_file(&course.people.creator, [0, 2000]).await;
    assert_eq!(course.share(&course.people.creator).await[0], 20);

    assert!(owner.status(Method::DELETE, &format!("{}/cuts", course.video)).await.is_success());
    let late = format!("{}/attendance?generation={generation}", course.video);
    viewer.send(Method::POST, &late, view(&[[0, 2000]]), 204).await;
    assert_eq!(course.share(viewer).await[0], 100);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lesson_that_is_withheld_again_is_not_finished_in_any_figure() {
    let course = Course::with_attendance().await;
    let (owner, viewer) = (&course.people.owner, &course.people.viewer);
    course.attend(viewer, &[[0, 10_000]], 204).await;
    owner.send(Method::PATCH, &course.video, json!({"available_from": "2199-01-01T00:00:00Z"}), 200).await;
    assert!(course.table().await.ends_with(",0,100\r\n"));
    assert_eq!(course.progress(viewer).await["completion"]["finished"], 0);
}
