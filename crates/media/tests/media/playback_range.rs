//! A source plays from its first frame or audio to its last. Nothing that players would show or play is cut off.

use tokio_util::sync::CancellationToken;
use triton_media::{HeldFrame, PipelineError, SourceFault};

use crate::{
    fixture::{click_times, clicks, frame_numbers, input, make, numbered, words},
    test_bench::{Published, TestBench},
};

const H264: &str = "-c:v libx264 -preset veryfast -bf 2 -g 50 -pix_fmt yuv420p";

/// Checks that every rendition shows exactly these frames.
fn assert_shows(name: &str, published: &Published, expected: &[u32]) {
    for track in &published.video {
        assert_eq!(frame_numbers(&published.assembled(track)), expected, "{name}, {}", track.name);
    }
}

/// Checks that there are clicks at these seconds and no others.
fn assert_clicks(name: &str, published: &Published, seconds: &[f64]) {
    let times = click_times(&published.assembled(&published.audio[0]));
    assert_eq!(times.len(), seconds.len(), "{name}: {times:?}");
    for (time, second) in times.iter().zip(seconds) {
        assert!((time - second).abs() < 0.035, "{name}: the click of second {second} is at {time}: {times:?}");
    }
}

fn seconds(count: u32) -> Vec<f64> {
    (0..count).map(f64::from).collect()
}

fn delayed(seconds: f64, input: Vec<String>) -> Vec<String> {
    [vec!["-itsoffset".to_owned(), seconds.to_string()], input].concat()
}

#[tokio::test]
async fn last_frame_stays_until_the_audio_ends() {
    let bench = TestBench::start().await;
    // The last chunk begins long after the last frame.
    let inputs = [numbered("25", 80, "160:96"), clicks(14.0)].concat();
    let expected: Vec<u32> = (0..80).chain([79; 270]).collect();
    for (name, options) in [
        ("a.mp4", format!("{H264} -c:a aac")),
        ("a.mkv", format!("{H264} -c:a libvorbis")),
        ("a.ts", format!("{H264} -c:a mp2")),
        ("b.ts", "-vf setfield=tff -c:v mpeg2video -flags +ildct+ilme -q:v 3 -c:a mp2".to_owned()),
        ("a.flv", format!("{H264} -c:a aac")),
        ("a.webm", "-c:v libvpx -deadline realtime -cpu-used 8 -b:v 1M -c:a libopus".to_owned()),
    ] {
        make(&bench.path(name), &inputs, &options);
        let published = bench.publish(name).await;
        assert!(matches!(published.plan.info.video.held, Some(HeldFrame::From(_))), "{name}");
        assert_shows(name, &published, &expected);
        assert_clicks(name, &published, &seconds(14));
    }
}

#[tokio::test]
async fn slide_show_has_its_full_length() {
    let bench = TestBench::start().await;
    make(&bench.path("slide.png"), &numbered("25", 1, "320:240"), "-frames:v 1");
    let slides = [1, 1, 1, 9].map(|seconds| format!("file slide.png\nduration {seconds}\n")).concat();
    std::fs::write(bench.path("slides"), format!("{slides}file slide.png\n")).unwrap();
    let inputs = ["-f", "concat", "-i", bench.path("slides").to_str().unwrap()].map(str::to_owned);
    make(&bench.path("a.mp4"), &inputs, "-fps_mode vfr -c:v libx264 -pix_fmt yuv420p");
    let duration_ms = bench.probe("a.mp4").await.unwrap().duration_ms();
    assert!((12_000..12_100).contains(&duration_ms), "{duration_ms} ms");
}

#[tokio::test]
async fn last_picture_of_a_screen_recording_stays_as_long_as_the_index_says() {
    let bench = TestBench::start().await;
    let input = ["-f", "lavfi", "-i", "testsrc2=s=320x240:r=25:d=4,select='lt(mod(n,10),7)'"].map(str::to_owned);
    let path = bench.path("a.mp4");
    make(&path, &input, "-fps_mode vfr -c:v libx264 -video_track_timescale 1000 -use_editlist 0");
    // No option of ffmpeg 5 makes the last frames longer, so add ten seconds in the index.
    let mut bytes = std::fs::read(&path).unwrap();
    let find = |name: &[u8]| bytes.windows(4).rposition(|window| window == name).unwrap();
    let number = |at: usize| u32::from_be_bytes(bytes[at..at + 4].try_into().unwrap());
    let (durations, track_duration) = (find(b"stts"), find(b"mdhd") + 20);
    let last_run = durations + 4 + 8 * number(durations + 8) as usize;
    let frame_ms = number(last_run + 4) + 10_000 / number(last_run);
    for (at, value) in [(last_run + 4, frame_ms), (track_duration, number(track_duration) + 10_000)] {
        bytes[at..at + 4].copy_from_slice(&value.to_be_bytes());
    }
    std::fs::write(&path, bytes).unwrap();
    let duration_ms = bench.probe("a.mp4").await.unwrap().duration_ms();
    assert!((13_700..14_100).contains(&duration_ms), "{duration_ms} ms");
}

