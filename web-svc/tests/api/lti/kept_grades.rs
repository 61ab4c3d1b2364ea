//! Scores restore a grade that the platform has lost, and never lower one.

use std::time::Duration;

use triton_records::OutboxRecord;
use triton_testkit::{Dialect, eventually};

use super::{gradebook::Graded, text};
use crate::{SETTLE_DEADLINE, support::test_app::service_log};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_view_sends_the_score_again_only_if_the_platform_has_lost_it() {
    let graded = Graded::start(Dialect::Moodle).await;
    let platform = &graded.campus.platform;
    let visit = graded.visit();
    let anna = graded.launch(&visit).await;
    graded.watch(&anna, [0, 1000]).await;
    graded.watch(&anna, [0, 100]).await;
    assert_eq!(platform.scores().len(), 1);
    platform.unenrol("anna", "bio");
    assert_eq!(platform.grade(&visit), None);
    graded.watch(&graded.launch(&visit).await.caller, [0, 100]).await;
    assert_eq!(platform.grade(&visit), Some(100.0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn opening_the_link_sends_a_grade_whose_column_was_missing() {
    let graded = Graded::start(Dialect::Moodle).await;
    let platform = &graded.campus.platform;
    let visit = graded.visit();
    platform.hide_columns(true);
    graded.watch(&graded.launch(&visit).await.caller, [0, 1000]).await;
    assert_eq!(platform.grade(&visit), None);
    platform.hide_columns(false);
    graded.launch(&visit).await;
    eventually(SETTLE_DEADLINE, async || platform.grade(&visit) == Some(100.0)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn platform_that_never_shows_its_grade_gets_the_score_after_a_day() {
    let graded = Graded::start(Dialect::Moodle).await;
    let platform = &graded.campus.platform;
    let visit = graded.visit();
    platform.fail_results();
    graded.report(&graded.launch(&visit).await.caller, [0, 1000]).await;
    let reported_at = graded.campus.web.now();
    eventually(SETTLE_DEADLINE, async || {
        let waiting = graded.campus.web.running().store().list::<OutboxRecord>("outbox/", 1).await.unwrap();
        let Some((_, message)) = waiting.first() else { return true };
        if let Ok(pause) = Duration::try_from(message.value.not_before.duration_since(graded.campus.web.now())) {
            // The clock moves in full seconds.
            graded.campus.web.clock().advance(pause + Duration::from_secs(1));
        }
        false
    })
    .await;
    assert_eq!(platform.grade(&visit), Some(100.0));
    let waited_hours = graded.campus.web.now().duration_since(reported_at).as_hours();
    assert!((12..36).contains(&waited_hours), "{waited_hours}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_grade_is_only_raised() {
    let graded = Graded::start(Dialect::Moodle).await;
    let platform = &graded.campus.platform;
    let visit = graded.visit();
    platform.restore_grade(&visit, 54.0);
    let anna = graded.launch(&visit).await;
    graded.watch(&anna, [0, 280]).await;
    assert_eq!(platform.grade(&visit), Some(54.0));
    graded.watch(&anna, [280, 560]).await;
    assert_eq!(platform.grade(&visit), Some(56.0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn canvas_counts_one_attempt_and_its_grade_rises_also_without_one() {
    for attempts_max in [3, 0] {
        let graded = Graded::start(Dialect::Canvas).await;
        let platform = &graded.campus.platform;
        let visit = graded.visit();
        platform.limit_attempts(&visit, attempts_max);
        let anna = graded.launch(&visit).await;
        for percent in [40_u8, 92, 100] {
            graded.watch(&anna, [0, u64::from(percent) * 10]).await;
            assert_eq!(platform.grade(&visit), Some(f64::from(percent)));
        }
        assert_eq!(platform.attempts(&visit), attempts_max.min(1));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn teachers_own_grade_in_canvas_stays() {
    let graded = Graded::start(Dialect::Canvas).await;
    let platform = &graded.campus.platform;
    let visit = graded.visit();
    let anna = graded.launch(&visit).await;
    graded.watch(&anna, [0, 200]).await;
    platform.override_grade(&visit, 35.0);
    graded.watch(&anna, [200, 600]).await;
    graded.watch(&anna, [600, 1000]).await;
    assert_eq!(platform.grade(&visit), Some(35.0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refused_grade_names_person_video_and_cause_but_not_in_the_log() {
    let graded = Graded::start(Dialect::Moodle).await;
    graded.campus.platform.lock_grade(&graded.visit());
    graded.report(&graded.launch(&graded.visit()).await.caller, [0, 1000]).await;
    eventually(SETTLE_DEADLINE, async || !graded.campus.refusals().await.is_empty()).await;
    let detail = text(&graded.campus.refusals().await[0]["detail"]);
    let named = format!("Person anna for “{}”", text(&graded.link["title"]));
    assert!(detail.contains(&named) && detail.contains("may be locked"), "{detail}");
    assert!(!service_log().contains(&named));
}
