//! Audio descriptions, and the lists of videos whose captions need work.

use reqwest::Method;
use serde_json::{Value, json};
use triton_records::RecordKey;

use crate::{
    NO_ENCODING,
    support::{
        backups::Backups,
        callers::{Caller, People},
        test_app::TestApp,
    },
};

const DESCRIPTIONS: &str = "WEBVTT\n\n00:00:02.000 --> 00:00:03.000\nA heron lands.\n";

async fn put(caller: &Caller, path: &str, etag: Option<&str>) -> u16 {
    let request =
        etag.into_iter().fold(caller.request(Method::PUT, path), |request, etag| request.header("if-match", etag));
    request.body(DESCRIPTIONS).send().await.unwrap().status().as_u16()
}

async fn text(caller: &Caller, address: &Value) -> String {
    String::from_utf8(caller.get(address.as_str().unwrap()).await.1).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn descriptions_follow_a_cut_and_never_count_as_captions() {
    let web = TestApp::start(&[]).await;
    let People { owner, anonymous, .. } = People::of(&web).await;
    let id = web.video().of(&owner).seconds(4).visibility("private").create().await;
    let path = format!("/api/v1/videos/{id}");
    assert_eq!(put(&owner, &format!("{path}/descriptions/en"), None).await, 201);

    let video = owner.ready(&id).await;
    let [descriptions] = video["descriptions"].as_array().unwrap().as_slice() else { panic!("{video}") };
    assert_eq!((&descriptions["language"], &video["captions"]), (&json!("en"), &json!([])));
    assert!(text(&owner, &descriptions["url"]).await.contains("A heron lands."));
    let url = descriptions["url"].as_str().unwrap();
    assert_eq!(anonymous.get(&url[url.find("/media/").unwrap()..]).await.0, 404);
    for manifest in ["dash", "hls"] {
        assert!(!text(&owner, &video["playback"][manifest]).await.contains("captions"), "{manifest}");
    }
    assert_eq!(owner.json(&format!("{path}/captions")).await["items"], json!([]));
    assert_eq!(owner.json(&format!("{path}/uncut")).await["captions"], json!([]));
    assert_eq!(owner.json("/api/v1/videos?all=true&captions=none").await["items"][0]["id"], id);

    owner.send(Method::PUT, &format!("{path}/cuts"), json!({"keep": [{"start_ms": 1000, "end_ms": 4000}]}), 202).await;
    let cut = owner.ready(&id).await;
    assert!(text(&owner, &cut["descriptions"][0]["url"]).await.contains("00:00:01.000 --> 00:00:02.000"));
    assert_eq!(cut["captions"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn descriptions_are_changed_apart_from_the_captions_of_their_language() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { owner, .. } = People::of(&web).await;
    let path = format!("/api/v1/videos/{}", web.video().of(&owner).create().await);
    let descriptions = format!("{path}/descriptions/de");
    assert_eq!(put(&owner, &format!("{path}/captions/de"), None).await, 201);
    assert_eq!(put(&owner, &descriptions, Some("*")).await, 412);
    assert_eq!(put(&owner, &descriptions, None).await, 201);
    assert_eq!(put(&owner, &descriptions, owner.json(&path).await["descriptions"][0]["etag"].as_str()).await, 200);
    assert_eq!(put(&owner, &format!("{path}/descriptions/de-x-abcdefgh-abcdefgh-abcdefgh"), None).await, 422);

    assert_eq!(owner.status(Method::DELETE, &descriptions).await, 204);
    assert_eq!(owner.status(Method::DELETE, &descriptions).await, 404);
    let video = owner.json(&path).await;
    assert!(video["descriptions"].is_null() && video["captions"][0]["language"] == "de", "{video}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn descriptions_survive_a_backup() {
    let web = TestApp::start(NO_ENCODING).await;
    let backups = Backups::in_directory();
    let id = web.video().create().await;
    assert_eq!(put(&Caller::anonymous(&web.origin), &format!("/api/v1/videos/{id}/descriptions/en"), None).await, 201);
    backups.run(&web, "create", 0);

    let restored = TestApp::start(NO_ENCODING).await;
    backups.run(&restored, "restore", 0);
    let caller = Caller::anonymous(&restored.origin);
    let video = caller.json(&format!("/api/v1/videos/{id}")).await;
    assert!(text(&caller, &video["descriptions"][0]["url"]).await.contains("A heron lands."));
    assert_eq!(video["captions"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lists_find_videos_without_captions_and_with_only_automatic_ones() {
    let web = TestApp::start(NO_ENCODING).await;
    let caller = Caller::anonymous(&web.origin);
    for (title, files) in
        [("none", &[][..]), ("automatic", &["de-1.auto.vtt"]), ("both", &["de-1.auto.vtt", "en-1.vtt"])]
    {
        let id = web.video().title(title).create().await.parse().unwrap();
        let caption =
            |file: &&str| json!({"language": &file[..2], "kind": "subtitles", "file": file, "blake3": "0".repeat(64)});
        let mut record = json!(web.running().store().video(id).await.unwrap().unwrap().value);
        record["captions"] = files.iter().map(caption).collect();
        web.put_record(RecordKey::video(id).into(), record).await;
    }
    for filter in ["none", "automatic"] {
        let items = caller.json(&format!("/api/v1/videos?all=true&captions={filter}")).await["items"].take();
        assert_eq!(items.as_array().unwrap().iter().map(|video| &video["title"]).collect::<Vec<_>>(), [filter]);
    }
}
