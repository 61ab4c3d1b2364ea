//! The top quality of a copied video has the frames of its original, and takes no space of its own.
#![allow(clippy::single_range_in_vec_init, reason = "lists of kept parts often have one entry")]

use std::path::{Path, PathBuf};

use jiff::Timestamp;
use reqwest::{Method, multipart::Form};
use serde_json::{Value, json};
use triton_api::rest::feature::Feature;
use triton_testkit::{Etcd, EtcdGateway, Site, StorageNode, clips, eventually};

use crate::{
    READY_DEADLINE,
    support::{
        backups::Backups,
        callers::Caller,
        fixture::{clicks, frame_numbers, make, numbered},
        test_app::TestApp,
    },
    system::edits::edited_video::{EditedVideo, numbered_clip},
};

pub(super) const FRAMES: u32 = 300;

/// Has two qualities, and keyframes that are ten seconds apart. The noise gives its frames a realistic size.
pub(crate) fn copied_clip(dir: &Path) -> PathBuf {
    let path = dir.join("copied.mp4");
    let video = "-vf noise=alls=9:allf=t -c:v libx264 -preset superfast -g 100 -sc_threshold 0 -b:v 200k";
    // Drones write their place between the frames.
    let note =
        "-bsf:v filter_units=remove_types=6,h264_metadata=sei_user_data=0123456789abcdef0123456789abcdef+altitude";
    let options = format!("{video} {note} -c:a aac -metadata location=+48.1372+011.5756/");
    make(&path, &[numbered("10", FRAMES, "320:240"), clicks(30.0)].concat(), &options);
    path
}

pub(super) async fn copied_video(web: &Site) -> EditedVideo {
    let dir = tempfile::tempdir().unwrap();
    let clip = copied_clip(dir.path());
    EditedVideo::upload(&Caller::anonymous(&web.origin), dir, &clip).await
}

/// The init segment and the segments of the top quality.
pub(super) async fn top_quality(video: &EditedVideo, caller: &Caller) -> Vec<u8> {
    let name = video.owner.json(&video.path("")).await["renditions"][0]["name"].clone();
    let (_, paths) = video.renditions().await.into_iter().find(|(one, _)| name == *one).unwrap();
    std::fs::read(video.save(caller, &paths).await).unwrap()
}

pub(super) async fn replace_file(video: &EditedVideo) {
    let form = Form::new().file("file", numbered_clip(&video.dir, "25", 50, "160:90")).await.unwrap();
    let request = video.owner.request(Method::PUT, &video.path("/file")).multipart(form);
    request.send().await.unwrap().error_for_status().unwrap();
    video.owner.ready(&video.id).await;
}

