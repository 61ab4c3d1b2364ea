//! The watched share of a video reaches the gradebook.

use std::time::Duration;

use reqwest::Method;
use serde_json::{Value, json};
use triton_records::OutboxRecord;
use triton_testkit::{Dialect, Visit, Work, eventually};

use super::{Campus, LAUNCH, Launched, VIDEOS};
use crate::{
    SETTLE_DEADLINE,
    api::collections::loans::lend,
    api::statistics::course::{text, view},
    support::{callers::Caller, room::Room},
};

/// The time for which the grade of somebody who has not finished waits.
const WATCHING_PAUSE: Duration = Duration::from_secs(61);

/// A course with a graded link to a video of one second.
pub(super) struct Graded {
    pub(super) campus: Campus,
    pub(super) teacher: Launched,
    pub(super) video: String,
    pub(super) link: Value,
}

impl Graded {
    pub(super) async fn start(dialect: Dialect) -> Self {
        let campus = Campus::start(dialect).await;
        let teacher = Launched::by(&campus.platform, &Visit::instructor("tom", "bio").picking()).await;
        let video = campus.video_of(&teacher).await;
        let link = teacher.pick(&campus.platform, json!({"videos": [video], "counts": true})).await.remove(0);
        Self { campus, teacher, video, link }
    }

    /// Anna opens the link.
    pub(super) fn visit(&self) -> Visit {
        Visit::learner("anna", "bio").opening(&self.link)
    }

    pub(super) async fn launch(&self, visit: &Visit) -> Launched {
        Launched::by(&self.campus.platform, visit).await
    }

    fn path(&self) -> String {
        format!("{VIDEOS}/{}/grade", self.video)
    }

    /// Reports a new view, and returns the answer once its scores are due.
    pub(super) async fn report(&self, learner: &Caller, range_ms: [u64; 2]) -> Value {
        let answer = learner.send(Method::POST, &self.path(), view(&[range_ms]), 200).await;
        self.campus.web.round(Work::Statistics).await;
        self.campus.web.clock().advance(WATCHING_PAUSE);
        answer
    }

