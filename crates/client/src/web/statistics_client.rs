//! The calls for statistics and attendance.

use triton_api::{
    CollectionId, VideoId,
    rest::statistics::{AttendancePage, AttendanceQuery, OwnProgress, Statistics, route},
};

use crate::{ClientError, WebClient, web::web_client::query_string};

impl WebClient {
    /// The statistics of a video.
    pub async fn video_statistics(&self, id: VideoId) -> Result<Statistics, ClientError> {
        self.get(&route::OF_VIDEO.replace("{id}", &id.to_string())).await
    }

    /// The statistics of a collection.
    pub async fn collection_statistics(&self, id: CollectionId) -> Result<Statistics, ClientError> {
        self.get(&route::OF_COLLECTION.replace("{id}", &id.to_string())).await
    }

    /// The caller's own attendance in a collection.
    pub async fn own_progress(&self, id: CollectionId) -> Result<OwnProgress, ClientError> {
        self.get(&route::PROGRESS.replace("{id}", &id.to_string())).await
    }

    /// One page of the people who have watched the videos of a collection.
    pub async fn attendance(&self, id: CollectionId, query: &AttendanceQuery) -> Result<AttendancePage, ClientError> {
        self.get(&format!("{}?{}", route::ATTENDANCE.replace("{id}", &id.to_string()), query_string(query))).await
    }
}
