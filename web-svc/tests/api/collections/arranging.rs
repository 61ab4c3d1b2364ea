//! The order of a collection, its editors' rights, saved videos and pins.

use reqwest::Method;
use serde_json::{Value, json};

use super::{School, VIDEOS, collection, id, titles, unzip, upload};
use crate::{NO_ENCODING, support::callers::Caller};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn videos_come_in_the_order_of_the_collection() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, pupil, course, .. } = &school;
    let videos = collection(course, "/videos");
    let order = async || titles(&pupil.json(&videos).await).join(" ");
    let (ten, two) = (school.lecture("L10").await, school.lecture("L2").await);
    let mut outside = Vec::new();
    for (title, time) in [("B", "2001-01-01T00:00:00Z"), ("A", "2000-01-01T00:00:00Z"), ("S", "2002-01-01T00:00:00Z")] {
        outside.push(id(&upload(&people.owner, &school.clip, &[("title", title), ("recorded_at", time)], 202).await));
    }
    let moved = json!({"ids": [outside[1], outside[0]], "set": {"collection": course}});
    people.owner.send(Method::PATCH, VIDEOS, moved, 200).await;
    school.lecture("L1").await;
    assert_eq!(order().await, "L10 L2 A B L1");
    editor.send(Method::POST, &videos, json!({"ids": [outside[2], two], "before": ten}), 200).await;
    assert_eq!(order().await, "S L2 L10 A B L1");
    editor.send(Method::POST, &videos, json!({"ids": [two], "before": two}), 422).await;
    pupil.send(Method::POST, &videos, json!({"ids": [two]}), 403).await;

    assert_eq!(editor.status(Method::DELETE, &format!("{VIDEOS}/{two}")).await, 204);
    let trash = format!("{VIDEOS}?deleted=true");
    assert!(titles(&editor.json(&trash).await) == ["L2"] && titles(&pupil.json(&trash).await).is_empty());
    editor.send(Method::POST, &videos, json!({"ids": [ten]}), 200).await;
    editor.send(Method::POST, &format!("{VIDEOS}/{two}/restore"), Value::Null, 200).await;
    assert_eq!(order().await, "S L2 A B L1 L10", "a restored video has its place");
    let first = pupil.json(&format!("{videos}?limit=4")).await;
    assert_eq!(editor.status(Method::DELETE, &format!("{videos}/{}", outside[2])).await, 204);
    assert_eq!(editor.status(Method::DELETE, &format!("{videos}/{two}")).await, 409);
    let rest = pupil.json(&format!("{videos}?cursor={}", first["next_cursor"].as_str().unwrap())).await;
    assert_eq!(titles(&rest), ["L1", "L10"]);
    assert_eq!(titles(&pupil.json(&format!("{videos}?after={two}&limit=1")).await), ["A"]);

    for (by, expected) in [("date", "A B L10 L2 L1"), ("title", "A B L1 L2 L10")] {
        school.edit_course(json!({"order": by})).await;
        assert_eq!(order().await, expected);
    }
    let files = unzip(&people.owner, &collection(course, "/download")).await;
    assert_eq!(
        files.iter().map(|(name, _)| name).collect::<Vec<_>>(),
        ["01 A.mp4", "02 B.mp4", "03 L1.mp4", "04 L2.mp4", "05 L10.mp4"]
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn editors_manage_but_do_not_own() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, pupil, course, .. } = &school;
    let (video, path) = (format!("{VIDEOS}/{}", school.lecture("Mitosis").await), collection(course, ""));
    editor.send(Method::PATCH, &video, json!({"title": "Meiosis"}), 200).await;
    editor.send(Method::PATCH, &path, json!({"visibility": "private", "editors": {"groups": ["teachers"]}}), 200).await;
    for (method, target, body) in [
        (Method::PATCH, video.clone(), json!({"owner": "editor"})),
        (Method::DELETE, format!("{video}?now=true"), Value::Null),
        (Method::PATCH, path.clone(), json!({"editors": {"users": ["editor"]}})),
        (Method::PATCH, path.clone(), json!({"owner": "editor"})),
        (Method::DELETE, path.clone(), Value::Null),
    ] {
        editor.send(method.clone(), &target, body.clone(), 403).await;
        pupil.send(method, &target, body, 403).await;
    }
    people.owner.send(Method::PATCH, &path, json!({"editors": {"users": ["pupil"]}}), 422).await;
    assert!(
        pupil.json(&path).await["shared_with"].is_null() && pupil.json(&video).await["home"]["shared_with"].is_null()
    );

    upload(&people.creator, &school.clip, &[("collection", course)], 404).await;
    let foreign = format!("{VIDEOS}/{}", id(&upload(&people.creator, &school.clip, &[], 202).await));
    editor.send(Method::PATCH, &foreign, json!({"collection": course}), 403).await;
    school.edit_course(json!({"visibility": "internal"})).await;
    upload(&people.creator, &school.clip, &[("collection", course)], 403).await;
    people.creator.send(Method::PATCH, &foreign, json!({"collection": course}), 403).await;

    let own = format!("{VIDEOS}/{}", id(&upload(editor, &school.clip, &[("collection", course)], 202).await));
    school.edit_course(json!({"visibility": "private", "editors": {}})).await;
    let shown = editor.json(&own).await;
    assert!(shown["collection"].is_null() && shown["home"]["visibility"] == "private", "{shown}");
    editor.send(Method::PATCH, &own, json!({"collection": null}), 200).await;
    assert_eq!(people.owner.status(Method::GET, &own).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn saved_videos_and_pins_belong_to_one_person() {
    let school = School::start(NO_ENCODING).await;
    let School { people, pupil, course, .. } = &school;
    let video = school.lecture("Mitosis").await;
    let saved = id(&pupil.json("/api/v1/saved").await);
    pupil.send(Method::POST, &collection(&saved, "/videos"), json!({"ids": [video]}), 200).await;
    assert_eq!(pupil.status(Method::PUT, &collection(course, "/pin")).await, 204);
    assert_eq!(pupil.json(&format!("{VIDEOS}/{video}")).await["saved"], true);
    assert_eq!(people.admin.status(Method::GET, &collection(&saved, "/videos")).await, 404);
    let own = id(&people.owner.json("/api/v1/saved").await);
    people.owner.send(Method::PATCH, &collection(&own, ""), json!({"visibility": "public"}), 403).await;
    people.owner.send(Method::PATCH, &format!("{VIDEOS}/{video}"), json!({"collection": own}), 403).await;

    people.owner.add_collection(json!({"title": "Art 10", "visibility": "internal"})).await;
    people.creator.add_collection(json!({"title": "Art 9", "visibility": "public"})).await;
    let list =
        async |who: &Caller, query: &str| titles(&who.json(&format!("/api/v1/collections?{query}")).await).join(", ");
    assert_eq!([list(pupil, "").await, list(pupil, "pinned=true").await], ["Art 9, Art 10, Biology", "Biology"]);
    assert_eq!([list(&people.owner, "mine=true&q=ART").await, list(&people.anonymous, "").await], ["Art 10", "Art 9"]);
    let next = pupil.json("/api/v1/collections?limit=2").await["next_cursor"].clone();
    assert_eq!(list(pupil, &format!("cursor={}", next.as_str().unwrap())).await, "Biology");

    assert_eq!(pupil.json("/api/v1/saved").await["video_count"], 1);
    school.edit_course(json!({"shared_with": {}})).await;
    assert_eq!(
        (list(pupil, "pinned=true").await, &pupil.json("/api/v1/saved").await["video_count"]),
        (String::new(), &json!(0))
    );
}
