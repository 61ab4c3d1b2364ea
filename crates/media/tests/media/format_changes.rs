//! Sources whose format changes midway, such as broadcasts, video calls and concatenated files.

use std::path::Path;

use triton_media::{Limits, PipelineError, Plan, SourceFault};

use crate::{
    fixture::{click_times, clicks, frame_numbers, input, make, numbered, run},
    test_bench::{Published, TestBench},
};

const RATE: usize = 25;

fn concatenate(parts: &[&Path], whole: &Path) {
    let bytes: Vec<u8> = parts.iter().flat_map(|part| std::fs::read(part).unwrap()).collect();
    std::fs::write(whole, bytes).unwrap();
}

/// Checks that there are clicks at these seconds and no others.
fn assert_clicks(published: &Published, seconds: impl Iterator<Item = u32>, tolerance_seconds: f64) {
    let times = click_times(&published.assembled(&published.audio[0]));
    let seconds: Vec<f64> = seconds.map(f64::from).collect();
    assert_eq!(times.len(), seconds.len(), "{times:?}");
    for (time, second) in times.iter().zip(&seconds) {
        assert!((time - second).abs() < tolerance_seconds, "the click of second {second} is at {time}: {times:?}");
    }
}

#[tokio::test]
async fn broadcast_that_changes_size_and_channels_keeps_every_frame_and_click() {
    let bench = TestBench::start().await;
    let part = |name: &str, frames: &str, size: &str, more: &str| {
        let inputs = [numbered("25", 500, "320:240"), clicks(10.0)].concat();
        let filter = format!("-vf trim={frames},setpts=PTS-STARTPTS,scale={size}:flags=neighbor");
        let codecs = "-c:v libx264 -bf 2 -g 50 -c:a ac3 -muxdelay 0 -t 10 -mpegts_copyts 1";
        make(&bench.path(name), &inputs, &format!("{filter} {codecs} {more}"));
    };
    part("one.ts", "end_frame=250", "320:240", "-ac 6 -output_ts_offset 1");
    part("two.ts", "start_frame=250", "640:480", "-ac 2 -output_ts_offset 11");
    concatenate(&[&bench.path("one.ts"), &bench.path("two.ts")], &bench.path("a.ts"));
    let published = bench.publish("a.ts").await;
    let numbers: Vec<u32> = (0..500).collect();
    for track in &published.video {
        assert_eq!(frame_numbers(&published.assembled(track)), numbers, "{}", track.name);
    }
    // The last audio block of the first part overlaps the second part.
    assert_clicks(&published, 0..20, 0.025);
}

#[tokio::test]
async fn interlaced_video_that_changes_size_is_deinterlaced_in_one_size() {
    let bench = TestBench::start().await;
    let part = |name: &str, frames: &str, size: &str, more: &str| {
        let filter = format!("-vf trim={frames},setpts=PTS-STARTPTS,scale={size}:flags=neighbor,setfield=tff");
        let codec = "-c:v mpeg2video -flags +ildct+ilme -q:v 2 -muxdelay 0 -mpegts_copyts 1";
        make(&bench.path(name), &numbered("25", 200, "320:240"), &format!("{filter} {codec} {more}"));
    };
    part("one.ts", "end_frame=100", "320:240", "-output_ts_offset 1");
    part("two.ts", "start_frame=100", "720:576", "-output_ts_offset 5");
    concatenate(&[&bench.path("one.ts"), &bench.path("two.ts")], &bench.path("a.ts"));
    let published = bench.publish("a.ts").await;
    assert!(published.plan.info.video.interlaced);
    // The MPEG-2 decoder drops its last buffered frame when the size changes.
    let numbers: Vec<u32> = (0..200).map(|number| if number == 99 { 98 } else { number }).collect();
    assert_eq!(frame_numbers(&published.assembled(&published.video[0])), numbers);
}

#[tokio::test]
async fn interlaced_part_after_a_progressive_one_is_deinterlaced() {
    let bench = TestBench::start().await;
    // One field is white and the other one black, and they swap with each frame.
    let fields = "color=s=320x240:r=25:d=3,format=yuv420p,geq=lum='if(mod(Y+N,2),235,16)':cb=128:cr=128,setfield=tff";
    for (whole, codec) in [("a.ts", "mpeg2video -q:v 2"), ("b.ts", "libx264 -crf 10")] {
        let part = |name: &str, graph: &str, options: &str| {
            let input = ["-f", "lavfi", "-i", graph].map(str::to_owned);
            make(&bench.path(name), &input, &format!("-c:v {codec} -muxdelay 0 -mpegts_copyts 1 {options}"));
        };
        part("one.ts", "color=gray:s=320x240:r=25:d=1", "-output_ts_offset 1");
        part("two.ts", fields, "-flags +ildct+ilme -output_ts_offset 2");
        concatenate(&[&bench.path("one.ts"), &bench.path("two.ts")], &bench.path(whole));
        let published = bench.publish(whole).await;
        let video = published.assembled(&published.video[0]);
        let graph = "scale=1:240:flags=area,format=gray";
        let (columns, _) =
            run("ffmpeg", &["-v", "error", "-nostdin", "-i", &video, "-vf", graph, "-f", "rawvideo", "-"]);
        let interlaced = columns.as_chunks::<240>().0.iter().skip(50);
        let steps = interlaced.flat_map(|column| column.windows(2).map(|pair| pair[0].abs_diff(pair[1])));
        assert!(steps.max().unwrap() < 60, "{codec}: white and black lines alternate");
    }
}

