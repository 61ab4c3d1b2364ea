//! Measures how much sooner a video is ready with more workers: two real workers, and a simulation with up to 64.

use std::{
    path::Path,
    process::{Child, Command},
    time::{Duration, Instant},
};

use anyhow::ensure;
use serde::Deserialize;
use serde_json::json;
use triton_api::{Generation, VideoId, rest::job::Job};
use triton_media::Plan;
use triton_metadata::records::{JobKind, JobRecord};
use triton_testkit::{Etcd, StorageNode, WebService, clips};

use crate::{
    harness::Bench,
    replay::{Costs, Queue, Recorded},
    result_tables::{Finding, Outcome},
    spread::Spread,
};

/// The clip for the real runs and the simulation. Its small frames encode quickly. With ten minutes of video, the work
/// that cannot be shared (the final publication) takes only about a second.
const SECONDS: u32 = 600;
const WIDTH: u32 = 426;
const HEIGHT: u32 = 240;
const FPS: u32 = 30;
const WORKERS_MAX: usize = 64;
const DEADLINE: Duration = Duration::from_secs(900);
/// The part of the clip that is encoded to measure the machine.
const CORE_TEST_SECONDS: &str = "120";

/// Runs one and two workers, each on its own core. The recorded jobs of a single worker are then used to simulate more
/// workers.
pub(super) fn workers(bench: &Bench) -> anyhow::Result<Outcome> {
    let cores = std::thread::available_parallelism()?.get();
    ensure!(cores >= 2, "two workers need two cores, this machine has {cores}");
    let clip = clips::clip(bench.scratch(), "scale.mp4", SECONDS, &format!("{WIDTH}x{HEIGHT}"));
    let (mut ratios, mut recorded) = (Vec::new(), Vec::new());
    for round in 0..bench.rounds.min(3) {
        let one = bench.runtime.block_on(transcode_with(1, &clip))?;
        let two = bench.runtime.block_on(transcode_with(2, &clip))?;
        let ratio = one.ready.as_secs_f64() / two.ready.as_secs_f64();
        println!(
            "round {round}: ready after {:.1} s with one worker, {:.1} s with two: {ratio:.2} x (two cores: {:.2} x)",
            one.ready.as_secs_f64(),
            two.ready.as_secs_f64(),
            core_speed_up(&clip)?
        );
        ratios.push(ratio);
        recorded = one.recorded;
    }
    simulate(&Costs::of(&recorded))?;
    let findings = vec![Finding { goal: "scale-two", value: Spread::of(ratios) }];
    Ok(Outcome { findings, ..Outcome::default() })
}

/// The speed-up of two cores over one for single-threaded encoders. It is below two if both are threads of one physical
/// core or are shared with others. No worker can do better than that.
fn core_speed_up(clip: &Path) -> anyhow::Result<f64> {
    let encode = |core: &str| {
        let mut command = Command::new("taskset");
        command.args(["-c", core, "ffmpeg", "-v", "error", "-nostdin", "-threads", "1", "-t", CORE_TEST_SECONDS, "-i"]);
        command.arg(clip).args("-an -c:v libx264 -preset veryfast -threads 1 -f null -".split(' ')).spawn()
    };
    let timed = |cores: &[&str]| -> anyhow::Result<f64> {
        let began = Instant::now();
        let running: Vec<Child> = cores.iter().map(|core| encode(core)).collect::<Result<_, _>>()?;
        for mut child in running {
            ensure!(child.wait()?.success(), "ffmpeg failed");
        }
        Ok(began.elapsed().as_secs_f64())
    };
    let (one, both, other) = (timed(&["0"])?, timed(&["0", "1"])?, timed(&["1"])?);
    Ok((one + other) / both)
}

/// The total time for a video, and the time of each job.
struct TranscodeRun {
    ready: Duration,
    recorded: Vec<Recorded>,
}

/// The time from the end of the upload until the video is ready, with this many workers, each pinned to a core.
async fn transcode_with(workers: usize, clip: &Path) -> anyhow::Result<TranscodeRun> {
    let etcd = Etcd::start(1).await;
    let node = StorageNode::start(None).await;
    let metadata = etcd.url();
    let preset = super::transcode::default_preset();
    let args = ["--metadata", metadata.as_str(), "--transcode-slots", "0", "--x264-preset", &preset];
    let web = WebService::start_on(std::slice::from_ref(&node.url), &args).await;
    let mut running = Vec::with_capacity(workers);
    for core in 0..workers {
        let pin = ["-c".to_owned(), core.to_string()];
        let slot = ["--transcode-slots", "1"];
        running.push(WebService::worker_with(&metadata, &slot, |program| program.under("taskset", pin)).await);
    }
    let video = web.upload(clip).await;
    let began = Instant::now();
    web.ready(video.id, DEADLINE).await;
    let ready = began.elapsed();
    let jobs = web.client().jobs(None).await?.items;
    let logs: Vec<String> = running.iter().map(|worker| worker.process.log()).collect();
    let plan = plan()?;
    let recorded = logs.iter().flat_map(|log| log.lines()).filter_map(|line| recorded(line, &plan));
    let recorded: Vec<Recorded> = recorded.collect();
    ensure!(
        recorded.len() == jobs.len(),
        "{} of {} jobs are in the logs: {}",
        recorded.len(),
        jobs.len(),
        names(&jobs)
    );
    Ok(TranscodeRun { ready, recorded })
}

