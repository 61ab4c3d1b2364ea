//! After the metadata has gone back in time, only administrators get in until one of them opens the site.

use std::{fs, path::Path};

use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use triton_testkit::{Etcd, Site, StorageNode, WebService, clips, eventually};

use super::lost_catalog::{make_a_copy, run};
use crate::{
    READY_DEADLINE, SETTLE_DEADLINE,
    support::{
        backups::Backups,
        callers::{Caller, People},
        test_app::TestApp,
    },
};

const OPENING: &str = "/api/v1/admin/opening";

fn copy_catalog(from: &Path, to: &Path) {
    for name in ["catalog.db", "catalog.db-wal", "catalog.db-shm"] {
        fs::remove_file(to.join(name)).ok();
        if from.join(name).exists() {
            fs::copy(from.join(name), to.join(name)).unwrap();
        }
    }
}

async fn save_catalog(web: &mut TestApp) -> TempDir {
    let saved = tempfile::tempdir().unwrap();
    web.stop().await;
    copy_catalog(&web.data_dir(), saved.path());
    web.restart().await;
    saved
}

async fn put_back(web: &mut TestApp, saved: &TempDir) {
    web.stop().await;
    copy_catalog(saved.path(), &web.data_dir());
    web.restart().await;
}

/// A caller with a new token that has all scopes, and the token's path.
async fn with_token(admin: &Caller) -> (Caller, String) {
    let new = json!({"name": "script", "scopes": ["read", "upload", "manage", "admin"]});
    let token = admin.send(Method::POST, "/api/v1/tokens", new, 201).await;
    let id = token["token"]["id"].as_str().or(token["id"].as_str()).unwrap();
    let bearer = format!("Bearer {}", token["secret"].as_str().unwrap());
    (admin.with("token", "authorization", bearer), format!("/api/v1/tokens/{id}"))
}

async fn is_refused(caller: &Caller, path: &str) -> bool {
    let Ok(answer) = caller.request(Method::GET, path).send().await else { return false };
    answer.status() == 503 && answer.json::<Value>().await.is_ok_and(|problem| problem["code"] == "site-closed")
}

async fn upload(web: &Site, owner: &Caller) -> String {
    let dir = tempfile::tempdir().unwrap();
    let id = owner.at(&web.origin).upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90"), "public").await;
    owner.ready(&id).await;
    id
}

