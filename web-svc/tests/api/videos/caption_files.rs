//! Embedded and uploaded captions.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

use bytes::Bytes;
use jiff::Timestamp;
use serde_json::Value;
use triton_api::{
    Language, VideoId,
    rest::{
        caption::{Caption, CaptionKind, CaptionOrigin, CaptionQuery, CaptionWarningKind},
        video::Video,
    },
};
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::{RecordKey, TrashRecord};
use triton_testkit::{Site, clips};

use crate::{NO_ENCODING, READY_DEADLINE, support::test_app::TestApp};

const ENGLISH: &str =
    "1\n00:00:00,500 --> 00:00:01,500\nTom & Jerry <i>sing</i>\n\n2\n00:00:02,000 --> 00:00:09,000\nto the end\n";
const GERMAN: &str = "1\n00:00:01,000 --> 00:00:02,000\nÄrger & Freude\n";
pub(crate) const UPLOADED: &str = "1\r\n00:00:01,000 --> 00:00:02,000\r\n{\\an8}<font color=red>uploaded</font>\r\n";

/// A video of three seconds with English and German text tracks.
pub(crate) fn video_with_captions(dir: &Path) -> PathBuf {
    let clip = clips::clip(dir, "clip.mp4", 3, "320x180");
    std::fs::write(dir.join("en.srt"), ENGLISH).unwrap();
    std::fs::write(dir.join("de.srt"), GERMAN).unwrap();
    let video = dir.join("video.mkv");
    let inputs = [&clip, &dir.join("en.srt"), &dir.join("de.srt")].map(|path| path.to_str().unwrap().to_owned());
    let status = Command::new("ffmpeg")
        .args(["-v", "error", "-nostdin"])
        .args(inputs.iter().flat_map(|input| ["-i", input]))
        .args("-map 0 -map 1 -map 2 -c copy -c:s:0 srt -c:s:1 ass".split(' '))
        .args(["-metadata:s:s:0", "language=eng", "-metadata:s:s:0", "title=Full", "-metadata:s:s:1", "language=ger"])
        .args(["-disposition:s:0", "hearing_impaired"])
        .arg(&video)
        .status();
    assert!(status.unwrap().success());
    video
}

fn language(tag: &str) -> Language {
    tag.parse().unwrap()
}

pub(crate) async fn put(web: &Site, id: VideoId, tag: &str, file: impl Into<Bytes>) -> Caption {
    web.client().put_captions(id, &language(tag), &CaptionQuery::default(), file.into()).await.unwrap()
}

/// The languages and origins of a video's captions.
pub(crate) async fn listed(web: &Site, id: VideoId) -> Vec<(String, CaptionOrigin)> {
    let list = web.client().captions(id).await.unwrap();
    assert_eq!((list.next_cursor, &list.items), (None, &web.client().video(id).await.unwrap().captions));
    list.items.iter().map(|caption| (caption.language.to_string(), caption.origin)).collect()
}

pub(crate) async fn blobs(web: &Site) -> u64 {
    web.node().info().await.unwrap().blobs
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn embedded_captions_are_listed_everywhere_and_deleted_with_the_video() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(&[]).await;
    let id = web.upload(&video_with_captions(dir.path())).await.id;
    let video = web.ready(id, READY_DEADLINE).await;
    assert_eq!(
        listed(&web, id).await,
        [("de".to_owned(), CaptionOrigin::Embedded), ("en".to_owned(), CaptionOrigin::Embedded)]
    );
    let english = &video.captions[1];
    assert_eq!((english.label.as_deref(), english.kind), (Some("Full"), CaptionKind::Captions));
    assert_eq!(
        web.text(&english.url).await,
        "WEBVTT\n\n00:00:00.500 --> 00:00:01.500\nTom &amp; Jerry <i>sing</i>\n\n00:00:02.000 --> 00:00:03.000\nto the end\n"
    );
    assert_eq!(web.text(&video.captions[0].url).await, "WEBVTT\n\n00:00:01.000 --> 00:00:02.000\nÄrger &amp; Freude\n");
    assert_manifests(&web, &video).await;
    assert_revalidated(&web, &english.url).await;

    // An uploaded file replaces the embedded captions until it is deleted.
    let blobs_before = blobs(&web).await;
    put(&web, id, "EN", UPLOADED).await;
    assert_eq!(listed(&web, id).await[1], ("en".to_owned(), CaptionOrigin::Uploaded));
    assert!(web.text(&format!("/media/{id}/captions/en.vtt")).await.contains("uploaded"));
    web.client().delete_captions(id, &language("en")).await.unwrap();
    assert_eq!(web.text(&english.url).await.matches(" --> ").count(), 2);
    let refused = web.client().delete_captions(id, &language("en")).await.unwrap_err();
    assert!(refused.to_string().contains("own file"), "{refused}");
    web.tidy_until(|| async { blobs(&web).await == blobs_before }).await;

    put(&web, id, "fr", UPLOADED).await;
    web.client().delete_permanently(id).await.unwrap();
    assert_eq!(status(&web, &format!("/media/{id}/captions/fr.vtt")).await, 404);
    web.tidy_until(|| async { blobs(&web).await == 0 }).await;
}

