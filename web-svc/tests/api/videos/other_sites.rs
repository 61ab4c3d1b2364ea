//! Use from outside of the web page: link previews in chats, players on other sites, and downloads with curl.

use std::process::Command;

use http::HeaderMap;
use triton_api::rest::video::{VideoPatch, Visibility};
use triton_testkit::{Site, clips};

use crate::{
    READY_DEADLINE,
    support::{
        hls_viewer::Viewer,
        test_app::{TestApp, service_log},
    },
};

const MISSING_SEGMENT: &str = "/media/AZqxJ2QkcYuS5T3mVb0aXw/1/720p/seg-00001.m4s";
const OTHER_SITE: (&str, &str) = ("origin", "https://player.example");

async fn request(method: &str, url: &str, headers: &[(&str, &str)]) -> (u16, HeaderMap, String) {
    let request = reqwest::Client::new().request(method.parse().unwrap(), url);
    let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
    let answer = request.send().await.unwrap();
    let (status, headers) = (answer.status().as_u16(), answer.headers().clone());
    (status, headers, String::from_utf8_lossy(&answer.bytes().await.unwrap()).into_owned())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_has_a_link_preview_plays_on_other_sites_and_downloads_with_its_name() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(&["--log", "info,triton_http=debug"]).await;
    let id = web.upload(&clips::clip(dir.path(), "Zoë's 100% \"best\".mp4", 2, "320x180")).await.id;
    let video = web.ready(id, READY_DEADLINE).await;
    let segment = Viewer::new(&web.origin).paths(id).await.remove(0);

    assert_preview(&web, id).await;

    // The first response comes from the router, and the second one from the cache.
    let playback = video.playback.unwrap();
    let poster = playback.poster.unwrap();
    for path in [&playback.hls, &playback.dash, &poster, &segment, &segment, "/media/nothing", MISSING_SEGMENT] {
        let url = format!("{}{path}", web.origin);
        let (status, headers, _) = request("GET", &url, &[OTHER_SITE]).await;
        let is_missing = path.starts_with("/media/nothing") || path == MISSING_SEGMENT;
        assert_eq!(status, if is_missing { 404 } else { 200 }, "{path}");
        assert_eq!(headers["access-control-allow-origin"], "*", "{path}");
        let exposed = headers["access-control-expose-headers"].to_str().unwrap();
        assert!(
            ["content-range", "etag", "server-timing"].iter().all(|name| exposed.contains(name)),
            "{path}: {exposed}"
        );
        let preflight = [
            OTHER_SITE,
            ("access-control-request-method", "GET"),
            ("access-control-request-headers", "range,cmcd-object"),
        ];
        let (status, headers, _) = request("OPTIONS", &url, &preflight).await;
        assert_eq!((status, &headers["access-control-allow-origin"]), (204, &"*".parse().unwrap()), "{path}");
        assert_eq!(headers["access-control-allow-headers"], "range,cmcd-object");
        assert!(headers.contains_key("access-control-max-age"));
    }
    let from_memory = service_log().lines().filter(|line| line.contains("answered from memory")).count();
    assert!(from_memory > 0, "no response came from the cache");
    let (_, headers, _) = request("GET", &format!("{}/api/v1/videos", web.origin), &[OTHER_SITE]).await;
    assert!(!headers.contains_key("access-control-allow-origin"), "the API allows other sites");

    let folder = dir.path().join("saved");
    std::fs::create_dir(&folder).unwrap();
    let url = format!("{}/api/v1/videos/{id}/download", web.origin);
    assert!(Command::new("curl").args(["-sSOJ", &url]).current_dir(&folder).status().unwrap().success());
    let saved: Vec<_> = std::fs::read_dir(&folder).unwrap().map(|file| file.unwrap().file_name()).collect();
    assert_eq!(saved, ["Zoe's 100% _best_.mp4"]);
}

async fn assert_preview(web: &Site, id: triton_api::VideoId) {
    let client = web.client();
    let title = "\"><script>alert(1)</script>";
    let edit = async |visibility| {
        let patch = VideoPatch { title: Some(title.to_owned()), visibility: Some(visibility), ..VideoPatch::default() };
        client.edit(id, &patch, None).await.unwrap();
    };
    edit(Visibility::Public).await;
    let url = format!("{}/v/{id}", web.origin);
    let proxy = [("x-forwarded-host", "tube.example"), ("x-forwarded-proto", "https")];
    let (status, headers, page) = request("GET", &url, &proxy).await;
    assert_eq!((status, &headers["content-type"]), (200, &"text/html".parse().unwrap()));
    let poster = format!("<meta property=\"og:image\" content=\"https://tube.example/media/{id}/poster.jpg");
    assert!(page.contains(&poster) && page.contains("og:title") && !page.contains("<script>alert"), "{page}");
    let tag = headers["etag"].to_str().unwrap();
    assert_eq!(request("GET", &url, &[proxy[0], proxy[1], ("if-none-match", tag)]).await.0, 304);
    let (_, _, direct) = request("GET", &url, &[]).await;
    assert!(direct.contains(&format!("content=\"{url}\"")), "{direct}");
    let player = web.text(&format!("/embed/{id}")).await;
    assert!(player.contains("application/json+oembed"), "{player}");

    edit(Visibility::Private).await;
    let (_, _, plain) = request("GET", &format!("{}/nonsense", web.origin), &[]).await;
    assert!(plain.contains("<title>TritonTube</title>"), "{plain}");
    for path in [format!("/v/{id}"), "/v/AZqxJ2QkcYuS5T3mVb0aXw".to_owned(), "/v/x".to_owned()] {
        assert_eq!(request("GET", &format!("{}{path}", web.origin), &[]).await.2, plain, "{path}");
    }
    edit(Visibility::Public).await;
}
