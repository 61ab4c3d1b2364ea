//! Launches from learning platforms, tried with a strict test platform.

mod connecting;
mod course_members;
mod course_roles;
mod gradebook;
mod hidden_links;
mod joined_accounts;
mod kept_grades;
mod launch_checks;
mod launch_details;
mod launch_reach;
mod picking;

use std::ops::Deref;

use reqwest::{Method, Response};
use serde_json::{Value, json};
use triton_testkit::{Dialect, LearningPlatform, Visit};

use super::{collections::VIDEOS, statistics::course::text};
use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

pub(crate) const PLATFORMS: &str = "/api/v1/lti/platforms";
const LAUNCH: &str = "/api/v1/lti/session";
const DIALECTS: [Dialect; 2] = [Dialect::Moodle, Dialect::Canvas];

/// An installation with people and one connected platform.
struct Campus {
    web: TestApp,
    people: People,
    platform: LearningPlatform,
    /// The path of the platform in the API.
    path: String,
}

impl Campus {
    async fn start(dialect: Dialect) -> Self {
        let (web, platform) = (TestApp::start(NO_ENCODING).await, LearningPlatform::start(dialect).await);
        let clock = web.clock().clone();
        platform.follow(move || clock.now());
        let people = People::of(&web).await;
        let path = connect(&people.admin, &platform, &web.origin).await;
        Self { web, people, platform, path }
    }

    async fn learner(&self, subject: &str, course: &str) -> Launched {
        Launched::by(&self.platform, &Visit::learner(subject, course)).await
    }

    async fn instructor(&self, subject: &str, course: &str) -> Launched {
        Launched::by(&self.platform, &Visit::instructor(subject, course)).await
    }

    /// A private video without a home.
    async fn video_of(&self, owner: &Caller) -> String {
        self.web.video().of(owner).visibility("private").create().await
    }

    /// A video whose home is the instructor's course.
    async fn lecture_of(&self, instructor: &Launched) -> String {
        self.web.video().of(instructor).within(&instructor.course).create().await
    }

    /// A launch whose claims `change` has edited.
    async fn launch_with(&self, visit: &Visit, change: impl FnOnce(&mut Value)) -> Launched {
        let mut launch = self.platform.authenticate(visit).await;
        change(&mut launch.claims);
        Launched::of(launch.post(&self.platform.sign(&launch.claims), &[]).await).await
    }

    async fn refusals(&self) -> Vec<Value> {
        items(&self.people.admin.json("/api/v1/lti/refusals").await)
    }
}

/// Connects a platform by hand, and returns its path in the API.
pub(crate) async fn connect(admin: &Caller, platform: &LearningPlatform, origin: &str) -> String {
    let connected = admin.send(Method::POST, PLATFORMS, platform.add_tool(origin), 201).await;
    format!("{PLATFORMS}/{}", text(&connected["id"]))
}

/// A person with the session of a launch.
pub(crate) struct Launched {
    caller: Caller,
    token: String,
    /// The id of the course's collection.
    pub(crate) course: String,
}

impl Launched {
    pub(crate) async fn by(platform: &LearningPlatform, visit: &Visit) -> Self {
        Self::of(platform.launch(visit).await).await
    }

    pub(crate) async fn of(answer: Response) -> Self {
        let (status, origin) = (answer.status(), answer.url().origin().ascii_serialization());
        let step: Value = answer.json().await.unwrap();
        assert!(status == 200 && step["step"] == "launched", "{status}: {step}");
        let token = text(&step["token"]);
        let caller = Caller::anonymous(&origin).with("launch", "authorization", format!("Bearer {token}"));
        Self { caller, token, course: text(&step["collection"]) }
    }

    pub(crate) async fn user(&self) -> Value {
        self.json("/api/v1/session").await["user"].clone()
    }

    fn course_path(&self) -> String {
        format!("/api/v1/collections/{}", self.course)
    }

    /// Answers the platform's editor, and returns the content items that the platform has accepted.
    pub(crate) async fn pick(&self, platform: &LearningPlatform, picks: Value) -> Vec<Value> {
        let form = self.send(Method::POST, &format!("{LAUNCH}/picks"), picks, 200).await;
        platform.accept_links(&text(&form["return_url"]), &text(&form["jwt"])).await
    }

    /// Joins this launch's account with that of `person`.
    async fn join(&self, person: &Caller, status: u16) {
        person.send(Method::POST, &platforms_of(person).await, json!({"launch_token": self.token}), status).await;
    }
}

impl Deref for Launched {
    type Target = Caller;

    fn deref(&self) -> &Caller {
        &self.caller
    }
}

async fn platforms_of(person: &Caller) -> String {
    format!("/api/v1/users/{}/platforms", text(&person.json("/api/v1/session").await["user"]["id"]))
}

/// The status of a request for a video.
async fn watch(caller: &Caller, video: &str) -> u16 {
    caller.get(&format!("{VIDEOS}/{video}")).await.0.as_u16()
}

/// The reason of a refused launch or registration.
fn refusal(answer: &Response) -> &str {
    assert!(!answer.status().is_success(), "{answer:?}");
    answer.headers().get("lti-refusal").unwrap_or_else(|| panic!("{answer:?}")).to_str().unwrap()
}

fn items(page: &Value) -> Vec<Value> {
    page["items"].as_array().unwrap_or_else(|| panic!("{page}")).clone()
}

fn claim(name: &str) -> String {
    format!("https://purl.imsglobal.org/spec/lti/claim/{name}")
}
