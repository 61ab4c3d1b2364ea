//! The timeline of a video, and the trace id that it names. `checkers/test_traces.py` has the tests with several processes.

use reqwest::Method;
use serde_json::Value;
use triton_records::RecordKey;

use crate::{
    NO_ENCODING,
    support::{
        callers::Caller,
        sized_clip::clip,
        test_app::{TestApp, service_log},
        tus_client::{Tus, id_of, metadata},
    },
};

const TRACE: &str = "0123456789abcdef0123456789abcdef";

/// Only the first request names the trace.
async fn upload(web: &TestApp, details: &[(&str, &str)]) -> String {
    let tus = Tus::new(web);
    let file = clip(900_000);
    let traceparent = format!("00-{TRACE}-0123456789abcdef-01");
    let path = tus.create(file.len(), &[("traceparent", &traceparent), ("upload-metadata", &metadata(details))]).await;
    assert_eq!(tus.patch(&path, 0, &file).await.status, 204);
    id_of(&path).to_owned()
}

#[tokio::test]
async fn replacement_continues_the_trace_and_the_timeline_of_its_upload() {
    let web = TestApp::start(&["--machine", "attic"]).await;
    let admin = Caller::anonymous(&web.origin);
    let id = web.video().create().await;
    upload(&web, &[("replaces", &id)]).await;
    admin.ready(&id).await;

    let timeline = admin.json(&format!("/api/v1/admin/videos/{id}/timeline")).await;
    assert_eq!(timeline["trace_id"], TRACE);
    let steps = timeline["steps"].as_array().unwrap();
    for kind in ["upload", "plan", "chunk", "finalize"] {
        assert!(steps.iter().any(|step| step["kind"] == kind && step["machine"] == "attic"), "{kind}: {timeline}");
    }
    for message in ["stored a part of an original", "queued a video", "job ended"] {
        assert!(service_log().lines().any(|line| line.contains(message) && line.contains(TRACE)), "{message}");
    }
}

#[tokio::test]
async fn timeline_is_deleted_with_its_video() {
    let web = TestApp::start(NO_ENCODING).await;
    let id = upload(&web, &[("title", "Concert")]).await;
    let key = RecordKey::timeline(id.parse().unwrap());
    let exists = async || web.running().store().get::<Value>(&key).await.unwrap().is_some();
    assert!(exists().await);
    Caller::anonymous(&web.origin).status(Method::DELETE, &format!("/api/v1/videos/{id}?now=true")).await;
    assert!(!exists().await);
}
