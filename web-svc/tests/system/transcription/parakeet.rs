//! The real Parakeet. Only `make test-release` runs these tests, because they need its program and a download of 2.8 GB.

use std::{path::Path, process::Command};

use serde_json::json;
use triton_api::rest::transcription::TranscriptionState;
use triton_testkit::{Program, WebService, clips, rtmp_argument};

use super::{
    live_captions::{lecture, segment_with},
    speaking::{clip_with_sound, spoken_clip, transcribed},
};
use crate::support::{callers::People, room::Room};

/// It has no end for ten seconds, so a cut between two windows or pieces lies inside it.
const SENTENCE: &str = "most rivers begin as rain or melting snow and the water gathers in small streams that join to form \
    larger ones which carry sand and stones down to the open sea where";
const GREETING: &str =
    "Good morning and welcome to our guests. The rest of this lesson is in another language. I hope that you enjoy it.";
/// "Today we will talk about the weather and the seasons. It is very hot in summer, and it snows in winter."
const CATALAN: &str =
    "Avui parlarem del temps i de les estacions de l'any. A l'estiu fa molta calor, i a l'hivern neva. ";

async fn service(further: &[&str]) -> WebService {
    Program::ours("triton-parakeet", "/dev/null");
    let model = Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name(".run/parakeet");
    assert!(model.join("whisper").is_dir(), "run `scripts/install.sh parakeet`");
    WebService::start(&[&["--speech-model", model.to_str().unwrap(), "--transcode-slots", "1"], further].concat()).await
}

async fn transcript(web: &WebService, clip: &Path) -> String {
    let (video, transcription) = transcribed(web, web.upload(clip).await.id).await;
    assert_eq!(transcription.state, TranscriptionState::Done, "{transcription:?}");
    web.text(&format!("/media/{}/captions/{}.txt", video.id, video.captions[0].language)).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn uploads_get_their_words_once_and_other_languages_go_to_whisper() {
    let dir = tempfile::tempdir().unwrap();
    let web = service(&[]).await;
    let text = transcript(&web, &spoken_clip(dir.path(), &[SENTENCE; 8].join(" "))).await.to_lowercase();
    // A cut lies at any word, but the model itself ends sentences only between the clauses.
    for pair in ["rivers begin", "melting snow", "small streams", "to form larger ones", "carry sand", "the open sea"] {
        assert_eq!(text.split_whitespace().collect::<Vec<_>>().join(" ").matches(pair).count(), 8, "{pair} in {text}");
    }

    let (_, tone) = transcribed(&web, web.upload(&clip_with_sound(dir.path(), "sine=f=330:d=4")).await.id).await;
    assert_eq!(tone.state, TranscriptionState::NoSpeech);

    let [script, catalan, both] = ["catalan.txt", "catalan.wav", "both.flac"].map(|name| dir.path().join(name));
    std::fs::write(&script, CATALAN.repeat(2)).unwrap();
    let mut voice = Command::new("text2wave");
    assert!(
        voice.args(["-eval", "(voice_upc_ca_ona_hts)", "-o"]).args([&catalan, &script]).status().unwrap().success()
    );
    let greeting = format!("flite=voice=slt:text='{GREETING}',apad=whole_dur=10");
    let join = ["-filter_complex", "[1]aresample=16000[second];[0][second]concat=v=0:a=1"];
    clips::generate(&both, &[&["-f", "lavfi", "-i", &greeting, "-i", catalan.to_str().unwrap()], &join[..]].concat());
    let text = transcript(&web, &both).await;
    assert!(text.contains("welcome") && text.contains("les estacions de l'any"), "{text}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn broadcast_gets_captions() {
    let web = service(&[&rtmp_argument()]).await;
    let room = Room::of(&People::of(&web).await.owner, json!({"title": "Tides", "live_captions": true})).await;
    let _sender = room.send("-re -stream_loop -1", &lecture(&room), "").await;
    let video = room.wait(&room.next_video("").await, |video| video["playable"] == true).await;
    assert!(room.text(&segment_with(&room, &video, "ocean").await).await.contains(" --> "));
}
