//! A broadcast into a bucket whose server hangs for a while.

use std::time::Duration;

use serde_json::{Value, json};
use tokio::{fs::File, io::AsyncWriteExt as _};
use triton_testkit::rtmp_argument;

use super::s3_fixture::Fixture;
use crate::{
    READY_DEADLINE,
    support::{callers::Caller, fixture::run, room::Room},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn broadcast_that_ends_while_the_storage_hangs_loses_nothing() {
    let Some(fixture) = Fixture::start().await else { return };
    let web = fixture.web("s3://bucket/live", &[&rtmp_argument()]).await;
    let room = Room::of(&Caller::anonymous(&web.origin), json!({"title": "Play", "visibility": "public"})).await;
    let clip = std::fs::read(room.clip(10, "256:144", "")).unwrap();
    let (beginning, rest) = clip.split_at(clip.len() * 3 / 5);
    // Through a pipe, the rest of the clip waits until the storage hangs.
    let pipe = room.file("flv");
    run("mkfifo", &[pipe.to_str().unwrap()]);
    let mut sender = room.send("", &pipe, "").await;
    let mut input = File::create(&pipe).await.unwrap();
    input.write_all(beginning).await.unwrap();
    let path = room.next_video("").await;
    room.wait(&path, |video| video["playable"] == true).await;

    fixture.s3.process.suspend();
    input.write_all(rest).await.unwrap();
    input.flush().await.unwrap();
    drop(input);
    let is_slow_storage = |problem: &Value| problem["kind"] == "slow-storage";
    room.wait(&format!("{path}/live"), |status| status["problems"].as_array().unwrap().iter().any(is_slow_storage))
        .await;
    assert!(sender.wait(READY_DEADLINE).success(), "{}", sender.log());
    let ended = room.end(&path).await;
    assert!(ended["live"].is_object(), "its last slices are not stored yet");
    tokio::time::sleep(Duration::from_secs(3)).await;
    fixture.s3.process.resume();
    assert_eq!(room.frames(&room.ready(&path).await, "144p").await, (0..250).collect::<Vec<_>>());
}
