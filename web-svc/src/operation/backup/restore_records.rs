//! Writes the records of a backup: first the videos, as far as their files are here, then the people.

use std::collections::{BTreeSet, HashMap};

use serde::{
    Serialize,
    de::{DeserializeOwned, IgnoredAny},
};
use serde_json::{Value, value::to_raw_value};
use triton_api::{
    ProblemType, RecordKind, VideoId,
    metadata::MetadataRecord,
    rest::{
        backup::{BackupFile, Restored},
        video::VideoState,
    },
};
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect};
use triton_records::{BlobSet, Event, RecordKey, RestoreRecord, Task, TaskRecord, VideoRecord, WorkMark};

use crate::{
    base::events::subscriptions::WebhooksRecord,
    library::{collections::deletion_day, videos::lifecycle},
    operation::{
        Operations, closing,
        transfer::{batch::Batch, error::ImportError, import, spool::Spool},
    },
};

/// Records that exist stay as they are, so an interrupted restore can be repeated.
pub(super) async fn restore(app: &Operations, spool: &mut Spool, restore: RestoreRecord) -> Result<Restored, ApiError> {
    let (files, marks) = check(app, spool).await?;
    let taken_at = spool.header.exported_at;
    closing::close_for_backup(app, taken_at, false).await?;
    let mut restored = Restored::default();
    for admits_people in [false, true] {
        let (mut records, mut batch) = (spool.records().await?, Batch::default());
        while let Some(record) = records.next().await.map_err(ImportError::from)? {
            if RecordKind::of(&record.key).admits_people() == admits_people
                && let Some((record, jobs)) = Box::pin(files.adapt(app, record, &mut restored)).await?
                && is_needed(app, &record).await?
            {
                // A video and its jobs are one change, because a repeated restore skips the video.
                if !jobs.is_empty() || !batch.fits(&record) {
                    write(app, &mut batch).await?;
                }
                std::iter::once(record).chain(jobs).for_each(|record| batch.push(record));
            }
        }
        write(app, &mut batch).await?;
    }
    // Work continues only when all of its people and videos are here.
    for mark in marks {
        if is_needed(app, &mark).await? {
            let key = RecordKey::from_stored(mark.key);
            app.journal.commit(Change::new().put_imported(key, Expect::Absent, &mark.value)?).await?;
        }
    }
    deletion_day::hold_passed(&app.store, &*app.journal).await?;
    closing::close_for_backup(app, taken_at, true).await?;
    // This is one change, because the user of a laptop loses the right to restore with it.
    let end = app.accounts.protection().await?.unwrap_or_default();
    let finished = RestoreRecord { finished: true, ..restore };
    app.journal.commit(end.put(RecordKey::restore(), Expect::Anything, &finished)?).await?;
    tracing::info!(restored.videos, restored.videos_to_encode, restored.people, "a backup was restored");
    Ok(restored)
}

/// Checks every record before the first one is written. Also returns the marks of unfinished work.
async fn check(app: &Operations, spool: &mut Spool) -> Result<(RestoredFiles, Vec<MetadataRecord>), ImportError> {
    let mut marks = Vec::new();
    let (mut files, mut records) = (RestoredFiles::default(), spool.records().await?);
    while let Some(record) = records.next().await? {
        let key = RecordKey::from_stored(record.key.clone());
        import::check_value(&key, &record.value)?;
        if let Some(feature) = import::feature_of(&record) {
            app.membership.require(feature)?;
        }
        if key.kind() == RecordKind::BackupFile {
            let BackupFile { video_id, first, .. } = read(&record)?;
            files.0.entry(video_id).or_default().extend(BlobSet::of(&first).map(|(_, set)| set));
        }
        if key.kind() == RecordKind::BackupTask {
            let key = key_of_mark(&record)?;
            marks.extend(key.map(|key| MetadataRecord { key: key.to_string(), value: record.value }));
        }
    }
    Ok((files, marks))
}

/// The key under which unfinished work continues, or warns the administrators.
fn key_of_mark(record: &MetadataRecord) -> Result<Option<RecordKey>, ImportError> {
    let key = record.key.split_once('/').map_or("", |(_, key)| key);
    if key == RecordKey::metadata_import().as_str() {
        return read::<WorkMark>(record).map(|_| Some(RecordKey::metadata_import()));
    }
    let TaskRecord { task, .. } = read(record)?;
    Ok(match task {
        // The record of the run warns. An administrator decides, because its steps disable people.
        Task::YearEnd => None,
        // The restore may be meant to undo the removal.
        Task::Removal { person, .. } => Some(RecordKey::stopped_task(person)),
        Task::Handover { person, .. } if key.starts_with(RecordKey::STOPPED_TASKS_PREFIX) => {
            Some(RecordKey::stopped_task(person))
        }
        Task::Handover { .. } | Task::Group { .. } => key.rsplit('/').next().map(|id| RecordKey::task(&task, id)),
    })
}

