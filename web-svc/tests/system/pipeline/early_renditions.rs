//! All of a video plays while its ladder is encoded. The tests hold the ladder back, so none of them races it.

use std::path::{Path, PathBuf};

use futures_util::{StreamExt as _, future::join_all, stream};
use triton_api::{
    VideoId,
    rest::{
        editing::{NewCuts, TimeRange},
        video::PosterTime,
    },
};
use triton_media::segment_file;
use triton_testkit::{PausableProgram, Site, WebService, clips, eventually};

use crate::{
    READY_DEADLINE,
    support::{
        fixture::{clicks, frame_numbers, make, numbered},
        test_app::TestApp,
    },
    system::several_services::installation::Installation,
};

/// Two minutes are long enough for early renditions, however small the frames are.
const FRAMES: u32 = 121 * 25;

fn clip(dir: &Path) -> PathBuf {
    let path = dir.join("long.mkv");
    let inputs = [numbered("25", FRAMES, "64:36"), clicks(121.0)].concat();
    make(&path, &inputs, "-c:v libx264 -preset ultrafast -g 50 -c:a aac -metadata location=+48.1372+011.5756/");
    path
}

/// A service with a playable video whose ladder has not begun.
struct Held {
    web: WebService,
    ladder: PausableProgram,
    id: VideoId,
}

impl Held {
    async fn start() -> Self {
        let (dir, ladder) = (tempfile::tempdir().unwrap(), PausableProgram::ladder());
        ladder.pause();
        let web = WebService::start_with(&["--sandbox", "off"], |program| program.env("PATH", &ladder.path)).await;
        let id = web.upload(&clip(dir.path())).await.id;
        until_playable(&web, id).await;
        Self { web, ladder, id }
    }

    async fn get(&self, file: &str) -> reqwest::Response {
        get_whole(format!("{}/media/{}/{file}", self.web.origin, self.id)).await
    }

    /// Returns the head of a segment that nobody encodes.
    async fn pending_segment(&mut self) -> reqwest::Response {
        self.web.process.kill();
        self.web.process.add_args(["--transcode-slots=0"]);
        self.web.restart().await;
        reqwest::get(format!("{}/media/{}/1/early/seg-00040.m4s", self.web.origin, self.id)).await.unwrap()
    }

    async fn finish(&self) {
        self.ladder.resume();
        self.web.ready(self.id, READY_DEADLINE).await;
    }
}

/// Waits for the body, because the head can come before the segment exists.
async fn get_whole(url: String) -> reqwest::Response {
    let answer = reqwest::get(url).await.unwrap();
    http::Response::builder().status(answer.status()).body(answer.bytes().await.unwrap()).unwrap().into()
}

/// The number of blobs that exist among those of the heads and of the piece at segment 40.
async fn early_blobs(site: &Site, id: VideoId) -> usize {
    let mut count = 0;
    for file in ["early/init.mp4", "early/seg-00001.m4s", "early/seg-00040.m4s", "audio-0-early/seg-00001.m4s"] {
        count += usize::from(site.node().head(&format!("v/{id}/1/{file}").parse().unwrap()).await.is_ok());
    }
    count
}

async fn until_playable(web: &WebService, id: VideoId) {
    eventually(READY_DEADLINE, async || web.client().video(id).await.is_ok_and(|video| video.playable)).await;
}

