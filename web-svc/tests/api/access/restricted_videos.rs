//! Everything that belongs to a private video is invisible to strangers, and plays for its owner without cookies.

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::clips;

use crate::support::{
    callers::{Caller, People},
    test_app::{TestApp, service_log},
};

/// The addresses of everything that players load: manifests, playlists, segments, images and captions.
async fn media_paths(player: &Caller, video: &Value) -> Vec<String> {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let playback = &video["playback"];
    let mut paths: Vec<String> = ["dash", "poster", "storyboard"].map(|name| text(&playback[name])).to_vec();
    paths.push(format!("{}&small=true", text(&playback["poster"])));
    paths.extend(video["captions"].as_array().unwrap().iter().map(|caption| text(&caption["url"])));
    let mut playlists = vec![text(&playback["hls"])];
    while let Some(playlist) = playlists.pop() {
        let (status, content) = player.get(&playlist).await;
        assert_eq!(status, 200, "{playlist}");
        let (folder, _) = playlist.rsplit_once('/').unwrap();
        let content = String::from_utf8(content).unwrap();
        let map = content.lines().filter_map(|line| line.strip_prefix("#EXT-X-MAP:URI=\"")?.strip_suffix('"'));
        for file in content.lines().filter(|line| !line.starts_with('#') && !line.is_empty()).chain(map) {
            let path = format!("{folder}/{file}");
            if path.ends_with(".m3u8") { playlists.push(path) } else { paths.push(path) }
        }
        paths.push(playlist);
    }
    paths
}

