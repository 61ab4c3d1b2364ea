//! Passthrough: a conforming source becomes the top rendition unchanged. Other sources are encoded.

use tokio_util::sync::CancellationToken;
use triton_media::{Growth, PipelineError, Plan};

use crate::{
    fixture::{click_times, clicks, frame_numbers, input, make, numbered, rotate, run},
    test_bench::{Published, TestBench},
};

/// A keyframe every two seconds at 30 frames per second.
const H264: &str = "-c:v libx264 -preset veryfast -bf 3 -g 60 -pix_fmt yuv420p";

async fn plan(bench: &TestBench, name: &str) -> Plan {
    let info = bench.probe(name).await.unwrap();
    bench.pipeline.plan(info, &bench.server.source(name), &CancellationToken::new()).await.unwrap()
}

/// Makes a source that qualifies for passthrough, publishes it and checks every frame of all renditions.
async fn publish_passthrough(bench: &TestBench, name: &str, rate: &str, frames: u32, options: &str) -> Published {
    make(&bench.path(name), &numbered(rate, frames, "320:240"), options);
    let plan = plan(bench, name).await;
    assert!(plan.has_passthrough, "{options}");
    let published = bench.publish_plan(name, plan).await;
    assert_eq!(published.video.len(), 2);
    for track in &published.video {
        let numbers = frame_numbers(&published.assembled(track));
        assert_eq!(numbers, (0..frames).collect::<Vec<_>>(), "{options}: {}", track.name);
    }
    let top = published.assembled(&published.video[0]);
    assert_eq!(decoded_digest(&top), decoded_digest(bench.path(name).to_str().unwrap()));
    published
}

/// A digest of the decoded frames of a video.
fn decoded_digest(video: &str) -> String {
    let arguments = ["-v", "error", "-i", video, "-map", "0:v:0", "-fps_mode", "passthrough", "-f", "md5", "-"];
    String::from_utf8(run("ffmpeg", &arguments).0).unwrap()
}

