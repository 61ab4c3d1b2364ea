//! Tests a worker that is killed repeatedly while it transcodes one video, and one that hangs and wakes up too late.

use std::{collections::BTreeSet, sync::Mutex, time::Duration};

use triton_api::{
    VideoId,
    rest::{
        job::{Job, JobState},
        video::{Video, VideoState},
    },
};
use triton_testkit::{WebService, content, eventually};

use super::installation::Installation;
use crate::{
    READY_DEADLINE, SETTLE_DEADLINE,
    support::fixture::{click_times, clicks, frame_numbers, make, numbered},
};

const KILLS: u64 = 10;
/// The normal slot, two for the beginning of a video, its audio track, and its two heads. One more job may have just
/// ended.
const JOBS_AT_ONCE_MAX: usize = 7;
/// Determines the times of the kills.
const SEED: u64 = 5;
/// The latest kill after a worker has leased a job: about the time for one chunk on a fast machine.
const KILL_AFTER_MAX_MS: u64 = 600;
/// The length of the source at 25 frames per second. There must be enough chunks that a restarted worker finds another
/// one while the old lease expires.
const FRAMES: u32 = 4800;
const PLAIN: &str = "null";
/// Noise that pushes the bitrate of every rendition to its limit.
const NOISE: &str = "noise=alls=40:allf=t";
const ONE_SLOT: &[&str] = &["--transcode-slots", "1"];
/// The plan determines the preset. With the fastest one, many jobs would end before the kill.
const NO_SLOTS: &[&str] = &["--transcode-slots", "0", "--x264-preset", "veryfast"];

/// The time between the lease of a job and a kill. It depends only on the number.
fn kill_delay(kill: u64) -> Duration {
    let bytes = content(SEED * 1000 + kill, 8);
    Duration::from_millis(u64::from_le_bytes(bytes[..].try_into().unwrap()) % KILL_AFTER_MAX_MS)
}

async fn upload_numbered(installation: &Installation, frames: u32, filter: &str) -> VideoId {
    let path = installation.dir().join("numbered.mp4");
    let inputs = [numbered("25", frames, "320:240"), clicks(f64::from(frames / 25))].concat();
    let options = format!("-vf {filter} -c:v libx264 -preset ultrafast -bf 2 -g 50 -pix_fmt yuv420p -c:a aac");
    make(&path, &inputs, &options);
    installation.webs[0].upload(&path).await.id
}

async fn jobs(installation: &Installation) -> Vec<Job> {
    installation.webs[0].client().jobs(None).await.unwrap().items
}

/// The ids of the jobs that a worker has leased.
async fn jobs_of(installation: &Installation, worker: &str) -> BTreeSet<String> {
    let is_held = |job: &Job| job.state == JobState::Running && job.worker.as_deref() == Some(worker);
    jobs(installation).await.into_iter().filter(is_held).map(|job| job.id).collect()
}

/// Waits until a worker that is not in `dead` runs a matching job. Returns the worker and the job.
async fn running_job(installation: &Installation, dead: &BTreeSet<String>, wanted: fn(&Job) -> bool) -> (String, Job) {
    let found = Mutex::new(None);
    eventually(SETTLE_DEADLINE, || async {
        let jobs = jobs(installation).await;
        let finished = jobs.iter().all(|job| job.state == JobState::Done);
        assert!(jobs.is_empty() || !finished, "the video was ready after {} kills: use a longer video", dead.len());
        let running = jobs.into_iter().filter(|job| job.state == JobState::Running && wanted(job));
        let mut by_worker = running.filter_map(|job| Some((job.worker.clone()?, job)));
        *found.lock().unwrap() = by_worker.find(|(worker, _)| !dead.contains(worker));
        found.lock().unwrap().is_some()
    })
    .await;
    found.into_inner().unwrap().unwrap()
}

/// Decodes every served rendition. Checks that each frame appears once and in order, and each click at its time.
async fn assert_complete(web: &WebService, video: &Video, frames: u32) {
    let base = format!("{}/media/{}", web.origin, video.id);
    let master = web.text(&format!("/media/{}/master.m3u8", video.id)).await;
    let playlists: Vec<String> =
        master.lines().filter(|line| line.ends_with("/index.m3u8")).map(|path| format!("{base}/{path}")).collect();
    assert!(playlists.len() >= 2, "{master}");
    let audio = master.lines().find_map(|line| line.split_once("URI=\"")?.1.split('"').next()).unwrap();
    let audio = format!("{base}/{audio}");
    tokio::task::spawn_blocking(move || {
        for playlist in playlists {
            assert_eq!(frame_numbers(&playlist), (0..frames).collect::<Vec<u32>>(), "{playlist}");
        }
        let clicks = click_times(&audio);
        assert_eq!(clicks.len(), frames as usize / 25);
        assert!(
            clicks.iter().zip(0_u32..).all(|(click, second)| (click - f64::from(second)).abs() < 0.02),
            "{clicks:?}"
        );
    })
    .await
    .unwrap();
}

