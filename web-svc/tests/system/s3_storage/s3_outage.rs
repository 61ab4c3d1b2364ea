//! Two web services and a worker share a bucket, whose server stops for a while.

use std::{
    fs,
    time::{Duration, Instant},
};

use triton_api::{ProblemType, VideoId, rest::video::VideoState};
use triton_testkit::{Etcd, Program, Site, WebService, clips, eventually, fast_forward};

use super::s3_fixture::{Fixture, assert_original, expect, get, wait_for_verdict};
use crate::{
    MIB, READY_DEADLINE,
    support::{
        hls_viewer::Viewer,
        tus_client::{Tus, id_of},
    },
};

const STORAGE: &str = "s3://bucket/videos";

/// `TRITON_TEST_OUTAGE_SECONDS=60` gives the minute that `docs/reference/guarantees.md` promises.
fn outage() -> Duration {
    Duration::from_secs(std::env::var("TRITON_TEST_OUTAGE_SECONDS").map_or(10, |seconds| seconds.parse().unwrap()))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_plays_through_two_services_and_an_outage_loses_nothing() {
    let Some(mut fixture) = Fixture::start().await else { return };
    let etcd = Etcd::start(1).await;
    let url = etcd.url();
    let args = ["--storage", STORAGE, "--metadata", &url, "--transcode-slots", "0"];
    let adapt = |program: Program| fixture.with_keys(program);
    let (first, second) = tokio::join!(WebService::start_with(&args, adapt), WebService::start_with(&args, adapt));
    // The worker learns the address from the metadata.
    let worker = WebService::worker_with(&url, &[], adapt).await;

    let early = fixture.upload(&first, "early.mp4", 1000).await;
    second.ready(early.0, READY_DEADLINE).await;
    let paths = Viewer::new(&second.origin).paths(early.0).await;
    let segments = Viewer::new(&second.origin).watch(&paths).await.unwrap();
    bucket_is_private_and_has_no_nodes(&fixture, &first).await;

    // One upload has a part and a tail acknowledged. Another video is being transcoded.
    let resumed = clips::padded_clip(fixture.dir.path(), "resumed.mp4", 17 * MIB);
    let (bytes, tus, cut) = (fs::read(&resumed).unwrap(), Tus::new(&first), 9 * MIB as usize);
    let upload = tus.create(bytes.len(), &[]).await;
    assert_eq!(tus.patch(&upload, 0, &bytes[..cut]).await.offset(), cut as u64);
    let clip = clips::clip(fixture.dir.path(), "long.mp4", 20, "320x180");
    let encoded = (first.upload(&clip).await.id, clip);
    while first.client().video(encoded.0).await.unwrap().state == VideoState::Queued {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    worker.process.suspend();
    fixture.s3.process.kill();
    worker.process.resume();
    let stopped_at = Instant::now();

    // The outage has to last longer than the retries of a write.
    let sites: [&Site; 3] = [&first, &second, &worker];
    assert_eq!(fast_forward(&sites, tus.patch(&upload, cut as u64, &bytes[cut..cut + 1000])).await.status, 503);
    let form = reqwest::multipart::Part::bytes(fs::read(&early.1).unwrap()).file_name("refused.mp4");
    let refused = fast_forward(&sites, second.client().upload(None, None, form)).await.unwrap_err();
    assert_eq!(refused.problem_type(), Some(ProblemType::Unavailable), "{refused}");
    assert_eq!(get(&first, &paths[0]).await.status(), 503);
    assert_eq!(Viewer::new(&second.origin).watch(&paths).await.unwrap(), segments, "cached segments still play");
    wait_for_verdict(&first, "s3-away").await;
    assert_eq!(get(&first, "/readyz").await.status(), 503);
    tokio::time::sleep(outage().saturating_sub(stopped_at.elapsed())).await;
    assert_eq!(first.client().video(encoded.0).await.unwrap().state, VideoState::Processing);

    fixture.s3.process.restart();
    // The server answers before it can read its volumes.
    eventually(READY_DEADLINE, || async { get(&first, &paths[0]).await.status() == 200 }).await;
    wait_for_verdict(&second, "in-s3").await;
    let tus = Tus::new(&second);
    assert_eq!(tus.head(&upload).await.offset(), cut as u64);
    eventually(READY_DEADLINE, || async {
        let offset = tus.head(&upload).await.offset();
        let status = tus.patch(&upload, offset, &bytes[usize::try_from(offset).unwrap()..]).await.status;
        assert!([204, 503].contains(&status), "{status}");
        status == 204
    })
    .await;
    assert_eq!(Viewer::new(&first.origin).watch(&paths).await.unwrap(), segments);
    let resumed = (id_of(&upload).parse::<VideoId>().unwrap(), resumed);
    for original in [&early, &encoded, &resumed] {
        first.ready(original.0, READY_DEADLINE).await;
        assert_original(&first, original).await;
        assert_eq!(clips::complaints(&format!("{}/media/{}/master.m3u8", first.origin, original.0)), "");
    }
    assert!([&first, &second, &worker].iter().all(|web| !web.process.log().contains("testtest")));
}

async fn bucket_is_private_and_has_no_nodes(fixture: &Fixture, web: &WebService) {
    let key = fixture.keys("videos/blobs/").pop().unwrap();
    let endpoint = fixture.endpoint();
    assert_eq!(reqwest::get(format!("{endpoint}/bucket/videos/blobs/{key}")).await.unwrap().status(), 403);
    expect(fixture.tritonctl(web, "doctor"), 0, STORAGE);
    expect(fixture.tritonctl(web, "cluster status"), 0, STORAGE);
    expect(fixture.tritonctl(web, "rebalance plan"), 1, "has no storage nodes");
    assert!(web.client().nodes().await.unwrap().items.is_empty());
}