async fn status(web: &Site, path: &str) -> u16 {
    reqwest::get(format!("{}{path}", web.origin)).await.unwrap().status().as_u16()
}

/// Checks that both manifests list the captions, that the files exist, and that a player can decode everything.
async fn assert_manifests(web: &Site, video: &Video) {
    let playback = video.playback.as_ref().unwrap();
    let (mpd, master) = (web.text(&playback.dash).await, web.text(&playback.hls).await);
    for tag in ["de", "en"] {
        let base = format!("<BaseURL>../captions/{tag}.vtt</BaseURL>");
        assert!(mpd.contains(&base) && mpd.contains(&format!("lang=\"{tag}\"")), "{mpd}");
        let uri = format!("URI=\"captions/{tag}.m3u8\",GROUP-ID=\"captions\",LANGUAGE=\"{tag}\"");
        assert!(master.contains(&uri), "{master}");
        let playlist = web.text(&format!("/media/{}/captions/{tag}.m3u8", video.id)).await;
        assert!(playlist.contains("#EXTINF:3") && playlist.contains(&format!("\n{tag}.vtt\n")), "{playlist}");
    }
    assert!(
        master.lines().filter(|line| line.contains("STREAM-INF")).all(|line| line.contains("SUBTITLES=\"captions\""))
    );
    assert_eq!(clips::complaints(&format!("{}{}", web.origin, playback.dash)), "");
    // ffmpeg warns that it does not support the subtitle tag of HLS.
    let complaints = clips::complaints(&format!("{}{}", web.origin, playback.hls));
    let others: Vec<&str> = complaints.lines().filter(|line| !line.contains("Can't support the subtitle")).collect();
    assert_eq!(others, Vec::<&str>::new());
    assert_eq!(
        texts(&format!("{}{}", web.origin, playback.dash)),
        ["Ärger & Freude", "Tom & Jerry <i>sing</i>", "to the end"]
    );
}

/// The texts that ffmpeg reads through a manifest.
fn texts(url: &str) -> Vec<String> {
    let read = |track: &str| {
        let arguments = ["-v", "error", "-nostdin", "-i", url, "-map", track, "-f", "srt", "-"];
        let output = Command::new("ffmpeg").args(arguments).output().unwrap();
        let text = String::from_utf8(output.stdout).unwrap();
        let is_text = |line: &&str| !line.is_empty() && !line.contains("-->") && line.parse::<u32>().is_err();
        text.lines().filter(is_text).map(str::to_owned).collect::<Vec<_>>()
    };
    [read("0:s:0"), read("0:s:1")].concat()
}

