//! Finds the videos whose pending edit lets new viewers wait.

use triton_api::{CollectionId, VideoId};

use super::ids;
use crate::store::{During, Store, StoreError};

const OPERATION: &str = "looking for pending edits";

impl Store {
    /// All videos with a pending edit.
    pub async fn videos_with_former_audience(&self) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query("SELECT v.id FROM former_audiences f CROSS JOIN videos v ON v.row_id = f.video");
        Ok(ids(&query.fetch_all(&self.readers).await.during(OPERATION)?))
    }

    /// Those that are at home in this collection, or lent to it.
    pub(crate) async fn videos_with_former_audience_in(&self, id: CollectionId) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            "SELECT v.id FROM former_audiences f CROSS JOIN videos v ON v.row_id = f.video
             WHERE +v.collection = ?1 OR EXISTS (SELECT 1 FROM video_loans l WHERE l.video = f.video AND l.collection = ?1)",
        );
        Ok(ids(&query.bind(id.to_string()).fetch_all(&self.readers).await.during(OPERATION)?))
    }

    /// Those that expect a new file, or did so in vain.
    pub async fn videos_expecting_file(&self) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            "SELECT v.id FROM former_audiences f CROSS JOIN videos v ON v.row_id = f.video
             CROSS JOIN records r ON r.key = v.record_key WHERE r.value ->> 'expected_files' IS NOT NULL",
        );
        Ok(ids(&query.fetch_all(&self.readers).await.during(OPERATION)?))
    }
}
