//! Access that begins or ends only because time passes.

use jiff::SignedDuration;
use reqwest::Method;
use serde_json::json;

use super::sharing::first_segment;
use crate::{
    NO_ENCODING,
    support::{callers::People, test_app::TestApp},
};

#[tokio::test]
async fn link_ends_and_withheld_video_appears_at_the_chosen_time() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, owner, .. } = People::of(&web).await;
    let private = web.video().of(&owner).visibility("private").create().await;
    let withheld = format!("/api/v1/videos/{}", web.video().of(&owner).create().await);
    let time = web.now() + SignedDuration::from_mins(90);
    owner.send(Method::PATCH, &withheld, json!({"available_from": time}), 200).await;
    let link =
        owner.send(Method::POST, &format!("/api/v1/videos/{private}/links"), json!({"expires_at": time}), 201).await;
    let open = format!("/api/v1/links/{}", link["url"].as_str().unwrap().rsplit('/').next().unwrap());
    let segment = first_segment(&anonymous, &anonymous.send(Method::POST, &open, json!({}), 200).await).await;

    for (of_link, of_withheld, listed) in [(200, 404, 0), (404, 200, 1)] {
        web.pass_hours(1);
        anonymous.send(Method::POST, &open, json!({}), of_link).await;
        assert_eq!([anonymous.get(&segment).await.0, anonymous.get(&withheld).await.0], [of_link, of_withheld]);
        assert_eq!(anonymous.json("/api/v1/videos").await["items"].as_array().unwrap().len(), listed);
    }
}

#[tokio::test]
async fn trash_and_unused_sessions_last_thirty_days() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, owner, viewer, .. } = People::of(&web).await;
    let video = format!("/api/v1/videos/{}", web.video().of(&owner).create().await);
    assert_eq!(owner.status(Method::DELETE, &video).await, 204);
    web.pass_hours(30 * 24 - 1);
    owner.send(Method::POST, &format!("{video}/restore"), json!({}), 200).await;
    assert_eq!(owner.status(Method::DELETE, &video).await, 204);
    web.pass_hours(2);
    assert_eq!(viewer.get("/api/v1/sessions").await.0, 401);

    web.pass_hours(6);
    web.round(triton_testkit::Work::Janitor).await;
    web.pass_hours(30 * 24 - 7);
    web.tidy_until(async || web.node().info().await.unwrap().blobs == 0).await;
    anonymous.sign_in("owner").await.send(Method::POST, &format!("{video}/restore"), json!({}), 404).await;
}
