//! Finds out what the server has of a file. Two files are the same only if all their bytes are.

use std::collections::HashSet;

use triton_api::{
    BlobHash, VideoId,
    rest::{
        library::{FileIdentity, HASHED_PART_BYTES, PART_HASHES_MAX},
        video::{Video, VideoQuery},
    },
};

use super::{StepError, Transfer, history::Step, if_found, is_own};
use crate::import::files::SourceFile;

const REPLACED: &str = "Its video has another file now. Upload it yourself if you need both.";
const REMOVED: &str = "Its video was deleted after its import, or has another file now.";
const DELETED: &str = "Its video was deleted after an earlier import, and can be restored.";

/// A file, and what is known of it before any request.
#[derive(Debug, Clone, Copy)]
pub(super) struct WantedFile<'a> {
    pub(super) file: &'a SourceFile,
    /// The hash of its first part.
    pub(super) start: BlobHash,
    /// The video that an earlier run may have made of it. It can have another owner by now.
    pub(super) earlier: Option<VideoId>,
    /// True if `earlier` was made of exactly this file.
    pub(super) is_unchanged: bool,
}

impl<'a> WantedFile<'a> {
    pub(super) fn of(file: &'a SourceFile) -> Result<Self, StepError> {
        let start = file.identity(1)?.part_hashes.pop();
        let start = start.ok_or_else(|| StepError::Refused("The file is empty.".to_owned()))?;
        Ok(Self { file, start, earlier: None, is_unchanged: false })
    }

    fn beginning(self) -> FileIdentity {
        FileIdentity { len_bytes: self.file.len_bytes, part_hashes: vec![self.start] }
    }

    fn is_earlier(self, video: &Video) -> bool {
        self.earlier == Some(video.id)
    }
}

impl Transfer<'_> {
    /// The caller's video with this file. The whole file is only read if a video has its size and its first part.
    pub(super) async fn find(&self, wanted: WantedFile<'_>) -> Result<Option<Video>, StepError> {
        let mut videos = self.videos_with(wanted, &wanted.beginning(), false).await?;
        let has_one_file = |video: &Video| video.files.as_ref().is_none_or(|files| files.former.is_empty());
        let is_certain =
            wanted.is_unchanged && videos.iter().any(|video| wanted.is_earlier(video) && has_one_file(video));
        if !is_certain {
            videos = self.confirmed(wanted, videos, false).await?;
        }
        Ok(videos.into_iter().max_by_key(|video| wanted.is_earlier(video)))
    }

    /// The reason why a file that [`Self::find`] does not find must not be uploaded: somebody has removed it.
    pub(super) async fn removal(&mut self, mut wanted: WantedFile<'_>) -> Result<Option<&'static str>, StepError> {
        if self.is_watching && wanted.is_unchanged {
            return Ok(Some(REMOVED));
        }
        let alike = self.videos_with(wanted, &wanted.beginning(), true).await?;
        let is_earlier_alike = alike.iter().any(|video| wanted.is_earlier(video));
        let same = self.confirmed(wanted, alike, true).await?;
        if is_earlier_alike && !same.iter().any(|video| wanted.is_earlier(video)) {
            wanted.earlier = None;
        }
        if self.is_deleted(wanted.earlier).await? {
            return Ok(Some(DELETED));
        }
        let is_former = same.iter().any(|video| video.deleted_at.is_none());
        Ok((is_former || self.is_replaced(wanted).await?).then_some(REPLACED))
    }

    /// Reads the whole file, unless an earlier run has done that and it has not changed since.
    pub(super) fn content_hash(&mut self, file: &SourceFile) -> Result<BlobHash, StepError> {
        let step = Step::Content(file.stamp());
        if let Some(known) = self.history.result(step) {
            return Ok(known);
        }
        let hash = file.identity(usize::MAX)?.content_hash();
        self.history.add(step, hash)?;
        Ok(hash)
    }

    /// The videos that have all of the file, among the `alike` ones that have its beginning.
    async fn confirmed(
        &self,
        wanted: WantedFile<'_>,
        alike: Vec<Video>,
        is_removed: bool,
    ) -> Result<Vec<Video>, StepError> {
        if alike.is_empty() || wanted.file.len_bytes <= HASHED_PART_BYTES {
            return Ok(alike);
        }
        self.videos_with(wanted, &wanted.file.identity(PART_HASHES_MAX)?, is_removed).await
    }

    async fn videos_with(
        &self,
        wanted: WantedFile<'_>,
        identity: &FileIdentity,
        is_removed: bool,
    ) -> Result<Vec<Video>, StepError> {
        let client = &self.session.client;
        let search = async || {
            if is_removed { client.find_removed_file(identity).await } else { client.find_file(identity).await }
        };
        let mut videos = Vec::new();
        for video in self.patiently(search).await?.items {
            if wanted.is_earlier(&video) || is_own(video.can_own, video.is_own)? {
                videos.push(video);
            }
        }
        // Two rows with their own old ids may have the same file.
        videos.retain(|video| !self.is_of_table || video.old_id.is_none());
        Ok(videos)
    }

    /// Returns true if the video is in the trash. Only the list of deleted videos shows that.
    async fn is_deleted(&mut self, id: Option<VideoId>) -> Result<bool, StepError> {
        let Some(id) = id else { return Ok(false) };
        if self.trash.is_none() {
            let mut query = VideoQuery { all: true, deleted: true, limit: Some(100), ..VideoQuery::default() };
            let mut trash = HashSet::new();
            loop {
                let page = self.patiently(async || self.session.client.videos(&query).await).await?;
                trash.extend(page.items.iter().map(|video| video.id));
                query.cursor = page.next_cursor;
                if query.cursor.is_none() {
                    break;
                }
            }
            self.trash = Some(trash);
        }
        Ok(self.trash.as_ref().is_some_and(|trash| trash.contains(&id)))
    }

    /// Covers a former file that has expired. The history may confuse files with the same size and first part, so the
    /// video's present file must differ in one of them.
    async fn is_replaced(&self, wanted: WantedFile<'_>) -> Result<bool, StepError> {
        let Some(id) = wanted.earlier else { return Ok(false) };
        let beginning = wanted.beginning();
        let alike = self.patiently(async || self.session.client.find_file(&beginning).await).await?.items;
        let video = self.patiently(async || if_found(self.session.client.video(id).await)).await?;
        Ok(video
            .is_some_and(|video| video.original_bytes != beginning.len_bytes || (video.can_manage && alike.is_empty())))
    }
}