/// The same path without its grant.
fn bare(path: &str) -> String {
    path.split_once("/media/").map(|(_, rest)| format!("/media/{rest}")).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn private_video_plays_only_with_the_addresses_of_its_owner() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 3, "320x180");
    let web = TestApp::start(&["--log", "info,triton_http=debug"]).await;
    let People { anonymous, admin, owner, creator, viewer } = People::of(&web).await;
    let id = owner.upload(&clip, "private").await;
    let video = format!("/api/v1/videos/{id}");
    let captions =
        owner.request(Method::PUT, &format!("{video}/captions/en")).body("1\n00:00:00,000 --> 00:00:01,000\nHi\n");
    assert_eq!(captions.send().await.unwrap().status(), 201);
    let ready = owner.ready(&id).await;
    assert_eq!((&ready["owner"], &ready["can_manage"]), (&json!("owner"), &json!(true)));

    // A player sends no cookies. Read everything twice, so that the second answer comes from memory.
    let paths = media_paths(&anonymous, &ready).await;
    assert!(paths.iter().any(|path| path.ends_with(".m4s")), "{paths:?}");
    assert!(paths.iter().any(|path| path.contains("/captions/en.vtt")), "{paths:?}");
    for path in paths.iter().chain(&paths) {
        let answer = anonymous.request(Method::GET, path).send().await.unwrap();
        assert_eq!(answer.status(), 200, "{path}");
        let cache = answer.headers()["cache-control"].to_str().unwrap();
        assert!(cache.starts_with("private"), "{path}: {cache}");
    }
    assert!(service_log().contains("answered from memory"), "no response came from the cache");

    let forged = format!("/g/_{}", &paths[0][4..]);
    assert_eq!(anonymous.status(Method::GET, &forged).await, 404);
    for stranger in [&anonymous, &creator, &viewer] {
        for path in &paths {
            assert_eq!(stranger.status(Method::GET, &bare(path)).await, 404, "{} {path}", stranger.name);
        }
        for path in [video.clone(), format!("{video}/download"), format!("{video}/events"), format!("{video}/captions")]
        {
            assert_eq!(stranger.status(Method::GET, &path).await, 404, "{} {path}", stranger.name);
        }
        let list = stranger.json("/api/v1/videos?all=true").await;
        assert_eq!(list["items"], json!([]), "{}", stranger.name);
        let page = String::from_utf8(stranger.get(&format!("/v/{id}")).await.1).unwrap();
        assert!(!page.contains(&id) && !page.contains("clip"), "{page}");
    }
    assert_eq!(owner.json("/api/v1/videos?mine=true").await["items"][0]["id"], json!(id));
    assert_eq!(admin.json("/api/v1/videos?mine=true").await["items"], json!([]));
    assert_eq!(anonymous.status(Method::GET, "/api/v1/videos?mine=true").await, 401);
    for person in [&owner, &admin] {
        assert_eq!(person.json("/api/v1/videos?all=true").await["items"][0]["id"], json!(id), "{}", person.name);
        assert_eq!(person.status(Method::GET, &format!("{video}/download")).await, 200);
    }

    // Sharing lets others watch, but not change the video.
    let share = json!({"shared_with": {"users": ["viewer"], "groups": ["class 7b"]}});
    owner.send(Method::PATCH, &video, share, 200).await;
    let shared = viewer.json(&video).await;
    assert_eq!((&shared["can_manage"], &shared["shared_with"]), (&json!(false), &json!(null)));
    assert_eq!(viewer.json("/api/v1/videos").await["items"][0]["id"], json!(id));
    assert_eq!(viewer.status(Method::DELETE, &video).await, 403);
    assert_eq!(creator.status(Method::GET, &video).await, 404);
    let creator_id = admin.json("/api/v1/users?q=creator").await["items"][0]["id"].as_str().unwrap().to_owned();
    admin.send(Method::PATCH, &format!("/api/v1/users/{creator_id}"), json!({"groups": ["class 7b"]}), 200).await;
    assert_eq!(creator.json("/api/v1/videos").await["items"][0]["id"], json!(id), "shared with the group");
    assert_eq!(owner.json("/api/v1/groups").await["items"], json!([{"name": "class 7b", "members": 1}]));

    // Ending it ends the addresses that the viewer has.
    let segment = paths.iter().find(|path| path.ends_with(".m4s")).unwrap();
    assert_eq!(anonymous.status(Method::GET, segment).await, 200);
    owner.send(Method::PATCH, &video, json!({"shared_with": {"users": [], "groups": []}}), 200).await;
    assert_eq!(viewer.status(Method::GET, &video).await, 404);
    assert_eq!(anonymous.status(Method::GET, segment).await, 404);
    let again = media_paths(&anonymous, &owner.json(&video).await).await;
    assert_eq!(again.len(), paths.len(), "the owner gets new addresses");

    owner.send(Method::PATCH, &video, json!({"shared_with": {"users": ["nobody"], "groups": []}}), 422).await;
    owner.send(Method::PATCH, &video, json!({"visibility": "internal"}), 200).await;
    assert_eq!(viewer.json("/api/v1/videos").await["items"][0]["id"], json!(id));
    assert_eq!(anonymous.status(Method::GET, &video).await, 404);
    owner.send(Method::PATCH, &video, json!({"visibility": "public"}), 200).await;
    assert_eq!(anonymous.status(Method::GET, &forged).await, 200, "a public video needs no valid grant");
    for path in &paths {
        let answer = anonymous.request(Method::GET, &bare(path)).send().await.unwrap();
        assert_eq!(answer.status(), 200, "{path}");
        assert!(answer.headers()["cache-control"].to_str().unwrap().starts_with("public"), "{path}");
    }
    assert_eq!(anonymous.json(&video).await["owner"], json!(null), "names are not for strangers");
    assert_eq!(anonymous.status(Method::DELETE, &video).await, 401);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ffmpeg_plays_a_private_video_without_cookies() {
    let dir = tempfile::tempdir().unwrap();
    let web = TestApp::start(&[]).await;
    let People { owner, .. } = People::of(&web).await;
    let id = owner.upload(&clips::clip(dir.path(), "clip.mp4", 4, "320x180"), "private").await;
    let playback = owner.ready(&id).await["playback"].clone();
    for manifest in ["dash", "hls"] {
        let url = format!("{}{}", web.origin, playback[manifest].as_str().unwrap());
        let probe = std::process::Command::new("ffprobe")
            .args([
                "-v",
                "error",
                "-count_packets",
                "-select_streams",
                "v:0",
                "-show_entries",
                "stream=nb_read_packets",
            ])
            .args(["-of", "csv=p=0", &url])
            .output()
            .unwrap();
        let frames = String::from_utf8(probe.stdout).unwrap();
        let errors = String::from_utf8(probe.stderr).unwrap();
        let first = frames.split([',', '\n']).find(|count| !count.is_empty()).unwrap_or_default();
        assert!(first.parse::<u32>().unwrap_or_default() >= 90, "{manifest}: {frames} {errors}");
    }
}
