//! Share links, invitations, embeds and deleted videos.

use std::time::Duration;

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::rest::{account::PASSWORD_BYTES_MAX, share::LINKS_MAX};
use triton_testkit::{clips, eventually};

use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, PASSWORD, People, cookie},
        test_app::{TestApp, service_log},
    },
};

/// The path of an absolute address.
pub(crate) fn path_of(address: &Value) -> String {
    let rest = address.as_str().unwrap().split_once("://").unwrap().1;
    rest[rest.find('/').unwrap()..].to_owned()
}

/// The address of the first segment that a player would load.
pub(crate) async fn first_segment(player: &Caller, video: &Value) -> String {
    let mut path = video["playback"]["hls"].as_str().unwrap().to_owned();
    loop {
        let (status, playlist) = player.get(&path).await;
        assert_eq!(status, 200, "{path}");
        let playlist = String::from_utf8(playlist).unwrap();
        let file = playlist.lines().find(|line| !line.starts_with('#') && !line.is_empty()).unwrap();
        path = format!("{}/{file}", path.rsplit_once('/').unwrap().0);
        if path.ends_with(".m4s") {
            return path;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleted_video_can_be_restored_until_it_is_deleted_permanently() {
    let web = TestApp::start(&[]).await;
    let People { anonymous, owner, creator, .. } = People::of(&web).await;
    let id = web.video().of(&owner).visibility("public").create().await;
    let path = format!("/api/v1/videos/{id}");
    let segment = first_segment(&anonymous, &owner.ready(&id).await).await;
    assert_eq!(anonymous.status(Method::GET, &segment).await, 200);
    assert_eq!(owner.status(Method::DELETE, &path).await, 204);
    assert_eq!(owner.status(Method::DELETE, &path).await, 404);
    for gone in [&path, &segment, &format!("{path}/download")] {
        assert_eq!(owner.status(Method::GET, gone).await, 404, "{gone}");
    }
    assert_eq!(owner.json("/api/v1/videos?all=true").await["items"], json!([]));
    assert_eq!(creator.json("/api/v1/videos?deleted=true").await["items"], json!([]));
    let deleted = owner.json("/api/v1/videos?deleted=true").await;
    assert!(deleted["items"][0]["deleted_at"].is_string(), "{deleted}");
    creator.send(Method::POST, &format!("{path}/restore"), json!({}), 404).await;
    let restored = owner.send(Method::POST, &format!("{path}/restore"), json!({}), 200).await;
    assert_eq!(restored["deleted_at"], json!(null));
    assert_eq!(anonymous.status(Method::GET, &segment).await, 200);
    assert_eq!(owner.status(Method::DELETE, &path).await, 204);
    assert_eq!(owner.status(Method::DELETE, &format!("{path}?now=true")).await, 204);
    owner.send(Method::POST, &format!("{path}/restore"), json!({}), 404).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invitation_creates_one_account_and_quotas_limit_uploads() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, creator, .. } = People::of(&web).await;
    let request = json!({"role": "creator", "groups": ["class 7b"]});
    creator.send(Method::POST, "/api/v1/invitations", request.clone(), 403).await;
    let invitation = admin.send(Method::POST, "/api/v1/invitations", request, 201).await;
    let token = path_of(&invitation["url"]).strip_prefix("/invite/").unwrap().to_owned();
    let accept = format!("/api/v1/invitations/{token}");
    assert!(anonymous.json(&accept).await["invited_by"].is_null(), "visitors get no user name");
    assert_eq!(anonymous.json(&format!("{accept}?name=tom")).await["free_name"], "tom");
    assert_eq!(anonymous.json(&format!("{accept}?name=Creator")).await["free_name"], "Creator2");
    let account = |name: &str| json!({"name": name, "password": PASSWORD});
    anonymous.send(Method::POST, &accept, account("creator"), 409).await;
    let answer = anonymous.request(Method::POST, &accept).json(&account("tom")).send().await.unwrap();
    assert_eq!(answer.status(), 201);
    let tom = anonymous.with("tom", "cookie", cookie(&answer));
    let user = tom.json("/api/v1/session").await["user"].clone();
    assert_eq!((&user["role"], &user["groups"]), (&json!("creator"), &json!(["class 7b"])));
    anonymous.send(Method::POST, &accept, account("eve"), 404).await;

    let bytes = std::fs::metadata(&clip).unwrap().len();
    let path = format!("/api/v1/users/{}", user["id"].as_str().unwrap());
    tom.send(Method::PATCH, &path, json!({"quota_bytes": null}), 403).await;
    admin.send(Method::PATCH, &path, json!({"quota_bytes": bytes * 3 / 2}), 200).await;
    tom.upload(&clip, "private").await;
    assert_eq!(tom.json("/api/v1/session").await["user"]["used_bytes"], bytes);
    let form = reqwest::multipart::Form::new().file("file", &clip).await.unwrap();
    let refused = tom.request(Method::POST, "/api/v1/videos").multipart(form).send().await.unwrap();
    assert_eq!(refused.status(), 507);
    let tus = tom.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    assert_eq!(tus.header("upload-length", bytes).send().await.unwrap().status(), 507);
    admin.send(Method::PATCH, &path, json!({"quota_bytes": null}), 200).await;
    tom.upload(&clip, "private").await;
}

/// "Klasse" contains "lasse", too.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn person_is_found_although_many_are_in_a_group_with_a_similar_name() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, creator, .. } = People::of(&web).await;
    for number in 1..=21 {
        let pupil = json!({"name": format!("A{number}"), "groups": ["Klasse 7b"]});
        admin.send(Method::POST, "/api/v1/users", pupil, 201).await;
    }
    admin.send(Method::POST, "/api/v1/users", json!({"name": "Lasse"}), 201).await;
    let found = creator.json("/api/v1/users?q=lasse").await;
    assert_eq!(found["items"][0]["name"], "Lasse", "{found}");
}

/// Only the end of a form tells who can watch the video.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn form_in_progress_is_hidden_and_its_file_needs_space_at_the_end() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, viewer, .. } = People::of(&web).await;
    let path = format!("/api/v1/users/{}", owner.json("/api/v1/session").await["user"]["id"].as_str().unwrap());
    let bytes = std::fs::metadata(&clip).unwrap().len();
    admin.send(Method::PATCH, &path, json!({"quota_bytes": bytes * 3 / 2}), 200).await;

    let (resume, resumed) = tokio::sync::oneshot::channel::<()>();
    let (sender, file) = (owner.clone(), clip.clone());
    let slow = tokio::spawn(async move {
        sender.upload_slowly(&file, "private", async { resumed.await.unwrap_or_default() }).await
    });
    let own = async || owner.json("/api/v1/videos?mine=true").await["items"].as_array().unwrap().len();
    eventually(Duration::from_secs(20), || async { own().await == 1 }).await;
    for stranger in [&anonymous, &viewer] {
        assert_eq!(stranger.json("/api/v1/videos").await["items"], json!([]), "{}", stranger.name);
    }
    admin.send(Method::PATCH, &path, json!({"quota_bytes": bytes / 2}), 200).await;
    resume.send(()).unwrap();
    assert_eq!(slow.await.unwrap(), 507, "the quota is smaller now");
    assert_eq!(own().await, 0);
}

