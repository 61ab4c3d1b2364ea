//! Which videos get automatic captions, and what people can do with them.

use reqwest::{Client, Method};
use serde_json::{Value, json};
use triton_api::{
    VideoId,
    rest::{
        caption::CaptionOrigin,
        transcription::{TranscriptionCause, TranscriptionState},
    },
};
use triton_testkit::{WebService, clips, eventually};

use super::{
    DEADLINE,
    speaking::{SHORT_TEXT, clip_with_sound, on_one_core, speech_args, spoken_clip, transcribed},
};
use crate::support::backups::Backups;

const CORRECTED: &str = "WEBVTT\n\n00:00:00.000 --> 00:00:02.000\nCorrected by a person.\n";

async fn start(web: &WebService, id: VideoId, body: Value) -> (u16, String) {
    let url = format!("{}/api/v1/videos/{id}/transcription", web.origin);
    let answer = Client::new().post(url).json(&body).send().await.unwrap();
    (answer.status().as_u16(), answer.text().await.unwrap())
}

async fn change_captions(web: &WebService, id: VideoId, method: Method, etag: Option<&str>) -> u16 {
    let request = Client::new().request(method, format!("{}/api/v1/videos/{id}/captions/en", web.origin));
    let request = etag.into_iter().fold(request, |request, etag| request.header("if-match", etag));
    request.body(CORRECTED).send().await.unwrap().status().as_u16()
}

