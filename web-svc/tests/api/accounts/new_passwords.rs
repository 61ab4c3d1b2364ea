//! A new password locks out everybody who knew the former one.

use jiff::Timestamp;
use reqwest::Method;
use serde_json::{Value, json};

use super::{
    many_people::{token, user_id},
    sessions::tritonctl,
};
use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, PASSWORD, People},
        test_app::TestApp,
    },
};

/// The access that a thief can keep without a session.
struct Stolen {
    token: Caller,
    manifest: String,
}

impl Stolen {
    async fn from(web: &TestApp, owner: &Caller) -> Self {
        let created = owner.send(Method::POST, "/api/v1/tokens", json!({"name": "x", "scopes": ["read"]}), 201).await;
        let token = owner.with("thief", "authorization", format!("Bearer {}", created["secret"].as_str().unwrap()));
        let id = web.video().of(owner).visibility("private").create().await;
        let video = token.json(&format!("/api/v1/videos/{id}")).await;
        let manifest = video["playback"]["hls"].as_str().unwrap().to_owned();
        assert_eq!(Caller::anonymous(&web.origin).status(Method::GET, &manifest).await, 200);
        Self { token, manifest }
    }

    async fn assert_ended(&self, web: &TestApp) {
        assert_eq!(self.token.status(Method::GET, "/api/v1/videos").await, 401);
        assert!(Caller::anonymous(&web.origin).status(Method::GET, &self.manifest).await.is_client_error());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_new_password_ends_tokens_and_playback_addresses() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, .. } = People::of(&web).await;
    let account = format!("/api/v1/users/{}", user_id(&admin, "owner").await);

    let stolen = Stolen::from(&web, &owner).await;
    owner.send(Method::PATCH, &account, json!({"password": PASSWORD, "current_password": PASSWORD}), 200).await;
    stolen.assert_ended(&web).await;

    let stolen = Stolen::from(&web, &anonymous.sign_in("owner").await).await;
    admin.send(Method::PATCH, &account, json!({"password": PASSWORD}), 200).await;
    stolen.assert_ended(&web).await;

    let stolen = Stolen::from(&web, &anonymous.sign_in("owner").await).await;
    let link = admin.send(Method::POST, &format!("{account}/password-link"), json!({}), 201).await;
    let link = format!("/api/v1/password-links/{}", token(&link));
    anonymous.send(Method::POST, &link, json!({"password": PASSWORD}), 200).await;
    stolen.assert_ended(&web).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_password_ends_more_tokens_and_sessions_than_one_change_can_delete() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, .. } = People::of(&web).await;
    for _ in 0..100 {
        owner.send(Method::POST, "/api/v1/tokens", json!({"name": "x", "scopes": ["read"]}), 201).await;
    }
    let account = format!("/api/v1/users/{}", user_id(&admin, "owner").await);
    admin.send(Method::PATCH, &account, json!({"password": PASSWORD}), 200).await;
    assert_eq!(anonymous.sign_in("owner").await.json("/api/v1/tokens").await["items"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tokens_of_tritonctl_expire_unless_somebody_chooses_never() {
    let home = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let owner = People::of(&web).await.owner;
    let password = home.path().join("password");
    std::fs::write(&password, PASSWORD).unwrap();
    let login = format!("login owner --password-file {}", password.display());
    for line in [&login, "token create usual --scope read", "token create lasting --scope read --expires never"] {
        let (is_done, text) = tritonctl(home.path(), &web, line);
        assert!(is_done, "{line}: {text}");
    }
    let days_left = |token: &Value| {
        let end: Timestamp = token["expires_at"].as_str()?.parse().unwrap();
        Some((end.duration_since(Timestamp::now()).as_hours() + 12) / 24)
    };
    let tokens = owner.json("/api/v1/tokens").await;
    let mut days: Vec<_> = tokens["items"].as_array().unwrap().iter().map(days_left).collect();
    days.sort();
    assert_eq!(days, [None, Some(30), Some(365)]);

    web.pass_hours(31 * 24);
    let (is_done, text) = tritonctl(home.path(), &web, "whoami");
    assert!(!is_done && text.contains("Sign in again with `tritonctl login NAME`"), "{text}");
}
