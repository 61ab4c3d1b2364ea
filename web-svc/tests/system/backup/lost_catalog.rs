//! `web-svc recover`.

use std::{fs, path::PathBuf};

use jiff::{SignedDuration, Timestamp};
use reqwest::Method;
use serde_json::json;
use sqlx::ConnectOptions as _;
use triton_api::{
    CollectionId, VideoId,
    rest::video::{VideoState, Visibility},
};
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::{CollectionRecord, RecordKey, VideoRecord};
use triton_testkit::{Etcd, Program, StorageNode, WebService, clips, eventually, patched};

use crate::{
    MIB, NO_ENCODING, READY_DEADLINE,
    support::{
        backups::{Backups, assert_originals, finish, walk},
        callers::People,
    },
};

/// Runs `web-svc` on the data directory of a service, to its end.
#[track_caller]
pub(crate) fn run(web: &WebService, arguments: &[&str], code: i32) -> String {
    let log = tempfile::NamedTempFile::new().unwrap();
    let program = Program::ours("web-svc", log.path()).args(arguments).arg("--data-dir").arg(web.data_dir());
    finish(program.env("TRITON_LISTEN", "127.0.0.1:0").env("TRITON_NODE_LISTEN", "127.0.0.1:0").start(), code)
}

pub(crate) fn files_named(web: &WebService, part: &str) -> Vec<PathBuf> {
    walk(&web.data_dir()).into_iter().filter(|file| file.is_file() && file.to_str().unwrap().contains(part)).collect()
}

