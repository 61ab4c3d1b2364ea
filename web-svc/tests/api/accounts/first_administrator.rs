//! An installation is open on a laptop, and closed everywhere else until it has an administrator.

use std::{os::unix::process::CommandExt as _, process::Command};

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{cannot_test, clips};

use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, PASSWORD, People},
        test_app::{TestApp, service_log},
    },
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn laptop_is_open_until_somebody_protects_it() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let web = TestApp::start(NO_ENCODING).await;
    let local = Caller::anonymous(&web.origin);
    let session = local.json("/api/v1/session").await;
    assert_eq!((&session["user"]["name"], &session["open"]), (&json!("local"), &json!(true)), "{session}");
    let id = local.upload(&clip, "private").await;
    let video = format!("/api/v1/videos/{id}");
    local.send(Method::PATCH, &video, json!({"title": "Mine"}), 200).await;

    // A proxy on the same machine connects from a loopback address, too.
    for header in ["x-forwarded-for", "x-forwarded-proto", "x-real-ip", "forwarded", "via"] {
        let stranger = local.with("stranger", header, "203.0.113.5".to_owned());
        assert_eq!(stranger.json("/api/v1/session").await["user"], json!(null), "{header}");
        assert_eq!(stranger.status(Method::DELETE, &video).await, 404, "{header}");
        assert_eq!(stranger.status(Method::GET, "/api/v1/admin/nodes").await, 401, "{header}");
        let setup = json!({"name": "eve", "password": PASSWORD});
        stranger.send(Method::POST, "/api/v1/setup", setup, 401).await;
    }

    let viewer = json!({"name": "ben", "password": PASSWORD, "role": "viewer"});
    local.send(Method::POST, "/api/v1/users", viewer, 409).await;
    let people = People::set_up(&web).await;
    assert_eq!(local.json("/api/v1/session").await["user"], json!(null));
    assert_eq!(local.status(Method::GET, &video).await, 404);
    assert_eq!(local.status(Method::POST, "/api/v1/videos").await, 401);
    assert_eq!(people.admin.json(&video).await["title"], "Mine", "the administrator takes over all videos");
    let again = json!({"name": "eve", "password": PASSWORD});
    local.send(Method::POST, "/api/v1/setup", again, 409).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn website_needs_the_code_from_its_log() {
    let web = TestApp::start(&["--transcode-slots", "0", "--trusted-proxy", "127.0.0.1"]).await;
    let stranger = Caller::anonymous(&web.origin);
    let session = stranger.json("/api/v1/session").await;
    assert_eq!(session, json!({"user": null, "open": false, "needs_setup": true, "provider": null}));
    assert_eq!(stranger.json("/api/v1/videos").await["items"], json!([]));
    for (method, path) in [
        (Method::POST, "/api/v1/videos"),
        (Method::POST, "/api/v1/users"),
        (Method::GET, "/api/v1/admin/nodes"),
        (Method::GET, "/api/v1/videos?all=true"),
    ] {
        let body = json!({"name": "eve", "role": "admin"});
        stranger.send(method, path, body, 401).await;
    }
    let code = code_in_log();
    let setup = |token: &str| json!({"token": token, "name": "anna", "password": PASSWORD});
    stranger.send(Method::POST, "/api/v1/setup", setup("0123"), 401).await;
    let short = json!({"token": code, "name": "anna", "password": "short"});
    stranger.send(Method::POST, "/api/v1/setup", short, 422).await;
    let created = stranger.send(Method::POST, "/api/v1/setup", setup(&code), 201).await;
    assert_eq!(created["user"]["role"], "admin");
    stranger.send(Method::POST, "/api/v1/setup", setup(&code), 409).await;
    let anna = stranger.sign_in("anna").await;
    assert_eq!(anna.status(Method::GET, "/api/v1/admin/nodes").await, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_system_user_needs_the_code_from_the_log() {
    const NOBODY: u32 = 65534;
    if !rustix::process::geteuid().is_root() {
        return cannot_test("only root can become another user");
    }
    let web = TestApp::start(NO_ENCODING).await;
    let post_as_nobody = |path: &str, body: Value| {
        let mut curl = Command::new("curl");
        curl.args(["-s", "-o", "/dev/null", "-w", "%{http_code}", "--noproxy", "*", "--json", &body.to_string()]);
        let output = curl.arg(format!("{}{path}", web.origin)).uid(NOBODY).output().unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    assert_eq!(post_as_nobody("/api/v1/collections", json!({"title": "Mine"})), "401");
    assert_eq!(post_as_nobody("/api/v1/setup", json!({"name": "eve", "password": PASSWORD})), "401");
    let setup = json!({"token": code_in_log(), "name": "anna", "password": PASSWORD});
    assert_eq!(post_as_nobody("/api/v1/setup", setup), "201");
}

fn code_in_log() -> String {
    let log = service_log();
    let (_, after) = log.split_once("/setup#token=").unwrap();
    after.chars().take_while(char::is_ascii_hexdigit).collect()
}