#[tokio::test]
async fn recording_of_unknown_length_lasts_until_its_last_frame() {
    let bench = TestBench::start().await;
    let path = bench.path("a.mp4");
    make(&path, &numbered("25", 75, "320:240"), "-c:v libx264 -g 25 -movflags frag_keyframe+empty_moov");
    let mut bytes = std::fs::read(&path).unwrap();
    let track_duration = bytes.windows(4).position(|window| window == b"mdhd").unwrap() + 20;
    bytes[track_duration..track_duration + 4].fill(0xFF);
    std::fs::write(&path, bytes).unwrap();
    assert_eq!(bench.probe("a.mp4").await.unwrap().duration_ms(), 3000);
}

#[tokio::test]
async fn single_frame_is_shown_until_the_audio_ends() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 1, "160:96"), clicks(9.0)].concat();
    for (name, options) in [
        ("a.m4a", format!("{H264} -c:a aac -f mp4")),
        ("a.mkv", "-c:v mjpeg -q:v 2 -c:a flac".to_owned()),
        ("b.mkv", format!("{H264} -c:a aac")),
        ("a.ogg", "-c:v libtheora -q:v 9 -c:a libvorbis".to_owned()),
        ("a.ts", format!("{H264} -c:a aac")),
    ] {
        make(&bench.path(name), &inputs, &options);
        let published = bench.publish(name).await;
        let video = &published.plan.info.video;
        // The frame rate is low, because nothing moves.
        assert_eq!(video.held, Some(HeldFrame::Throughout), "{name}");
        assert_eq!(video.frame_rate.to_string(), "10", "{name}");
        assert_shows(name, &published, &[0; 90]);
        assert_clicks(name, &published, &seconds(9));
    }
}

#[tokio::test]
async fn cover_art_becomes_the_video() {
    let bench = TestBench::start().await;
    make(&bench.path("cover.png"), &numbered("25", 1, "1000:1000"), "-frames:v 1");
    let inputs = [clicks(2.0), input(&bench.path("cover.png"))].concat();
    for (name, options) in [
        ("a.mp3", "-c:a libmp3lame -c:v mjpeg -q:v 2 -id3v2_version 3"),
        ("a.flac", "-c:a flac -c:v copy"),
        ("a.m4a", "-c:a aac -c:v copy"),
    ] {
        make(&bench.path(name), &inputs, &format!("-map 0 -map 1 {options} -disposition:v attached_pic"));
        let published = bench.publish(name).await;
        let video = &published.plan.info.video;
        assert_eq!((video.held, video.width, video.height), (Some(HeldFrame::Throughout), 720, 720), "{name}");
        assert_shows(name, &published, &[0; 20]);
        let (source, cancel) = (bench.server.source(name), CancellationToken::new());
        let poster =
            bench.pipeline.poster(&published.plan.info, &source, bench.directory.path(), &cancel).await.unwrap();
        assert!(poster.starts_with(&[0xFF, 0xD8]), "{name}");
    }
}

#[tokio::test]
async fn undecodable_cover_art_is_replaced_by_a_generated_image() {
    let bench = TestBench::start().await;
    make(&bench.path("cover.png"), &numbered("25", 1, "64:64"), "-frames:v 1");
    let inputs = [clicks(2.0), input(&bench.path("cover.png"))].concat();
    make(&bench.path("a.flac"), &inputs, "-map 0 -map 1 -c:a flac -c:v copy -disposition:v attached_pic");
    let mut flac = std::fs::read(bench.path("a.flac")).unwrap();
    let pixels = flac.windows(4).position(|kind| kind == b"IDAT").unwrap();
    flac[pixels + 4..pixels + 60].fill(0xFF);
    std::fs::write(bench.path("a.flac"), flac).unwrap();
    assert!(bench.probe("a.flac").await.unwrap().video.is_waveform);
}

