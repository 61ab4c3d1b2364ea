//! Slides get fewer rungs and keyframes. Films and camera footage keep the full ladder.

use tokio_util::sync::CancellationToken;
use triton_media::{Encoded, Plan, Settings};

use crate::{
    fixture::{frame_numbers_through, make, numbered, run, words},
    test_bench::{Published, TestBench},
};

const FULL: &str = "720p 480p 360p 240p";
const QUIET: &str = "720p 360p";
const FRAMES: u32 = 350;
/// The keyframes are ten seconds apart.
const EDITOR: &str = "-c:v libx264 -preset superfast -g 250";
/// A screen recorder pads its frames to reach the bit rate. With several threads, each run would give other pictures.
const RECORDER: &str = "-c:v libx264 -preset ultrafast -g 25 -b:v 2M -maxrate 2M -bufsize 2M -nal-hrd cbr -threads 1";
const SLIDE: &str = "color=s=640x360:r=25,trim=end_frame=1,format=yuv420p,\
    geq=lum='if(lt(mod(Y,24),7)*between(X,40,500)*gt(random(0),0.6),30,235)':cb=128:cr=128,\
    scale=1280:720:flags=neighbor,loop=-1:1,setpts=N";

/// Makes a slide with a small picture that shows the number of the frame. `filters` are applied last.
fn make_lecture(bench: &TestBench, name: &str, frames: u32, filters: &str, options: &str) {
    let slide = ["-f", "lavfi", "-i", SLIDE].map(str::to_owned).to_vec();
    let options = format!("-filter_complex overlay=shortest=1,{filters} {options}");
    make(&bench.path(name), &[slide, numbered("25", frames, "320:40")].concat(), &options);
}

/// Filters that cover the slide with a film between two times.
fn film(start_seconds: u32, end_seconds: u32) -> String {
    let enable = format!("enable='between(t,{start_seconds},{end_seconds})'");
    format!("rotate=t:bilinear=0:{enable},noise=c0s=20:c0f=t:{enable}")
}

async fn plan(bench: &TestBench, name: &str) -> Plan {
    let info = bench.probe(name).await.unwrap();
    bench.pipeline.plan(info, &bench.server.source(name), &CancellationToken::new()).await.unwrap()
}

fn names(plan: &Plan) -> String {
    plan.video_renditions().map(|rung| rung.name.as_str()).collect::<Vec<_>>().join(" ")
}

fn assert_full(plan: &Plan, name: &str) {
    assert_eq!((names(plan).as_str(), plan.is_quiet), (FULL, false), "{name}");
    assert_eq!(plan.rungs, Plan::new(plan.info.clone()).rungs, "{name}");
}

/// Checks that every rendition has every frame, and that the encoded ones have keyframes only where segments begin.
fn assert_exact_with_one_keyframe_per_segment(published: &Published) {
    let mut starts = published.plan.grid.boundaries();
    starts.pop();
    assert_eq!(published.video.len(), published.plan.video_renditions().count());
    for (position, track) in published.video.iter().enumerate() {
        let file = published.assembled(track);
        let numbers = frame_numbers_through(&file, "crop=iw/4:ih/18:0:0");
        assert_eq!(numbers, (0..FRAMES).collect::<Vec<_>>(), "{}", track.name);
        if position > 0 || !published.plan.has_passthrough {
            let (flags, _) = run("ffprobe", &words(&format!("-v error -show_entries packet=flags -of csv=p=0 {file}")));
            let flags = String::from_utf8(flags).unwrap();
            let frames = (0..).zip(flags.split_whitespace());
            let keyframes: Vec<u64> = frames.filter(|(_, flags)| flags.contains('K')).map(|(at, _)| at).collect();
            assert_eq!(keyframes, starts, "{}", track.name);
        }
    }
}

#[tokio::test]
async fn lecture_keeps_every_frame_in_two_rungs_with_one_keyframe_per_segment() {
    let bench = TestBench::with_default_preset().await;
    make_lecture(&bench, "a.mp4", FRAMES, "null", &format!("{EDITOR} -x264-params open-gop=1"));
    let plan = plan(&bench, "a.mp4").await;
    assert_eq!((names(&plan).as_str(), plan.has_passthrough), (QUIET, false));
    assert_exact_with_one_keyframe_per_segment(&bench.publish_plan("a.mp4", plan).await);
}

#[tokio::test]
async fn lecture_keeps_its_passthrough_and_av1_follows_its_ladder() {
    let bench = TestBench::with_settings(Settings { av1: true, ..Settings::default() }).await;
    make_lecture(&bench, "a.mp4", FRAMES, "null", &format!("{EDITOR} -g 140"));
    let plan = plan(&bench, "a.mp4").await;
    assert_eq!((names(&plan).as_str(), plan.has_passthrough), ("720p 360p 720p-av1", true));
    let encoded = plan.clone().without_passthrough();
    assert_eq!((names(&encoded), encoded.is_quiet, encoded.has_passthrough), (names(&plan), true, false));
    assert_exact_with_one_keyframe_per_segment(&bench.publish_plan("a.mp4", plan).await);
}

