//! Every rendition has every frame of the source once and in order, for all containers and frame rates.

use triton_media::{Encoded, Pipeline, Plan, Settings, Track};

use crate::{
    fixture::{click_times, clicks, frame_numbers, frame_numbers_through, input, make, numbered, rotate},
    test_bench::{Published, TestBench},
};

const H264: &str = "-c:v libx264 -preset veryfast -bf 3 -g 50 -pix_fmt yuv420p";

fn assert_exact(published: &Published, frames: u32) {
    assert_shows(published, &(0..frames).collect::<Vec<u32>>());
}

/// Checks that every rendition shows exactly these frames, each for the duration of one frame.
fn assert_shows(published: &Published, expected: &[u32]) {
    assert!(published.video.len() >= 2, "only {} renditions", published.video.len());
    for track in &published.video {
        let numbers = frame_numbers(&published.assembled(track));
        assert_eq!(numbers, expected, "{}", track.name);
        let ticks = u64::from(published.plan.info.video.frame_rate.frame_ticks());
        assert_eq!(track.duration_ticks(), expected.len() as u64 * ticks);
    }
}

/// Makes a source without audio, encodes it and checks every frame.
async fn assert_exact_source(name: &str, rate: &str, frames: u32, options: &str) -> Published {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path(name), &numbered(rate, frames, "320:240"), options);
    let published = bench.publish(name).await;
    assert_eq!(published.plan.info.video.frame_rate.to_string(), rate);
    assert_exact(&published, frames);
    published
}

#[tokio::test]
async fn h264_at_29_97_keeps_every_frame() {
    assert_exact_source("a.mp4", "30000/1001", 290, H264).await;
}

#[tokio::test]
async fn h264_at_30_keeps_every_frame() {
    assert_exact_source("a.mp4", "30", 310, &format!("{H264} -g 250")).await;
}

#[tokio::test]
async fn h264_at_59_94_keeps_every_frame() {
    assert_exact_source("a.mp4", "60000/1001", 500, H264).await;
}

#[tokio::test]
async fn a_matroska_file_with_open_gops_at_23_976_keeps_every_frame() {
    let options = "-c:v libx264 -preset veryfast -bf 3 -g 30 -x264-params open-gop=1:bframes=3";
    assert_exact_source("a.mkv", "24000/1001", 300, options).await;
}

#[tokio::test]
async fn a_webm_keeps_every_frame() {
    assert_exact_source("a.webm", "25", 260, "-c:v libvpx -deadline realtime -cpu-used 8 -b:v 1M -g 128").await;
}

#[tokio::test]
async fn an_avi_keeps_every_frame() {
    assert_exact_source("a.avi", "25", 260, "-c:v mpeg4 -q:v 3 -bf 2 -g 100").await;
}

#[tokio::test]
async fn a_transport_stream_with_gops_of_thirty_seconds_keeps_every_frame() {
    assert_exact_source("a.ts", "25", 1000, &format!("{H264} -g 750 -sc_threshold 0")).await;
}

#[tokio::test]
async fn a_fragmented_mp4_keeps_every_frame() {
    assert_exact_source("a.mp4", "25", 230, &format!("{H264} -movflags +frag_keyframe+empty_moov")).await;
}

#[tokio::test]
async fn a_matroska_file_without_a_duration_keeps_every_frame() {
    assert_exact_source("a.mkv", "25", 230, &format!("{H264} -live 1")).await;
}

#[tokio::test]
async fn a_single_frame_is_a_video() {
    let published = assert_exact_source("a.mp4", "25", 1, H264).await;
    assert_eq!(published.video[0].segments.len(), 1);
}

#[tokio::test]
async fn a_video_that_starts_at_two_seconds_keeps_every_frame() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("plain.mp4"), &numbered("25", 230, "320:240"), H264);
    let plain = bench.path("plain.mp4");
    let inputs = ["-itsoffset", "2", "-i", plain.to_str().unwrap()].map(str::to_owned);
    make(&bench.path("a.mp4"), &inputs, "-c copy");
    make(&bench.path("b.mkv"), &inputs, "-c copy");
    for name in ["a.mp4", "b.mkv"] {
        let published = bench.publish(name).await;
        assert!(
            (published.plan.info.video.start.seconds() - 2.0).abs() < 0.1,
            "{name}: {:?}",
            published.plan.info.video.start
        );
        assert_exact(&published, 230);
    }
}

/// An edit list may begin in the middle of a group of pictures. The frames before it are decoded but not shown.
#[tokio::test]
async fn edit_list_hides_only_the_frames_before_it() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("plain.mp4"), &numbered("25", 430, "320:240"), H264);
    let from = [vec!["-ss".to_owned(), "1.3".to_owned()], input(&bench.path("plain.mp4"))].concat();
    make(&bench.path("a.mp4"), &from, "-c copy");
    let published = bench.publish("a.mp4").await;
    assert_shows(&published, &(33..430).collect::<Vec<u32>>());
}

/// Phones store upright video sideways with a rotation. The test rotates the renditions back to read the numbers.
#[tokio::test]
async fn rotated_mp4_keeps_every_frame_and_is_upright() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("plain.mp4"), &numbered("30", 310, "320:240"), H264);
    for (degrees, rotate_back, size) in
        [(90, "transpose=clock", (240, 320)), (180, "hflip,vflip", (320, 240)), (270, "transpose=cclock", (240, 320))]
    {
        let name = format!("{degrees}.mp4");
        std::fs::copy(bench.path("plain.mp4"), bench.path(&name)).unwrap();
        rotate(&bench.path(&name), degrees);
        let published = bench.publish(&name).await;
        assert_eq!((published.plan.info.video.width, published.plan.info.video.height), size, "{name}");
        for track in &published.video {
            let numbers = frame_numbers_through(&published.assembled(track), rotate_back);
            assert_eq!(numbers, (0..310).collect::<Vec<u32>>(), "{name}, {}", track.name);
        }
    }
}

