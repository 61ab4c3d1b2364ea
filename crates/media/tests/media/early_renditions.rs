//! Pieces of the early renditions fit together, although each one comes from a separate run.

use std::sync::Mutex;

use futures_util::FutureExt as _;
use tokio_util::sync::CancellationToken;
use triton_api::Generation;
use triton_media::{EarlyPiece, EarlyTrack, PipelineError, Plan, Presentation, RenditionOutput, Rung, Track};

use crate::{
    fixture::{click_times, clicks, frame_numbers, make, numbered, run},
    test_bench::{Published, TestBench, publish_output},
};

const FRAMES: u32 = 350;
/// That of ffmpeg's `sine`.
const AMPLITUDE: u16 = 4096;
const H264: &str = "-c:v libx264 -preset veryfast -bf 3 -g 50 -pix_fmt yuv420p";

/// The plan of a source, with early renditions even if it is small.
async fn plan_with_early(bench: &TestBench, name: &str) -> Plan {
    let info = bench.probe(name).await.unwrap();
    let plan = bench.pipeline.plan(info, &bench.server.source(name), &CancellationToken::new()).await.unwrap();
    let early = Rung { name: EarlyTrack::Video.rendition(), ..plan.rungs[0].clone() };
    Plan { early: Some(early), ..plan }
}

/// Makes one early rendition in pieces of three segments. Returns it with the path of a file that has all of it.
async fn make_in_pieces(bench: &TestBench, name: &str, plan: &Plan, track: EarlyTrack) -> (Track, String) {
    let (source, work, cancel) = (bench.server.source(name), bench.directory.path(), CancellationToken::new());
    let root = bench.path(&format!("{name}.early"));
    let tracks = Mutex::new(Vec::new());
    let publish = |output: RenditionOutput| {
        publish_output(&root, &output, &mut tracks.lock().unwrap());
        std::future::ready(Ok::<_, PipelineError>(())).boxed()
    };
    let segments = plan.early_segments(track);
    for first in (1..=segments).step_by(3) {
        let piece = EarlyPiece::starting_at(track, first, segments, &[]);
        if track == EarlyTrack::Video {
            bench.pipeline.encode_early_video(plan, piece, &source, work, publish, &cancel).await.unwrap();
        } else {
            let encoded = bench.pipeline.encode_early_audio(plan, piece, &source, work, &cancel).await.unwrap();
            publish(encoded.renditions[0].clone()).await.unwrap();
        }
    }
    let made = tracks.lock().unwrap().remove(0);
    let file = Published { root, plan: plan.clone(), video: Vec::new(), audio: Vec::new() }.assembled(&made);
    (made, file)
}

fn durations(track: &Track) -> Vec<u64> {
    track.segments.iter().map(|segment| segment.duration_ticks).collect()
}

fn listed(plan: &Plan) -> Presentation {
    Presentation::early(Generation::new(1), plan, "avc1").unwrap()
}

#[tokio::test]
async fn early_video_has_every_frame_once_in_the_listed_segments() {
    let bench = TestBench::start().await;
    let open_gops = "-c:v libx264 -preset veryfast -g 39 -sc_threshold 0 -x264-params open-gop=1:bframes=3";
    let sources = [("copied.mp4", H264), ("open.mkv", open_gops), ("long.ts", &format!("{H264} -g 750"))];
    for (name, options) in sources {
        make(&bench.path(name), &numbered("25", FRAMES, "160:120"), options);
        let plan = plan_with_early(&bench, name).await;
        let (made, file) = make_in_pieces(&bench, name, &plan, EarlyTrack::Video).await;
        assert_eq!(frame_numbers(&file), (0..FRAMES).collect::<Vec<_>>(), "{name}");
        assert_eq!(durations(&made), durations(&listed(&plan).video()[0].track), "{name}");
    }
}

#[tokio::test]
async fn last_frame_fills_the_listed_segments_if_the_source_ends_early() {
    let bench = TestBench::start().await;
    make(&bench.path("planned.mkv"), &numbered("25", FRAMES, "160:120"), H264);
    make(&bench.path("short.mkv"), &numbered("25", FRAMES - 20, "160:120"), H264);
    let plan = plan_with_early(&bench, "planned.mkv").await;
    let (_, file) = make_in_pieces(&bench, "short.mkv", &plan, EarlyTrack::Video).await;
    assert_eq!(frame_numbers(&file), (0..FRAMES).map(|frame| frame.min(FRAMES - 21)).collect::<Vec<_>>());
}

