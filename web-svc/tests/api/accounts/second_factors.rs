//! The second factor: its codes, its limits, and the ways that must not lead around it.

use reqwest::Method;
use serde_json::{Value, json};

use super::many_people::token;
use crate::{
    NO_ENCODING,
    support::{
        authenticator::{Authenticator, own_path, program_of},
        callers::{Caller, PASSWORD, People},
        test_app::{TestApp, service_log},
    },
};

const SESSION: &str = "/api/v1/session";
const TOKENS: &str = "/api/v1/tokens";

/// Sends a request that succeeds without signing anybody in.
async fn send_without_session(caller: &Caller, method: Method, path: &str, body: Value) {
    let answer = caller.request(method, path).json(&body).send().await.unwrap();
    assert!(answer.status() == 200 && !answer.headers().contains_key("set-cookie"), "{answer:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_factor_needs_the_password_and_each_code_works_once() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator, .. } = People::set_up(&web).await;
    let (program, _) = program_of(&owner).await;
    let pending = Authenticator::begin(&owner).await;
    owner.send(Method::POST, &pending.path, json!({"password": "wrong"}), 403).await;
    admin.send(Method::POST, &pending.path, json!({"password": PASSWORD}), 403).await;
    owner.send(Method::PUT, &pending.path, json!({"code": pending.code(5)}), 403).await;
    let other_browser = anonymous.sign_in("owner").await;

    let app = Authenticator::set_up(&owner).await;
    assert_eq!(other_browser.status(Method::GET, TOKENS).await, 401);
    assert_eq!(program.status(Method::GET, TOKENS).await, 200);
    owner.send(Method::POST, &app.path, json!({"password": PASSWORD}), 409).await;
    let refused = anonymous.send(Method::POST, SESSION, json!({"name": "owner", "password": PASSWORD}), 401).await;
    assert_eq!(refused["needs_code"], true);
    let (code, recovery_code) = (app.code(1), &app.recovery_codes[0]);
    let wrong_password = json!({"name": "owner", "password": "wrong", "code": code});
    assert!(anonymous.send(Method::POST, SESSION, wrong_password, 401).await["needs_code"].is_null());
    for (code, status) in [(&code, 200), (&code, 401), (&app.code(-1), 401), (recovery_code, 200), (recovery_code, 401)]
    {
        app.sign_in(&anonymous, code, status).await;
    }
    assert_eq!(admin.json(&own_path(&owner).await).await["second_factor"]["recovery_codes_left"], 9);
    let found = creator.json("/api/v1/users?q=owner").await["items"][0].clone();
    assert!(found["name"] == "owner" && found["second_factor"].is_null(), "{found}");

    let export = String::from_utf8(admin.get("/api/v1/admin/metadata").await.1).unwrap();
    for text in [admin.json("/api/v1/users").await.to_string(), export, service_log()] {
        assert!(!text.contains(&app.secret) && !text.contains(recovery_code), "{text}");
    }

    let proof = |password: &str, code: &str| json!({"password": password, "code": code});
    assert_eq!(owner.status(Method::DELETE, &app.path).await, 403);
    owner.send(Method::DELETE, &app.path, proof(PASSWORD, recovery_code), 403).await;
    owner.send(Method::DELETE, &app.path, proof("wrong", &app.recovery_codes[1]), 403).await;
    owner.send(Method::DELETE, &app.path, proof(PASSWORD, &app.recovery_codes[1]), 204).await;
    anonymous.sign_in("owner").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_factor_limits_guesses_and_no_new_password_gets_around_it() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, viewer, .. } = People::set_up(&web).await;
    let app = Authenticator::set_up(&owner).await.following(web.clock());
    let account = own_path(&owner).await;
    let (program, _) = program_of(&owner).await;
    for _ in 0..10 {
        app.sign_in(&anonymous, "wrong", 401).await;
    }
    app.sign_in(&anonymous, &app.code(1), 429).await;
    let new_password = json!({"password": PASSWORD, "current_password": PASSWORD});
    send_without_session(&program, Method::PATCH, &account, new_password.clone()).await;
    app.sign_in(&anonymous, &app.code(1), 429).await;
    web.pass_hours(1);
    app.sign_in(&anonymous, "wrong", 401).await;
    app.sign_in(&anonymous, &app.code(1), 429).await;

    let link = admin.send(Method::POST, &format!("{account}/password-link"), json!({}), 201).await;
    let link = format!("/api/v1/password-links/{}", token(&link));
    send_without_session(&anonymous, Method::POST, &link, json!({"password": PASSWORD})).await;
    app.sign_in(&anonymous, "", 401).await;
    app.sign_in(&anonymous, &app.code(1), 200).await;

    // Nobody can finish a set-up that was begun with the former password.
    let pending = Authenticator::begin(&viewer).await.following(web.clock());
    viewer.send(Method::PATCH, &own_path(&viewer).await, new_password, 200).await;
    anonymous.sign_in("viewer").await.send(Method::PUT, &pending.path, json!({"code": pending.code(0)}), 409).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn administrators_demand_a_second_factor_for_a_role_and_reset_it() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator, viewer } = People::set_up(&web).await;
    let (program, _) = program_of(&owner).await;
    let private = format!("/api/v1/videos/{}", web.video().of(&owner).visibility("private").create().await);
    admin.send(Method::PATCH, "/api/v1/site", json!({"second_factor_roles": ["creator"]}), 200).await;
    for caller in [&owner, &anonymous.sign_in("owner").await] {
        assert_eq!(caller.json(SESSION).await["needs_second_factor"], true);
        assert_eq!(caller.status(Method::GET, &private).await, 404);
        caller.send(Method::POST, TOKENS, json!({"name": "way around", "scopes": ["read"]}), 401).await;
    }
    assert_eq!(program.status(Method::GET, &private).await, 200);
    assert_eq!(viewer.status(Method::GET, TOKENS).await, 200);
    let invitation = admin.send(Method::POST, "/api/v1/invitations", json!({"role": "creator"}), 201).await;
    let (path, new) =
        (format!("/api/v1/invitations/{}", token(&invitation)), json!({"name": "new", "password": PASSWORD}));
    assert_eq!(anonymous.send(Method::POST, &path, new, 201).await["needs_second_factor"], true);

    let app = Authenticator::set_up(&owner).await;
    assert_eq!(owner.status(Method::GET, &private).await, 200);
    assert_eq!(viewer.status(Method::DELETE, &app.path).await, 403);
    assert_eq!(admin.status(Method::DELETE, &app.path).await, 204);
    assert!(owner.json(SESSION).await["user"].is_null(), "the lost phone is signed out");
    assert_eq!(program.status(Method::GET, &private).await, 200);
    assert_eq!(anonymous.sign_in("owner").await.json(SESSION).await["needs_second_factor"], true);
    let activity = admin.json("/api/v1/activity").await;
    assert_eq!([0, 1].map(|age| &activity["items"][age]["event"]), ["second-factor-reset", "second-factor-on"]);

    // A namesake inherits nothing from a removed person.
    let removed = Authenticator::set_up(&creator).await;
    assert_eq!(admin.status(Method::DELETE, &own_path(&creator).await).await, 204);
    removed.sign_in(&anonymous, &removed.recovery_codes[0], 401).await;
    admin.add_person("creator", "viewer", &[]).await;
    admin.send(Method::PATCH, "/api/v1/site", json!({"second_factor_roles": null}), 200).await;
    assert_eq!(anonymous.sign_in("owner").await.status(Method::GET, &private).await, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn import_brings_second_factors_and_their_demand_to_a_site_with_settings() {
    let (old, new) = (TestApp::start(NO_ENCODING).await, TestApp::start(NO_ENCODING).await);
    let People { admin, owner, .. } = People::set_up(&old).await;
    let app = Authenticator::set_up(&owner).await;
    admin.send(Method::PATCH, "/api/v1/site", json!({"second_factor_roles": ["creator"]}), 200).await;
    let (_, file) = admin.get("/api/v1/admin/metadata?people=true").await;
    assert!(!String::from_utf8_lossy(&file).contains(&app.recovery_codes[0].replace('-', "")));

    let local = Caller::anonymous(&new.origin);
    local.send(Method::PATCH, "/api/v1/site", json!({"name": "New"}), 200).await;
    let import = local.request(Method::POST, "/api/v1/admin/metadata?without_nodes=true");
    assert_eq!(import.header("content-type", "application/x-ndjson").body(file).send().await.unwrap().status(), 200);
    let site = local.json("/api/v1/site").await;
    assert_eq!((&site["name"], &site["second_factor_roles"]), (&json!("New"), &json!(["creator"])));
    app.sign_in(&local, "", 401).await;
    app.sign_in(&local, &app.code(1), 200).await;
}
