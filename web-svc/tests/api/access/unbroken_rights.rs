//! During an edit, finding, watching and downloading each need a right without a break.

use reqwest::Method;
use serde_json::{Value, json};

use crate::{
    NO_ENCODING,
    api::collections::{
        School, VIDEOS, collection,
        notices::{read, unread},
        pending_edits::{cut, notices_of, watches},
        titles, token,
    },
    support::{sized_clip::clip, tus_client::metadata},
};

async fn video_outside_the_course(school: &School, visibility: &'static str) -> String {
    school.web.video().of(&school.people.owner).title("Poem").visibility(visibility).create().await
}

/// Returns the path of the upload.
async fn begin_replacing(school: &School, video: &str, len_bytes: usize) -> String {
    let request = school.people.owner.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    let request =
        request.header("upload-length", len_bytes).header("upload-metadata", metadata(&[("replaces", video)]));
    let created = request.send().await.unwrap().error_for_status().unwrap();
    let id = created.headers()["location"].to_str().unwrap().rsplit('/').next().unwrap();
    format!("/api/v1/uploads/{id}")
}

async fn send(school: &School, method: Method, upload: &str, body: Vec<u8>) -> u16 {
    let request = school.people.owner.request(method, upload).header("tus-resumable", "1.0.0");
    let request = request.header("upload-offset", 0).header("content-type", "application/offset+octet-stream");
    request.body(body).send().await.unwrap().status().as_u16()
}

#[tokio::test]
async fn unlisted_video_plays_at_its_address_but_nothing_leads_to_it() {
    let school = School::start(NO_ENCODING).await;
    let video = video_outside_the_course(&school, "unlisted").await;
    read(&school.pupil).await;
    cut(&school, &video).await;
    school.edit(&video, json!({"visibility": "public", "collection": school.course})).await;

    assert!(watches(&school.people.anonymous, &video).await);
    for list in [VIDEOS, &collection(&school.course, "/videos")] {
        assert!(titles(&school.pupil.json(list).await).is_empty(), "{list}");
    }
    assert!(unread(&school.pupil).await.is_empty());
}

#[tokio::test]
async fn unlisted_course_shows_its_video_until_lists_show_the_course() {
    let school = School::start(NO_ENCODING).await;
    let video = school.lecture("Mitosis").await;
    let listed = async || titles(&school.people.anonymous.json(&collection(&school.course, "/videos")).await).len();
    school.edit_course(json!({"visibility": "unlisted"})).await;
    cut(&school, &video).await;
    assert_eq!(listed().await, 1);
    for visibility in ["public", "unlisted"] {
        school.edit_course(json!({"visibility": visibility})).await;
        assert_eq!(listed().await, 0, "{visibility}");
    }
}

#[tokio::test]
async fn new_right_to_download_waits() {
    let school = School::start(NO_ENCODING).await;
    let video = school.lecture("Mitosis").await;
    let download = async || school.pupil.get(&format!("{VIDEOS}/{video}/download")).await.0;
    cut(&school, &video).await;
    assert_eq!(download().await, 200);
    school.edit(&video, json!({"allow_download": false})).await;
    school.edit(&video, json!({"allow_download": true})).await;
    assert_eq!(download().await, 403);
}

#[tokio::test]
async fn narrower_audience_keeps_watching() {
    let school = School::start(NO_ENCODING).await;
    for visibility in ["public", "internal"] {
        let video = video_outside_the_course(&school, visibility).await;
        cut(&school, &video).await;
        school.edit(&video, json!({"visibility": "private", "shared_with": {"groups": ["7b"]}})).await;
        assert!(watches(&school.pupil, &video).await, "{visibility}");
    }
}

#[tokio::test]
async fn withdrawn_video_does_not_return_uncut() {
    let school = School::start(NO_ENCODING).await;
    let video = video_outside_the_course(&school, "public").await;
    cut(&school, &video).await;
    school.edit(&video, json!({"visibility": "private"})).await;
    school.edit(&video, json!({"shared_with": {"groups": ["7b"]}})).await;
    assert!(!watches(&school.pupil, &video).await);
}

