//! Hand-in links.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use futures_util::future::join_all;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};

use super::{School, VIDEOS, collection, id, titles, token};
use crate::{NO_ENCODING, support::callers::Caller};

fn tus(sender: &Caller, method: Method, path: &str, token: &str) -> RequestBuilder {
    sender.request(method, path).header("tus-resumable", "1.0.0").header("hand-in-token", token)
}

/// Begins an upload that asks for more than a sender may choose. Returns its address, or the status.
pub(crate) async fn begin(sender: &Caller, token: &str, len_bytes: usize) -> Result<String, u16> {
    let pairs = [("title", "Homework"), ("from", "Mia"), ("visibility", "public")];
    let metadata = pairs.map(|(name, text)| format!("{name} {}", STANDARD.encode(text))).join(",");
    let request = tus(sender, Method::POST, "/api/v1/uploads", token).header("upload-length", len_bytes);
    let answer = request.header("upload-metadata", metadata).send().await.unwrap();
    answer.headers().get("location").map(|path| path.to_str().unwrap().to_owned()).ok_or(answer.status().as_u16())
}

pub(crate) async fn append(sender: &Caller, upload: &str, token: &str, file: &[u8]) -> u16 {
    let request = tus(sender, Method::PATCH, upload, token).header("upload-offset", 0).body(file.to_vec());
    request.header("content-type", "application/offset+octet-stream").send().await.unwrap().status().as_u16()
}

/// Hands in the school's clip to its course, and returns the id of the video.
pub(crate) async fn hand_in(school: &School, sender: &Caller) -> String {
    let links = collection(&school.course, "/hand-in-links");
    let link = token(&school.people.owner.send(Method::POST, &links, json!({}), 201).await);
    send_clip(school, sender, &link).await
}

