//! Shows the statistics of a video or a collection to the people who manage it.

use axum::{extract::State, response::Response};
use triton_api::{
    CollectionId, VideoId,
    rest::statistics::{CsvQuery, Statistics, TableQuery, route},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};

use super::{csv_tables::Table, videos_of};
use crate::{
    library::access::{Authorized, AuthorizedCollection, Manage},
    teaching::{Teaching, statistics::summary},
};

/// Get the statistics of a video.
#[utoipa::path(
    get, path = route::OF_VIDEO, tag = "videos", operation_id = "showVideoStatistics", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The statistics.", body = Statistics),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn of_video(
    State(app): State<Teaching>,
    Authorized { video, .. }: Authorized<Manage>,
) -> Result<Json<Statistics>, ApiError> {
    Ok(Json(summary::of_video(&app.store, &video.value).await?))
}

/// Download a table of a video's statistics.
#[utoipa::path(
    get, path = route::OF_VIDEO_CSV, tag = "videos", operation_id = "downloadVideoStatistics", params(("id" = VideoId, Path, description = "The id of the video."), TableQuery, CsvQuery),
    responses(
        (status = 200, description = "The table.", content_type = "text/csv", body = String),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn of_video_as_csv(
    State(app): State<Teaching>,
    Authorized { video, .. }: Authorized<Manage>,
    Query(TableQuery { table }): Query<TableQuery>,
    Query(CsvQuery { separator }): Query<CsvQuery>,
) -> Result<Response, ApiError> {
    let statistics = summary::of_video(&app.store, &video.value).await?;
    Table::of_statistics(&statistics, table).into_download(&video.value.title, separator)
}

/// Get the statistics of a collection.
///
/// They cover the videos whose home it is now, without shortcuts and deleted videos.
#[utoipa::path(
    get, path = route::OF_COLLECTION, tag = "collections", operation_id = "showCollectionStatistics", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 200, description = "The statistics.", body = Statistics),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn of_collection(
    State(app): State<Teaching>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
) -> Result<Json<Statistics>, ApiError> {
    Ok(Json(summary::of_videos(&app.store, &videos_of(&app, &caller, &collection).await?).await?))
}

/// Download a table of a collection's statistics.
#[utoipa::path(
    get, path = route::OF_COLLECTION_CSV, tag = "collections", operation_id = "downloadCollectionStatistics", params(("id" = CollectionId, Path, description = "The id of the collection."), TableQuery, CsvQuery),
    responses(
        (status = 200, description = "The table.", content_type = "text/csv", body = String),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn of_collection_as_csv(
    State(app): State<Teaching>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    Query(TableQuery { table }): Query<TableQuery>,
    Query(CsvQuery { separator }): Query<CsvQuery>,
) -> Result<Response, ApiError> {
    let statistics = summary::of_videos(&app.store, &videos_of(&app, &caller, &collection).await?).await?;
    Table::of_statistics(&statistics, table).into_download(&collection.title, separator)
}
