//! Addresses and requests as people and other programs write them.

use reqwest::multipart::Form;
use serde_json::{Value, json};
use triton_api::rest::video::Visibility;
use triton_testkit::clips;

use crate::{NO_ENCODING, support::test_app::TestApp};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn visibility_counts_wherever_an_upload_names_it() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let (web, http) = (TestApp::start(NO_ENCODING).await, reqwest::Client::new());
    for (visibility, status) in [("private", 202), ("privat", 400)] {
        let request = http.post(format!("{}/api/v1/videos?visibility={visibility}", web.origin));
        let form = Form::new().file("file", &clip).await.unwrap();
        assert_eq!(request.multipart(form).send().await.unwrap().status(), status);
    }
    for (query, metadata) in
        [("?visibility=private", "filename YS5tcDQ="), ("", "Visibility cHJpdmF0ZQ=="), ("", "collection QmlvbG9neQ==")]
    {
        let request = http.post(format!("{}/api/v1/uploads{query}", web.origin)).header("tus-resumable", "1.0.0");
        let request = request.header("upload-length", 10).header("upload-metadata", metadata);
        assert_eq!(request.send().await.unwrap().status(), 201);
    }
    let visibilities: Vec<_> = web.videos().await.iter().map(|video| video.visibility).collect();
    assert_eq!(visibilities, [Visibility::Private; 4]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn links_keep_their_video_and_time() {
    let dir = tempfile::tempdir().unwrap();
    let (web, http) = (TestApp::start(NO_ENCODING).await, reqwest::Client::new());
    let id = web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await.id;
    let page = format!("{}/v/{id}", web.origin);
    assert_eq!(http.get(format!("{page}).?t=3")).send().await.unwrap().url().as_str(), format!("{page}?t=3"));

    let oembed = |format| {
        let query = [("url", format!("{page}?t=1:23")), ("format", String::from(format))];
        http.get(format!("{}/oembed", web.origin)).query(&query).send()
    };
    let player: Value = oembed("json").await.unwrap().json().await.unwrap();
    assert!(player["html"].as_str().unwrap().contains(&format!("/embed/{id}?t=1:23\"")), "{player}");
    assert_eq!(oembed("xml").await.unwrap().status(), 501);

    let long = http.patch(format!("{}/api/v1/videos/{id}", web.origin)).json(&json!({"title": "x".repeat(2 << 20)}));
    let refusal: Value = long.send().await.unwrap().json().await.unwrap();
    assert!(refusal["detail"].as_str().unwrap().starts_with("The JSON of this request is too large"), "{refusal}");
}
