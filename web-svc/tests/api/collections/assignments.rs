//! The life of an assignment: its address, instructions, date, notices and limit.

use jiff::{SignedDuration, Timestamp};
use reqwest::Method;
use serde_json::{Value, json};
use triton_api::{LinkId, rest::hand_in::HAND_IN_LINKS_MAX};
use triton_metadata::journal::{Change, Expect};
use triton_records::{LinkRecord, RecordKey};

use super::{
    School, collection,
    hand_ins::{append, begin, send_clip},
    id, token,
};
use crate::{NO_ENCODING, support::callers::Caller};

fn in_hours(school: &School, hours: i64) -> Timestamp {
    school.web.now() + SignedDuration::from_hours(hours)
}

/// Lets the editor set an assignment. Returns its path and its token.
async fn assign(school: &School, new: Value) -> (String, String) {
    let links = collection(&school.course, "/hand-in-links");
    let link = school.editor.send(Method::POST, &links, new, 201).await;
    (format!("{links}/{}", id(&link)), token(&link))
}

/// Adds copies of the first assignment until there are `count`.
async fn fill(school: &School, count: usize) {
    let running = school.web.running();
    let mut course = running.store().collection(school.course.parse().unwrap()).await.unwrap().unwrap().value;
    let first = course.hand_in_links[0].clone();
    let copy = |id: LinkId| LinkRecord { id, token: format!("copy-{id}"), ..first.clone() };
    course.hand_in_links.resize_with(count, || copy(LinkId::generate()));
    let change = Change::new().put_imported(RecordKey::collection(course.id), Expect::Anything, &course).unwrap();
    running.journal().commit(change).await.unwrap();
}

