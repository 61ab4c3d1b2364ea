//! One person cannot keep the service busy for everybody.

use reqwest::{Method, StatusCode, multipart::Form};
use serde_json::json;
use triton_testkit::clips;

use crate::support::{
    callers::{Caller, People},
    test_app::TestApp,
};

async fn upload_status(caller: &Caller, clip: &std::path::Path) -> StatusCode {
    let form = Form::new().file("file", clip).await.unwrap();
    caller.request(Method::POST, "/api/v1/videos").multipart(form).send().await.unwrap().status()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn person_waits_while_many_minutes_are_queued() {
    let dir = tempfile::tempdir().unwrap();
    let clip = dir.path().join("clip.mp4");
    clips::generate(&clip, &["-f", "lavfi", "-i", "testsrc2=size=64x64:rate=1:duration=31"]);
    let web = TestApp::start(&["--transcode-slots", "0", "--queued-minutes-max", "1"]).await;
    let People { admin, owner, creator, .. } = People::of(&web).await;
    let first = owner.upload(&clip, "public").await;
    owner.upload(&clip, "public").await;
    assert_eq!(upload_status(&owner, &clip).await, 429, "62 seconds are queued");
    let tus = owner.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    assert_eq!(tus.header("upload-length", 10).send().await.unwrap().status(), 429);
    assert_eq!(upload_status(&creator, &clip).await, 202, "others can upload");
    for _ in 0..3 {
        assert_eq!(upload_status(&admin, &clip).await, 202, "administrators have no limit");
    }
    assert_eq!(owner.status(Method::DELETE, &format!("/api/v1/videos/{first}")).await, 204);
    assert_eq!(upload_status(&owner, &clip).await, 202, "a deleted video does not wait");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_pictures_of_one_person_do_not_keep_others_from_choosing_theirs() {
    let web = TestApp::start(&[]).await;
    let People { admin, owner, .. } = People::of(&web).await;
    let id = web.video().of(&owner).visibility("public").create().await;
    let path = format!("/api/v1/videos/{id}/poster");
    // Half of all requests that the service accepts at the same time.
    let mut slow = Vec::new();
    for _ in 0..8 {
        slow.push(owner.begin(&format!("PUT {path}"), &[("content-type", "image/png")], vec![0; 1_000]).await);
    }
    let frame = json!({"time_ms": 0});
    owner.send(Method::PUT, &path, frame.clone(), 503).await;
    admin.send(Method::PUT, &path, frame, 200).await;
    drop(slow);
}