#[tokio::test]
async fn audio_before_the_first_frame_is_kept() {
    let bench = TestBench::start().await;
    make(&bench.path("plain.mp4"), &numbered("25", 125, "160:96"), H264);
    let plain = || input(&bench.path("plain.mp4"));
    for (name, late, options) in [
        ("a.mp4", 2, "-c:v copy -c:a aac"),
        ("a.mkv", 2, "-c:v copy -c:a libopus"),
        ("a.ts", 2, "-c:v copy -c:a aac"),
        ("a.webm", 6, "-c:v libvpx -deadline realtime -cpu-used 8 -b:v 1M -c:a libopus"),
        ("b.ts", 9, "-c:v copy -c:a mp2"),
        ("b.mkv", 15, "-c:v copy -c:a aac"),
    ] {
        let inputs = [delayed(f64::from(late), plain()), clicks(f64::from(late + 5))].concat();
        make(&bench.path(name), &inputs, &format!("-map 0 -map 1 {options}"));
        let published = bench.publish(name).await;
        let expected: Vec<u32> = std::iter::repeat_n(0, late as usize * 25).chain(0..125).collect();
        let shown = frame_numbers(&published.assembled(&published.video[0]));
        // The encoder adds samples before the first click, which may take up to two more frames.
        assert!(shown.len() >= expected.len(), "{name}: {} frames, not {}: {shown:?}", shown.len(), expected.len());
        let extra_frames = shown.len() - expected.len();
        assert!(extra_frames <= 2 && shown[extra_frames..] == expected, "{name}: {shown:?}");
        let delay_seconds = extra_frames as f64 / 25.0;
        let click_seconds: Vec<f64> = seconds(late + 5).iter().map(|second| second + delay_seconds).collect();
        assert_clicks(name, &published, &click_seconds);
    }
}

#[tokio::test]
async fn slightly_longer_audio_adds_no_frame() {
    let bench = TestBench::start().await;
    for (name, more) in [("a.mp4", 0.08), ("a.mkv", 0.05)] {
        make(
            &bench.path(name),
            &[numbered("25", 80, "320:240"), clicks(3.2 + more)].concat(),
            &format!("{H264} -c:a aac"),
        );
        let published = bench.publish(name).await;
        assert_eq!(published.plan.info.video.held, None);
        assert_shows(name, &published, &(0..80).collect::<Vec<_>>());
    }
}

#[tokio::test]
async fn isolated_late_audio_packet_does_not_extend_the_video() {
    let bench = TestBench::start().await;
    make(&bench.path("a.mkv"), &[numbered("25", 100, "320:240"), clicks(4.0)].concat(), &format!("{H264} -c:a aac"));
    for jump_seconds in [300, 7200] {
        let later = format!("-c copy -bsf:a setts=ts='if(gte(N,186),TS+{jump_seconds}*48000,TS)'");
        make(&bench.path("jump.mkv"), &input(&bench.path("a.mkv")), &later);
        assert_eq!(bench.probe("jump.mkv").await.unwrap().video.frames, 100, "{jump_seconds}");
    }
}

/// Drops one part of `parts` from the beginning of a file, including the first keyframe: a multiple of `packet_bytes`.
fn cut(bench: &TestBench, whole: &str, name: &str, packet_bytes: usize, parts: usize) {
    let bytes = std::fs::read(bench.path(whole)).unwrap();
    let from = bytes.len() / packet_bytes / parts * packet_bytes;
    std::fs::write(bench.path(name), &bytes[from..]).unwrap();
}

#[tokio::test]
async fn recording_that_begins_between_keyframes_plays_from_the_next_one() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 300, "320:240"), clicks(12.0)].concat();
    let options = "-preset veryfast -bf 2 -sc_threshold 0 -c:a mp2 -muxdelay 0.2";
    // Multiples of three: with two B-frames, MPEG-2 has a keyframe at every third frame at most.
    for keyframe in [99, 45] {
        make(&bench.path("whole.ts"), &inputs, &format!("-c:v libx264 -g {keyframe} {options}"));
        make(&bench.path("whole.mpg"), &inputs, &format!("-c:v mpeg2video -q:v 3 -g {keyframe} {options} -f vob"));
        let x265 = format!("-x265-params log-level=none:scenecut=0:keyint={keyframe}:min-keyint={keyframe}");
        make(&bench.path("hevc.ts"), &inputs, &format!("-c:v libx265 -preset ultrafast {x265} -c:a mp2 -muxdelay 0.2"));
        cut(&bench, "whole.ts", "a.ts", 188, 10);
        cut(&bench, "hevc.ts", "b.ts", 188, 10);
        // Within a pack of 2048 bytes.
        cut(&bench, "whole.mpg", "a.mpg", 1001, 10);
        for name in ["a.ts", "b.ts", "a.mpg"] {
            let published = bench.publish(name).await;
            assert_shows(name, &published, &(keyframe..300).collect::<Vec<_>>());
            let first = f64::from(keyframe) / 25.0;
            let clicks = seconds(12).into_iter().map(|second| second - first).filter(|time| *time >= 0.0);
            assert_clicks(name, &published, &clicks.collect::<Vec<_>>());
            let length = |track: &triton_media::Track| track.duration_ticks() as f64 / f64::from(track.timescale);
            let (video, audio) = (length(&published.video[0]), length(&published.audio[0]));
            assert!((video - audio).abs() < 0.1, "{name}: video of {video} s, audio of {audio} s");
        }
    }
}

