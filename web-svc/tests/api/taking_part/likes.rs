//! Likes count once for each person, and share their commits.

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Work, eventually};

use super::{count_records, exported, remove, revision, school_with, set};
use crate::{READY_DEADLINE, support::callers::Caller};

const SETTING: &str = "allow_likes";

async fn send(who: &Caller, method: Method, video: &str, status: u16) -> Value {
    who.send(method, &format!("{video}/like"), Value::Null, status).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn like_shows_at_once_for_its_person_and_after_one_commit_for_all() {
    let (school, video) = school_with(SETTING).await;
    let people = [&school.people.viewer, &school.people.creator, &school.pupil, &school.editor];
    let before = revision(&school).await;
    for person in people.iter().chain(&people) {
        assert_eq!(send(person, Method::PUT, &video, 200).await["liked"], true);
    }
    school.web.round(Work::Statistics).await;
    assert_eq!(send(&school.people.anonymous, Method::GET, &video, 200).await, json!({"count": 4, "liked": false}));
    let store = school.web.running().store();
    let mut revisions: Vec<_> =
        store.list::<Value>("like/", 10).await.unwrap().iter().map(|(_, like)| like.revision.get()).collect();
    revisions.dedup();
    assert!(revisions.len() == 1 && revisions[0] > before, "{revisions:?}");

    assert_eq!(send(people[0], Method::DELETE, &video, 200).await, json!({"count": 3, "liked": false}));
    assert_eq!(exported(people[0], "likes.json").await, Value::Null, "the withdrawal waits for its commit");
    school.web.round(Work::Statistics).await;
    assert_eq!(send(people[1], Method::GET, &video, 200).await, json!({"count": 3, "liked": true}));
    assert_eq!(exported(people[0], "likes.json").await, Value::Null);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn like_needs_an_account_and_the_setting() {
    let (school, video) = school_with(SETTING).await;
    send(&school.people.anonymous, Method::PUT, &video, 401).await;
    set(&school, SETTING, false).await;
    for method in [Method::GET, Method::PUT] {
        send(&school.people.viewer, method, &video, 403).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn likes_go_with_their_person_and_with_their_video() {
    let (school, video) = school_with(SETTING).await;
    let (viewer, pupil) = (&school.people.viewer, &school.pupil);
    for person in [viewer, pupil] {
        send(person, Method::PUT, &video, 200).await;
    }
    school.web.round(Work::Statistics).await;
    assert_eq!(exported(viewer, "likes.json").await[0]["title"], "Chair");
    // This like still waits for its commit.
    send(&school.editor, Method::PUT, &video, 200).await;
    assert_eq!(exported(&school.editor, "likes.json").await[0]["title"], "Chair");
    for person in [viewer, &school.editor] {
        remove(&school, person).await;
    }
    school.web.round(Work::Statistics).await;
    assert_eq!(count_records(&school, "like/").await, 1);

    assert_eq!(school.people.owner.status(Method::DELETE, &format!("{video}?now=true")).await, 204);
    eventually(READY_DEADLINE, async || {
        school.web.pass_hours(1);
        count_records(&school, "like/").await == 0
    })
    .await;
}