    /// Like [`Self::report`], and waits until the outbox has no score.
    pub(super) async fn watch(&self, learner: &Caller, range_ms: [u64; 2]) -> Value {
        let answer = self.report(learner, range_ms).await;
        let store = self.campus.web.running().store();
        let is_empty = async || store.list::<Value>("outbox/", 1).await.unwrap().is_empty();
        eventually(SETTLE_DEADLINE, is_empty).await;
        answer
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_learners_get_grades_and_only_if_the_instructor_asks() {
    let campus = Campus::start(Dialect::Canvas).await;
    let platform = &campus.platform;
    let teacher = Launched::by(platform, &Visit::instructor("tom", "bio").picking()).await;
    let video = campus.video_of(&teacher).await;
    let plain = teacher.pick(platform, json!({"videos": [video]})).await.remove(0);
    let graded = teacher.pick(platform, json!({"videos": [video], "counts": true})).await.remove(0);
    assert!(graded["lineItem"].is_object(), "{graded}");

    let progress = format!("{LAUNCH}/progress");
    for (visit, status) in [
        (Visit::learner("ben", "bio").opening(&plain), 409),
        (Visit::instructor("tom", "bio").opening(&graded), 204),
        (Visit::learner("cleo", "copy").opening(&graded), 404),
    ] {
        let person = Launched::by(platform, &visit).await;
        assert_eq!(person.json(LAUNCH).await["counts"], status != 409);
        person.send(Method::POST, &progress, view(&[[0, 1000]]), status).await;
    }

    let anna = Launched::by(platform, &Visit::learner("anna", "bio").opening(&graded)).await;
    assert_eq!(anna.json(LAUNCH).await["counts"], true);
    anna.send(Method::POST, &progress, view(&[[0, 600]]), 204).await;
    anna.send(Method::POST, &progress, view(&[[400, 1000]]), 204).await;
    campus.web.round(Work::Statistics).await;
    let is_complete = |score: &Value| score["activityProgress"] == "Completed";
    eventually(SETTLE_DEADLINE, async || platform.scores().iter().any(is_complete)).await;
    let scores = platform.scores();
    assert!(scores.iter().all(|score| score["userId"] == "anna"), "{scores:?}");
    let last = scores.last().unwrap();
    assert_eq!(last["scoreGiven"].as_f64(), last["scoreMaximum"].as_f64(), "{last}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn watching_counts_for_every_link_that_the_learner_has_opened() {
    let graded = Graded::start(Dialect::Moodle).await;
    let Graded { campus, video, .. } = &graded;
    lend(&campus.instructor("tom", "bio").await.caller, video, &graded.teacher.course, 200).await;
    let in_course = campus.learner("anna", "bio").await;
    assert_eq!(in_course.json(&graded.path()).await, json!({"has_graded_link": true, "course_has_grades": true}));
    in_course.send(Method::POST, &graded.path(), view(&[[0, 1000]]), 409).await;

    let chemist = graded.launch(&Visit::instructor("tom", "chem").picking()).await;
    let other_link = chemist.pick(&campus.platform, json!({"videos": [video], "counts": true})).await.remove(0);
    let visits = [graded.visit(), Visit::learner("anna", "chem").opening(&other_link)];
    let grades = || visits.each_ref().map(|visit| campus.platform.grade(visit));
    graded.launch(&visits[0]).await;
    graded.launch(&visits[1]).await;
    graded.watch(&in_course, [0, 500]).await;
    assert_eq!(grades(), [Some(50.0); 2]);

    let loan = format!("{VIDEOS}/{video}/loans/{}", chemist.course);
    assert_eq!(chemist.status(Method::DELETE, &loan).await, 204);
    let own = campus.people.anonymous.sign_in("viewer").await;
    in_course.join(&own, 204).await;
    assert_eq!(own.json("/api/v1/session").await["has_courses"], true);
    graded.watch(&own, [500, 1000]).await;
    assert_eq!(grades(), [Some(100.0), Some(50.0)], "the website counts, but not for a course that has lost the video");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learner_sees_the_counted_share_and_continues_at_its_first_gap() {
    let graded = Graded::start(Dialect::Moodle).await;
    let anna = graded.launch(&graded.visit()).await;
    let share = |progress: Value| json!([progress["counted"]["percent"], progress["counted"]["resume_ms"]]);
    assert_eq!(share(anna.json(&graded.path()).await), json!([0, 0]));
    assert_eq!(share(graded.report(&anna, [600, 1000]).await), json!([40, 0]));
    assert_eq!(share(graded.report(&anna, [0, 200]).await), json!([60, 200]));
    assert_eq!(share(graded.report(&anna, [200, 600]).await), json!([100, null]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn teacher_who_switches_to_the_role_of_a_student_gets_no_score() {
    let graded = Graded::start(Dialect::Moodle).await;
    let switched = graded.launch(&Visit::learner("tom", "bio").without_enrolment().opening(&graded.link)).await;
    assert!(switched.json(&graded.path()).await["counted"].is_null());
    switched.send(Method::POST, &format!("{LAUNCH}/progress"), view(&[[0, 1000]]), 204).await;
    graded.watch(&graded.launch(&graded.visit()).await.caller, [0, 1000]).await;
    assert_eq!(graded.campus.platform.scores().len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn launch_tells_of_a_column_that_was_added_afterwards() {
    let graded = Graded::start(Dialect::Moodle).await;
    let plain = graded.teacher.pick(&graded.campus.platform, json!({"videos": [graded.video]})).await.remove(0);
    let mut with_column = plain.clone();
    with_column["lineItem"] = json!({});
    for (link, is_unused) in [(&plain, false), (&graded.link, false), (&with_column, true)] {
        let launch = graded.launch(&Visit::instructor("tom", "bio").opening(link)).await.json(LAUNCH).await;
        assert_eq!(launch["has_unused_column"] == true, is_unused, "{link}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn instructor_can_ask_for_a_score_only_at_the_end() {
    let graded = Graded::start(Dialect::Canvas).await;
    let platform = &graded.campus.platform;
    let picks = json!({"videos": [graded.video], "counts": true, "only_when_finished": true});
    let visit = Visit::learner("anna", "bio").opening(&graded.teacher.pick(platform, picks).await[0]);
    let anna = graded.launch(&visit).await;
    graded.watch(&anna, [0, 880]).await;
    assert_eq!(platform.grade(&visit), None);
    graded.watch(&anna, [880, 900]).await;
    assert_eq!(platform.grade(&visit), Some(90.0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn score_of_a_broadcast_is_sent_after_its_end_without_another_report() {
    let campus = Campus::start(Dialect::Moodle).await;
    let teacher = Launched::by(&campus.platform, &Visit::instructor("tom", "bio").picking()).await;
    let room = Room::of(&campus.people.admin, json!({"title": "Cells"})).await;
    let new = json!({"title": "Cells", "collection": teacher.course});
    let video = text(&room.owner.send(Method::POST, "/api/v1/broadcasts", new, 201).await["id"]);
    let path = format!("{VIDEOS}/{video}");
    let clip = std::fs::read(room.clip(8, "256:144", "-f mp4 -movflags frag_keyframe+empty_moov")).unwrap();
    let slice = room.owner.request(Method::PUT, &format!("{path}/slices/0")).body(clip);
    assert_eq!(slice.send().await.unwrap().status(), 204);
    room.wait(&path, |video| video["playable"] == true).await;
    let link = teacher.pick(&campus.platform, json!({"videos": [video], "counts": true})).await.remove(0);
    let graded = Graded { campus, teacher, video, link };

    let anna = graded.launch(&graded.visit()).await;
    graded.report(&anna, [0, 9000]).await;
    let Campus { web, platform, .. } = &graded.campus;
    let is_postponed = async || {
        let messages = web.running().store().list::<OutboxRecord>("outbox/", 10).await.unwrap();
        messages.iter().any(|(_, message)| message.value.not_before > web.clock().now())
    };
    eventually(SETTLE_DEADLINE, is_postponed).await;
    assert!(platform.scores().is_empty());

    room.end(&path).await;
    room.wait(&path, |video| video["download"].is_string()).await;
    web.clock().advance(WATCHING_PAUSE);
    eventually(SETTLE_DEADLINE, async || !platform.scores().is_empty()).await;
    assert_eq!(platform.scores()[0]["scoreGiven"], 100);
}
