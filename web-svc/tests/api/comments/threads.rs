//! Pages, moments, limits, and the work of managers.

use reqwest::{Method, multipart::Form};
use serde_json::{Value, json};
use triton_testkit::eventually;

use super::{allow, lesson, questions, read, write};
use crate::{
    READY_DEADLINE,
    api::{collections::School, statistics::course::Course},
    support::test_app::TestApp,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn authors_edit_and_managers_answer_pin_and_close() {
    let (school, video) = lesson().await;
    let School { editor, pupil, .. } = &school;
    let mut ids = Vec::new();
    for text in ["one", "two", " <b>three</b>\u{1b}\n"] {
        ids.push(write(pupil, &video, json!({"text": text}), 201).await);
    }
    let [one, two, three] = [0, 1, 2].map(|at| format!("{video}/comments/{}", ids[at]));
    let answer = write(editor, &video, json!({"text": "answer", "reply_to": ids[1]}), 201).await;
    for wrong in [
        json!({"text": " "}),
        json!({"text": "x".repeat(2001)}),
        json!({"text": "late", "at_ms": 60_000}),
        json!({"text": "deep", "reply_to": answer}),
        json!({"text": "secret", "reply_to": ids[1], "private": true}),
    ] {
        write(pupil, &video, wrong, 422).await;
    }
    pupil.send(Method::PATCH, &one, json!({"pinned": true}), 403).await;
    editor.send(Method::PATCH, &one, json!({"text": "other"}), 403).await;
    assert_eq!(pupil.status(Method::DELETE, &format!("{video}/comments/{answer}")).await, 403);
    assert_eq!(pupil.send(Method::PATCH, &one, json!({"text": "first"}), 200).await["edited"], true);
    editor.send(Method::PATCH, &one, json!({"pinned": true, "answered": true}), 200).await;
    assert_eq!(questions(editor).await, ["<b>three</b>"]);
    write(pupil, &video, json!({"text": "but", "reply_to": ids[1]}), 201).await;
    assert_eq!(questions(editor).await, ["<b>three</b>", "two"]);
    assert!(questions(pupil).await.is_empty());

    let (mut texts, mut query) = (Vec::new(), Some("limit=1".to_owned()));
    while let Some(current) = query {
        texts.extend(read(pupil, &video, &current).await);
        let page = pupil.json(&format!("{video}/comments?{current}")).await;
        query = page["next_cursor"].as_str().map(|cursor| format!("limit=1&cursor={cursor}"));
    }
    assert_eq!(texts, ["first", "<b>three</b>", "two", "answer", "but"]);
    assert_eq!(pupil.json(&format!("{video}/comments?limit=1&comment={answer}")).await["linked"]["text"], "two");

    let discussion = format!("{video}/discussion");
    pupil.send(Method::PATCH, &discussion, json!({"closed": true}), 403).await;
    editor.send(Method::PATCH, &discussion, json!({"closed": true}), 200).await;
    write(pupil, &video, json!({"text": "late"}), 409).await;
    assert_eq!([pupil.status(Method::DELETE, &three).await, editor.status(Method::DELETE, &two).await], [204; 2]);
    assert_eq!(read(pupil, &video, "").await, ["first"]);
    editor.send(Method::PATCH, &discussion, json!({"closed": false}), 200).await;
    // The pupil has sent seven texts so far, including the two refused replies.
    for count in 8..=21 {
        write(pupil, &video, json!({"text": "again"}), if count > 20 { 429 } else { 201 }).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn moments_follow_cuts_and_files() {
    let course = Course::on(TestApp::start(&[]).await, "internal").await;
    let (owner, viewer, video) = (&course.people.owner, &course.people.viewer, &course.video);
    allow(owner, video).await;
    let early = write(viewer, video, json!({"text": "early", "at_ms": 1000}), 201).await;
    write(owner, video, json!({"text": "reply", "reply_to": early}), 201).await;
    write(viewer, video, json!({"text": "late", "at_ms": 9000}), 201).await;
    write(viewer, video, json!({"text": "general"}), 201).await;
    let marks = async || {
        let page = viewer.json(&format!("{video}/comments")).await;
        page["marks"].as_array().unwrap().iter().map(|mark| mark["at_ms"].as_u64().unwrap()).collect::<Vec<_>>()
    };

    let keep = json!({"keep": [{"start_ms": 8000, "end_ms": 10_000}]});
    assert!(
        owner.request(Method::PUT, &format!("{video}/cuts")).json(&keep).send().await.unwrap().status().is_success()
    );
    eventually(READY_DEADLINE, async || owner.json(video).await["cuts"]["pending"] == false).await;
    write(viewer, video, json!({"text": "cut", "at_ms": 500}), 201).await;
    assert_eq!(read(viewer, video, "").await, ["cut", "general", "late"]);
    assert_eq!(marks().await, [500, 1000]);
    let all = owner.json(&format!("{video}/comments")).await;
    assert_eq!([&all["items"][2]["at_ms"], &all["items"][3]["replies"][0]["hidden"]], [&json!(1000), &json!(true)]);
    assert!(owner.status(Method::DELETE, &format!("{video}/cuts")).await.is_success());
    assert_eq!(marks().await, [1000, 8500, 9000]);

    let dir = tempfile::tempdir().unwrap();
    let form = Form::new().file("file", triton_testkit::clips::clip(dir.path(), "new.mp4", 1, "160x90")).await.unwrap();
    assert!(
        owner
            .request(Method::PUT, &format!("{video}/file"))
            .multipart(form)
            .send()
            .await
            .unwrap()
            .status()
            .is_success()
    );
    eventually(READY_DEADLINE, async || owner.json(video).await["files"]["former"][0].is_object()).await;
    write(viewer, video, json!({"text": "new file", "at_ms": 200}), 201).await;
    assert_eq!(read(viewer, video, "").await, ["new file", "general"]);
    owner.send(Method::POST, &format!("{video}/former-files/{}/restore", course.id), Value::Null, 200).await;
    assert_eq!(read(viewer, video, "").await, ["cut", "general", "late", "early", "reply"]);
}
