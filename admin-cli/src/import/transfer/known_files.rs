//! Bytes that once became a video are not uploaded again, whatever has happened to the file or the video since.
//!
//! The server knows the files that it still has, and the history knows the others. A file's path and times only save
//! reading it again.

use triton_api::{
    BlobHash, VideoId,
    rest::{
        library::{FileIdentity, PART_HASHES_MAX},
        video::Video,
    },
};

use super::{StepError, Transfer, history::Step, if_found, is_own};
use crate::import::files::{SourceFile, duration::is_same_length};

const REPLACED: &str = "Its video has another file now. Upload it yourself if you need both.";
const TRASHED: &str = "Its video was deleted, and can be restored from the trash.";
const GONE: &str = "Its video was deleted, or you can no longer see it. --include-deleted uploads it again.";

/// The result of the search for a file.
#[derive(Debug)]
pub(super) enum Known {
    New,
    Present(Box<Video>),
    /// This video has only the beginning of the recording, or only its audio.
    Incomplete(VideoId),
    /// The file belongs to this video, and is not uploaded for this reason.
    LeftOut(VideoId, &'static str),
}

/// A file, and what the history knows of it.
#[derive(Debug, Clone, Copy)]
pub(super) struct WantedFile<'a> {
    pub(super) file: &'a SourceFile,
    /// The hash of its first part.
    pub(super) start: BlobHash,
    /// The video that an earlier run has made of it. It can have another owner by now.
    pub(super) earlier: Option<VideoId>,
    /// False if the history has only the size and the first part of that video's file.
    is_certain: bool,
}

impl Transfer<'_> {
    /// Reads nothing of an unchanged file, and all of a new one only if the history has its size.
    pub(super) fn wanted<'a>(&mut self, file: &'a SourceFile) -> Result<WantedFile<'a>, StepError> {
        let start = self.history.hash(Step::Start(file.stamp()), || file.first_part_hash())?;
        let mut certain = self.history.result(Step::File(file.stamp()));
        if certain.is_none() && self.history.has(Step::Size(file.len_bytes)) {
            certain = self.history.result(Step::Bytes(file.hashes()?.content_hash()));
        }
        let earlier = certain.or_else(|| self.history.result(Step::Upload(file.len_bytes, start)));
        Ok(WantedFile { file, start, earlier, is_certain: certain.is_some() })
    }

    pub(super) fn remember(&mut self, file: &SourceFile, video: VideoId) -> Result<(), StepError> {
        self.history.add(Step::Size(file.len_bytes), "known")?;
        self.history.add(Step::Bytes(file.hashes()?.content_hash()), video)?;
        Ok(self.history.add(Step::File(file.stamp()), video)?)
    }

    pub(super) async fn look_up(&self, wanted: WantedFile<'_>) -> Result<Known, StepError> {
        if let Some(video) = self.search(wanted, false).await? {
            return Ok(Known::Present(Box::new(video)));
        }
        if let Some(video) = self.search(wanted, true).await? {
            return Ok(Known::LeftOut(video.id, if video.deleted_at.is_some() { TRASHED } else { REPLACED }));
        }
        let Some(earlier) = wanted.earlier else { return Ok(Known::New) };
        Ok(match self.look_up_video(wanted.file, earlier).await? {
            // The search has compared all bytes, so only the beginnings are equal.
            Known::Present(video) if !wanted.is_certain && video.can_manage => Known::New,
            known => known,
        })
    }

    /// Finds out what has become of the video to which a file belongs.
    pub(super) async fn look_up_video(&self, file: &SourceFile, id: VideoId) -> Result<Known, StepError> {
        let Some(video) = self.video(id).await? else { return Ok(self.gone(id)) };
        let is_arriving = video.files.as_ref().is_some_and(|files| files.replacement.as_ref() == Some(&file.name));
        let fits = video.original_bytes == file.len_bytes || is_same_length(video.duration_ms, file.duration_ms());
        Ok(if self.is_of_another_row(&video) {
            Known::New
        } else if is_arriving || (fits && has_first_file(&video)) {
            Known::Present(Box::new(video))
        } else {
            Known::LeftOut(id, REPLACED)
        })
    }

    /// Returns `None` if the video is deleted, or hidden from the caller.
    pub(super) async fn video(&self, id: VideoId) -> Result<Option<Video>, StepError> {
        self.patiently(async || if_found(self.session.client.video(id).await)).await
    }

    pub(super) fn gone(&self, id: VideoId) -> Known {
        if self.include_deleted { Known::New } else { Known::LeftOut(id, GONE) }
    }

    /// The caller's video with this file. With `is_removed`, it is in the trash or has the file as a former one.
    pub(super) async fn search(&self, wanted: WantedFile<'_>, is_removed: bool) -> Result<Option<Video>, StepError> {
        let mut identity = FileIdentity { len_bytes: wanted.file.len_bytes, part_hashes: vec![wanted.start] };
        let Some(alike) = self.video_with(&identity, wanted.earlier, is_removed).await? else { return Ok(None) };
        if wanted.is_certain && wanted.earlier == Some(alike.id) && (is_removed || has_first_file(&alike)) {
            return Ok(Some(alike));
        }
        identity.part_hashes = wanted.file.hashes()?.parts.iter().copied().take(PART_HASHES_MAX).collect();
        self.video_with(&identity, wanted.earlier, is_removed).await
    }

    /// Prefers the `earlier` video, whoever owns it now.
    pub(super) async fn video_with(
        &self,
        identity: &FileIdentity,
        earlier: Option<VideoId>,
        is_removed: bool,
    ) -> Result<Option<Video>, StepError> {
        let client = &self.session.client;
        let search = async || {
            if is_removed { client.find_removed_file(identity).await } else { client.find_file(identity).await }
        };
        let mut videos = Vec::new();
        for video in self.patiently(search).await?.items {
            if !self.is_of_another_row(&video) && (earlier == Some(video.id) || is_own(video.can_own, video.is_own)?) {
                videos.push(video);
            }
        }
        Ok(videos.into_iter().max_by_key(|video| earlier == Some(video.id)))
    }

    /// Two rows with their own old ids may have the same file.
    fn is_of_another_row(&self, video: &Video) -> bool {
        self.is_of_table && video.old_id.is_some()
    }
}

fn has_first_file(video: &Video) -> bool {
    video.files.as_ref().is_none_or(|files| files.former.is_empty() && files.version == Some(1))
}