/// A form with a file of 9 MiB is arriving, and 12 MiB are allowed. So no other file with 5 MiB fits.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn uploads_in_progress_count_towards_the_quota() {
    const MIB: usize = 1 << 20;
    let dir = tempfile::tempdir().unwrap();
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 1, "160x90")).unwrap();
    let [long, short] = [9 * MIB, 5 * MIB].map(|len| {
        // Players skip a `free` box.
        let free = u32::try_from(len - clip.len()).unwrap().to_be_bytes();
        let mut content = [&clip[..], &free, b"free"].concat();
        content.resize(len, 0);
        let path = dir.path().join(format!("{len}.mp4"));
        std::fs::write(&path, content).unwrap();
        path
    });
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, .. } = People::of(&web).await;
    let user = format!("/api/v1/users/{}", owner.json("/api/v1/session").await["user"]["id"].as_str().unwrap());
    admin.send(Method::PATCH, &user, json!({"quota_bytes": 12 * MIB}), 200).await;
    let (resume, resumed) = tokio::sync::oneshot::channel::<()>();
    let sender = owner.clone();
    let slow = tokio::spawn(async move {
        sender.upload_slowly(&long, "private", async { resumed.await.unwrap_or_default() }).await
    });
    let blobs = async || web.node().info().await.unwrap().blobs;
    eventually(Duration::from_secs(20), || async { blobs().await == 2 }).await;

    assert_eq!(owner.upload_slowly(&short, "private", async {}).await, 507);
    let tus = |method, path: &str| owner.request(method, path).header("tus-resumable", "1.0.0");
    let chunk = ("content-type", "application/offset+octet-stream");
    let content = std::fs::read(&short).unwrap();
    let defer = ("upload-defer-length", "1");
    // The length stays unknown, or follows with the first bytes.
    for (length, body) in [(None, &content[..]), (Some(5 * MIB), &content[..1000])] {
        let created = tus(Method::POST, "/api/v1/uploads").header(defer.0, defer.1).send().await.unwrap();
        let path = created.headers()["location"].to_str().unwrap().to_owned();
        let mut refusals = Vec::new();
        for _ in 0..2 {
            // The bytes that fitted are kept, and the upload could continue.
            let state = tus(Method::HEAD, &path).send().await.unwrap();
            assert_eq!(state.headers()[defer.0], defer.1, "{length:?}");
            let offset = state.headers()["upload-offset"].to_str().unwrap().parse::<usize>().unwrap();
            let request = tus(Method::PATCH, &path).header(chunk.0, chunk.1).header("upload-offset", offset);
            let request = length.iter().fold(request, |request, length| request.header("upload-length", *length));
            let answer = request.body(body[offset..].to_vec()).send().await.unwrap();
            assert_eq!(answer.status(), 507, "{length:?}");
            refusals.push(answer.json::<Value>().await.unwrap()["detail"].clone());
        }
        assert_eq!(refusals[0], refusals[1], "a repeated request gets the same answer");
        assert_eq!(tus(Method::DELETE, &path).send().await.unwrap().status(), 204);
    }
    resume.send(()).unwrap();
    assert_eq!(slow.await.unwrap(), 202);
    assert_eq!(owner.json("/api/v1/videos?mine=true").await["items"].as_array().unwrap().len(), 1);
    web.tidy_until(|| async { blobs().await == 2 }).await;
}

