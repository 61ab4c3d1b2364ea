//! Feedback belongs to its hand-in.

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::VideoId;
use triton_records::RecordKey;
use triton_testkit::Work;

use super::{lesson, notices, read, write};
use crate::api::{
    accounts::many_people::user_id,
    collections::{School, collection, loans, unzip},
};

const THREAD: [&str; 3] = ["Speak up", "I will", "Good"];

/// A school whose editor has given feedback on a moment of the pupil's hand-in, and the path of that video.
async fn hand_in_with_feedback() -> (School, String) {
    let (school, video) = lesson().await;
    let School { people, editor, pupil, .. } = &school;
    write(editor, &video, json!({"text": "For the class"}), 201).await;
    let sender = user_id(&people.admin, "pupil").await;
    let hand_in = json!({"link": VideoId::generate(), "len_bytes": 1, "sender": sender, "is_released": false});
    edit_record(&school, &video, |record| record["hand_in"] = hand_in).await;
    let thread = write(editor, &video, json!({"text": THREAD[0], "at_ms": 500}), 201).await;
    write(pupil, &video, json!({"text": THREAD[1], "reply_to": thread}), 201).await;
    write(editor, &video, json!({"text": THREAD[2], "reply_to": thread}), 201).await;
    (school, video)
}

/// A real hand-in and a real replacement would have to be encoded.
async fn edit_record(school: &School, video: &str, edit: impl FnOnce(&mut Value)) {
    let key: RecordKey = RecordKey::video(video.rsplit('/').next().unwrap().parse().unwrap()).into();
    let mut record = school.web.running().store().get::<Value>(&key).await.unwrap().unwrap().value;
    edit(&mut record);
    school.web.put_record(key, record).await;
}

#[tokio::test]
async fn feedback_of_a_removed_person_stays_without_the_name() {
    let (School { web, people, pupil, .. }, video) = &hand_in_with_feedback().await;
    let editor = format!("/api/v1/users/{}", user_id(&people.admin, "editor").await);
    assert_eq!(people.admin.status(Method::DELETE, &editor).await, 204);
    web.round(Work::CommentSweep).await;
    assert_eq!(read(&people.owner, video, "").await, THREAD);
    let first = &pupil.json(&format!("{video}/comments")).await["items"][0];
    assert_eq!([&first["author"], &first["author_removed"]], [&json!("removed person"), &json!(true)]);
}

#[tokio::test]
async fn sender_keeps_the_feedback_but_gets_nothing_of_a_replacing_file() {
    let (school, video) = &hand_in_with_feedback().await;
    let School { people, editor, pupil, .. } = school;
    edit_record(school, video, |record| record["original"]["upload"] = json!(VideoId::generate())).await;
    editor.send(Method::PATCH, video, json!({"title": "Secret title"}), 200).await;
    write(editor, video, json!({"text": "Secret moment", "at_ms": 200}), 201).await;

    assert_eq!(pupil.get(video).await.0, 404);
    assert_eq!(people.viewer.get(&format!("{video}/comments")).await.0, 404);
    assert_eq!(read(pupil, video, "").await, THREAD);
    assert!(notices(pupil).await.is_empty());
    let files = unzip(pupil, &format!("/api/v1/users/{}/export", user_id(&people.admin, "pupil").await)).await;
    let export: String = files.iter().map(|file| String::from_utf8_lossy(&file.1)).collect();
    assert!(THREAD.iter().all(|text| export.contains(text)) && !export.contains("Secret"), "{export}");
}

#[tokio::test]
async fn feedback_follows_a_moved_hand_in_only_for_its_sender() {
    let (school, video) = &hand_in_with_feedback().await;
    let second = loans::second_course(school).await;
    school.people.owner.send(Method::PATCH, video, json!({"collection": second}), 200).await;
    assert_eq!(read(&school.pupil, video, "").await, THREAD);
    assert!(read(&school.people.creator, video, "").await.is_empty());
}

#[tokio::test]
async fn only_feedback_outlives_its_collection() {
    let (School { web, people, pupil, course, .. }, video) = &hand_in_with_feedback().await;
    assert_eq!(people.owner.status(Method::DELETE, &collection(course, "")).await, 204);
    web.round(Work::CommentSweep).await;
    assert_eq!(read(pupil, video, "").await, THREAD);
    assert_eq!(web.running().store().list::<Value>("comment/", 9).await.unwrap().len(), THREAD.len());
}

#[tokio::test]
async fn answer_to_the_senders_own_question_is_feedback() {
    let (School { web, people, editor, pupil, course, .. }, video) = &hand_in_with_feedback().await;
    let question = write(pupil, video, json!({"text": "Is it long enough?"}), 201).await;
    write(editor, video, json!({"text": "It is", "reply_to": question}), 201).await;
    assert_eq!(people.owner.status(Method::DELETE, &collection(course, "")).await, 204);
    web.round(Work::CommentSweep).await;
    assert!(read(pupil, video, "").await.iter().any(|text| text == "It is"));
}
