//! The field `audience` agrees with what people and links can open.

use reqwest::Method;
use serde_json::{Value, json};

use super::{School, VIDEOS, collection, id, titles, token, ways_to_watch::LATER};
use crate::NO_ENCODING;

/// The lists `own`, `home` and `editors` in one line.
fn lists(shown: &Value) -> String {
    let list = |field: &str| {
        let entries = shown["audience"][field].as_array().unwrap().iter();
        entries.map(|who| who.get("name").unwrap_or(&who["kind"]).as_str().unwrap()).collect::<Vec<_>>().join(" ")
    };
    ["own", "home", "editors"].map(list).join("/")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn audience_has_guests_exactly_while_a_link_opens_the_video() {
    let school = School::start(&[]).await;
    let (owner, guest) = (&school.people.owner, &school.people.anonymous);
    let video = school.lecture("Mitosis").await;
    let path = format!("{VIDEOS}/{video}");
    let playlist = owner.add_collection(json!({"title": "Best of"})).await;
    owner.send(Method::POST, &collection(&playlist, "/videos"), json!({"ids": [video]}), 200).await;
    for (links, route, expected) in [
        (format!("{path}/links"), "links", "you guests/7b/teachers"),
        (collection(&school.course, "/links"), "collection-links", "you/7b guests/teachers"),
        (collection(&school.course, "/hand-in-links"), "collection-links", "you/7b/teachers"),
        (collection(&playlist, "/links"), "collection-links", "you/7b/teachers"),
    ] {
        let link = owner.send(Method::POST, &links, json!({}), 201).await;
        let opens = async || {
            let request = guest.request(Method::POST, &format!("/api/v1/{route}/{}", token(&link))).json(&json!({}));
            request.send().await.unwrap().text().await.unwrap().contains("Mitosis")
        };
        assert_eq!(lists(&owner.json(&path).await), expected);
        assert_eq!(opens().await, expected.contains("guests"), "{links}");
        assert_eq!(school.edit(&video, json!({"available_from": LATER})).await["audience"]["withheld"], "scheduled");
        assert!(!opens().await, "{links}");
        assert_eq!(owner.status(Method::DELETE, &format!("{links}/{}", id(&link))).await, 204);
        assert_eq!(lists(&school.edit(&video, json!({"available_from": null})).await), "you/7b/teachers");
        assert!(!opens().await, "{links}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn audience_has_only_the_names_that_the_caller_may_know() {
    let school = School::start(&[]).await;
    let School { people, editor, pupil, course, .. } = &school;
    let video = school.lecture("Mitosis").await;
    let (path, course) = (format!("{VIDEOS}/{video}"), collection(course, ""));
    assert_eq!(lists(&editor.json(&course).await), "you owner 7b//teachers");
    assert!(pupil.json(&path).await["audience"].is_null() && pupil.json(&course).await["audience"].is_null());
    assert_eq!(school.edit(&video, json!({"owner": "creator"})).await["audience"]["wider_than_home"], false);
    assert_eq!(lists(&people.creator.json(&path).await), "you/others/others");
    let many = json!({"shared_with": {"groups": ["7b"], "users": ["pupil", "viewer", "editor"]}});
    let shown = school.edit(&video, many).await;
    assert_eq!(lists(&shown), "you creator 7b pupil viewer others/7b/teachers");
    assert_eq!(shown["audience"]["wider_than_home"], true);

    school.edit_course(json!({"editors": {"groups": ["7b", "teachers"], "users": ["creator"]}})).await;
    school.edit_person(&people.creator, json!({"role": "viewer"})).await;
    let shown = people.owner.json(&course).await;
    assert_eq!(shown["editors_without_role"], json!({"users": ["creator"], "groups": ["7b"]}));
    assert_eq!(lists(&shown), "you 7b//7b teachers");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_an_upload_that_asks_for_it_waits_for_its_release() {
    let school = School::start(NO_ENCODING).await;
    let (owner, guest) = (&school.people.owner, &school.people.anonymous);
    let file = std::fs::read(&school.clip).unwrap();
    for (metadata, withheld) in [("recording,released ZmFsc2U=", Some("draft")), ("recording", None)] {
        let request = owner.request(Method::POST, "/api/v1/uploads?visibility=public").header("tus-resumable", "1.0.0");
        let request = request.header("upload-length", file.len()).header("upload-metadata", metadata);
        let answer =
            request.header("content-type", "application/offset+octet-stream").body(file.clone()).send().await.unwrap();
        let path = answer.headers()["location"].to_str().unwrap().replace("/api/v1/uploads", VIDEOS);
        for (patch, withheld) in [
            (json!({"available_from": null}), withheld),
            (json!({"released": true}), None),
            (json!({"released": false}), withheld),
        ] {
            assert_eq!(owner.send(Method::PATCH, &path, patch, 200).await["audience"]["withheld"], json!(withheld));
            assert_eq!(guest.status(Method::GET, &path).await == 404, withheld.is_some());
            assert_eq!(titles(&guest.json(VIDEOS).await).is_empty(), withheld.is_some());
        }
    }
}
