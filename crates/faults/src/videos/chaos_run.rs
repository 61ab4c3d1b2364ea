//! A complete run: the workload and the nemesis in parallel, then the final check.

use std::{sync::Arc, time::Duration};

use anyhow::Context as _;
use tokio::{
    task::JoinSet,
    time::{Instant, sleep, timeout},
};
use tokio_util::sync::CancellationToken;
use triton_api::VideoId;

use crate::{
    admin::administer,
    fleet::Fleet,
    guarantee::Violations,
    read_times::median,
    test_run::Run,
    videos::{
        chaos_report,
        clients::{
            archive_viewer::{upload_archive, watch_slowly},
            editor::edit,
            searcher::search,
            tus_upload,
            uploaded_clips::Clips,
            uploader::Uploader,
            viewer::view,
            write_probe::probe,
        },
        etcd_restore::restore_and_check,
        final_check::wait_and_check,
        nemesis::inject_faults,
        observer::observe,
        run_records::VideoRun,
        schedule::schedule,
    },
};

/// The number of the first initial upload. It is larger than the numbers of the uploaders.
const FIRST_INITIAL_UPLOAD: u64 = 1 << 32;
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);
const READY_DEADLINE: Duration = Duration::from_secs(180);
/// The pause between two actions of the admin, in milliseconds.
const ADMIN_PAUSE_MS: std::ops::Range<u64> = 1_000..5_000;

/// The settings of a run.
#[derive(Debug, Clone)]
pub struct Plan {
    /// Determines everything random.
    pub seed: u64,
    /// The duration of the faults.
    pub duration: Duration,
    /// True for the shorter faults of a short run.
    pub is_short: bool,
    /// Number of viewers. They are distributed over the web services.
    pub viewers: usize,
    /// Number of uploaders.
    pub uploaders: usize,
    /// Maximum number of unfinished videos.
    pub unfinished_max: usize,
    /// Time limit for the fleet to become stable afterwards.
    pub settle_deadline: Duration,
    /// The description of the fleet in the report.
    pub title: String,
}

impl Plan {
    /// A run of about a minute for `make test-system`.
    pub fn short(seed: u64) -> Self {
        Self {
            seed,
            duration: Duration::from_secs(50),
            is_short: true,
            viewers: 3,
            uploaders: 2,
            unfinished_max: 2,
            settle_deadline: Duration::from_secs(120),
            title: "processes of this machine, short".to_owned(),
        }
    }

    /// A run of any duration.
    pub fn long(seed: u64, duration: Duration, title: &str) -> Self {
        Self {
            seed,
            duration,
            is_short: false,
            viewers: 6,
            uploaders: 3,
            unfinished_max: 4,
            settle_deadline: Duration::from_secs(600),
            title: title.to_owned(),
        }
    }
}

/// The result of a run.
#[derive(Debug)]
pub struct Outcome {
    /// The report in Markdown.
    pub report: String,
    pub violations: Violations,
}

/// Runs a plan against a fleet. All faults have ended when this returns.
pub async fn run<F: Fleet>(fleet: &mut F, plan: &Plan) -> anyhow::Result<Outcome> {
    let (run, parts): (VideoRun, _) = (Run::new(fleet.info(), plan.seed).await?, fleet.parts());
    run.log(&format!("seed {}, {} for {} s", plan.seed, plan.title, plan.duration.as_secs()));
    let clips = tokio::task::spawn_blocking(Clips::create).await.context("the clips")??;
    let tus = tus_upload::is_supported(&run).await;
    let uploader = |number: u64| Uploader {
        run: Arc::clone(&run),
        clips: clips.clone(),
        number,
        step: plan.uploaders as u64,
        unfinished_max: plan.unfinished_max,
        tus,
    };
    let initial_videos = upload_initial_videos(&run, &uploader(FIRST_INITIAL_UPLOAD)).await?;
    let edited = *initial_videos.first().context("no video to edit")?;
    let archive = timeout(READY_DEADLINE, upload_archive(&run)).await.context("the archive did not become ready")??;
    // The recovered videos are encoded again, which takes too long for a short run.
    let has_snapshot = !plan.is_short && fleet.save_etcd();

    let (mut actors, healed) = (JoinSet::new(), CancellationToken::new());
    for number in 0..plan.viewers {
        actors.spawn(view(Arc::clone(&run), number));
    }
    for id in archive {
        actors.spawn(watch_slowly(Arc::clone(&run), id));
    }
    for number in 0..plan.uploaders as u64 {
        actors.spawn(uploader(number).work());
    }
    for web in 0..run.fleet.webs.len() {
        let probed = *initial_videos.get(web + 1).context("no video to probe")?;
        actors.spawn(edit(Arc::clone(&run), edited, web));
        actors.spawn(probe(Arc::clone(&run), healed.clone(), probed, web));
    }
    actors.spawn(search(Arc::clone(&run)));
    actors.spawn(observe(Arc::clone(&run)));
    actors.spawn(administer(Arc::clone(&run), ADMIN_PAUSE_MS));
    actors.spawn(stop_after(plan.duration, Arc::clone(&run)));

    inject_faults(fleet, &run, schedule(plan.seed, plan.is_short, parts)).await?;
    healed.cancel();
    while let Some(ended) = actors.join_next().await {
        ended.context("an actor failed")?;
    }
    let mut final_state = wait_and_check(&run, edited, plan.settle_deadline).await;
    if has_snapshot {
        let restored = restore_and_check(fleet, &run, plan.settle_deadline).await.context("the restore of etcd")?;
        final_state.verified_after_restore = Some(restored.verified);
    }
    Ok(Outcome { report: chaos_report::write(plan, parts, &run, &final_state), violations: run.violations() })
}

/// Tells all actors to stop after this time, and regularly logs the progress until then.
async fn stop_after(duration: Duration, run: VideoRun) {
    let end = Instant::now() + duration;
    while Instant::now() < end {
        sleep(PROGRESS_INTERVAL.min(end - Instant::now())).await;
        run.log(&progress(&run));
    }
    run.stop.cancel();
}

/// Uploads the initial videos: one to edit, and one for each probe.
async fn upload_initial_videos(run: &VideoRun, uploader: &Uploader) -> anyhow::Result<Vec<VideoId>> {
    let count = run.fleet.webs.len() as u64 + 1;
    for number in 0..count {
        uploader.send_valid(FIRST_INITIAL_UPLOAD + number, 0).await;
    }
    let videos: Vec<_> = run.records().uploads.iter().map(|upload| upload.id).collect();
    let ready = async {
        for id in &videos {
            while !run.web(0).video(*id).await.is_ok_and(|video| video.playable) {
                sleep(Duration::from_millis(200)).await;
            }
        }
    };
    timeout(READY_DEADLINE, ready).await.context("the initial videos did not become ready in time")?;
    Ok(videos)
}

fn progress(run: &VideoRun) -> String {
    let (faults, records) = (run.faults.description(), run.records());
    let kills = records.leader_kills();
    format!(
        "{} reads, {} from another web service, {} uploads, {} unfinished, {} edits, {} faults, no writes for {:.1} s \
         (median of {} leader kills), current: {faults}",
        records.reads.answered,
        records.reads.from_other_web,
        records.uploads.len(),
        records.unfinished,
        records.edits.acknowledged,
        records.faults.len(),
        median(&kills).as_secs_f32(),
        kills.len(),
    )
}
