//! People who gain access during a cut or a replacement wait for the new version.

use reqwest::Method;
use serde_json::{Value, json};
use triton_records::RecordKey;
use triton_testkit::eventually;

use super::{
    School, VIDEOS, collection,
    notices::{read, unread},
    titles, token,
    ways_to_watch::{check, ready_lecture},
};
use crate::{NO_ENCODING, READY_DEADLINE, api::videos::replacements::replace, support::callers::Caller};

pub(crate) async fn cut(school: &School, video: &str) {
    let keep = json!({"keep": [{"start_ms": 400, "end_ms": 1000}]});
    let request = school.people.owner.request(Method::PUT, &format!("{VIDEOS}/{video}/cuts")).json(&keep);
    request.send().await.unwrap().error_for_status().unwrap();
}

pub(crate) async fn watches(who: &Caller, video: &str) -> bool {
    who.get(&format!("{VIDEOS}/{video}")).await.0 == 200
}

pub(crate) async fn notices_of(school: &School, video: &str) -> Vec<Value> {
    let shown = school.people.owner.json(&format!("{VIDEOS}/{video}")).await;
    shown["notices"].as_array().unwrap().iter().map(|notice| notice["kind"].clone()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wider_audience_and_new_pupils_wait_while_the_class_keeps_watching() {
    let school = School::start(NO_ENCODING).await;
    let (viewer, video) = (&school.people.viewer, &ready_lecture(&school).await);
    cut(&school, video).await;
    assert!(notices_of(&school, video).await.is_empty());

    school.edit_course(json!({"visibility": "public"})).await;
    check(&school, &school.course, video, "- - - wli wlim wlim").await;
    assert_eq!(notices_of(&school, video).await, ["waiting"]);
    school.edit_person(viewer, json!({"groups": ["7b"]})).await;
    assert!(!watches(viewer, video).await && titles(&viewer.json(VIDEOS).await).is_empty());
    school.people.admin.send(Method::PATCH, "/api/v1/groups?name=7b", json!({"name": "8b"}), 200).await;
    assert!(!watches(viewer, video).await && watches(&school.pupil, video).await);

    school.people.owner.send(Method::DELETE, &format!("{VIDEOS}/{video}/cuts"), Value::Null, 200).await;
    assert!(watches(viewer, video).await && watches(&school.people.anonymous, video).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_earlier_guest_links_show_the_former_version() {
    let school = School::start(NO_ENCODING).await;
    let (owner, guest, video) = (&school.people.owner, &school.people.anonymous, school.lecture("Mitosis").await);
    let new_links = async || {
        let of_course = owner.send(Method::POST, &collection(&school.course, "/links"), json!({}), 201).await;
        let of_video = owner.send(Method::POST, &format!("{VIDEOS}/{video}/links"), json!({}), 201).await;
        (format!("/api/v1/collection-links/{}", token(&of_course)), format!("/api/v1/links/{}", token(&of_video)))
    };
    let earlier = new_links().await;
    assert_eq!(replace(owner, &video, 900_000).await, 202);
    for ((of_course, of_video), count, status) in [(earlier, 1, 200), (new_links().await, 0, 404)] {
        assert_eq!(titles(&guest.send(Method::POST, &of_course, json!({}), 200).await).len(), count);
        guest.send(Method::POST, &of_video, json!({}), status).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn class_gets_the_video_and_its_notice_when_the_cut_is_ready() {
    let mut school = School::start(NO_ENCODING).await;
    let video = school.web.video().of(&school.people.owner).title("Poem").visibility("private").create().await;
    read(&school.pupil).await;
    cut(&school, &video).await;
    school.edit(&video, json!({"collection": school.course})).await;
    assert!(!watches(&school.pupil, &video).await && unread(&school.pupil).await.is_empty());

    school.web.restart_with("--transcode-slots=1").await;
    eventually(READY_DEADLINE, async || watches(&school.pupil, &video).await).await;
    assert_eq!(school.pupil.json(&format!("{VIDEOS}/{video}")).await["cuts"]["pending"], false);
    assert_eq!(unread(&school.pupil).await, ["New in “Biology”: “Poem”"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_failed_edit_the_owner_is_told_and_decides() {
    let school = School::start(NO_ENCODING).await;
    let (owner, viewer, video) = (&school.people.owner, &school.people.viewer, school.lecture("Mitosis").await);
    assert_eq!(replace(owner, &video, 900_000).await, 202);
    school.edit(&video, json!({"shared_with": {"users": ["viewer"]}})).await;
    let key = RecordKey::from(RecordKey::video(video.parse().unwrap()));
    let record = async || school.web.running().store().get::<Value>(&key).await.unwrap().unwrap().value;
    // The backlog plans the new file first, and would overwrite the failure.
    eventually(READY_DEADLINE, async || {
        !school.web.running().store().list::<Value>("job/", 1).await.unwrap().is_empty()
    })
    .await;
    let mut failed = record().await;
    failed["state"] = json!("failed");
    school.web.put_record(key.clone(), failed).await;
    assert_eq!(notices_of(&school, &video).await, ["failed-edit"]);
    assert!(!watches(viewer, &video).await && watches(&school.pupil, &video).await);

    owner.send(Method::DELETE, &format!("{VIDEOS}/{video}/file"), Value::Null, 200).await;
    assert!(watches(viewer, &video).await && notices_of(&school, &video).await.is_empty());
}
