//! Videos as a whole: finding, editing and deleting them, and the generations that their jobs encode.

pub(crate) mod captions;
pub(crate) mod demand;
pub(crate) mod details;
pub(crate) mod duplicates;
pub mod followers;
pub mod job_summary;
pub(crate) mod lifecycle;
pub(crate) mod posters;
pub mod routes;
pub(crate) mod slides;
pub(crate) mod takedown;
pub(crate) mod transcription;
pub mod watch_positions;

use bytes::Bytes;
use triton_api::{ProblemCode, ProblemType, Refusal, VideoId};
use triton_http::ApiError;
use triton_metadata::store::Stored;
use triton_records::{BlobSet, VideoRecord};
use triton_ring::RingError;

use crate::library::Library;

/// Finds a video in any state.
pub(crate) async fn find(app: &Library, id: VideoId) -> Result<Stored<VideoRecord>, ApiError> {
    app.store.video(id).await?.ok_or_else(|| not_found(id))
}

/// The error for a video that does not exist, or that the caller may not watch.
pub(crate) fn not_found(id: VideoId) -> ApiError {
    ApiError::not_found(format!("There is no video {id}."))
}

/// Finds a video whose record may be changed. The upload of a form ends by writing its own details into the record,
/// which would replace earlier changes.
pub(crate) async fn find_changeable(app: &Library, id: VideoId) -> Result<Stored<VideoRecord>, ApiError> {
    let video = find(app, id).await?;
    // Only the upload of a form has a receiving process.
    if video.value.receiving_process.is_some() {
        video.value.check_received()?;
    }
    Ok(video)
}

/// The refusal of a file that is larger than the space that is left.
pub(crate) fn over_quota(bytes_left: u64) -> Refusal {
    let reason = format!(
        "The file does not fit into the owner's space, which has {bytes_left} bytes left. Deleted videos count until they \
         are removed permanently. An administrator can give more."
    );
    Refusal::new(ProblemType::InsufficientStorage, reason).with_code(ProblemCode::OverQuota)
}

/// Stores captions, slides, a poster or a note before a record refers to it. After a crash, the search for orphans finds the blob.
pub(crate) async fn store_blob(app: &Library, id: VideoId, set: BlobSet, content: Bytes) -> Result<(), RingError> {
    let key = set.key(id).expect("new names consist of language tags, numbers and ids, which fit the grammar of keys");
    app.ring.put(&key, content).await.map(drop)
}
