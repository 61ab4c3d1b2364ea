//! A person joins the account of a launch with their own.

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::RecordKind;
use triton_testkit::{Dialect, Visit, clips, eventually};

use super::{Campus, LAUNCH, Launched, VIDEOS, items, platforms_of, text, watch};
use crate::{
    SETTLE_DEADLINE,
    api::{collections::hand_ins, statistics::course::view},
    support::callers::People,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joining_needs_a_fresh_sign_in_and_can_be_undone() {
    let campus = Campus::start(Dialect::Moodle).await;
    let People { anonymous, creator, viewer, .. } = &campus.people;
    let teacher = campus.instructor("tom", "bio").await;
    let lecture = campus.lecture_of(&campus.instructor("sue", "bio").await).await;
    let own = campus.video_of(&teacher).await;
    teacher.send(Method::PUT, &format!("{VIDEOS}/{lecture}/position"), json!({"position_ms": 500}), 204).await;
    let launch = teacher.json(LAUNCH).await;
    assert_eq!(launch["can_join"], true);
    let links = format!("/api/v1/collections/{}/hand-in-links", text(&launch["collection"]));
    let link = teacher.send(Method::POST, &links, json!({"name": "Homework"}), 201).await;

    let (platforms, body) = (platforms_of(creator).await, json!({"launch_token": teacher.token}));
    viewer.send(Method::POST, &platforms, body.clone(), 403).await;
    let new = json!({"name": "script", "scopes": ["read", "upload", "manage"]});
    let token = text(&creator.send(Method::POST, "/api/v1/tokens", new, 201).await["secret"]);
    let script = anonymous.with("script", "authorization", format!("Bearer {token}"));
    assert!(script.request(Method::POST, &platforms).json(&body).send().await.unwrap().status().is_client_error());
    campus.web.pass_hours(1);
    teacher.join(creator, 401).await;
    assert_eq!(watch(creator, &lecture).await, 404);

    teacher.join(&anonymous.sign_in("creator").await, 204).await;
    assert_eq!(watch(&teacher, &lecture).await, 401, "the account of the launch has ended");
    let again = anonymous.sign_in("viewer").await;
    let reused = again.request(Method::POST, &platforms_of(&again).await).json(&body).send().await.unwrap();
    assert!(reused.status().is_client_error());
    assert_eq!(creator.json(&format!("{VIDEOS}/{lecture}")).await["position_ms"], 500);
    creator.send(Method::PATCH, &format!("{VIDEOS}/{own}"), json!({"title": "Mine"}), 200).await;
    assert_eq!(items(&creator.json(&links).await)[0]["id"], link["id"], "the links of the course stay");
    let joined = campus.instructor("tom", "bio").await;
    assert_eq!(joined.user().await["name"], "creator");
    assert_eq!(joined.json(LAUNCH).await["can_join"], false);

    let known = items(&creator.json(&platforms).await).remove(0);
    assert_eq!((&known["name"], &known["courses"]), (&json!("Moodle"), &json!(1)));
    creator.send(Method::DELETE, &format!("{platforms}/{}", text(&known["id"])), json!({}), 204).await;
    assert_eq!([watch(creator, &lecture).await, watch(&joined, &lecture).await], [404, 401]);
    let separate = campus.instructor("tom", "bio").await;
    assert_ne!(separate.user().await["name"], "creator");
    assert_eq!([watch(&separate, &lecture).await, watch(&separate, &own).await], [200, 404]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn grade_attendance_and_hand_in_follow_a_learner_who_joins() {
    let mut campus = Campus::start(Dialect::Moodle).await;
    let teacher = Launched::by(&campus.platform, &Visit::instructor("tom", "bio").picking()).await;
    let (course, lecture) = (teacher.course_path(), campus.lecture_of(&teacher).await);
    teacher.send(Method::PATCH, &course, json!({"takes_attendance": true}), 200).await;
    let link = teacher.send(Method::POST, &format!("{course}/hand-in-links"), json!({"name": "Poem"}), 201).await;
    let link = link["url"].as_str().unwrap().rsplit('/').next().unwrap();
    let graded = teacher.pick(&campus.platform, json!({"videos": [lecture], "counts": true})).await.remove(0);
    let visit = Visit::learner("anna", "bio").opening(&graded);
    let report = async |learner: &Launched, range_ms| {
        for path in [format!("{LAUNCH}/progress"), format!("{VIDEOS}/{lecture}/attendance")] {
            learner.send(Method::POST, &path, view(&[range_ms]), 204).await;
        }
    };

    let anna = Launched::by(&campus.platform, &visit).await;
    let dir = tempfile::tempdir().unwrap();
    let file = std::fs::read(clips::clip(dir.path(), "poem.mp4", 1, "160x90")).unwrap();
    let upload = hand_ins::begin(&anna, link, file.len()).await.unwrap();
    assert_eq!(hand_ins::append(&anna, &upload, link, &file).await, 204);
    report(&anna, [0, 600]).await;
    campus.web.restart().await;
    anna.join(&campus.people.anonymous.sign_in("viewer").await, 204).await;
    assert_eq!(campus.people.viewer.json(&course).await["own_hand_ins"][0]["assignment"], "Poem");

    report(&Launched::by(&campus.platform, &visit).await, [400, 1000]).await;
    campus.web.restart().await;
    let attendance = items(&teacher.json(&format!("{course}/attendance")).await);
    let rows: Vec<_> = attendance.iter().map(|person| json!([person["name"], person["finished"]])).collect();
    assert_eq!(rows, [json!(["viewer", 1])]);
    let last_score = || campus.platform.scores().pop().map(|score| json!([score["userId"], score["scoreGiven"]]));
    eventually(SETTLE_DEADLINE, async || last_score() == Some(json!(["anna", 100]))).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_record_names_the_account_of_the_launch_after_joining() {
    let campus = Campus::start(Dialect::Moodle).await;
    let (teacher, anna) = (campus.instructor("tom", "bio").await, campus.learner("anna", "bio").await);
    let link = teacher.send(Method::POST, &format!("{}/hand-in-links", teacher.course_path()), json!({}), 201).await;
    let link = link["url"].as_str().unwrap().rsplit('/').next().unwrap();
    let dir = tempfile::tempdir().unwrap();
    let file = std::fs::read(clips::clip(dir.path(), "poem.mp4", 1, "160x90")).unwrap();
    let upload = hand_ins::begin(&anna, link, file.len()).await.unwrap();
    assert_eq!(hand_ins::append(&anna, &upload, link, &file).await, 204);
    let feedback = format!("{VIDEOS}/{}/comments", upload.rsplit('/').next().unwrap());
    teacher.send(Method::POST, &feedback, json!({"text": "Well done"}), 201).await;
    let comments = format!("{VIDEOS}/{}/comments", campus.lecture_of(&teacher).await);
    anna.send(Method::POST, &comments, json!({"text": "I was ill"}), 201).await;

    let (former, own) = (text(&anna.user().await["id"]), campus.people.anonymous.sign_in("viewer").await);
    anna.join(&own, 204).await;
    assert_eq!(items(&own.json(&feedback).await)[0]["text"], "Well done");
    assert_eq!(items(&teacher.json(&comments).await).len(), 1);
    for &kind in RecordKind::KNOWN.iter().filter(|kind| **kind != RecordKind::Notice) {
        let left = campus.web.running().store().records_naming(kind, former.parse().unwrap(), None, 1).await.unwrap();
        assert_eq!(left, []);
    }

    let person = format!("/api/v1/users/{}", text(&own.json("/api/v1/session").await["user"]["id"]));
    assert_eq!(campus.people.admin.status(Method::DELETE, &person).await, 204);
    let kept = campus.web.running().store().list::<Value>("comment/", 9).await.unwrap();
    assert_eq!(kept.iter().map(|(_, one)| &one.value["text"]).collect::<Vec<_>>(), ["Well done"]);
}