#[tokio::test]
async fn conforming_source_becomes_the_top_rendition_unchanged() {
    let bench = TestBench::with_default_preset().await;
    publish_passthrough(&bench, "a.mp4", "30000/1001", 700, H264).await;
    let long_groups = format!("{H264} -g 125 -movflags +faststart -video_track_timescale 90000");
    publish_passthrough(&bench, "b.mp4", "25", 303, &long_groups).await;
    // Irregular keyframes.
    let uneven = "-force_key_frames 0.5,1.2,2.04,4.4,5,9.6,9.64,12 -x264-params open-gop=0";
    publish_passthrough(&bench, "c.mp4", "25", 320, &format!("{H264} -g 120 {uneven}")).await;
    let baseline = "-c:v libx264 -preset veryfast -profile:v baseline -g 45 -pix_fmt yuv420p";
    publish_passthrough(&bench, "d.mp4", "30", 200, baseline).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn passthrough_rendition_plays_from_both_manifests_with_audio() {
    let bench = TestBench::with_default_preset().await;
    let inputs = [numbered("30", 610, "640:360"), clicks(20.3)].concat();
    make(&bench.path("a.mp4"), &inputs, &format!("{H264} -c:a aac"));
    let plan = plan(&bench, "a.mp4").await;
    assert!(plan.has_passthrough);
    let published = bench.publish_plan("a.mp4", plan).await;
    published.write_manifests(&published.presentation(Growth::Complete));
    let server = crate::range_server::FileServer::start(&published.root).await;
    for manifest in ["manifest.mpd", "master.m3u8"] {
        let url = server.url(manifest);
        // The first rendition in either manifest is the best one.
        let (output, stderr) = run(
            "ffprobe",
            &[
                "-v",
                "warning",
                "-count_frames",
                "-select_streams",
                "v:0",
                "-show_entries",
                "stream=nb_read_frames,height",
                "-of",
                "csv=p=0",
                &url,
            ],
        );
        assert_eq!(stderr, "", "{manifest}");
        assert!(String::from_utf8(output).unwrap().starts_with("360,610"), "{manifest}");
    }
    let times = click_times(&published.assembled(&published.audio[0]));
    assert!(times.iter().enumerate().all(|(second, time)| (time - second as f64).abs() < 0.02), "{times:?}");
}

#[tokio::test]
async fn distant_keyframes_give_all_video_renditions_long_segments() {
    let bench = TestBench::with_default_preset().await;
    let published = publish_passthrough(&bench, "a.mp4", "10", 330, &format!("{H264} -g 300 -sc_threshold 0")).await;
    let longest_seconds = |position: usize| {
        let track = &published.video[position];
        track.segments.iter().map(|segment| segment.duration_ticks).max().unwrap() / u64::from(track.timescale)
    };
    assert_eq!([longest_seconds(0), longest_seconds(1)], [30, 30]);
    let info = bench.probe("a.mp4").await.unwrap();
    let source = bench.server.source("a.mp4");
    let earlier = bench.pipeline.with_earlier_filters().plan(info, &source, &CancellationToken::new()).await;
    assert!(!earlier.unwrap().has_passthrough, "workers of 0.5.0 cannot copy it");
}

#[tokio::test]
async fn rounded_times_and_a_late_start_keep_the_passthrough() {
    let bench = TestBench::with_default_preset().await;
    // OBS converts its recordings from Matroska, which has whole milliseconds.
    make(&bench.path("obs.mkv"), &numbered("30", 200, "160:90"), H264);
    make(&bench.path("obs.mp4"), &input(&bench.path("obs.mkv")), "-c copy");
    make(&bench.path("late.mp4"), &input(&bench.path("obs.mp4")), "-c copy -output_ts_offset 2");
    for name in ["obs.mp4", "late.mp4"] {
        let plan = plan(&bench, name).await;
        assert!(plan.has_passthrough, "{name}");
        let published = bench.publish_plan(name, plan).await;
        assert_eq!(frame_numbers(&published.assembled(&published.video[0])), (0..200).collect::<Vec<_>>(), "{name}");
    }
}

#[tokio::test]
async fn nonconforming_sources_are_encoded() {
    let bench = TestBench::with_default_preset().await;
    let nonconforming = [
        (
            "open groups",
            "a.mp4",
            "-c:v libx264 -preset veryfast -bf 3 -g 60 -x264-params open-gop=1:bframes=3 -pix_fmt yuv420p",
        ),
        ("another container", "c.mkv", H264),
        ("another codec", "d.mp4", "-c:v mpeg4 -q:v 3 -g 30"),
        ("ten bits", "e.mp4", "-c:v libx264 -preset veryfast -g 60 -pix_fmt yuv420p10le"),
        ("4:4:4", "f.mp4", "-c:v libx264 -preset veryfast -g 60 -pix_fmt yuv444p"),
        (
            "fragments",
            "g.mp4",
            "-c:v libx264 -preset veryfast -g 60 -pix_fmt yuv420p -movflags +frag_keyframe+empty_moov",
        ),
        (
            "a variable rate",
            "h.mp4",
            "-vf select='mod(n\\,7)' -fps_mode vfr -c:v libx264 -preset veryfast -g 60 -pix_fmt yuv420p",
        ),
        ("non-square pixels", "i.mp4", "-vf setsar=4/3 -c:v libx264 -preset veryfast -g 60 -pix_fmt yuv420p"),
        (
            "keyframes that are not IDR pictures",
            "j.mp4",
            "-c:v libx264 -preset veryfast -bf 0 -g 60 -x264-params intra-refresh=1 -pix_fmt yuv420p",
        ),
    ];
    make(&bench.path("b.mp4"), &numbered("5", 200, "160:90"), &format!("{H264} -g 200 -sc_threshold 0"));
    assert!(!plan(&bench, "b.mp4").await.has_passthrough, "a group of 40 seconds");
    let source = numbered("30", 330, "160:90");
    make(&bench.path("conforming.mp4"), &source, H264);
    assert!(plan(&bench, "conforming.mp4").await.has_passthrough);
    for (reason, name, options) in nonconforming {
        make(&bench.path(name), &source, options);
        assert!(!plan(&bench, name).await.has_passthrough, "{reason}");
    }
    // The bit rate of noise exceeds the limit of the rendition.
    let noise = ["-f", "lavfi", "-i", "nullsrc=s=160x90:r=30:d=5,geq=random(1)*255:128:128"].map(str::to_owned);
    make(&bench.path("noise.mp4"), &noise, &format!("{H264} -crf 10"));
    assert!(!plan(&bench, "noise.mp4").await.has_passthrough);
}

#[tokio::test]
async fn rotated_and_trimmed_sources_are_encoded() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("plain.mp4"), &numbered("30", 330, "640:360"), H264);
    assert!(plan(&bench, "plain.mp4").await.has_passthrough);
    let plain = bench.path("plain.mp4").to_str().unwrap().to_owned();
    let from = |seek: &[&str]| [seek, &["-i", &plain]].concat().into_iter().map(str::to_owned).collect::<Vec<_>>();
    std::fs::copy(&plain, bench.path("rotated.mp4")).unwrap();
    rotate(&bench.path("rotated.mp4"), 90);
    // The muxer keeps all frames from the previous keyframe on, and hides the first ones with an edit list.
    make(&bench.path("trimmed.mp4"), &from(&["-ss", "1.0"]), "-c copy");
    for name in ["rotated.mp4", "trimmed.mp4"] {
        assert!(!plan(&bench, name).await.has_passthrough, "{name}");
    }
}

