//! Viewers reach removed parts by no route, and everything else moves with the cuts.

use std::io::{Cursor, Read as _};

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{WebService, eventually};

use super::edited_video::{EditedVideo, keep};
use crate::{
    READY_DEADLINE,
    support::{
        callers::{Caller, People},
        fixture::{clicks, frame_numbers, frame_numbers_through, input, make, numbered},
    },
};

const CAPTIONS: &str = "WEBVTT\n\nNOTE secret\n\n00:01.000 --> 00:02.000\nHello\n\n00:05.000 --> 00:06.000\nA secret.\n\n\
                        00:09.000 --> 00:10.000\nGoodbye\n";
const DESCRIPTION: &str = "0:00 Start\n0:04 The secret\n0:08 End";
const REMOVED_FRAMES: std::ops::Range<u32> = 100..200;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn crawl_as_a_viewer_finds_no_removed_frame_or_word() {
    let web = WebService::start(&[]).await;
    let People { anonymous, owner, viewer, .. } = People::of(&web).await;
    let (video, collection) = lesson(&owner).await;
    viewer.send(Method::PUT, &video.path("/position"), json!({"position_ms": 9000}), 204).await;
    let found =
        async |word: &str| anonymous.json(&format!("/api/v1/search?q={word}")).await.to_string().contains(&video.id);
    eventually(READY_DEADLINE, || found("Goodbye")).await;
    eventually(READY_DEADLINE, || found("sekret&match=best")).await;
    let addresses = addresses(&video, &collection).await;
    let (frames, texts) = crawl(&video, &viewer, &addresses).await;
    assert!(frames.contains(&150) && texts.matches("secret").count() > 8, "the crawl finds what is there");

    let shown = video.cut(&[0..4000, 8000..12_000]).await;
    for caller in [&anonymous, &viewer] {
        let (frames, texts) = crawl(&video, caller, &addresses).await;
        assert!(frames.contains(&250) && !frames.iter().any(|frame| REMOVED_FRAMES.contains(frame)), "{frames:?}");
        assert!(texts.contains("Goodbye") && texts.contains("Tschüss") && !texts.contains("secret"), "{texts}");
    }
    for words in ["secret", "secret&match=best", "sekret&match=best"] {
        assert!(!found(words).await, "{words}");
    }
    eventually(READY_DEADLINE, || found("Goodbye")).await;
    let ranked = anonymous.json("/api/v1/search?q=secret goodbye&match=best").await;
    assert_eq!(ranked["items"][0]["match_times_ms"], json!([5000]));
    assert!(anonymous.json("/api/v1/search?q=Goodbye").await.to_string().contains(r#""start_ms":5000"#));
    assert_eq!(shown["chapters"], json!([{"start_ms": 0, "title": "Start"}, {"start_ms": 4000, "title": "End"}]));
    assert_eq!(viewer.json(&video.path("")).await["position_ms"], 5000);
    assert_eq!(frame_numbers(&video.save(&owner, &[video.path("/download")]).await).len(), 300, "the original");
    assert!(video.text(&video.path("/uncut/en.vtt")).await.contains("A secret."));

    // The address of a download can be passed on, so its grant never gives the original.
    let private = video.send(Method::PATCH, "", json!({"visibility": "private", "collection": null}), 200).await;
    let granted = private["download"].as_str().unwrap().replace("?cut=true", "");
    assert_eq!(frame_numbers(&video.save(&anonymous, &[granted]).await).len(), 200);

    let corrected = "WEBVTT\n\n00:05.000 --> 00:06.000\nFarewell\n";
    owner
        .request(Method::PUT, &video.path("/captions/en"))
        .body(corrected)
        .send()
        .await
        .unwrap()
        .error_for_status()
        .unwrap();
    let undone = video.send(Method::DELETE, "/cuts", Value::Null, 200).await;
    assert_eq!((&undone["description"], &undone["playback"]["poster_chosen"]), (&json!(DESCRIPTION), &json!(true)));
    assert_eq!(
        video.text(undone["captions"][1]["url"].as_str().unwrap()).await,
        "WEBVTT\n\n00:00:05.000 --> 00:00:06.000\nA secret.\n\n00:00:09.000 --> 00:00:10.000\nFarewell\n"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_people_who_manage_a_video_see_pending_cuts() {
    let web = WebService::start(&[]).await;
    let People { owner, viewer, .. } = People::of(&web).await;
    let video = EditedVideo::of(&owner).await;
    let cuts = json!({"keep": keep(&[0..4000, 8000..12_000])});
    viewer.send(Method::PUT, &video.path("/cuts"), cuts.clone(), 403).await;
    assert_eq!(video.send(Method::PUT, "/cuts", cuts, 202).await["cuts"]["pending"], true);
    let seen = viewer.json(&video.path("")).await;
    assert!(
        seen["playable"] == true && seen["files"].is_null() && (seen["cuts"].is_null() || seen["state"] == "ready"),
        "{seen}"
    );
}

/// A public video in a public collection. Its middle has a poster, chapters, and uploaded and embedded captions.
async fn lesson(owner: &Caller) -> (EditedVideo, String) {
    let dir = tempfile::tempdir().unwrap();
    let (clip, embedded) = (dir.path().join("lesson.mkv"), dir.path().join("de.vtt"));
    std::fs::write(&embedded, CAPTIONS.replace("Goodbye", "Tschüss")).unwrap();
    let options = "-map 0 -map 1 -map 2 -c:v libx264 -preset ultrafast -c:a flac -c:s srt -metadata:s:s language=deu";
    make(&clip, &[numbered("25", 300, "320:180"), clicks(12.0), input(&embedded)].concat(), options);
    let video = EditedVideo::upload(owner, dir, &clip).await;
    let collection =
        owner.send(Method::POST, "/api/v1/collections", json!({"title": "c", "visibility": "public"}), 201).await;
    video.send(Method::PATCH, "", json!({"description": DESCRIPTION, "collection": collection["id"]}), 200).await;
    video.send(Method::PUT, "/poster", json!({"time_ms": 6000}), 200).await;
    owner
        .request(Method::PUT, &video.path("/captions/en"))
        .body(CAPTIONS)
        .send()
        .await
        .unwrap()
        .error_for_status()
        .unwrap();
    (video, collection["id"].as_str().unwrap().to_owned())
}

/// Every address of the video from before the cut, and the same ones for other generations.
async fn addresses(video: &EditedVideo, collection: &str) -> Vec<String> {
    let (id, shown) = (&video.id, video.owner.json(&video.path("")).await);
    let poster = shown["playback"]["poster"].as_str().unwrap();
    let mut files = vec!["captions/0.vtt".to_owned(), format!("posters/{}", poster.split_once("v=").unwrap().1)];
    for (name, paths) in video.renditions().await {
        files.extend(paths.iter().map(|path| format!("{name}/{}", path.rsplit('/').next().unwrap())));
    }
    let mut all = vec![poster.to_owned(), format!("{poster}&small=true"), format!("/v/{id}"), format!("/embed/{id}")];
    for generation in 0..8 {
        all.extend(files.iter().map(|file| format!("/media/{id}/{generation}/{file}")));
        all.extend(files.iter().map(|file| video.path(&format!("/uncut/{generation}/{file}"))));
    }
    all.extend(["en.vtt", "en.srt", "en.txt", "de.vtt", "de.txt"].map(|file| format!("/media/{id}/captions/{file}")));
    let of_video = [
        "",
        "/captions",
        "/download",
        "/download?cut=false",
        "/podcast/episode.mp4",
        "/uncut/en.vtt",
        "/uncut/de.vtt",
        "/uncut/storyboard.jpg",
    ];
    all.extend(of_video.map(|rest| video.path(rest)));
    all.extend(["/feed.xml", "/download", "/videos"].map(|rest| format!("/api/v1/collections/{collection}{rest}")));
    all.extend([
        format!("/api/v1/download?ids={id}"),
        format!("/media/{id}/storyboard.jpg"),
        "/api/v1/videos".to_owned(),
    ]);
    all
}

/// The numbers of all frames, and all texts, that the caller gets from these addresses.
async fn crawl(video: &EditedVideo, caller: &Caller, addresses: &[String]) -> (Vec<u32>, String) {
    let (mut frames, mut texts, file) = (Vec::new(), String::new(), video.dir.path().join("found"));
    let init = video.owner.get(&video.renditions().await.pop().unwrap().1[0]).await.1;
    for address in addresses.iter().filter(|address| !address.contains("audio-") && !address.ends_with("init.mp4")) {
        let (status, mut content) = caller.get(address).await;
        if !status.is_success() {
            continue;
        }
        if content.starts_with(b"PK") {
            let mut archive = zip::ZipArchive::new(Cursor::new(std::mem::take(&mut content))).unwrap();
            archive.by_index(0).unwrap().read_to_end(&mut content).unwrap();
        }
        if let Ok(text) = str::from_utf8(&content) {
            texts += text;
            continue;
        }
        std::fs::write(&file, if address.contains("/seg-") { [init.clone(), content].concat() } else { content })
            .unwrap();
        let file = file.to_str().unwrap();
        frames.extend(if address.contains("storyboard") { tiles(file) } else { frame_numbers(file) });
    }
    (frames, texts)
}

/// The frames in the first row of a storyboard.
fn tiles(sprite: &str) -> Vec<u32> {
    let tile = |column| frame_numbers_through(sprite, &format!("crop=160:90:{}:0", 160 * column));
    (0..8).flat_map(tile).collect()
}
