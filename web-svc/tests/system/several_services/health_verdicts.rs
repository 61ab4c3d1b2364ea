//! Tests the verdicts, the names of machines and the retry of all failed videos with real services.

use std::{fs, os::unix::fs::PermissionsExt as _};

use serde_json::{Value, json};
use triton_api::{
    NodeId,
    rest::{
        health::{Severity, route},
        video::VideoState,
    },
};
use triton_testkit::{WebService, Work, clips, eventually};

use super::installation::Installation;
use crate::{READY_DEADLINE, SETTLE_DEADLINE};

fn http() -> reqwest::Client {
    reqwest::Client::builder().no_proxy().build().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_web_service_knows_the_names_the_history_and_an_outage_of_etcd() {
    let mut installation = Installation::start(1, &[]).await;
    let (leader, follower) = installation.leader().await;
    let (web, other) = (&installation.webs[leader], installation.webs[follower].client());
    web.ready(web.upload(&installation.clip(1)).await.id, READY_DEADLINE).await;

    let rename = async |id: NodeId, name: &str| {
        let url = format!("{}{}", web.origin, route::MACHINE_NAME.replace("{node_id}", &id.to_string()));
        http().put(url).json(&json!({"name": name})).send().await.unwrap().status().as_u16()
    };
    let id = installation.nodes[2].id;
    assert_eq!([rename(id, "a\nb").await, rename(id, &"x".repeat(65)).await], [422, 422]);
    assert_eq!([rename(NodeId::generate(), "attic").await, rename(id, " attic ").await], [404, 204]);
    web.round(Work::Health).await;
    eventually(SETTLE_DEADLINE, || async {
        let health = other.health().await.unwrap();
        health.machines[0].switch_off.code == "videos-stop"
            && health.machines[0].name == "attic"
            && health.space.history.len() == 1
            && health.summary.code == "one-copy"
    })
    .await;
    let health = other.health().await.unwrap();
    let [machine] = &health.machines[..] else { panic!("all nodes share one machine: {health:?}") };
    assert_eq!(machine.nodes.len(), 3);
    assert!(machine.runs_website && health.space.history[0].used_bytes > 0, "{health:?}");
    let metrics = web.text("/metrics").await;
    assert!(metrics.lines().any(|line| line == "triton_last_backup_timestamp_seconds 0"), "{metrics}");
    assert_eq!(rename(installation.nodes[0].id, "").await, 204);
    assert_ne!(web.client().health().await.unwrap().machines[0].name, "attic");

    installation.etcd.stop_all();
    eventually(SETTLE_DEADLINE, || async {
        let summary = other.health().await.unwrap().summary;
        summary.code == "changes-blocked" && summary.severity == Severity::Critical
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_request_processes_all_failed_videos_again() {
    let dir = tempfile::tempdir().unwrap();
    let (broken, ffmpeg, path) = (dir.path().join("broken"), dir.path().join("ffmpeg"), std::env::var("PATH").unwrap());
    let refuse = format!("[ ! -e '{}' ] || {{ echo 'Invalid data found' >&2; exit 1; }}", broken.display());
    fs::write(
        &ffmpeg,
        format!("#!/bin/sh\ncase \"$*\" in *-crf*) {refuse};; esac\nPATH='{path}' exec ffmpeg \"$@\"\n"),
    )
    .unwrap();
    fs::set_permissions(&ffmpeg, fs::Permissions::from_mode(0o755)).unwrap();
    let path = format!("{}:{path}", dir.path().display());
    let web = WebService::start_with(&["--sandbox", "off"], |program| program.env("PATH", path)).await;
    fs::write(&broken, "").unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "320x180");
    let ids = [web.upload(&clip).await.id, web.upload(&clip).await.id];
    let client = web.client();
    eventually(READY_DEADLINE, || async { client.health().await.unwrap().queue.failed == 2 }).await;
    let listed = client.health().await.unwrap().queue.videos;
    assert!(listed.len() == 2 && listed.iter().all(|video| video.title == "clip"), "{listed:?}");

    fs::remove_file(&broken).unwrap();
    let answer = http().post(format!("{}{}", web.origin, route::RETRY_FAILED)).send().await.unwrap();
    assert_eq!((answer.status().as_u16(), answer.json::<Value>().await.unwrap()), (202, json!({"videos": 2})));
    for id in ids {
        eventually(READY_DEADLINE, || async { client.video(id).await.unwrap().state == VideoState::Ready }).await;
    }
    assert!(client.health().await.unwrap().queue.videos.is_empty());
}
