//! Grades wait in the outbox while the learner is watching, and while the platform fails.

use std::time::Duration;

use reqwest::Method;
use serde_json::{Value, json};
use triton_http::Clock;
use triton_testkit::{Dialect, LearningPlatform, Visit, WebService, Work, clips, eventually};

use crate::{
    SETTLE_DEADLINE,
    api::{
        lti::{Launched, connect},
        statistics::course::view,
    },
    support::callers::People,
};

/// The time for which the grade of somebody who has not finished waits.
const WATCHING_PAUSE: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn grades_grow_with_the_watched_share_and_outlast_failures_and_a_crash() {
    let mut web = WebService::start(&[]).await;
    let (admin, platform) = (People::of(&web).await.admin, LearningPlatform::start(Dialect::Moodle).await);
    let platform_clock = Clock::default();
    let clock = platform_clock.clone();
    platform.follow(move || clock.now());
    connect(&admin, &platform, &web.origin).await;
    let (teacher, dir) =
        (Launched::by(&platform, &Visit::instructor("tom", "bio").picking()).await, tempfile::tempdir().unwrap());
    let video = teacher.upload(&clips::clip(dir.path(), "clip.mp4", 2, "160x90"), "private").await;
    teacher.ready(&video).await;
    let item = teacher.pick(&platform, json!({"videos": [video], "counts": true})).await.remove(0);
    let anna = Launched::by(&platform, &Visit::learner("anna", "bio").opening(&item)).await;
    let watch = async |range_ms| anna.send(Method::POST, "/api/v1/lti/session/progress", view(&[range_ms]), 204).await;

    watch([0, 1000]).await;
    watch([0, 1000]).await;
    web.round(Work::Statistics).await;
    // The platform refuses tokens from its future.
    platform_clock.advance(WATCHING_PAUSE);
    web.pass(WATCHING_PAUSE).await;
    eventually(SETTLE_DEADLINE, async || !platform.scores().is_empty()).await;

    platform.fail_scores(usize::MAX);
    watch([1000, 2000]).await;
    web.round(Work::Statistics).await;
    let is_waiting = async || admin.json("/api/v1/lti/refusals").await["items"][0]["reason"] == "grade";
    eventually(SETTLE_DEADLINE, is_waiting).await;
    web.process.kill();
    platform.fail_scores(0);
    web.restart().await;
    // The restart has set the service's clock back. The second minute skips the pause before the next attempt.
    platform_clock.advance(WATCHING_PAUSE);
    web.pass(2 * WATCHING_PAUSE).await;
    eventually(SETTLE_DEADLINE, async || platform.scores().len() >= 2).await;

    let share = |score: &Value| score["scoreGiven"].as_f64().unwrap() / score["scoreMaximum"].as_f64().unwrap();
    let shares: Vec<f64> = platform.scores().iter().map(share).collect();
    assert!(shares.len() == 2 && (0.45..=0.55).contains(&shares[0]) && shares[1] > 0.95, "{shares:?}");
}
