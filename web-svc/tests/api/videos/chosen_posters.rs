//! Posters: automatic ones, uploaded pictures and frames of the video.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

use reqwest::StatusCode;
use serde_json::{Value, json};
use triton_api::{
    BlobHash, Generation, VideoId,
    rest::video::{POSTER_BYTES_MAX, PosterTime, Video},
};
use triton_records::VideoRecord;
use triton_testkit::{Site, clips, eventually};

use crate::{
    NO_ENCODING, READY_DEADLINE, SETTLE_DEADLINE,
    support::{slow_upload::SlowUpload, test_app::TestApp},
};

/// Creates a picture, or a video whose colour changes after three seconds.
fn draw(dir: &Path, name: &str, graph: &str, options: &str) -> PathBuf {
    let file = dir.join(name);
    let arguments: Vec<&str> = ["-f", "lavfi", "-i", graph].into_iter().chain(options.split_whitespace()).collect();
    clips::generate(&file, &arguments);
    file
}

/// The size of a served JPEG, the name of its strongest colour, and its validator.
async fn look(web: &Site, dir: &Path, path: &str, known: &str) -> (String, &'static str, String) {
    let request = reqwest::Client::new().get(format!("{}{path}", web.origin)).header("if-none-match", known);
    let response = request.send().await.unwrap();
    assert_eq!(response.status(), StatusCode::OK, "{path}");
    assert_eq!(response.headers()["content-type"], "image/jpeg");
    let etag = response.headers()["etag"].to_str().unwrap().to_owned();
    let file = dir.join("served.jpg");
    std::fs::write(&file, response.bytes().await.unwrap()).unwrap();
    let output = |program: &str, options: &str, end: &str| {
        let mut command = Command::new(program);
        command
            .args(["-v", "error", "-i"])
            .arg(&file)
            .args(options.split_whitespace())
            .arg(end)
            .output()
            .unwrap()
            .stdout
    };
    let size = output("ffprobe", "-show_entries stream=width,height -of", "csv=p=0");
    let colour = output("ffmpeg", "-vf scale=1:1:flags=area,format=rgb24 -f rawvideo", "-");
    let strongest = (0..3).max_by_key(|channel| colour[*channel]).unwrap();
    (String::from_utf8(size).unwrap().trim().to_owned(), ["red", "green", "blue"][strongest], etag)
}

fn address(video: &Video) -> String {
    video.playback.as_ref().unwrap().poster.clone().unwrap()
}