#[tokio::test]
async fn worker_that_does_not_know_quiet_plans_writes_the_same_init_segments() {
    let bench = TestBench::with_settings(Settings { av1: true, ..Settings::default() }).await;
    let bench = TestBench { pipeline: bench.pipeline.for_older_workers(), ..bench };
    make_lecture(&bench, "a.mp4", FRAMES, "null", EDITOR);
    let (plan, source) = (plan(&bench, "a.mp4").await, bench.server.source("a.mp4"));
    assert!(plan.is_quiet);
    let inits = async |plan: &Plan| {
        let (work, cancel) = (bench.directory.path(), CancellationToken::new());
        let extra = bench.pipeline.encode_extra(plan, 0, &source, work, |_| (), &cancel).await.unwrap();
        let inits = |encoded: Encoded| encoded.renditions.into_iter().map(|output| output.init).collect::<Vec<_>>();
        [inits(bench.encode_chunk(plan, 0, &source).await), inits(extra)]
    };
    assert_eq!(inits(&plan).await, inits(&Plan { is_quiet: false, ..plan.clone() }).await);
}

#[tokio::test]
async fn lecture_with_a_constant_bit_rate_is_recognized_by_its_pictures() {
    let bench = TestBench::with_default_preset().await;
    // The copied rendition is too large for many viewers, so they get the next one.
    for (name, rungs) in [("a.mkv", QUIET), ("a.ts", QUIET), ("a.mp4", "720p 480p")] {
        make_lecture(&bench, name, 275, "null", RECORDER);
        let plan = plan(&bench, name).await;
        assert_eq!((names(&plan).as_str(), plan.is_quiet), (rungs, true), "{name}");
    }
}

#[tokio::test]
async fn screen_is_quiet_although_it_scrolls_after_every_keyframe() {
    let bench = TestBench::with_default_preset().await;
    let scrolling = "pad=iw:ih*2:color=white,crop=iw:ih/2:0:'40*floor(n/100)+4*min(mod(n,100),10)'";
    make_lecture(&bench, "a.mkv", 300, scrolling, "-c:v libx264 -preset ultrafast -g 100");
    let plan = plan(&bench, "a.mkv").await;
    assert_eq!((plan.info.middle, plan.is_quiet), (triton_media::Sight::MovingPage, true));
}

#[tokio::test]
async fn lecture_with_a_film_keeps_the_full_ladder() {
    let bench = TestBench::with_default_preset().await;
    make_lecture(&bench, "a.mkv", 275, &film(6, 11), RECORDER);
    assert_full(&plan(&bench, "a.mkv").await, "in the second half");
    let options = "-c:v libx264 -preset ultrafast -g 25 -crf 30";
    make_lecture(&bench, "a.mp4", 25 * 32, &film(8, 14), options);
    assert_full(&plan(&bench, "a.mp4").await, "between the decoded places");
}

#[tokio::test]
async fn film_that_the_look_misses_plays_on_the_slowest_line_of_the_full_ladder() {
    let bench = TestBench::with_default_preset().await;
    make_lecture(&bench, "a.mkv", 25 * 23, &film(5, 10), RECORDER);
    let plan = plan(&bench, "a.mkv").await;
    assert_eq!(names(&plan), QUIET);
    let encoded = bench.encode_chunk(&plan, 1, &bench.server.source("a.mkv")).await;
    let peaks: Vec<u64> = encoded.renditions.iter().map(|output| output.track().peak_bandwidth_bps()).collect();
    // A segment of four seconds may also use the encoder's buffer of two seconds.
    let line_bps = u64::from(Plan::new(plan.info).rungs.last().unwrap().maxrate_bps) * 3 / 2;
    assert!(peaks[0] > 2 * line_bps && peaks[1] <= line_bps, "{peaks:?} for a line of {line_bps}");
}

#[tokio::test]
async fn camera_footage_keeps_the_full_ladder_even_from_a_tripod() {
    let bench = TestBench::with_default_preset().await;
    let tripod = "color=gray:s=1280x720:r=25,noise=c0s=6:c0f=t";
    for (name, graph) in [("moving.mp4", "testsrc2=s=1280x720:r=25"), ("tripod.mp4", tripod)] {
        let input = ["-f", "lavfi", "-i", graph].map(str::to_owned);
        make(&bench.path(name), &input, "-t 11 -c:v libx264 -preset ultrafast");
        assert_full(&plan(&bench, name).await, name);
    }
}

#[tokio::test]
async fn lecture_gets_the_full_ladder_on_request() {
    let bench = TestBench::with_settings(Settings { full_ladder: true, ..Settings::default() }).await;
    make_lecture(&bench, "a.mkv", 275, "null", RECORDER);
    assert_full(&plan(&bench, "a.mkv").await, "a.mkv");
}

#[tokio::test]
async fn lecture_gets_the_full_ladder_if_the_look_fails() {
    let bench = TestBench::with_default_preset().await;
    make_lecture(&bench, "a.mkv", 275, "null", RECORDER);
    let info = bench.probe("a.mkv").await.unwrap();
    assert_eq!(info.middle, triton_media::Sight::Slide);
    std::fs::write(bench.path("a.mkv"), "no longer a video").unwrap();
    let plan = bench.pipeline.plan(info, &bench.server.source("a.mkv"), &CancellationToken::new()).await;
    assert_full(&plan.unwrap(), "a.mkv");
}
