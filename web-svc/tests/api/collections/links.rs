//! Guest links of collections, and the end of links whose maker loses the right.

use reqwest::Method;
use serde_json::{Value, json};

use super::{School, VIDEOS, collection, id, plays, segment, titles, token, unzip, upload};
use crate::NO_ENCODING;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_link_plays_the_videos_at_home_and_nothing_else() {
    let school = School::start(&[]).await;
    let (owner, guest, course) = (&school.people.owner, &school.people.anonymous, &school.course);
    school.lecture("First").await;
    let (second, later) = (school.lecture("Second").await, school.lecture("Later").await);
    let other = id(&upload(owner, &school.clip, &[("title", "Shortcut"), ("visibility", "internal")], 202).await);
    owner.send(Method::POST, &collection(course, "/videos"), json!({"ids": [other]}), 200).await;
    school.edit(&second, json!({"allow_download": false})).await;
    let link = owner
        .send(Method::POST, &collection(course, "/links"), json!({"password": "oak", "download": true}), 201)
        .await;
    let (open, password) = (format!("/api/v1/collection-links/{}", token(&link)), json!({"password": "oak"}));
    guest.send(Method::POST, &open, json!({}), 401).await;
    guest.send(Method::POST, &format!("/api/v1/links/{}", token(&link)), password.clone(), 404).await;
    guest.send(Method::GET, &format!("/api/v1/hand-in-links/{}", token(&link)), Value::Null, 404).await;
    let withheld = guest.send(Method::POST, &open, password.clone(), 200).await["items"][2].clone();
    school.edit(&later, json!({"available_from": "2199-01-01T00:00:00Z"})).await;
    assert!(
        !plays(guest, &segment(&withheld)).await && guest.get(withheld["download"].as_str().unwrap()).await.0 == 404
    );

    let shared = guest.send(Method::POST, &open, password.clone(), 200).await;
    assert_eq!((titles(&shared), &shared["collection"]["video_count"]), (vec!["First", "Second"], &json!(2)));
    let signed_in = school.people.viewer.send(Method::POST, &open, password.clone(), 200).await;
    assert_eq!(titles(&signed_in), ["First", "Second", "Shortcut"]);
    let (segments, zip) =
        ([0, 1].map(|at| segment(&shared["items"][at])), shared["collection"]["download"].as_str().unwrap());
    assert!(plays(guest, &segments[0]).await && plays(guest, &segments[1]).await);
    let file = guest.get(shared["items"][0]["download"].as_str().unwrap()).await.1;
    assert!(file != std::fs::read(&school.clip).unwrap(), "guests get the original");
    assert!(unzip(guest, zip).await == [("01 First.mp4".to_owned(), file)]);

    school.edit(&second, json!({"collection": null})).await;
    assert!(plays(guest, &segments[0]).await && !plays(guest, &segments[1]).await);
    let path = collection(course, &format!("/links/{}", id(&link)));
    assert_eq!(owner.status(Method::DELETE, &path).await, 204);
    assert!(!plays(guest, &segments[0]).await && guest.get(zip).await.0 == 404);
    guest.send(Method::POST, &open, password.clone(), 404).await;
    owner.send(Method::POST, &format!("{path}/restore"), Value::Null, 200).await;
    assert!(plays(guest, &segments[0]).await);
    assert_eq!(owner.status(Method::DELETE, &collection(course, "")).await, 204);
    assert!(!plays(guest, &segments[0]).await);
    guest.send(Method::POST, &open, password, 404).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn links_end_when_their_maker_loses_the_right() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, course, .. } = &school;
    let video = school.lecture("Mitosis").await;
    let lists = [format!("{VIDEOS}/{video}/links"), collection(course, "/links")];
    let make = async || {
        for list in &lists {
            editor.send(Method::POST, list, json!({}), 201).await;
        }
    };
    let live = async || {
        let mut counts = Vec::new();
        for list in &lists {
            counts.push(people.admin.json(list).await["items"].as_array().unwrap().len());
        }
        counts
    };
    make().await;
    school.edit_person(editor, json!({"groups": ["teachers", "staff"]})).await;
    assert_eq!(live().await, [1, 1]);
    school.edit_person(editor, json!({"groups": []})).await;
    assert_eq!(live().await, [0, 0]);

    school.edit_course(json!({"editors": {"users": ["editor"]}})).await;
    make().await;
    school.edit(&video, json!({"collection": null})).await;
    assert_eq!(live().await, [0, 1]);
    school.edit_course(json!({"editors": {}})).await;
    assert_eq!(live().await, [0, 0]);

    people.owner.send(Method::POST, &lists[0], json!({}), 201).await;
    school.edit(&video, json!({"owner": "creator"})).await;
    assert_eq!(live().await, [0, 0]);
    let activity = people.admin.json("/api/v1/activity").await;
    let events: Vec<&str> =
        activity["items"].as_array().unwrap().iter().filter_map(|item| item["event"].as_str()).collect();
    assert_eq!(
        events[..4],
        ["owner-changed", "collection-editors-changed", "video-moved-out", "collection-link-created"]
    );
    assert!(events.contains(&"collection-audience-changed"));
}
