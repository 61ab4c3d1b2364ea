//! Passwords and names as people type and paste them.

use reqwest::Method;
use serde_json::json;
use triton_records::RecordKey;

use crate::{
    NO_ENCODING,
    support::{
        callers::{PASSWORD, People},
        test_app::TestApp,
    },
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_with_accents_works_on_every_device() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, .. } = People::of(&web).await;
    let id = web.video().of(&owner).visibility("private").create().await;
    for (name, chosen, typed, wrong) in [
        ("ines", "coração azul", "corac\u{327}a\u{303}o azul", "coracao azul"),
        ("yuki", "か\u{3099}っこうのひ\u{3099}て\u{3099}お", "がっこうのびでお", "かっこうのひてお"),
    ] {
        admin.send(Method::POST, "/api/v1/users", json!({"name": name, "password": chosen}), 201).await;
        let links = format!("/api/v1/videos/{id}/links");
        let link = owner.send(Method::POST, &links, json!({"password": chosen}), 201).await;
        let link = format!("/api/v1/links/{}", link["url"].as_str().unwrap().rsplit('/').next().unwrap());
        for (password, expected) in [(chosen, 200), (typed, 200), (wrong, 401)] {
            anonymous
                .send(Method::POST, "/api/v1/session", json!({"name": name, "password": password}), expected)
                .await;
            anonymous.send(Method::POST, &link, json!({"password": password}), expected).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_name_cannot_look_like_another_one() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, .. } = People::of(&web).await;
    let invitation = admin.send(Method::POST, "/api/v1/invitations", json!({}), 201).await;
    let invitation = format!("/api/v1/invitations/{}", invitation["url"].as_str().unwrap().rsplit('/').next().unwrap());
    for (name, status, detail) in [("admin\u{200b}", 422, "invisible character (U+200B)"), ("Local", 409, "is taken")] {
        for (caller, path) in [(&admin, "/api/v1/users"), (&anonymous, &invitation)] {
            let problem = caller.send(Method::POST, path, json!({"name": name, "password": PASSWORD}), status).await;
            assert!(problem["detail"].as_str().unwrap().contains(detail), "{problem}");
        }
    }
    assert_eq!(anonymous.json(&format!("{invitation}?name=local")).await["free_name"], "local2");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_spelling_of_a_group_means_the_existing_one() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, .. } = People::of(&web).await;
    let add = async |name: &str, groups: &[&str], expected| {
        admin.send(Method::POST, "/api/v1/users", json!({"name": name, "groups": groups}), expected).await
    };
    add("anna", &["Équipe 7b"], 201).await;
    admin.send(Method::POST, "/api/v1/invitations", json!({"groups": ["Choir"]}), 201).await;
    let mut ben = add("ben", &["E\u{301}quipe\u{a0}7B", "choir"], 201).await;
    assert_eq!(ben["groups"], json!(["Choir", "Équipe 7b"]));
    let path = format!("/api/v1/users/{}", ben["id"].as_str().unwrap());
    for (method, path) in [(Method::PATCH, path.as_str()), (Method::POST, "/api/v1/invitations")] {
        let status = if method == Method::POST { 201 } else { 200 };
        let saved = admin.send(method, path, json!({"groups": ["équipe 7b"]}), status).await;
        assert_eq!(saved["groups"], json!(["Équipe 7b"]));
    }
    let pasted = json!({"display_name": "\u{200e}Ben\u{a0}Ro\u{ad}th"});
    assert_eq!(admin.send(Method::PATCH, &path, pasted, 200).await["display_name"], "Ben Roth");

    // Older releases and identity providers can create both spellings. They stay two groups.
    (ben["v"], ben["groups"]) = (json!(1), json!(["équipe 7b"]));
    let key = RecordKey::user(ben["id"].as_str().unwrap().parse().unwrap());
    web.put_record(key, ben).await;
    add("clara", &["équipe 7b"], 201).await;
    let groups = json!([{"name": "Équipe 7b", "members": 1}, {"name": "équipe 7b", "members": 2}]);
    assert_eq!(admin.json("/api/v1/groups").await["items"], groups);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sharing_with_another_spelling_of_a_group_names_the_right_one() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, .. } = People::of(&web).await;
    let long = "/school".repeat(20);
    admin.send(Method::POST, "/api/v1/users", json!({"name": "anna", "groups": ["class 7b", long]}), 201).await;
    let id = web.video().of(&owner).visibility("private").create().await;
    let share = async |group: &str, expected| {
        let patch = json!({"shared_with": {"groups": [group]}});
        owner.send(Method::PATCH, &format!("/api/v1/videos/{id}"), patch, expected).await
    };
    assert_eq!(share("Class 7b", 200).await["shared_with"]["groups"], json!(["class 7b"]));
    for group in ["class 7b", &long] {
        assert_eq!(share(group, 200).await["shared_with"]["groups"], json!([group]));
    }
}
