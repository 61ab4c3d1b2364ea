//! A guest link gets a password only if that protects something.

use reqwest::Method;
use serde_json::{Value, json};

use crate::{
    NO_ENCODING,
    api::collections::loans::lend,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

async fn share(owner: &Caller, path: &str, status: u16) -> Value {
    owner.send(Method::POST, &format!("{path}/links"), json!({"password": "only for parents"}), status).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_is_refused_while_everybody_can_watch() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { owner, .. } = People::of(&web).await;
    let stream = owner.send(Method::POST, "/api/v1/streams", json!({"title": "Hall"}), 201).await;
    for path in [
        format!("/api/v1/videos/{}", web.video().of(&owner).create().await),
        format!("/api/v1/collections/{}", owner.add_collection(json!({"title": "Plays"})).await),
        format!("/api/v1/streams/{}", stream["id"].as_str().unwrap()),
    ] {
        for visibility in ["public", "unlisted"] {
            owner.send(Method::PATCH, &path, json!({"visibility": visibility}), 200).await;
            assert_eq!(share(&owner, &path, 409).await["code"], "open-to-all");
        }
        owner.send(Method::POST, &format!("{path}/links"), json!({}), 201).await;
        owner.send(Method::PATCH, &path, json!({"visibility": "internal"}), 200).await;
        share(&owner, &path, 201).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn public_home_or_borrower_also_leaves_nothing_to_protect() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { owner, .. } = People::of(&web).await;
    let open = owner.add_collection(json!({"title": "Plays", "visibility": "public"})).await;
    let at_home = web.video().of(&owner).within(&open).create().await;
    let lent = web.video().of(&owner).visibility("private").create().await;
    lend(&owner, &lent, &open, 200).await;
    for id in [at_home, lent] {
        share(&owner, &format!("/api/v1/videos/{id}"), 409).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn owner_is_told_of_a_password_that_has_stopped_protecting() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { owner, .. } = People::of(&web).await;
    let video = format!("/api/v1/videos/{}", web.video().of(&owner).visibility("private").create().await);
    share(&owner, &video, 201).await;
    for (visibility, notice) in [("public", json!("password-bypassed")), ("private", Value::Null)] {
        let changed = owner.send(Method::PATCH, &video, json!({"visibility": visibility}), 200).await;
        assert_eq!(changed["notices"][0]["kind"], notice);
    }
}
