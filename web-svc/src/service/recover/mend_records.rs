//! Makes the records agree with the files in the storage.

use std::collections::{BTreeSet, HashSet};

use jiff::Timestamp;
use serde::de::IgnoredAny;
use triton_api::{
    Generation, VideoId,
    rest::{
        layout::LayoutRecord,
        video::{VideoState, Visibility},
    },
};
use triton_cluster::in_s3::{
    BucketRecord, StorageRecord,
    ownership::{self, OwnershipError},
};
use triton_metadata::{
    journal::{CHANGE_OPS_MAX, Change, Expect, Journal},
    store::{Store, Stored},
};
use triton_records::{BlobSet, Event, FoundVideos, RecordKey, TrashRecord, VideoRecord, WorkKind};
use uuid::Uuid;

use super::{
    RecoverError,
    found_files::{Inventory, Place},
    report::{Origin, Report},
};
use crate::{
    base::watermark::{self, Gap},
    library::collections::deletion_day,
    messages::outbox,
    operation::closing::{close_if_older, is_replaced},
};

/// A withheld video skips this many access epochs, so that the grants from after the copy end, too.
const LOST_EPOCHS_MAX: u32 = 10_000;

/// The records that are being recovered.
pub(super) struct Records<'a> {
    pub(super) store: &'a Store,
    pub(super) journal: &'a dyn Journal,
    /// False if a node that was left out may have more files.
    pub(super) knows_all_files: bool,
}

