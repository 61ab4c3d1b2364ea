//! Invitations for a class, imports, password links, and changes of a selection.

use std::os::unix::fs::PermissionsExt as _;

use reqwest::Method;
use serde_json::{Value, json};

use super::sessions::tritonctl;
use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, PASSWORD, People},
        test_app::TestApp,
    },
};

const USERS: &str = "/api/v1/users";

pub(crate) async fn user(admin: &Caller, name: &str) -> Value {
    let users = admin.json(USERS).await;
    users["items"].as_array().unwrap().iter().find(|user| user["name"] == name).unwrap().clone()
}

pub(crate) async fn user_id(admin: &Caller, name: &str) -> String {
    user(admin, name).await["id"].as_str().unwrap().to_owned()
}

pub(crate) fn token(link: &Value) -> &str {
    link["url"].as_str().unwrap().rsplit('/').next().unwrap()
}

async fn import(admin: &Caller, file: &str, status: u16) -> Value {
    let answer = admin.request(Method::POST, "/api/v1/user-imports").body(file.to_owned()).send().await.unwrap();
    assert_eq!(answer.status(), status);
    answer.json().await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn import_is_all_or_nothing_and_can_be_repeated() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, anonymous, .. } = People::of(&web).await;
    // They need more than two commits.
    let pupils: Vec<String> = (0..120).map(|number| format!("pupil{number};;7b;\n")).collect();
    let file = format!("Benutzername;Name;Gruppe;Rolle\nanna;=1+1;7b;creator\nviewer;;7B;admin\n{}", pupils.concat());
    let refused = import(&admin, &format!("{file}ben;;;soprano"), 422).await;
    assert!(refused["detail"].as_str().unwrap().contains("Row 124: \"soprano\""), "{refused}");
    import(&admin, &"x".repeat(2 * 1024 * 1024 + 1), 413).await;
    assert_eq!(admin.json(USERS).await["items"].as_array().unwrap().len(), 4);

    let first = import(&admin, &file, 200).await;
    assert!(first["links_csv"].as_str().unwrap().contains("\"anna\";\"'=1+1\";\"7b\";\"http"));
    assert_eq!(first["people"][1]["link"], Value::Null, "the list opens no existing account");
    let viewer = user(&admin, "viewer").await;
    assert_eq!((&viewer["role"], &viewer["groups"]), (&json!("viewer"), &json!(["7b"])));
    let path = format!("/api/v1/password-links/{}", token(&first["people"][0]["link"]));
    let session = anonymous.send(Method::POST, &path, json!({"password": PASSWORD}), 200).await;
    assert_eq!(session["user"]["role"], "creator");

    let (users, activity) = (admin.json(USERS).await, admin.json("/api/v1/activity").await);
    let second = import(&admin, &file, 200).await;
    assert_eq!(second["people"][0]["link"], Value::Null);
    assert!(first["people"][121]["link"].is_object());
    assert_eq!(second["people"][121]["link"], first["people"][121]["link"]);
    assert_eq!((users, activity), (admin.json(USERS).await, admin.json("/api/v1/activity").await));
    anonymous.sign_in("anna").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_link_works_once_and_ends_with_what_it_depends_on() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, anonymous, creator, viewer, .. } = People::of(&web).await;
    let person = format!("{USERS}/{}", user_id(&admin, "viewer").await);
    let create = async |maker: &Caller| {
        let link = maker.send(Method::POST, &format!("{person}/password-link"), json!({}), 201).await;
        let path = format!("/api/v1/password-links/{}", token(&link));
        assert_eq!(anonymous.json(&path).await["name"], "viewer");
        path
    };
    let choose = async |path: &str, status| {
        anonymous.send(Method::POST, path, json!({"password": "another password"}), status).await;
    };
    let own = format!("{USERS}/{}/password-link", user_id(&admin, "admin").await);
    admin.send(Method::POST, &own, json!({}), 403).await;

    let (replaced, path) = (create(&admin).await, create(&admin).await);
    choose(&replaced, 404).await;
    choose(&path[..path.len() - 1], 404).await;
    anonymous.send(Method::POST, &path, json!({"password": "short"}), 422).await;
    let export = admin.get("/api/v1/admin/metadata?people=true").await.1;
    assert!(!String::from_utf8(export).unwrap().contains(&path[path.len() - 32..]));
    assert_eq!(viewer.json("/api/v1/session").await["user"]["name"], "viewer");
    choose(&path, 200).await;
    choose(&path, 404).await;
    assert_eq!(viewer.json("/api/v1/session").await["user"], Value::Null);
    let credentials = json!({"name": "viewer", "password": "another password"});
    anonymous.send(Method::POST, "/api/v1/session", credentials, 200).await;

    for patch in [json!({"password": PASSWORD}), json!({"disabled": true})] {
        let path = create(&admin).await;
        admin.send(Method::PATCH, &person, patch, 200).await;
        admin.send(Method::PATCH, &person, json!({"disabled": false}), 200).await;
        choose(&path, 404).await;
    }
    let ids = [user_id(&admin, "creator").await];
    admin.send(Method::PATCH, USERS, json!({"ids": ids, "role": "admin"}), 200).await;
    let path = create(&creator).await;
    admin.send(Method::PATCH, USERS, json!({"ids": ids, "role": "creator"}), 200).await;
    choose(&path, 404).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn selection_changes_completely_or_not_at_all() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, anonymous, owner, .. } = People::of(&web).await;
    let video = web.video().of(&owner).visibility("private").create().await;
    let link = owner.send(Method::POST, &format!("/api/v1/videos/{video}/links"), json!({}), 201).await;
    let link = format!("/api/v1/links/{}", token(&link));
    let (me, first, second) =
        (user_id(&admin, "admin").await, user_id(&admin, "owner").await, user_id(&admin, "creator").await);
    let before = admin.json(USERS).await;
    for (ids, status) in [(json!([first, me]), 409), (json!([first, video]), 404), (json!([]), 422)] {
        admin.send(Method::PATCH, USERS, json!({"ids": ids, "role": "viewer"}), status).await;
    }
    assert_eq!(admin.json(USERS).await, before);
    anonymous.send(Method::POST, &link, json!({}), 200).await;

    let patch = json!({"ids": [first, second, first], "role": "viewer", "add_groups": ["alumni"]});
    admin.send(Method::PATCH, USERS, patch, 200).await;
    for name in ["owner", "creator"] {
        let person = user(&admin, name).await;
        assert_eq!((&person["role"], &person["groups"]), (&json!("viewer"), &json!(["alumni"])));
    }
    let status = anonymous.request(Method::POST, &link).json(&json!({})).send().await.unwrap().status();
    assert!(status.is_client_error(), "the link has ended with the right of its maker");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tritonctl_imports_a_class_and_manages_its_group() {
    let (web, home) = (TestApp::start(NO_ENCODING).await, tempfile::tempdir().unwrap());
    People::of(&web).await;
    let file = |name: &str, content: &[u8]| {
        std::fs::write(home.path().join(name), content).unwrap();
        home.path().join(name).display().to_string()
    };
    let run = |line: &str, is_done: bool, expected: &str| {
        let (result, text) = tritonctl(home.path(), &web, line);
        assert!(result == is_done && text.contains(expected), "{line}: {text}");
    };
    run(&format!("login admin --password-file {}", file("password", PASSWORD.as_bytes())), true, "");
    let twice = file("twice.csv", b"user\nanna\n\nAnna\n");
    for flag in ["", " --dry-run"] {
        run(&format!("user import {twice}{flag}"), false, "Row 4: The user name \"Anna\" is also in row 2");
    }
    let class = file("class.csv", b"Klasse 7b\r\n\r\nGruppe;Name;Benutzername\r\n7b;J\xfcrgen Gro\xdf;juergen\r\n");
    run(&format!("user import {class} --dry-run"), true, "Jürgen Groß");
    run(&format!("user import {class} --dry-run"), true, "Row 1: \"Klasse 7b\" is skipped");
    run("user list juergen", true, "Nobody.");
    let links = home.path().join("links.csv");
    run(&format!("user import {class} --links {}", links.display()), true, "/password/");
    assert!(std::fs::read_to_string(&links).unwrap().contains("/password/"));
    assert_eq!(links.metadata().unwrap().permissions().mode() & 0o777, 0o600);

    run("group add choir", true, "choir");
    run("group join choir juergen viewer", true, "7b, choir");
    run("group rename 7b 8b", true, "8b");
    run("group leave chor juergen", false, "no group");
    run("group leave choir juergen viewer", true, "8b");
    run("group remove choir", true, "Removed");
    run("user role creator juergen viewer", true, "creator");
    run("user password-link viewer", true, "/password/");
    run("user invite --uses 30 --json", true, "\"uses_max\":30");
    run("activity", true, "group-renamed");
}
