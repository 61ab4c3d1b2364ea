//! Special video formats: rotated, with non-square pixels, interlaced or with a high dynamic range.

use crate::{
    fixture::{frame_numbers, make, numbered, rotate, run},
    test_bench::{Published, TestBench},
};

/// Encodes `name`. Also returns the size, pixel shape, pixel format, matrix and transfer of the top rendition.
async fn top_rendition(bench: &TestBench, name: &str) -> (Published, String) {
    let published = bench.publish(name).await;
    let path = published.assembled(&published.video[0]);
    let entries = "stream=width,height,sample_aspect_ratio,pix_fmt,color_space,color_transfer";
    let (output, _) = run("ffprobe", &["-v", "error", "-show_entries", entries, "-of", "csv=p=0", &path]);
    (published, String::from_utf8(output).unwrap().trim().to_owned())
}

fn lavfi(graph: &str) -> Vec<String> {
    ["-f", "lavfi", "-i", graph].map(str::to_owned).to_vec()
}

#[tokio::test]
async fn rotated_phone_video_becomes_upright() {
    let bench = TestBench::start().await;
    let options = "-c:v libx264 -preset veryfast -pix_fmt yuv420p";
    make(&bench.path("a.mp4"), &lavfi("testsrc2=s=426x240:r=25:d=1"), options);
    rotate(&bench.path("a.mp4"), 90);
    let (published, top) = top_rendition(&bench, "a.mp4").await;
    assert_eq!((published.plan.info.video.width, published.plan.info.video.height), (240, 426));
    assert_eq!(top, "240,426,1:1,yuv420p,bt709,bt709");
}

#[tokio::test]
async fn pixels_become_square_and_sizes_even() {
    let bench = TestBench::start().await;
    make(
        &bench.path("a.mkv"),
        &lavfi("testsrc2=s=361x289:r=25:d=1,setsar=16/11"),
        "-c:v libx264 -preset veryfast -pix_fmt yuv444p",
    );
    let (_, top) = top_rendition(&bench, "a.mkv").await;
    assert_eq!(top, "524,288,1:1,yuv420p,bt709,bt709");
}

#[tokio::test]
async fn interlaced_fields_become_frames() {
    let bench = TestBench::start().await;
    let graph = "testsrc2=s=352x288:r=50:d=2,interlace";
    make(&bench.path("a.ts"), &lavfi(graph), "-c:v mpeg2video -b:v 4M -flags +ildct+ilme -pix_fmt yuv420p");
    let (published, top) = top_rendition(&bench, "a.ts").await;
    assert!(published.plan.info.video.interlaced);
    assert_eq!(published.plan.info.video.frame_rate.to_string(), "25");
    assert_eq!(published.video[0].duration_ticks(), 50 * 1000);
    assert!(top.starts_with("352,288,"), "{top}");
}

#[tokio::test]
async fn high_dynamic_range_becomes_standard_dynamic_range() {
    let bench = TestBench::start().await;
    let options = "-c:v libx265 -preset ultrafast -pix_fmt yuv420p10le \
                   -color_primaries bt2020 -color_trc smpte2084 -colorspace bt2020nc \
                   -x265-params log-level=none:hdr10=1:colorprim=bt2020:transfer=smpte2084:colormatrix=bt2020nc";
    make(&bench.path("a.mp4"), &lavfi("testsrc2=s=426x240:r=25:d=1"), options);
    let (published, top) = top_rendition(&bench, "a.mp4").await;
    assert_eq!(published.plan.info.video.colour, triton_media::Colour::Pq);
    assert_eq!(top, "426,240,1:1,yuv420p,bt709,bt709");
}

#[tokio::test]
async fn variable_frame_rate_becomes_constant_without_losing_frames() {
    let bench = TestBench::start().await;
    // 30 frames per second, but every seventh is missing and the frame before it lasts twice as long.
    let inputs = numbered("30", 300, "320:240");
    make(
        &bench.path("a.mkv"),
        &inputs,
        "-vf select='mod(n\\,7)' -fps_mode vfr -c:v libx264 -preset veryfast -bf 3 -g 60",
    );
    let published = bench.publish("a.mkv").await;
    let numbers = frame_numbers(&published.assembled(&published.video[0]));
    let kept: Vec<u32> = (0..300).filter(|number| number % 7 != 0).collect();
    let mut seen = numbers.clone();
    seen.dedup();
    assert_eq!(seen, kept, "{numbers:?}");
}

#[tokio::test]
async fn threads_of_one_slot_on_16_or_64_cores_fit_the_address_space() {
    for threads in [24, 96] {
        let bench = TestBench::with_threads(threads).await;
        make(&bench.path("a.mkv"), &numbered("25", 2, "3840:2160"), "-c:v libx264 -preset ultrafast");
        let encoded = bench.encode_chunk(&bench.plan("a.mkv").await, 0, &bench.server.source("a.mkv")).await;
        assert_eq!(encoded.renditions.len(), 7);
    }
}
