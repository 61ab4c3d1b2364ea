//! The costs of a broadcast with a tiny picture, which makes hours of it cheap.

use std::{
    process::Stdio,
    time::{Duration, Instant},
};

use anyhow::{Context as _, ensure};
use futures_util::future::try_join_all;
use reqwest::{Client, Url};
use serde_json::Value;
use tokio::{
    fs::File,
    io::AsyncReadExt as _,
    process::{Child, Command},
    time::{interval, sleep},
    try_join,
};
use triton_testkit::clips;

use super::{Figures, Room};
use crate::{harness::Bench, library, process_usage};

const VIEWERS: u32 = 500;
const PLAYLIST_REQUESTS: u32 = 5_000;
/// Enough for the sender and the service to recognise the tracks.
const FIRST_SECONDS: u32 = 20;
/// The broadcast has caught up if its playlist is at most this far behind the sender.
const BEHIND_S_MAX: f64 = 5.0;
const STALL_TIMEOUT: Duration = Duration::from_secs(30);
const MIB: f64 = 1024.0 * 1024.0;

pub(super) async fn commits_of_viewers(bench: &Bench) -> anyhow::Result<Figures> {
    let seconds = bench.live.live_seconds;
    let mut broadcast = Broadcast::begin(bench, 2 * seconds).await?;
    let (client, mut commits) = (broadcast.room.web.client(), Vec::new());
    for viewers in [0, VIEWERS] {
        // Reading the revision may itself commit an entry of the activity list.
        let (earlier, before) = (library::header(&client).await?.revision, library::header(&client).await?.revision);
        let segments = broadcast.in_real_time(seconds, viewers).await?;
        let count = u32::try_from(library::header(&client).await?.revision - before - (before - earlier))?;
        println!("{viewers} viewers: {count} commits in {seconds} s, and {segments} segments were loaded");
        commits.push(f64::from(count));
    }
    Ok(vec![("live-commits", commits[0]), ("live-commits-added", commits[1] - commits[0])])
}

pub(super) async fn late_and_early(bench: &Bench) -> anyhow::Result<Figures> {
    let (seconds, length_s) = (bench.live.live_seconds, bench.live.live_minutes * 60);
    let mut broadcast = Broadcast::begin(bench, length_s + 2 * seconds).await?;
    let early = broadcast.costs_at(length_s / 10, seconds).await?;
    let late = broadcast.costs_at(length_s, seconds).await?;
    let goals = ["live-segment", "live-playlist", "live-memory", "live-ffmpeg-memory"];
    Ok(goals.into_iter().zip(late.into_iter().zip(early).map(|(late, early)| late / early)).collect())
}

/// ffmpeg sends the bytes of a file as we pass them on, so we decide the speed.
struct Broadcast {
    sender: Child,
    room: Room,
    file: File,
    file_bytes: u64,
    file_s: u32,
    sent_s: u32,
    http: Client,
    /// The playlists of one video rendition and of the audio track, as delta updates.
    playlists: Vec<Url>,
}

impl Broadcast {
    async fn begin(bench: &Bench, seconds: u32) -> anyhow::Result<Self> {
        let (minute, path) = (bench.scratch().join("tiny.mp4"), bench.scratch().join("tiny.flv"));
        // All frames have about the same size, so a number of bytes tells the time.
        let options = "-f lavfi -i color=s=64x36:r=30 -f lavfi -i anullsrc=r=48000 -t 64 -c:v libx264 -g 30 -bf 0";
        clips::generate(&minute, &options.split(' ').collect::<Vec<_>>());
        let (input, length_s) = (minute.to_str().context("the clip's name")?, seconds + 2 * FIRST_SECONDS);
        clips::generate(&path, &["-stream_loop", "-1", "-i", input, "-t", &length_s.to_string(), "-c", "copy"]);
        // Larger caches would still be filling at the end.
        let room = Room::open(&["--cache-bytes=1000000", "--node-cache-bytes=0"]).await?;
        let mut sender = Command::new("ffmpeg");
        sender.args("-v error -f flv -i - -c copy -flush_packets 1 -f flv".split(' ')).arg(&room.rtmp_url);
        let mut broadcast = Self {
            sender: sender.stdin(Stdio::piped()).kill_on_drop(true).spawn()?,
            room,
            file_bytes: path.metadata()?.len(),
            file_s: length_s,
            file: File::open(path).await?,
            sent_s: 0,
            http: Client::builder().no_proxy().timeout(STALL_TIMEOUT).build()?,
            playlists: Vec::new(),
        };
        broadcast.send(FIRST_SECONDS).await?;
        let began = Instant::now();
        while let Err(error) = broadcast.find_playlists().await {
            ensure!(began.elapsed() < STALL_TIMEOUT, "the broadcast does not play: {error:#}");
            sleep(Duration::from_millis(200)).await;
        }
        broadcast.hurry_to(FIRST_SECONDS).await?;
        Ok(broadcast)
    }

    async fn find_playlists(&mut self) -> anyhow::Result<()> {
        let stream: Value = self.http.get(&self.room.stream_url).send().await?.json().await?;
        let video = stream["video"].as_str().context("the stream has no video")?;
        let master = Url::parse(&format!("{}/media/{video}/master.m3u8", self.room.web.origin))?;
        let text = text(&self.http, &master).await?;
        let audio = text.split("URI=\"").nth(1).and_then(|rest| rest.split('"').next());
        let paths = [addresses(&text).next().context("no video")?, audio.context("no audio")?];
        self.playlists =
            paths.iter().map(|path| master.join(&format!("{path}?_HLS_skip=YES"))).collect::<Result<_, _>>()?;
        Ok(())
    }

