//! Collects the facts for the verdicts from the store and the storage nodes.

use jiff::Timestamp;
use serde::{Deserialize, de::DeserializeOwned};
use triton_api::rest::{
    health::{QueuedVideo, VideoName, VideoQueue},
    video::{EncodeTime, VideoState},
};
use triton_cluster::Cluster;
use triton_http::ApiError;
use triton_metadata::store::StoreError;
use triton_records::{RecordKey, WorkKind};

use super::{
    health_recorder::SpaceHistory,
    hosts,
    names::MachineNames,
    verdicts::{Facts, Losses, Services},
};
use crate::{
    base::watermark,
    messages::mail::trouble::Trouble,
    operation::{Operations, https::Https, upkeep::file_check::unreachable_videos},
};

/// The number of videos that the queue shows of each state.
const VIDEOS_PER_STATE: u32 = 3;

/// The number in the record that the search for orphans writes.
#[derive(Deserialize)]
struct LostOriginals {
    videos: u64,
}

#[derive(Deserialize)]
struct Created {
    created_at: Timestamp,
}

pub(super) async fn collect(app: &Operations, cluster: &Cluster) -> Result<Facts, ApiError> {
    let survey = cluster.survey().await?;
    let names: Option<MachineNames> = read(app, RecordKey::machine_names()).await?;
    let history: Option<SpaceHistory> = read(app, RecordKey::space_history()).await?;
    let lost: Option<LostOriginals> = read(app, RecordKey::lost_originals()).await?;
    let mut unfinished = Vec::new();
    for kind in [
        WorkKind::Restore,
        WorkKind::Import,
        WorkKind::YearEnd,
        WorkKind::Handover,
        WorkKind::StoppedHandover,
        WorkKind::GroupChange,
    ] {
        unfinished.extend(app.store.unfinished(kind).await?.map(|mark| (kind, mark.began_at)));
    }
    Ok(Facts {
        now: app.now(),
        hosts: hosts::of(&survey.nodes).await,
        survey,
        bucket: cluster.bucket_status().await?,
        names: names.unwrap_or_default().names,
        rebalance: cluster.rebalance().await?,
        services: services(app),
        queue: queue(app).await?,
        history: history.unwrap_or_default().samples,
        last_backup: read(app, RecordKey::last_backup()).await?,
        lost_originals: lost.map_or(0, |lost| lost.videos),
        losses: losses(app).await?,
        gap: watermark::read(&app.store).await?.and_then(|record| record.value.gap),
        first_video_at: app.store.list::<Created>("video/", 1).await?.pop().map(|(_, video)| video.value.created_at),
        unfinished,
        mail_trouble: Trouble::shown(&app.store).await?,
        needs_optimised_build: env!("OPT_LEVEL") == "0" && app.accounts.is_protected().await?,
    })
}

async fn read<T: DeserializeOwned>(app: &Operations, key: RecordKey) -> Result<Option<T>, StoreError> {
    Ok(app.store.get(&key).await?.map(|stored| stored.value))
}

async fn losses(app: &Operations) -> Result<Losses, StoreError> {
    let mut losses = Losses { unreachable_videos: unreachable_videos(&app.store).await?, ..Losses::default() };
    let ids = app.store.videos_with_losses().await?;
    for (position, id) in ids.iter().enumerate() {
        if losses.names.len() == VideoName::LISTED_MAX {
            // After the loss of a whole disk, reading the others would take too long.
            losses.videos += (ids.len() - position) as u64;
            break;
        }
        let video = app.store.video(*id).await?.map(|video| video.value);
        if let Some(video) = video.filter(|video| video.deleted_at.is_none() && video.has_lasting_loss()) {
            losses.videos += 1;
            losses.names.push(VideoName { id: *id, title: video.title });
        }
    }
    Ok(losses)
}

fn services(app: &Operations) -> Services {
    let processes = app.membership.processes();
    Services {
        uses_etcd: !app.membership.is_alone(),
        has_others: processes.iter().any(|process| process.id != *app.process_id),
        has_slots: processes.iter().any(|process| process.slots > 0),
        overloaded_at: processes.iter().filter_map(|process| process.overloaded_at).max(),
        obstacle: app.journal.obstacle(),
        etcd: app.membership.etcd_condition(),
        feature_warnings: app.membership.feature_warnings(),
        slides: app.membership.slide_support(),
        certificate: app.https.as_ref().map(Https::status),
        speech: processes.into_iter().filter_map(|process| process.speech).collect(),
    }
}

async fn queue(app: &Operations) -> Result<VideoQueue, ApiError> {
    // A broadcast is `processing`, but waits for no worker.
    let broadcasts = app.store.arriving_broadcasts().await?.iter().filter(|video| video.deleted_at.is_none()).count();
    let (limit, mut videos) = (VIDEOS_PER_STATE.saturating_add(broadcasts.try_into().unwrap_or(0)), Vec::new());
    for state in [VideoState::Failed, VideoState::Processing, VideoState::Queued] {
        let listed = app.store.videos_in_state(state, limit).await?.into_iter();
        for video in listed.filter(|video| video.value.arriving().is_none()).take(VIDEOS_PER_STATE as usize) {
            let progress = app.jobs_of(&video.value).await?.progress;
            videos.push(QueuedVideo { id: video.value.id, title: video.value.title, state, progress });
        }
    }
    Ok(VideoQueue {
        failed: app.store.count_videos_in_state(VideoState::Failed).await?,
        processing: app.store.count_videos_in_state(VideoState::Processing).await?.saturating_sub(broadcasts as u64),
        waiting: app.store.count_videos_in_state(VideoState::Queued).await?,
        encodes_when_watched: app.encode == EncodeTime::WhenWatched,
        videos,
    })
}