/// Restarts the service, which then makes the copy of the day.
pub(crate) async fn make_a_copy(web: &mut WebService) {
    web.process.terminate(READY_DEADLINE);
    web.restart().await;
    let copies = web.data_dir().join("catalog-copies");
    let is_copy = |file: &PathBuf| file.to_str().unwrap().ends_with("-daily.db");
    eventually(READY_DEADLINE, || async { copies.exists() && walk(&copies).iter().any(is_copy) }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn day_of_deletion_that_has_passed_waits_after_a_recovery() {
    let (mut web, id) = (WebService::start(NO_ENCODING).await, CollectionId::generate());
    web.process.kill();
    let course = patched(
        &CollectionRecord::new(id, None, jiff::Timestamp::now()),
        json!({"title": "Biology", "delete_on": "2020-01-01"}),
    );
    let store = Store::open(&web.data_dir().join("catalog.db"), Durability::Full).await.unwrap();
    let change = Change::new().put_imported(RecordKey::collection(id), Expect::Absent, &course).unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
    store.close().await;
    run(&web, &["recover"], 0);
    web.restart().await;
    assert!(web.client().collection(id).await.unwrap().deletion_waits);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_any_catalog_every_original_comes_back() {
    let (files, mut web) = (Backups::in_directory(), WebService::start(&[]).await);
    let videos = [files.upload(&web, "small.mp4", 1).await, files.upload(&web, "large.mp4", 17 * MIB).await];
    let (id, created_at) = (videos[0].0, web.ready(videos[0].0, READY_DEADLINE).await.created_at);
    let captions = reqwest::Client::new().put(format!("{}/api/v1/videos/{id}/captions/pt-BR", web.origin));
    captions.body("WEBVTT\n\n00:00.000 --> 00:01.000\nBom dia\n").send().await.unwrap().error_for_status().unwrap();
    assert!(run(&web, &["recover"], 1).contains("in use"));
    web.process.kill();
    for file in files_named(&web, "/catalog") {
        fs::remove_file(file).unwrap();
    }
    assert!(run(&web, &[], 1).contains("web-svc recover"));

    let output = run(&web, &["recover"], 0);
    assert!(output.contains("no good copy") && output.contains("2 originals became private videos"), "{output}");
    assert!(run(&web, &["recover"], 0).contains("No original needed"));
    web.restart().await;
    assert_originals(&web, &videos).await;
    let video = web.ready(id, READY_DEADLINE).await;
    assert_eq!(video.visibility, Visibility::Private);
    assert!(video.created_at.duration_since(created_at).abs().as_secs() < 30);
    let shown = web.text(&format!("/api/v1/videos/{id}/captions")).await;
    assert!(shown.contains("pt-BR"), "{shown}");
    web.ready(files.upload(&web, "new.mp4", 1).await.0, READY_DEADLINE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damaged_catalog_is_kept_and_replaced_by_its_copy() {
    let (dir, mut web) = (tempfile::tempdir().unwrap(), WebService::start(&[]).await);
    let People { anonymous, owner, .. } = People::of(&web).await;
    let clip = clips::padded_clip(dir.path(), "clip.mp4", 1);
    let (known, deleted) = (owner.upload(&clip, "public").await, owner.upload(&clip, "public").await);
    web.ready(known.parse().unwrap(), READY_DEADLINE).await;
    let content = fs::read(&clip).unwrap();
    let upload = owner.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    let upload = upload.header("upload-length", content.len()).send().await.unwrap();
    let resumed = upload.headers()["location"].to_str().unwrap().rsplit('/').next().unwrap().to_owned();
    make_a_copy(&mut web).await;

    let rest = owner.request(Method::PATCH, &format!("/api/v1/uploads/{resumed}")).header("tus-resumable", "1.0.0");
    let rest = rest.header("upload-offset", 0).header("content-type", "application/offset+octet-stream");
    rest.body(content.clone()).send().await.unwrap().error_for_status().unwrap();
    let newer = owner.upload(&clip, "public").await;
    assert_eq!(owner.status(Method::DELETE, &format!("/api/v1/videos/{deleted}?now=true")).await, 204);
    let part = VideoRecord::original_part(deleted.parse().unwrap(), 0);
    web.tidy_until(|| async { web.node().head(&part).await.is_err() }).await;
    web.process.terminate(READY_DEADLINE);
    let catalog = web.data_dir().join("catalog.db");
    let mut damaged = fs::read(&catalog).unwrap();
    damaged[3 * 4096..6 * 4096].fill(0xff);
    fs::write(&catalog, &damaged).unwrap();
    fs::write(web.data_dir().join("catalog-copies/2099-01-01T00-00-00Z-daily.db"), "no database at all").unwrap();
    assert!(run(&web, &[], 1).contains("Run `web-svc recover`"));

    let output = run(&web, &["recover"], 0);
    let today = Timestamp::now().strftime("its copy of %Y-").to_string();
    assert!(output.contains(&today) && output.contains("site open") && output.contains("2 originals"), "{output}");
    assert!(files_named(&web, "/catalog-replaced-").iter().any(|file| fs::read(file).unwrap() == damaged));
    web.restart().await;
    let admin = anonymous.sign_in("admin").await;
    admin.open_site().await;
    assert_eq!(owner.status(Method::GET, "/api/v1/tokens").await, 401);
    assert_eq!(web.client().video(known.parse().unwrap()).await.unwrap().state, VideoState::Ready);
    assert_eq!(admin.status(Method::GET, &format!("/api/v1/videos/{deleted}")).await, 404);
    for id in [&newer, &resumed] {
        let video = format!("/api/v1/videos/{id}");
        assert_eq!(anonymous.status(Method::GET, &video).await, 404);
        eventually(READY_DEADLINE, || async { admin.json(&video).await["state"] == json!("ready") }).await;
        assert!(admin.get(&format!("{video}/download")).await.1 == content);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn older_program_says_how_to_go_back_and_keeps_the_newer_videos() {
    let (files, mut web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let before = files.upload(&web, "before.mp4", 1).await;
    make_a_copy(&mut web).await;
    let videos = [before, files.upload(&web, "after.mp4", 1).await];
    web.process.kill();
    let options = sqlx::sqlite::SqliteConnectOptions::new().filename(web.data_dir().join("catalog.db"));
    let newer = "INSERT INTO _sqlx_migrations VALUES (9999, 'newer', CURRENT_TIMESTAMP, TRUE, x'00', 0)";
    let mut connection = options.connect().await.unwrap();
    sqlx::query(newer).execute(&mut connection).await.unwrap();
    sqlx::Connection::close(connection).await.unwrap();
    assert!(run(&web, &[], 1).contains("To go back to this one, run `web-svc recover`"));
    run(&web, &["recover"], 0);
    web.restart().await;
    assert_originals(&web, &videos).await;
    assert_eq!(web.client().video(videos[0].0).await.unwrap().title, "before");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn empty_etcd_gets_the_originals_of_its_nodes() {
    let (files, etcd, node) = (Backups::in_directory(), Etcd::start(1).await, StorageNode::start(None).await);
    let nodes = [node.url.clone()];
    let mut old = WebService::start_on(&nodes, NO_ENCODING).await;
    let videos = [files.upload(&old, "clip.mp4", 1).await];
    old.process.kill();
    run(&old, &["recover", "--metadata", &etcd.url(), "--storage", node.url.as_str()], 0);
    let new = WebService::start_on(&nodes, &["--metadata", &etcd.url()]).await;
    assert_originals(&new, &videos).await;
    new.ready(videos[0].0, READY_DEADLINE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_records_neither_empty_the_trash_nor_bring_back_videos_without_files() {
    let (backups, mut web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let (id, _) = backups.upload(&web, "missed.mp4", 1).await;
    web.process.kill();
    let store = Store::open(&web.data_dir().join("catalog.db"), Durability::Full).await.unwrap();
    let video = store.video(id).await.unwrap().unwrap().value;
    let deleted_at = Timestamp::now() - SignedDuration::from_hours(29 * 24);
    let trashed = patched(&video, json!({"deleted_at": Some(deleted_at)}));
    let gone = patched(&video, json!({"id": VideoId::generate(), "state": VideoState::Ready}));
    let change = Change::new().put_imported(RecordKey::video(id), Expect::Anything, &trashed).unwrap();
    let change = change.put_imported(RecordKey::video(gone.id), Expect::Absent, &gone).unwrap();
    SqliteJournal::new(store.clone()).commit(change).await.unwrap();
    store.close().await;
    web.restart().await;
    make_a_copy(&mut web).await;
    backups.run(&web, "create", 1);
    let mut restored = WebService::start(NO_ENCODING).await;
    backups.run(&restored, "restore --skip-damaged", 0);

    web.process.terminate(READY_DEADLINE);
    restored.process.kill();
    fs::remove_file(web.data_dir().join("catalog.db")).unwrap();
    assert!(run(&web, &["recover"], 0).contains("Videos in the trash: 1."));
    for service in [web, restored] {
        let store = Store::open(&service.data_dir().join("catalog.db"), Durability::Full).await.unwrap();
        let since = store.video(id).await.unwrap().unwrap().value.deleted_at.unwrap();
        assert!(Timestamp::now().duration_since(since).as_hours() < 1);
        assert!(store.video(gone.id).await.unwrap().is_none());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recovery_does_not_guess_the_newest_copy_after_a_wrong_clock() {
    let mut web = WebService::start(NO_ENCODING).await;
    make_a_copy(&mut web).await;
    web.process.terminate(READY_DEADLINE);
    let future = web.data_dir().join("catalog-copies/2200-01-01T00-00-00Z-daily.db");
    fs::copy(&files_named(&web, "-daily.db")[0], &future).unwrap();
    fs::remove_file(web.data_dir().join("catalog.db")).unwrap();
    assert!(run(&web, &["recover"], 1).contains("dated in the future"));
    fs::remove_file(future).unwrap();
    assert!(run(&web, &["recover"], 0).contains("is now its copy"));
}
