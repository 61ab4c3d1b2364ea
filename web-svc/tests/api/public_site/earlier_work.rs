//! The videos and collections that a person had before their channel.

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::UserId;
use triton_records::RecordKey;

use super::{channel_path, listed, publish, save_channel};
use crate::{
    NO_ENCODING,
    api::collections::{School, VIDEOS, collection},
};

async fn save(school: &School, earlier_work: Option<bool>, status: u16) -> Value {
    let owner = &school.people.owner;
    let details = json!({"handle": "olga", "name": "Olga Builds", "earlier_work": earlier_work});
    owner.send(Method::PUT, &channel_path(owner).await, details, status).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_channel_shows_only_later_work() {
    let school = School::start(NO_ENCODING).await;
    let (visitor, owner) = (&school.people.anonymous, &school.people.owner);
    school.edit_course(json!({"visibility": "public"})).await;
    publish(&school, "Earlier").await;
    let trashed = format!("{VIDEOS}/{}", publish(&school, "Trashed").await);
    assert_eq!(owner.status(Method::DELETE, &trashed).await, 204);
    assert!(save(&school, None, 200).await["needs_review"].is_null());
    owner.send(Method::POST, &format!("{trashed}/restore"), json!({}), 200).await;
    publish(&school, "Later").await;
    save(&school, None, 200).await;
    assert_eq!(listed(visitor, "channel=olga").await, ["Later"]);
    assert!(visitor.json(&collection(&school.course, "")).await["channel"].is_null());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refused_handle_takes_no_video_out() {
    let school = School::start(NO_ENCODING).await;
    publish(&school, "Earlier").await;
    save_channel(&school.people.creator, "olga", 200).await;
    save(&school, None, 409).await;
    save_channel(&school.people.owner, "builds", 200).await;
    assert_eq!(listed(&school.people.anonymous, "channel=builds").await, ["Earlier"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn channel_that_never_asked_needs_a_review() {
    let school = School::start(NO_ENCODING).await;
    let (visitor, owner) = (&school.people.anonymous, &school.people.owner);
    publish(&school, "Earlier").await;
    let id: UserId = save(&school, Some(true), 200).await["owner_id"].as_str().unwrap().parse().unwrap();
    publish(&school, "Later").await;
    let mut record = school.web.running().store().channel(id).await.unwrap().unwrap().value;
    record.is_reviewed = false;
    for (answer, shown) in [(true, &["Later", "Earlier"][..]), (false, &["Later"])] {
        school.web.put_record(RecordKey::channel(id), json!(record)).await;
        assert_eq!(save(&school, None, 200).await["needs_review"], true);
        assert!(visitor.json("/api/v1/channels/olga").await["needs_review"].is_null());
        save(&school, Some(answer), 200).await;
        assert!(owner.json("/api/v1/channels/olga").await["needs_review"].is_null());
        assert_eq!(listed(visitor, "channel=olga").await, shown);
    }
}
