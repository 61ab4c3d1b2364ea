//! A backup of an installation that is in use, and its restore.

use std::{fs, os::unix::fs::PermissionsExt as _, path::PathBuf};

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::rest::video::VideoState;
use triton_records::VideoRecord;
use triton_testkit::{Dialect, Etcd, Fault, LearningPlatform, Visit, WebService, clips, eventually};

use crate::{
    MIB, NO_ENCODING, READY_DEADLINE,
    api::lti::{Launched, connect},
    support::{
        backups::{Backups, finish, proxy, walk},
        callers::{Caller, People},
    },
};

const SECRET: &str = "the secret of the new cluster";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backup_during_changes_restores_from_sqlite_into_etcd() {
    let mut backups = Backups::in_directory();
    round_trip(&mut backups).await;
    for path in walk(&backups.path("")) {
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o077, 0, "{}", path.display());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backup_during_changes_restores_through_s3() {
    let Some(mut backups) = Backups::in_s3().await else { return };
    round_trip(&mut backups).await;
}

async fn round_trip(backups: &mut Backups) {
    let old = WebService::start(&[]).await;
    let people = People::of(&old).await;
    let library = Library::fill(backups, &people).await;
    let token = json!({"name": "backup", "scopes": ["read", "upload", "manage", "admin"]});
    let token = people.admin.send(Method::POST, "/api/v1/tokens", token, 201).await;
    let token = token["secret"].as_str().or(token["token"].as_str()).unwrap().to_owned();
    backups.variables.push(("TRITON_TOKEN", token.clone()));
    let late = back_up_during_changes(backups, &old, &people, &library).await;
    let again = backups.json(&old, "create");
    assert_eq!((&again["videos"], &again["people"], &again["copied_files"]), (&json!(2), &json!(4), &json!(0)));
    assert!(backups.read(&format!("videos/{}/original.mp4", library.lesson.0)) == fs::read(&library.lesson.1).unwrap());
    backups.fails(&old, "restore", "also needs the cluster secret");
    assert_eq!(backups.json(&old, "verify")["good_files"], 4, "two originals, the captions and the poster");

    let etcd = Etcd::start(1).await;
    let new =
        WebService::start_with(&["--metadata", &etcd.url()], |web| web.env("TRITON_CLUSTER_SECRET", SECRET)).await;
    backups.variables.push(("TRITON_CLUSTER_SECRET", SECRET.to_owned()));
    assert!(backups.run(&new, "restore 1", 0).contains("Restored 2 videos and 4 people."));
    let anonymous = Caller::anonymous(&new.origin);
    anonymous.sign_in("admin").await.open_site().await;
    assert_eq!(people.owner.at(&new.origin).status(Method::GET, "/api/v1/tokens").await, 401, "sessions end");
    assert_eq!(anonymous.status(Method::POST, "/api/v1/videos").await, 401);
    let admin = anonymous.with("token", "authorization", format!("Bearer {token}"));
    for (id, clip) in [&library.lesson, &late] {
        eventually(READY_DEADLINE, || async { admin.json(&format!("/api/v1/videos/{id}")).await["state"] == "ready" })
            .await;
        assert!(admin.get(&format!("/api/v1/videos/{id}/download")).await.1 == fs::read(clip).unwrap());
    }
    assert_eq!(library.as_seen_at(&new).await, library.as_seen_at(&old).await);

    backups.fails(&new, "restore 2", "already has videos");
    backups.fails(&new, "create", "belongs to another installation");
    assert_eq!(backups.json(&new, "create --take-over")["copied_files"], 0);
    assert_eq!(backups.json(&new, "prune --keep 1")["deleted"], json!([2, 1]));
    backups.run(&new, "verify", 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learning_platforms_keep_their_courses_people_and_our_key() {
    let (mut backups, platform) = (Backups::in_directory(), LearningPlatform::start(Dialect::Moodle).await);
    let old = WebService::start(NO_ENCODING).await;
    let admin = People::of(&old).await.admin;
    connect(&admin, &platform, &old.origin).await;
    let visit = Visit::learner("anna", "bio");
    let (before, keys) = (Launched::by(&platform, &visit).await, old.text("/lti/jwks").await);
    let token = json!({"name": "backup", "scopes": ["read", "upload", "manage", "admin"]});
    let token = admin.send(Method::POST, "/api/v1/tokens", token, 201).await;
    backups.variables.push(("TRITON_TOKEN", token["secret"].as_str().unwrap().to_owned()));
    backups.run(&old, "create", 0);

    let new = WebService::start_with(NO_ENCODING, |web| web.env("TRITON_CLUSTER_SECRET", SECRET)).await;
    backups.variables.push(("TRITON_CLUSTER_SECRET", SECRET.to_owned()));
    backups.run(&new, "restore", 0);
    Caller::anonymous(&new.origin).sign_in("admin").await.open_site().await;
    assert_eq!(new.text("/lti/jwks").await, keys);
    platform.add_tool(&new.origin);
    let after = Launched::by(&platform, &visit).await;
    assert_eq!((after.user().await, &after.course), (before.user().await, &before.course));
}

/// Deletes a video while the backup copies it, and edits and uploads others. Returns the upload.
async fn back_up_during_changes(
    backups: &Backups,
    web: &WebService,
    people: &People,
    library: &Library,
) -> (String, PathBuf) {
    let doomed = clips::padded_clip(backups.dir.path(), "doomed.mp4", 25 * MIB);
    let doomed = people.owner.upload(&doomed, "public").await;
    let (proxy, origin) = proxy(web).await;
    proxy.fault(Fault::Throttle(200_000));
    let creating = backups.start(&origin, "create");
    eventually(READY_DEADLINE, || async { proxy.answer_bytes() > 300_000 }).await;
    finish(backups.start(&web.origin, "create"), 1).find("is writing to").unwrap();

    assert_eq!(people.owner.status(Method::DELETE, &format!("/api/v1/videos/{doomed}?now=true")).await, 204);
    let lesson = format!("/api/v1/videos/{}", library.lesson.0);
    people.owner.send(Method::PATCH, &lesson, json!({"title": "Übung, edited"}), 200).await;
    let late = clips::padded_clip(backups.dir.path(), "late.mov", 1000);
    let late = (people.creator.upload(&late, "internal").await, late);
    let unfinished = people.owner.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    assert_eq!(unfinished.header("upload-length", "1000").send().await.unwrap().status(), 201);
    let last_part = VideoRecord::original_part(doomed.parse().unwrap(), 3);
    web.tidy_until(|| async { web.node().head(&last_part).await.is_err() }).await;
    proxy.fault(Fault::None);
    let output = finish(creating, 0);
    assert!(output.contains("has 2 videos and 4 people"), "{output}");
    late
}

struct Library {
    lesson: (String, PathBuf),
    link: String,
}

impl Library {
    /// A private video with everything that a video can have, on a site with a name.
    async fn fill(backups: &Backups, People { admin, owner, viewer, .. }: &People) -> Self {
        let clip = clips::padded_clip(backups.dir.path(), "lesson.mp4", 17 * MIB);
        let id = owner.upload(&clip, "private").await;
        let video = format!("/api/v1/videos/{id}");
        eventually(READY_DEADLINE, || async { owner.json(&video).await["state"] == "ready" }).await;
        owner.send(Method::PATCH, &video, json!({"shared_with": {"users": ["viewer"], "groups": []}}), 200).await;
        let captions = owner.request(Method::PUT, &format!("{video}/captions/de"));
        captions
            .body("WEBVTT\n\n00:00.000 --> 00:01.000\nGuten Morgen\n")
            .send()
            .await
            .unwrap()
            .error_for_status()
            .unwrap();
        let picture = backups.dir.path().join("picture.png");
        clips::generate(&picture, &["-f", "lavfi", "-i", "smptebars=s=160x90", "-frames:v", "1"]);
        let channel = Self::add_channel(owner, viewer).await;
        for (caller, path) in [
            (owner, format!("{video}/poster")),
            (owner, format!("{channel}/picture")),
            (admin, "/api/v1/site/logo".to_owned()),
        ] {
            let put = caller.request(Method::PUT, &path).header("content-type", "image/png");
            put.body(fs::read(&picture).unwrap()).send().await.unwrap().error_for_status().unwrap();
        }
        admin
            .send(Method::PATCH, "/api/v1/site", json!({"name": "Riverside School", "about": "Since 1950."}), 200)
            .await;
        viewer.send(Method::PUT, &format!("{video}/position"), json!({"position_ms": 500}), 204).await;
        let course = json!({"title": "Biology", "shared_with": {"users": ["viewer"]}});
        let course = owner.send(Method::POST, "/api/v1/collections", course, 201).await["id"].clone();
        owner.send(Method::PATCH, &video, json!({"collection": course, "tags": ["cells"]}), 200).await;
        viewer
            .send(Method::PUT, &format!("/api/v1/collections/{}/pin", course.as_str().unwrap()), Value::Null, 204)
            .await;
        let link = owner.send(Method::POST, &format!("{video}/links"), json!({"password": "open sesame"}), 201).await;
        Self { lesson: (id, clip), link: link["url"].as_str().unwrap().rsplit('/').next().unwrap().to_owned() }
    }

    /// Returns the path of a channel with a follower and a former handle.
    async fn add_channel(owner: &Caller, follower: &Caller) -> String {
        let path =
            format!("/api/v1/users/{}/channel", owner.json("/api/v1/session").await["user"]["id"].as_str().unwrap());
        for handle in ["former", "biology"] {
            owner.send(Method::PUT, &path, json!({"handle": handle, "name": "Life"}), 200).await;
        }
        follower.send(Method::PUT, "/api/v1/channels/biology/follow", Value::Null, 204).await;
        path
    }

    /// Everything that each person and a guest can see.
    async fn as_seen_at(&self, web: &WebService) -> Vec<Value> {
        let (anonymous, video) = (Caller::anonymous(&web.origin), format!("/api/v1/videos/{}", self.lesson.0));
        let mut seen = vec![anonymous.json("/api/v1/site").await, json!(anonymous.get("/api/v1/site/logo").await.1)];
        seen.push(anonymous.json("/api/v1/site/front-page").await);
        seen.push(json!(anonymous.get("/api/v1/channels/biology/picture").await.1));
        for (name, status) in [("owner", 200), ("viewer", 200), ("creator", 404)] {
            let person = anonymous.sign_in(name).await;
            let mut channel = person.json("/api/v1/channels/former").await;
            // The owner's count includes their unfinished upload, which no backup has.
            if name == "owner" {
                channel["video_count"].take();
            }
            seen.push(channel);
            let shown = person.send(Method::GET, &video, Value::Null, status).await;
            seen.extend(
                [
                    "title",
                    "visibility",
                    "shared_with",
                    "position_ms",
                    "owner",
                    "collection",
                    "home",
                    "tags",
                    "channel",
                    "published_at",
                ]
                .map(|field| shown[field].clone()),
            );
            let collections = person.json("/api/v1/collections").await;
            seen.extend(["id", "video_count", "pinned"].map(|field| collections["items"][0][field].clone()));
            seen.push(json!(person.json("/api/v1/history").await["items"].as_array().unwrap().len()));
        }
        assert_eq!(anonymous.status(Method::GET, &video).await, 404);
        let link = format!("/api/v1/links/{}", self.link);
        let shared = anonymous.send(Method::POST, &link, json!({"password": "open sesame"}), 200).await;
        let shared = if shared["video"].is_object() { &shared["video"] } else { &shared };
        for url in [&shared["playback"]["poster"], &shared["captions"][0]["url"]] {
            let (status, content) = anonymous.get(url.as_str().unwrap_or_else(|| panic!("{shared}"))).await;
            assert_eq!(status, 200);
            seen.push(json!(content));
        }
        seen
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn with_renditions_videos_play_without_encoding_unless_those_are_damaged() {
    let (backups, old) = (Backups::in_directory(), WebService::start(&[]).await);
    let long = old.upload(&clips::clip(backups.dir.path(), "long.mp4", 9, "320x180")).await.id;
    let (short, _) = backups.upload(&old, "short.mp4", 1).await;
    let played = old.ready(long, READY_DEADLINE).await;
    old.ready(short, READY_DEADLINE).await;
    backups.run(&old, "create --renditions", 0);
    let encoded = |id| walk(&backups.path(&format!("videos/{id}/encoded"))).into_iter();
    let rendition = |id| encoded(id).find(|file| file.extension().is_some_and(|end| end == "mp4")).unwrap();
    assert_eq!(clips::complaints(rendition(long).to_str().unwrap()), "");
    fs::write(rendition(short), "damaged").unwrap();

    let new = WebService::start(NO_ENCODING).await;
    assert_eq!(backups.json(&new, "restore")["videos_to_encode"], 1);
    assert_eq!(new.client().video(short).await.unwrap().state, VideoState::Queued);
    assert_eq!(new.client().video(long).await.unwrap().playback, played.playback);
    assert_eq!(clips::complaints(&format!("{}/media/{long}/master.m3u8", new.origin)), "");
    assert!(new.text(&format!("/media/{long}/storyboard.vtt")).await.starts_with("WEBVTT"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_videos_are_encoded_one_by_one_and_an_opened_one_at_once() {
    let (backups, old) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let mut ids = Vec::new();
    for name in ["oldest.mp4", "middle.mp4", "newest.mp4"] {
        ids.push(backups.upload(&old, name, 1).await.0);
    }
    backups.run(&old, "create", 0);
    let new = WebService::start(NO_ENCODING).await;
    backups.run(&new, "restore", 0);
    let begun = async || {
        let jobs = new.client().jobs(None).await.unwrap().items;
        ids.iter().map(|id| jobs.iter().any(|job| job.video_id == *id)).collect::<Vec<_>>()
    };
    eventually(READY_DEADLINE, || async { begun().await == [false, false, true] }).await;
    new.client().video(ids[0]).await.unwrap();
    eventually(READY_DEADLINE, || async { begun().await == [true, false, true] }).await;

    let working = WebService::start(&[]).await;
    backups.run(&working, "restore", 0);
    eventually(READY_DEADLINE, || async {
        working.videos().await.iter().all(|video| video.state == VideoState::Ready)
    })
    .await;
}
