//! Groups without members, and new names for groups.

use reqwest::Method;
use serde_json::{Value, json};
use triton_records::RecordKey;

use super::many_people::{user, user_id};
use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

const GROUPS: &str = "/api/v1/groups";

async fn names(caller: &Caller) -> Vec<String> {
    let groups = caller.json(GROUPS).await;
    groups["items"].as_array().unwrap().iter().map(|group| group["name"].as_str().unwrap().to_owned()).collect()
}

async fn rename(admin: &Caller, old: &str, new: &str, status: u16) -> Value {
    admin.send(Method::PATCH, &format!("{GROUPS}?name={old}"), json!({"name": new}), status).await
}

async fn join(admin: &Caller, name: &str, group: &str) {
    let patch = json!({"ids": [user_id(admin, name).await], "add_groups": [group]});
    admin.send(Method::PATCH, "/api/v1/users", patch, 200).await;
}

/// Creates a private video for a group, and returns its path.
async fn share(web: &TestApp, owner: &Caller, group: &str) -> String {
    let id = web.video().of(owner).visibility("private").create().await;
    let path = format!("/api/v1/videos/{id}");
    owner.send(Method::PATCH, &path, json!({"shared_with": {"users": [], "groups": [group]}}), 200).await;
    path
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn renaming_carries_everything_and_the_old_name_grants_nothing() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, creator, viewer, .. } = People::of(&web).await;
    admin.send(Method::POST, GROUPS, json!({"name": "7b"}), 201).await;
    admin.send(Method::POST, GROUPS, json!({"name": "7B"}), 409).await;
    assert_eq!(owner.json(GROUPS).await["items"], json!([{"name": "7b", "members": 0}]));

    let (video, deleted) = (share(&web, &owner, "7b").await, share(&web, &owner, "7b").await);
    assert_eq!(owner.status(Method::DELETE, &deleted).await, 204);
    let class = json!({"users": [], "groups": ["7b"]});
    let mut collection = Value::Null;
    // They need more than one commit.
    for _ in 0..105 {
        let new = json!({"title": "Biology", "shared_with": class, "editors": class});
        collection = owner.send(Method::POST, "/api/v1/collections", new, 201).await;
    }
    let collection = format!("/api/v1/collections/{}", collection["id"].as_str().unwrap());
    admin.send(Method::POST, "/api/v1/invitations", json!({"groups": ["7b"]}), 201).await;
    join(&admin, "creator", "7b").await;
    join(&admin, "viewer", "choir").await;
    share(&web, &owner, "former class").await;
    for taken in ["choir", "Choir", "former class"] {
        rename(&admin, "7b", taken, 409).await;
    }
    rename(&admin, "7c", "8c", 404).await;

    assert_eq!(rename(&admin, "7b", "8b", 200).await["members"], 1);
    assert_eq!(names(&admin).await, ["8b", "choir", "former class"]);
    assert_eq!(admin.json("/api/v1/invitations").await["items"][0]["groups"], json!(["8b"]));
    assert_eq!(admin.json("/api/v1/activity").await["items"][0]["detail"], "7b → 8b");
    assert!(owner.status(Method::POST, &format!("{deleted}/restore")).await.is_success());
    creator.send(Method::PATCH, &collection, json!({"title": "Still an editor"}), 200).await;
    join(&admin, "viewer", "7b").await;
    for path in [&video, &deleted, &collection] {
        assert_eq!(creator.status(Method::GET, path).await, 200, "{path}");
        assert_eq!(viewer.status(Method::GET, path).await, 404, "{path}");
    }
    assert_eq!(viewer.json("/api/v1/collections").await["items"], json!([]));
    rename(&admin, "8b", "8B", 200).await;

    let path = format!("{GROUPS}?name=8B");
    assert_eq!(admin.status(Method::DELETE, &path).await, 409, "it has a member");
    let leave = json!({"ids": [user_id(&admin, "creator").await], "remove_groups": ["8B"]});
    admin.send(Method::PATCH, "/api/v1/users", leave, 200).await;
    assert_eq!(admin.json("/api/v1/activity").await["items"][0]["detail"], "-8B");
    assert_eq!(admin.status(Method::DELETE, &path).await, 204);
    assert_eq!(admin.status(Method::DELETE, &format!("{GROUPS}?name=former class")).await, 204);
    assert_eq!(names(&admin).await, ["7b", "choir"]);
    assert_eq!(owner.json(&video).await["shared_with"]["groups"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn interrupted_renaming_is_finished_by_repeating_it() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, viewer, .. } = People::of(&web).await;
    // The state after a crash in the middle: the member has both names, and one of two videos has the new one.
    admin.send(Method::POST, GROUPS, json!({"name": "8b"}), 201).await;
    let videos = [share(&web, &owner, "7b").await, share(&web, &owner, "8b").await];
    join(&admin, "viewer", "7b").await;
    join(&admin, "viewer", "8b").await;
    let key = RecordKey::group(&blake3::hash(b"7b").to_hex());
    web.put_record(key, json!({"v": 1, "name": "7b", "renamed_to": "8b"})).await;
    let (admin, viewer) = (admin.at(&web.origin), viewer.at(&web.origin));

    for old in ["7b", "8b"] {
        assert!(rename(&admin, old, "9b", 409).await["detail"].as_str().unwrap().contains("Repeat"));
    }
    rename(&admin, "7b", "8b", 200).await;
    assert_eq!(names(&admin).await, ["8b"]);
    assert_eq!(user(&admin, "viewer").await["groups"], json!(["8b"]));
    for video in videos {
        assert_eq!(viewer.status(Method::GET, &video).await, 200);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn shares_of_a_former_class_are_shown_and_can_end_before_its_name_is_reused() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, viewer, .. } = People::of(&web).await;
    let course = owner.add_collection(json!({"title": "Biology", "shared_with": {"groups": ["7a"]}})).await;
    let listed = json!([{"name": "7a", "members": 0, "shares": {"count": 1, "titles": ["Biology"]}}]);
    assert_eq!(admin.json(GROUPS).await["items"], listed);
    assert_eq!(owner.json(GROUPS).await["items"], json!([]));
    let preview = admin.request(Method::POST, "/api/v1/user-imports?dry_run=true").body("user,class\nida,7a");
    let preview: Value = preview.send().await.unwrap().json().await.unwrap();
    assert_eq!(preview["notes"][0]["context"], "Biology");

    let shares = "/api/v1/group-shares?name=7a";
    assert_eq!(admin.status(Method::DELETE, shares).await, 204);
    join(&admin, "viewer", "7a").await;
    assert_eq!(viewer.status(Method::GET, &format!("/api/v1/collections/{course}")).await, 404);
    assert_eq!(admin.status(Method::DELETE, shares).await, 409, "it has a member");
}