/// The subjects of the jobs for the early video.
async fn pieces(web: &Site) -> Vec<String> {
    let jobs = web.client().jobs(None).await.unwrap().items;
    jobs.into_iter().map(|job| job.subject).filter(|subject| subject.starts_with("early video")).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ffmpeg_gets_every_frame_before_the_ladder_has_begun() {
    let held = Held::start().await;
    assert_eq!(pieces(&held.web).await, ["early video, from segment 1"], "nobody has watched");
    let media = format!("{}/media/{}", held.web.origin, held.id);
    assert_eq!(frame_numbers(&format!("{media}/master.m3u8")), (0..FRAMES).collect::<Vec<_>>());
    assert_eq!(clips::complaints(&format!("{media}/manifest.mpd")), "");
    for file in ["early/init.mp4", "early/seg-00001.m4s", "audio-0-early/init.mp4"] {
        let bytes = held.get(&format!("1/{file}")).await.bytes().await.unwrap();
        assert!(!String::from_utf8_lossy(&bytes).contains("48.137"), "{file} tells the place");
    }
    for missing in ["1/early/seg-00063.m4s", "1/early/seg-1.m4s", "1/audio-1-early/init.mp4", "2/early/init.mp4"] {
        assert_eq!(held.get(missing).await.status(), 404, "{missing}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn viewers_who_jump_at_the_same_time_get_every_frame() {
    let held = Held::start().await;
    let segment = async |number: u32| {
        let answer = held.get(&format!("1/early/{}", segment_file(number))).await;
        answer.error_for_status().unwrap().bytes().await.unwrap()
    };
    // The jumps cut the pieces of the first viewer short.
    let (watched, ()) = tokio::join!(stream::iter(1..=30).then(segment).collect::<Vec<_>>(), async {
        for number in [60, 25, 50, 15, 40] {
            segment(number).await;
        }
    });
    let (init, dir) = (held.get("1/early/init.mp4").await.bytes().await.unwrap(), tempfile::tempdir().unwrap());
    let file = dir.path().join("watched.mp4");
    std::fs::write(&file, [vec![init], watched].concat().concat()).unwrap();
    let numbers = frame_numbers(file.to_str().unwrap());
    assert!(
        numbers.len() > 29 * 50 && numbers.iter().copied().eq(0..u32::try_from(numbers.len()).unwrap()),
        "{numbers:?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn listed_renditions_answer_as_soon_as_the_ladder_begins() {
    let held = Held::start().await;
    let name = held.web.client().video(held.id).await.unwrap().renditions.remove(0).name;
    let [playlist, segment] = ["index.m3u8", "seg-00001.m4s"].map(|file| format!("1/{name}/{file}"));
    let resume = async {
        // The requests have to arrive first.
        tokio::time::sleep(std::time::Duration::from_millis(500)).await;
        held.ladder.resume();
    };
    let (playlist, segment, ()) = tokio::join!(held.get(&playlist), held.get(&segment), resume);
    assert_eq!([playlist.status(), segment.status()], [200, 200]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn frame_of_an_early_rendition_becomes_the_poster() {
    let held = Held::start().await;
    let video = held.web.client().put_poster_at(held.id, PosterTime { time_ms: 90_000 }).await.unwrap();
    assert!(video.playback.unwrap().poster_chosen);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn waiting_requests_get_nothing_after_their_viewer_has_lost_access() {
    let held = Held::start().await;
    let name = held.web.client().video(held.id).await.unwrap().renditions.remove(0).name;
    held.ladder.pause_everything();
    let status = async |rendition: &str, number| {
        let url = format!("{}/media/{}/1/{rendition}/{}", held.web.origin, held.id, segment_file(number));
        // With a range, the head waits for the segment.
        reqwest::Client::new().get(url).header("range", "bytes=0-9").send().await.unwrap().status()
    };
    let withdraw = async {
        eventually(READY_DEADLINE, async || pieces(&held.web).await.len() == 2).await;
        held.web.client().delete(held.id).await.unwrap();
        held.ladder.resume();
    };
    let (of_ladder, early, ()) = tokio::join!(status(&name, 1), status("early", 40), withdraw);
    assert_eq!([of_ladder, early], [404, 404]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn open_player_continues_after_the_video_is_ready_until_it_is_cut() {
    let held = Held::start().await;
    held.finish().await;
    assert!(!held.get("master.m3u8").await.text().await.unwrap().contains("early"));
    for file in ["early/index.m3u8", "early/seg-00040.m4s", "audio-0-early/seg-00020.m4s"] {
        assert_eq!(held.get(&format!("1/{file}")).await.status(), 200, "{file}");
    }
    assert_eq!(early_blobs(&held.web, held.id).await, 4);
    let keep = vec![TimeRange { start_ms: 0, end_ms: 4000 }];
    held.web.client().cut(held.id, &NewCuts { keep }).await.unwrap();
    held.web.ready(held.id, READY_DEADLINE).await;
    for file in ["early/index.m3u8", "early/seg-00040.m4s", "early/seg-00050.m4s", "audio-0-early/seg-00020.m4s"] {
        assert_eq!(held.get(&format!("1/{file}")).await.status(), 404, "{file}");
    }
    held.web.tidy_until(async || early_blobs(&held.web, held.id).await == 0).await;
    assert_eq!(pieces(&held.web).await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn early_renditions_of_a_ready_video_expire_after_twelve_hours() {
    let (web, dir) = (TestApp::start(&[]).await, tempfile::tempdir().unwrap());
    let id = web.upload(&clip(dir.path())).await.id;
    web.ready(id, READY_DEADLINE).await;
    let status = async |file| get_whole(format!("{}/media/{id}/1/{file}", web.origin)).await.status();
    web.pass_hours(11);
    assert_eq!(status("early/seg-00040.m4s").await, 200);
    assert_eq!(early_blobs(&web, id).await, 4);
    web.pass_hours(2);
    web.tidy_until(async || early_blobs(&web, id).await == 0 && pieces(&web).await.is_empty()).await;
    assert_eq!(status("early/seg-00050.m4s").await, 404);
    assert_eq!(status("audio-0-early/seg-00020.m4s").await, 200, "the page keeps this address");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleted_video_causes_no_work_and_leaves_nothing() {
    let held = Held::start().await;
    assert_eq!(held.get("1/early/seg-00040.m4s").await.status(), 200);
    held.web.client().delete(held.id).await.unwrap();
    for file in ["1/early/seg-00040.m4s", "1/early/seg-00020.m4s"] {
        assert_eq!(held.get(file).await.status(), 404, "{file}");
    }
    assert_eq!(pieces(&held.web).await.len(), 2);
    held.web.client().delete_permanently(held.id).await.unwrap();
    held.web.tidy_until(async || held.web.node().info().await.unwrap().blobs == 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn viewers_of_two_web_services_cause_the_work_of_one_and_outlive_a_worker() {
    let installation = Installation::start(1, &["--transcode-slots", "0"]).await;
    let (etcd, ladder) = (installation.etcd.url(), PausableProgram::ladder());
    ladder.pause();
    let start_worker =
        || WebService::worker_with(&etcd, &["--sandbox", "off"], |program| program.env("PATH", &ladder.path));
    let mut worker = start_worker().await;
    let id = installation.webs[0].upload(&clip(installation.dir())).await.id;
    until_playable(&installation.webs[0], id).await;
    installation.wait_for_video(1, id).await;
    worker.process.kill();
    let watch = async |viewer: usize| {
        let url = format!("{}/media/{id}/1/early/seg-00040.m4s", installation.webs[viewer % 2].origin);
        reqwest::get(url).await.unwrap().error_for_status().unwrap().bytes().await.unwrap()
    };
    let (segments, _other) = tokio::join!(join_all((0..25).map(watch)), start_worker());
    assert!(segments.iter().all(|segment| !segment.is_empty() && *segment == segments[0]));
    assert_eq!(pieces(&installation.webs[0]).await, ["early video, from segment 1", "early video, from segment 40"]);
    ladder.resume();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn segment_that_fails_after_its_early_head_does_not_look_complete() {
    let mut held = Held::start().await;
    let answer = held.pending_segment().await;
    assert_eq!(answer.status(), 200);
    assert_eq!(answer.headers()["server-timing"], "encode;desc=pending");
    held.web.client().delete_permanently(held.id).await.unwrap();
    assert!(answer.bytes().await.is_err());
}