#[tokio::test]
async fn a_minute_with_sound_keeps_every_frame_and_stays_in_sync() {
    let bench = TestBench::with_default_preset().await;
    let inputs = [numbered("25", 1525, "320:240"), clicks(61.0)].concat();
    make(&bench.path("a.mp4"), &inputs, &format!("{H264} -c:a aac"));
    let published = bench.publish("a.mp4").await;
    assert_exact(&published, 1525);
    assert_eq!(published.plan.grid.chunks.len(), 6, "{:?}", published.plan.grid);
    assert_clicks(&published, 61);
}

#[tokio::test]
async fn audio_that_starts_late_or_early_stays_in_sync() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("video.mp4"), &numbered("25", 150, "320:240"), H264);
    make(&bench.path("audio.mp4"), &clicks(6.5), "-c:a aac");
    let input = |name: &str| vec!["-i".to_owned(), bench.path(name).to_str().unwrap().to_owned()];
    let offset = || vec!["-itsoffset".to_owned(), "0.48".to_owned()];
    // The clicks are at full seconds of the audio, which starts 0.48 s after or before the video.
    let late = [input("video.mp4"), offset(), input("audio.mp4")].concat();
    let early = [offset(), input("video.mp4"), input("audio.mp4")].concat();
    // Playback begins with the stream that starts first.
    for (name, inputs, first_click) in [("late.mp4", late, 0.48), ("early.mp4", early, 0.0)] {
        make(&bench.path(name), &inputs, "-map 0 -map 1 -c copy");
        let published = bench.publish(name).await;
        let times = click_times(&published.assembled(&published.audio[0]));
        assert!(times.len() >= 5, "{name}: {times:?}");
        for (second, time) in times.iter().enumerate() {
            assert!((time - second as f64 - first_click).abs() < 0.02, "{name}: {times:?}");
        }
    }
}

fn assert_clicks(published: &Published, seconds: u32) {
    let times = click_times(&published.assembled(&published.audio[0]));
    assert_eq!(times.len(), seconds as usize, "{times:?}");
    for (second, time) in times.iter().enumerate() {
        assert!((time - second as f64).abs() < 0.02, "click {second} at {time}");
    }
}

#[tokio::test]
async fn plan_with_too_many_frames_ends_with_the_source() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("a.mp4"), &numbered("25", 130, "320:240"), H264);
    let mut info = bench.probe("a.mp4").await.unwrap();
    info.video.frames = 2000;
    let published = bench.publish_plan("a.mp4", Plan::new(info)).await;
    assert_exact(&published, 130);
    assert_eq!(published.video[0].segments.len(), 2);
    let beyond = bench.encode_chunk(&published.plan, 3, &bench.server.source("a.mp4")).await;
    assert!(beyond.source_ended && beyond.renditions.is_empty());
}

#[tokio::test]
async fn plan_with_slightly_too_few_frames_still_includes_all() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("a.mp4"), &numbered("25", 230, "320:240"), H264);
    let mut info = bench.probe("a.mp4").await.unwrap();
    info.video.frames = 215;
    let published = bench.publish_plan("a.mp4", Plan::new(info)).await;
    assert_exact(&published, 230);
}

#[tokio::test]
async fn workers_with_different_presets_write_the_same_init_segment() {
    let mut bench = TestBench::with_default_preset().await;
    make(&bench.path("a.mp4"), &numbered("25", 210, "320:240"), H264);
    let source = bench.server.source("a.mp4");
    let plan = bench.pipeline.plan_without_passthrough(bench.probe("a.mp4").await.unwrap());
    let inits = |encoded: &Encoded| encoded.renditions.iter().map(|output| output.init.clone()).collect::<Vec<_>>();
    let first = inits(&bench.encode_chunk(&plan, 0, &source).await);
    bench.pipeline =
        Pipeline::detect(Settings { preset: Some("medium".to_owned()), ..Settings::default() }).await.unwrap();
    assert_eq!(inits(&bench.encode_chunk(&plan, 1, &source).await), first);
    // A plan of an older version has no preset, so each worker uses its own.
    let older = Plan { preset: None, ..plan };
    assert_ne!(inits(&bench.encode_chunk(&older, 1, &source).await), first);
}

#[tokio::test]
async fn machine_with_little_memory_encodes_the_same_renditions_in_two_runs() {
    let mut bench = TestBench::with_default_preset().await;
    make(&bench.path("a.mp4"), &numbered("25", 130, "320:240"), H264);
    let plan = Plan::new(bench.probe("a.mp4").await.unwrap());
    let segments = |track: &Track| track.segments.iter().map(|segment| segment.duration_ticks).collect::<Vec<_>>();
    let (mut renditions, mut requests) = (Vec::new(), Vec::new());
    for encoding_bytes_max in [u64::MAX, 1] {
        let settings = Settings { threads: 1, encoding_bytes_max, ..Settings::default() };
        bench.pipeline = Pipeline::detect(settings).await.unwrap();
        let earlier_requests = bench.server.requested_paths().len();
        // This also compares the init segments with those of the first round.
        let published = bench.publish_plan("a.mp4", plan.clone()).await;
        assert_exact(&published, 130);
        requests.push(bench.server.requested_paths().len() - earlier_requests);
        renditions.push(published.video.iter().map(|track| (track.name.clone(), segments(track))).collect::<Vec<_>>());
    }
    assert_eq!(renditions[0], renditions[1]);
    assert!(requests[0] < requests[1], "the source is read once for each run: {requests:?}");
}
