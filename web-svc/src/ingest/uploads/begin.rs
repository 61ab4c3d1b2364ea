//! Starts an upload: creates the video's record first, so that the janitor can clean up after a crash.

use triton_api::{UserId, VideoId, rest::video::Visibility};
use triton_metadata::journal::Change;
use triton_records::VideoRecord;

use super::{UploadError, expected_files::commit_upload};
use crate::{ingest::Ingest, library::site};

/// Creates the record of a video that this process is receiving.
///
/// The video is private until the form is complete, because a later field may say so. Without accounts it has the
/// audience of new uploads, because the page lists only public videos.
pub(super) async fn begin(
    app: &Ingest,
    id: VideoId,
    owner: Option<UserId>,
    replaces: Option<VideoId>,
    file_name: &str,
) -> Result<VideoRecord, UploadError> {
    let visibility = if replaces.is_some() || app.accounts.is_protected().await? {
        Visibility::Private
    } else {
        site::default_visibility(&app.store).await?
    };
    let mut record = VideoRecord::uploading(id, owner, file_name, app.now());
    (record.visibility, record.replaces) = (visibility, replaces);
    record.receiving_process = Some(app.process_id.to_string());
    let change = Change::new().create_video(&record)?;
    commit_upload(app, change, id, replaces).await?;
    Ok(record)
}
