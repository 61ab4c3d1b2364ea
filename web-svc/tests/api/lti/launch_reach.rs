//! The session of a launch reaches its course, and little else.

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Dialect, Visit};

use super::{Campus, LAUNCH, Launched, VIDEOS, items, text, watch};
use crate::{
    api::collections::{plays, segment},
    support::callers::{PASSWORD, People},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn course_is_a_private_collection_that_instructors_edit_and_learners_watch() {
    let campus = Campus::start(Dialect::Canvas).await;
    let People { admin, anonymous, owner, creator, .. } = &campus.people;
    let (anna, teacher) = tokio::join!(campus.learner("anna", "bio"), campus.instructor("tom", "bio"));
    let (course, lecture) = (teacher.course_path(), campus.lecture_of(&teacher).await);
    assert_eq!(anna.course, teacher.course);
    assert_eq!([&anna.user().await["role"], &teacher.user().await["role"]], ["viewer", "creator"]);
    let shown = teacher.json(&course).await;
    assert_eq!(
        [&shown["title"], &shown["visibility"], &shown["course"]["platform"]],
        ["Course bio", "private", "Canvas"]
    );
    assert!(anna.json(LAUNCH).await["video"].is_null());
    assert!(plays(anonymous, &segment(&anna.json(&format!("{VIDEOS}/{lecture}")).await)).await);
    teacher.send(Method::PATCH, &course, json!({"description": "Cells"}), 200).await;
    anna.send(Method::PATCH, &course, json!({"description": "Mine"}), 403).await;
    assert_eq!([watch(anonymous, &lecture).await, watch(creator, &lecture).await], [404, 404]);

    // The same person is in another course, and has a video shared with her.
    let chemist = campus.learner("anna", "chem").await;
    assert_eq!(chemist.user().await["id"], anna.user().await["id"]);
    assert_eq!([watch(&chemist, &lecture).await, chemist.get(&course).await.0.as_u16()], [404, 404]);
    let shared = campus.video_of(owner).await;
    let share = json!({"shared_with": {"users": [anna.user().await["name"]]}});
    owner.send(Method::PATCH, &format!("{VIDEOS}/{shared}"), share, 200).await;
    let internal = campus.web.video().of(owner).visibility("internal").create().await;
    let public = campus.web.video().of(owner).create().await;
    assert_eq!(
        [watch(&anna, &shared).await, watch(&anna, &internal).await, watch(&anna, &public).await],
        [404, 404, 200]
    );
    anna.send(Method::PUT, &format!("{VIDEOS}/{lecture}/position"), json!({"position_ms": 500}), 204).await;
    for list in ["videos", "videos?all=true", "collections", "search?q=clip", "history", "continue"] {
        let found = chemist.json(&format!("/api/v1/{list}")).await.to_string();
        assert!([&lecture, &shared, &internal, &anna.course].iter().all(|id| !found.contains(*id)), "{list}: {found}");
    }
    admin.send(Method::PATCH, &campus.path, json!({"counts_as_accounts": true}), 200).await;
    assert_eq!([watch(&anna, &shared).await, watch(&anna, &internal).await], [404, 200]);
    assert!(anna.json(VIDEOS).await.to_string().contains(&internal));

    // An instructor of one course is only a learner in another.
    let visiting = campus.learner("tom", "chem").await;
    assert_eq!([&visiting.user().await["role"], &teacher.user().await["role"]], ["viewer", "creator"]);
    assert_eq!(watch(&visiting, &lecture).await, 404);
    visiting.send(Method::PATCH, &visiting.course_path(), json!({"title": "Mine"}), 403).await;
    campus.web.pass_hours(13);
    assert_eq!(watch(&anna, &lecture).await, 401);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn launch_of_an_administrator_has_none_of_their_rights() {
    let campus = Campus::start(Dialect::Moodle).await;
    let People { admin, anonymous, owner, .. } = &campus.people;
    campus.instructor("root", "bio").await.join(admin, 204).await;
    let launched = Launched::by(&campus.platform, &Visit::instructor("root", "bio")).await;
    let user = launched.user().await;
    assert_eq!([&user["name"], &user["role"]], ["admin", "creator"]);
    let foreign = campus.video_of(owner).await;
    let own = admin.add_collection(json!({"title": "Board"})).await;
    assert_eq!([watch(&launched, &foreign).await, watch(admin, &foreign).await], [404, 200]);
    assert_eq!(launched.get(&format!("/api/v1/collections/{own}")).await.0, 404);
    assert_eq!(items(&launched.json("/api/v1/collections?all=true").await).len(), 1);
    assert!(items(&launched.json("/api/v1/videos?all=true").await).is_empty());

    let person = format!("users/{}", text(&user["id"]));
    for (method, path, body) in [
        (Method::POST, "tokens", json!({"name": "script", "scopes": ["read"]})),
        (Method::GET, "tokens", Value::Null),
        (Method::GET, "sessions", Value::Null),
        (Method::PATCH, &person, json!({"password": "another horse battery", "current_password": PASSWORD})),
        (Method::POST, &format!("{person}/second-factor"), json!({"password": PASSWORD})),
        (Method::POST, &format!("{person}/password-link"), Value::Null),
        (Method::POST, &format!("{person}/platforms"), json!({"launch_token": launched.token})),
        (Method::POST, "collections", json!({"title": "Another"})),
        (Method::POST, &format!("collections/{}/copy", launched.course), json!({"title": "Another"})),
        (Method::GET, "users", Value::Null),
        (Method::GET, "lti/platforms", Value::Null),
        (Method::GET, "admin/cluster", Value::Null),
        (Method::PATCH, "site", json!({"name": "Mine"})),
    ] {
        launched.send(method, &format!("/api/v1/{path}"), body, 403).await;
    }

    let secret = launched.token.strip_prefix("ttl_").unwrap();
    for (header, value) in [
        ("cookie", format!("tritontube_session={secret}")),
        ("cookie", format!("tritontube_session={}", launched.token)),
        ("authorization", format!("Bearer tt_{secret}")),
    ] {
        assert_eq!(anonymous.with("other form", header, value).get("/api/v1/tokens").await.0, 401, "{header}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learner_reads_the_comments_on_a_public_video_only_as_one_of_the_accounts() {
    let campus = Campus::start(Dialect::Moodle).await;
    let People { admin, owner, viewer, .. } = &campus.people;
    let video = format!("{VIDEOS}/{}", campus.web.video().of(owner).create().await);
    let comments = format!("{video}/comments");
    owner.send(Method::PATCH, &video, json!({"allow_comments": true}), 200).await;
    viewer.send(Method::POST, &comments, json!({"text": "I live next door"}), 201).await;

    let anna = campus.learner("anna", "bio").await;
    assert_eq!([anna.get(&video).await.0, anna.get(&comments).await.0], [200, 404]);
    admin.send(Method::PATCH, &campus.path, json!({"counts_as_accounts": true}), 200).await;
    assert_eq!(anna.json(&comments).await["items"][0]["text"], "I live next door");
}
