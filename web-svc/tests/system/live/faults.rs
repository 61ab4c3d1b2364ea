//! Broadcasts while parts of the installation die or are too slow.

use std::{fs, time::Duration};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;
use tokio::time::{Instant, sleep};
use triton_testkit::{Program, WebService, eventually};

use crate::{
    NO_ENCODING, READY_DEADLINE, SETTLE_DEADLINE,
    support::{
        backups::Backups,
        callers::Caller,
        fixture::{frame_numbers, make, run, words},
        room::Room,
    },
    system::{
        backup::lost_catalog::{files_named, run as run_web_svc},
        several_services::installation::Installation,
    },
};

const RTMP: &str = "--rtmp-listen=127.0.0.1:0";

async fn public_room(web: &WebService) -> Room {
    Room::of(&Caller::anonymous(&web.origin), json!({"title": "Wedding", "visibility": "public"})).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn broadcast_survives_a_storage_node_the_etcd_leader_and_its_web_service() {
    let mut installation = Installation::start(3, &[RTMP, "--x264-preset=ultrafast"]).await;
    let (leader, other) = installation.leader().await;
    let mut room = public_room(&installation.webs[leader]).await;
    let clip = room.clip(60, "256:144", "");
    let (_sender, started) = (room.send("-re", &clip, "").await, Instant::now());
    let path = room.next_video("").await;
    // From here on, everybody except the sender uses the other web service.
    room.owner = room.owner.at(&installation.webs[other].origin);
    let video = room.wait(&path, |video| video["playable"] == true).await;
    let (live, watched) = (room.folder(&video, "144p").await, room.file("mp4"));
    let master = format!("{}{}", installation.webs[other].origin, video["playback"]["hls"].as_str().unwrap());
    let viewer = Program::at("ffmpeg", room.file("log")).args(words("-nostdin -v error -live_start_index 0 -i"));
    let mut viewer = viewer.arg(master).args(words("-c copy")).arg(&watched).start();
    room.wait(&format!("{path}/live"), |status| status["viewers"] == 1).await;

    installation.nodes[0].process.kill();
    installation.etcd.kill_leader().await;
    room.wait_for_segments(&live, room.segments(&live).await + 6).await;
    installation.webs[leader].process.kill();
    let sent_s = started.elapsed().as_secs();
    assert!(sent_s < 50, "the clip is too short for this machine");
    room.send_all("-ss 54", &clip, "").await;
    assert_eq!(room.next_video("").await, path);
    room.wait_for_segments(&live, usize::try_from(sent_s).unwrap() + 3).await;
    room.end(&path).await;

    assert!(viewer.wait(SETTLE_DEADLINE).success(), "{}", viewer.log());
    let watched = frame_numbers(watched.to_str().unwrap());
    assert!(watched.is_sorted() && (watched[0], watched.last()) == (0, Some(&1499)), "{watched:?}");
    let video = room.ready(&path).await;
    let mut frames = room.frames(&video, "144p").await;
    room.assert_in_sync(&video, &frames, &[2, 57]).await;
    frames.dedup();
    // The last frames before the death may lack those that were to be sent after them.
    let whole = frames.iter().zip(0..).take_while(|(frame, expected)| **frame == *expected).count();
    assert!(whole as u64 >= (sent_s - 2) * 25, "{whole} frames after {sent_s} s");
    assert!(frames.ends_with(&(1350..1500).collect::<Vec<_>>()) && frames.len() <= whole + 150 + 29, "{frames:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn broadcast_is_recovered_without_any_catalog_and_backed_up() {
    let (backups, mut web) = (Backups::in_directory(), WebService::start(&[RTMP]).await);
    let mut room = public_room(&web).await;
    for options in ["-t 3", "-ss 3"] {
        room.send_all("", &room.clip(6, "256:144", options), "").await;
    }
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    room.wait_for_segments(&room.folder(&video, "144p").await, 7).await;
    // A broadcast does not disturb a backup, which has it only after its end.
    backups.run(&web, "create", 0);
    web.process.kill();
    for file in files_named(&web, "/catalog") {
        fs::remove_file(file).unwrap();
    }
    assert!(run_web_svc(&web, &["recover"], 0).contains("1 original"));
    web.restart().await;
    web.client().open_site().await.unwrap();
    let video = room.ready(&path).await;
    assert_eq!(video["visibility"], "private");

    room = public_room(&web).await;
    backups.run(&web, "create --take-over", 0);
    let new = WebService::start(&[RTMP]).await;
    backups.run(&new, "restore", 0);
    new.client().open_site().await.unwrap();
    room.owner = room.owner.at(&new.origin);
    let mut frames = room.frames(&room.ready(&path).await, "144p").await;
    frames.dedup();
    assert_eq!(frames, (0..150).collect::<Vec<_>>());
    room.send_all("", &room.clip(1, "256:144", ""), "").await;
    room.next_video(&path).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_machine_drops_frames_and_keeps_the_original() {
    let arguments = [NO_ENCODING, &[RTMP]].concat();
    let web = WebService::start_with(&arguments, |program| program.env("TRITON_TEST_KEEP_FRAMES", "0")).await;
    let room = public_room(&web).await;
    let (clip, picture) = (room.file("flv"), ["-f", "lavfi", "-i", "testsrc2=s=854x480:r=25:d=2"].map(str::to_owned));
    make(&clip, &picture, "-c:v libx264 -preset ultrafast -b:v 2M");
    let mut sender = room.send("-re -stream_loop -1", &clip, "").await;
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    let (live, started) = (room.folder(&video, "480p").await, Instant::now());

    // If the machine of the test is slow itself, the service may be replacing the encoder right now.
    let encoder = loop {
        let threads = fs::read_dir(format!("/proc/{}/task", web.process.pid())).unwrap().flatten();
        let children: String = threads.flat_map(|thread| fs::read_to_string(thread.path().join("children"))).collect();
        if let Ok(only) = children.trim().parse() {
            break Pid::from_raw(only).unwrap();
        }
        assert!(started.elapsed() < SETTLE_DEADLINE, "there is no single encoder: {children}");
        sleep(Duration::from_millis(20)).await;
    };
    while kill_process(encoder, Signal::STOP).is_ok() {
        assert!(started.elapsed() < SETTLE_DEADLINE, "the encoder is never replaced");
        sleep(Duration::from_millis(480)).await;
        kill_process(encoder, Signal::CONT).ok();
        sleep(Duration::from_millis(20)).await;
    }
    room.wait(&format!("{path}/live"), |status| status["problems"][0]["kind"] == "slow-machine").await;
    let sent = usize::try_from(started.elapsed().as_secs()).unwrap() + 2;
    eventually(READY_DEADLINE, || async { room.segments(&live).await >= sent }).await;
    sender.terminate(SETTLE_DEADLINE);
    room.end(&path).await;

    let heights = |file: &str| {
        let (output, errors) = run(
            "ffprobe",
            &[&words("-v error -select_streams v -show_entries frame=height -of default=nw=1:nk=1")[..], &[file]]
                .concat(),
        );
        assert_eq!(errors, "");
        String::from_utf8(output).unwrap().lines().map(|line| line.parse().unwrap()).collect::<Vec<u32>>()
    };
    let shown = heights(&room.save(&live).await);
    let original = room.file("flv");
    let count = 24 * room.segments(&live).await;
    assert!(shown.len() < count && shown.iter().all(|height| *height == 480), "{} of {count} frames", shown.len());
    room.assert_fits_init(&live).await;
    room.wait(&path, |video| video["download"].is_string()).await;
    fs::write(&original, room.owner.get(&format!("{path}/download")).await.1).unwrap();
    let kept = heights(original.to_str().unwrap());
    assert!(kept.len() + 24 >= count && kept.iter().all(|height| *height == 480));
}
