//! Recordings whose frames come at uneven times keep the rate of their camera or screen.

use crate::{
    fixture::{make, numbered},
    test_bench::TestBench,
};

/// Makes a source with the given options, and returns the frame rate of its renditions.
async fn rate(bench: &TestBench, name: &str, rate: &str, frames: u32, options: &str) -> String {
    make(&bench.path(name), &numbered(rate, frames, "160:120"), options);
    bench.probe(name).await.unwrap().video.frame_rate.to_string()
}

#[tokio::test]
async fn browser_recording_gets_the_rate_of_its_camera() {
    let bench = TestBench::start().await;
    // Frame times vary by up to seven milliseconds. A live WebM states no duration and, without a default duration, no
    // frame rate.
    let jittering = "-vf settb=1/1000,setpts=PTS+floor(random(1)*14)-7*gt(N\\,0) -fps_mode passthrough \
                     -enc_time_base:v 1:1000 -c:v libvpx -deadline realtime -b:v 300k -f webm -live 1";
    for (fps, expected) in [("30", 30.0), ("15", 15.0), ("24", 24.0)] {
        let name = format!("{fps}.webm");
        rate(&bench, &name, fps, 200, jittering).await;
        let mut webm = std::fs::read(bench.path(&name)).unwrap();
        // ffmpeg 5 writes a default duration, ffmpeg 7 does not. It becomes a void element of the same length.
        if let Some(default_duration) = webm.windows(4).position(|id| id == [0x23, 0xE3, 0x83, 0x84]) {
            webm[default_duration..default_duration + 8].copy_from_slice(&[0xEC, 0x86, 0, 0, 0, 0, 0, 0]);
        }
        std::fs::write(bench.path(&name), webm).unwrap();
        let found = bench.probe(&name).await.unwrap().video.frame_rate;
        // Such frame times do not distinguish 29.97 from 30.
        assert!((found.fps() - expected).abs() < 0.05, "{found} of {fps}");
    }
}

#[tokio::test]
async fn screen_recording_with_pauses_keeps_its_rate() {
    let bench = TestBench::start().await;
    let h264 = "-c:v libx264 -preset ultrafast -pix_fmt yuv420p";
    let with_pauses = format!("-vf select=lt(t\\,2)+between(t\\,5\\,7)+gt(t\\,7.9) -fps_mode vfr {h264}");
    for name in ["a.mp4", "a.mkv"] {
        assert_eq!(rate(&bench, name, "60", 480, &with_pauses).await, "60", "{name}");
    }
    assert_eq!(rate(&bench, "b.mp4", "30", 240, &with_pauses).await, "30");
    let half = format!("-vf select=mod(n\\,2)+lt(mod(n\\,60)\\,12) -fps_mode vfr {h264}");
    assert_eq!(rate(&bench, "c.mp4", "60", 480, &half).await, "60", "nearly every other frame is missing");
}

#[tokio::test]
async fn phone_recording_gets_the_higher_of_its_two_rates() {
    let bench = TestBench::start().await;
    let dark_at_first =
        "-vf select=gt(t\\,4)+not(mod(n\\,2)) -fps_mode vfr -c:v libx264 -preset ultrafast -pix_fmt yuv420p";
    for (fps, expected) in [("60", "60"), ("60000/1001", "60000/1001"), ("50", "50")] {
        assert_eq!(rate(&bench, "a.mp4", fps, 480, dark_at_first).await, expected);
    }
}

#[tokio::test]
async fn regular_rates_are_kept_or_converted() {
    let bench = TestBench::start().await;
    let h264 = "-c:v libx264 -preset ultrafast -pix_fmt yuv420p";
    let rates = [
        ("24000/1001", "24000/1001"),
        ("25", "25"),
        ("30000/1001", "30000/1001"),
        ("50", "50"),
        ("60000/1001", "60000/1001"),
        ("15", "15"),
        ("25/2", "12500/1000"),
        ("2", "6"),
        ("120", "60"),
        ("240", "60"),
    ];
    for (fps, expected) in rates {
        assert_eq!(rate(&bench, "a.mp4", fps, 100, h264).await, expected, "{fps}");
    }
}

#[tokio::test]
async fn older_workers_get_a_rate_that_they_know() {
    let mut bench = TestBench::start().await;
    bench.pipeline = bench.pipeline.for_older_workers();
    assert_eq!(rate(&bench, "a.mp4", "15", 40, "-c:v libx264 -preset ultrafast").await, "30");
}
