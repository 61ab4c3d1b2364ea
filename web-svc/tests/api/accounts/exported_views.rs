//! A person's export shows no more and no less than the API shows to them, plus what they wrote.

use reqwest::Method;
use serde_json::json;

use super::many_people::user_id;
use crate::{
    NO_ENCODING,
    api::{
        collections::{School, VIDEOS, hand_ins::hand_in, loans::lend, unzip},
        videos::replacements::replace,
    },
    support::{callers::Caller, test_app::TestApp},
};

/// The names of the files in the export of a person, and the text of the JSON files.
async fn export(school: &School, caller: &Caller, person: &str) -> (Vec<String>, String) {
    let path = format!("/api/v1/users/{}/export", user_id(&school.people.admin, person).await);
    let files = unzip(caller, &path).await;
    let documents = files.iter().filter(|(name, _)| !name.starts_with("videos/"));
    let text: String = documents.map(|(_, content)| String::from_utf8_lossy(content)).collect();
    assert!(text.contains(person), "{text}");
    (files.into_iter().map(|(name, _)| name).collect(), text)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn export_hides_an_unlisted_collection_of_somebody_else() {
    let school = School::at(TestApp::start(NO_ENCODING).await).await;
    let School { people, editor, .. } = &school;
    let video = school.lecture("Mitosis").await;
    let secret = editor.add_collection(json!({"title": "Family", "visibility": "unlisted"})).await;
    lend(editor, &video, &secret, 200).await;
    let shown = people.owner.json(&format!("{VIDEOS}/{video}")).await;
    let handle = shown["loans"][0]["collection"].as_str().unwrap();
    assert_eq!(people.owner.status(Method::DELETE, &format!("{VIDEOS}/{video}/loans/{handle}")).await, 204);

    let (_, text) = export(&school, &people.owner, "owner").await;
    assert!(text.contains(handle) && !text.contains(&secret) && !text.contains("Family"), "{text}");
    assert!(export(&school, editor, "editor").await.1.contains(&secret));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn export_has_feedback_with_its_replies_while_the_sender_can_read_it() {
    let school = School::at(TestApp::start(NO_ENCODING).await).await;
    let School { people, pupil, .. } = &school;
    let video = format!("{VIDEOS}/{}", hand_in(&school, pupil).await);
    let comments = format!("{video}/comments");
    people.owner.send(Method::PATCH, &video, json!({"allow_comments": true}), 200).await;
    let thread = people.owner.send(Method::POST, &comments, json!({"text": "Well done"}), 201).await;
    people.owner.send(Method::POST, &comments, json!({"text": "Your mark is B", "reply_to": thread["id"]}), 201).await;
    pupil.send(Method::POST, &comments, json!({"text": "Thank you", "reply_to": thread["id"]}), 201).await;
    let counts = async || {
        let (_, text) = export(&school, pupil, "pupil").await;
        ["Well done", "Your mark is B", "Thank you"].map(|comment| text.matches(comment).count())
    };
    assert_eq!(counts().await, [1, 1, 1]);

    people.owner.send(Method::PATCH, &video, json!({"allow_comments": false}), 200).await;
    assert_eq!(counts().await, [1, 1, 1], "feedback needs no comments");

    people.owner.send(Method::PATCH, &video, json!({"collection": null}), 200).await;
    assert_eq!(counts().await, [1, 1, 1], "feedback stays with its hand-in");

    assert_eq!(people.owner.status(Method::DELETE, &video).await, 204);
    assert_eq!(counts().await, [0, 0, 1]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn export_has_nothing_of_the_file_that_has_replaced_a_hand_in() {
    let school = School::at(TestApp::start(&[]).await).await;
    let School { people, pupil, .. } = &school;
    let video = hand_in(&school, pupil).await;
    people.owner.ready(&video).await;
    let has_video = |names: &[String]| names.iter().any(|name| name.starts_with("videos/"));
    assert!(has_video(&export(&school, &people.admin, "pupil").await.0));

    assert_eq!(replace(&people.owner, &video, 900_000).await, 202);
    people.owner.ready(&video).await;
    let edited = people.owner.send(Method::PATCH, &format!("{VIDEOS}/{video}"), json!({"title": "Copied"}), 200).await;
    assert_eq!(edited["files"]["file_name"], "new.mp4");
    let (names, text) = export(&school, &people.admin, "pupil").await;
    assert!(!has_video(&names), "{names:?}");
    assert!(text.contains("Homework") && !text.contains("new.mp4") && !text.contains("Copied"), "{text}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn export_has_an_ended_hand_in_under_the_title_that_its_sender_gave_it() {
    let school = School::at(TestApp::start(NO_ENCODING).await).await;
    let video = format!("{VIDEOS}/{}", hand_in(&school, &school.pupil).await);
    let ended = json!({"title": "Copied", "available_until": "2020-01-01T00:00:00Z"});
    school.people.owner.send(Method::PATCH, &video, ended, 200).await;

    let (names, _) = export(&school, &school.people.admin, "pupil").await;
    let videos: Vec<_> = names.iter().filter(|name| name.starts_with("videos/")).collect();
    assert!(videos.len() == 1 && videos[0].contains("Homework"), "{names:?}");
}
