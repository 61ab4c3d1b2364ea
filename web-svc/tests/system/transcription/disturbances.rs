//! A transcription gives the same captions if workers and engines die, and if it has to yield to an upload.

use std::{fs, process::Command};

use triton_api::{
    Page,
    rest::{
        job::{Job, JobState},
        transcription::{NewTranscription, TranscriptionCause, TranscriptionState},
        video::VideoState,
    },
};
use triton_testkit::{Etcd, EtcdOptions, StorageNode, WebService, eventually};

use super::{
    DEADLINE,
    speaking::{clip_with_sound, on_one_core, speech_args, spoken_clip, transcribed},
};

/// About 75 seconds, which is more than one piece.
const LECTURE: &str = "Welcome to our lesson about water. The sun warms the ocean every day. Some of the water rises into the \
    air. High above the ground the air is much colder. There the water forms small drops. Many drops together make a cloud. \
    The wind carries the clouds over the land. Near the mountains they have to climb. Then it begins to rain. In winter the \
    water falls as snow. The snow stays on the ground until spring. Small streams run down into the valley. They meet and \
    become a river. Farmers take water for their fields. Cities clean it for their people. Some of it sinks deep into the \
    earth. It can stay there for a thousand years. Trees pull it up with their roots. Their leaves give it back to the air. \
    A large forest makes its own weather. At last the river reaches the coast. It brings salt and sand with it. That is why \
    the beach is growing. Now the journey can start again. Please draw a picture of it at home. Next week we will visit the \
    museum. Do not forget your umbrella. We will meet in front of the school at nine. The bus leaves ten minutes later. \
    Bring something to eat and a pencil. A guide will show us an old water mill. You may ask her as many questions as you \
    like. We will be back in the afternoon. Thank you for listening.";

/// The id of the process in which a service transcribes a piece.
fn engine_of(service: &WebService) -> Option<String> {
    fs::read_dir("/proc").unwrap().find_map(|entry| {
        let dir = entry.ok()?.path();
        let is_child =
            fs::read_to_string(dir.join("status")).ok()?.contains(&format!("PPid:\t{}\n", service.process.pid()));
        let is_engine = fs::read_to_string(dir.join("cmdline")).ok()?.split('\0').nth(1) == Some("transcribe");
        (is_child && is_engine).then(|| dir.file_name().unwrap().to_str().unwrap().to_owned())
    })
}

fn signal(pid: &str, name: &str) -> bool {
    Command::new("sh").arg("-c").arg(format!("kill -{name} {pid}")).status().unwrap().success()
}

/// Waits until the service transcribes, and sends a signal to the engine.
async fn signal_engine(service: &WebService, name: &str) {
    eventually(DEADLINE, || async { engine_of(service).is_some_and(|pid| signal(&pid, name)) }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kills_and_uploads_lose_and_double_no_word() {
    let dir = tempfile::tempdir().unwrap();
    let (etcd, node) = (Etcd::start_with(EtcdOptions::default()).await, StorageNode::start(None).await);
    let web =
        WebService::start_on(std::slice::from_ref(&node.url), &["--metadata", &etcd.url(), "--transcode-slots", "0"])
            .await;
    let mut worker = WebService::worker_with(&etcd.url(), &speech_args(), on_one_core).await;
    let client = web.client();
    eventually(DEADLINE, || async { web.text("/api/v1/admin/health").await.contains(r#""speech":[{"#) }).await;
    let id = web.upload(&spoken_clip(dir.path(), LECTURE)).await.id;
    let (video, _) = transcribed(&web, id).await;
    let expected = web.text(&video.captions[0].url).await;
    for word in ["lesson", "mountains", "thousand", "forest", "picture", "museum", "pencil", "afternoon"] {
        assert_eq!(expected.matches(word).count(), 1, "{word} in {expected}");
    }
    client.delete_captions(id, &video.captions[0].language).await.unwrap();

    let again = NewTranscription { language: Some("en".to_owned()), background: false };
    client.transcribe(id, &again).await.unwrap();
    // The engine never ends by itself now, and it occupies the only slot.
    signal_engine(&worker, "STOP").await;
    let other = web.upload(&clip_with_sound(dir.path(), "anullsrc=d=30")).await.id;
    web.ready(other, DEADLINE).await;
    signal_engine(&worker, "KILL").await;
    let is_growing = || async { !client.video(id).await.unwrap().captions.is_empty() };
    eventually(DEADLINE, is_growing).await;
    signal_engine(&worker, "STOP").await;
    let stopped = engine_of(&worker).unwrap();
    worker.process.kill();
    signal(&stopped, "KILL");
    let transcription = client.video(id).await.unwrap().transcription.unwrap();
    assert!(transcription.state == TranscriptionState::Running && transcription.progress > 0.0, "{transcription:?}");

    let _successor = WebService::worker_with(&etcd.url(), &speech_args(), on_one_core).await;
    let (video, transcription) = transcribed(&web, id).await;
    assert_eq!(transcription.state, TranscriptionState::Done);
    assert_eq!(web.text(&video.captions[0].url).await, expected);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn piece_that_always_crashes_the_engine_is_left_out() {
    let dir = tempfile::tempdir().unwrap();
    let web = WebService::start_with(&speech_args(), on_one_core).await;
    let id = web.upload(&spoken_clip(dir.path(), LECTURE)).await.id;
    let jobs = async || serde_json::from_str::<Page<Job>>(&web.text("/api/v1/admin/jobs").await).unwrap().items;
    // The second piece runs while the first one waits for its next attempt.
    let first = async || jobs().await.into_iter().find(|job| job.subject == "speech, from 0:00");
    web.ready(id, DEADLINE).await;
    eventually(DEADLINE, || async {
        let Some(job) = first().await else { return true };
        if let Some(pid) = engine_of(&web).filter(|_| job.state == JobState::Running) {
            signal(&pid, "KILL");
        }
        false
    })
    .await;
    let (video, transcription) = transcribed(&web, id).await;
    assert_eq!(
        (transcription.state, transcription.cause),
        (TranscriptionState::Failed, Some(TranscriptionCause::Server))
    );
    let text = web.text(&video.captions[0].url).await;
    assert!(text.contains("afternoon") && !text.contains("lesson"), "{text}");
    assert_eq!(video.state, VideoState::Ready);
}
