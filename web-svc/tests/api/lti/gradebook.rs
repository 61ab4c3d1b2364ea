//! The watched share of a video reaches the gradebook.

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Dialect, Visit, Work, eventually};

use super::{Campus, LAUNCH, Launched};
use crate::{SETTLE_DEADLINE, api::statistics::course::view};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_learners_get_grades_and_only_if_the_instructor_asks() {
    let campus = Campus::start(Dialect::Canvas).await;
    let platform = &campus.platform;
    let teacher = Launched::by(platform, &Visit::instructor("tom", "bio").picking()).await;
    let video = campus.video_of(&teacher).await;
    let plain = teacher.pick(platform, json!({"videos": [video]})).await.remove(0);
    let graded = teacher.pick(platform, json!({"videos": [video], "counts": true})).await.remove(0);
    assert!(graded["lineItem"].is_object(), "{graded}");

    let progress = format!("{LAUNCH}/progress");
    for (visit, status) in [
        (Visit::learner("ben", "bio").opening(&plain), 409),
        (Visit::instructor("tom", "bio").opening(&graded), 204),
        (Visit::learner("cleo", "copy").opening(&graded), 404),
    ] {
        let person = Launched::by(platform, &visit).await;
        assert_eq!(person.json(LAUNCH).await["counts"], status != 409);
        person.send(Method::POST, &progress, view(&[[0, 1000]]), status).await;
    }

    let anna = Launched::by(platform, &Visit::learner("anna", "bio").opening(&graded)).await;
    assert_eq!(anna.json(LAUNCH).await["counts"], true);
    anna.send(Method::POST, &progress, view(&[[0, 600]]), 204).await;
    anna.send(Method::POST, &progress, view(&[[400, 1000]]), 204).await;
    campus.web.round(Work::Statistics).await;
    let is_complete = |score: &Value| score["activityProgress"] == "Completed";
    eventually(SETTLE_DEADLINE, async || platform.scores().iter().any(is_complete)).await;
    let scores = platform.scores();
    assert!(scores.iter().all(|score| score["userId"] == "anna"), "{scores:?}");
    let last = scores.last().unwrap();
    assert_eq!(last["scoreGiven"].as_f64(), last["scoreMaximum"].as_f64(), "{last}");
}