/// The number of commits of a job, according to the log.
fn commits(log: &str, job: &Job) -> usize {
    log.lines().filter(|line| line.contains("job ended") && line.contains("done") && line.contains(&job.id)).count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_kill_of_a_worker_costs_at_most_one_attempt() {
    let installation = Installation::start(1, NO_SLOTS).await;
    let mut worker = WebService::worker(&installation.etcd.url(), ONE_SLOT).await;
    let id = upload_numbered(&installation, FRAMES, PLAIN).await;
    let mut dead = BTreeSet::new();
    let mut interrupted = Vec::new();
    for kill in 0..KILLS {
        let (name, _) = running_job(&installation, &dead, |_| true).await;
        tokio::time::sleep(kill_delay(kill)).await;
        worker.process.kill();
        // The last commit of the killed worker may still be on its way, so the jobs are read twice.
        let mut held = jobs_of(&installation, &name).await;
        worker.restart().await;
        held.extend(jobs_of(&installation, &name).await);
        assert!(held.len() <= JOBS_AT_ONCE_MAX, "{held:?}");
        interrupted.extend(held);
        dead.insert(name);
    }
    let video = installation.webs[0].ready(id, READY_DEADLINE).await;
    assert_eq!(dead.len() as u64, KILLS);
    let jobs = jobs(&installation).await;
    for job in &jobs {
        let kills = interrupted.iter().filter(|id| **id == job.id).count();
        assert!(job.attempt as usize <= 1 + kills, "{kills} kills interrupted {job:?}");
    }
    let repeats: u64 = jobs.iter().filter(|job| job.kind == "chunk").map(|job| u64::from(job.attempt) - 1).sum();
    assert!(repeats >= KILLS / 4, "too few kills interrupted a job: {interrupted:?}");
    assert!(jobs.iter().all(|job| job.state == JobState::Done && job.last_error.is_none()), "{jobs:#?}");
    let log = worker.process.log();
    let twice: Vec<_> = jobs.iter().filter(|job| commits(&log, job) > 1).map(|job| &job.id).collect();
    assert_eq!(twice, Vec::<&String>::new());
    assert_complete(&installation.webs[0], &video, FRAMES).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn worker_that_lost_its_lease_while_hanging_publishes_nothing() {
    const FRAMES: u32 = 800;
    let installation = Installation::start(1, NO_SLOTS).await;
    let url = installation.etcd.url();
    let hanging = WebService::worker(&url, ONE_SLOT).await;
    let id = upload_numbered(&installation, FRAMES, PLAIN).await;
    let (_, job) = running_job(&installation, &BTreeSet::new(), |job| job.kind == "chunk").await;
    // Its ffmpeg process continues and finishes. So the worker has a complete result when it wakes up.
    hanging.process.suspend();
    let log_start = hanging.process.log().len();
    let other = WebService::worker(&url, ONE_SLOT).await;
    let video = installation.webs[0].ready(id, READY_DEADLINE).await;
    let before = installation.webs[0].client().tagged_video(id).await.unwrap();
    let jobs_before = jobs(&installation).await;
    assert_eq!(commits(&other.process.log(), &job), 1, "the other worker took the job over");

    hanging.process.resume();
    let ended = || hanging.process.log()[log_start..].lines().any(|line| line.contains("job ended"));
    eventually(SETTLE_DEADLINE, || async { ended() }).await;
    assert_eq!(commits(&hanging.process.log(), &job), 0, "a worker without a lease committed its job");
    assert_eq!(jobs(&installation).await, jobs_before);
    assert_eq!(installation.webs[0].client().tagged_video(id).await.unwrap(), before);
    assert_eq!(video.state, VideoState::Ready);
    assert_complete(&installation.webs[0], &video, FRAMES).await;
}

/// The number of blobs on all nodes; every copy counts.
async fn blobs(installation: &Installation) -> u64 {
    let mut blobs = 0;
    for node in &installation.nodes {
        blobs += node.client().info().await.unwrap().blobs;
    }
    blobs
}

/// With several threads, x264 does not produce the same bytes twice if the bitrate is at its limit. But a key accepts
/// only one content.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn retry_succeeds_after_a_worker_stored_a_chunk_but_did_not_commit_it() {
    /// One chunk of one segment.
    const FRAMES: u32 = 100;
    // The slow preset makes sure that etcd stops while the chunk is being encoded, not after its commit.
    let slow_preset = ["--transcode-slots", "0", "--x264-preset", "medium"];
    let mut installation = Installation::start(1, &slow_preset).await;
    let id = upload_numbered(&installation, FRAMES, NOISE).await;
    let before = blobs(&installation).await;
    let mut worker = WebService::worker(&installation.etcd.url(), ONE_SLOT).await;
    let (_, job) = running_job(&installation, &BTreeSet::new(), |job| job.kind == "chunk").await;
    // The worker can store blobs, but cannot commit.
    installation.etcd.member(0).suspend();
    // An init segment and a media segment of two renditions, on three nodes.
    eventually(SETTLE_DEADLINE, || async { blobs(&installation).await >= before + 2 * 2 * 3 }).await;
    worker.process.kill();
    // The commit of the worker is still in the socket of etcd, which would read it after a resume. So etcd restarts
    // instead.
    installation.etcd.stop_all();
    installation.etcd.restart_all().await;
    worker.restart().await;
    let video = installation.webs[0].ready(id, READY_DEADLINE).await;
    let retried = jobs(&installation).await.into_iter().find(|other| other.id == job.id).unwrap();
    assert_eq!((retried.attempt, retried.last_error), (2, None));
    assert_complete(&installation.webs[0], &video, FRAMES).await;
}
