//! Notices reach the people whom a change concerns, and leave with their rights.

use std::time::Duration;

use jiff::SignedDuration;
use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::eventually;

use super::{
    School, VIDEOS, collection, id,
    loans::{lend, second_course},
    upload,
};
use crate::{NO_ENCODING, READY_DEADLINE, support::callers::Caller};

const NOTICES: &str = "/api/v1/notifications";

pub(crate) async fn unread(who: &Caller) -> Vec<String> {
    let list = who.json(&format!("{NOTICES}?unread=true")).await;
    let notices = list["items"].as_array().unwrap().iter().filter(|notice| notice["kind"] != "warning");
    notices.map(|notice| notice["text"].as_str().unwrap().to_owned()).collect()
}

pub(crate) async fn read(who: &Caller) {
    who.send(Method::POST, &format!("{NOTICES}/read"), json!({}), 204).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn many_videos_make_one_notice_for_those_who_may_watch_them() {
    let school = School::start(NO_ENCODING).await;
    let School { people, pupil, course, .. } = &school;
    assert_eq!(unread(pupil).await, ["owner shared “Biology” with you"]);
    read(pupil).await;
    let mut ids = Vec::new();
    for number in 1..=3 {
        ids.push(
            school.web.video().of(&people.owner).title(&format!("Cell {number}")).visibility("private").create().await,
        );
    }
    let records = async || school.web.running().store().list::<Value>("notice/", 100).await.unwrap().len();
    let before = records().await;
    people.owner.send(Method::PATCH, VIDEOS, json!({"ids": ids, "set": {"collection": course}}), 200).await;
    assert_eq!(records().await, before + 1);
    assert_eq!(unread(pupil).await, ["3 new videos in “Biology”"]);
    assert!(unread(&people.owner).await.is_empty() && unread(&people.viewer).await.is_empty());

    let second = second_course(&school).await;
    read(&people.viewer).await;
    lend(&people.owner, &ids[0], &second, 200).await;
    let answer = people.viewer.request(Method::GET, NOTICES).header("accept-language", "de-DE").send().await.unwrap();
    let list: Value = answer.json().await.unwrap();
    assert_eq!((&list["unread"], &list["items"][0]["text"]), (&json!(1), &json!("Neu in „Second“: „Cell 1“")));
    assert_eq!(list["items"][0]["path"], format!("/v/{}?c={second}", ids[0]));
    people.owner.send(Method::DELETE, &format!("{VIDEOS}/{}/loans/{second}", ids[0]), json!({}), 204).await;
    assert!(unread(&people.viewer).await.is_empty());

    people.owner.send(Method::DELETE, &format!("{VIDEOS}/{}", ids[0]), json!({}), 204).await;
    school.edit(&ids[1], json!({"available_from": school.web.now() + SignedDuration::from_hours(2)})).await;
    assert_eq!(unread(pupil).await, ["New in “Biology”: “Cell 3”"]);
    school.edit(&ids[2], json!({"shared_with": {"users": ["viewer"]}})).await;
    assert_eq!(unread(&people.viewer).await, ["owner shared “Cell 3” with you"]);
    school.edit_course(json!({"shared_with": {}})).await;
    assert_eq!(pupil.json(NOTICES).await["items"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn notices_appear_at_their_time_while_they_hold() {
    let school = School::start(NO_ENCODING).await;
    let School { people, pupil, editor, course, .. } = &school;
    let in_days = |days: i64| school.web.now() + SignedDuration::from_hours(24 * days);
    let video = school.web.video().of(&people.owner).title("Mitosis").visibility("private").create().await;
    school.edit(&video, json!({"collection": course, "available_from": in_days(1)})).await;
    school.edit(&video, json!({"available_from": in_days(2)})).await;
    let early = school.web.video().of(&people.owner).title("Meiosis").visibility("private").create().await;
    school.edit(&early, json!({"collection": course, "available_from": in_days(1)})).await;
    school.edit(&early, json!({"available_from": null})).await;
    school.edit_course(json!({"due_at": in_days(6)})).await;
    school.edit_course(json!({"due_at": in_days(5), "delete_on": in_days(32).strftime("%F").to_string()})).await;
    read(pupil).await;
    read(editor).await;
    school.web.clock().advance(Duration::from_hours(30));
    assert!(unread(pupil).await.is_empty());
    school.web.clock().advance(Duration::from_hours(44));
    assert_eq!(unread(pupil).await, ["“Biology” is due in 2 days", "New in “Biology”: “Mitosis”"]);
    assert!(unread(editor).await[0].starts_with("The videos of “Biology” go to the trash in 2"));
    school.edit_course(json!({"due_at": null, "delete_on": null})).await;
    assert_eq!((unread(pupil).await.len(), unread(editor).await.len()), (1, 0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_is_announced_when_it_plays() {
    let school = School::start(&[]).await;
    read(&school.pupil).await;
    let fields = [("collection", school.course.as_str()), ("title", "Mitosis")];
    let video = id(&upload(&school.people.owner, &school.clip, &fields, 202).await);
    school.people.owner.ready(&video).await;
    eventually(READY_DEADLINE, async || !unread(&school.pupil).await.is_empty()).await;
    assert_eq!(unread(&school.pupil).await, ["New in “Biology”: “Mitosis”"]);

    let link =
        school.people.owner.send(Method::POST, &collection(&school.course, "/hand-in-links"), json!({}), 201).await;
    read(&school.pupil).await;
    read(&school.editor).await;
    let clip = std::fs::read(&school.clip).unwrap();
    let request = school.people.viewer.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    let request = request.header("hand-in-token", super::token(&link)).header("upload-length", clip.len());
    // The title is "Essay".
    let request =
        request.header("upload-metadata", "title RXNzYXk=").header("content-type", "application/offset+octet-stream");
    assert_eq!(request.body(clip).send().await.unwrap().status(), 201);
    eventually(READY_DEADLINE, async || !unread(&school.editor).await.is_empty()).await;
    assert_eq!(unread(&school.editor).await, ["viewer handed in “Essay” for “Biology”"]);
    assert!(unread(&school.pupil).await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn neither_a_comment_nor_its_notice_reveals_an_unlisted_collection() {
    let school = School::start(NO_ENCODING).await;
    let (owner, outsider) = (&school.people.owner, &school.people.viewer);
    school.edit_course(json!({"visibility": "unlisted", "allow_comments": true})).await;
    let comments = format!("{VIDEOS}/{}/comments", school.lecture("Mitosis").await);
    let question = id(&outsider.send(Method::POST, &comments, json!({"text": "Why?"}), 201).await);
    owner.send(Method::POST, &comments, json!({"text": "Because.", "reply_to": question}), 201).await;
    for path in [NOTICES.to_owned(), format!("{comments}?comment={question}")] {
        let shown = outsider.json(&path).await.to_string();
        assert!(shown.contains("Because.") && !shown.contains(&school.course), "{shown}");
    }
    let records = async || school.web.running().store().list::<Value>("notice/", 100).await.unwrap().len();
    let before = records().await;
    outsider.send(Method::DELETE, &format!("{comments}/{question}"), json!({}), 204).await;
    assert_eq!(records().await, before - 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn notices_follow_a_renamed_group_and_not_its_name() {
    let school = School::start(NO_ENCODING).await;
    let School { people, pupil, .. } = &school;
    read(pupil).await;
    let video = school.web.video().of(&people.owner).title("Poem").visibility("private").create().await;
    school.edit(&video, json!({"shared_with": {"groups": ["7b"]}})).await;
    people.admin.send(Method::PATCH, "/api/v1/groups?name=7b", json!({"name": "8b"}), 200).await;
    school.edit_person(&people.viewer, json!({"groups": ["7b"]})).await;
    assert_eq!(unread(pupil).await, ["owner shared “Poem” with you"]);
    assert!(unread(&people.viewer).await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn administrators_are_warned_of_a_deletion_when_no_manager_is_left() {
    let school = School::start(NO_ENCODING).await;
    let day = (school.web.now() + SignedDuration::from_hours(48)).strftime("%F").to_string();
    school.edit_course(json!({"delete_on": day})).await;
    school.edit_person(&school.people.owner, json!({"disabled": true})).await;
    assert!(unread(&school.people.admin).await.is_empty());
    school.edit_person(&school.editor, json!({"role": "viewer"})).await;
    assert!(unread(&school.people.admin).await[0].starts_with("The videos of “Biology” go to the trash"));
}