pub(super) async fn send_clip(school: &School, sender: &Caller, link: &str) -> String {
    let file = std::fs::read(&school.clip).unwrap();
    let upload = begin(sender, link, file.len()).await.unwrap();
    assert_eq!(append(sender, &upload, link, &file).await, 204);
    upload.rsplit('/').next().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn handed_in_video_waits_for_its_release() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, pupil, course, .. } = &school;
    let (guest, file) = (&people.anonymous, std::fs::read(&school.clip).unwrap());
    let links = collection(course, "/hand-in-links");
    pupil.send(Method::POST, &links, json!({}), 403).await;
    let link = token(&editor.send(Method::POST, &links, json!({}), 201).await);
    let other = token(&editor.send(Method::POST, &links, json!({}), 201).await);
    guest.send(Method::POST, &format!("/api/v1/collection-links/{link}"), json!({}), 404).await;
    school.edit_course(json!({"visibility": "public"})).await;

    let mut videos = Vec::new();
    for (sender, status) in [(guest, 404), (pupil, 200)] {
        let upload = begin(sender, &link, file.len()).await.unwrap();
        assert_eq!(
            [append(sender, &upload, &other, &file).await, append(sender, &upload, &link, &file).await],
            [404, 204]
        );
        assert!(tus(sender, Method::DELETE, &upload, &link).send().await.unwrap().status().is_client_error());
        let video = upload.replace("/api/v1/uploads", VIDEOS);
        assert_eq!(sender.status(Method::GET, &video).await, status);
        videos.push(editor.json(&video).await);
    }
    let facts = |video: &Value| ["owner", "visibility", "hand_in"].map(|field| video[field].clone());
    let link_id = id(&editor.json(&links).await["items"][0]);
    let from =
        |name, was_signed_in| json!({"from": name, "was_signed_in": was_signed_in, "link": link_id, "released": false});
    assert_eq!(facts(&videos[0]), [json!("owner"), json!("private"), from("Mia", false)]);
    assert_eq!(videos[1]["hand_in"], from("pupil", true));
    assert_eq!(editor.json(&collection(course, "")).await["unreleased_count"], 2);
    assert_eq!(pupil.json(&collection(course, "")).await["video_count"], 0);

    editor.send(Method::PATCH, VIDEOS, json!({"ids": [id(&videos[0])], "set": {"released": true}}), 200).await;
    let listed = guest.json(&collection(course, "/videos")).await;
    assert_eq!((titles(&listed), &listed["items"][0]["hand_in"]), (vec!["Homework"], &Value::Null));
    assert_eq!(listed["items"][0]["is_handed_in"], true);
    school.edit(&id(&videos[1]), json!({"visibility": "public"})).await;
    assert_eq!(people.owner.status(Method::DELETE, &collection(course, "")).await, 204);
    assert!(titles(&pupil.json(VIDEOS).await).is_empty());
    assert_eq!(people.viewer.status(Method::GET, &format!("{VIDEOS}/{}", id(&videos[1]))).await, 404);
    assert_eq!(begin(guest, &link, 1).await, Err(404));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_class_at_once_stays_within_both_quotas() {
    let school = School::start(NO_ENCODING).await;
    let (owner, guest) = (&school.people.owner, &school.people.anonymous);
    let links = collection(&school.course, "/hand-in-links");
    let created = owner.send(Method::POST, &links, json!({"quota_bytes": 20_500}), 201).await;
    let link = token(&created);
    let (begun, refused): (Vec<_>, Vec<_>) =
        join_all((0..30).map(|_| begin(guest, &link, 1000))).await.into_iter().partition(Result::is_ok);
    assert_eq!((begun.len(), refused), (20, vec![Err(507); 10]));
    let left = async || guest.json(&format!("/api/v1/hand-in-links/{link}")).await["bytes_left"].clone();
    assert_eq!(left().await, 500);
    assert_eq!(append(guest, begun[0].as_ref().unwrap(), &link, &[b'x'; 1000]).await, 422);
    assert_eq!(left().await, 1500, "a refused file frees its room");
    school.edit_person(owner, json!({"quota_bytes": 19_100})).await;
    assert_eq!((left().await, begin(guest, &link, 101).await), (json!(100), Err(507)));

    assert_eq!(owner.status(Method::DELETE, &format!("{links}/{}", id(&created))).await, 204);
    assert_eq!(append(guest, begun[1].as_ref().unwrap(), &link, b"x").await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn link_decides_if_classmates_can_download() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, pupil, course, .. } = &school;
    let (guest, file) = (&people.anonymous, std::fs::read(&school.clip).unwrap());
    for (new, status) in [(json!({"allow_download": true}), 200), (json!({}), 403)] {
        let link = token(&editor.send(Method::POST, &collection(course, "/hand-in-links"), new, 201).await);
        assert_eq!(guest.json(&format!("/api/v1/hand-in-links/{link}")).await["allow_download"], status == 200);
        let upload = begin(guest, &link, file.len()).await.unwrap();
        assert_eq!(append(guest, &upload, &link, &file).await, 204);
        let video = upload.replace("/api/v1/uploads", VIDEOS);
        editor.send(Method::PATCH, &video, json!({"released": true, "offer_original": true}), 200).await;
        assert_eq!(pupil.status(Method::GET, &format!("{video}/download")).await.as_u16(), status);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pupils_find_the_link_and_their_own_video_and_the_teacher_sees_who_is_missing() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, pupil, course, .. } = &school;
    let classmate = people.admin.add_person("mia", "viewer", &["7b", "choir"]).await;
    let (home, links) = (collection(course, ""), collection(course, "/hand-in-links"));
    editor.send(Method::POST, &links, json!({"name": "Hidden"}), 201).await;
    let created = editor.send(Method::POST, &links, json!({"name": "Poem", "listed": true}), 201).await;
    let (link, missing) = (token(&created), format!("{links}/{}/missing", id(&created)));
    let listed = json!([{"name": "Poem", "path": format!("/hand-in/{link}"), "expires_at": created["expires_at"]}]);
    assert_eq!(pupil.json(&home).await["listed_hand_in_links"], listed);

    let (file, mut video) = (std::fs::read(&school.clip).unwrap(), String::new());
    begin(&classmate, &link, file.len()).await.unwrap();
    for sender in [&people.anonymous, pupil] {
        let upload = begin(sender, &link, file.len()).await.unwrap();
        assert_eq!(append(sender, &upload, &link, &file).await, 204);
        video = upload.replace("/api/v1/uploads", VIDEOS);
    }
    let expected = json!({"expected": 2, "missing": [{"name": "mia", "display_name": "mia"}], "typed_names": ["Mia"]});
    assert_eq!(editor.json(&format!("{missing}?group=7b")).await, expected, "an unfinished upload does not count");
    assert_eq!(editor.status(Method::GET, &format!("{missing}?group=choir")).await, 422);
    assert_eq!(pupil.status(Method::GET, &missing).await, 403);

    for page in [&home, &format!("/api/v1/hand-in-links/{link}")] {
        let own = pupil.json(page).await["own_hand_ins"].clone();
        assert_eq!((own.as_array().unwrap().len(), &own[0]["assignment"]), (1, &json!("Poem")));
        assert!(video.ends_with(&id(&own[0])) && classmate.json(page).await["own_hand_ins"].is_null());
    }
    assert!(pupil.json(&video).await["download"].is_null());
    assert_eq!(pupil.status(Method::GET, &format!("{video}/download")).await, 403);
    pupil.send(Method::PATCH, &video, json!({"released": true}), 403).await;
    assert_eq!(classmate.status(Method::GET, &video).await, 404);
    let store = school.web.running().store();
    let record = store.video(video.rsplit('/').next().unwrap().parse().unwrap()).await.unwrap().unwrap().value;
    let replaced = json!({"original": {"len_bytes": 1, "file_name": "other.mp4", "upload": record.id}});
    assert!(
        record.watching_sender().is_some() && triton_testkit::patched(&record, replaced).watching_sender().is_none()
    );
    let release = json!({"released": true, "allow_download": true, "offer_original": true});
    let released = editor.send(Method::PATCH, &video, release, 200).await;
    assert_eq!(released["audience"]["includes_sender"], true);

    for (caller, knows_sender) in [(editor, true), (&classmate, false)] {
        let answer = caller.request(Method::GET, &collection(course, "/download")).send().await.unwrap();
        let zip = String::from_utf8_lossy(&answer.bytes().await.unwrap()).into_owned();
        assert!(zip.contains("Homework"));
        assert_eq!(zip.contains("Poem - pupil - Homework"), knows_sender);
    }
    school.edit_course(json!({"visibility": "public"})).await;
    assert!(people.anonymous.json(&home).await["listed_hand_in_links"].is_null());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lists_keep_lessons_and_the_hand_ins_of_each_link_apart() {
    let school = School::start(NO_ENCODING).await;
    let School { editor, pupil, course, .. } = &school;
    let lesson = school.lecture("Cells").await;
    let link = editor.send(Method::POST, &collection(course, "/hand-in-links"), json!({}), 201).await;
    let poem = send_clip(&school, pupil, &token(&link)).await;
    let other = hand_in(&school, pupil).await;
    school.edit(&other, json!({"released": true})).await;

    let ids = async |query: &str| {
        let page = editor.json(&collection(course, &format!("/videos?{query}"))).await;
        page["items"].as_array().unwrap().iter().map(id).collect::<Vec<_>>()
    };
    assert_eq!(ids("unreleased=false").await, [lesson, other]);
    assert_eq!(ids("unreleased=true").await, [poem.as_str()]);
    assert_eq!(ids(&format!("hand_in_link={}", id(&link))).await, [poem]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pupils_find_the_open_links_of_all_their_collections() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, pupil, course, .. } = &school;
    let links = collection(course, "/hand-in-links");
    let list = "/api/v1/collections?hand_ins=true";
    editor.send(Method::POST, &links, json!({"name": "Hidden"}), 201).await;
    assert!(titles(&pupil.json(list).await).is_empty());

    let link = token(&editor.send(Method::POST, &links, json!({"name": "Poem", "listed": true}), 201).await);
    let shown = async || pupil.json(list).await["items"][0]["listed_hand_in_links"][0].clone();
    assert_eq!([&shown().await["name"], &shown().await["has_own_hand_in"]], [&json!("Poem"), &Value::Null]);
    send_clip(&school, pupil, &link).await;
    assert_eq!(shown().await["has_own_hand_in"], true);

    school.edit_course(json!({"visibility": "public"})).await;
    assert!(titles(&people.anonymous.json(list).await).is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn link_names_its_collection_only_to_people_who_find_it() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, pupil, course, .. } = &school;
    let link = editor.send(Method::POST, &collection(course, "/hand-in-links"), json!({}), 201).await;
    let page = format!("/api/v1/hand-in-links/{}", token(&link));
    assert_eq!(pupil.json(&page).await["collection"], json!(course));
    school.edit_course(json!({"visibility": "unlisted"})).await;
    assert!(people.anonymous.json(&page).await["collection"].is_null());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn later_date_opens_an_expired_link_again_but_no_ended_one() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, course, .. } = &school;
    let links = collection(course, "/hand-in-links");
    let in_an_hour = school.web.now() + jiff::SignedDuration::from_hours(1);
    let created = editor.send(Method::POST, &links, json!({"name": "Poem", "expires_at": in_an_hour}), 201).await;
    let link = format!("{links}/{}", id(&created));
    let page = format!("/api/v1/hand-in-links/{}", token(&created));
    let later = json!({"expires_at": "2100-01-01T00:00:00Z"});
    school.web.pass_hours(2);
    assert_eq!(people.anonymous.status(Method::GET, &page).await, 404);
    editor.send(Method::PATCH, &link, json!({"expires_at": in_an_hour}), 422).await;

    school.edit_course(json!({"archived": true})).await;
    editor.send(Method::PATCH, &link, later.clone(), 409).await;
    school.edit_course(json!({"archived": false})).await;
    editor.send(Method::PATCH, &link, later.clone(), 200).await;
    assert_eq!(people.anonymous.json(&page).await["name"], "Poem");

    assert_eq!(editor.status(Method::DELETE, &link).await, 204);
    editor.send(Method::PATCH, &link, later, 404).await;
}