#[tokio::test]
async fn small_source_has_only_the_passthrough_rendition() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("a.mp4"), &numbered("25", 260, "160:90"), "-c:v libx264 -preset veryfast -g 50 -pix_fmt yuv420p");
    let plan = plan(&bench, "a.mp4").await;
    assert!(plan.has_passthrough && plan.encoded_rungs().is_empty(), "{:?}", plan.rungs);
    let published = bench.publish_plan("a.mp4", plan).await;
    assert_eq!(frame_numbers(&published.assembled(&published.video[0])), (0..260).collect::<Vec<_>>());
}

#[tokio::test]
async fn index_with_invalid_offsets_or_sizes_prevents_passthrough() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("a.mp4"), &numbered("25", 260, "160:90"), "-c:v libx264 -preset veryfast -g 50 -pix_fmt yuv420p");
    assert!(plan(&bench, "a.mp4").await.has_passthrough);
    let info = bench.probe("a.mp4").await.unwrap();
    let file = std::fs::read(bench.path("a.mp4")).unwrap();
    // The last entries in the tables of the video track: the offset of the last chunk, and the size of the last frame.
    for (table, entry) in [("stco", u32::MAX - 15), ("stsz", 0), ("stsz", u32::MAX)] {
        let start = file.windows(4).position(|window| window == table.as_bytes()).unwrap() - 4;
        let length = u32::from_be_bytes(file[start..start + 4].try_into().unwrap()) as usize;
        let mut patched = file.clone();
        patched[start + length - 4..start + length].copy_from_slice(&entry.to_be_bytes());
        std::fs::write(bench.path("b.mp4"), patched).unwrap();
        let source = bench.server.source("b.mp4");
        let plan = bench.pipeline.plan(info.clone(), &source, &CancellationToken::new()).await.unwrap();
        assert!(!plan.has_passthrough, "{table} {entry}");
    }
}

/// The offset of the body of the first box of this kind.
fn body_of(file: &[u8], kind: &str) -> usize {
    file.windows(4).position(|window| window == kind.as_bytes()).unwrap() + 4
}

#[tokio::test]
async fn rotation_in_the_movie_header_prevents_passthrough() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("a.mp4"), &numbered("25", 50, "160:90"), "-c:v libx264 -preset veryfast -g 50 -pix_fmt yuv420p");
    let mut file = std::fs::read(bench.path("a.mp4")).unwrap();
    let matrix = body_of(&file, "mvhd") + 36;
    for position in [matrix, matrix + 16] {
        assert_eq!(file[position..position + 4], 0x1_0000_u32.to_be_bytes());
        file[position..position + 4].copy_from_slice(&(-0x1_0000_i32).to_be_bytes());
    }
    std::fs::write(bench.path("b.mp4"), file).unwrap();
    assert!(plan(&bench, "a.mp4").await.has_passthrough && !plan(&bench, "b.mp4").await.has_passthrough);
}

