//! Finds the files that videos need, and the videos that have lost some.

use futures_util::{
    StreamExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};
use serde_json::Value;
use sqlx::Row as _;
use triton_api::{VideoId, rest::backup::BackupFile};
use triton_records::{BlobSet, VideoRecord};

use crate::store::{During as _, Store, StoreError};

/// The number of videos that are read at once.
const PAGE_VIDEOS: u32 = 200;

impl Store {
    /// All videos that this version can read, page by page.
    pub fn all_videos(&self) -> BoxStream<'_, Result<VideoRecord, StoreError>> {
        let pages = stream::try_unfold(String::new(), async |from| {
            let page = self.list_from::<Value>("video/", &from, PAGE_VIDEOS).await?;
            let Some(last) = page.last().and_then(|(key, _)| key.video_id()) else { return Ok::<_, StoreError>(None) };
            let videos = page.into_iter().filter_map(|(_, video)| serde_json::from_value(video.value).ok());
            // No id has this character, so the next page begins after the last one.
            Ok(Some((stream::iter(videos.map(Ok)), format!("{last}!"))))
        });
        pages.try_flatten().boxed()
    }

    /// The files of these sets that the storage must have.
    pub async fn needed_files(&self, video: &VideoRecord, sets: Vec<BlobSet>) -> Result<Vec<BackupFile>, StoreError> {
        let mut files = Vec::new();
        for set in sets {
            let tracks = match set.generation() {
                Some(generation) => self.tracks(video.id, generation).await?,
                None => Vec::new(),
            };
            // A rendition that is made on request has only the segments that somebody has watched.
            let is_complete = |file: &BackupFile| BlobSet::of(&file.first).is_some_and(|(_, own)| own == set);
            files.extend(video.files_of(&set, &tracks).into_iter().filter(is_complete));
        }
        Ok(files)
    }

    /// The videos with lost blobs, in the order of their ids.
    pub async fn videos_with_losses(&self) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            r#"SELECT substr(key, 7) FROM records INDEXED BY records_with_lost_blobs
               WHERE key GLOB 'video/*' AND instr(value, '"lost_blobs":') ORDER BY key"#,
        );
        let rows = query.fetch_all(&self.readers).await.during("looking for videos with lost files")?;
        Ok(rows.iter().filter_map(|row| row.get::<&str, _>(0).parse().ok()).collect())
    }

    /// The video whose blobs have this id in their keys. That of a replacement has the id of its upload.
    pub async fn video_with_blobs_of(&self, id: VideoId, set: &BlobSet) -> Result<Option<VideoRecord>, StoreError> {
        let mut video = self.video(id).await?;
        if video.is_none()
            && let BlobSet::Original(_) = set
            && let Some(owner) = self.videos_containing(&[&format!(r#""upload":"{id}""#)]).await?.first()
        {
            video = self.video(*owner).await?;
        }
        Ok(video.map(|video| video.value))
    }
}
