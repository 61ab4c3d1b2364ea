//! Continues the upload of an earlier run if its file and its options are the same, or else begins a new one.

use std::io;

use triton_api::{
    BlobHash, ProblemType, VideoId,
    rest::video::{Video, VideoState},
};
use triton_client::ClientError;

use super::{
    SendError, Upload,
    checkpoint::{Checkpoint, CheckpointFile},
    chunks::{Chunks, RETRY_PAUSE},
    source::{Part, Parts},
};
use crate::{
    quantities::bytes,
    retry_budget::{RetryBudget, is_temporary},
};

/// The place at which an upload goes on.
struct Position {
    upload: VideoId,
    offset: u64,
    /// The part that contains the offset, or ends at it.
    part: Part,
    rest: Parts,
}

/// The result of an earlier run.
enum Earlier {
    Nothing,
    /// An unfinished upload that does not fit this run.
    Outdated(VideoId),
    Open(Position),
    Arrived(Box<Video>),
}

impl Upload<'_> {
    /// Returns `None` if only a form can work.
    pub(super) async fn send_resumable(&self, saved: Option<&CheckpointFile>) -> Result<Option<Video>, SendError> {
        let earlier = match saved.and_then(CheckpointFile::read) {
            Some(checkpoint) => self.examine(checkpoint).await?,
            None => Earlier::Nothing,
        };
        let position = match earlier {
            Earlier::Nothing => self.begin().await?,
            Earlier::Outdated(upload) => self.begin_again(upload).await?,
            Earlier::Open(position) => Some(position),
            Earlier::Arrived(video) => return Ok(Some(*video)),
        };
        let Some(position) = position else { return Ok(None) };
        let upload = position.upload;
        match self.send_parts(position, saved).await {
            Ok(()) => Ok(Some(self.result(upload).await?)),
            Err(SendError::Request(error)) if is_blocked(&error) => {
                self.abandon(upload).await;
                self.note_blocked(&error);
                Ok(None)
            }
            // The file is damaged or has changed. An error of the disk may pass, so it keeps the upload.
            Err(SendError::Read(error)) if error.raw_os_error().is_none() => {
                self.abandon(upload).await;
                Err(error.into())
            }
            Err(error) => Err(error),
        }
    }

    async fn examine(&self, earlier: Checkpoint) -> Result<Earlier, SendError> {
        let upload = earlier.upload;
        let offset = self.session.client.upload_offset(upload).await?;
        let has_same_options = earlier.options == self.options();
        let is_unfinished = offset.is_some_and(|offset| offset < earlier.len_bytes);
        // The server forgets a finished upload after an hour, but its video stays.
        if !is_unfinished && let Some(video) = self.new_video(upload).await? {
            let is_checked = video.state != VideoState::Uploading;
            let has_file = if is_checked { video.original_bytes == earlier.len_bytes } else { offset.is_some() };
            // A video with an old id has found its row of a table, so this upload is for another row.
            if !has_file || video.old_id.is_some() || self.read_again(earlier).await?.is_none() {
                return Ok(Earlier::Nothing);
            }
            if !has_same_options {
                return Err(SendError::OtherOptions(upload));
            }
            if is_checked {
                self.note("An interrupted run has already uploaded it.");
                return Ok(Earlier::Arrived(Box::new(video)));
            }
        }
        let Some(offset) = offset else {
            self.note("The server no longer has the earlier upload, so it starts again.");
            return Ok(Earlier::Nothing);
        };
        if has_same_options
            && (is_unfinished || !self.has_other_replacement().await?)
            && let Some((part, rest)) = self.read_again(earlier).await?
            && (part.start..=part.end()).contains(&offset)
        {
            self.note(&format!("The upload continues after {}.", bytes(offset)));
            self.show_position(offset);
            self.bar.reset_eta();
            return Ok(Earlier::Open(Position { upload, offset, part, rest }));
        }
        Ok(if is_unfinished { Earlier::Outdated(upload) } else { Earlier::Nothing })
    }

    /// Returns true if the video has got another file since an earlier run sent this one.
    async fn has_other_replacement(&self) -> Result<bool, ClientError> {
        let Some(id) = self.target.replaces() else { return Ok(false) };
        let video = self.session.client.video(id).await?;
        Ok(video.files.is_none_or(|files| match files.replacement {
            Some(name) => name != self.source.name,
            None => files.file_name != self.source.name || video.original_bytes != self.source.len_bytes,
        }))
    }

    /// Reads as far as the earlier run. Returns `None` if the content differs, which a file's time does not always show.
    async fn read_again(&self, earlier: Checkpoint) -> io::Result<Option<(Part, Parts)>> {
        if earlier.len_bytes != self.source.len_bytes {
            return Ok(None);
        }
        let mut parts = self.source.parts();
        while let Some(part) = parts.recv().await.transpose()? {
            self.show_position(part.start);
            if part.end() >= earlier.read_bytes {
                return Ok((part.hash_so_far == earlier.content).then_some((part, parts)));
            }
        }
        Ok(None)
    }

    async fn begin_again(&self, outdated: VideoId) -> Result<Option<Position>, SendError> {
        self.note("The file or the options have changed, so the upload starts again.");
        let client = &self.session.client;
        let Some(video) = self.target.replaces() else {
            client.cancel_upload(outdated).await?;
            return self.begin().await;
        };
        // New viewers wait for a replacement. A moment without one would show them the former file.
        let position = self.begin().await.inspect_err(|_| {
            self.note(&format!(
                "The earlier upload still counts for the quota. `tritonctl video replace {video} --cancel` ends it."
            ));
        })?;
        if position.is_some() {
            client.cancel_upload(outdated).await?;
        }
        Ok(position)
    }

    async fn begin(&self) -> Result<Option<Position>, SendError> {
        let client = &self.session.client;
        client.check_upload(self.target).await?;
        let mut rest = self.source.parts();
        let part = next_part(&mut rest).await?;
        let upload = match client.create_upload(self.target, &self.source.name, self.source.len_bytes).await {
            // The limit of unfinished uploads does not apply to forms.
            Err(error) if is_blocked(&error) || error.problem_type() == Some(ProblemType::TooManyRequests) => {
                self.note_blocked(&error);
                return Ok(None);
            }
            created => created?,
        };
        if self.target.replaces().is_none() && matches!(self.new_video(upload).await, Ok(None)) {
            self.note(
                "It is sent in one request. To resume uploads to this older server, a token needs the scope `read`.",
            );
            client.cancel_upload(upload).await?;
            return Ok(None);
        }
        Ok(Some(Position { upload, offset: 0, part, rest }))
    }

    async fn send_parts(&self, from: Position, mut saved: Option<&CheckpointFile>) -> Result<(), SendError> {
        let Position { upload, offset, mut part, mut rest } = from;
        let len_bytes = self.source.len_bytes;
        let options = self.options();
        let mut chunks = Chunks::new(self, upload, offset);
        loop {
            // Saved first, so that the hash covers every byte that the server may have.
            let checkpoint =
                Checkpoint { upload, len_bytes, options, read_bytes: part.end(), content: part.hash_so_far };
            if let Some(Err(error)) = saved.map(|file| file.write(&checkpoint)) {
                self.note_unsaved(&error);
                saved = None;
            }
            chunks.send(&part).await.inspect_err(|error| {
                if saved.is_some() && is_temporary(error) {
                    self.note("Repeat the command to continue the upload.");
                }
            })?;
            if part.end() == len_bytes {
                return Ok(());
            }
            drop(part);
            part = next_part(&mut rest).await?;
        }
    }

    async fn result(&self, upload: VideoId) -> Result<Video, ClientError> {
        let mut retries = RetryBudget::default();
        loop {
            let answer = match self.target.replaces() {
                Some(video) => self.session.client.video(video).await,
                None => self.session.client.uploaded_video(upload).await,
            };
            // Another web service may not know yet that the upload has ended.
            let should_retry = answer.as_ref().map_or_else(is_temporary, |video| video.state == VideoState::Uploading);
            if !should_retry || !retries.may_wait() {
                return answer;
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    /// Returns `None` for a replacement, and if the video is deleted or hidden from the caller.
    async fn new_video(&self, upload: VideoId) -> Result<Option<Video>, ClientError> {
        if self.target.replaces().is_some() {
            return Ok(None);
        }
        match self.session.client.uploaded_video(upload).await {
            Err(error) if error.is_not_found() => Ok(None),
            video => Ok(Some(video?).filter(|video| video.deleted_at.is_none())),
        }
    }

    /// Frees the quota. A replacement stays, because cancelling it shows the former file to the viewers who wait.
    async fn abandon(&self, upload: VideoId) {
        if self.target.replaces().is_none()
            && let Err(error) = self.session.client.cancel_upload(upload).await
        {
            self.note(&format!("The unfinished upload stays until it expires: {error}"));
        }
    }

    fn options(&self) -> BlobHash {
        let options = serde_json::json!([self.source.name, self.target.query(), self.target.fields()]);
        BlobHash::of(options.to_string().as_bytes())
    }

    fn note_blocked(&self, error: &ClientError) {
        self.note(&format!("It is sent in one request, because a resumable upload was refused: {error}"));
    }
}

async fn next_part(parts: &mut Parts) -> io::Result<Part> {
    parts.recv().await.ok_or(io::ErrorKind::UnexpectedEof)?
}

/// Returns true if a proxy refuses the methods or the long headers of resumable uploads.
fn is_blocked(error: &ClientError) -> bool {
    matches!(error, ClientError::Unexpected { status, .. } if matches!(status.as_u16(), 400 | 403 | 405 | 431 | 501))
}