async fn blobs(web: &Site) -> u64 {
    web.node().info().await.unwrap().blobs
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn chosen_poster_is_shown_everywhere_at_once_until_it_is_reset() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    let colours = "color=red:s=640x360:r=25:d=6,drawbox=enable='gte(t,3)':w=iw:h=ih:c=blue:t=fill";
    let clip = draw(dir, "clip.mp4", colours, "-c:v libx264 -preset ultrafast -pix_fmt yuv420p");
    let picture = std::fs::read(draw(dir, "green.png", "color=lime:s=300x500", "-frames:v 1")).unwrap();
    let web = TestApp::start(&[]).await;
    let client = web.client();
    let id = web.upload(&clip).await.id;
    let automatic = address(&web.ready(id, READY_DEADLINE).await);
    let blobs_before = blobs(&web).await;
    let (size, colour, etag) = look(&web, dir, &automatic, "").await;
    assert_eq!((size.as_str(), colour), ("640,360", "red"));
    let small = |path: &str| format!("{path}&small=true");
    let (size, colour, small_etag) = look(&web, dir, &small(&automatic), &etag).await;
    assert_eq!((size.as_str(), colour), ("480,270", "red"));

    let video = client.put_poster(id, "image/png", picture.clone().into()).await.unwrap();
    let chosen = address(&video);
    assert!(video.playback.unwrap().poster_chosen && chosen != automatic, "{chosen}");
    // A browser that knows the old picture gets the new one, too.
    for path in [&chosen, &automatic] {
        let (size, colour, _) = look(&web, dir, path, &etag).await;
        assert_eq!((size.as_str(), colour), ("640,360", "green"), "{path}");
    }
    let (size, colour, _) = look(&web, dir, &small(&chosen), &small_etag).await;
    assert_eq!((size.as_str(), colour), ("480,270", "green"));
    let query = format!("url={}/v/{id}", web.origin);
    for page in [format!("/oembed?{query}"), format!("/v/{id}")] {
        assert!(web.text(&page).await.contains(&chosen), "{page}");
    }
    for (limit, expected) in [
        ("maxwidth=640", json!([format!("{}{chosen}", web.origin), 640, 360])),
        ("maxheight=359", json!([format!("{}{}", web.origin, small(&chosen)), 480, 270])),
        ("maxwidth=100", json!([null, null, null])),
    ] {
        let found: Value = serde_json::from_str(&web.text(&format!("/oembed?{query}&{limit}")).await).unwrap();
        assert_eq!(json!([found["thumbnail_url"], found["thumbnail_width"], found["thumbnail_height"]]), expected);
    }

    for (time_ms, expected) in [(1000, "red"), (4500, "blue"), (6000, "blue")] {
        let video = client.put_poster_at(id, PosterTime { time_ms }).await.unwrap();
        let (size, colour, _) = look(&web, dir, &address(&video), "").await;
        assert_eq!((size.as_str(), colour), ("640,360", expected), "{time_ms} ms");
    }
    web.tidy_until(|| async { blobs(&web).await == blobs_before + 1 }).await;
    let current = address(&client.video(id).await.unwrap());
    assert_refusals(&web, id).await;
    assert_eq!(address(&client.video(id).await.unwrap()), current);

    let video = client.delete_poster(id).await.unwrap();
    assert_eq!((address(&video), video.playback.unwrap().poster_chosen), (automatic.clone(), false));
    assert_eq!(look(&web, dir, &automatic, "").await.2, etag);
    client.put_poster(id, "image/png", picture.into()).await.unwrap();
    client.delete_permanently(id).await.unwrap();
    web.tidy_until(|| async { blobs(&web).await == 0 }).await;
}

async fn assert_refusals(web: &Site, id: VideoId) {
    let http = reqwest::Client::new();
    for (media_type, body, status, word) in [
        ("text/plain", b"hello".to_vec(), 415, "image/webp"),
        ("image/png", b"hello".to_vec(), 422, "PNG"),
        ("image/jpeg", vec![0; POSTER_BYTES_MAX + 1], 413, "10485760"),
        ("application/json", br#"{"time_ms": 6500}"#.to_vec(), 422, "ends"),
        ("application/json", br#"{"time": 1}"#.to_vec(), 422, "time"),
    ] {
        let request = http.put(format!("{}/api/v1/videos/{id}/poster", web.origin)).header("content-type", media_type);
        let answer = request.body(body).send().await.unwrap();
        assert_eq!(answer.status(), status, "{media_type} {word}");
        let problem = answer.text().await.unwrap();
        assert!(problem.contains(word), "{word}: {problem}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn poster_cannot_be_chosen_before_the_video_plays() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let id = web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await.id;
    let refused = web.client().put_poster_at(id, PosterTime { time_ms: 0 }).await.unwrap_err();
    assert_eq!(refused.problem_type(), Some(triton_api::ProblemType::Conflict));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn poster_that_an_older_version_stored_stays_and_has_only_one_size() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    let clip = std::fs::read(clips::clip(dir, "clip.mp4", 2, "640x360")).unwrap();
    let older = std::fs::read(draw(dir, "older.jpg", "color=lime:s=640x360", "-frames:v 1")).unwrap();
    let web = TestApp::start(&[]).await;
    let mut upload = SlowUpload::begin(&web, &clip).await;
    upload.send_all_but(1_000).await;
    eventually(SETTLE_DEADLINE, || async { web.videos().await.len() == 1 }).await;
    let id = web.videos().await[0].id;
    let key = VideoRecord::still_file(id, Generation::new(1), "poster.jpg");
    let epoch = web.node().layout().await.unwrap().unwrap().current.epoch;
    web.node().put(&key, BlobHash::of(&older), older.into(), epoch).await.unwrap();
    upload.finish().await;

    let poster = address(&web.ready(id, READY_DEADLINE).await);
    for path in [format!("{poster}&small=true"), poster] {
        let (size, colour, _) = look(&web, dir, &path, "").await;
        assert_eq!((size.as_str(), colour), ("640,360", "green"), "{path}");
    }
}