impl Records<'_> {
    /// Other processes may be using current records, so only those change that the storage proves to be old.
    pub(super) async fn mend(&self, inventory: Inventory, mut report: Report) -> Result<Report, RecoverError> {
        if report.origin == Origin::Current && self.store.unfinished(WorkKind::Restore).await?.is_some() {
            return Err(RecoverError::Restoring);
        }
        let is_copy = report.origin != Origin::Current || is_replaced(self.store, &inventory.watermarks).await?;
        close_if_older(self.store, self.journal, &inventory.watermarks, is_copy).await?;
        if report.origin == Origin::Current && watermark::needs_recovery(self.store).await? {
            report.origin = Origin::Older;
        }
        let is_outdated = report.origin != Origin::Current;
        self.mend_storage(inventory.place, &mut report).await?;
        deletion_day::hold_passed(self.store, self.journal).await?;
        if is_outdated {
            self.delete_all("session/").await?;
            // The uploads went on after the copy. Their expiry would delete finished originals.
            self.delete_all("upload/").await?;
            outbox::restored::silence(self.store, self.journal).await?;
        }
        let mut found = inventory.videos;
        for (_, trash) in self.store.list::<TrashRecord>("trash/", u32::MAX).await? {
            trash.value.sets().for_each(|set| found.entry(trash.value.video_id).or_default().add_deleted(set));
        }
        let known = self.store.list::<IgnoredAny>("video/", u32::MAX).await?;
        // The parts of a replacement have a later id than their video, which therefore claims them first.
        let ids: BTreeSet<VideoId> =
            known.iter().filter_map(|(key, _)| key.video_id()).chain(found.keys().copied()).collect();
        let mut claimed = HashSet::new();
        for id in ids {
            match self.store.video(id).await? {
                // The upload has become the file of another video. Its expiry would delete that file.
                Some(video) if claimed.contains(&id) && (is_outdated || video.value.state == VideoState::Uploading) => {
                    self.delete_all(RecordKey::upload(id).as_str()).await?;
                    self.delete_all(RecordKey::video(id).as_str()).await?;
                }
                Some(video) if is_outdated => self.correct(id, Some(video), &found, &mut report).await?,
                Some(video) if video.value.is_older_than(&found) => {
                    self.correct(id, Some(video), &found, &mut report).await?;
                    report.corrected += 1;
                }
                None if !claimed.contains(&id) && !self.is_accounted_for(id).await? => {
                    self.correct(id, None, &found, &mut report).await?;
                }
                _ => {}
            }
            if let Some(video) = self.store.video(id).await? {
                claimed.extend(video.value.files().filter_map(|original| original.upload));
            }
        }
        self.journal.commit(Change::new().delete(RecordKey::lost_originals(), Expect::Anything)).await?;
        if is_outdated {
            watermark::raise(self.store, self.journal, |record| finish(&mut record.gap, report.origin)).await?;
        }
        Ok(report)
    }

    /// Takes the layout from the nodes. The marker in S3 stays as it is: only the operator decides on a takeover.
    async fn mend_storage(&self, place: Place, report: &mut Report) -> Result<(), RecoverError> {
        match (place, StorageRecord::read(self.store).await?.map(|stored| stored.value)) {
            (Place::Nodes(_), Some(StorageRecord::Nodes(_))) if report.origin == Origin::Current => {}
            (Place::Nodes(known), Some(StorageRecord::Nodes(own)))
                if report.origin == Origin::Older && own.rank() >= known.rank() => {}
            (Place::Nodes(layout), None | Some(StorageRecord::Nodes(_))) => {
                report.was_migrating = layout.next.is_some();
                let layout = LayoutRecord::settled(layout.current);
                let change = Change::new().put(RecordKey::layout(), Expect::Anything, &layout)?;
                let change = change.delete(RecordKey::migration(), Expect::Anything);
                self.journal.commit(change.delete(RecordKey::staged_layout(), Expect::Anything)).await?;
            }
            (Place::Bucket(bucket), None) => {
                let record = BucketRecord::new(bucket.address().to_string(), 1);
                self.journal.commit(Change::new().put(RecordKey::layout(), Expect::Absent, &record)?).await?;
                report.needs_take_over = true;
            }
            (Place::Bucket(bucket), Some(StorageRecord::Bucket(known)))
                if known.bucket == bucket.address().to_string() =>
            {
                match ownership::check(self.journal, self.store, &bucket).await {
                    Err(OwnershipError::Bucket(error)) => return Err(error.into()),
                    checked => report.needs_take_over = checked.is_err(),
                }
            }
            (_, Some(StorageRecord::Bucket(known))) => {
                return Err(RecoverError::OtherStorage(format!("in {}", known.bucket)));
            }
            (_, Some(StorageRecord::Nodes(_))) => {
                return Err(RecoverError::OtherStorage("on storage nodes".to_owned()));
            }
        }
        Ok(())
    }

    /// Returns true if the parts of an original belong to an upload, or are about to be deleted.
    async fn is_accounted_for(&self, id: VideoId) -> Result<bool, RecoverError> {
        Ok(self.exists(&RecordKey::upload(id)).await? || self.exists(&RecordKey::trash(id, Generation::new(0))).await?)
    }

    /// Applies to an old record what has happened to its files since. An unfinished upload becomes a private video.
    async fn correct(
        &self,
        id: VideoId,
        stored: Option<Stored<VideoRecord>>,
        found: &FoundVideos,
        report: &mut Report,
    ) -> Result<(), RecoverError> {
        let before = stored.as_ref().map_or_else(|| unknown_video(id, self.store.now()), |one| one.value.clone());
        let mut video = before.clone();
        let is_new = before.state == VideoState::Uploading;
        report.incomplete.extend(found.get(&id).filter(|files| is_new && files.has_gap(id)).map(|_| id));
        if video.apply(Event::Recovered(found), self.store.now()).is_err() {
            let may_return = !self.knows_all_files || !before.lost_blobs.is_empty();
            if let Some(stored) = stored.filter(|_| may_return && !is_new && !before.is_older_than(found)) {
                // The video may be lost or deleted. In the trash, nobody sees it, and its owner can still take it out.
                video.apply(Event::Deleted, self.store.now()).ok();
                self.journal.commit(Change::new().put_video(self.store, &stored, &mut video).await?).await?;
                report.in_trash += 1;
                return Ok(());
            }
            // It was deleted after the copy, or nothing of it has arrived. Tombstones expire, so there may be no trace.
            self.forget_generations(id, &BTreeSet::new()).await?;
            return self.delete_all(RecordKey::video(id).as_str()).await;
        }
        if is_new {
            (video.visibility, video.replaces, video.receiving_process) = (Visibility::Private, None, None);
            report.adopted += 1;
        }
        if video.needs_review {
            video.access.epoch = video.access.epoch.saturating_add(LOST_EPOCHS_MAX);
            report.withheld.push((id, video.title.clone()));
        }
        let mut change = match stored {
            Some(stored) => Change::new().put_video(self.store, &stored, &mut video).await?,
            None => Change::new().create_video(&video)?,
        };
        report.in_trash += u64::from(video.deleted_at.is_some());
        if video != before {
            self.forget_generations(id, &video.blobs()).await?;
            for job in video.new_jobs(&before, self.store.now()) {
                change = change.put(job.key(), Expect::Anything, &job)?;
            }
            self.journal.commit(change).await?;
        }
        Ok(())
    }

    /// Deletes the records of all other generations. The search for orphans removes their blobs.
    async fn forget_generations(&self, id: VideoId, kept: &BTreeSet<BlobSet>) -> Result<(), RecoverError> {
        let is_kept =
            |key: &RecordKey| key.generation().is_some_and(|(_, one)| kept.contains(&BlobSet::Generation(one)));
        for kind in ["job", "plan", "track", "renditions"] {
            self.delete_unless(&format!("{kind}/{id}/"), is_kept).await?;
        }
        Ok(())
    }

    async fn delete_all(&self, prefix: &str) -> Result<(), RecoverError> {
        self.delete_unless(prefix, |_| false).await
    }

    async fn delete_unless(&self, prefix: &str, is_kept: impl Fn(&RecordKey) -> bool) -> Result<(), RecoverError> {
        let mut records = self.store.list::<IgnoredAny>(prefix, u32::MAX).await?;
        records.retain(|(key, _)| !is_kept(key));
        for batch in records.chunks(CHANGE_OPS_MAX) {
            let change =
                batch.iter().fold(Change::new(), |change, (key, _)| change.delete(key.clone(), Expect::Anything));
            self.journal.commit(change).await?;
        }
        Ok(())
    }

    async fn exists(&self, key: &RecordKey) -> Result<bool, RecoverError> {
        Ok(self.store.get::<IgnoredAny>(key).await?.is_some())
    }
}

/// The site stays closed, unless it has begun without any records. Its videos are all private then.
fn finish(gap: &mut Option<Gap>, origin: Origin) {
    *gap = match origin {
        Origin::Nothing => None,
        Origin::Copy(time) => gap.map(|gap| Gap { from: gap.from.or(Some(time)), is_recovered: true, ..gap }),
        Origin::Current | Origin::Older => gap.map(|gap| Gap { is_recovered: true, ..gap }),
    };
}

/// The record of a video of which only the id is known. The id contains the time of the upload.
fn unknown_video(id: VideoId, now: Timestamp) -> VideoRecord {
    let seconds = Uuid::from_bytes(*id.as_bytes()).get_timestamp().map(|time| time.to_unix().0.cast_signed());
    let created_at = seconds.and_then(|seconds| Timestamp::from_second(seconds).ok()).unwrap_or(now);
    let title = format!("Recovered video of {} UTC", created_at.strftime("%Y-%m-%d %H:%M"));
    let mut video = VideoRecord::uploading(id, None, &format!("recovered-{id}"), now);
    (video.title, video.created_at) = (title, created_at);
    video
}