#[tokio::test]
async fn trimmed_copy_plays_from_the_cut() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 500, "160:96"), clicks(20.0)].concat();
    make(&bench.path("plain.mp4"), &inputs, "-c:v libx264 -preset veryfast -g 400 -sc_threshold 0 -c:a aac");
    for name in ["a.mp4", "a.mov"] {
        let from = [words("-ss 13").into_iter().map(str::to_owned).collect(), input(&bench.path("plain.mp4"))].concat();
        make(&bench.path(name), &from, "-c copy");
        let published = bench.publish(name).await;
        assert_shows(name, &published, &(325..500).collect::<Vec<_>>());
        assert_clicks(name, &published, &seconds(7));
    }
}

#[tokio::test]
async fn matroska_file_whose_only_keyframe_is_before_zero_plays() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 150, "320:240"), clicks(6.0)].concat();
    let codecs = "-c:v libx264 -preset veryfast -g 300 -c:a flac";
    make(&bench.path("a.mkv"), &inputs, &format!("{codecs} -avoid_negative_ts disabled -output_ts_offset -0.48"));
    let published = bench.publish("a.mkv").await;
    let shown = frame_numbers(&published.assembled(&published.video[0]));
    // ffmpeg does not know the times of the frames before zero, so the first second is not exact.
    assert_eq!(shown[25..], (25..150).collect::<Vec<_>>());
    assert_clicks("a.mkv", &published, &seconds(6));
}

#[tokio::test]
async fn copy_without_its_first_keyframe_has_no_broken_frames() {
    let bench = TestBench::start().await;
    let x265 =
        "-c:v libx265 -preset ultrafast -tag:v hvc1 -x265-params log-level=none:scenecut=0:keyint=51:min-keyint=51";
    let mpeg4 = "-c:v mpeg4 -q:v 3 -bf 2 -g 51 -sc_threshold 1000000000";
    for (codec, options) in [("hevc", x265), ("mpeg4", mpeg4)] {
        let path = |name: &str| bench.path(&format!("{codec}-{name}"));
        make(&path("whole.mp4"), &numbered("25", 150, "160:90"), options);
        let whole = input(&path("whole.mp4"));
        make(&path("a.mp4"), &whole, "-ss 1 -c copy -copyinkf");
        make(&path("a.mkv"), &whole, "-ss 1 -c copy -copyinkf");
        // This copy contains the keyframe before the cut, but hides it. So all its other frames can be decoded.
        make(&path("trimmed.mp4"), &[vec!["-ss".to_owned(), "3".to_owned()], whole].concat(), "-c copy");
        for (name, first) in [("a.mp4", 51), ("a.mkv", 51), ("trimmed.mp4", 75)] {
            let name = format!("{codec}-{name}");
            assert_shows(&name, &bench.publish(&name).await, &(first..150).collect::<Vec<_>>());
        }
    }
}

#[tokio::test]
async fn late_audio_is_found_in_streams_without_an_index() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 350, "160:96"), delayed(9.0, clicks(5.0))].concat();
    for (name, options) in [
        ("a.ts", format!("{H264} -c:a aac")),
        ("b.ts", "-c:v mpeg2video -q:v 3 -c:a ac3".to_owned()),
        ("a.mpg", "-c:v mpeg2video -q:v 3 -c:a mp2 -f vob".to_owned()),
    ] {
        make(&bench.path(name), &inputs, &options);
        let published = bench.publish(name).await;
        assert_eq!(published.audio.len(), 1, "{name}");
        assert_clicks(name, &published, &[9.0, 10.0, 11.0, 12.0, 13.0]);
    }
}

#[tokio::test]
async fn larger_still_image_does_not_replace_the_video() {
    let bench = TestBench::start().await;
    let still = numbered("25", 1, "1000:1000");
    for (name, video_first, frames) in [("a.mkv", true, 40), ("b.mkv", false, 100), ("a.mp4", true, 100)] {
        let moving = numbered("25", frames, "640:360");
        let inputs = if video_first { [moving, still.clone()] } else { [still.clone(), moving] };
        let options = "-map 0 -map 1 -c:v libx264 -preset veryfast -disposition:v:0 default -disposition:v:1 default";
        make(&bench.path(name), &inputs.concat(), options);
        let video = bench.probe(name).await.unwrap().video;
        assert_eq!(
            (video.width, video.frames, video.index),
            (640, u64::from(frames), u32::from(!video_first)),
            "{name}"
        );
    }
}

