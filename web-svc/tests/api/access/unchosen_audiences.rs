//! A video whose audience nobody has chosen is private, also on a site without accounts.

use reqwest::{Method, multipart::Form};
use serde_json::{Value, json};
use triton_testkit::clips;

use crate::{
    NO_ENCODING,
    api::collections::{VIDEOS, titles},
    support::{
        callers::{Caller, PASSWORD},
        test_app::TestApp,
    },
};

async fn protect(local: &Caller, password: &str, status: u16) {
    let admin = json!({"name": "ada", "role": "admin", "password": password});
    local.send(Method::POST, "/api/v1/users", admin, status).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_accounts_only_the_local_person_finds_and_plays_private_videos() {
    let web = TestApp::start(NO_ENCODING).await;
    let local = Caller::anonymous(&web.origin);
    let id = web.video().title("Family").visibility("private").create().await;
    web.video().title("Hidden").visibility("unlisted").create().await;
    let rendition = local.json(&format!("{VIDEOS}/{id}")).await["renditions"][0]["name"].take();
    let segment = format!("/media/{id}/1/{}/seg-00001.m4s", rendition.as_str().unwrap());
    assert_eq!(titles(&local.json(VIDEOS).await), ["Family"]);
    assert_eq!(local.status(Method::GET, &format!("/media/{id}/manifest.mpd")).await, 200);
    let answer = local.request(Method::GET, &segment).send().await.unwrap();
    assert!(answer.status() == 200 && answer.headers()["cache-control"].to_str().unwrap().starts_with("private"));

    let proxied = local.with("proxied", "x-forwarded-for", "192.0.2.7".to_owned());
    assert!(titles(&proxied.json(VIDEOS).await).is_empty());
    for stranger in [proxied, local.with("other site", "sec-fetch-site", "cross-site".to_owned())] {
        assert_eq!(stranger.status(Method::GET, &segment).await, 404, "{}", stranger.name);
    }
    protect(&local, PASSWORD, 201).await;
    assert_eq!(local.status(Method::GET, &segment).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_administrator_closes_only_the_videos_that_nobody_has_published() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let web = TestApp::start(NO_ENCODING).await;
    let local = Caller::anonymous(&web.origin);
    let form = Form::new().file("file", &clip).await.unwrap();
    let plain: Value = local.request(Method::POST, VIDEOS).multipart(form).send().await.unwrap().json().await.unwrap();
    let chosen = local.upload(&clip, "public").await;
    let mut earlier = Vec::new();
    for visibility in ["public", "unlisted", "public", "public"] {
        earlier.push(web.video().visibility(visibility).unchosen().create().await);
    }
    let [public, unlisted, trashed, confirmed] = &earlier[..] else { unreachable!() };
    assert_eq!(local.status(Method::DELETE, &format!("{VIDEOS}/{trashed}")).await, 204);
    local.send(Method::PATCH, &format!("{VIDEOS}/{confirmed}"), json!({"visibility": "public"}), 200).await;

    protect(&local, "short", 422).await;
    assert_eq!(local.json(&format!("{VIDEOS}/{public}")).await["visibility"], "public");
    protect(&local, PASSWORD, 201).await;
    local.sign_in("ada").await.send(Method::POST, &format!("{VIDEOS}/{trashed}/restore"), json!({}), 200).await;
    let plain = plain["id"].as_str().unwrap().to_owned();
    for (id, status) in
        [(&plain, 404), (public, 404), (trashed, 404), (unlisted, 200), (&chosen, 200), (confirmed, 200)]
    {
        assert_eq!(local.status(Method::GET, &format!("{VIDEOS}/{id}")).await, status, "{id}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_that_has_chosen_public_uploads_keeps_its_earlier_videos_public() {
    let web = TestApp::start(NO_ENCODING).await;
    let local = Caller::anonymous(&web.origin);
    let id = web.video().unchosen().create().await;
    local.send(Method::PATCH, "/api/v1/site", json!({"default_visibility": "public"}), 200).await;
    protect(&local, PASSWORD, 201).await;
    assert_eq!(local.status(Method::GET, &format!("{VIDEOS}/{id}")).await, 200);
}
