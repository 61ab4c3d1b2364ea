//! Finds the video that an earlier run has made of a row.

use triton_accounts::Identity;
use triton_api::{
    BlobHash, ProblemType, VideoId,
    rest::{
        account::Role,
        table_import::{OLD_ID_CHARS_MAX, TableRow},
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::{StoreError, Stored},
};
use triton_records::{ImportRecord, LinkTarget, RecordKey, VideoRecord};

use super::Import;
use crate::library::videos::duplicates;

const OTHER_FILE: &str = "Another file was imported with this old_id. If you move in from several platforms, give the ids \
                          of each a prefix. For a better copy of the same video, use `tritonctl video replace`.";

pub(super) enum Known {
    Video(Box<Stored<VideoRecord>>),
    Deleted(VideoId),
    New { old_id_of_file: Option<String> },
}

/// The records that lead to the video of a row.
pub(super) struct RowKeys {
    old_id: Option<Pointer>,
    file: Option<Pointer>,
}

struct Pointer {
    key: RecordKey,
    target: Option<Stored<LinkTarget>>,
    /// `None` also if the target is deleted permanently.
    video: Option<Stored<VideoRecord>>,
}

impl Pointer {
    fn progress(&self) -> Option<&ImportRecord> {
        self.video.as_ref()?.value.import.as_deref()
    }

    fn known(&self, include_deleted: bool) -> Option<Known> {
        let id = self.target.as_ref()?.value.video_id;
        match &self.video {
            Some(video) if video.value.deleted_at.is_none() => Some(Known::Video(Box::new(video.clone()))),
            None if include_deleted => None,
            _ => Some(Known::Deleted(id)),
        }
    }
}

impl RowKeys {
    /// Returns true if an earlier run may have imported the row.
    pub(super) fn has_candidate(&self) -> bool {
        self.old_id.iter().chain(&self.file).any(|pointer| pointer.target.is_some())
    }

    /// A change that lets the free keys lead to this video. It conflicts with another run that does the same.
    pub(super) fn leading_to(self, video_id: VideoId) -> Result<Change, JournalError> {
        let mut free = self.old_id.into_iter().chain(self.file).filter(|pointer| pointer.video.is_none());
        free.try_fold(Change::new(), |change, Pointer { key, target, .. }| {
            let expect = target.map_or(Expect::Absent, |target| Expect::At(target.revision));
            change.put(key, expect, &LinkTarget { v: 1, video_id })
        })
    }

    pub(super) fn look_up(&self, row: &TableRow, include_deleted: bool) -> Result<Known, ApiError> {
        let of_file = || self.file.as_ref()?.known(include_deleted);
        let old_id_of_file = self.file.as_ref().and_then(|file| file.progress()?.old_id.clone());
        let Some(old_id) = &self.old_id else {
            if let Some(other) = old_id_of_file {
                let detail = format!("This file was imported with the old_id {other}, but the row has none.");
                return Err(ApiError::new(ProblemType::Conflict, detail));
            }
            return Ok(of_file().unwrap_or(Known::New { old_id_of_file: None }));
        };
        let stored = old_id.progress().and_then(|progress| progress.fingerprint);
        if stored.zip(row.fingerprint).is_some_and(|(stored, sent)| stored != sent) {
            return Err(ApiError::new(ProblemType::Conflict, OTHER_FILE));
        }
        if let Some(known) = old_id.known(include_deleted) {
            return Ok(known);
        }
        // The row may have got its old id after the first run.
        let without_id = if old_id_of_file.is_none() { of_file() } else { None };
        Ok(without_id.unwrap_or(Known::New { old_id_of_file }))
    }
}

impl Import<'_> {
    pub(super) async fn keys_of(&self, row: &TableRow) -> Result<RowKeys, ApiError> {
        let invalid = |detail: String| Err(ApiError::new(ProblemType::Unprocessable, detail));
        if row.old_id.is_none() && row.fingerprint.is_none() {
            return invalid("A row needs an old_id or a fingerprint.".to_owned());
        }
        if row.old_id.as_ref().is_some_and(|id| !(1..=OLD_ID_CHARS_MAX).contains(&id.chars().count())) {
            return invalid(format!("An old_id has 1 to {OLD_ID_CHARS_MAX} characters."));
        }
        let importer = match self.caller {
            Identity::Person(person) if person.role != Role::Admin => Some(person.id),
            _ => None,
        };
        let old_id = self.pointer(row.old_id.as_deref().map(RecordKey::old_id)).await?;
        let file_key = |hash| RecordKey::imported_file(importer, hash);
        let mut file = self.pointer(row.fingerprint.map(file_key)).await?;
        if let Some(content_hash) = row.content_hash {
            if self.has_other_file(old_id.as_ref(), content_hash).await? {
                return Err(ApiError::new(ProblemType::Conflict, OTHER_FILE));
            }
            // The first file keeps the key of its fingerprint. Others with the same one get the key of their content.
            let second = self.pointer(Some(file_key(content_hash))).await?;
            let has_second = second.as_ref().is_some_and(|second| second.target.is_some());
            if has_second || self.has_other_file(file.as_ref(), content_hash).await? {
                file = second;
            }
        }
        Ok(RowKeys { old_id, file })
    }

    /// Returns true if the video is known to come from another file. Release 0.5.0 has stored no hash, so its videos
    /// can only be compared while they have their first file.
    async fn has_other_file(&self, pointer: Option<&Pointer>, content_hash: BlobHash) -> Result<bool, ApiError> {
        let Some(video) = pointer.and_then(|pointer| pointer.video.as_ref()) else { return Ok(false) };
        let mut imported = pointer.and_then(Pointer::progress).and_then(|progress| progress.content_hash);
        if imported.is_none() && video.value.has_imported_file() {
            imported = duplicates::content_hash(self.app, &video.value).await?;
        }
        Ok(imported.is_some_and(|imported| imported != content_hash))
    }

    async fn pointer(&self, key: Option<RecordKey>) -> Result<Option<Pointer>, StoreError> {
        let Some(key) = key else { return Ok(None) };
        let target = self.app.store.get::<LinkTarget>(&key).await?;
        let video = match &target {
            Some(target) => self.app.store.video(target.value.video_id).await?,
            None => None,
        };
        Ok(Some(Pointer { key, target, video }))
    }
}
