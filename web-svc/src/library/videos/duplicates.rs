//! Finds the videos that have the same file. The storage nodes know the hash of each part, so nothing is read or stored.

use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use triton_accounts::{Action, Identity, list_viewer, may};
use triton_api::{BlobHash, VideoId, rest::library::FileIdentity};
use triton_http::ApiError;
use triton_metadata::store::Stored;
use triton_records::{PART_BYTES, VideoRecord};
use triton_ring::RingError;

use crate::library::Library;

/// The number of videos of the same size that are compared. Cameras split long recordings into files of one size.
const CANDIDATES_MAX: u32 = 500;
/// The number of duplicates at which the search ends.
const FOUND_MAX: usize = 10;
/// Concurrent requests for the hashes of parts.
const REQUESTS_MAX: usize = 8;

/// A file whose duplicates are wanted.
#[derive(Debug, Clone, Copy)]
pub(crate) enum File<'a> {
    /// The original of a video.
    Stored(&'a VideoRecord),
    /// A file of this size that begins with these parts.
    Hashed(u64, &'a [BlobHash]),
}

impl File<'_> {
    fn len_bytes(self) -> u64 {
        match self {
            Self::Stored(video) => video.original.len_bytes,
            Self::Hashed(len_bytes, _) => len_bytes,
        }
    }
}

/// The videos with this file that the caller finds in lists.
pub(crate) async fn find(app: &Library, caller: &Identity, file: File<'_>) -> Result<Vec<VideoId>, ApiError> {
    let mut found = Vec::new();
    for id in app.store.videos_of_size(file.len_bytes(), &list_viewer(caller, true), CANDIDATES_MAX).await? {
        let is_own = matches!(file, File::Stored(video) if video.id == id);
        if found.len() < FOUND_MAX
            && !is_own
            && let Some(video) = app.store.video(id).await?
            && has_same_parts(app, video.value.file_id(), file).await?
        {
            found.push(id);
        }
    }
    Ok(found)
}

/// The videos that the caller manages, and that have this file in the trash or as a former one.
pub(crate) async fn find_removed(app: &Library, caller: &Identity, file: File<'_>) -> Result<Vec<VideoId>, ApiError> {
    let mut found = Vec::new();
    for id in app.store.videos_with_removed_file(file.len_bytes(), CANDIDATES_MAX).await? {
        let Some(Stored { value: video, .. }) = app.store.video(id).await? else { continue };
        let home = app.store.home_of(&video).await?;
        if found.len() >= FOUND_MAX || !may(caller, Action::Manage, &video, home.as_ref(), app.now()) {
            continue;
        }
        let former = video.former_files.iter().map(|former| &former.original);
        let removed: Vec<_> = former.chain(video.deleted_at.map(|_| &video.original)).collect();
        for original in removed {
            if original.len_bytes == file.len_bytes() && has_same_parts(app, original.id(id), file).await? {
                found.push(id);
                break;
            }
        }
    }
    Ok(found)
}

/// The hash of all bytes of a video's present file. `None` if a part of it is lost.
pub(crate) async fn content_hash(app: &Library, video: &VideoRecord) -> Result<Option<BlobHash>, RingError> {
    let file_id = video.file_id();
    let hash_of = |part| async move { Ok(app.ring.head(&VideoRecord::original_part(file_id, part)).await?.hash) };
    let hashes = stream::iter(0..video.original.parts()).map(hash_of).buffered(REQUESTS_MAX);
    match hashes.try_collect().await {
        Ok(part_hashes) => Ok(Some(FileIdentity { len_bytes: video.original.len_bytes, part_hashes }.content_hash())),
        Err(error) if RingError::is_absent(&error) => Ok(None),
        Err(error) => Err(error),
    }
}

/// An earlier video with the file of this upload. The upload is stored, so a failure must not make the client send it again.
pub(crate) async fn of_upload(app: &Library, caller: &Identity, upload: &VideoRecord) -> Option<VideoId> {
    match find(app, caller, File::Stored(upload)).await {
        Ok(mut ids) => ids.pop(),
        Err(error) => {
            tracing::warn!(video.id = %upload.id, ?error, "cannot look for duplicates of an upload");
            None
        }
    }
}

async fn has_same_parts(app: &Library, file_id: VideoId, file: File<'_>) -> Result<bool, ApiError> {
    for (part, index) in (0..file.len_bytes().div_ceil(PART_BYTES)).zip(0..) {
        let wanted = match file {
            File::Stored(video) => app.ring.head(&VideoRecord::original_part(video.file_id(), part)).await?.hash,
            File::Hashed(_, hashes) => match hashes.get::<usize>(index) {
                Some(hash) => *hash,
                None => break,
            },
        };
        // An original that cannot be read is no reason to keep somebody from uploading their copy.
        if !app.ring.head(&VideoRecord::original_part(file_id, part)).await.is_ok_and(|head| head.hash == wanted) {
            return Ok(false);
        }
    }
    Ok(true)
}
