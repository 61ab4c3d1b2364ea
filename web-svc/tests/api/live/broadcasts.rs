//! A broadcast from its first picture to the finished video.

use std::{fs, time::Duration};

use reqwest::Method;
use serde_json::json;
use triton_testkit::{eventually, rtmp_argument};

use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    support::{
        backups::walk,
        callers::People,
        fixture::{clicks, frame_numbers, make, numbered},
        room::Room,
        test_app::TestApp,
    },
};

fn blobs_named(web: &TestApp, part: &str) -> usize {
    let paths = walk(&web.data_dir()).into_iter().map(|file| file.to_str().unwrap().to_owned());
    paths.filter(|path| path.contains("/blobs/") && path.contains(part)).count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn broadcast_plays_at_once_and_becomes_a_video_with_every_frame() {
    let web = TestApp::start(&[&rtmp_argument()]).await;
    let People { anonymous, owner, viewer, .. } = People::of(&web).await;
    let room = Room::of(&owner, json!({"title": "Assembly"})).await;
    // The sender's clock passes 24 bits after two seconds.
    room.send_all("", &room.clip(8, "256:144", ""), "-output_ts_offset 16775").await;
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    assert_eq!((&video["state"], &video["title"]), (&json!("processing"), &json!("Assembly")));
    assert!(video["live"]["stream"] == room.stream["id"] && video["download"].is_null(), "{video}");
    let (live, dash) = (room.folder(&video, "144p").await, video["playback"]["dash"].as_str().unwrap().to_owned());
    room.wait_for_segments(&live, 9).await;
    assert!(room.text(&dash).await.contains(r#"type="dynamic""#));
    assert!(owner.get(video["playback"]["poster"].as_str().unwrap()).await.1.starts_with(b"\xff\xd8"), "a JPEG");
    let open = |path: &str| path[path.find("/media/").unwrap()..].to_owned();
    for hidden in [path.clone(), open(&dash), open(&live) + "index.m3u8", open(&live) + "seg-00001.m4s"] {
        assert_eq!((anonymous.get(&hidden).await.0.as_u16(), viewer.get(&hidden).await.0.as_u16()), (404, 404));
    }
    assert_eq!(owner.get(&format!("{path}/download")).await.0, 409);
    let mut frames = room.frames(&video, "144p").await;
    room.assert_in_sync(&video, &frames, &[1, 4, 7]).await;
    frames.dedup();
    assert_eq!(frames, (0..200).collect::<Vec<_>>());

    let ended = room.end(&path).await;
    assert!(ended["live"].is_null() && ended["playable"] == true, "{ended}");
    let video = room.ready(&path).await;
    let frames = room.frames(&video, "144p").await;
    assert_eq!(frames, (0..200).collect::<Vec<_>>());
    room.assert_in_sync(&video, &frames, &[1, 4, 7]).await;
    // Open players watch on.
    assert!(room.text(&format!("{live}index.m3u8")).await.ends_with(".m4s\n#EXT-X-ENDLIST\n"));
    let edge = room.edge(&live).await;
    assert_eq!(edge.recorded, 9);
    let pinned = room.text(&format!("{dash}?broadcast")).await;
    let length = format!(r#"mediaPresentationDuration="PT{}S""#, f64::from(edge.number * 96) / 100.0);
    assert!(pinned.contains(&length) && pinned.contains("<BaseURL>1/"), "{pinned}");
    assert_eq!(frame_numbers(&room.save(&live).await).last(), Some(&199));

    let keep = json!({"keep": [{"start_ms": 2000, "end_ms": 4000}]});
    owner.send(Method::PUT, &format!("{path}/cuts"), keep, 202).await;
    assert_eq!(room.frames(&room.ready(&path).await, "144p").await, (50..100).collect::<Vec<_>>());
    assert_eq!(owner.get(&format!("{live}seg-00001.m4s")).await.0, 404);
    web.tidy_until(|| async { blobs_named(&web, "live-") + blobs_named(&web, "run-") == 0 }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn returning_sender_continues_with_another_size_and_sound() {
    let web = TestApp::start(&[&rtmp_argument()]).await;
    let room = Room::of(&People::of(&web).await.owner, json!({"title": "Concert"})).await;
    let parts =
        [("256:144", "-an -t 4"), ("512:288", "-ss 4 -t 4"), ("256:144", "-ss 8 -ar 22050 -profile:v baseline")];
    let mut path = String::new();
    for (size, options) in parts {
        room.send_all("", &room.clip(12, size, options), "").await;
        path = if path.is_empty() { room.next_video("").await } else { path };
    }
    assert_eq!(room.next_video("").await, path);
    let video = room.wait(&path, |video| video["playable"] == true).await;
    let live = room.folder(&video, "144p").await;
    room.wait_for_segments(&live, 13).await;
    assert!(blobs_named(&web, "live-3-") > 0);
    let frames = room.frames(&video, "144p").await;
    assert!(frames.is_sorted() && frames.last() == Some(&299), "{frames:?}");
    room.assert_in_sync(&video, &frames, &[6, 11]).await;
    room.assert_fits_init(&live).await;

    // Nobody returns.
    eventually(SETTLE_DEADLINE, || async {
        web.clock().advance(Duration::from_secs(5));
        room.owner.json(&path).await["live"].is_null()
    })
    .await;
    assert_eq!(room.owner.json(&format!("{path}/live")).await["end"]["kind"], "sender-left");
    let video = room.ready(&path).await;
    let mut frames = room.frames(&video, "144p").await;
    room.assert_in_sync(&video, &frames, &[5, 7, 9, 11]).await;
    assert_eq!(video["height"], 288, "the size of the largest part");
    assert!(frames.len() < 310, "the time between two connections is left out");
    frames.dedup();
    assert_eq!(frames, (0..300).collect::<Vec<_>>());

    web.clock().advance(Duration::from_hours(13));
    room.owner.send(Method::PATCH, &path, json!({"title": "Yesterday"}), 200).await;
    web.tidy_until(|| async { blobs_named(&web, "run-") == 0 }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slices_over_http_survive_a_restart_and_become_the_original() {
    let mut web = TestApp::start(NO_ENCODING).await;
    let room = Room::of(&People::of(&web).await.owner, json!({"title": "unused"})).await;
    let formats = [
        ("webm", "-c:v libvpx -deadline realtime -c:a libopus -live 1 -cluster_time_limit 1000"),
        ("mp4", "-c:v libx264 -preset ultrafast -movflags frag_keyframe+empty_moov+default_base_moof"),
    ];
    for (extension, options) in formats {
        let clip = room.file(extension);
        make(&clip, &[numbered("25", 400, "256:144"), clicks(16.0)].concat(), &format!("-g 25 {options}"));
        let content = fs::read(&clip).unwrap();
        let slices: Vec<_> = content.chunks(content.len().div_ceil(28)).collect();
        let video = room.owner.send(Method::POST, "/api/v1/broadcasts", json!({"title": "Screen"}), 201).await;
        let path = format!("/api/v1/videos/{}", video["id"].as_str().unwrap());
        let put = async |number: usize, slice: &[u8]| {
            let request = room.owner.request(Method::PUT, &format!("{path}/slices/{number}"));
            request.body(slice.to_vec()).send().await.unwrap().status().as_u16()
        };
        for (number, slice) in slices.iter().enumerate() {
            assert_eq!(put(number, slice).await, 204);
            if number == 20 {
                let answers = [put(20, slice).await, put(20, b"other").await, put(22, slice).await, put(21, b"").await];
                assert_eq!(answers, [204, 422, 422, 422]);
                let video = room.wait(&path, |video| video["playable"] == true).await;
                room.wait_for_segments(&room.folder(&video, "144p").await, 9).await;
                web.restart().await;
            }
        }
        let video = room.owner.json(&path).await;
        room.wait_for_segments(&room.folder(&video, "144p").await, 15).await;
        room.end(&path).await;
        assert_eq!((put(28, b"late").await, &video["visibility"]), (409, &json!("private")));
        let mut frames = room.frames(&video, "144p").await;
        room.assert_in_sync(&video, &frames, &[2, 15]).await;
        frames.dedup();
        assert_eq!(frames, (0..400).collect::<Vec<_>>(), "{extension}");
        let video = room.wait(&path, |video| video["download"].is_string()).await;
        assert!(video["files"]["file_name"].as_str().unwrap().ends_with(extension));
        assert!(room.owner.get(&format!("{path}/download")).await.1 == content);
    }
}
