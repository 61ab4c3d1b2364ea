//! The export of a person's data, and removals that take more than the account.

use std::collections::BTreeMap;

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::clips;

use super::many_people::{token, user_id};
use crate::{
    NO_ENCODING,
    api::collections::{hand_ins, unzip},
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

async fn export(caller: &Caller, person: &str) -> BTreeMap<String, Value> {
    let files = unzip(caller, &format!("/api/v1/users/{person}/export")).await;
    files.into_iter().map(|(name, content)| (name, serde_json::from_slice(&content).unwrap_or_default())).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn export_has_own_data_without_secrets_and_other_people() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, creator, .. } = People::set_up(&web).await;
    let id = user_id(&admin, "owner").await;
    let course = owner.add_collection(json!({"title": "Biology", "shared_with": {"users": ["viewer"]}})).await;
    let video = web.video().of(&owner).title("Cells").within(&course).create().await;
    let guest = json!({"name": "Grandma", "password": "a long password"});
    let link = owner.send(Method::POST, &format!("/api/v1/videos/{video}/links"), guest, 201).await;
    owner.send(Method::POST, "/api/v1/streams", json!({"title": "Hall"}), 201).await;
    owner.send(Method::POST, "/api/v1/tokens", json!({"name": "Script", "scopes": ["read"]}), 201).await;
    owner.send(Method::PUT, &format!("/api/v1/videos/{video}/position"), json!({"position_ms": 500}), 204).await;
    creator.add_collection(json!({"title": "Art", "editors": {"users": ["owner"]}})).await;

    let mut own = export(&owner, &id).await;
    for (file, field, value) in [
        ("account", "name", "owner"),
        ("videos", "title", "Cells"),
        ("collections", "title", "Biology"),
        ("editor-of", "title", "Art"),
        ("streams", "title", "Hall"),
        ("guest-links", "title", "Cells"),
        ("api-tokens", "name", "Script"),
        ("watch-history", "title", "Cells"),
        ("changes-about-you", "kind", "person-added"),
    ] {
        assert_eq!(own[&format!("{file}.json")][0][field], value, "{own:#?}");
    }
    assert!(own.keys().any(|name| name.starts_with("videos/Cells")), "{own:#?}");
    let text = json!(own).to_string();
    let others = [user_id(&admin, "admin").await, user_id(&admin, "viewer").await, user_id(&admin, "creator").await];
    for hidden in others.iter().map(String::as_str).chain(["argon2", "hash", "Grandma", token(&link)]) {
        assert!(!text.contains(hidden), "{hidden} in {text}");
    }

    own.remove("watch-history.json");
    assert_eq!(export(&admin, &id).await, own);
    assert_eq!(admin.json("/api/v1/activity").await["items"][0]["event"], "data-exported");
    assert_eq!(creator.status(Method::GET, &format!("/api/v1/users/{id}/export")).await, 403);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removal_takes_name_and_videos_only_on_request_and_spares_the_work_of_others() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, creator, viewer, .. } = People::of(&web).await;
    let dir = tempfile::tempdir().unwrap();
    let file = std::fs::read(clips::clip(dir.path(), "clip.mp4", 1, "160x90")).unwrap();
    let (mut videos, mut unfinished) = (Vec::new(), Vec::new());
    for (sender, recipient) in [(&owner, &creator), (&viewer, &owner)] {
        let course = recipient.add_collection(json!({"title": "Art"})).await;
        let links = format!("/api/v1/collections/{course}/hand-in-links");
        let link = recipient.send(Method::POST, &links, json!({}), 201).await;
        let upload = hand_ins::begin(sender, token(&link), file.len()).await.unwrap();
        assert_eq!(hand_ins::append(sender, &upload, token(&link), &file).await, 204);
        videos.push(upload.replace("uploads", "videos"));
        unfinished.push((hand_ins::begin(sender, token(&link), file.len()).await.unwrap(), link));
    }
    videos.push(format!("/api/v1/videos/{}", web.video().of(&owner).create().await));
    let id = user_id(&admin, "owner").await;
    let files = export(&owner, &id).await;
    let count = |name: &str| files[name].as_array().unwrap().len();
    assert_eq!([count("videos.json"), count("handed-in.json")], [1, 2], "{files:#?}");
    let belongings = admin.json(&format!("/api/v1/users/{id}/belongings")).await;
    assert_eq!([&belongings["uploaded"], &belongings["handed_in"]], [1, 1]);

    let everything = json!({"erase_name": true, "trash_videos": true});
    let removal = async |name: &str| format!("/api/v1/users/{}/removal", user_id(&admin, name).await);
    admin.send(Method::POST, &removal("admin").await, everything.clone(), 409).await;
    admin.send(Method::POST, &removal("viewer").await, json!({}), 204).await;
    // An interrupted removal leaves a disabled account.
    admin.send(Method::PATCH, &format!("/api/v1/users/{id}"), json!({"disabled": true}), 200).await;
    admin.send(Method::POST, &removal("owner").await, everything, 204).await;

    for (video, status) in videos.iter().zip([404, 200, 404]) {
        assert_eq!(admin.status(Method::GET, video).await, status, "{video}");
    }
    assert_ne!(hand_ins::append(&creator, &unfinished[0].0, token(&unfinished[0].1), &file).await, 204);
    assert!(creator.status(Method::POST, &format!("{}/restore", videos[0])).await.is_success());
    let activity = admin.json("/api/v1/activity").await.to_string();
    assert!(!activity.contains("\"owner\"") && activity.contains("removed person"), "{activity}");
    assert!(activity.contains(r#""person-removed""#) && activity.contains("videos-trashed"), "{activity}");
}
