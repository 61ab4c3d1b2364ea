//! Followers hear of what is new, and of nothing older.

use jiff::SignedDuration;
use reqwest::Method;
use serde_json::json;

use super::{FRONT_PAGE, channel_path, listed, publish, save_channel, school_with_channel, user_path};
use crate::api::collections::{
    School, collection,
    notices::{read, unread},
};

const FOLLOW: &str = "/api/v1/channels/olga/follow";

/// Publishes a private video by a request, which causes notices.
async fn release(school: &School, title: &str, patch: serde_json::Value) -> String {
    let video = school.web.video().of(&school.people.owner).title(title).visibility("private").create().await;
    school.edit(&video, patch).await;
    video
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn follower_of_a_channel_gets_its_later_videos_while_they_are_listed() {
    let school = school_with_channel().await;
    let viewer = &school.people.viewer;
    release(&school, "Before", json!({"visibility": "public"})).await;
    school.web.pass_hours(1);
    assert!(listed(viewer, "followed=true").await.is_empty());
    assert_eq!(viewer.status(Method::PUT, FOLLOW).await, 204);
    assert!(unread(viewer).await.is_empty());

    school.web.pass_hours(1);
    let video = release(&school, "After", json!({"visibility": "public"})).await;
    assert_eq!(unread(viewer).await, ["New in “Olga Builds”: “After”"]);
    assert_eq!(listed(viewer, "followed=true&sort=published").await, ["After", "Before"]);
    assert!(unread(&school.people.creator).await.is_empty());

    school.edit(&video, json!({"visibility": "unlisted"})).await;
    assert!(unread(viewer).await.is_empty());
    assert_eq!(viewer.status(Method::DELETE, FOLLOW).await, 204);
    assert!(listed(viewer, "followed=true").await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn follower_of_a_collection_gets_no_notice_of_its_earlier_videos() {
    let school = school_with_channel().await;
    let viewer = &school.people.viewer;
    let series = school.people.owner.add_collection(json!({"title": "Wood", "visibility": "public"})).await;
    release(&school, "Before", json!({"collection": series})).await;
    school.web.pass_hours(1);
    assert!(viewer.status(Method::PUT, &collection(&series, "/pin")).await.is_success());
    assert!(unread(viewer).await.is_empty());

    // People who follow both sources get one notice.
    assert_eq!(viewer.status(Method::PUT, FOLLOW).await, 204);
    school.web.pass_hours(1);
    release(&school, "After", json!({"collection": series})).await;
    assert_eq!(unread(viewer).await, ["New in “Wood”: “After”"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn announced_stream_is_listed_for_its_audience_until_it_is_overdue() {
    let school = school_with_channel().await;
    let (owner, visitor) = (&school.people.owner, &school.people.anonymous);
    publish(&school, "Chair").await;
    let starts_at = school.web.now() + SignedDuration::from_hours(5);
    for visibility in ["public", "unlisted", "private"] {
        let stream = json!({"title": visibility, "visibility": visibility, "starts_at": starts_at});
        owner.send(Method::POST, "/api/v1/streams", stream, 201).await;
    }
    for path in [FRONT_PAGE, "/api/v1/channels/olga"] {
        let page = visitor.json(path).await;
        let titles: Vec<_> = page["upcoming"].as_array().unwrap().iter().map(|stream| &stream["title"]).collect();
        assert_eq!(titles, ["public"], "{path}");
    }
    school.web.pass_hours(8);
    assert_eq!(visitor.json(FRONT_PAGE).await["upcoming"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn follower_gets_no_second_notice_of_a_video_that_returns() {
    let school = school_with_channel().await;
    let viewer = &school.people.viewer;
    assert_eq!(viewer.status(Method::PUT, FOLLOW).await, 204);
    let video = release(&school, "Chair", json!({"visibility": "public"})).await;
    assert_eq!(unread(viewer).await.len(), 1);
    read(viewer).await;
    let in_hours = |hours| school.web.now() + SignedDuration::from_hours(hours);
    for patch in [
        json!({"available_until": "2020-01-01T00:00:00Z"}),
        json!({"available_until": null}),
        json!({"available_from": in_hours(1)}),
        json!({"available_from": in_hours(100)}),
        json!({"available_from": null}),
    ] {
        school.web.pass_hours(1);
        school.edit(&video, patch.clone()).await;
        assert!(unread(viewer).await.is_empty(), "{patch}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn followers_of_a_removed_channel_do_not_learn_of_the_next_one() {
    let school = school_with_channel().await;
    let (owner, viewer) = (&school.people.owner, &school.people.viewer);
    assert_eq!(viewer.status(Method::PUT, FOLLOW).await, 204);
    assert_eq!(owner.status(Method::DELETE, &channel_path(owner).await).await, 204);
    school.web.pass_hours(1);
    save_channel(owner, "another", 200).await;
    release(&school, "Chair", json!({"visibility": "public"})).await;
    assert_eq!(viewer.json("/api/v1/channels?followed=true").await["items"], json!([]));
    assert!(unread(viewer).await.is_empty() && listed(viewer, "followed=true").await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stream_does_not_enter_the_channel_of_its_heir() {
    let school = school_with_channel().await;
    let creator = &school.people.creator;
    let stream =
        creator.send(Method::POST, "/api/v1/streams", json!({"title": "Hall", "visibility": "public"}), 201).await;
    let handover = format!("{}/belongings", user_path(creator).await);
    school.people.admin.send(Method::PATCH, &handover, json!({"owner": "owner"}), 200).await;
    let shown = school.people.owner.json(&format!("/api/v1/streams/{}", stream["id"].as_str().unwrap())).await;
    assert_eq!((&shown["can_manage"], &shown["channel"]), (&json!(true), &json!(null)));
}