#[tokio::test]
async fn table_that_claims_billions_of_entries_is_ignored() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("a.mp4"), &numbered("25", 50, "160:90"), "-c:v libx264 -preset veryfast -g 50 -pix_fmt yuv420p");
    let mut file = std::fs::read(bench.path("a.mp4")).unwrap();
    let claim = [b"\0\0\0\x14sgpd\0\0\0\0roll".as_slice(), &u32::MAX.to_be_bytes()].concat();
    for parent in ["moov", "trak", "mdia", "minf", "stbl"] {
        let start = body_of(&file, parent) - 8;
        let length = u32::from_be_bytes(file[start..start + 4].try_into().unwrap()) + 20;
        file[start..start + 4].copy_from_slice(&length.to_be_bytes());
    }
    let table = body_of(&file, "stbl");
    file.splice(table..table, claim);
    std::fs::write(bench.path("b.mp4"), file).unwrap();
    assert!(plan(&bench, "b.mp4").await.has_passthrough);
}

/// The offset and the size in bytes of the frame at position `index`.
fn frame_bytes(file: &str, index: usize) -> (usize, usize) {
    let entries = ["-v", "error", "-select_streams", "v", "-show_entries", "packet=pos,size", "-of", "csv=p=0", file];
    let listed = String::from_utf8(run("ffprobe", &entries).0).unwrap();
    let (size, offset) = listed.lines().nth(index).unwrap().split_once(',').unwrap();
    (offset.trim_end_matches(',').parse().unwrap(), size.parse().unwrap())
}

#[tokio::test]
async fn damaged_frames_are_not_passed_through() {
    let bench = TestBench::with_default_preset().await;
    make(&bench.path("whole.mp4"), &numbered("25", 100, "640:360"), H264);
    let whole = std::fs::read(bench.path("whole.mp4")).unwrap();
    let (offset, size) = frame_bytes(bench.path("whole.mp4").to_str().unwrap(), 30);
    let cases: [(&str, std::ops::Range<usize>); 2] =
        [("length.mp4", offset..offset + 3), ("content.mp4", offset + size / 2..offset + size)];
    for (name, damaged) in cases {
        let mut bytes = whole.clone();
        bytes[damaged].iter_mut().for_each(|byte| *byte ^= 0x5a);
        std::fs::write(bench.path(name), bytes).unwrap();
        let plan = plan(&bench, name).await;
        assert!(plan.has_passthrough, "{name}");
        let (source, cancel) = (bench.server.source(name), CancellationToken::new());
        let outcome = bench.pipeline.encode_chunk(&plan, 0, &source, &bench.path("."), |_| (), &cancel).await;
        assert!(matches!(outcome, Err(PipelineError::PassthroughFailed(_))), "{name}: {outcome:?}");
        let plan = Plan::new(plan.info);
        bench.pipeline.encode_chunk(&plan, 0, &source, &bench.path("."), |_| (), &cancel).await.unwrap();
    }
}

#[tokio::test]
async fn frames_that_the_decoder_conceals_without_an_error_are_not_passed_through() {
    let bench = TestBench::with_threads(3).await;
    // The smaller video has no rendition that is encoded.
    for (size, renditions) in [("320x240", 2), ("320x180", 1)] {
        let inputs = ["-f", "lavfi", "-i", &format!("testsrc2=s={size}:r=25:d=1")].map(str::to_owned);
        make(&bench.path("whole.mp4"), &inputs, H264);
        let plan = plan(&bench, "whole.mp4").await;
        assert!(plan.has_passthrough && plan.rungs.len() == renditions, "{size}");
        for frame in [5, 13] {
            let mut bytes = std::fs::read(bench.path("whole.mp4")).unwrap();
            let (offset, len) = frame_bytes(bench.path("whole.mp4").to_str().unwrap(), frame);
            // With these bytes, the slice seems to end early.
            bytes[offset + len / 2..offset + len].fill(0xff);
            std::fs::write(bench.path("damaged.mp4"), bytes).unwrap();
            let (source, cancel) = (bench.server.source("damaged.mp4"), CancellationToken::new());
            let outcome = bench.pipeline.encode_chunk(&plan, 0, &source, &bench.path("."), |_| (), &cancel).await;
            let error = outcome.err();
            assert!(matches!(error, Some(PipelineError::PassthroughFailed(_))), "{size}, frame {frame}: {error:?}");
        }
    }
}
