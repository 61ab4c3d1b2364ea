//! Visitors read only names that were chosen for them.

use reqwest::Method;
use serde_json::{Value, json};

use super::{comment, school_with, set, user_path};
use crate::api::collections::School;

async fn school_with_public_comments() -> (School, String) {
    let (school, video) = school_with("allow_public_comments").await;
    school.people.owner.send(Method::PATCH, &video, json!({"public_comments": true}), 200).await;
    (school, video)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn visitor_gets_neither_a_user_name_nor_an_address() {
    let (school, video) = school_with_public_comments().await;
    let viewer = &school.people.viewer;
    let first = comment(viewer, &video, json!({"text": "Thanks", "public": true})).await;
    comment(viewer, &video, json!({"text": "Again", "public": true, "reply_to": first["id"]})).await;
    let list = format!("{video}/comments?comment={}", first["id"].as_str().unwrap());
    for (display_name, expected) in
        [("viewer", None), ("Ines", Some("Ines")), ("ines@example.org", None), ("Ines <ines@example.org>", None)]
    {
        viewer.send(Method::PATCH, &user_path(viewer).await, json!({"display_name": display_name}), 200).await;
        assert_eq!(viewer.json(&list).await["public_name"].as_str(), expected);
        let page = school.people.anonymous.json(&list).await;
        for read in [&page["items"][0], &page["items"][0]["replies"][0], &page["linked"]] {
            assert_eq!(read["author"], expected.unwrap_or_default(), "{page}");
        }
        assert_eq!(school.people.owner.json(&list).await["items"][0]["author"], display_name);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_channel_does_not_rename_what_is_outside_of_it() {
    let (school, video) = school_with_public_comments().await;
    let (visitor, owner) = (&school.people.anonymous, &school.people.owner);
    set(&school, "allow_channels", true).await;
    owner.send(Method::PATCH, &user_path(owner).await, json!({"display_name": "Olga Berg"}), 200).await;
    comment(owner, &video, json!({"text": "Thanks", "public": true})).await;
    let link = owner.send(Method::POST, &format!("{video}/links"), json!({}), 201).await;
    let link = format!("/api/v1/links/{}", crate::api::collections::token(&link));
    let channel = format!("{}/channel", user_path(owner).await);
    owner.send(Method::PUT, &channel, json!({"handle": "owl", "name": "Night Owl"}), 200).await;
    for (in_channel, name) in [(false, "Olga Berg"), (true, "Night Owl")] {
        owner.send(Method::PATCH, &video, json!({"in_channel": in_channel}), 200).await;
        assert_eq!(visitor.json(&format!("{video}/comments")).await["items"][0]["author"], name);
        assert_eq!(visitor.send(Method::POST, &link, json!({}), 200).await["shared_by"], name);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn creator_with_a_channel_is_never_named_otherwise() {
    let (school, video) = school_with_public_comments().await;
    let owner = &school.people.owner;
    let list = format!("{video}/comments");
    let author = async || -> Value { school.people.anonymous.json(&list).await["items"][0]["author"].clone() };
    let channel = format!("{}/channel", user_path(owner).await);
    set(&school, "allow_channels", true).await;
    owner.send(Method::PATCH, &user_path(owner).await, json!({"display_name": "Olga Berg"}), 200).await;
    owner.send(Method::PUT, &channel, json!({"handle": "workshop", "name": "Workshop"}), 200).await;
    assert_eq!(owner.json(&list).await["public_name"], "Workshop");
    comment(owner, &video, json!({"text": "Thanks", "public": true})).await;
    assert_eq!(author().await, "Workshop");
    let question = comment(&school.people.viewer, &video, json!({"text": "Which glue?", "public": true})).await;
    comment(owner, &video, json!({"text": "Hide glue", "public": true, "reply_to": question["id"]})).await;
    let question = question["id"].as_str().unwrap();
    let page = school.people.anonymous.json(&format!("{list}?comment={question}")).await;
    assert_eq!(page["linked"]["replies"][0]["author"], "Workshop");
    assert_eq!(owner.status(Method::DELETE, &format!("{list}/{question}")).await, 204);

    owner.send(Method::PUT, &channel, json!({"handle": "workshop", "name": "Woodwork"}), 200).await;
    assert_eq!(author().await, "Woodwork");
    set(&school, "allow_channels", false).await;
    assert_eq!(author().await, "");
}
