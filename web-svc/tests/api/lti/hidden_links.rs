//! A platform can hide the link to a picked video, so a learner gets the video only after opening that link.

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Dialect, Visit};

use super::{Campus, Launched, VIDEOS, items, text, watch};
use crate::{api::collections::loans::lend, support::callers::Caller};

/// A course with the link to a video.
struct Picked {
    campus: Campus,
    teacher: Launched,
    video: String,
    link: Value,
}

impl Picked {
    async fn start() -> Self {
        let campus = Campus::start(Dialect::Moodle).await;
        let teacher = Launched::by(&campus.platform, &Visit::instructor("tom", "bio").picking()).await;
        let video = campus.web.video().of(&teacher).visibility("private").title("Solution").create().await;
        let link = teacher.pick(&campus.platform, json!({"videos": [video]})).await.remove(0);
        Self { campus, teacher, video, link }
    }

    async fn open(&self, subject: &str, course: &str) -> Launched {
        Launched::by(&self.campus.platform, &Visit::learner(subject, course).opening(&self.link)).await
    }

    /// The website's account of a person who has joined it with that of a launch.
    async fn joined(&self, name: &'static str, launched: &Launched) -> Caller {
        let own = self.campus.people.anonymous.sign_in(name).await;
        launched.join(&own, 204).await;
        own
    }

    /// Tells if the caller gets the video at its address, in the course, in the list and in the search.
    async fn outlets(&self, caller: &Caller) -> [bool; 4] {
        let has = async |path: &str| caller.json(path).await["items"].to_string().contains(&self.video);
        [
            watch(caller, &self.video).await == 200,
            has(&format!("{}/videos", self.teacher.course_path())).await,
            has(VIDEOS).await,
            has("/api/v1/search?q=solution").await,
        ]
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn picked_video_reaches_only_the_learners_who_have_opened_its_link() {
    let picked = Picked::start().await;
    let anna = picked.campus.learner("anna", "bio").await;
    let ben = picked.campus.learner("ben", "bio").await;
    assert_eq!(picked.outlets(&anna).await, [false; 4]);

    picked.open("anna", "bio").await;
    picked.open("ben", "another course").await;
    assert_eq!(picked.outlets(&anna).await, [true; 4]);
    assert_eq!(picked.outlets(&ben).await, [false; 4]);
    assert_eq!(picked.outlets(&picked.joined("creator", &anna).await).await, [true; 4]);
    assert_eq!(picked.outlets(&picked.joined("viewer", &ben).await).await, [false; 4]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_instructors_see_a_picked_video_in_their_course() {
    let picked = Picked::start().await;
    let colleague = picked.campus.instructor("sue", "bio").await;
    let listed = items(&colleague.json(&format!("{}/videos", colleague.course_path())).await);
    assert_eq!((text(&listed[0]["id"]), &listed[0]["loan"]["needs_launch"]), (picked.video.clone(), &json!(true)));
    assert_eq!(watch(&colleague, &picked.video).await, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_that_is_added_to_the_course_needs_no_link_even_if_it_is_picked_again() {
    let picked = Picked::start().await;
    let anna = picked.campus.learner("anna", "bio").await;
    let teacher = picked.campus.instructor("tom", "bio").await;
    lend(&teacher, &picked.video, &teacher.course, 200).await;
    picked.teacher.pick(&picked.campus.platform, json!({"videos": [picked.video]})).await;
    assert_eq!(picked.outlets(&anna).await, [true; 4]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pick_sends_no_notice() {
    let picked = Picked::start().await;
    let anna = picked.joined("viewer", &picked.campus.learner("anna", "bio").await).await;
    let teacher = picked.campus.instructor("tom", "bio").await;
    let solution = picked.campus.video_of(&teacher).await;
    let link = picked.teacher.pick(&picked.campus.platform, json!({"videos": [solution]})).await.remove(0);
    Launched::by(&picked.campus.platform, &Visit::learner("anna", "bio").opening(&link)).await;
    let lesson = picked.campus.video_of(&teacher).await;
    lend(&teacher, &lesson, &teacher.course, 200).await;
    let notices = anna.json("/api/v1/notifications").await.to_string();
    assert!(notices.contains(&lesson) && !notices.contains(&solution), "{notices}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copy_of_the_collection_leaves_a_picked_video_out() {
    let picked = Picked::start().await;
    let teacher = picked.joined("creator", &picked.teacher).await;
    let path = format!("{}/copy", picked.teacher.course_path());
    let copy = teacher.send(Method::POST, &path, json!({"title": "Next year"}), 201).await;
    assert_eq!(text(&copy["not_lent"][0]["id"]), picked.video);
}