#[tokio::test]
async fn broadcast_that_changes_the_shape_of_its_pixels_is_not_distorted() {
    let bench = TestBench::start().await;
    for (size, pixel_aspect) in [("360x288", "64/45"), ("640x360", "1")] {
        let input = ["-f", "lavfi", "-i", &format!("color=white:s={size}:r=25:d=4")].map(str::to_owned);
        let options = format!("-vf setsar={pixel_aspect} -c:v libx264 -preset ultrafast -x264-params repeat-headers=1");
        make(&bench.path(&format!("{size}.ts")), &input, &options);
    }
    std::fs::write(bench.path("parts"), "file 360x288.ts\nfile 640x360.ts\n").unwrap();
    let parts = ["-f", "concat", "-i", bench.path("parts").to_str().unwrap()].map(str::to_owned);
    make(&bench.path("a.mkv"), &parts, "-c copy");
    let published = bench.publish("a.mkv").await;
    let video = &published.plan.info.video;
    assert_eq!((video.width, video.height), (512, 288));
    let file = published.assembled(&published.video[0]);
    let graph = "scale=8:8:flags=area,format=gray";
    let (pixels, _) = run("ffmpeg", &["-v", "error", "-nostdin", "-i", &file, "-vf", graph, "-f", "rawvideo", "-"]);
    assert!(pixels.iter().all(|&gray| gray > 200), "no frame has borders");
}

#[tokio::test]
async fn recorded_call_has_its_full_size_and_no_distorted_frames() {
    let bench = TestBench::start().await;
    let h264 = "-c:v libx264 -preset ultrafast -x264-params repeat-headers=1 -pix_fmt yuv420p";
    for (kind, codec, tag) in [("webm", "-c:v libvpx -deadline realtime -b:v 300k", ""), ("mp4", h264, "-tag:v avc3")] {
        let sizes = ["320x180", "640x360", "180x320"];
        for size in sizes {
            let white = format!("color=white:s={size}:r=25:d=4");
            let input = ["-f", "lavfi", "-i", &white].map(str::to_owned);
            make(&bench.path(&format!("{size}.{kind}")), &input, codec);
        }
        std::fs::write(bench.path("parts"), sizes.map(|size| format!("file {size}.{kind}\n")).concat()).unwrap();
        let parts = ["-f", "concat", "-i", bench.path("parts").to_str().unwrap()].map(str::to_owned);
        let name = format!("a.{kind}");
        make(&bench.path(&name), &parts, &format!("-c copy {tag}"));
        let published = bench.publish(&name).await;
        let video = &published.plan.info.video;
        assert_eq!((video.width, video.height), (640, 360), "{name}");
        let file = published.assembled(&published.video[0]);
        let graph = "scale=8:1:flags=area,format=gray";
        let (columns, _) =
            run("ffmpeg", &["-v", "error", "-nostdin", "-i", &file, "-vf", graph, "-f", "rawvideo", "-"]);
        let (first, last) = (&columns[..8], &columns[columns.len() - 8..]);
        assert!(first.iter().all(|&gray| gray > 200), "{name}: a small frame fills the picture: {first:?}");
        assert!(last[0] < 60 && last[3] > 200 && last[7] < 60, "{name}: an upright frame has borders: {last:?}");
    }
}

#[tokio::test]
async fn concatenated_audio_of_different_formats_plays_to_the_end() {
    let bench = TestBench::start().await;
    let bare = "-c:a libmp3lame -write_xing 0 -id3v2_version 0";
    make(&bench.path("one.mp3"), &clicks(8.0), &format!("-ar 44100 -ac 2 {bare}"));
    make(&bench.path("two.mp3"), &clicks(8.0), &format!("-ar 48000 -ac 1 {bare}"));
    concatenate(&[&bench.path("one.mp3"), &bench.path("two.mp3")], &bench.path("a.mp3"));
    let published = bench.publish("a.mp3").await;
    // Each part begins with the delay of its encoder, and ends with padding.
    assert_clicks(&published, 0..16, 0.15);
    let ticks: u64 = published.video[0].segments.iter().map(|segment| segment.duration_ticks).sum();
    let seconds = ticks as f64 / f64::from(published.video[0].timescale);
    assert!((seconds - 16.0).abs() < 0.2, "{seconds}");
}

