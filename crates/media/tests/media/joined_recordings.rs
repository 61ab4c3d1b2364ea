//! Several recordings in one file, each with its own clock. They play one after the other.

use triton_media::Plan;

use crate::{
    audio_only_files::assert_clicks_in_audio,
    fixture::{click_times, clicks, frame_numbers, input, make, numbered, words},
    test_bench::{Published, TestBench},
};

/// Joins files. The result needs several chunks.
fn join(bench: &TestBench, parts: &[&str], name: &str) {
    let parts: Vec<Vec<u8>> = parts.iter().map(|part| std::fs::read(bench.path(part)).unwrap()).collect();
    std::fs::write(bench.path(name), parts.concat()).unwrap();
}

fn assert_clicks(name: &str, published: &Published, count: usize, tolerance_seconds: f64) {
    let times = click_times(&published.assembled(&published.audio[0]));
    assert_eq!(times.len(), count, "{name}: {times:?}");
    for (second, time) in times.iter().enumerate() {
        assert!((time - second as f64).abs() < tolerance_seconds, "{name}: click {second} is at {time}");
    }
}

#[tokio::test]
async fn joined_transport_streams_show_every_frame_once() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 200, "160:90"), clicks(8.0)].concat();
    make(&bench.path("one.ts"), &inputs, "-c:v libx264 -bf 2 -g 50 -c:a mp2");
    make(&bench.path("two.ts"), &inputs, "-c:v libx264 -bf 0 -g 50 -c:a mp2");
    // The receiver paused for two minutes.
    make(&bench.path("later.ts"), &input(&bench.path("one.ts")), "-c copy -output_ts_offset 120");
    for (name, parts) in [("a.ts", ["one.ts", "two.ts", "one.ts"]), ("b.ts", ["one.ts", "later.ts", "two.ts"])] {
        join(&bench, &parts, name);
        let published = bench.publish(name).await;
        let expected: Vec<u32> = (0..200).cycle().take(600).collect();
        assert_eq!(frame_numbers(&published.assembled(&published.video[0])), expected, "{name}");
        assert_clicks(name, &published, 24, 0.06);
    }
}

#[tokio::test]
async fn recordings_with_different_packet_ids_play_one_after_the_other() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 200, "160:90"), clicks(8.0)].concat();
    make(&bench.path("one.ts"), &inputs, "-c:v libx264 -g 50 -c:a mp2");
    make(&bench.path("two.ts"), &input(&bench.path("one.ts")), "-c copy -mpegts_start_pid 0x200");
    join(&bench, &["one.ts", "two.ts", "one.ts"], "a.ts");
    let published = bench.publish("a.ts").await;
    let shown = frame_numbers(&published.assembled(&published.video[0]));
    // ffmpeg returns the last frame before a change too late, so its neighbour stays on screen instead.
    let is_near = |(shown, expected): (&u32, u32)| shown.abs_diff(expected) <= 1;
    assert!(shown.len() == 600 && shown.iter().zip((0..200).cycle()).all(is_near), "{shown:?}");
    assert_clicks("a.ts", &published, 24, 0.06);
}

#[tokio::test]
async fn discontinuities_of_a_file_that_is_too_large_to_read_are_found_by_samples() {
    let bench = TestBench::start().await;
    let noise = words("-f lavfi -i color=gray:s=640x480:r=25:d=3,noise=alls=100:allf=t").into_iter().map(str::to_owned);
    make(&bench.path("part.ts"), &noise.collect::<Vec<_>>(), "-c:v mpeg2video -q:v 1 -g 1 -pix_fmt yuv420p");
    join(&bench, &["part.ts"; 2], "a.ts");
    assert!(std::fs::metadata(bench.path("a.ts")).unwrap().len() > 64 << 20);
    assert_eq!(bench.probe("a.ts").await.unwrap().video.frames, 150);
}

#[tokio::test]
async fn joined_program_streams_play_to_the_end() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 200, "320:240"), clicks(8.0)].concat();
    for (name, options) in [("a.mpg", "-c:a mp2 -f mpeg"), ("a.vob", "-c:a ac3 -f vob")] {
        make(&bench.path("part.mpg"), &inputs, &format!("-c:v mpeg2video -q:v 3 {options}"));
        join(&bench, &["part.mpg"; 3], name);
        let published = bench.publish(name).await;
        let mut shown = frame_numbers(&published.assembled(&published.video[0]));
        // These files state the time of only some frames, so a frame may stay a little longer at each discontinuity.
        assert!(shown.len().abs_diff(600) <= 8, "{name}: {} frames", shown.len());
        shown.dedup();
        assert_eq!(shown, (0..200).cycle().take(600).collect::<Vec<u32>>(), "{name}");
        assert_clicks(name, &published, 24, 0.2);
    }
}

#[tokio::test]
async fn all_songs_of_internet_radio_are_heard() {
    let bench = TestBench::start().await;
    for codec in ["libvorbis", "libopus"] {
        make(&bench.path("song.ogg"), &clicks(11.0), &format!("-c:a {codec}"));
        join(&bench, &["song.ogg"; 2], "a.ogg");
        if codec == "libvorbis" {
            let published = bench.publish("a.ogg").await;
            assert_clicks_in_audio("a.ogg", &published, 0.05);
        } else {
            let plan = Plan::new(bench.probe("a.ogg").await.unwrap());
            assert_clicks(codec, &bench.publish_audio("a.ogg", plan).await, 22, 0.06);
        }
    }
}

#[tokio::test]
async fn repeated_headers_do_not_delay_a_song() {
    let bench = TestBench::start().await;
    make(&bench.path("song.ogg"), &clicks(4.0), "-c:a libopus");
    let song = std::fs::read(bench.path("song.ogg")).unwrap();
    let (first_audio_page, _) = song.windows(4).enumerate().filter(|(_, start)| start == b"OggS").nth(2).unwrap();
    std::fs::write(bench.path("a.ogg"), [&song[..first_audio_page], &song].concat()).unwrap();
    let duration_ms = bench.probe("a.ogg").await.unwrap().duration_ms();
    assert!((3950..4100).contains(&duration_ms), "{duration_ms} ms");
}
