//! Makes the records agree with the files in the storage.

use std::collections::HashSet;

use jiff::Timestamp;
use serde::de::IgnoredAny;
use triton_api::{
    Generation, Language, UnknownFields, VideoId, clock,
    rest::{
        caption::CaptionKind,
        layout::LayoutRecord,
        video::{VideoState, Visibility},
    },
};
use triton_cluster::in_s3::{
    BucketRecord, StorageRecord,
    ownership::{self, OwnershipError},
};
use triton_metadata::{
    journal::{Change, Expect, Journal, RecordKey},
    records::{CaptionRecord, RestoreRecord, VideoRecord},
    store::Store,
};
use uuid::Uuid;

use super::{
    RecoverError,
    found_files::{FoundFiles, Inventory, Place},
    later_edits::{self, Found},
    report::{Origin, Report},
};
use crate::videos::lifecycle::{backlog, deletion};

/// The number of records that one change deletes.
const DELETES_AT_ONCE: u32 = 100;

/// The records that are being recovered.
pub(super) struct Records<'a> {
    pub(super) store: &'a Store,
    pub(super) journal: &'a dyn Journal,
}

impl Records<'_> {
    /// Current records only gain videos, because other processes may be using them. Those of a copy are corrected, too.
    pub(super) async fn mend(&self, inventory: Inventory, mut report: Report) -> Result<Report, RecoverError> {
        let is_outdated = report.origin != Origin::Current;
        let restore = self.store.get::<RestoreRecord>(&RecordKey::restore()).await?;
        if !is_outdated && restore.is_some_and(|restore| restore.value.is_running(clock::now())) {
            return Err(RecoverError::Restoring);
        }
        self.mend_storage(inventory.place, &mut report).await?;
        if is_outdated {
            self.delete_all("session/").await?;
            // The uploads went on after the copy. Their expiry would delete finished originals.
            self.delete_all("upload/").await?;
            self.forget_videos_without_files(&inventory.videos).await?;
        }
        // The parts of a replacement have a later id than their video, which therefore claims them first.
        let mut all: Vec<_> = inventory.videos.iter().collect();
        all.sort_by_key(|(id, _)| id.as_bytes());
        let (found, mut claimed) = (&inventory.videos, HashSet::new());
        for (&id, files) in all {
            match self.store.video(id).await?.map(|video| video.value) {
                Some(_) if claimed.contains(&id) && is_outdated => {
                    self.delete_all(RecordKey::video(id).as_str()).await?;
                }
                Some(video) if is_outdated => self.correct(video, files, found, &mut report).await?,
                None if !claimed.contains(&id) && !self.is_accounted_for(id).await? => {
                    self.adopt(unknown_video(id), files, found, &mut report).await?;
                }
                _ => {}
            }
            if let Some(video) = self.store.video(id).await? {
                claimed.extend(video.value.kept_originals().filter_map(|original| original.upload));
            }
        }
        self.journal.commit(Change::new().delete(RecordKey::lost_originals(), Expect::Anything)).await?;
        Ok(report)
    }

    /// Takes the layout from the nodes. The marker in S3 stays as it is: only the operator decides on a takeover.
    async fn mend_storage(&self, place: Place, report: &mut Report) -> Result<(), RecoverError> {
        match (place, StorageRecord::read(self.store).await?.map(|stored| stored.value)) {
            (Place::Nodes(_), Some(StorageRecord::Nodes(_))) if report.origin == Origin::Current => {}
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

    /// Removes videos that were deleted after the copy, and uploads of which nothing has arrived. Tombstones expire, so
    /// an older deletion leaves no trace.
    async fn forget_videos_without_files(&self, found: &Found) -> Result<(), RecoverError> {
        for (key, _) in self.store.list::<IgnoredAny>("video/", u32::MAX).await? {
            let Some(id) = key.video_id() else { continue };
            if self.store.video(id).await?.is_some_and(|video| later_edits::is_gone(&video.value, found)) {
                self.forget_generations(id).await?;
                self.journal.commit(Change::new().delete(key, Expect::Anything)).await?;
            }
        }
        Ok(())
    }

    /// Returns true if the parts of an original belong to an upload, or are about to be deleted.
    async fn is_accounted_for(&self, id: VideoId) -> Result<bool, RecoverError> {
        Ok(self.exists(&RecordKey::upload(id)).await? || self.exists(&RecordKey::trash(id, Generation::new(0))).await?)
    }

    /// Applies to the record of a copy what has happened to its files since.
    async fn correct(
        &self,
        mut video: VideoRecord,
        files: &FoundFiles,
        found: &Found,
        report: &mut Report,
    ) -> Result<(), RecoverError> {
        if video.state == VideoState::Uploading {
            return self.adopt(video, files, found, report).await;
        }
        let before = video.clone();
        deletion::restart_time_in_trash(&mut video);
        report.in_trash += u64::from(video.deleted_at.is_some());
        let is_deleted = |generation| files.generations.get(&generation) == Some(&true);
        let is_settled = !later_edits::catch_up(&mut video, found)
            && matches!(video.state, VideoState::Ready | VideoState::Failed)
            && files.generations.keys().all(|generation| *generation < video.next_generation())
            && !video.kept_publications().any(|published| is_deleted(published.generation));
        if !is_settled {
            self.encode_again(&mut video, files).await?;
        }
        take_uploaded_files(&mut video, files);
        let mut change = Change::new();
        // The pieces that were finished after the copy are unknown.
        if let Some(job) = video.begin_transcription() {
            change = change.put(job.key(), Expect::Anything, &job)?;
        }
        if video != before {
            self.journal.commit(change.put(RecordKey::video(video.id), Expect::Anything, &video)?).await?;
        }
        Ok(())
    }

    /// Makes a private video of an original.
    async fn adopt(
        &self,
        mut video: VideoRecord,
        files: &FoundFiles,
        found: &Found,
        report: &mut Report,
    ) -> Result<(), RecoverError> {
        report.incomplete.extend((files.has_gap() && !files.is_deleted).then_some(video.id));
        (video.original.len_bytes, video.visibility, video.replaces) =
            (files.original_bytes(), Visibility::Private, None);
        later_edits::catch_up(&mut video, found);
        video.former_files.retain(|former| former.original.len_bytes > 0);
        if video.original.len_bytes == 0 || later_edits::is_gone(&video, found) {
            return Ok(());
        }
        self.encode_again(&mut video, files).await?;
        take_uploaded_files(&mut video, files);
        self.journal.commit(Change::new().put(RecordKey::video(video.id), Expect::Anything, &video)?).await?;
        report.adopted += 1;
        Ok(())
    }

    /// The new generation comes after all that have blobs. The search for orphans removes those.
    async fn encode_again(&self, video: &mut VideoRecord, files: &FoundFiles) -> Result<(), RecoverError> {
        video.generation = files.generations.keys().copied().fold(video.generation, Generation::max);
        video.retain_publications(|_| false);
        backlog::add(video);
        self.forget_generations(video.id).await
    }

    async fn forget_generations(&self, id: VideoId) -> Result<(), RecoverError> {
        for kind in ["job", "plan", "track", "renditions"] {
            self.delete_all(&format!("{kind}/{id}/")).await?;
        }
        Ok(())
    }

    async fn delete_all(&self, prefix: &str) -> Result<(), RecoverError> {
        loop {
            let records = self.store.list::<IgnoredAny>(prefix, DELETES_AT_ONCE).await?;
            if records.is_empty() {
                return Ok(());
            }
            let change =
                records.into_iter().fold(Change::new(), |change, (key, _)| change.delete(key, Expect::Anything));
            self.journal.commit(change).await?;
        }
    }

    async fn exists(&self, key: &RecordKey) -> Result<bool, RecoverError> {
        Ok(self.store.get::<IgnoredAny>(key).await?.is_some())
    }
}

/// The record of a video of which only the id is known. The id contains the time of the upload.
fn unknown_video(id: VideoId) -> VideoRecord {
    let seconds = Uuid::from_bytes(*id.as_bytes()).get_timestamp().map(|time| time.to_unix().0.cast_signed());
    let created_at = seconds.and_then(|seconds| Timestamp::from_second(seconds).ok()).unwrap_or_else(clock::now);
    let title = format!("Recovered video of {} UTC", created_at.strftime("%Y-%m-%d %H:%M"));
    VideoRecord { title, created_at, ..VideoRecord::uploading(id, None, &format!("recovered-{id}")) }
}

/// Gives a video the newest uploaded captions of each language, and the newest chosen poster.
fn take_uploaded_files(video: &mut VideoRecord, files: &FoundFiles) {
    let exists = |name: &String| !files.deleted_files.contains(name);
    // A job may have stored automatic captions just after a person's, and died before it could discard them.
    let rank = |file: &String| (!CaptionRecord::is_automatic_file(file), file.clone());
    video.retain_uploaded_files(|file| !files.deleted_files.contains(file), |name| !files.deleted_files.contains(name));
    // Complete captions and the files of former originals are not for viewers.
    let known: HashSet<String> =
        video.kept_captions().map(|caption| &caption.file).chain(video.kept_posters()).cloned().collect();
    // Automatic captions from before the current file was uploaded belong to an earlier one.
    let is_outdated = |file: &String| {
        let name = file.rsplit_once('-').map_or("", |(_, name)| name);
        let upload = video.original.upload.map(|id| Uuid::from_bytes(*id.as_bytes()).simple().to_string());
        CaptionRecord::is_automatic_file(file) && upload.is_some_and(|upload| name < upload.as_str())
    };
    // If the cut captions of a language were deleted, the newest remaining ones are complete.
    let is_cut = video.timeline().is_cut();
    let is_complete = |file: &String| {
        let language = |file: &'_ str| file.rsplit_once('-').map(|(tag, _)| tag.to_owned());
        is_cut && files.deleted_files.iter().any(|later| later > file && language(later) == language(file))
    };
    let is_new = |name: &String| exists(name) && !known.contains(name);
    let new_captions: Vec<_> =
        files.captions.iter().filter(|(file, _)| is_new(file) && !is_outdated(file) && !is_complete(file)).collect();
    for (file, blake3) in new_captions {
        let Some(language) = file.rsplit_once('-').and_then(|(tag, _)| tag.parse::<Language>().ok()) else { continue };
        let (file, blake3) = (file.clone(), *blake3);
        match video.captions.iter_mut().find(|caption| caption.language == language) {
            Some(caption) if rank(&caption.file) < rank(&file) => (caption.file, caption.blake3) = (file, blake3),
            Some(_) => {}
            None => {
                let (kind, rest) = (CaptionKind::Subtitles, UnknownFields::new());
                video.captions.push(CaptionRecord { language, label: None, kind, file, blake3, rest });
            }
        }
    }
    video.chosen_poster = files.posters.iter().filter(|name| is_new(name)).chain(&video.chosen_poster).max().cloned();
}
