//! The end of a run: waits until the fleet is stable without faults, and then checks everything.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use rand::{SeedableRng, rngs::StdRng};
use triton_api::{
    BlobHash, VideoId,
    rest::video::{Video, VideoState, route},
};
use triton_client::ClientError;

use crate::{
    guarantee::Violation,
    read_times::median,
    replicas::{Replicas, settle},
    videos::{
        clients::{
            editor,
            failover_client::FailoverClient,
            searcher::{all_videos, is_unfinished},
            viewer::watch,
        },
        observer,
        run_records::{Upload, VideoRun},
    },
};

/// Limit for the median time without writes after a kill of etcd's leader.
const LEADER_KILL_MEDIAN_MAX: Duration = Duration::from_secs(5);
/// The number of kills that are enough for a median.
const LEADER_KILLS_MIN: usize = 10;

/// The state at the end of a run. Violations are in the run's records.
#[derive(Debug, Default, Clone)]
pub(crate) struct FinalState {
    pub(crate) videos: BTreeMap<&'static str, usize>,
    pub(crate) verified: usize,
    /// `None` if etcd was not restored.
    pub(crate) verified_after_restore: Option<usize>,
    /// Jobs by kind and state, and the number that needed several attempts.
    pub(crate) jobs: BTreeMap<String, u64>,
    pub(crate) replicas: Replicas,
}

/// Waits at most `deadline` for the fleet to become stable, and checks all guarantees.
pub(crate) async fn wait_and_check(run: &VideoRun, edited: VideoId, deadline: Duration) -> FinalState {
    let (final_state, videos) = check_uploads(run, deadline).await;
    match videos.iter().find(|video| video.id == edited) {
        Some(video) => editor::check(run, video),
        None => run.violation(Violation::LostUpdate, "the edited video is missing"),
    }
    observer::observe_once(run).await;
    check_alarms(run).await;
    check_layouts(run);
    check_writes(run);
    final_state
}

/// Waits at most `deadline` for the fleet to become stable, and checks the videos. Also returns all of them.
pub(crate) async fn check_uploads(run: &VideoRun, deadline: Duration) -> (FinalState, Vec<Video>) {
    let client = |own_web| FailoverClient { run: Arc::clone(run), own_web };
    let (mut final_state, mut videos) = (FinalState::default(), Vec::new());
    final_state.replicas = settle(run, deadline, async |_| {
        // A missing answer does not prove that there are no unfinished videos.
        let Some(listed) = all_videos(&client(0)).await else { return false };
        videos = listed;
        !videos.iter().any(is_unfinished)
    })
    .await;
    check_videos(run, &videos, &mut final_state);
    final_state.jobs = jobs(run).await.unwrap_or_default();
    for web in 0..run.fleet.webs.len() {
        final_state.verified += verify_uploads(&client(web)).await;
    }
    (final_state, videos)
}

fn check_videos(run: &VideoRun, videos: &[Video], final_state: &mut FinalState) {
    let acknowledged: Vec<_> = run.records().uploads.iter().map(|upload| upload.id).collect();
    for video in videos {
        let (state, stuck) = match video.state {
            VideoState::Ready => ("ready", false),
            // Files that are not videos are refused at the upload, so no accepted video may fail.
            VideoState::Failed => ("failed", true),
            // The uploader continued on another web service. This upload expires.
            VideoState::Uploading => ("uploading", acknowledged.contains(&video.id)),
            VideoState::Queued => ("queued", true),
            VideoState::Processing => ("processing", true),
            VideoState::Unknown => ("unknown", true),
        };
        *final_state.videos.entry(state).or_default() += 1;
        if stuck {
            let text = format!("{} {:?} is {state}: {:?}", video.id, video.title, video.reason);
            run.violation(Violation::StuckVideo, &text);
        }
    }
}

/// Every acknowledged upload must play through this web service, and its download must equal the uploaded file.
async fn verify_uploads(client: &FailoverClient) -> usize {
    let mut verified = 0;
    let mut rng = StdRng::seed_from_u64(0);
    let uploads = client.run.records().uploads.clone();
    for upload in uploads {
        let path = |route: &str| route.replace("{id}", &upload.id.to_string());
        let lost = |reason: &str| {
            let Upload { id, title, protocol, .. } = &upload;
            let text = format!("{id} {title:?} ({protocol}) through web-{}: {reason}", client.own_web + 1);
            client.run.violation(Violation::LostUpload, &text);
        };
        if client.get(&path(route::VIDEO), None, Violation::LostUpload).await.is_none() {
            continue;
        }
        if watch(client, upload.id, &mut rng).await.is_none() {
            lost("does not play");
            continue;
        }
        match client.read(&path(route::DOWNLOAD)).await {
            Some(bytes) if BlobHash::of(&bytes) == upload.original => verified += 1,
            Some(_) => lost("its download differs from the uploaded file"),
            None => lost("cannot be downloaded"),
        }
    }
    verified
}

async fn jobs(run: &VideoRun) -> Result<BTreeMap<String, u64>, ClientError> {
    let (mut counts, mut cursor) = (BTreeMap::new(), None);
    loop {
        let page = run.web(0).jobs(cursor.as_deref()).await?;
        for job in page.items {
            let retried = if job.attempt > 1 { " after a retry" } else { "" };
            *counts.entry(format!("jobs: {} {:?}{retried}", job.kind, job.state)).or_default() += 1;
        }
        match page.next_cursor {
            Some(next) => cursor = Some(next),
            None => return Ok(counts),
        }
    }
}

/// Only an administrator opens a closed site, so this sees every closing of the run.
async fn check_alarms(run: &VideoRun) {
    match run.web(0).health().await {
        Ok(health) => {
            let alarms =
                health.findings.iter().filter(|finding| matches!(&*finding.code, "site-closed" | "files-lost"));
            alarms.for_each(|finding| run.violation(Violation::FalseAlarm, &finding.text));
        }
        Err(error) => run.violation(Violation::FailedListing, &format!("the health: {error}")),
    }
}

fn check_layouts(run: &VideoRun) {
    let epochs = run.records().epochs.clone();
    for (epoch, digests) in epochs.iter().filter(|(_, digests)| digests.len() > 1) {
        run.violation(Violation::ConflictingLayouts, &format!("epoch {epoch} was seen with {digests:?}"));
    }
}

fn check_writes(run: &VideoRun) {
    let kills = run.records().leader_kills();
    if kills.len() >= LEADER_KILLS_MIN && median(&kills) > LEADER_KILL_MEDIAN_MAX {
        let text = format!("the median after {} kills of etcd's leader is {:?}", kills.len(), median(&kills));
        run.violation(Violation::LateWrites, &text);
    }
}