async fn speech_jobs(web: &WebService) -> usize {
    web.text("/api/v1/admin/jobs").await.matches(r#""kind":"speech""#).count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upload_gets_captions_that_a_correction_replaces_for_good() {
    let dir = tempfile::tempdir().unwrap();
    let web = WebService::start(&speech_args()).await;
    let uploaded = web.upload(&spoken_clip(dir.path(), SHORT_TEXT)).await;
    let id = uploaded.id;
    assert_eq!(uploaded.transcription.unwrap().state, TranscriptionState::Queued);
    let (video, transcription) = transcribed(&web, id).await;
    assert_eq!((transcription.state, transcription.language.unwrap().as_str()), (TranscriptionState::Done, "en"));
    let [caption] = video.captions.as_slice() else { panic!("{video:?}") };
    assert!(caption.automatic && caption.origin == CaptionOrigin::Uploaded && transcription.progress >= 1.0);
    assert_eq!(speech_jobs(&web).await, 0);
    eventually(DEADLINE, || async { web.text("/api/v1/search?q=ocean").await.contains(&id.to_string()) }).await;
    assert!(web.text(&format!("/media/{id}/master.m3u8")).await.contains("captions/en.m3u8"));
    let text = web.text(&format!("/media/{id}/captions/en.txt")).await;
    assert!(text.starts_with("Good morning") && !text.contains("-->"), "{text}");
    assert!(web.text(&format!("/media/{id}/captions/en.srt")).await.starts_with("1\n00:00:00,"));

    // Two people have opened the same version.
    let served = reqwest::get(format!("{}{}", web.origin, caption.url)).await.unwrap();
    assert_eq!(served.headers()["etag"], caption.etag);
    assert_eq!(change_captions(&web, id, Method::PUT, Some(&caption.etag)).await, 200);
    for method in [Method::PUT, Method::DELETE] {
        assert_eq!(change_captions(&web, id, method, Some(&caption.etag)).await, 412);
    }

    assert_eq!(start(&web, id, json!({"language": "en"})).await.0, 409);
    assert_eq!(start(&web, id, json!({})).await.0, 202);
    let (video, transcription) = transcribed(&web, id).await;
    assert_eq!(
        (transcription.state, transcription.cause),
        (TranscriptionState::Failed, Some(TranscriptionCause::CaptionsExist))
    );
    assert!(!video.captions[0].automatic);
    assert_eq!(web.text(&video.captions[0].url).await, CORRECTED);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_language_replaces_automatic_captions_and_a_backup_keeps_them() {
    let backups = Backups::in_directory();
    let web = WebService::start_with(&speech_args(), on_one_core).await;
    let id = web.upload(&spoken_clip(backups.dir.path(), SHORT_TEXT)).await.id;
    assert_eq!(start(&web, id, json!({"language": "de"})).await.0, 202);
    assert_eq!(transcribed(&web, id).await.0.captions[0].language.as_str(), "de");
    assert_eq!(start(&web, id, json!({"language": "en"})).await.0, 202);
    let (video, _) = transcribed(&web, id).await;
    assert_eq!(video.captions.iter().map(|caption| caption.language.as_str()).collect::<Vec<_>>(), ["en"]);

    backups.run(&web, "create --renditions", 0);
    let text = web.text(&video.captions[0].url).await;
    let restored = WebService::start(&[]).await;
    backups.run(&restored, "restore", 0);
    let copy = restored.client().video(id).await.unwrap();
    assert_eq!((&copy.captions, &copy.transcription), (&video.captions, &video.transcription));
    assert_eq!(restored.text(&copy.captions[0].url).await, text);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn waiting_transcription_can_be_ended_and_goes_on_after_a_restore() {
    let backups = Backups::in_directory();
    let empty = tempfile::tempdir().unwrap();
    let web = WebService::start(&["--speech-model", empty.path().to_str().unwrap()]).await;
    let clip = spoken_clip(backups.dir.path(), SHORT_TEXT);
    let mut ids = Vec::new();
    for _ in 0..3 {
        ids.push(web.ready(web.upload(&clip).await.id, DEADLINE).await.id);
    }
    assert_eq!(speech_jobs(&web).await, 3, "the videos are ready without a model");
    web.client().cancel_transcription(ids[0]).await.unwrap();
    assert_eq!(change_captions(&web, ids[1], Method::PUT, Some("*")).await, 412);
    assert_eq!(change_captions(&web, ids[1], Method::PUT, None).await, 201);
    for id in &ids[..2] {
        assert_eq!(web.client().video(*id).await.unwrap().transcription, None);
    }
    assert_eq!(speech_jobs(&web).await, 1);

    backups.run(&web, "create --renditions", 0);
    let without_speech = WebService::start(&["--speech-model", "off"]).await;
    backups.run(&without_speech, "restore", 0);
    for (web, is_off) in [(&web, false), (&without_speech, true)] {
        assert_eq!(web.client().video(ids[2]).await.unwrap().transcription.unwrap().speech_is_off, is_off);
    }
    let restored = WebService::start_with(&speech_args(), on_one_core).await;
    backups.run(&restored, "restore", 0);
    assert_eq!(transcribed(&restored, ids[2]).await.1.state, TranscriptionState::Done);
    assert_eq!(restored.client().video(ids[0]).await.unwrap().captions, []);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn videos_without_speech_get_no_words() {
    let dir = tempfile::tempdir().unwrap();
    let web = WebService::start_with(&speech_args(), on_one_core).await;
    for source in ["anullsrc=d=130", "sine=f=330:d=4"] {
        let (video, transcription) = transcribed(&web, web.upload(&clip_with_sound(dir.path(), source)).await.id).await;
        assert_eq!((transcription.state, video.captions), (TranscriptionState::NoSpeech, Vec::new()), "{source}");
    }
    let mute = dir.path().join("mute.mp4");
    clips::generate(&mute, &["-f", "lavfi", "-i", "color=s=160x90:d=1"]);
    let video = web.ready(web.upload(&mute).await.id, DEADLINE).await;
    assert_eq!(video.transcription, None);
    let (status, problem) = start(&web, video.id, json!({})).await;
    assert!(status == 409 && problem.contains("no sound"), "{problem}");
    let (status, problem) = start(&web, video.id, json!({"language": "tlh"})).await;
    assert!(status == 422 && problem.contains("de, el, en"), "{problem}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_is_queued_while_speech_is_off() {
    let dir = tempfile::tempdir().unwrap();
    let web = WebService::start(&["--speech-model", "off"]).await;
    let video = web.upload(&spoken_clip(dir.path(), SHORT_TEXT)).await;
    assert_eq!(video.transcription, None);
    let (status, problem) = start(&web, video.id, json!({})).await;
    assert!(status == 409 && problem.contains("--speech-model"), "{problem}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn speech_is_found_in_a_second_track_with_an_inverted_channel() {
    let dir = tempfile::tempdir().unwrap();
    let (speech, file) = (spoken_clip(dir.path(), SHORT_TEXT), dir.path().join("recorder.mkv"));
    let tracks =
        "[0:a]volume=0[silent];[0:a]pan=stereo|c0=c0|c1=-1*c0[speech] -map 0:v -map [silent] -map [speech] -c:a flac";
    let input = ["-i", speech.to_str().unwrap(), "-filter_complex"];
    clips::generate(&file, &input.into_iter().chain(tracks.split(' ')).collect::<Vec<_>>());
    let web = WebService::start_with(&speech_args(), on_one_core).await;
    let (video, transcription) = transcribed(&web, web.upload(&file).await.id).await;
    assert_eq!(transcription.state, TranscriptionState::Done);
    assert!(web.text(&video.captions[0].url).await.contains("ocean"));
}