#[tokio::test]
async fn larger_track_is_passed_over_only_if_it_has_a_few_stills() {
    let bench = TestBench::start().await;
    for (name, rate, frames, expected) in [("motion-photo.mp4", "2", 6, 0), ("screen.mp4", "10", 30, 1)] {
        let inputs = [numbered("30", 90, "64:36"), numbered(rate, frames, "128:72")];
        let options = "-map 0 -map 1 -c:v libx264 -preset ultrafast -disposition:v default";
        make(&bench.path(name), &inputs.concat(), options);
        assert_eq!(bench.probe(name).await.unwrap().video.index, expected, "{name}");
    }
}

/// Returns the offset of the last box of an MP4.
fn last_box(mp4: &[u8]) -> usize {
    let (mut at, mut last) = (0, 0);
    while at < mp4.len() {
        last = at;
        at += u32::from_be_bytes(mp4[at..at + 4].try_into().unwrap()) as usize;
    }
    last
}

#[tokio::test]
async fn too_long_last_box_is_accepted_if_no_frame_is_missing() {
    let bench = TestBench::start().await;
    make(&bench.path("whole.mp4"), &numbered("25", 50, "320:240"), &format!("{H264} -movflags +faststart"));
    let mp4 = std::fs::read(bench.path("whole.mp4")).unwrap();
    let last = last_box(&mp4);
    let (len, rest) = mp4[last..].split_first_chunk().unwrap();
    assert!(rest.starts_with(b"mdat"));
    for (name, excess) in [("a.mp4", 7), ("b.mp4", 3000)] {
        let len = (u32::from_be_bytes(*len) + excess).to_be_bytes();
        std::fs::write(bench.path(name), [&mp4[..last], &len, rest].concat()).unwrap();
        assert_shows(name, &bench.publish(name).await, &(0..50).collect::<Vec<_>>());
    }
    std::fs::write(bench.path("cut.mp4"), &mp4[..mp4.len() - 1100]).unwrap();
    let error = bench.probe("cut.mp4").await.unwrap_err();
    assert!(matches!(error, PipelineError::Source(SourceFault::Damaged { .. })), "{error}");
}

#[tokio::test]
async fn other_data_after_the_video_is_ignored() {
    let bench = TestBench::start().await;
    // Free space that is longer than the file, and data of a camera without a box.
    let additions: [&[u8]; 2] = [b"\0\0\x40\0free and more", b"\x7f\x01\x02\x03\x9b\x01\x02\x03 motion"];
    for (name, options) in [("a.mp4", ""), ("b.mp4", "-movflags +faststart")] {
        make(&bench.path(name), &numbered("25", 50, "320:240"), &format!("{H264} {options}"));
        let mp4 = std::fs::read(bench.path(name)).unwrap();
        for addition in additions {
            std::fs::write(bench.path(name), [&mp4[..], addition].concat()).unwrap();
            assert_eq!(bench.probe(name).await.unwrap().video.frames, 50, "{name}: {}", addition.escape_ascii());
        }
    }
}

#[tokio::test]
async fn interrupted_fragmented_recording_plays_to_its_end() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 250, "320:240"), clicks(10.0)].concat();
    make(
        &bench.path("whole.mp4"),
        &inputs,
        &format!("{H264} -c:a aac -movflags frag_keyframe+empty_moov+default_base_moof"),
    );
    let whole = std::fs::read(bench.path("whole.mp4")).unwrap();
    std::fs::write(bench.path("a.mp4"), &whole[..whole.len() * 3 / 5]).unwrap();
    let published = bench.publish("a.mp4").await;
    let shown = frame_numbers(&published.assembled(&published.video[0]));
    assert!(shown.len() > 100 && shown.len() < 200 && shown.is_sorted(), "{shown:?}");
    // A truncated file with an index is refused, because the index lists the missing part.
    make(&bench.path("b.mp4"), &inputs, &format!("{H264} -c:a aac -movflags +faststart"));
    let whole = std::fs::read(bench.path("b.mp4")).unwrap();
    std::fs::write(bench.path("b.mp4"), &whole[..whole.len() * 3 / 5]).unwrap();
    let error = bench.probe("b.mp4").await.unwrap_err();
    assert!(matches!(error, PipelineError::Source(SourceFault::Damaged { .. })), "{error}");
}
