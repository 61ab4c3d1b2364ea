//! Copies, reminders and senders follow the same admissions as everybody else.

use jiff::SignedDuration;
use reqwest::Method;
use serde_json::{Value, json};

use super::{
    School, VIDEOS, collection, hand_ins::hand_in, id, loans::lend, plays, segment, titles, ways_to_watch::LATER,
};
use crate::{NO_ENCODING, api::videos::replacements::replace};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copy_leaves_out_a_loan_that_has_not_begun() {
    let school = School::start(NO_ENCODING).await;
    let owner = &school.people.owner;
    school.lecture("Exam").await;
    let solutions = school.web.video().of(owner).title("Solutions").visibility("private").create().await;
    lend(owner, &solutions, &school.course, 200).await;
    let loan = collection(&school.course, &format!("/videos/{solutions}"));
    owner.send(Method::PATCH, &loan, json!({"available_from": LATER}), 200).await;

    let copy = owner.send(Method::POST, &collection(&school.course, "/copy"), json!({"title": "7c"}), 201).await;
    assert_eq!(copy["not_lent"], json!([{"id": solutions, "title": "Solutions"}]));
    assert_eq!(titles(&owner.json(&collection(&id(&copy), "/videos")).await), ["Exam"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reminder_needs_a_video_that_the_class_can_watch() {
    let school = School::start(NO_ENCODING).await;
    let reminders = collection(&school.course, "/reminders");
    let video = school.lecture("Mitosis").await;
    school.edit_course(json!({"takes_attendance": true})).await;
    school.edit(&video, json!({"available_from": LATER})).await;
    school.people.owner.send(Method::POST, &reminders, Value::Null, 409).await;

    school.edit(&video, json!({"available_from": null})).await;
    assert_eq!(school.people.owner.send(Method::POST, &reminders, Value::Null, 200).await["people"], 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sender_watches_a_hand_in_only_until_its_end() {
    let school = School::start(NO_ENCODING).await;
    let video = hand_in(&school, &school.pupil).await;
    let path = format!("{VIDEOS}/{video}");
    let end = school.web.now() + SignedDuration::from_hours(1);
    school.edit(&video, json!({"available_until": end})).await;
    assert_eq!(school.pupil.status(Method::GET, &path).await, 200);

    school.web.pass_hours(2);
    assert_eq!(school.pupil.status(Method::GET, &path).await, 404);
    assert_ne!(school.people.owner.json(&path).await["audience"]["includes_sender"], true);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_file_ends_the_address_in_the_player_of_the_sender() {
    let school = School::start(&[]).await;
    let School { people, pupil, .. } = &school;
    let video = hand_in(&school, pupil).await;
    people.owner.ready(&video).await;
    let shown = pupil.json(&format!("{VIDEOS}/{video}")).await;
    let manifest = shown["playback"]["hls"].as_str().unwrap();
    assert_eq!(people.anonymous.get(manifest).await.0, 200);

    assert_eq!(replace(&people.owner, &video, 900_000).await, 202);
    people.owner.ready(&video).await;
    assert_eq!(people.anonymous.get(manifest).await.0, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn address_ends_with_the_rights_of_its_person_while_the_class_keeps_watching() {
    let school = School::start(NO_ENCODING).await;
    let (leaver, guest) = (&school.people.viewer, &school.people.anonymous);
    let video = format!("{VIDEOS}/{}", school.lecture("Mitosis").await);
    let of_classmate = segment(&school.pupil.json(&video).await);
    for loss in [json!({"groups": []}), json!({"disabled": true})] {
        school.edit_person(leaver, json!({"groups": ["7b"]})).await;
        let address = segment(&leaver.json(&video).await);
        school.edit_person(leaver, json!({"groups": ["7b", "choir"]})).await;
        assert!(plays(guest, &address).await);
        school.edit_person(leaver, loss).await;
        assert!(!plays(guest, &address).await && plays(guest, &of_classmate).await);
    }
    let pupil = format!("/api/v1/users/{}", id(&school.pupil.json("/api/v1/session").await["user"]));
    school.people.admin.send(Method::PATCH, "/api/v1/groups?name=7b", json!({"name": "8b"}), 200).await;
    assert!(plays(guest, &of_classmate).await);
    assert_eq!(school.people.admin.status(Method::DELETE, &pupil).await, 204);
    assert!(!plays(guest, &of_classmate).await);
}
