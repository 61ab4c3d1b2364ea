//! Watches five minutes of 1080p in Chromium from the moment at which they become playable.

use std::{
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use anyhow::{Context as _, ensure};
use triton_api::{VideoId, rest::video::VideoState};
use triton_testkit::{WebService, clips};

use super::transcode::DEADLINE;
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
    viewer::{Line, Player, Seen, Viewer, Viewing},
};

/// The names of the sources, and their encoders' options. Each has a keyframe every two seconds.
const SOURCES: [(&str, &str); 3] = [
    ("h264-16M", "-c:v libx264 -preset veryfast -b:v 16M -maxrate 16M -bufsize 16M"),
    ("h264-4M", "-c:v libx264 -preset veryfast -b:v 4M -maxrate 4M -bufsize 4M"),
    ("hevc-8M", "-c:v libx265 -preset superfast -x265-params log-level=none -b:v 8M -maxrate 8M -bufsize 8M"),
];
const LINES: [Option<Line>; 2] = [None, Some(Line::Steady { kbps: 5000, latency_ms: 40 })];
const WATCHED_SECONDS: u32 = 60;
/// They lie at different places within their segments and their groups of pictures.
const JUMPS_S: &[u32] = &[296, 151, 222, 117];
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The figures of one upload.
struct Watched {
    /// From the end of the upload.
    playable_s: f64,
    seen: Seen,
}

pub(super) fn five_minutes(bench: &Bench) -> anyhow::Result<Outcome> {
    let mut all = Vec::new();
    for (name, options) in SOURCES {
        let source = source(bench.scratch(), name, options)?;
        for line in LINES {
            let watched = watch(bench, &source, line)?;
            println!("{name} on {line:?}: playable after {:.2} s, {}", watched.playable_s, watched.seen);
            all.push(watched);
        }
    }
    let each = |goal, figure: fn(&Watched) -> f64| Finding { goal, value: Spread::of(all.iter().map(figure)) };
    let worst = |goal, values: Vec<f64>| Finding { goal, value: Spread::of(values.into_iter().reduce(f64::max)) };
    let findings = vec![
        each("early-playable", |one| one.playable_s),
        each("early-picture", |one| one.playable_s + one.seen.start_s),
        worst("early-waiting", all.iter().map(|one| one.seen.waited_s).collect()),
        worst("early-jump", all.iter().flat_map(|one| one.seen.jumps_s.clone()).collect()),
    ];
    Ok(Outcome { findings, ..Outcome::default() })
}

/// Repeats ten seconds, because encoding all five minutes would take half an hour. The noise uses up the bit rate.
fn source(dir: &Path, name: &str, options: &str) -> anyhow::Result<PathBuf> {
    let part = dir.join(format!("{name}-part.mp4"));
    let encode =
        format!("-f lavfi -i testsrc2=s=1920x1080:r=30:d=10,noise=alls=6:allf=t -pix_fmt yuv420p -g 60 {options}");
    clips::generate(&part, &encode.split(' ').collect::<Vec<_>>());
    let whole = dir.join(format!("{name}.mp4"));
    let mut repeat = vec!["-stream_loop", "29", "-i", part.to_str().context("the clip's name")?];
    repeat.extend("-f lavfi -i sine=r=48000:d=300 -c:v copy -c:a aac -ac 2".split(' '));
    clips::generate(&whole, &repeat);
    Ok(whole)
}

fn watch(bench: &Bench, source: &Path, line: Option<Line>) -> anyhow::Result<Watched> {
    let web = bench.runtime.block_on(WebService::start_with_default_preset(&[]));
    let viewer =
        Viewer::launch(Player::Ours, Viewing { line, seconds: WATCHED_SECONDS, jumps_s: JUMPS_S, slowdown: 1 })?;
    let id = bench.runtime.block_on(web.upload(source)).id;
    let playable_s = bench.runtime.block_on(until_playable(&web, id))?.as_secs_f64();
    let seen = viewer.watch(&format!("{}/v/{id}", web.origin))?;
    let video = bench.runtime.block_on(web.client().video(id))?;
    if video.state == VideoState::Ready {
        println!("this machine has encoded all qualities meanwhile");
    }
    Ok(Watched { playable_s, seen })
}

async fn until_playable(web: &WebService, id: VideoId) -> anyhow::Result<Duration> {
    let began = Instant::now();
    while !web.client().video(id).await?.playable {
        ensure!(began.elapsed() < DEADLINE, "the video does not begin to play");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(began.elapsed())
}