/// The blobs of each video that are here.
#[derive(Debug, Default)]
struct RestoredFiles(HashMap<VideoId, BTreeSet<BlobSet>>);

impl RestoredFiles {
    /// The record as it has to be written here, or `None` if its content is missing. Backups have no jobs, so a video with an
    /// unfinished transcription or reading of slides gets one that begins it again.
    async fn adapt(
        &self,
        app: &Operations,
        record: MetadataRecord,
        restored: &mut Restored,
    ) -> Result<Option<(MetadataRecord, Vec<MetadataRecord>)>, ApiError> {
        let kind = RecordKind::of(&record.key);
        restored.people += u64::from(kind == RecordKind::User);
        if kind == RecordKind::Video {
            let before: VideoRecord = read(&record)?;
            let mut video = before.clone();
            if self.0.get(&video.id).is_none_or(|blobs| video.apply(Event::Restored(blobs), app.now()).is_err()) {
                return Ok(None);
            }
            if video.is_edited() && is_needed(app, &record).await? {
                lifecycle::store_note(app, &mut video).await?;
            }
            restored.videos += 1;
            restored.videos_to_encode += u64::from(video.state == VideoState::Queued && video.deleted_at.is_none());
            let jobs = video.new_jobs(&before, app.now()).into_iter().map(|job| written(job.key().to_string(), &job));
            return Ok(Some((written(record.key, &video)?, jobs.collect::<Result<_, _>>()?)));
        }
        if kind == RecordKind::Webhook {
            let mut webhooks: WebhooksRecord = read(&record)?;
            webhooks.pause_restored();
            return Ok(Some((written(record.key, &webhooks)?, Vec::new())));
        }
        let is_of_generation = matches!(kind, RecordKind::Plan | RecordKind::Track | RecordKind::Renditions);
        let is_here = |(id, number)| self.0.get(&id).is_some_and(|blobs| blobs.contains(&BlobSet::Generation(number)));
        let is_missing =
            is_of_generation && !RecordKey::from_stored(record.key.clone()).generation().is_some_and(is_here);
        let is_of_backup = matches!(kind, RecordKind::BackupFile | RecordKind::BackupTask);
        Ok((!is_missing && !is_of_backup).then_some((record, Vec::new())))
    }
}

fn read<T: DeserializeOwned>(record: &MetadataRecord) -> Result<T, ImportError> {
    serde_json::from_str(record.value.get()).map_err(|error| ImportError::NotUnderstood {
        key: RecordKey::from_stored(record.key.clone()),
        reason: error.to_string(),
    })
}

fn written(key: String, value: &impl Serialize) -> Result<MetadataRecord, ApiError> {
    Ok(MetadataRecord { key, value: to_raw_value(value).map_err(ApiError::internal)? })
}

async fn is_needed(app: &Operations, record: &MetadataRecord) -> Result<bool, ApiError> {
    let key = RecordKey::from_stored(record.key.clone());
    if key.kind() == RecordKind::UserName
        && let Some(here) = app.store.get::<Value>(&key).await?
        && here.value != read::<Value>(record)?
    {
        let detail = "Somebody created an account here during the restore, with a user name from the backup. Start \
                      web-svc with a new data directory, and restore again.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    Ok(is_replaced(key.as_str()) || app.store.get::<IgnoredAny>(&key).await?.is_none())
}

/// An empty installation can have settings and a local authority, which those of the backup replace.
fn is_replaced(key: &str) -> bool {
    matches!(RecordKind::of(key), RecordKind::Site | RecordKind::Access)
}

async fn write(app: &Operations, batch: &mut Batch) -> Result<(), ApiError> {
    let records = batch.take();
    if records.is_empty() {
        return Ok(());
    }
    let mut change = Change::new();
    for MetadataRecord { key, value } in records {
        let expect = if is_replaced(&key) { Expect::Anything } else { Expect::Absent };
        change = change.put_imported(RecordKey::from_stored(key), expect, &value)?;
    }
    Ok(app.journal.commit(change).await.map(drop)?)
}
