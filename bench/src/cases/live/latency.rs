//! The time from the sender to the picture in Chromium. `bench/browser/live-latency.mjs` sends and watches.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    time::Duration,
};

use anyhow::{Context as _, ensure};
use serde::Deserialize;
use serde_json::json;
use triton_api::rest::video::VideoState;
use triton_testkit::{Program, clips, free_port};

use super::{Figures, Room};
use crate::{harness::Bench, nginx::Nginx};

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/browser/live-latency.mjs");
/// The clip is this much longer than a measurement, because the player has to start first.
const LEAD_SECONDS: u32 = 60;

pub(super) fn beside_other_servers(bench: &Bench) -> anyhow::Result<Figures> {
    let clip = numbered_clip(bench, bench.live.live_seconds);
    let sides = [
        (["live-p50", "live-p95"], ours(bench, &clip, false, None).context("TritonTube")?),
        (["live-low-p50", "live-low-p95"], ours(bench, &clip, true, None).context("low latency")?),
        (
            ["live-busy-p50", "live-busy-p95"],
            ours(bench, &clip, false, Some(&long_upload(&clip)?)).context("the upload")?,
        ),
        (["live-mediamtx-p50", "live-mediamtx-p95"], mediamtx(bench, &clip).context("MediaMTX")?),
        (["live-nginx-p50", "live-nginx-p95"], nginx(bench, &clip).context("nginx-rtmp")?),
    ];
    Ok(sides.into_iter().flat_map(|(goals, values)| goals.into_iter().zip(values)).collect())
}

/// 720p30 with the settings of OBS. A bar at the top shows the number of each frame in 16 bits.
pub(super) fn numbered_clip(bench: &Bench, watched_seconds: u32) -> PathBuf {
    let arguments = format!(
        "-filter_complex color=s=16x2:r=30,format=gray,geq=lum='255*mod(floor(N/pow(2,X)),2)',\
         scale=1280:48:flags=neighbor[bar];testsrc2=s=1280x720:r=30[picture];[picture][bar]overlay;sine=r=48000 \
         -t {} -c:v libx264 -preset veryfast -pix_fmt yuv420p -g 60 -sc_threshold 0 -bf 0 -b:v 2500k -maxrate 2500k \
         -bufsize 2500k -c:a aac -ac 2",
        watched_seconds + LEAD_SECONDS
    );
    let clip = bench.scratch().join("numbered.flv");
    clips::generate(&clip, &arguments.split(' ').collect::<Vec<_>>());
    clip
}

fn long_upload(clip: &Path) -> anyhow::Result<PathBuf> {
    let upload = clip.with_file_name("upload.mp4");
    clips::generate(&upload, &["-stream_loop", "7", "-i", clip.to_str().context("the clip's name")?, "-c", "copy"]);
    Ok(upload)
}

fn ours(bench: &Bench, clip: &Path, low_latency: bool, upload: Option<&Path>) -> anyhow::Result<[f64; 2]> {
    let room = bench.runtime.block_on(Room::open(&[]))?;
    bench.runtime.block_on(room.change(&json!({"low_latency": low_latency})))?;
    let upload = upload.map(|file| bench.runtime.block_on(room.web.upload(file)).id);
    let delays = measure(bench, clip, &room.rtmp_url, &room.stream_url)?;
    if let Some(id) = upload {
        let video = bench.runtime.block_on(room.web.client().video(id))?;
        ensure!(matches!(video.state, VideoState::Queued | VideoState::Processing), "the upload is {:?}", video.state);
        println!("meanwhile, {:.0} % of the upload were encoded", video.progress * 100.0);
    }
    Ok(delays)
}

fn mediamtx(bench: &Bench, clip: &Path) -> anyhow::Result<[f64; 2]> {
    let [rtmp, hls, api] = [(); 3].map(|()| format!("127.0.0.1:{}", free_port()));
    let config = bench.scratch().join("mediamtx.yml");
    let addresses = format!("rtmpAddress: {rtmp}\nhlsAddress: {hls}\napi: true\napiAddress: {api}");
    fs::write(&config, format!("{addresses}\nrtsp: false\nwebrtc: false\nsrt: false\npaths:\n  all_others:\n"))?;
    let mut server = Program::at("mediamtx", bench.scratch().join("mediamtx.log")).arg(config).start();
    bench.runtime.block_on(server.wait_ready(&format!("http://{api}/v3/paths/list"), Duration::from_secs(10)));
    measure(bench, clip, &format!("rtmp://{rtmp}/live/hall"), &format!("http://{hls}/live/hall/index.m3u8"))
}

fn nginx(bench: &Bench, clip: &Path) -> anyhow::Result<[f64; 2]> {
    let rtmp = format!("127.0.0.1:{}", free_port());
    let server = Nginx::with_rtmp(bench, &rtmp)?;
    measure(bench, clip, &format!("rtmp://{rtmp}/live/hall"), &format!("{}/hall.m3u8", server.origin()))
}

#[derive(Deserialize)]
pub(super) struct Watched {
    delays_s: Vec<f64>,
    heights: Vec<u32>,
    stalls: u32,
    /// The time in the clip and the captions of each sample.
    pub(super) captions: Vec<(f64, String)>,
}

fn measure(bench: &Bench, clip: &Path, rtmp_url: &str, address: &str) -> anyhow::Result<[f64; 2]> {
    picture_delays(&watch(bench.live.live_seconds, clip, rtmp_url, address)?, address)
}

pub(super) fn watch(seconds: u32, clip: &Path, rtmp_url: &str, address: &str) -> anyhow::Result<Watched> {
    let mut node = Command::new("node");
    node.arg(SCRIPT).arg(clip).args([rtmp_url, &seconds.to_string(), address]);
    let output = node.stderr(Stdio::inherit()).output().context("cannot run node")?;
    ensure!(output.status.success(), "the browser's script ended with {}", output.status);
    Ok(serde_json::from_slice(&output.stdout)?)
}

/// The median and the 95th percentile, in seconds.
pub(super) fn picture_delays(
    Watched { delays_s, heights, stalls, .. }: &Watched,
    address: &str,
) -> anyhow::Result<[f64; 2]> {
    let mut delays_s = delays_s.clone();
    delays_s.sort_by(f64::total_cmp);
    ensure!(delays_s.first().is_some_and(|least| *least > 0.0), "impossible delays: {delays_s:?}");
    let [least, p50, p95, most] = [0, 50, 95, 100].map(|percent| delays_s[(delays_s.len() - 1) * percent / 100]);
    println!(
        "{address}: {} samples from {least:.2} to {most:.2} s, {stalls} stalls, in the heights {heights:?}",
        delays_s.len()
    );
    Ok([p50, p95])
}
