//! Tests how a service gets its speech model and finds `triton-speech`, with the real program and the model `tiny`.

mod downloads;
mod local_files;
mod mirror;
mod program_search;

use std::{path::PathBuf, time::Duration};

use triton_api::{
    VideoId,
    rest::{
        health::{Finding, Severity},
        transcription::{SpeechState, SpeechStatus, TranscriptionState},
    },
};
use triton_testkit::{Program, WebService, clips, eventually, fast_forward};

const DEADLINE: Duration = Duration::from_secs(180);

async fn service(model: &str, adapt: impl FnOnce(Program) -> Program) -> WebService {
    WebService::start_with(&["--speech-model", model], adapt).await
}

/// Uploads a video with an audio track, so that the service needs its model.
async fn upload(web: &WebService) -> VideoId {
    let dir = tempfile::tempdir().unwrap();
    web.upload(&clips::clip(dir.path(), "tone.mp4", 1, "160x90")).await.id
}

async fn status(web: &WebService) -> SpeechStatus {
    let [status] = web.client().health().await.unwrap().speech.try_into().unwrap();
    status
}

async fn await_state(web: &WebService, state: SpeechState) {
    fast_forward(&[web], eventually(DEADLINE, || async { status(web).await.state == state })).await;
}

/// Waits for a finding whose advice has these words. It must not raise an alarm.
async fn await_finding(web: &WebService, code: &str, words: &str) {
    let is_expected = |found: &Finding| found.code == code && found.advice.contains(words);
    let is_found = || async {
        let findings = web.client().health().await.unwrap().findings;
        let found = findings.into_iter().find(is_expected);
        found.inspect(|found| assert_eq!(found.severity, Severity::Advice)).is_some()
    };
    fast_forward(&[web], eventually(DEADLINE, is_found)).await;
}

/// Waits until the engine has listened to the video.
async fn await_transcription(web: &WebService, id: VideoId) {
    let transcription = || async { web.client().video(id).await.unwrap().transcription.unwrap() };
    fast_forward(&[web], eventually(DEADLINE, || async { !transcription().await.state.is_open() })).await;
    let ended = transcription().await;
    assert_ne!(ended.state, TranscriptionState::Failed, "{ended:?}");
}

/// The converted model, which must be the only file in its folder.
fn stored_model(web: &WebService) -> PathBuf {
    let files: Vec<_> = web.data_dir().join("models").read_dir().unwrap().map(|entry| entry.unwrap().path()).collect();
    let [model] = files.try_into().unwrap();
    model
}

#[tokio::test]
async fn only_processes_that_will_transcribe_announce_it() {
    for (model, slots, announces) in [("tiny", "1", true), ("off", "1", false), ("tiny", "0", false)] {
        let web = WebService::start(&["--speech-model", model, "--transcode-slots", slots]).await;
        assert_eq!(web.client().health().await.unwrap().speech.len(), usize::from(announces), "{model} {slots}");
    }
}
