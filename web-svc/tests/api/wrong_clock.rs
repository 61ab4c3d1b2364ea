//! A wrong date deletes nothing for good.

use jiff::SignedDuration;
use reqwest::Method;
use serde_json::json;
use triton_testkit::Work;

use crate::{
    NO_ENCODING,
    support::{callers::Caller, test_app::TestApp, tus_client::Tus},
};

const TEN_YEARS: SignedDuration = SignedDuration::from_hours(3650 * 24);

async fn run_for_hours(web: &TestApp, hours: u64) {
    for _ in 0..hours / 6 {
        web.pass_hours(6);
        web.round(Work::Janitor).await;
    }
}

/// Returns the path of a video in the trash.
async fn delete_video(web: &TestApp) -> String {
    let video = format!("/api/v1/videos/{}", web.video().create().await);
    assert_eq!(Caller::anonymous(&web.origin).status(Method::DELETE, &video).await, 204);
    video
}

async fn restore(web: &TestApp, video: &str, status: u16) {
    Caller::anonymous(&web.origin).send(Method::POST, &format!("{video}/restore"), json!({}), status).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn start_with_a_clock_far_ahead_keeps_a_video_that_was_deleted_days_ago() {
    let mut web = TestApp::start(NO_ENCODING).await;
    let video = delete_video(&web).await;
    run_for_hours(&web, 5 * 24).await;
    web.clock().set_error(TEN_YEARS);
    web.restart().await;
    run_for_hours(&web, 2 * 24).await;
    web.clock().set_error(SignedDuration::ZERO);
    restore(&web, &video, 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_that_was_deleted_while_the_clock_was_behind_survives_the_correction() {
    let mut web = TestApp::start(NO_ENCODING).await;
    run_for_hours(&web, 5 * 24).await;
    web.clock().set_error(-TEN_YEARS);
    let video = delete_video(&web).await;
    web.clock().set_error(SignedDuration::ZERO);
    web.restart().await;
    run_for_hours(&web, 2 * 24).await;
    restore(&web, &video, 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_that_was_off_for_months_empties_its_trash_after_days_of_running() {
    let mut web = TestApp::start(NO_ENCODING).await;
    let video = delete_video(&web).await;
    run_for_hours(&web, 6).await;
    web.stop().await;
    web.pass_hours(60 * 24);
    web.restart().await;
    run_for_hours(&web, 4 * 24).await;
    restore(&web, &video, 404).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn clock_far_ahead_ends_no_upload_and_empties_no_collection() {
    let web = TestApp::start(NO_ENCODING).await;
    let local = Caller::anonymous(&web.origin);
    let tus = Tus::new(&web);
    let upload = tus.create(1000, &[]).await;
    let course = format!("/api/v1/collections/{}", local.add_collection(json!({"title": "Biology"})).await);
    let day = (web.now() + SignedDuration::from_hours(90 * 24)).strftime("%F").to_string();
    local.send(Method::PATCH, &course, json!({"delete_on": day}), 200).await;

    web.clock().set_error(TEN_YEARS);
    web.round(Work::Janitor).await;
    web.round(Work::DeletionDays).await;
    web.clock().set_error(SignedDuration::ZERO);
    assert_eq!(tus.head(&upload).await.status, 200);
    assert_eq!(local.json(&course).await["delete_on"], day);
}