#[tokio::test]
async fn audio_with_small_timestamp_jumps_plays_to_the_end() {
    let bench = TestBench::start().await;
    make(&bench.path("a.mkv"), &[numbered("25", 500, "160:120"), clicks(20.0)].concat(), "-c:v libx264 -c:a aac");
    for jump_ms in [-30, 16, 30] {
        let later = format!("-c copy -bsf:a setts=ts='if(gte(N,469),TS+{jump_ms},TS)'");
        make(&bench.path("jump.mkv"), &input(&bench.path("a.mkv")), &later);
        assert_clicks(&bench.publish("jump.mkv").await, 0..20, 0.06);
    }
}

/// Makes an audio file with ten seconds of clicks, a gap of `gap_seconds`, and ten more seconds of clicks. Returns its
/// name.
fn make_audio_with_gap(bench: &TestBench, gap_seconds: u32) -> String {
    make(&bench.path("short.m4a"), &clicks(20.0), "-c:a aac");
    let later = format!("-c copy -bsf:a setts=ts='if(gte(N,469),TS+{gap_seconds}*48000,TS)'");
    let name = format!("gap-{gap_seconds}.m4a");
    make(&bench.path(&name), &input(&bench.path("short.m4a")), &later);
    name
}

#[tokio::test]
async fn long_gap_is_silent_and_later_audio_stays_in_sync() {
    // Long gaps are filled in pieces of a minute.
    const GAP: u32 = 70;
    let bench = TestBench::start().await;
    let name = make_audio_with_gap(&bench, GAP);
    let plan = crate::audio_only_files::with_waveform(bench.probe(&name).await.unwrap());
    let published = bench.publish_plan(&name, plan).await;
    assert_clicks(&published, (0..10).chain(GAP + 10..GAP + 20), 0.03);
    let frames = crate::audio_only_files::brightness(&published.assembled(&published.video[0]));
    let at = |second: u32| &frames[second as usize * RATE - 3..second as usize * RATE + 4];
    let silence = frames[RATE / 2];
    assert!(at(GAP / 2).iter().all(|&mean| mean.abs_diff(silence) <= 1), "{:?}, {silence}", at(GAP / 2));
    for second in GAP + 11..GAP + 19 {
        assert!(at(second).iter().max().unwrap().saturating_sub(silence) >= 4, "{second}: {:?}", at(second));
    }
}

#[tokio::test]
async fn audio_that_starts_an_hour_early_is_cut_to_the_video() {
    const LEAD: u32 = 3610;
    let bench = TestBench::start().await;
    let audio = input(&bench.path(&make_audio_with_gap(&bench, LEAD - 10)));
    make(&bench.path("video.mp4"), &numbered("25", 250, "160:120"), "-c:v libx264");
    let offset = ["-itsoffset".to_owned(), LEAD.to_string()].to_vec();
    let inputs = [offset, input(&bench.path("video.mp4")), audio].concat();
    make(&bench.path("a.mkv"), &inputs, "-map 0 -map 1 -c copy");
    assert_clicks(&bench.publish("a.mkv").await, 0..10, 0.03);
}

#[tokio::test]
async fn long_audio_gaps_are_filled_with_limited_memory() {
    const GAP: u32 = 900;
    // Filling half an hour at once would take 1.6 GB.
    let bench = TestBench::with_limits(Limits { memory_bytes_max: 700 << 20, ..Limits::default() }).await;
    let audio = input(&bench.path(&make_audio_with_gap(&bench, GAP)));
    let late = ["-itsoffset".to_owned(), GAP.to_string()].to_vec();
    let inputs = [numbered("1", 2 * GAP + 20, "160:120"), late, audio].concat();
    make(&bench.path("a.mkv"), &inputs, "-map 0 -map 1 -c:v libx264 -preset ultrafast -c:a copy");
    let plan = Plan::new(bench.probe("a.mkv").await.unwrap());
    let published = bench.publish_audio("a.mkv", plan).await;
    assert_clicks(&published, (GAP..GAP + 10).chain(2 * GAP + 10..2 * GAP + 20), 0.03);
}

#[tokio::test]
async fn audio_only_file_with_a_gap_of_an_hour_is_refused() {
    let bench = TestBench::start().await;
    let name = make_audio_with_gap(&bench, 3600);
    let error = bench.probe(&name).await.unwrap_err();
    let PipelineError::Source(SourceFault::Gap { duration, .. }) = error else { panic!("{error}") };
    assert_eq!(duration.as_secs(), 3600);
}