async fn assert_revalidated(web: &Site, path: &str) {
    let url = format!("{}{path}", web.origin);
    let first = reqwest::get(&url).await.unwrap();
    assert_eq!(first.headers()["content-type"], "text/vtt; charset=utf-8");
    assert_eq!(first.headers()["cache-control"], "public, no-cache");
    let tag = first.headers()["etag"].clone();
    let again = reqwest::Client::new().get(&url).header("if-none-match", tag).send().await.unwrap();
    assert_eq!(again.status(), 304);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn uploaded_captions_replace_the_previous_ones_completely() {
    let web = TestApp::start(&[]).await;
    let id = web.video().create().await.parse().unwrap();
    let blobs_before = blobs(&web).await;

    let http = reqwest::Client::new();
    let url = format!("{}/api/v1/videos/{id}/captions/pt-br?label=Legendas&kind=captions", web.origin);
    let send = |body: &'static str| http.put(&url).header("content-type", "application/x-subrip").body(body).send();
    let created = send(UPLOADED).await.unwrap();
    assert_eq!(created.status(), 201);
    let first: Caption = created.json().await.unwrap();
    assert_eq!((first.language.as_str(), first.label.as_deref()), ("pt-BR", Some("Legendas")));
    assert_eq!((first.kind, first.origin), (CaptionKind::Captions, CaptionOrigin::Uploaded));
    assert_eq!(web.text(&first.url).await, "WEBVTT\n\n00:00:01.000 --> 00:00:02.000 line:0\nuploaded\n");

    let again = send(UPLOADED).await.unwrap();
    assert_eq!((again.status().as_u16(), again.json::<Caption>().await.unwrap()), (200, first.clone()));
    assert_eq!(blobs(&web).await, blobs_before + 1, "an identical file was stored twice");

    let other = "WEBVTT\n\n00:01.000 --> 00:02.000 line:0\n<v Ann>other\n";
    let second: Caption = send(other).await.unwrap().json().await.unwrap();
    assert_ne!(second.url, first.url, "a player could not detect the new text");
    // The first text is uploaded again. Its old blob may already be deleted.
    web.tidy_until(|| async { blobs(&web).await == blobs_before + 1 }).await;
    assert_eq!(send(UPLOADED).await.unwrap().status(), 200);
    assert!(web.text(&first.url).await.contains("uploaded"));
    assert_eq!(listed(&web, id).await.len(), 1);

    // Of concurrent uploads, one wins, and the blobs of the others are deleted.
    let text = |number: u32| format!("WEBVTT\n\n00:01.000 --> 00:02.000\nconcurrent {number}\n");
    let concurrent = (0..4).map(|number| put(&web, id, "pt-BR", text(number)));
    futures_util::future::join_all(concurrent).await;
    assert!(web.text(&second.url).await.contains("concurrent"));
    // With identical texts, the later uploads keep the first blob and delete their own.
    let identical = (0..4).map(|_| put(&web, id, "pt-BR", UPLOADED));
    futures_util::future::join_all(identical).await;
    assert!(web.text(&second.url).await.contains("uploaded"));
    web.tidy_until(|| async { blobs(&web).await == blobs_before + 1 }).await;
    web.client().delete_captions(id, &language("pt-BR")).await.unwrap();
    assert_eq!(status(&web, &second.url).await, 404);
    web.tidy_until(|| async { blobs(&web).await == blobs_before }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn captions_stay_when_only_their_label_or_kind_changes() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let id = web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await.id;
    let other_kind = Some(CaptionKind::Captions);
    for (label, kind) in [(None, None), (Some("Full"), None), (Some("Full"), other_kind), (None, other_kind)] {
        let query = CaptionQuery { label: label.map(str::to_owned), kind };
        let caption = web.client().put_captions(id, &language("en"), &query, UPLOADED.into()).await.unwrap();
        assert_eq!((caption.label, caption.kind), (query.label, kind.unwrap_or_default()));
    }
    empty_trash(&web, id).await;
    assert!(web.text(&format!("/media/{id}/captions/en.vtt")).await.contains("uploaded"));
}

/// Ends the time for which the deleted blobs of a video stay available, and waits until they are gone.
async fn empty_trash(web: &Site, id: VideoId) {
    let store = Store::open(&web.data_dir().join("catalog.db"), Durability::Full).await.unwrap();
    let journal = SqliteJournal::new(store.clone());
    let trash = async || store.list::<TrashRecord>(&RecordKey::trash_prefix(id), 100).await.unwrap();
    for (key, stored) in trash().await {
        let due = TrashRecord { not_before: Timestamp::now(), ..stored.value };
        journal.commit(Change::new().put(key, Expect::Anything, &due).unwrap()).await.unwrap();
    }
    web.tidy_until(|| async { trash().await.is_empty() }).await;
    store.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invalid_captions_are_refused_with_a_reason_and_change_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let id = web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await.id;
    let before = blobs(&web).await;
    let http = reqwest::Client::new();
    let valid = UPLOADED.as_bytes().to_vec();
    let at = |rest: &str| format!("{}/api/v1/videos/{id}/captions/{rest}", web.origin);
    let latin1 = b"1\n00:00:01,000 --> 00:00:02,000\n\xc4rger\n".to_vec();
    let unknown_video = format!("{}/api/v1/videos/{}/captions/en", web.origin, VideoId::generate());
    for (url, body, status, word) in [
        (at("en"), Vec::new(), 422, "empty"),
        (at("en"), b"1\n00:00:01,000 --> 0:0:x\nHello\n".to_vec(), 422, "Line 2"),
        (at("en"), b"[Script Info]\n".to_vec(), 422, "ASS"),
        (at("en"), vec![b'x'; (2 << 20) + 1], 413, "2097152"),
        (at("english"), valid.clone(), 400, "pt-BR"),
        (at("en?kind=nonsense"), valid.clone(), 400, "kind"),
        (at(&format!("en?label={}", "x".repeat(101))), valid.clone(), 422, "label"),
        (unknown_video, valid, 404, "no video"),
    ] {
        let answer = http.put(&url).body(body).send().await.unwrap();
        assert_eq!(answer.status(), status, "{url} {word}");
        assert_eq!(answer.headers()["content-type"], "application/problem+json", "{url}");
        let problem: Value = answer.json().await.unwrap();
        assert!(problem["detail"].as_str().unwrap().contains(word), "{url} {word}: {problem}");
    }
    assert_eq!(http.delete(at("en")).send().await.unwrap().status(), 404);
    assert_eq!((listed(&web, id).await, blobs(&web).await), (Vec::new(), before));
    let response =
        http.put(at("de")).header("content-type", "text/srt; charset=ISO-8859-1").body(latin1).send().await.unwrap();
    assert_eq!(response.status(), 201, "{}", response.text().await.unwrap());
    let captions = web.text(&format!("/media/{id}/captions/de.vtt")).await;
    assert!(captions.contains("Ärger"), "no captions before the video is ready: {captions}");
    assert_forms(&web, id).await;
}

/// Uploads a form like `curl -F file=@x.srt`, with PUT and POST. Only the response contains warnings.
async fn assert_forms(web: &Site, id: VideoId) {
    let http = reqwest::Client::new();
    let url = format!("{}/api/v1/videos/{id}/captions/ru", web.origin);
    let file = b"1\n00:00:01,000 --> 00:00:02,000\n\xcf\xf0\xe8\xe2\xe5\xf2\n\n2\n00:00:03,000 --> x\nlost\n";
    for (method, status) in [(reqwest::Method::POST, 201), (reqwest::Method::PUT, 200)] {
        let part = reqwest::multipart::Part::bytes(file.to_vec()).file_name("x.srt");
        let form = reqwest::multipart::Form::new().text("label", "Русский").part("file", part);
        let answer = http.request(method, &url).multipart(form).send().await.unwrap();
        assert_eq!(answer.status(), status);
        let caption: Caption = answer.json().await.unwrap();
        assert_eq!(caption.label.as_deref(), Some("Русский"));
        let [encoding, line] = &caption.warnings[..] else { panic!("{caption:?}") };
        assert!(encoding.contains("windows-1251") && line.starts_with("Line 6"), "{caption:?}");
        let details = caption.warning_details.iter().map(|warning| (warning.kind, warning.line));
        let expected = [(CaptionWarningKind::GuessedEncoding, None), (CaptionWarningKind::LineOmitted, Some(6))];
        assert!(details.eq(expected), "{caption:?}");
        assert!(web.text(&caption.url).await.ends_with("\nПривет\n"));
    }
    assert!(web.client().captions(id).await.unwrap().items.iter().all(|caption| caption.warnings.is_empty()));
    let field = |name: &'static str, value: String| reqwest::multipart::Form::new().text(name, value);
    for (form, status) in
        [(field("text", "x".into()), 400), (field("label", "x".into()), 400), (field("file", "x".repeat(3 << 20)), 413)]
    {
        assert_eq!(http.post(&url).multipart(form).send().await.unwrap().status(), status);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ass_captions_have_no_drawings_and_are_moved_into_the_video() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 3, "160x90");
    let events = "[Script Info]\nScriptType: v4.00+\n[V4+ Styles]\nFormat: Name, Fontname, Fontsize\nStyle: Default,Arial,20\n\
        [Events]\nFormat: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text\n\
        Dialogue: 0,0:00:00.50,0:00:01.50,Default,,0,0,0,,Hello, {\\i1}you{\\i0}\n\
        Dialogue: 0,0:00:01.00,0:00:02.00,Default,,0,0,0,,{\\an7\\p1}m 0 0 l 100 0 100 100{\\p0}\n";
    let (text, video) = (dir.path().join("a.ass"), dir.path().join("video.mkv"));
    std::fs::write(&text, events).unwrap();
    let status = Command::new("ffmpeg")
        .args(["-v", "error", "-nostdin", "-i"])
        .arg(&clip)
        .arg("-i")
        .arg(&text)
        .args("-c copy -c:s ass -metadata:s:s:0 language=eng".split(' '))
        .arg(&video)
        .status();
    assert!(status.unwrap().success());
    let web = TestApp::start(&[]).await;
    let id = web.upload(&video).await.id;
    web.ready(id, READY_DEADLINE).await;
    let expected = "WEBVTT\n\n00:00:00.500 --> 00:00:01.500\nHello, <i>you</i>\n";
    assert_eq!(web.text(&format!("/media/{id}/captions/en.vtt")).await, expected);
    let uploaded = put(&web, id, "fr", events).await;
    assert_eq!(web.text(&uploaded.url).await, expected);
    let an_hour_late = put(&web, id, "it", events.replace(",0:00:", ",1:00:")).await;
    assert_eq!(web.text(&an_hour_late.url).await, expected);
    assert!(an_hour_late.warnings[0].contains("moved earlier"), "{an_hour_late:?}");
}
