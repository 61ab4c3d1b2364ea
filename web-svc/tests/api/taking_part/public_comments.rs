//! Visitors read only the comments whose authors knew that they would.

use reqwest::Method;
use serde_json::{Value, json};

use super::{comment, school_with, set};
use crate::api::collections::School;

const SETTING: &str = "allow_public_comments";

async fn edit(school: &School, video: &str, patch: Value) {
    school.people.owner.send(Method::PATCH, video, patch, 200).await;
}

/// The texts that a visitor gets, with those of replies and of a linked thread.
async fn read_by_visitor(school: &School, video: &str, query: &str) -> Vec<String> {
    let page = school.people.anonymous.json(&format!("{video}/comments?{query}")).await;
    assert_eq!(page["marks"], json!([]));
    let threads =
        page["items"].as_array().unwrap().iter().chain(Some(&page["linked"]).filter(|linked| !linked.is_null()));
    let comments = threads.flat_map(|thread| [thread].into_iter().chain(thread["replies"].as_array().unwrap()));
    comments.map(|comment| comment["text"].as_str().unwrap().to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn visitor_reads_only_what_was_written_with_the_notice() {
    let (school, video) = school_with(SETTING).await;
    let viewer = &school.people.viewer;
    let earlier = comment(viewer, &video, json!({"text": "earlier", "public": true, "at_ms": 500})).await;
    edit(&school, &video, json!({"public_comments": true})).await;
    comment(viewer, &video, json!({"text": "from an old page"})).await;
    comment(viewer, &video, json!({"text": "private", "public": true, "private": true})).await;
    comment(viewer, &video, json!({"text": "below the earlier one", "public": true, "reply_to": earlier["id"]})).await;
    let open = comment(viewer, &video, json!({"text": "open", "public": true})).await;
    comment(viewer, &video, json!({"text": "reply without the notice", "reply_to": open["id"]})).await;
    comment(viewer, &video, json!({"text": "open reply", "public": true, "reply_to": open["id"]})).await;

    assert_eq!(read_by_visitor(&school, &video, "").await, ["open", "open reply"]);
    let linked = format!("comment={}", earlier["id"].as_str().unwrap());
    assert_eq!(read_by_visitor(&school, &video, &linked).await, ["open", "open reply"]);
    assert_eq!(viewer.json(&format!("{video}/comments")).await["items"].as_array().unwrap().len(), 4);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn discussion_of_a_class_never_becomes_public() {
    let (school, video) = school_with(SETTING).await;
    edit(&school, &video, json!({"public_comments": true, "collection": school.course})).await;
    let in_class = json!({"text": "in class", "public": true, "collection": school.course});
    assert_eq!(comment(&school.pupil, &video, in_class).await["public"], Value::Null);
    let of_class = format!("{video}/comments?collection={}", school.course);
    assert_eq!(school.people.anonymous.get(&of_class).await.0, 404);

    school.edit_course(json!({"visibility": "public"})).await;
    assert!(read_by_visitor(&school, &video, "").await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn visitor_needs_both_switches_and_can_change_nothing() {
    let (school, video) = school_with(SETTING).await;
    let visitor = &school.people.anonymous;
    let list = format!("{video}/comments");
    assert_eq!(visitor.get(&list).await.0, 401);
    edit(&school, &video, json!({"public_comments": true})).await;
    let open = comment(&school.people.viewer, &video, json!({"text": "open", "public": true})).await;
    let path = format!("{list}/{}", open["id"].as_str().unwrap());
    visitor.send(Method::POST, &list, json!({"text": "spam"}), 401).await;
    visitor.send(Method::PATCH, &path, json!({"text": "spam"}), 401).await;
    visitor.send(Method::DELETE, &path, json!({}), 401).await;
    visitor.send(Method::PATCH, &format!("{video}/discussion"), json!({"closed": true}), 401).await;

    edit(&school, &video, json!({"allow_comments": false})).await;
    assert!(read_by_visitor(&school, &video, "").await.is_empty());
    edit(&school, &video, json!({"allow_comments": true, "visibility": "internal"})).await;
    assert_eq!(visitor.get(&list).await.0, 404);
    edit(&school, &video, json!({"visibility": "public"})).await;
    assert_eq!(read_by_visitor(&school, &video, "").await, ["open"]);
    set(&school, SETTING, false).await;
    assert_eq!(visitor.get(&list).await.0, 401);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn comment_that_is_edited_without_the_notice_stays_hidden() {
    let (school, video) = school_with(SETTING).await;
    let viewer = &school.people.viewer;
    let rewrite = async |comment: &Value, text: &str| {
        let path = format!("{video}/comments/{}", comment["id"].as_str().unwrap());
        viewer.send(Method::PATCH, &path, json!({"text": text}), 200).await;
    };
    edit(&school, &video, json!({"public_comments": true})).await;
    let first = comment(viewer, &video, json!({"text": "first", "public": true})).await;
    let second = comment(viewer, &video, json!({"text": "second", "public": true})).await;
    rewrite(&first, "corrected").await;
    edit(&school, &video, json!({"public_comments": false})).await;
    rewrite(&second, "personal").await;
    edit(&school, &video, json!({"public_comments": true})).await;
    assert_eq!(read_by_visitor(&school, &video, "").await, ["corrected"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn discussion_of_a_collection_with_a_shortcut_never_becomes_public() {
    let (school, video) = school_with(SETTING).await;
    edit(&school, &video, json!({"public_comments": true})).await;
    school.edit_course(json!({"visibility": "public"})).await;
    let id = video.rsplit('/').next().unwrap();
    let entries = format!("/api/v1/collections/{}/videos", school.course);
    school.people.owner.send(Method::POST, &entries, json!({"ids": [id]}), 200).await;
    let in_class = json!({"text": "in class", "public": true, "collection": school.course});
    assert_eq!(comment(&school.pupil, &video, in_class).await["public"], Value::Null);
}
