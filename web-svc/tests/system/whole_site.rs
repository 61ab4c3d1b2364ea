//! A site that uses every feature gives the same answers after a restore and after a move.

use std::collections::BTreeMap;

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Dialect, LearningPlatform, Visit, Work, eventually};

use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    api::{
        collections::{School, VIDEOS, collection, hand_ins::hand_in, loans, ways_to_watch::LATER},
        lti::{Launched, connect},
        statistics::course::{text, view},
    },
    support::{backups::Backups, callers::Caller, test_app::TestApp},
};

/// The routes that tell of one installation, and those without an end. All others with at most an id are compared.
const NOT_COMPARED: [&str; 10] = [
    "/admin/",
    "/activity",
    "/notifications",
    "/sessions",
    "/oidc",
    "/refusals",
    "/webhooks",
    "/events",
    "/export",
    "/waveform",
];
/// An export has no secret with which somebody could sign in.
const NOT_MOVED: [&str; 2] = ["/tokens", "/invitations"];

/// The answers by their caller and their path.
type Answers = BTreeMap<(&'static str, String), String>;

/// Returns the ids for the paths, each after the beginning of those that it fits.
async fn use_every_feature(school: &School) -> Vec<(&'static str, String)> {
    let School { web, people, pupil, course, .. } = school;
    let (admin, owner) = (&people.admin, &people.owner);
    let (video, second) = (school.lecture("Mitosis").await, loans::second_course(school).await);
    let (path, handed_in) = (format!("{VIDEOS}/{video}"), hand_in(school, pupil).await);
    owner.ready(&handed_in).await;
    loans::lend(owner, &video, &second, 200).await;
    let captions =
        owner.request(Method::PUT, &format!("{path}/captions/en")).body("WEBVTT\n\n00:00.000 --> 00:01.000\nCells\n");
    captions.send().await.unwrap().error_for_status().unwrap();
    let saved = text(&pupil.json("/api/v1/saved").await["id"]);
    let settings = json!({"allow_comments": true, "takes_attendance": true, "due_at": LATER, "available_until": LATER});
    for (who, method, path, body) in [
        (admin, Method::PATCH, "/api/v1/site".to_owned(), json!({"name": "School"})),
        (admin, Method::POST, "/api/v1/invitations".to_owned(), json!({"groups": ["7b"]})),
        (admin, Method::POST, "/api/v1/groups".to_owned(), json!({"name": "choir"})),
        (admin, Method::PUT, "/api/v1/groups/leaders?name=7b".to_owned(), json!({"users": ["owner"]})),
        (owner, Method::PATCH, collection(course, ""), settings),
        (owner, Method::PATCH, path.clone(), json!({"tags": ["cells"], "shared_with": {"users": ["creator"]}})),
        (owner, Method::POST, format!("{path}/links"), json!({"name": "Parents"})),
        (owner, Method::POST, collection(course, "/links"), json!({})),
        (owner, Method::POST, format!("{VIDEOS}/{handed_in}/comments"), json!({"text": "Well done"})),
        (pupil, Method::POST, format!("{path}/comments"), json!({"text": "Why?", "at_ms": 500})),
        (owner, Method::PATCH, format!("{path}/discussion"), json!({"closed": true})),
        (pupil, Method::POST, collection(&saved, "/videos"), json!({"ids": [video]})),
        (pupil, Method::PUT, collection(course, "/pin"), Value::Null),
        (pupil, Method::PUT, format!("{path}/position"), json!({"position_ms": 500})),
        (pupil, Method::POST, format!("{path}/attendance"), view(&[[0, 1000]])),
    ] {
        let answer = who.request(method, &path).json(&body).send().await.unwrap();
        assert!(answer.status().is_success(), "{path}: {}", answer.text().await.unwrap());
    }
    web.round(Work::Statistics).await;
    let stream =
        owner.send(Method::POST, "/api/v1/streams", json!({"title": "Room 1", "collection": course}), 201).await;
    vec![
        ("/api/v1/videos/", video),
        ("/api/v1/videos/", handed_in),
        ("/api/v1/collections/", course.clone()),
        ("/api/v1/collections/", second),
        ("/api/v1/streams/", text(&stream["id"])),
        ("/api/v1/users/", text(&pupil.json("/api/v1/session").await["user"]["id"])),
    ]
}

/// Takes the paths from the API document, so that a new route is compared, too.
async fn answers(web: &TestApp, ids: &[(&str, String)]) -> Answers {
    let document: Value = serde_json::from_str(include_str!("../../../openapi/web.json")).unwrap();
    let mut paths = vec!["/api/v1/videos?all=true&tag=cells".to_owned(), "/api/v1/search?q=mitosis".to_owned()];
    for (path, _) in document["paths"].as_object().unwrap().iter().filter(|(_, methods)| methods["get"].is_object()) {
        let filled = ids.iter().filter(|(start, _)| path.starts_with(start)).map(|(_, id)| path.replace("{id}", id));
        paths.extend(filled.chain([path.clone()]));
    }
    paths.retain(|path| path.starts_with("/api/") && !path.contains('{') && !path.ends_with("/download"));
    paths.retain(|path| !NOT_COMPARED.iter().any(|part| path.contains(part)));
    let mut answers = Answers::new();
    for name in ["admin", "owner", "pupil", "viewer"] {
        let caller = Caller::anonymous(&web.origin).sign_in(name).await;
        for path in &paths {
            let (status, body) = caller.get(path).await;
            let body = if status.is_success() {
                String::from_utf8_lossy(&body).replace(&web.origin, "")
            } else {
                String::new()
            };
            answers.insert((name, path.clone()), format!("{status} {}", without_grants(&body)));
        }
    }
    answers
}

fn without_grants(text: &str) -> String {
    let mut parts = text.split("\"/g/");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |done, part| format!("{done}\"/g/{}", part.split_once('/').unwrap().1))
}

