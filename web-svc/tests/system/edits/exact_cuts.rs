//! Cuts keep exactly the chosen frames, with the sound in step.

use std::ops::Range;

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{WebService, clips, eventually};

use super::edited_video::{EditedVideo, keep, numbered_clip};
use crate::{
    READY_DEADLINE,
    support::{
        callers::Caller,
        fixture::{click_times, frame_numbers, frame_numbers_through, make, numbered, run, words},
    },
};

const NTSC_FRAME_SECONDS: f64 = 1.001 / 30.0;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_rendition_has_the_kept_frames_and_the_sound_stays_in_step() {
    let (web, dir) =
        (WebService::start(&["--x264-preset", "veryfast", "--ladder", "full"]).await, tempfile::tempdir().unwrap());
    let (clip, caller) = (numbered_clip(&dir, "30000/1001", 1200, "320:240"), Caller::anonymous(&web.origin));
    let video = EditedVideo::upload(&caller, dir, &clip).await;
    let before = video.renditions().await;
    // Segments begin at the frames 45, 165, 285, 405 and so on. The later parts each have one click.
    let mut frames = vec![10..11, 20..44, 45..165, 166..440];
    frames.extend((16..34).map(|second| second * 30 - 4 - second % 5..second * 30 + 17 + second % 3));
    frames.push(1100..1200);
    let ms = |frame: u32| (u64::from(frame) * 1001 + 15) / 30;
    let parts: Vec<_> = frames.iter().map(|part| ms(part.start)..ms(part.end)).collect();
    let shown = video.cut(&parts).await;
    video.assert_shows(&frames).await;

    let after = video.renditions().await;
    assert_eq!(after.len(), 3, "two video renditions and the audio");
    let audio = &after.iter().find(|(name, _)| name == "audio-0").unwrap().1;
    assert_clicks(&video.save(&caller, audio).await, &frames);
    for manifest in ["dash", "hls"] {
        assert_eq!(clips::complaints(&format!("{}{}", web.origin, shown["playback"][manifest].as_str().unwrap())), "");
    }

    // The segment from frame 285 on is a copy.
    let uncut = before.last().unwrap().1[4].replace(&format!("/media/{}", video.id), &video.path("/uncut"));
    let media = caller.get(&uncut).await.1.split_off(3000);
    let mut copies = 0;
    for path in &after.last().unwrap().1 {
        copies += usize::from(caller.get(path).await.1.ends_with(&media));
    }
    assert_eq!(copies, 1);

    let download = shown["download"].as_str().unwrap().to_owned();
    let file = video.save(&caller, std::slice::from_ref(&download)).await;
    assert_eq!(frame_numbers(&file), frames.iter().cloned().flatten().collect::<Vec<_>>());
    assert_clicks(&file, &frames);
    assert_eq!(
        run("ffprobe", &words(&format!("-v error -show_entries stream=start_time -of csv=p=0 {file}"))).0,
        b"0.000000\n0.000000\n"
    );
    let part = caller.request(Method::GET, &download).header("range", "bytes=5000-59999").send().await.unwrap();
    assert!(part.bytes().await.unwrap() == std::fs::read(file).unwrap()[5000..60_000]);

    let undone = video.send(Method::DELETE, "/cuts", Value::Null, 200).await;
    assert_eq!((&undone["state"], &undone["cuts"]), (&json!("ready"), &Value::Null));
    assert_eq!(video.renditions().await, before);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cut_may_end_with_the_last_block_of_the_audio() {
    let (web, dir) = (WebService::start(&[]).await, tempfile::tempdir().unwrap());
    let clip = dir.path().join("lesson.mp4");
    let tone = ["-f", "lavfi", "-i", "sine=r=48000:d=8"].map(str::to_owned).to_vec();
    make(&clip, &[numbered("25", 200, "160:90"), tone].concat(), "-c:v libx264 -preset ultrafast -c:a aac");
    let video = EditedVideo::upload(&Caller::anonymous(&web.origin), dir, &clip).await;
    video.cut(std::slice::from_ref(&(5000..8000))).await;
    video.assert_shows(std::slice::from_ref(&(125..200))).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn screen_without_its_repeated_pictures_is_cut_exactly() {
    let web = WebService::start_with_default_preset(&[]).await;
    let dir = tempfile::tempdir().unwrap();
    let clip = dir.path().join("screen.mp4");
    // A small number at the very edge changes every 17 frames.
    let slide =
        "-f lavfi -i testsrc2=s=640x360:r=25,trim=end_frame=1,loop=407:1,setpts=N".split(' ').map(str::to_owned);
    // The pixel format rules out passthrough.
    let options = "-filter_complex overlay -c:v libx264 -preset veryfast -g 500 -sc_threshold 0 -pix_fmt yuv444p";
    make(&clip, &[slide.collect(), numbered("25/17", 24, "64:16")].concat(), options);
    let video = EditedVideo::upload(&Caller::anonymous(&web.origin), dir, &clip).await;
    let shown = |file: &str| frame_numbers_through(file, "fps=25,crop=64:16:0:0");
    let top = async || {
        let renditions = video.renditions().await;
        video.save(&video.owner, &renditions.iter().find(|(name, _)| name == "360p").unwrap().1).await
    };
    let whole = top().await;
    assert_eq!(shown(&whole), (0..408).map(|frame| frame / 17).collect::<Vec<_>>());
    // WebKitGTK needs every third frame.
    let kept = frame_numbers_through(&whole, "crop=64:16:0:0").len();
    assert!((408 / 3..408 / 2).contains(&kept), "{kept}");

    // Segments begin at the frames 37, 137 and 337.
    let cut = video.cut(&[1440..1520, 4000..14_000]).await;
    let expected: Vec<u32> = (36..38).chain(100..350).map(|frame| frame / 17).collect();
    assert_eq!(shown(&top().await), expected);
    assert_eq!(shown(&video.save(&video.owner, &[cut["download"].as_str().unwrap().to_owned()]).await), expected);
}

/// Each click of the original lies at a full second.
fn assert_clicks(file: &str, frames: &[Range<u32>]) {
    let (mut expected, mut kept_seconds) = (Vec::new(), 0.0);
    for part in frames {
        let [start, end] = [part.start, part.end].map(|frame| f64::from(frame) * NTSC_FRAME_SECONDS);
        let seconds = (0..60).map(f64::from).filter(|second| (start..end).contains(second));
        expected.extend(seconds.map(|second| kept_seconds + second - start));
        kept_seconds += end - start;
    }
    let heard = click_times(file);
    assert_eq!(heard.len(), expected.len(), "{heard:?} instead of {expected:?}");
    for (heard, expected) in heard.into_iter().zip(expected) {
        assert!((heard - expected).abs() < 0.003, "a click at {heard} instead of {expected}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn passthrough_and_av1_are_cut_and_a_tone_does_not_click() {
    let (web, dir) = (WebService::start(&["--av1"]).await, tempfile::tempdir().unwrap());
    let (clip, caller) = (dir.path().join("camera.mp4"), Caller::anonymous(&web.origin));
    let tone = ["-f", "lavfi", "-i", "sine=f=100:r=48000:d=8,volume=4"].map(str::to_owned).to_vec();
    make(
        &clip,
        &[numbered("25", 200, "854:480"), tone].concat(),
        "-c:v libx264 -preset veryfast -g 50 -sc_threshold 0 -c:a aac",
    );
    let video = EditedVideo::upload(&caller, dir, &clip).await;
    let has_av1 = async || video.renditions().await.iter().any(|(name, _)| name.contains("av1"));
    eventually(READY_DEADLINE, has_av1).await;
    assert!(web.text("/api/v1/admin/metadata").await.contains(r#""copies_top":true"#));

    video.cut(&[1000..6400, 7040..7600]).await;
    eventually(READY_DEADLINE, has_av1).await;
    video.assert_shows(&[25..160, 176..190]).await;

    // A frequency that fits no whole number of times into a frame makes the waveform jump at the cut.
    let other = video.dir.path().join("tone.mkv");
    let tone = ["-f", "lavfi", "-i", "sine=f=106.25:r=48000:d=2,volume=4"].map(str::to_owned).to_vec();
    make(&other, &[numbered("25", 50, "160:90"), tone].concat(), "-c:v libx264 -preset ultrafast -c:a flac");
    let video = EditedVideo::upload(&caller, tempfile::tempdir().unwrap(), &other).await;
    video.cut(&[0..680, 760..2000]).await;
    let file = video.save(&caller, &[video.path("/download?cut=true")]).await;
    let samples = run("ffmpeg", &words(&format!("-v error -i {file} -ss 0.1 -t 1.5 -ac 1 -f s16le -"))).0;
    let samples: Vec<i16> = samples.as_chunks().0.iter().map(|sample| i16::from_le_bytes(*sample)).collect();
    assert!(*samples.iter().max().unwrap() > 10_000);
    let step_max = samples.windows(2).map(|pair| pair[0].abs_diff(pair[1])).max().unwrap();
    assert!(step_max < 1000, "the waveform jumps by {step_max}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bad_parts_are_refused_and_the_latest_cuts_win() {
    let web = WebService::start(&[]).await;
    let video = EditedVideo::of(&Caller::anonymous(&web.origin)).await;
    let many: Vec<_> = (0..201).map(|part| part * 50..part * 50 + 40).collect();
    for (parts, reason) in [
        (&[][..], "1 to 200 parts"),
        (&many, "not 201"),
        (&[0..2000, 1000..3000], "must not overlap"),
        (&[0..1000, 2000..2000], "Part 2 is empty"),
        (&[20_000..30_000], "after the end"),
    ] {
        let problem = video.send(Method::PUT, "/cuts", json!({"keep": keep(parts)}), 422).await;
        assert!(problem["detail"].as_str().unwrap().contains(reason), "{problem}");
    }
    for start_ms in [400, 800, 1200] {
        video.send(Method::PUT, "/cuts", json!({"keep": keep(&[start_ms..5000])}), 202).await;
    }
    video.cut(&[2000..99_000]).await;
    video.assert_shows(&[50..300]).await;
    let waveform = video.owner.json(&video.path("/waveform")).await;
    let loud: Vec<_> =
        (0..).zip(waveform["peaks"].as_array().unwrap()).filter(|(_, peak)| peak.as_u64() > Some(150)).collect();
    assert_eq!(loud.iter().map(|(at, _)| *at).skip(1).take(3).collect::<Vec<_>>(), [20, 40, 60], "it is not cut");

    let whole = video.send(Method::PUT, "/cuts", json!({"keep": keep(&[0..12_000])}), 202).await;
    assert_eq!(whole["cuts"], Value::Null);
    video.assert_shows(&[0..300]).await;
    // Only the generation without cuts stays.
    web.tidy_until(async || web.text("/api/v1/admin/metadata").await.matches("\"plan/").count() == 1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kill_during_a_cut_leaves_the_old_or_the_new_video() {
    let mut web = WebService::start(&[]).await;
    let video = EditedVideo::of(&Caller::anonymous(&web.origin)).await;
    video.send(Method::PUT, "/cuts", json!({"keep": keep(&[1000..3000, 4000..7000, 8000..11_000])}), 202).await;
    eventually(READY_DEADLINE, async || video.owner.json(&video.path("")).await["state"] != "queued").await;
    web.process.kill();
    web.restart().await;
    let video = EditedVideo { owner: video.owner.at(&web.origin), ..video };
    let file = video.save(&video.owner, &[video.path("/download?cut=true")]).await;
    let (old, new): (Vec<u32>, Vec<u32>) = ((0..300).collect(), (25..75).chain(100..175).chain(200..275).collect());
    assert!([old, new].contains(&frame_numbers(&file)));
    video.owner.ready(&video.id).await;
    video.assert_shows(&[25..75, 100..175, 200..275]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn missing_segments_are_encoded_from_the_original() {
    let web = WebService::start(&[]).await;
    let video = EditedVideo::of(&Caller::anonymous(&web.origin)).await;
    let (_, paths) = video.renditions().await.pop().unwrap();
    let key = paths[2].replace("/media/", "v/").parse().unwrap();
    web.node().delete(&key, web.node().layout().await.unwrap().unwrap().current.epoch).await.unwrap();
    video.cut(&[1000..11_000]).await;
    video.assert_shows(&[25..275]).await;
}