async fn make_private(owner: &Caller, id: &str) {
    owner.send(Method::PATCH, &format!("/api/v1/videos/{id}"), json!({"visibility": "private"}), 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn older_catalog_keeps_everybody_but_administrators_out_until_one_opens_the_site() {
    let mut web = TestApp::start(&[]).await;
    let people = People::of(&web).await;
    let id = web.video().of(&people.owner).create().await;
    let (video, poster) = (format!("/api/v1/videos/{id}"), format!("/media/{id}/poster.jpg"));
    let segment = format!("/media/{id}/1/audio-0/seg-00001.m4s");
    let saved = save_catalog(&mut web).await;
    make_private(&people.owner, &id).await;
    put_back(&mut web, &saved).await;

    let admin = people.anonymous.sign_in("admin").await;
    let answer = admin.request(Method::GET, &segment).send().await.unwrap();
    assert_eq!(
        (answer.status().as_u16(), answer.headers()["cache-control"].to_str().unwrap()),
        (200, "private, no-store")
    );
    let owner = people.anonymous.sign_in("owner").await;
    for caller in [&people.anonymous, &owner, &people.admin] {
        for path in [&video, &poster, &segment, &format!("/v/{id}"), "/api/v1/videos", "/sitemap.xml", "/feed.xml"] {
            assert!(is_refused(caller, path).await, "{} gets {path}", caller.name);
        }
        assert_eq!(caller.json("/api/v1/search?q=clip").await["items"], json!([]));
    }
    let page = people.anonymous.request(Method::GET, "/").header("accept", "text/html").send().await.unwrap();
    assert!(page.text().await.unwrap().contains("This site is closed for now"));
    assert_eq!(people.anonymous.get("/login").await.0, 200);
    assert_eq!(owner.status(Method::POST, OPENING).await, 403);

    let finding = &admin.json("/api/v1/admin/health").await["summary"];
    assert_eq!(finding["code"], "site-closed");
    let [from, until] =
        ["at", "until"].map(|end| finding["values"][end].as_str().unwrap().parse::<jiff::Timestamp>().unwrap());
    assert!(from < until, "{finding}");
    web.restart().await;
    assert!(is_refused(&people.anonymous, &video).await, "a restart opens nothing");
    admin.open_site().await;
    web.restart().await;
    assert_eq!(people.anonymous.get(&segment).await.0, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tokens_of_administrators_count_only_if_none_was_revoked_in_the_gap() {
    let mut web = TestApp::start(&[]).await;
    let people = People::of(&web).await;
    let (token, path) = with_token(&people.admin).await;
    let saved = save_catalog(&mut web).await;
    people.owner.add_collection(json!({"title": "Later"})).await;
    put_back(&mut web, &saved).await;
    token.open_site().await;

    let saved = save_catalog(&mut web).await;
    token.send(Method::DELETE, &path, Value::Null, 204).await;
    put_back(&mut web, &saved).await;
    assert!(is_refused(&token, "/api/v1/videos").await);
    token.send(Method::POST, OPENING, Value::Null, 503).await;
    token.send(Method::PATCH, "/api/v1/site", json!({"default_visibility": "public"}), 503).await;
    let (new_token, _) = with_token(&people.anonymous.sign_in("admin").await).await;
    new_token.open_site().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn crashes_and_a_clock_that_jumps_close_nothing() {
    let mut web = WebService::start(&[]).await;
    let people = People::of(&web).await;
    for hours in [0, 24 * 400, 1] {
        // The restart sets the clock back.
        web.pass(std::time::Duration::from_hours(hours)).await;
        people.anonymous.sign_in("owner").await.add_collection(json!({"title": "Biology"})).await;
        if hours == 0 {
            web.process.kill();
        } else {
            web.process.terminate(READY_DEADLINE);
        }
        web.restart().await;
        assert_eq!(people.anonymous.get("/api/v1/videos").await.0, 200);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recovery_from_a_copy_leaves_the_site_closed() {
    let mut web = WebService::start(&[]).await;
    let people = People::of(&web).await;
    let id = upload(&web, &people.owner).await;
    make_a_copy(&mut web).await;
    make_private(&people.owner, &id).await;
    web.process.kill();
    copy_catalog(tempfile::tempdir().unwrap().path(), &web.data_dir());
    assert!(run(&web, &["recover"], 0).contains("tritonctl site open"));
    web.restart().await;
    assert!(is_refused(&people.anonymous, &format!("/api/v1/videos/{id}")).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_backup_is_closed_even_for_the_tokens_of_administrators() {
    let (backups, web) = (Backups::in_directory(), WebService::start(&[]).await);
    let people = People::of(&web).await;
    let id = upload(&web, &people.owner).await;
    let (token, _) = with_token(&people.admin).await;
    let secret =
        token.request(Method::GET, "/").build().unwrap().headers()["authorization"].to_str().unwrap()[7..].to_owned();
    let backups = Backups { variables: vec![("TRITON_TOKEN", secret)], ..backups };
    backups.run(&web, "create", 0);

    let (backups, new) = (Backups { variables: Vec::new(), ..backups }, WebService::start(&[]).await);
    assert!(backups.run(&new, "restore", 0).contains("tritonctl site open"));
    let (anybody, video) = (people.anonymous.at(&new.origin), format!("/api/v1/videos/{id}"));
    assert!(is_refused(&anybody, &video).await && is_refused(&token.at(&new.origin), &video).await);
    anybody.sign_in("admin").await.open_site().await;
    assert_eq!(anybody.get(&video).await.0, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_closes_the_site_when_etcd_is_restored_under_it() {
    let (mut etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let web = WebService::start_on(std::slice::from_ref(&node.url), &["--metadata", &etcd.url()]).await;
    let people = People::of(&web).await;
    let id = upload(&web, &people.owner).await;
    etcd.save_snapshot();
    make_private(&people.owner, &id).await;
    let changed_at = jiff::Timestamp::now();
    let has_watermark =
        async || node.client().info().await.unwrap().watermark.is_some_and(|one| one.changed_at >= changed_at);
    people.owner.add_collection(json!({"title": "Later"})).await;
    eventually(SETTLE_DEADLINE, has_watermark).await;

    etcd.restore_snapshot().await;
    let (anybody, video) = (&people.anonymous, format!("/api/v1/videos/{id}"));
    eventually(READY_DEADLINE, async || {
        let status =
            async |path: &str| anybody.request(Method::GET, path).send().await.ok().map(|one| one.status().as_u16());
        assert_ne!(status(&video).await, Some(200));
        is_refused(anybody, &video).await && status("/trafficz").await == Some(200)
    })
    .await;
    assert_eq!(anybody.sign_in("admin").await.json("/api/v1/admin/health").await["summary"]["code"], "site-closed");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn import_of_an_outdated_export_closes_the_site() {
    let nodes = [StorageNode::start(None).await, StorageNode::start(None).await];
    let mut old = WebService::start_on(std::slice::from_ref(&nodes[0].url), &[]).await;
    let operator = Caller::anonymous(&old.origin);
    let id = upload(&old, &operator).await;
    let export = old.text("/api/v1/admin/metadata").await;
    old.pass(std::time::Duration::from_mins(1)).await;
    make_private(&operator, &id).await;
    old.process.terminate(READY_DEADLINE);

    let mut new = WebService::start_on(std::slice::from_ref(&nodes[1].url), &[]).await;
    let operator = operator.at(&new.origin);
    operator
        .request(Method::POST, "/api/v1/admin/metadata")
        .body(export)
        .send()
        .await
        .unwrap()
        .error_for_status()
        .unwrap();
    eventually(READY_DEADLINE, async || new.process.log().contains("so the site is closed")).await;
    let visitor = operator.with("visitor", "x-forwarded-for", "192.0.2.1".to_owned());
    eventually(READY_DEADLINE, async || is_refused(&visitor, &format!("/api/v1/videos/{id}")).await).await;

    // The former installation lacks all changes of the new one.
    let history = nodes[1].client().info().await.unwrap().watermark.unwrap().history;
    eventually(SETTLE_DEADLINE, async || nodes[0].client().info().await.unwrap().watermark.unwrap().history == history)
        .await;
    new.process.kill();
    old.restart().await;
    assert_eq!(visitor.at(&old.origin).get("/api/v1/videos").await.0, 503);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn older_catalog_shows_nothing_while_its_nodes_are_away_and_recovers_with_a_majority() {
    let mut nodes = futures_util::future::join_all((0..3).map(|_| StorageNode::start(None))).await;
    let mut web = WebService::start_on(&nodes.iter().map(|node| node.url.clone()).collect::<Vec<_>>(), &[]).await;
    let (people, saved) = (People::of(&web).await, tempfile::tempdir().unwrap());
    let id = upload(&web, &people.owner).await;
    web.process.terminate(READY_DEADLINE);
    copy_catalog(&web.data_dir(), saved.path());
    web.restart().await;
    make_private(&people.owner, &id).await;
    web.process.terminate(READY_DEADLINE);
    copy_catalog(saved.path(), &web.data_dir());
    for node in &mut nodes {
        node.process.kill();
    }

    web.process.restart();
    web.process.wait_ready(&format!("{}/healthz", web.origin), READY_DEADLINE).await;
    let video = format!("/api/v1/videos/{id}");
    for caller in [&people.anonymous, &people.admin] {
        assert_eq!(caller.get(&video).await.0, 503, "{}", caller.name);
    }
    assert_eq!(people.admin.json("/api/v1/admin/health").await["machines"].as_array().map(Vec::is_empty), Some(false));
    nodes[0].restart().await;
    eventually(READY_DEADLINE, async || web.process.log().contains("cannot recover the metadata. Until then")).await;
    nodes[1].restart().await;
    eventually(READY_DEADLINE, async || is_refused(&people.anonymous, &video).await).await;
}
