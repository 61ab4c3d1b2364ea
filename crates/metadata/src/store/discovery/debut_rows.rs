//! Derives the time of publication of each video, as [`VideoRecord::published_at`] does. A video and its home can arrive in
//! any order.

use sqlx::SqliteConnection;
use triton_records::{CollectionRecord, RecordKey, VideoRecord};

use crate::store::{During, StoreError};

const OPERATION: &str = "listing the time of a publication";

/// The statement that updates the videos that meet a condition. It writes only the rows that change.
macro_rules! update_where {
    ($condition:literal) => {
        sqlx::query(concat!(
            "UPDATE videos SET published_ms = derived.ms FROM (
                 SELECT v.row_id, iif(c.breadth > v.breadth, max(c.debut_ms, v.debut_ms), v.debut_ms) AS ms
                 FROM videos v LEFT JOIN collections c ON c.id = v.collection WHERE ",
            $condition,
            ") derived WHERE videos.row_id = derived.row_id AND videos.published_ms <> derived.ms"
        ))
    };
}

pub(in crate::store) async fn put_video(
    connection: &mut SqliteConnection,
    row_id: i64,
    video: &VideoRecord,
) -> Result<(), StoreError> {
    // The row already has the video's own time.
    if video.collection.is_some() {
        update_where!("v.row_id = ?").bind(row_id).execute(connection).await.during(OPERATION)?;
    }
    Ok(())
}

/// Call this after the row of a collection was written or deleted. `collection` is `None` in the second case.
pub(in crate::store) async fn follow_collection(
    connection: &mut SqliteConnection,
    key: &RecordKey,
    collection: Option<&CollectionRecord>,
) -> Result<(), StoreError> {
    // A collection never loses its debut.
    if collection.is_none_or(|collection| collection.debut.is_some()) {
        let id = key.collection_id().map(|id| id.to_string());
        update_where!("v.collection = ?").bind(id).execute(connection).await.during(OPERATION)?;
    }
    Ok(())
}
