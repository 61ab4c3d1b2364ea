//! Videos as a whole: finding, editing and deleting them, and the generations that their jobs encode.

pub(crate) mod caption_indexer;
pub(crate) mod captions;
pub(crate) mod details;
pub(crate) mod duplicates;
pub mod job_summary;
pub(crate) mod lifecycle;
pub(crate) mod posters;
pub(crate) mod transcription;
pub(crate) mod watch_positions;

use triton_api::{ProblemType, VideoId, rest::video::VideoState};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, RecordKey, Revision, decide},
    records::VideoRecord,
    store::Stored,
};

use crate::app::App;

/// Finds a video in any state.
pub(crate) async fn find(app: &App, id: VideoId) -> Result<Stored<VideoRecord>, ApiError> {
    app.store.video(id).await?.ok_or_else(|| not_found(id))
}

/// The error for a video that does not exist, or that the caller may not watch.
pub(crate) fn not_found(id: VideoId) -> ApiError {
    ApiError::not_found(format!("There is no video {id}."))
}

/// Finds a video that is completely uploaded.
pub(crate) async fn find_received(app: &App, id: VideoId) -> Result<Stored<VideoRecord>, ApiError> {
    let video = find(app, id).await?;
    check_received(&video.value)?;
    Ok(video)
}

/// Checks that a video is completely uploaded.
pub(crate) fn check_received(video: &VideoRecord) -> Result<(), ApiError> {
    if video.state == VideoState::Uploading {
        let detail = "The video is still being uploaded. Wait until it has arrived, or cancel the upload.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    Ok(())
}

/// Finds a video whose record may be changed. The upload of a form ends by writing its own details into the record,
/// which would replace earlier changes.
async fn find_changeable(app: &App, id: VideoId) -> Result<Stored<VideoRecord>, ApiError> {
    let video = find(app, id).await?;
    // Only the upload of a form has a receiving process.
    if video.value.receiving_process.is_some() {
        check_received(&video.value)?;
    }
    Ok(video)
}

/// Edits the record of a video and returns the new state. `edit` runs again if another change was faster.
async fn edit(
    app: &App,
    id: VideoId,
    edit: impl Fn(&mut VideoRecord, Revision) -> Result<(), ApiError>,
) -> Result<Stored<VideoRecord>, ApiError> {
    decide(&*app.journal, || async {
        let Stored { mut value, revision } = find_changeable(app, id).await?;
        edit(&mut value, revision)?;
        let change = Change::new().put(RecordKey::video(id), Expect::At(revision), &value)?;
        Ok::<_, ApiError>(((), Some(change)))
    })
    .await?;
    find(app, id).await
}