/// Hashing is slow, so nobody may cause it with links that the video has no room for.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_video_refuses_a_link_before_it_looks_at_the_password() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { owner, .. } = People::of(&web).await;
    let id = web.video().of(&owner).visibility("private").create().await;
    let links = format!("/api/v1/videos/{id}/links");
    let mut last = Value::Null;
    for _ in 0..LINKS_MAX {
        last = owner.send(Method::POST, &links, json!({}), 201).await;
    }
    let too_long = json!({"password": "x".repeat(PASSWORD_BYTES_MAX + 1)});
    owner.send(Method::POST, &links, too_long.clone(), 409).await;
    assert_eq!(owner.status(Method::DELETE, &format!("{links}/{}", last["id"].as_str().unwrap())).await, 204);
    owner.send(Method::POST, &links, too_long, 422).await;
    owner.send(Method::POST, &links, json!({"password": "piano"}), 201).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn links_end_when_their_creator_may_no_longer_manage_the_video() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator, viewer } = People::of(&web).await;
    let id = creator.json("/api/v1/session").await["user"]["id"].as_str().unwrap().to_owned();
    let set_role = async |role: &str| {
        admin.send(Method::PATCH, &format!("/api/v1/users/{id}"), json!({"role": role}), 200).await;
    };
    let link = async |video: String| {
        let link = creator.send(Method::POST, &format!("/api/v1/videos/{video}/links"), json!({}), 201).await;
        path_of(&link["url"]).replace("/s/", "/api/v1/links/")
    };
    set_role("admin").await;
    let of_owner = link(owner.upload(&clip, "private").await).await;
    let own = link(creator.upload(&clip, "private").await).await;
    for (role, expected) in [("admin", [200, 200]), ("creator", [404, 200]), ("viewer", [404, 404])] {
        set_role(role).await;
        for (link, expected) in [&of_owner, &own].into_iter().zip(expected) {
            assert_eq!(viewer.status(Method::POST, link).await, expected, "{role}");
            assert_eq!(anonymous.status(Method::POST, link).await, expected, "{role}");
        }
    }
    let log = service_log();
    assert!(log.contains("/api/v1/users/") && !log.contains("/api/v1/links/"), "the log tells who watched: {log}");
    assert!(log.contains("\"created\":\"/api/v1/videos/") && log.contains("/links/"), "it does not tell what: {log}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_embeds_may_be_shown_by_other_sites() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, owner, .. } = People::of(&web).await;
    let id = owner.upload(&clips::clip(dir.path(), "Cats & dogs.mp4", 1, "160x90"), "unlisted").await;
    let policy = async |origin: &str, path: &str| {
        let answer = anonymous.at(origin).request(Method::GET, path).send().await.unwrap();
        let policy = answer.headers()["content-security-policy"].to_str().unwrap();
        policy.split_once("frame-ancestors ").map(|(_, origins)| origins.to_owned())
    };
    assert_eq!(policy(&web.origin, &format!("/embed/{id}")).await, None, "`*` would exclude the pages in apps");
    for page in [&*format!("/v/{id}"), "/s/abc", "/", "/api/v1/videos", "/embed/%FF", "/embed/x/y"] {
        assert_eq!(policy(&web.origin, page).await.as_deref(), Some("'self'"), "{page}");
    }
    let origins = "https://a.example,moodleappfs://localhost";
    let other = TestApp::start(&["--transcode-slots", "0", "--embed-origins", origins]).await;
    let listed = policy(&other.origin, &format!("/embed/{id}")).await;
    assert_eq!(listed.as_deref(), Some("'self' https://a.example moodleappfs://localhost"));

    // Browsers treat a player as another site if the page around it isolates it.
    let allowed = async |caller: &Caller, path: &str| {
        let answer = caller.request(Method::GET, path).send().await.unwrap();
        answer.headers().get("access-control-allow-origin").map(|origin| origin.to_str().unwrap().to_owned())
    };
    let (page, video) = (format!("/embed/{id}"), format!("/api/v1/videos/{id}"));
    for path in [page.as_str(), video.as_str(), "/api/v1/videos/AZqxJ2QkcYuS5T3mVb0aXw"] {
        assert_eq!(allowed(&anonymous, path).await.as_deref(), Some("*"), "{path}");
    }
    assert_eq!(allowed(&owner, &video).await, None, "only anonymous answers are for every site");

    let oembed = format!("/oembed?maxwidth=320&format=json&url={}/v/{id}", web.origin);
    let player = anonymous.json(&oembed).await;
    assert_eq!((&player["type"], &player["width"]), (&json!("video"), &json!(320)));
    let html = player["html"].as_str().unwrap();
    assert!(html.contains(&format!("src=\"{}/embed/{id}\"", web.origin)) && html.contains("Cats &amp; dogs"), "{html}");
    assert_eq!(anonymous.status(Method::GET, &oembed.replace("json", "xml")).await, 501);
    owner.send(Method::PATCH, &format!("/api/v1/videos/{id}"), json!({"visibility": "internal"}), 200).await;
    assert_eq!(anonymous.status(Method::GET, &oembed).await, 404);
}
