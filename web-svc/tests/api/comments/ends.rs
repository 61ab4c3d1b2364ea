//! Comments end with their author, their collection and their video.

use std::fs;

use jiff::{SignedDuration, tz::TimeZone};
use reqwest::Method;
use serde_json::{Value, json};
use triton_api::{CommentId, UserId, VideoId};
use triton_records::{CommentRecord, DiscussionId};
use triton_testkit::{Work, eventually, fast_forward};

use super::{allow, lesson, notices, questions, read, write};
use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    api::{
        accounts::many_people::user_id,
        collections::{School, collection, loans, unzip},
    },
    support::{
        callers::{Caller, PASSWORD},
        test_app::TestApp,
    },
};

async fn records(web: &TestApp) -> usize {
    web.running().store().list::<Value>("comment/", 99).await.unwrap().len()
}

async fn assert_swept_to(web: &TestApp, count: usize) {
    // The second round deletes the replies to the threads that the first one has deleted.
    for _ in 0..2 {
        web.round(Work::CommentSweep).await;
    }
    assert_eq!(records(web).await, count);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn comments_end_with_their_author_their_collection_and_their_video() {
    let (mut school, video) = lesson().await;
    // A leader has crashed before it could delete this one.
    let lost = DiscussionId { video_id: VideoId::generate(), collection_id: None };
    let record = CommentRecord::new(lost, UserId::LOCAL, "lost".to_owned(), school.web.now());
    school.web.put_record(CommentRecord::key(CommentId::generate()), json!(record)).await;
    school.web.restart().await;
    assert_swept_to(&school.web, 0).await;

    let School { web, people, editor, pupil, course, .. } = &school;
    let (owner, second) = (&people.owner, loans::second_course(&school).await);
    loans::lend(owner, video.rsplit('/').next().unwrap(), &second, 200).await;
    allow(owner, &video).await;
    let question = write(pupil, &video, json!({"text": "question"}), 201).await;
    write(editor, &video, json!({"text": "answer", "reply_to": question}), 201).await;
    write(editor, &video, json!({"text": "home"}), 201).await;
    write(&people.viewer, &video, json!({"text": "lent"}), 201).await;
    write(owner, &video, json!({"text": "own", "own": true}), 201).await;
    owner.send(Method::PATCH, &format!("{video}/discussion"), json!({"closed": true, "own": true}), 200).await;

    let person = format!("/api/v1/users/{}", user_id(&people.admin, "pupil").await);
    let files = unzip(pupil, &format!("{person}/export")).await;
    let exported: Value =
        serde_json::from_slice(&files.iter().find(|file| file.0 == "comments.json").unwrap().1).unwrap();
    assert_eq!(
        [&exported[0]["text"], &exported[0]["title"], &exported[1]],
        [&json!("question"), &json!("Mitosis"), &json!(null)]
    );
    assert_eq!(people.admin.status(Method::DELETE, &person).await, 204);
    assert_eq!(read(editor, &video, "").await, ["home", "", "answer"]);
    assert_swept_to(web, 6).await;

    let day = TimeZone::UTC.to_datetime(web.now() + SignedDuration::from_hours(48)).date();
    owner.send(Method::PATCH, &collection(course, ""), json!({"delete_on": day}), 200).await;
    web.pass_hours(3 * 24);
    web.round(Work::DeletionDays).await;
    assert_swept_to(web, 3).await;
    assert_eq!(owner.status(Method::DELETE, &video).await, 204);
    assert_eq!(people.creator.status(Method::DELETE, &collection(&second, "")).await, 204);
    assert_swept_to(web, 2).await;
    owner.send(Method::POST, &format!("{video}/restore"), Value::Null, 200).await;
    assert_eq!(read(owner, &video, "own=true").await, ["own"]);
    assert_eq!(owner.status(Method::DELETE, &format!("{video}?now=true")).await, 204);
    // A deletion also starts the sweep by itself.
    fast_forward(&[web], eventually(SETTLE_DEADLINE, async || records(web).await == 0)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn emptied_comment_is_no_question_and_ends_with_its_last_reply() {
    let (School { web, people, editor, pupil, .. }, video) = &lesson().await;
    let question = write(pupil, video, json!({"text": "question"}), 201).await;
    let answer = write(editor, video, json!({"text": "answer", "reply_to": question}), 201).await;
    write(pupil, video, json!({"text": "but why?", "reply_to": question}), 201).await;
    let alone = write(pupil, video, json!({"text": "alone"}), 201).await;
    write(pupil, video, json!({"text": "still alone", "reply_to": alone}), 201).await;
    let person = format!("/api/v1/users/{}", user_id(&people.admin, "pupil").await);
    assert_eq!(people.admin.status(Method::DELETE, &person).await, 204);
    assert_eq!(records(web).await, 2);
    assert_eq!(read(editor, video, "").await, ["", "answer"]);
    assert!(questions(editor).await.is_empty() && notices(&people.owner).await.is_empty());

    assert_eq!(editor.status(Method::DELETE, &format!("{video}/comments/{answer}")).await, 204);
    assert!(read(editor, video, "").await.is_empty());
    assert_swept_to(web, 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn erased_name_and_replies_are_in_no_file_of_the_database() {
    let (School { web, people, editor, pupil, .. }, video) = &lesson().await;
    let new = json!({"name": "zebulon", "display_name": "Zebulon 龘", "role": "viewer", "password": PASSWORD});
    let person = people.admin.send(Method::POST, "/api/v1/users", new, 201).await;
    let question = write(pupil, video, json!({"text": "I have measles"}), 201).await;
    write(editor, video, json!({"text": "Stay at home with measles", "reply_to": question}), 201).await;
    // The full-text index of people has single characters.
    let words = ["ebulon", "龘", "measles"];
    let readable = || {
        let files = fs::read_dir(web.data_dir()).unwrap().map(|file| file.unwrap().path());
        let databases = files.filter(|path| path.file_name().unwrap().to_string_lossy().contains(".db"));
        let content: Vec<u8> = databases.flat_map(|path| fs::read(path).unwrap()).collect();
        let content = String::from_utf8_lossy(&content);
        words.into_iter().filter(|word| content.contains(word)).collect::<Vec<_>>()
    };
    assert_eq!(readable(), words);

    for id in [person["id"].as_str().unwrap().to_owned(), user_id(&people.admin, "pupil").await] {
        let removal = json!({"erase_name": true, "erase_replies": true});
        people.admin.send(Method::POST, &format!("/api/v1/users/{id}/removal"), removal, 204).await;
    }
    assert_eq!(records(web).await, 0);
    eventually(SETTLE_DEADLINE, async || readable().is_empty()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn closed_discussion_stays_closed_after_the_day_of_deletion() {
    let (school, video) = lesson().await;
    let School { web, people, pupil, course, .. } = &school;
    loans::lend(&people.owner, video.rsplit('/').next().unwrap(), &loans::second_course(&school).await, 200).await;
    write(pupil, &video, json!({"text": "first"}), 201).await;
    let closed = json!({"closed": true, "collection": course});
    people.owner.send(Method::PATCH, &format!("{video}/discussion"), closed, 200).await;

    let day = TimeZone::UTC.to_datetime(web.now() + SignedDuration::from_hours(48)).date();
    people.owner.send(Method::PATCH, &collection(course, ""), json!({"delete_on": day}), 200).await;
    web.pass_hours(3 * 24);
    web.round(Work::DeletionDays).await;
    assert!(read(pupil, &video, "").await.is_empty());
    write(pupil, &video, json!({"text": "second"}), 409).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn question_falls_from_the_owner_to_the_editors_and_then_to_the_administrators() {
    let (school, video) = lesson().await;
    let School { people, editor, pupil, .. } = &school;
    people.owner.send(Method::PATCH, &video, json!({"allow_comments": true, "visibility": "internal"}), 200).await;
    write(pupil, &video, json!({"text": "Why?", "own": true}), 201).await;
    let told = async |who| (notices(who).await.len(), questions(who).await.len());
    let remove = async |name| {
        let person = format!("/api/v1/users/{}", user_id(&people.admin, name).await);
        assert_eq!(people.admin.status(Method::DELETE, &person).await, 204);
    };
    assert_eq!([told(&people.owner).await, told(editor).await, told(&people.admin).await], [(1, 1), (0, 1), (0, 0)]);
    remove("owner").await;
    assert_eq!([told(editor).await, told(&people.admin).await], [(1, 1), (0, 0)]);
    remove("editor").await;
    assert_eq!([told(&people.admin).await, told(&people.creator).await], [(1, 1), (0, 0)]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn export_without_people_has_only_the_comments_of_a_laptop_without_accounts() {
    let web = TestApp::start(NO_ENCODING).await;
    let (local, video) = (Caller::anonymous(&web.origin), format!("/api/v1/videos/{}", web.video().create().await));
    allow(&local, &video).await;
    write(&local, &video, json!({"text": "Show this in class"}), 201).await;
    let school = School::at(web).await;
    write(&school.pupil, &video, json!({"text": "I was ill"}), 201).await;
    let export = String::from_utf8(school.people.admin.get("/api/v1/admin/metadata").await.1).unwrap();
    assert!(export.contains("Show this in class") && !export.contains("I was ill"), "{export}");
}
