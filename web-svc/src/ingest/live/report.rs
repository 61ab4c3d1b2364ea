//! Tells the owner how a broadcast is going, whichever web service they ask.
//!
//! While anything is on air, each web service commits one small record at a fixed interval. Viewers add no commits.

use std::{collections::BTreeMap, time::Duration};

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use tokio::time::sleep;
use triton_api::{
    UserId, VideoId,
    rest::live::{LiveReason, LiveStatus},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect},
    store::StoreError,
};
use triton_records::{BroadcastRecord, RecordKey};

use crate::ingest::Ingest;

const INTERVAL: Duration = Duration::from_secs(5);
/// An older report comes from a dead process. Only its bytes still count.
const AGE_MAX: SignedDuration = SignedDuration::from_secs(12);
const KEPT_FOR: SignedDuration = SignedDuration::from_mins(10);

#[derive(Debug, Serialize, Deserialize)]
struct ReportRecord {
    v: u32,
    expires_at: Timestamp,
    videos: BTreeMap<VideoId, Report>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Report {
    viewers: u32,
    run: Option<RunReport>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct RunReport {
    pub(super) run: u32,
    /// The size of the whole broadcast.
    pub(super) bytes: u64,
    pub(super) bitrate_bps: u64,
    pub(super) problems: Vec<Problem>,
    /// Version 0.3 could not read a report with further kinds of `problems`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) caption_problem: Option<CaptionProblem>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Problem {
    NoSignal,
    SlowLine,
    SlowMachine,
    SlowStorage,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum CaptionProblem {
    SlowCaptions,
    NoCaptions,
}

impl Problem {
    fn view(self) -> LiveReason {
        let message = match self {
            Self::NoSignal => "Nothing arrives. If the sender returns within a minute, the broadcast continues.",
            Self::SlowLine => {
                "The picture arrives too slowly. Lower the bit rate in your encoder, or use a better line."
            }
            Self::SlowMachine => "The server is too slow, so viewers get fewer frames. The recording loses nothing.",
            Self::SlowStorage => "The storage of the server is slow or away. Tell an administrator.",
        };
        reason(self, message)
    }
}

impl CaptionProblem {
    fn view(self) -> LiveReason {
        let message = match self {
            Self::SlowCaptions => {
                "The server is too slow, so the live captions skip some words. The recording gets all of them."
            }
            Self::NoCaptions => {
                "There are no live captions yet, because speech recognition is off or not ready on this server."
            }
        };
        reason(self, message)
    }
}

fn reason(kind: impl Serialize, message: &str) -> LiveReason {
    LiveReason { kind: serde_json::json!(kind).as_str().unwrap_or_default().to_owned(), message: message.to_owned() }
}

/// Commits the reports of this process until it stops.
pub(crate) async fn report(app: Ingest) {
    while app.shutdown.run_until_cancelled(sleep(INTERVAL)).await.is_some() {
        if let Err(error) = commit(&app).await {
            tracing::debug!(?error, "cannot report on broadcasts");
        }
    }
}

async fn commit(app: &Ingest) -> Result<(), ApiError> {
    let mut videos = BTreeMap::new();
    for video in app.store.arriving_broadcasts().await?.into_iter().filter(|video| video.is_on_air()) {
        videos.insert(video.id, own_report(app, video.id).await);
    }
    let viewers: u32 = videos.values().map(|report| report.viewers).sum();
    metrics::gauge!("triton_live_viewers").set(viewers);
    if !videos.is_empty() {
        let record = ReportRecord { v: 1, expires_at: app.now() + KEPT_FOR, videos };
        app.journal
            .commit(Change::new().put(RecordKey::live_report(&app.process_id), Expect::Anything, &record)?)
            .await?;
    }
    Ok(())
}

async fn own_report(app: &Ingest, id: VideoId) -> Report {
    let viewers = app.audiences.viewer_count(id).await;
    Report { viewers, run: app.live.run_report(id) }
}

/// The reports of all processes, each with true if it is recent.
async fn reports(app: &Ingest, id: VideoId) -> Result<Vec<(Report, bool)>, StoreError> {
    let (mut all, own) = (vec![(own_report(app, id).await, true)], RecordKey::live_report(&app.process_id));
    for (key, mut record) in app.store.list::<ReportRecord>(RecordKey::LIVE_REPORTS_PREFIX, 1000).await? {
        let is_recent = key != own && record.value.expires_at - KEPT_FOR + AGE_MAX > app.now();
        all.extend(record.value.videos.remove(&id).map(|report| (report, is_recent)));
    }
    Ok(all)
}

/// The size of a broadcast, as far as it is known.
pub(super) async fn received_bytes(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Result<u64, StoreError> {
    let runs = reports(app, id).await?.into_iter().filter_map(|(report, _)| report.run);
    Ok(runs.map(|run| run.bytes).fold(broadcast.reached().bytes, u64::max))
}

/// Returns true if the last run has slices that the storage has not taken yet. Its silence then says nothing about its sender.
pub(super) async fn is_storing(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Result<bool, StoreError> {
    let mut runs =
        reports(app, id).await?.into_iter().filter(|(_, is_recent)| *is_recent).filter_map(|(one, _)| one.run);
    let is_waiting = |run: RunReport| run.run == broadcast.run() && run.problems.contains(&Problem::SlowStorage);
    Ok(broadcast.stop.is_none() && runs.any(is_waiting))
}

/// The size of a person's broadcasts, which the quota does not know yet. `own` does not count.
pub(crate) async fn arriving_bytes_of(app: &Ingest, person: UserId, own: Option<VideoId>) -> Result<u64, StoreError> {
    let mut bytes = 0_u64;
    for video in app.store.arriving_broadcasts().await? {
        if let Some(broadcast) =
            video.arriving().filter(|_| video.access.owner == Some(person) && Some(video.id) != own)
        {
            bytes = bytes.saturating_add(received_bytes(app, video.id, broadcast).await?);
        }
    }
    Ok(bytes)
}

pub(crate) async fn status(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Result<LiveStatus, StoreError> {
    let is_on_air = broadcast.end.is_none();
    let recent: Vec<_> = reports(app, id).await?.into_iter().filter(|(_, is_recent)| *is_recent && is_on_air).collect();
    let mut runs = recent.iter().filter_map(|(report, _)| report.run.as_ref());
    let run = runs.find(|run| run.run == broadcast.run() && broadcast.stop.is_none());
    // A new run may not have reported yet.
    let is_dead = broadcast.stop.is_some() || !app.membership.is_live(&broadcast.process);
    let problems =
        if is_on_air && is_dead { &[Problem::NoSignal][..] } else { run.map_or(&[][..], |run| &run.problems) };
    let caption_problem = run.and_then(|run| run.caption_problem).filter(|_| broadcast.has_captions());
    Ok(LiveStatus {
        live_captions: broadcast.has_captions(),
        viewers: recent.iter().map(|(report, _)| report.viewers).sum(),
        received_bytes: received_bytes(app, id, broadcast).await?,
        bitrate_bps: run.map_or(0, |run| run.bitrate_bps),
        problems: problems
            .iter()
            .map(|problem| problem.view())
            .chain(caption_problem.map(CaptionProblem::view))
            .collect(),
        end: broadcast.end.map(|(reason, _)| reason.view()),
    })
}
