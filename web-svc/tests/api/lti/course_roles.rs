//! Moodle's roles whose launches and lists of members disagree.

use reqwest::Method;
use serde_json::json;
use triton_testkit::{Dialect, Visit};

use super::{Campus, LAUNCH, Launched, VIDEOS, watch};
use crate::api::{collections::loans, statistics::course::view};

async fn check_members(teacher: &Launched) {
    teacher.send(Method::POST, &format!("{}/member-check", teacher.course_path()), json!({}), 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn list_keeps_a_non_editing_teacher_and_demotes_a_former_one() {
    let campus = Campus::start(Dialect::Moodle).await;
    let teacher = campus.instructor("tom", "bio").await;
    let former = campus.instructor("fred", "bio").await;
    let assistant = Launched::by(&campus.platform, &Visit::assistant("nina", "bio")).await;
    check_members(&teacher).await;
    // Fred becomes a student, and finishes no further launch.
    campus.platform.begin_login(&Visit::learner("fred", "bio")).await;
    check_members(&teacher).await;
    assert_eq!([&assistant.json(LAUNCH).await["teaches"], &former.json(LAUNCH).await["teaches"]], [true, false]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn loans_outlast_a_manager_but_not_a_teacher_who_has_left() {
    let campus = Campus::start(Dialect::Moodle).await;
    let platform = &campus.platform;
    let teacher = campus.instructor("tom", "bio").await;
    let lend = async |visit: Visit| {
        let lender = Launched::by(platform, &visit.picking()).await;
        let video = campus.video_of(&lender).await;
        let link = lender.pick(platform, json!({"videos": [video]})).await.remove(0);
        Launched::by(platform, &Visit::learner("anna", "bio").opening(&link)).await;
        (lender, video)
    };
    let (manager, of_manager) = lend(Visit::instructor("max", "bio").without_enrolment()).await;
    let (_, of_leaver) = lend(Visit::instructor("lea", "bio")).await;
    check_members(&teacher).await;
    platform.unenrol("lea", "bio");
    check_members(&teacher).await;
    let anna = campus.learner("anna", "bio").await;
    assert_eq!([watch(&anna, &of_manager).await, watch(&anna, &of_leaver).await], [200, 404]);
    assert_eq!(watch(&manager, &of_manager).await, 401);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn managers_loan_of_a_colleagues_video_ends_with_the_enrolment() {
    let campus = Campus::start(Dialect::Moodle).await;
    let teacher = campus.instructor("tom", "bio").await;
    let colleague = &campus.people.owner;
    let archive = colleague.add_collection(json!({"title": "Archive", "editors": {"users": ["creator"]}})).await;
    let video = campus.web.video().of(colleague).within(&archive).create().await;
    let manager = campus.people.anonymous.sign_in("creator").await;
    let launched = Launched::by(&campus.platform, &Visit::instructor("max", "bio").without_enrolment()).await;
    launched.join(&manager, 204).await;
    loans::lend(&manager, &video, &teacher.course, 200).await;
    let anna = campus.learner("anna", "bio").await;
    assert_eq!(watch(&anna, &video).await, 200);
    check_members(&teacher).await;
    assert_eq!(watch(&anna, &video).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guests_only_watch() {
    let campus = Campus::start(Dialect::Moodle).await;
    let teacher = Launched::by(&campus.platform, &Visit::instructor("tom", "bio").picking()).await;
    teacher.send(Method::PATCH, &teacher.course_path(), json!({"takes_attendance": true}), 200).await;
    let lecture = campus.lecture_of(&teacher).await;
    let link = teacher.pick(&campus.platform, json!({"videos": [lecture], "counts": true})).await.remove(0);
    let guest = Launched::by(&campus.platform, &Visit::guest("bio").opening(&link)).await;
    let video = format!("{VIDEOS}/{lecture}");
    let shown = guest.json(&video).await;
    assert!(shown["playback"].is_object() && shown["attendance"].is_null(), "{shown}");
    assert!(guest.user().await.is_null() && guest.json(&format!("{video}/grade")).await["counted"].is_null());
    assert_eq!(guest.get(&format!("{video}/comments")).await.0, 403);
    guest.send(Method::POST, &format!("{video}/comments"), json!({"text": "Hello"}), 403).await;
    guest.send(Method::PUT, &format!("{video}/position"), json!({"position_ms": 500}), 403).await;
    guest.send(Method::POST, &format!("{video}/grade"), view(&[[0, 1000]]), 403).await;
    teacher.send(Method::POST, &format!("{}/hand-in-links", teacher.course_path()), json!({"listed": true}), 201).await;
    let anna = campus.learner("anna", "bio").await;
    assert!(anna.json(&teacher.course_path()).await["listed_hand_in_links"].is_array());
    assert!(guest.json(&teacher.course_path()).await["listed_hand_in_links"].is_null());
    guest.join(&campus.people.anonymous.sign_in("viewer").await, 409).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_instructors_go_live_and_only_in_their_course() {
    let campus = Campus::start(Dialect::Moodle).await;
    let teacher = campus.instructor("tom", "bio").await;
    let other = campus.instructor("tom", "art").await;
    let anna = campus.learner("anna", "bio").await;
    let broadcasts = "/api/v1/broadcasts";
    let course = teacher.json(&teacher.course_path()).await["id"].take();
    anna.send(Method::POST, broadcasts, json!({"collection": course}), 403).await;
    other.send(Method::POST, broadcasts, json!({"collection": course}), 403).await;
    teacher.send(Method::POST, broadcasts, json!({}), 403).await;
    teacher.send(Method::POST, broadcasts, json!({"collection": course, "stream": course}), 403).await;
    let video = teacher.send(Method::POST, broadcasts, json!({"collection": course}), 201).await;
    assert_eq!([&video["collection"], &video["visibility"]], [&course, &json!("private")]);
}