async fn notices(reader: &Caller) -> Vec<String> {
    let list = reader.json("/api/v1/notifications").await;
    let about_assignments = list["items"].as_array().unwrap().iter().filter(|notice| notice["assignment"].is_string());
    about_assignments.map(|notice| notice["kind"].as_str().unwrap().to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_assignments_outlive_their_maker_at_new_addresses() {
    let school = School::start(NO_ENCODING).await;
    let pupil = &school.pupil;
    let (_, former) = assign(&school, json!({"listed": true})).await;
    let running = begin(pupil, &former, 100).await.unwrap();
    fill(&school, 70).await;
    school.edit_course(json!({"editors": {}})).await;

    let page = pupil.json(&collection(&school.course, "")).await;
    let last = page["listed_hand_in_links"][69]["path"].as_str().unwrap().strip_prefix("/hand-in/").unwrap();
    assert!(begin(pupil, last, 100).await.is_ok());
    assert_eq!(begin(pupil, &former, 100).await, Err(404));
    assert_eq!(append(pupil, &running, "guessed", b"x").await, 404);
    assert_eq!(append(pupil, &running, &former, b"x").await, 204);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_that_began_in_time_has_one_more_day() {
    let school = School::start(NO_ENCODING).await;
    let pupil = &school.pupil;
    let (_, token) = assign(&school, json!({"expires_at": in_hours(&school, 1)})).await;
    let upload = begin(pupil, &token, 100).await.unwrap();
    school.web.pass_hours(20);
    assert_eq!(begin(pupil, &token, 100).await, Err(404));
    assert_eq!(append(pupil, &upload, &token, b"x").await, 204);
    school.web.pass_hours(6);
    assert_eq!(append(pupil, &upload, &token, b"x").await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn instructions_stay_until_an_edit_names_them() {
    let school = School::start(NO_ENCODING).await;
    let editor = &school.editor;
    let text = "🌱".repeat(10_000);
    let (path, token) = assign(&school, json!({"instructions": text})).await;
    editor.send(Method::PATCH, &path, json!({"instructions": format!("{text}!")}), 422).await;
    editor.send(Method::PATCH, &path, json!({"name": "Seeds"}), 200).await;
    assert_eq!(school.pupil.json(&format!("/api/v1/hand-in-links/{token}")).await["instructions"], text);
    editor.send(Method::PATCH, &path, json!({"instructions": ""}), 200).await;
    assert!(editor.json(&path).await["instructions"].is_null());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_year_drops_removed_assignments_first_and_hides_no_hand_in() {
    let school = School::start(NO_ENCODING).await;
    let School { editor, pupil, course, .. } = &school;
    let (first, token) = assign(&school, json!({"name": "Poem", "expires_at": in_hours(&school, 1)})).await;
    let video = send_clip(&school, pupil, &token).await;
    fill(&school, HAND_IN_LINKS_MAX - 1).await;
    let (last, _) = assign(&school, json!({})).await;
    editor.send(Method::POST, &collection(course, "/hand-in-links"), json!({}), 409).await;
    school.web.pass_hours(2);
    assert_eq!(editor.status(Method::DELETE, &last).await, 204);
    assign(&school, json!({})).await;
    let others = collection(course, "/videos?without_assignment=true");
    assert_eq!(editor.json(&first).await["video_count"], 1);
    assert_eq!(editor.json(&others).await["items"], json!([]));

    assign(&school, json!({})).await;
    assert_eq!(editor.status(Method::GET, &first).await, 404);
    assert_eq!(editor.json(&others).await["items"][0]["id"], video);
    assert_eq!(pupil.json(&collection(course, "")).await["own_hand_ins"][0]["assignment"], "Poem");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replaced_hand_in_stays_listed_without_the_new_name() {
    let school = School::start(NO_ENCODING).await;
    let (_, token) = assign(&school, json!({})).await;
    let video = send_clip(&school, &school.pupil, &token).await.parse().unwrap();
    let running = school.web.running();
    let mut record = running.store().video(video).await.unwrap().unwrap().value;
    // Early releases did not keep the sender's name for the file.
    record.hand_in.as_mut().unwrap().file_name = None;
    let new_file = json!({"original": {"len_bytes": 1, "file_name": "solution.mp4", "upload": video}});
    let record = triton_testkit::patched(&record, new_file);
    let change = Change::new().put_imported(RecordKey::video(video), Expect::Anything, &record).unwrap();
    running.journal().commit(change).await.unwrap();

    let own = school.pupil.json(&collection(&school.course, "")).await["own_hand_ins"][0].take();
    assert_eq!([&own["is_replaced"], &own["file_name"]], [&json!(true), &json!("")]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleted_collection_leaves_no_record_of_its_assignments() {
    let school = School::start(NO_ENCODING).await;
    assign(&school, json!({"instructions": "Read a poem."})).await;
    fill(&school, 130).await;
    assign(&school, json!({"instructions": "Sing a song."})).await;
    assert_eq!(school.people.owner.status(Method::DELETE, &collection(&school.course, "")).await, 204);
    for prefix in ["collection/", "link/", "instructions/"] {
        assert!(school.web.running().store().list::<Value>(prefix, 1).await.unwrap().is_empty(), "{prefix}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn notices_follow_the_listing_and_the_date() {
    let school = School::start(NO_ENCODING).await;
    let School { editor, pupil, .. } = &school;
    let (path, _) = assign(&school, json!({"expires_at": in_hours(&school, 73)})).await;
    assert!(notices(pupil).await.is_empty());
    editor.send(Method::PATCH, &path, json!({"listed": true}), 200).await;
    assert_eq!(notices(pupil).await, ["assignment"]);
    school.web.pass_hours(2);
    assert_eq!(notices(pupil).await, ["assignment-due", "assignment"]);
    editor.send(Method::PATCH, &path, json!({"expires_at": in_hours(&school, 100)}), 200).await;
    assert_eq!(notices(pupil).await, ["assignment"]);
    editor.send(Method::PATCH, &path, json!({"listed": false}), 200).await;
    assert!(notices(pupil).await.is_empty());
    editor.send(Method::POST, &format!("{path}/reminders"), json!({}), 409).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reminder_reaches_only_missing_pupils_once_a_day() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, pupil, .. } = &school;
    let missing = people.admin.add_person("mia", "viewer", &["7b"]).await;
    let (path, token) = assign(&school, json!({"listed": true})).await;
    send_clip(&school, pupil, &token).await;
    let reminders = format!("{path}/reminders");
    pupil.send(Method::POST, &reminders, json!({}), 403).await;
    assert_eq!(editor.send(Method::POST, &reminders, json!({}), 200).await["people"], 1);
    editor.send(Method::POST, &reminders, json!({}), 429).await;
    assert_eq!(notices(&missing).await, ["assignment-reminder", "assignment"]);
    assert!(notices(pupil).await.is_empty());
}