#[tokio::test]
async fn early_audio_has_the_times_and_the_init_segment_of_the_final_audio() {
    let bench = TestBench::start().await;
    // The final audio ignores timestamps that are less than 10 ms off, as those of Opus in Matroska are. A piece has only them.
    for (name, codec, tolerance_seconds) in [("a.mp4", "aac -ar 44100", 0.001), ("a.mkv", "libopus", 0.01)] {
        let inputs = [numbered("25", 750, "64:36"), clicks(27.5)].concat();
        make(&bench.path(name), &inputs, &format!("{H264} -c:a {codec}"));
        let plan = plan_with_early(&bench, name).await;
        let (made, file) = make_in_pieces(&bench, name, &plan, EarlyTrack::Audio(0)).await;
        let whole = bench.publish_audio(name, plan.clone()).await;
        assert_eq!(durations(&made), durations(&whole.audio[0]), "{name}");
        assert_eq!(durations(&made), durations(&listed(&plan).audio()[0].track), "{name}");
        let init = |path: String| std::fs::read(bench.path(&path)).unwrap();
        assert_eq!(
            init(format!("{name}.early/1/audio-0-early/init.mp4")),
            init(format!("{name}.out/1/audio-0/init.mp4"))
        );
        let times = click_times(&file);
        let expected = click_times(&whole.assembled(&whole.audio[0]));
        assert_eq!((times.len(), expected.len()), (28, 28), "{name}");
        assert!(
            times.iter().zip(&expected).all(|(time, expected)| (time - expected).abs() < tolerance_seconds),
            "{name}: {times:?}"
        );
    }
}

#[tokio::test]
async fn pieces_of_early_audio_join_without_a_click() {
    let bench = TestBench::start().await;
    let tone = ["-f", "lavfi", "-i", "sine=f=313:r=48000:d=20"].map(str::to_owned).to_vec();
    make(&bench.path("a.mp4"), &[numbered("25", 500, "64:36"), tone].concat(), &format!("{H264} -c:a aac"));
    let plan = plan_with_early(&bench, "a.mp4").await;
    let (_, file) = make_in_pieces(&bench, "a.mp4", &plan, EarlyTrack::Audio(0)).await;
    let whole = bench.publish_audio("a.mp4", plan).await;
    let samples = |file: &str| -> Vec<i16> {
        let (bytes, _) = run("ffmpeg", &["-v", "error", "-i", file, "-t", "19", "-ac", "1", "-f", "s16le", "-"]);
        bytes.as_chunks().0.iter().map(|pair| i16::from_le_bytes(*pair)).collect()
    };
    let expected = samples(&whole.assembled(&whole.audio[0]));
    let error_max = samples(&file).iter().zip(&expected).map(|(early, whole)| early.abs_diff(*whole)).max().unwrap();
    assert!(error_max < AMPLITUDE / 8, "{error_max}");
}

#[tokio::test]
async fn early_video_has_480_lines_or_all_that_slides_need() {
    let bench = TestBench::start().await;
    make(&bench.path("a.mp4"), &numbered("25", 25, "160:120"), H264);
    let info = bench.probe("a.mp4").await.unwrap();
    let lines = |[width, height]: [u32; 2], frames, is_quiet| {
        let mut info = info.clone();
        (info.video.width, info.video.height, info.video.frames) = (width, height, frames);
        Plan { is_quiet, ..Plan::new(info) }.with_early().early.map(|rung| rung.width.min(rung.height))
    };
    assert_eq!(lines([1920, 1080], 1000, false), Some(480));
    assert_eq!(lines([1080, 1920], 1000, false), Some(480));
    assert_eq!(lines([996, 560], 1000, false), Some(560));
    assert_eq!(lines([3840, 2160], 1000, true), Some(1080));
    assert_eq!(lines([320, 180], 10_000, false), Some(180));
    assert_eq!(lines([320, 180], 1000, false), None, "its ladder is ready within seconds");
}
