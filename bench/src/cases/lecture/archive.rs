//! The cost of videos that nobody has watched yet, and of serving a copy from its original.

use std::{
    path::{Path, PathBuf},
    time::Instant,
};

use anyhow::{Context as _, ensure};
use triton_api::rest::video::VideoState;
use triton_testkit::{WebService, clips};

use super::{
    sources::{self, SHORT_SECONDS},
    yardsticks,
};
use crate::{
    case_outcome::{Finding, Outcome},
    cases::transcode::DEADLINE,
    harness::Bench,
    process_usage::{ended_children_cpu_time, own_cpu_time},
    spread::Spread,
};

/// Each video repeats a short part.
const PARTS: u32 = 2;
/// The passes over all segments in one round.
const PASSES: u32 = 50;

/// Videos of the archive that have the same file.
struct Kind {
    clip: PathBuf,
    count: u32,
    /// `PeerTube` copies H.264 with AAC in any container, up to about 10 Mb/s in 1080p30.
    is_copied_by_peertube: bool,
}

pub(crate) fn hundred_videos(bench: &Bench) -> anyhow::Result<Outcome> {
    let (mut always, mut when_watched, mut peertube) = (0.0, 0.0, 0.0);
    let mut findings = Vec::new();
    let once = |goal, value| Finding { goal, value: Spread::of([value]) };
    for Kind { clip, count, is_copied_by_peertube } in kinds(bench.scratch())? {
        let encoded = bench.runtime.block_on(seconds_per_video(&clip, 1, "always"))?;
        let deferred = bench.runtime.block_on(seconds_per_video(&clip, count, "when-watched"))?;
        let theirs =
            if is_copied_by_peertube { yardsticks::copy_seconds(&clip)? } else { yardsticks::peertube_seconds(&clip)? };
        println!("{}: always {encoded:.1} s, when watched {deferred:.1} s, PeerTube {theirs:.1} s", super::name(&clip));
        if clip.ends_with("hevc.mp4") {
            findings.push(once("archive-hevc", deferred / encoded));
        }
        always += encoded * f64::from(count);
        when_watched += deferred * f64::from(count);
        peertube += theirs * f64::from(count);
    }
    findings.push(once("archive-saving", when_watched / always));
    findings.push(once("archive-peertube", when_watched / peertube));
    findings.push(once("archive-always-peertube", always / peertube));
    Ok(Outcome { findings, ..Outcome::default() })
}

fn kinds(dir: &Path) -> anyhow::Result<Vec<Kind>> {
    let lecture = sources::slides()?;
    let camera = sources::moving_picture(1920, 1080);
    let hevc = "-c:v libx265 -preset ultrafast -x265-params log-level=none -g 60 -b:v 8M";
    let kinds = [
        ("meeting.mp4", 40, true, &sources::still_slides()?, "-crf 28 -g 900"),
        ("export.mp4", 30, true, &lecture, "-crf 20"),
        ("recorder.mkv", 10, true, &lecture, "-g 60 -b:v 6M -maxrate 6M -bufsize 6M -nal-hrd cbr"),
        ("camera.mp4", 10, false, &camera, "-g 60 -b:v 16M"),
        ("hevc.mp4", 10, false, &camera, hevc),
    ];
    let kinds = kinds.into_iter().map(|(name, count, is_copied_by_peertube, picture, options)| {
        let part =
            sources::generate(&dir.join(format!("part-{name}")), picture, SHORT_SECONDS, &format!("{options} -an"));
        let rest = format!("-f lavfi -i anoisesrc=c=pink:a=0.1:d={} -c:v copy -c:a aac", PARTS * SHORT_SECONDS);
        let repeats = (PARTS - 1).to_string();
        let input = ["-stream_loop", &repeats, "-i", part.to_str().context("the clip's name")?];
        let clip = dir.join(name);
        clips::generate(&clip, &input.into_iter().chain(rest.split(' ')).collect::<Vec<_>>());
        Ok(Kind { clip, count, is_copied_by_peertube })
    });
    kinds.collect()
}

/// The processor time of the service and its programs until the videos are ready.
async fn seconds_per_video(clip: &Path, count: u32, encode: &str) -> anyhow::Result<f64> {
    let web = WebService::start_with_default_preset(&["--encode", encode]).await;
    let used = || anyhow::Ok(own_cpu_time(web.process.pid())? + ended_children_cpu_time(web.process.pid())?);
    let before = used()?;
    let mut ids = Vec::new();
    for _ in 0..count {
        ids.push(web.upload(clip).await.id);
    }
    for id in ids {
        let video = web.ready(id, DEADLINE).await;
        ensure!(video.state == VideoState::Ready, "{video:?}");
    }
    Ok(used()?.saturating_sub(before).as_secs_f64() / f64::from(count))
}

/// `--ladder full` copies the same frames, but stores them as whole segments.
pub(crate) fn copied_segments(bench: &Bench) -> anyhow::Result<Outcome> {
    let options = "-g 60 -b:v 2500k -maxrate 2500k -bufsize 2500k";
    let clip = sources::generate(&bench.scratch().join("copied.mp4"), &sources::moving_picture(1280, 720), 6, options);
    let mut findings = Vec::new();
    for (goal, cache) in [("copied-cold", "--cache-bytes=0"), ("copied-warm", "--cache-bytes=100000000")] {
        let ratios = bench.runtime.block_on(async {
            let (excerpts, whole) =
                (Served::start(&clip, "auto", cache).await, Served::start(&clip, "full", cache).await);
            let mut ratios = Vec::new();
            for _ in 0..bench.rounds {
                ratios.push(excerpts.seconds().await? / whole.seconds().await?);
            }
            anyhow::Ok(ratios)
        })?;
        findings.push(Finding { goal, value: Spread::of(ratios) });
    }
    Ok(Outcome { findings, ..Outcome::default() })
}

/// The top rendition of a ready video.
struct Served {
    web: WebService,
    folder: String,
}

impl Served {
    async fn start(clip: &Path, ladder: &str, cache: &str) -> Self {
        let web = WebService::start(&["--ladder", ladder, cache]).await;
        let id = web.ready(web.upload(clip).await.id, DEADLINE).await.id;
        Self { web, folder: format!("/media/{id}/1/720p") }
    }

    async fn seconds(&self) -> anyhow::Result<f64> {
        let playlist = self.web.text(&format!("{}/index.m3u8", self.folder)).await;
        let client = reqwest::Client::new();
        let began = Instant::now();
        for _ in 0..PASSES {
            for file in playlist.lines().filter(|line| line.starts_with("seg-")) {
                let answer = client.get(format!("{}{}/{file}", self.web.origin, self.folder)).send().await?;
                answer.error_for_status()?.bytes().await?;
            }
        }
        Ok(began.elapsed().as_secs_f64())
    }
}