#[tokio::test]
async fn class_that_waits_gets_no_reminder() {
    let school = School::start(NO_ENCODING).await;
    let video = school.lecture("Mitosis").await;
    cut(&school, &video).await;
    school.edit_course(json!({"shared_with": {"groups": []}, "takes_attendance": true})).await;
    school.edit_course(json!({"shared_with": {"groups": ["7b"]}})).await;
    let reminders = collection(&school.course, "/reminders");
    let remind = async || {
        let answer = school.people.owner.request(Method::POST, &reminders).send().await.unwrap();
        answer.json::<Value>().await.unwrap()["people"].clone()
    };
    assert_eq!(remind().await, 0);
    school.people.owner.send(Method::DELETE, &format!("{VIDEOS}/{video}/cuts"), Value::Null, 200).await;
    assert_eq!(remind().await, 1);
}

#[tokio::test]
async fn guest_link_that_waits_says_so() {
    let school = School::start(NO_ENCODING).await;
    let video = school.lecture("Mitosis").await;
    cut(&school, &video).await;
    let link = school.people.owner.send(Method::POST, &format!("{VIDEOS}/{video}/links"), json!({}), 201).await;
    let path = format!("/api/v1/links/{}", token(&link));
    let problem = school.people.anonymous.send(Method::POST, &path, json!({}), 404).await;
    // The page recognises this beginning.
    assert!(problem["detail"].as_str().unwrap().starts_with("This video is being edited."), "{problem}");
}

#[tokio::test]
async fn replacement_begins_with_its_upload() {
    let school = School::start(NO_ENCODING).await;
    let video = video_outside_the_course(&school, "private").await;
    let upload = begin_replacing(&school, &video, 900_000).await;
    school.edit(&video, json!({"collection": school.course})).await;
    assert!(!watches(&school.pupil, &video).await);
    assert_eq!(send(&school, Method::PATCH, &upload, clip(900_000)).await, 204);
    assert!(!watches(&school.pupil, &video).await);
}

#[tokio::test]
async fn cancelled_upload_ends_the_wait() {
    let school = School::start(NO_ENCODING).await;
    let video = video_outside_the_course(&school, "private").await;
    let upload = begin_replacing(&school, &video, 100).await;
    school.edit(&video, json!({"collection": school.course})).await;
    assert_eq!(send(&school, Method::DELETE, &upload, Vec::new()).await, 204);
    assert!(watches(&school.pupil, &video).await);
}

#[tokio::test]
async fn after_a_failed_upload_the_class_waits_until_the_owner_decides() {
    let school = School::start(NO_ENCODING).await;
    let video = video_outside_the_course(&school, "private").await;
    let upload = begin_replacing(&school, &video, 100).await;
    school.edit(&video, json!({"collection": school.course})).await;
    assert_eq!(send(&school, Method::PATCH, &upload, vec![0; 100]).await, 422);
    assert_eq!(notices_of(&school, &video).await, ["missed-file"]);
    assert!(!watches(&school.pupil, &video).await);

    school.people.owner.send(Method::DELETE, &format!("{VIDEOS}/{video}/file"), Value::Null, 200).await;
    assert!(watches(&school.pupil, &video).await);
}

#[tokio::test]
async fn failed_upload_for_which_nobody_waited_leaves_no_trace() {
    let school = School::start(NO_ENCODING).await;
    let video = video_outside_the_course(&school, "private").await;
    let upload = begin_replacing(&school, &video, 100).await;
    assert_eq!(send(&school, Method::PATCH, &upload, vec![0; 100]).await, 422);
    school.edit(&video, json!({"collection": school.course})).await;
    assert!(watches(&school.pupil, &video).await);
}

#[tokio::test]
async fn new_viewers_of_an_unlisted_course_do_not_find_its_video() {
    let school = School::start(NO_ENCODING).await;
    let video = school.lecture("Mitosis").await;
    let list = collection(&school.course, "/videos");
    school.edit_course(json!({"visibility": "unlisted"})).await;
    cut(&school, &video).await;
    school.edit_course(json!({"shared_with": {"groups": ["7b"], "users": ["viewer"]}})).await;
    assert!(titles(&school.people.viewer.json(&list).await).is_empty());
    assert_eq!(titles(&school.pupil.json(&list).await), ["Mitosis"]);
}
