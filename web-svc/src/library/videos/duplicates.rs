//! Finds the videos that have the same file. The storage nodes know the hash of each part, so nothing is read or stored.

use triton_accounts::{Identity, list_viewer};
use triton_api::{BlobHash, VideoId};
use triton_http::ApiError;
use triton_records::{PART_BYTES, VideoRecord};

use crate::app::App;

/// The number of videos of the same size that are compared. Cameras split long recordings into files of one size.
const CANDIDATES_MAX: u32 = 500;
/// The number of duplicates at which the search ends.
const FOUND_MAX: usize = 10;

/// A file whose duplicates are wanted.
#[derive(Debug, Clone, Copy)]
pub(crate) enum File<'a> {
    /// The original of a video.
    Stored(&'a VideoRecord),
    /// A file of this size that begins with these parts.
    Hashed(u64, &'a [BlobHash]),
}

/// The videos with this file that the caller finds in lists.
pub(crate) async fn find(app: &App, caller: &Identity, file: File<'_>) -> Result<Vec<VideoId>, ApiError> {
    let (len_bytes, own) = match file {
        File::Stored(video) => (video.original.len_bytes, Some(video.id)),
        File::Hashed(len_bytes, _) => (len_bytes, None),
    };
    let mut found = Vec::new();
    for id in app.store.videos_of_size(len_bytes, &list_viewer(caller, true), CANDIDATES_MAX).await? {
        if found.len() < FOUND_MAX && Some(id) != own && has_same_parts(app, id, file, len_bytes).await? {
            found.push(id);
        }
    }
    Ok(found)
}

/// An earlier video with the file of this upload. The upload is stored, so a failure must not make the client send it again.
pub(crate) async fn of_upload(app: &App, caller: &Identity, upload: &VideoRecord) -> Option<VideoId> {
    match find(app, caller, File::Stored(upload)).await {
        Ok(mut ids) => ids.pop(),
        Err(error) => {
            tracing::warn!(video.id = %upload.id, ?error, "cannot look for duplicates of an upload");
            None
        }
    }
}

async fn has_same_parts(app: &App, id: VideoId, file: File<'_>, len_bytes: u64) -> Result<bool, ApiError> {
    let Some(id) = app.store.video(id).await?.map(|video| video.value.file_id()) else { return Ok(false) };
    for (part, index) in (0..len_bytes.div_ceil(PART_BYTES)).zip(0..) {
        let wanted = match file {
            File::Stored(video) => app.ring.head(&VideoRecord::original_part(video.file_id(), part)).await?.hash,
            File::Hashed(_, hashes) => match hashes.get::<usize>(index) {
                Some(hash) => *hash,
                None => break,
            },
        };
        // An original that cannot be read is no reason to keep somebody from uploading their copy.
        if !app.ring.head(&VideoRecord::original_part(id, part)).await.is_ok_and(|head| head.hash == wanted) {
            return Ok(false);
        }
    }
    Ok(true)
}