fn names(jobs: &[Job]) -> String {
    jobs.iter().map(|job| job.id.as_str()).collect::<Vec<_>>().join(", ")
}

/// A worker's log line about a finished job.
#[derive(Deserialize)]
struct Ended {
    seconds: f64,
    outcome: String,
    span: Span,
}

#[derive(Deserialize)]
struct Span {
    #[serde(rename = "job.id")]
    job: String,
}

fn recorded(line: &str, plan: &Plan) -> Option<Recorded> {
    let ended: Ended = serde_json::from_str(line).ok()?;
    let (kind, index) = match ended.span.job.rsplit('/').next()?.split_once('-') {
        Some((kind, index)) => (kind, index.parse().ok()?),
        None => (ended.span.job.rsplit('/').next()?, 0),
    };
    let kind = match kind {
        "chunk" => JobKind::Chunk { index },
        "audio" => JobKind::Audio { index },
        "poster" => JobKind::Poster,
        "finalize" => JobKind::Finalize,
        _ => return None,
    };
    let is_chunk = matches!(kind, JobKind::Chunk { .. });
    let frames = if is_chunk { plan.chunk(index).map_or(0, triton_media::Chunk::frames) } else { 0 };
    (ended.outcome == "done").then_some(Recorded { kind, frames, seconds: ended.seconds })
}

/// Prints the simulated result for more workers.
fn simulate(costs: &Costs) -> anyhow::Result<()> {
    let plan = plan()?;
    let jobs = JobRecord::of_plan(VideoId::generate(), Generation::new(1), &plan);
    let queue = Queue::new(jobs, &plan, costs);
    println!("simulated: {SECONDS} s of video, {} jobs, as recorded with one worker", queue.len());
    println!("| Workers | Ready after (s) | Speed-up | Of the ideal |\n|---|---|---|---|");
    for workers in (0..).map(|power| 1 << power).take_while(|workers| *workers <= WORKERS_MAX) {
        let (ready, speed_up) = (queue.ready_seconds(workers), queue.speed_up(workers));
        let ideal = f64::from(u32::try_from(workers)?);
        println!("| {workers} | {ready:.1} | {speed_up:.2} | {:.0} % |", speed_up / ideal * 100.0);
    }
    println!("the speed-up is at most {:.1} x, because of the longest job", queue.speed_up_max());
    Ok(())
}

/// The plan for the clip.
fn plan() -> anyhow::Result<Plan> {
    let start = json!({"ticks": 0, "numerator": 1, "denominator": 1000});
    let video = json!({"index": 0, "codec": "h264", "width": WIDTH, "height": HEIGHT, "frame_rate": FPS.to_string(),
        "frames": FPS * SECONDS, "start": start, "interlaced": false, "pixel_format": "yuv420p", "colour": "bt709"});
    let audio = json!({"index": 1, "codec": "aac", "channels": 1});
    Ok(Plan::new(serde_json::from_value(json!({"demuxer": "mov", "video": video, "audio": [audio]}))?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_of_the_log_becomes_a_recorded_job_and_others_do_not() {
        let plan = plan().unwrap();
        let line = |outcome: &str, job: &str| {
            format!(r#"{{"message":"job ended","seconds":2.5,"outcome":"{outcome}","span":{{"job.id":"x/1/{job}"}}}}"#)
        };
        let kind = JobKind::Chunk { index: 1 };
        let chunk = Recorded { kind, frames: plan.chunk(1).unwrap().frames(), seconds: 2.5 };
        assert_eq!(recorded(&line("done", "chunk-00001"), &plan), Some(chunk));
        let poster = Recorded { kind: JobKind::Poster, frames: 0, seconds: 2.5 };
        assert_eq!(recorded(&line("done", "poster"), &plan), Some(poster));
        assert_eq!(recorded(&line("failed", "poster"), &plan), None);
        assert_eq!(recorded("web-svc worker listens", &plan), None);
    }

    #[test]
    fn the_simulation_uses_the_order_of_real_jobs() {
        let plan = plan().unwrap();
        let recorded = |kind, frames, seconds| Recorded { kind, frames, seconds };
        let costs = Costs::of(&[
            recorded(JobKind::Chunk { index: 0 }, 100, 1.0),
            recorded(JobKind::Chunk { index: 1 }, 200, 2.0),
            recorded(JobKind::Audio { index: 0 }, 0, 0.3),
        ]);
        let jobs = JobRecord::of_plan(VideoId::generate(), Generation::new(1), &plan);
        let queue = Queue::new(jobs, &plan, &costs);
        // All chunks, one audio track and the still images. The publication is counted separately.
        assert_eq!(queue.len(), plan.grid.chunks.len() + 2);
        assert!(queue.speed_up(2) > 1.9, "{}", queue.speed_up(2));
        assert!(queue.speed_up(64) <= queue.speed_up_max() + 1e-9);
    }
}
