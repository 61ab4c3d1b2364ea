//! Videos of earlier releases get the time of their recording.

use reqwest::Method;
use serde_json::json;
use triton_records::RecordKey;
use triton_testkit::{clips, eventually};

use crate::{
    READY_DEADLINE,
    support::{callers::Caller, test_app::TestApp},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn existing_video_gets_the_time_in_its_file() {
    let (mut web, dir) = (TestApp::start(&[]).await, tempfile::tempdir().unwrap());
    let file = dir.path().join("picnic.mp4");
    clips::generate(&file, &["-f", "lavfi", "-i", "color=s=64x36:d=0.2", "-metadata", "date=20190712"]);
    let caller = Caller::anonymous(&web.origin);
    let id = caller.upload(&file, "public").await;
    assert_eq!(caller.ready(&id).await["recorded_at"], "2019-07-12T12:00:00Z");
    caller.send(Method::PATCH, &format!("/api/v1/videos/{id}"), json!({"recorded_at": null}), 200).await;
    web.put_record(RecordKey::recording_times(), json!({"v": 1, "before": "2200-01-01T00:00:00Z", "next": ""})).await;
    web.restart().await;
    let caller = Caller::anonymous(&web.origin);
    eventually(READY_DEADLINE, async || caller.ready(&id).await["recorded_at"] == "2019-07-12T12:00:00Z").await;
}
