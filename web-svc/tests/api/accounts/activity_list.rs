//! Administrators see who changed what.

use reqwest::Method;
use serde_json::{Value, json};
use triton_records::RecordKey;
use triton_testkit::clips;

use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, PASSWORD, People},
        test_app::TestApp,
    },
};

/// The name, the kind, the subject and the detail of each change.
fn changes(page: &Value) -> Vec<[&str; 4]> {
    let items = page["items"].as_array().unwrap().iter();
    items.map(|one| ["who", "kind", "subject", "detail"].map(|name| one[name].as_str().unwrap_or_default())).collect()
}

async fn id_of(person: &Caller) -> String {
    person.json("/api/v1/session").await["user"]["id"].as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn administrators_see_who_changed_people_and_videos() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, viewer, .. } = People::set_up(&web).await;
    let id = owner.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90"), "private").await;
    let (video, viewer_id) = (format!("/api/v1/videos/{id}"), id_of(&viewer).await);
    let person = format!("/api/v1/users/{viewer_id}");

    let invitation = admin.send(Method::POST, "/api/v1/invitations", json!({"role": "creator"}), 201).await;
    let token = invitation["url"].as_str().unwrap().rsplit('/').next().unwrap();
    let account = json!({"name": "eve", "password": PASSWORD});
    // In a browser in which somebody else is still signed in.
    viewer.send(Method::POST, &format!("/api/v1/invitations/{token}"), account, 201).await;
    owner.send(Method::PATCH, &video, json!({"title": "Sea", "visibility": "private"}), 200).await;
    owner.send(Method::PATCH, &video, json!({"visibility": "public"}), 200).await;
    owner.send(Method::POST, &format!("{video}/links"), json!({}), 201).await;
    owner.send(Method::POST, "/api/v1/tokens", json!({"name": "backup", "scopes": ["read"]}), 201).await;
    admin.send(Method::PATCH, &person, json!({"role": "creator"}), 200).await;
    admin.send(Method::PATCH, &person, json!({"role": "creator", "groups": ["7b"]}), 200).await;
    let before = admin.json("/api/v1/activity").await;
    assert_eq!(changes(&before)[0], ["admin", "person-changed", "viewer", "+7b"]);
    assert_eq!(admin.status(Method::DELETE, &person).await, 204);
    assert_eq!(owner.status(Method::DELETE, &video).await, 204);

    let list = admin.json("/api/v1/activity").await;
    let expected = [
        ["owner", "video-deleted", "Sea", ""],
        ["admin", "person-removed", "", "viewer"],
        ["admin", "person-changed", "", "+7b"],
        ["admin", "role-changed", "", "creator"],
        ["owner", "token-created", "", ""],
        ["owner", "link-created", "Sea", ""],
        ["owner", "audience-changed", "Sea", "public"],
        ["eve", "invitation-accepted", "", "admin"],
        ["admin", "invitation-created", "", "creator"],
        ["admin", "person-added", "", "viewer"],
        ["admin", "person-added", "creator", "creator"],
        ["admin", "person-added", "owner", "creator"],
    ];
    assert_eq!(changes(&list), expected);
    assert!(!list.to_string().contains(token), "the list contains a secret: {list}");
    for (filter, count) in [(format!("video={id}"), 3), (format!("person={viewer_id}"), 4)] {
        assert_eq!(changes(&admin.json(&format!("/api/v1/activity?{filter}")).await).len(), count, "{filter}");
    }
    assert_eq!(owner.status(Method::GET, "/api/v1/activity").await, 403);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn administrators_see_a_video_that_was_deleted_as_an_upload() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, .. } = People::set_up(&web).await;
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 1, "160x90")).unwrap();
    let request = |method, path: &str| owner.request(method, path).header("tus-resumable", "1.0.0");
    let upload = request(Method::POST, "/api/v1/uploads").header("upload-length", clip.len().to_string());
    let upload = upload.header("content-type", "application/offset+octet-stream").body(clip).send().await.unwrap();
    let path = upload.headers()["location"].to_str().unwrap();
    assert_eq!(owner.json(&path.replace("uploads", "videos")).await["state"], "queued");
    assert_eq!(request(Method::DELETE, path).send().await.unwrap().status(), 204);
    assert_eq!(changes(&admin.json("/api/v1/activity").await)[0], ["owner", "video-deleted", "", ""]);
}

/// The form for a video sends the names of all people whom it shows, and it cannot show deleted ones.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_title_is_no_new_audience_after_a_person_was_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, viewer, .. } = People::set_up(&web).await;
    let id = owner.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90"), "private").await;
    let video = format!("/api/v1/videos/{id}");
    let share = json!({"shared_with": {"users": ["viewer", "creator"], "groups": []}});
    owner.send(Method::PATCH, &video, share, 200).await;
    assert_eq!(admin.status(Method::DELETE, &format!("/api/v1/users/{}", id_of(&viewer).await)).await, 204);
    let shown = owner.json(&video).await;
    assert_eq!(shown["shared_with"]["users"], json!(["creator"]));
    owner.send(Method::PATCH, &video, json!({"title": "Sea", "shared_with": shown["shared_with"]}), 200).await;
    assert_eq!(changes(&admin.json("/api/v1/activity").await)[0][1], "person-removed");
    let download = shown["download"].as_str().unwrap();
    assert_eq!(anonymous.status(Method::GET, download).await, 200, "earlier addresses still work");
    owner.send(Method::PATCH, &video, json!({"shared_with": {"users": [], "groups": []}}), 200).await;
    assert_eq!(changes(&admin.json("/api/v1/activity").await)[0][1], "audience-changed");
    assert_eq!(anonymous.status(Method::GET, download).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn long_list_of_changes_has_pages() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, viewer, .. } = People::set_up(&web).await;
    let viewer_id = id_of(&viewer).await;
    for quota_bytes in 1..=100 {
        let path = format!("/api/v1/users/{viewer_id}");
        admin.send(Method::PATCH, &path, json!({"quota_bytes": quota_bytes}), 200).await;
    }
    // An entry that this version cannot read comes first.
    web.put_record(RecordKey::activity("0"), json!({"v": 9})).await;
    for (filter, rest) in [(String::new(), 3), (format!("person={viewer_id}&"), 1)] {
        let first = admin.json(&format!("/api/v1/activity?{filter}")).await;
        let cursor = first["next_cursor"].as_str().unwrap();
        let second = admin.json(&format!("/api/v1/activity?{filter}cursor={cursor}")).await;
        assert!(changes(&first).iter().all(|[_, kind, ..]| *kind == "person-changed"), "{first}");
        assert_eq!((changes(&first).len(), changes(&second).len()), (100, rest));
        assert!(changes(&second).iter().all(|[_, kind, ..]| *kind == "person-added"), "{second}");
        assert_eq!(second["next_cursor"], json!(null));
    }
}