    async fn send(&mut self, seconds: u32) -> anyhow::Result<()> {
        let offset = |time_s| self.file_bytes * u64::from(time_s) / u64::from(self.file_s);
        let bytes = offset(self.sent_s + seconds) - offset(self.sent_s);
        let mut part = (&mut self.file).take(bytes);
        tokio::io::copy(&mut part, self.sender.stdin.as_mut().context("no pipe")?).await.context("the sender ended")?;
        self.sent_s += seconds;
        Ok(())
    }

    /// Sends at full speed, and waits for the encoder. It stays close to it, so no queue of the service matters.
    async fn hurry_to(&mut self, end_s: u32) -> anyhow::Result<()> {
        let (mut listed_s, mut progressed) = (0.0, Instant::now());
        while self.sent_s < end_s || listed_s < f64::from(self.sent_s) - BEHIND_S_MAX {
            if f64::from(self.sent_s) < listed_s + 30.0 {
                self.send(end_s.saturating_sub(self.sent_s).min(30)).await?;
            }
            sleep(Duration::from_millis(100)).await;
            let now_s = listed_seconds(&text(&self.http, &self.playlists[0]).await?);
            if now_s > listed_s {
                (listed_s, progressed) = (now_s, Instant::now());
            }
            ensure!(progressed.elapsed() < STALL_TIMEOUT, "the playlist stays at {listed_s} of {} s", self.sent_s);
        }
        Ok(())
    }

    /// Returns the number of segments that the viewers have loaded, counting each track.
    async fn in_real_time(&mut self, seconds: u32, viewers: u32) -> anyhow::Result<u32> {
        let (http, playlists) = (self.http.clone(), self.playlists.clone());
        let tracks = (0..viewers).flat_map(|viewer| playlists.iter().map(move |playlist| (viewer, playlist)));
        let watching = try_join_all(tracks.map(async |(viewer, playlist)| {
            sleep(Duration::from_secs(1) * viewer / viewers).await;
            follow(&http, playlist, seconds).await
        }));
        let sending = async {
            let mut clock = interval(Duration::from_secs(1));
            clock.tick().await;
            for _ in 0..seconds {
                self.send(1).await?;
                clock.tick().await;
            }
            Ok(())
        };
        Ok(try_join!(watching, sending)?.0.into_iter().sum())
    }

    /// The processor time of a segment and of a playlist, and the memory of web-svc and of its ffmpeg.
    #[expect(clippy::cast_precision_loss, reason = "far below 2^52 bytes")]
    async fn costs_at(&mut self, time_s: u32, seconds: u32) -> anyhow::Result<[f64; 4]> {
        let (pid, began) = (self.room.web.process.pid(), Instant::now());
        self.hurry_to(time_s).await?;
        let (hurried, before) = (began.elapsed(), process_usage::cpu_time(pid)?);
        let segments = self.in_real_time(seconds, 1).await? / 2;
        let between = process_usage::cpu_time(pid)?;
        for _ in 0..PLAYLIST_REQUESTS {
            let request = self.http.get(self.playlists[0].clone()).header("accept-encoding", "gzip");
            request.send().await?.error_for_status()?.bytes().await?;
        }
        let segment_ms = between.saturating_sub(before).as_secs_f64() * 1e3 / f64::from(segments);
        let playlists = process_usage::cpu_time(pid)?.saturating_sub(between);
        let playlist_us = playlists.as_secs_f64() * 1e6 / f64::from(PLAYLIST_REQUESTS);
        let own = process_usage::own_resident_bytes(pid)? as f64 / MIB;
        let ffmpeg = process_usage::resident_bytes(pid)? as f64 / MIB - own;
        println!(
            "at {time_s} s, reached in {hurried:.0?}: {segment_ms:.1} ms per segment, {playlist_us:.0} µs per playlist, \
             {own:.0} MiB in web-svc, {ffmpeg:.0} MiB in ffmpeg"
        );
        Ok([segment_ms, playlist_us, own, ffmpeg])
    }
}

/// Reloads a playlist every second and loads its new segments, like a player at the live edge. Returns their number.
async fn follow(http: &Client, playlist: &Url, seconds: u32) -> anyhow::Result<u32> {
    let (mut reloads, mut newest, mut loaded) = (interval(Duration::from_secs(1)), None::<String>, 0);
    for _ in 0..seconds {
        reloads.tick().await;
        let text = text(http, playlist).await?;
        let new = addresses(&text).rev().take_while(|path| newest.as_ref().is_some_and(|newest| newest != path));
        for path in new.collect::<Vec<_>>() {
            http.get(playlist.join(path)?).send().await?.error_for_status()?.bytes().await?;
            loaded += 1;
        }
        newest = addresses(&text).next_back().map(str::to_owned);
    }
    ensure!(loaded >= seconds / 2, "a viewer got only {loaded} segments in {seconds} s");
    Ok(loaded)
}

async fn text(http: &Client, url: &Url) -> anyhow::Result<String> {
    Ok(http.get(url.clone()).send().await?.error_for_status()?.text().await?)
}

fn addresses(playlist: &str) -> impl DoubleEndedIterator<Item = &str> {
    playlist.lines().filter(|line| !line.is_empty() && !line.starts_with('#'))
}

/// All segments of a broadcast are equally long.
fn listed_seconds(playlist: &str) -> f64 {
    let number = |tag: &str| playlist.split_once(tag)?.1.split([',', '\n']).next()?.parse::<f64>().ok();
    let shown: f64 = addresses(playlist).map(|_| 1.0).sum();
    (number("SKIPPED-SEGMENTS=").unwrap_or(0.0) + shown) * number("#EXTINF:").unwrap_or(0.0)
}