/// The bytes that the node stores for the segments of the top quality.
async fn stored_bytes(web: &Site, video: &EditedVideo) -> usize {
    let mut bytes = 0;
    for number in 1..=3 {
        let key = format!("v/{}/1/240p/seg-{number:05}.m4s", video.id).parse().unwrap();
        bytes += web.node().head(&key).await.unwrap().1;
    }
    bytes.try_into().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copy_is_stored_once_and_shows_nothing_but_the_frames() {
    let web = TestApp::start(&[]).await;
    let video = copied_video(&web).await;
    video.assert_shows(&[0..FRAMES]).await;
    let copy = top_quality(&video, &video.owner).await;
    assert!(stored_bytes(&web, &video).await * 10 < copy.len());
    let original = std::fs::read(video.dir.path().join("copied.mp4")).unwrap();
    for private in ["loci", "altitude", "Lavc"] {
        assert!(String::from_utf8_lossy(&original).contains(private), "{private}");
        assert!(!String::from_utf8_lossy(&copy).contains(private), "{private}");
    }
    let episode = format!("{}{}", web.origin, video.path("/podcast/episode.mp4"));
    assert_eq!(frame_numbers(&episode), (0..FRAMES).collect::<Vec<_>>());
    assert_eq!(clips::complaints(&format!("{}/media/{}/master.m3u8", web.origin, video.id)), "");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copied_segment_has_the_same_ranges_with_and_without_the_cache() {
    let mut web = TestApp::start(&[]).await;
    let video = copied_video(&web).await;
    let path = format!("/media/{}/1/240p/seg-00002.m4s", video.id);
    let whole = video.owner.get(&path).await.1;
    let mut tags = Vec::new();
    for has_cache in [true, false] {
        if !has_cache {
            web.restart_with("--cache-bytes=0").await;
        }
        let caller = Caller::anonymous(&web.origin);
        let get = async |range: String| caller.request(Method::GET, &path).header("range", range).send().await.unwrap();
        for part in [0..10, 500..50_000, 100_000..100_001, whole.len() - 7..whole.len()] {
            let answer = get(format!("bytes={}-{}", part.start, part.end - 1)).await;
            tags.push(answer.headers()["etag"].clone());
            assert!(answer.bytes().await.unwrap() == whole[part.clone()], "{part:?}");
        }
        assert!(get("bytes=-7".to_owned()).await.bytes().await.unwrap() == whole[whole.len() - 7..]);
        assert_eq!(get(format!("bytes={}-", whole.len())).await.status(), 416);
        assert!(caller.get(&path).await.1 == whole);
    }
    tags.dedup();
    assert_eq!(tags.len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copy_is_hidden_by_a_cut_and_a_new_file_and_returns_unchanged() {
    let web = TestApp::start(&[]).await;
    let video = copied_video(&web).await;
    let copy = top_quality(&video, &video.owner).await;
    let first_segment = format!("/media/{}/1/240p/seg-00001.m4s", video.id);
    video.cut(&[3000..15_000]).await;
    video.assert_shows(&[30..150]).await;
    assert_eq!(video.owner.get(&first_segment).await.0, 404);
    video.send(Method::DELETE, "/cuts", Value::Null, 200).await;
    replace_file(&video).await;
    assert_eq!(video.owner.get(&first_segment).await.0, 404);
    video.send(Method::POST, &format!("/former-files/{}/restore", video.id), Value::Null, 200).await;
    assert!(top_quality(&video, &video.owner).await == copy);
    web.client().delete_permanently(video.id.parse().unwrap()).await.unwrap();
    web.tidy_until(async || web.node().info().await.unwrap().blobs == 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backup_with_renditions_restores_the_same_copy() {
    let (old, new) = (TestApp::start(&[]).await, TestApp::start(&[]).await);
    let backups = Backups::in_directory();
    let video = copied_video(&old).await;
    backups.run(&old, "create --renditions", 0);
    assert!(!backups.run(&new, "restore", 0).contains("again"));
    let restored = top_quality(&video, &Caller::anonymous(&new.origin)).await;
    assert!(restored == top_quality(&video, &video.owner).await);
    assert!(stored_bytes(&new, &video).await * 10 < restored.len());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn beside_an_older_process_everything_is_encoded_and_stored() {
    let (etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let mut web = TestApp::start_on(&node.url, &etcd.url()).await;
    web.restart_with("--encode=when-watched").await;
    let id = "0199a000-0000-7000-8000-000000000000";
    let features = Feature::ALL.into_iter().filter(|feature| *feature != Feature::CheapUploads).map(Feature::name);
    let older = json!({"id": id, "slots": 1, "running": 0, "started_at": Timestamp::now(), "knows_accounts": true,
        "features": features.collect::<Vec<_>>()});
    EtcdGateway::new().put(&etcd.endpoints()[0], &format!("tritontube/processes/{id}"), &older.to_string()).await;
    eventually(READY_DEADLINE, async || web.text("/api/v1/admin/cluster").await.contains(id)).await;
    let video = copied_video(&web).await;
    assert_eq!(video.owner.json(&video.path("")).await["missing_qualities"], Value::Null);
    let key = format!("v/{}/1/240p/seg-00002.m4s", video.id).parse().unwrap();
    let served = video.owner.get(&format!("/media/{}/1/240p/seg-00002.m4s", video.id)).await.1;
    assert_eq!(web.node().head(&key).await.unwrap().1, served.len() as u64);
}
