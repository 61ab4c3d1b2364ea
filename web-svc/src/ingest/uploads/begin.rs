//! Starts an upload: creates the video's record first, so that the janitor can clean up after a crash.

use triton_api::{UserId, VideoId};
use triton_metadata::journal::Change;
use triton_records::VideoRecord;

use super::{UploadError, expected_files::commit_upload};
use crate::ingest::Ingest;

/// Creates the record of a video that this process is receiving.
///
/// The video is private until the form is complete, because a later field may say so.
pub(super) async fn begin(
    app: &Ingest,
    id: VideoId,
    owner: Option<UserId>,
    replaces: Option<VideoId>,
    file_name: &str,
) -> Result<VideoRecord, UploadError> {
    let mut record = VideoRecord::uploading(id, owner, file_name, app.now());
    record.replaces = replaces;
    record.receiving_process = Some(app.process_id.to_string());
    let change = Change::new().create_video(&record)?;
    commit_upload(app, change, id, replaces).await?;
    Ok(record)
}
