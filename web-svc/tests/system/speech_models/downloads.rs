//! Downloads of a published model from mirrors that fail.

use triton_api::rest::transcription::{SpeechState, TranscriptionState};
use triton_testkit::{WebService, eventually, free_port};

use super::{
    DEADLINE, await_finding, await_state, await_transcription,
    mirror::{Behaviour, Mirror, PART_BYTES},
    service, status, stored_model, upload,
};

/// A killed service that has downloaded more than a third of the model.
async fn killed_during_download(mirror: &Mirror) -> WebService {
    mirror.switch(Behaviour::Slows);
    let mut web = mirror.service().await;
    upload(&web).await;
    eventually(DEADLINE, || async { status(&web).await.progress > 0.35 }).await;
    assert_eq!(status(&web).await.state, SpeechState::Downloading);
    web.process.kill();
    web
}

#[tokio::test]
async fn failed_downloads_are_reported_and_repeated_while_the_video_plays() {
    let mirror = Mirror::start(Behaviour::Unavailable).await;
    let mut web = mirror.service().await;
    let id = upload(&web).await;
    await_finding(&web, "speech-model-failed", "503 Service Unavailable").await;
    mirror.switch(Behaviour::Corrupts);
    await_finding(&web, "speech-model-failed", "model.safetensors from 127.0.0.1 differs").await;
    let video = web.ready(id, DEADLINE).await;
    assert_eq!(video.transcription.unwrap().state, TranscriptionState::Queued);

    mirror.switch(Behaviour::Works);
    await_transcription(&web, id).await;
    let findings = web.client().health().await.unwrap().findings;
    assert!(!findings.iter().any(|found| found.code.starts_with("speech")), "{findings:?}");
    assert!(stored_model(&web).is_file(), "the download is still there");

    mirror.switch(Behaviour::Unavailable);
    web.restart().await;
    await_state(&web, SpeechState::Ready).await;
    assert_eq!(mirror.requests(), []);
}

#[tokio::test]
async fn download_continues_after_a_restart_a_sign_in_page_and_broken_connections() {
    let mirror = Mirror::start(Behaviour::Works).await;
    let mut web = killed_during_download(&mirror).await;
    mirror.switch(Behaviour::ShowsPage);
    web.restart().await;
    await_finding(&web, "speech-model-failed", "differs").await;

    mirror.switch(Behaviour::Breaks);
    await_state(&web, SpeechState::Ready).await;
    let offsets: Vec<_> = mirror.requests().into_iter().map(|(_, offset)| offset).collect();
    assert!(offsets.len() >= 2 && offsets[0] > PART_BYTES / 2 && offsets.is_sorted_by(|a, b| a < b), "{offsets:?}");
}

#[tokio::test]
async fn mirror_without_ranges_sends_the_file_once_more() {
    let mirror = Mirror::start(Behaviour::Works).await;
    let mut web = killed_during_download(&mirror).await;
    mirror.switch(Behaviour::IgnoresRanges);
    web.restart().await;
    await_state(&web, SpeechState::Ready).await;
    assert_eq!(mirror.requests().len(), 1, "{:?}", mirror.requests());
}

#[tokio::test]
async fn nothing_is_downloaded_unless_a_video_waits_for_it() {
    // The wrong address shows each attempt as a failure.
    let web = service("tiny", |program| program.env("HF_ENDPOINT", "mirror")).await;
    let id = upload(&web).await;
    await_finding(&web, "speech-model-failed", "HF_ENDPOINT is not an address").await;
    web.client().cancel_transcription(id).await.unwrap();
    await_state(&web, SpeechState::Idle).await;
}

#[tokio::test]
async fn failure_after_a_redirect_names_the_host_that_failed() {
    let mirror = Mirror::start(Behaviour::RedirectsTo(free_port())).await;
    let web = mirror.service().await;
    upload(&web).await;
    await_finding(&web, "speech-model-failed", "from localhost: error sending request").await;
    mirror.switch(Behaviour::RedirectsTo(mirror.port()));
    await_finding(&web, "speech-model-failed", "from localhost: the answer").await;
}