fn assert_same(found: &Answers, expected: &Answers, left_out: &[&str]) {
    let compared = expected.iter().filter(|((_, path), _)| !left_out.iter().any(|part| path.contains(part)));
    let different = compared.filter(|(key, answer)| found[*key] != **answer);
    let different: Vec<String> =
        different.map(|(key, answer)| format!("{key:?}\n  {answer}\n  {}", found[key])).collect();
    assert!(different.is_empty(), "{}", different.join("\n"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answers_and_waiting_grades_survive_a_restore_and_a_move() {
    let school = School::at(TestApp::start(&[]).await).await;
    let (admin, ids) = (&school.people.admin, use_every_feature(&school).await);
    let platform = LearningPlatform::start(Dialect::Moodle).await;
    connect(admin, &platform, &school.web.origin).await;
    let teacher = Launched::by(&platform, &Visit::instructor("tom", "bio").picking()).await;
    let lecture = school.web.video().of(&teacher).within(&teacher.course).create().await;
    let graded = teacher.pick(&platform, json!({"videos": [lecture], "counts": true})).await.remove(0);
    let anna = Launched::by(&platform, &Visit::learner("anna", "bio").opening(&graded)).await;
    platform.fail_scores(usize::MAX);
    anna.send(Method::POST, "/api/v1/lti/session/progress", view(&[[0, 1000]]), 204).await;
    school.web.round(Work::Statistics).await;

    let token =
        admin.send(Method::POST, "/api/v1/tokens", json!({"name": "backup", "scopes": ["read", "admin"]}), 201).await;
    let before = answers(&school.web, &ids).await;
    assert!(before.values().filter(|answer| answer.starts_with("200")).count() > 100);
    let mut backups = Backups::in_directory();
    backups.variables.push(("TRITON_TOKEN", text(&token["secret"])));
    backups.run(&school.web, "create --renditions", 0);
    backups.variables.clear();
    let export = admin.get("/api/v1/admin/metadata?people=true&positions=true").await.1;
    let blobs = school.web.blobs().await;
    drop(school);
    platform.fail_scores(0);

    let (restored, moved) = tokio::join!(TestApp::start(NO_ENCODING), TestApp::start(NO_ENCODING));
    backups.run(&restored, "restore", 0);
    Caller::anonymous(&restored.origin).sign_in("admin").await.open_site().await;
    moved.put_blobs(blobs).await;
    let import = Caller::anonymous(&moved.origin).request(Method::POST, "/api/v1/admin/metadata?without_nodes=true");
    assert_eq!(import.header("content-type", "application/x-ndjson").body(export).send().await.unwrap().status(), 200);
    assert_same(&answers(&restored, &ids).await, &before, &[]);
    assert_same(&answers(&moved, &ids).await, &before, &NOT_MOVED);

    assert!(platform.scores().is_empty(), "a trial copy sends nothing");
    platform.add_tool(&restored.origin);
    Launched::by(&platform, &Visit::instructor("tom", "bio")).await;
    eventually(SETTLE_DEADLINE, async || platform.scores().iter().any(|score| score["userId"] == "anna")).await;
}
