//! `tritonctl video transcribe`.

use serde_json::{Value, json};
use triton_api::{ProblemType, VideoId, rest::video::VideoState};

use crate::{lists::video, run, scripted_server::Server};

const ID: &str = "AZqxJ2QkcYuS5T3mVb0aXw";

fn transcription(state: &str) -> Value {
    json!({"state": state, "progress": 0.5, "language": "de", "reason": null, "cause": null})
}

/// A ready video with sound and a new id, whose `field` has this value.
fn talk(field: &str, value: Value) -> Value {
    let mut talk = json!(video("Talk", VideoState::Ready));
    talk["id"] = json!(VideoId::generate());
    talk["renditions"][0]["name"] = json!("audio-0");
    talk[field] = value;
    talk
}

fn request(method: &str, video: &Value) -> String {
    format!("{method} /api/v1/videos/{}/transcription", video["id"].as_str().unwrap())
}

fn body(server: &Server, index: usize) -> Value {
    serde_json::from_slice(&server.seen()[index].body).unwrap()
}

#[tokio::test]
async fn one_transcription_is_started_shown_awaited_and_cancelled() {
    let server = Server::start().await;
    server.on(&format!("POST /api/v1/videos/{ID}/transcription"), 202, &transcription("queued"));
    server.on(&format!("DELETE /api/v1/videos/{ID}/transcription"), 204, &());
    for state in ["running", "running", "done", "failed"] {
        server.on(&format!("GET /api/v1/videos/{ID}"), 200, &talk("transcription", transcription(state)));
    }
    let started = run(&server.url, &["video", "transcribe", ID, "--language", "de"]).await;
    assert_eq!((started.code, started.stdout.as_str()), (0, "Transcript  queued, de\n"), "{}", started.stderr);
    assert_eq!(body(&server, 0), json!({"language": "de", "background": false}));
    let shown = run(&server.url, &["video", "show", ID]).await.stdout;
    assert!(shown.contains("Transcript   running 50"), "{shown}");

    let done = run(&server.url, &["--json", "video", "transcribe", ID, "--wait"]).await;
    assert_eq!((done.code, done.json()), (0, transcription("done")));
    assert_eq!(run(&server.url, &["video", "transcribe", ID, "--wait"]).await.code, 1, "the next one fails");

    assert_eq!(run(&server.url, &["video", "transcribe", ID, "--cancel"]).await.code, 0);
    assert!(server.changes().last().unwrap().starts_with("DELETE"));
    for wrong in [&[][..], &[ID, "--all"], &[ID, "--cancel", "--wait"]] {
        assert_eq!(run(&server.url, &[&["video", "transcribe"], wrong].concat()).await.code, 2, "{wrong:?}");
    }
}

#[tokio::test]
async fn all_takes_the_videos_without_captions_and_continues_after_a_refusal() {
    let server = Server::start().await;
    let [queued, running, done, silent, failed] =
        ["queued", "running", "done", "no-speech", "failed"].map(|state| talk("transcription", transcription(state)));
    let caption = json!({"language": "en", "label": null, "kind": "subtitles", "origin": "embedded", "url": "/en.vtt"});
    let (captioned, mute) = (talk("captions", json!([caption])), talk("renditions", json!([])));
    let (foreign, refused) = (talk("can_manage", json!(false)), talk("title", json!("Refused")));
    let part = json!({"language": "en", "label": null, "kind": "subtitles", "origin": "uploaded", "url": "/en.vtt", "automatic": true});
    let plain = talk("captions", json!([part]));
    let first = json!({"items": [refused, queued, running, done, silent, captioned, mute], "next_cursor": "more"});
    let second = json!({"items": [foreign, failed, plain]});
    for page in [&first, &second, &first, &second] {
        server.on("GET /api/v1/videos", 200, page);
    }
    server.on_problem(&request("POST", &refused), ProblemType::Conflict, "It has captions now.");
    for video in [&failed, &plain] {
        server.on(&request("POST", video), 202, &transcription("queued"));
    }
    let started = run(&server.url, &["video", "transcribe", "--all"]).await;
    assert_eq!((started.code, started.stdout.as_str()), (1, "Started 2 transcriptions, and skipped 6 videos.\n"));
    assert!(started.stderr.contains("(Refused): ") && started.stderr.contains("captions now"), "{}", started.stderr);
    assert_eq!(server.changes(), [&refused, &failed, &plain].map(|video| request("POST", video)));
    assert_eq!(body(&server, 1), json!({"background": true}));

    for video in [&queued, &running] {
        server.on(&request("DELETE", video), 204, &());
    }
    let cancelled = run(&server.url, &["--json", "video", "transcribe", "--all", "--cancel"]).await;
    assert_eq!(cancelled.json(), json!({"changed": [queued["id"], running["id"]], "skipped": 7, "refused": []}));
}

#[tokio::test]
async fn again_takes_only_automatic_captions_and_keeps_their_language() {
    let server = Server::start().await;
    let caption = |language: &str, automatic: bool| json!({"language": language, "label": null, "kind": "subtitles", "origin": "uploaded", "url": "/", "automatic": automatic});
    let automatic = talk("captions", json!([caption("en", false), caption("fr", true)]));
    let corrected = talk("captions", json!([caption("fr", false)]));
    let mut growing = talk("captions", json!([caption("de", true)]));
    growing["transcription"] = transcription("running");
    server.on(
        "GET /api/v1/videos",
        200,
        &json!({"items": [corrected, automatic, growing, talk("captions", json!([]))]}),
    );
    server.on(&request("POST", &automatic), 202, &transcription("queued"));
    let started = run(&server.url, &["video", "transcribe", "--all", "--again"]).await;
    assert_eq!((started.code, started.stdout.as_str()), (0, "Started 1 transcription, and skipped 3 videos.\n"));
    assert_eq!(body(&server, 1), json!({"language": "fr", "background": true}));
}
