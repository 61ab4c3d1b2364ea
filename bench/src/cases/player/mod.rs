//! Measures our player beside hls.js and dash.js: on mobile lines, on a slow steady one, and on a fast one.

mod served_video;

use std::ops::RangeInclusive;

use anyhow::{Context as _, ensure};

use self::served_video::{Page, Round, ServedVideo};
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
    viewer::{Line, Seen, Viewing},
};

const SEEDS: RangeInclusive<u32> = 1..=8;
const TRACE_SECONDS: u32 = 90;
const STEADY: Viewing =
    Viewing { line: Some(Line::Steady { kbps: 1500, latency_ms: 40 }), seconds: 12, jumps_s: &[], slowdown: 1 };
/// The jumps follow the start at once, so that no player has loaded their targets. One is early in its segment, one late.
const FIRST_VISIT: Viewing =
    Viewing { line: Some(Line::Steady { kbps: 20_000, latency_ms: 40 }), seconds: 0, jumps_s: &[150, 61], slowdown: 1 };
const SLOW_DEVICE: Viewing =
    Viewing { line: Some(Line::Steady { kbps: 20_000, latency_ms: 100 }), seconds: 0, jumps_s: &[], slowdown: 4 };

pub(super) fn beside_other_players(bench: &Bench) -> anyhow::Result<Outcome> {
    let video = ServedVideo::upload(bench)?;
    let mut findings = vec![steady_line(&video)?];
    findings.extend(mobile_lines(&video)?);
    Ok(Outcome { findings, ..Outcome::default() })
}

pub(super) fn start(bench: &Bench) -> anyhow::Result<Outcome> {
    let video = ServedVideo::upload(bench)?;
    let mut findings = first_visits(&video, bench.rounds)?;
    for (goal, page, viewing) in [
        ("player-embed", Page::Embed, Viewing { jumps_s: &[], ..FIRST_VISIT }),
        ("player-slow-visit", Page::Watch, SLOW_DEVICE),
        ("player-slow-embed", Page::Embed, SLOW_DEVICE),
    ] {
        let ratios = (0..bench.rounds).map(|_| video.start_beside_hls_js(page, viewing));
        findings.push(Finding { goal, value: Spread::of(ratios.collect::<anyhow::Result<Vec<_>>>()?) });
    }
    Ok(Outcome { findings, ..Outcome::default() })
}

fn first_visits(video: &ServedVideo, count: u32) -> anyhow::Result<Vec<Finding>> {
    let rounds = (0..count).map(|_| video.in_turn(FIRST_VISIT)).collect::<anyhow::Result<Vec<_>>>()?;
    let finding = |goal, figure: fn(&Round) -> f64| Finding { goal, value: Spread::of(rounds.iter().map(figure)) };
    Ok(vec![
        finding("player-page", |round| round.ours.start_s),
        finding("player-requests", |round| f64::from(round.ours.requests_before_media)),
        finding("player-visit", |round| round.ours.start_s / round.peers[0].start_s),
        finding("player-start", |round| relative_to_faster(round, |seen| seen.start_from_manifest_s)),
        finding("player-jump", |round| relative_to_faster(round, |seen| seen.jumps_s.iter().sum())),
    ])
}

fn relative_to_faster(round: &Round, time_s: fn(&Seen) -> f64) -> f64 {
    let [hls, dash] = &round.peers;
    time_s(&round.ours) / time_s(hls).min(time_s(dash))
}

fn steady_line(video: &ServedVideo) -> anyhow::Result<Finding> {
    let Round { ours, peers: [hls, dash] } = video.side_by_side(STEADY)?;
    let height = |seen: &Seen| seen.height_after_10_s.map(f64::from).context("a player ended before ten seconds");
    let ratio = height(&ours)? / height(&hls)?.max(height(&dash)?);
    Ok(Finding { goal: "player-steady", value: Spread::of([ratio]) })
}

/// Compares sums, because a player may not wait at all on a single trace.
fn mobile_lines(video: &ServedVideo) -> anyhow::Result<[Finding; 2]> {
    let [mut ours, mut hls, mut dash] = [Sums::default(); 3];
    for seed in SEEDS {
        let viewing = Viewing { line: Some(Line::Trace { seed }), seconds: TRACE_SECONDS, jumps_s: &[], slowdown: 1 };
        let round = video.side_by_side(viewing)?;
        ours.add(&round.ours);
        hls.add(&round.peers[0]);
        dash.add(&round.peers[1]);
    }
    let better = if hls.waited_s <= dash.waited_s { hls } else { dash };
    ensure!(better.waited_s > 0.0, "another player never waited, so the traces are too easy for this video");
    Ok([
        Finding { goal: "player-waiting", value: Spread::of([ours.waited_s / better.waited_s]) },
        Finding { goal: "player-height", value: Spread::of([ours.mean_heights / better.mean_heights]) },
    ])
}

/// The figures of one player, added over all traces.
#[derive(Clone, Copy, Default)]
struct Sums {
    waited_s: f64,
    mean_heights: f64,
}

impl Sums {
    fn add(&mut self, seen: &Seen) {
        self.waited_s += seen.waited_s;
        self.mean_heights += seen.mean_height;
    }
}
