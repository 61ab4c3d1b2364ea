//! Downloads a collection or a selection as a ZIP file.

use std::fmt::Display;

use axum::{
    body::Body,
    extract::State,
    response::{IntoResponse as _, Response},
};
use http::{HeaderMap, HeaderValue, header};
use triton_accounts::Identity;
use triton_api::{
    CollectionId, ProblemType, VideoId,
    id::ParseIdError,
    rest::{
        collection,
        library::{DOWNLOAD_SELECTION_MAX, SelectionQuery, route},
        schema::Binary,
    },
};
use triton_http::{ApiError, request::extract::Query};
use triton_metadata::store::EntryListing;

use super::zip_stream::{plain_name, zip};
use crate::{
    base::http::attachment::attachment,
    library::{
        Library,
        access::{Authorized, Download, Downloader},
        collections::entries,
        videos::{details::checked_selection, routes::video_list::language},
    },
};

/// Download a collection.
///
/// The ZIP file has the originals or the cut videos that you may download, numbered in the collection's order. It has no limit for its size.
#[utoipa::path(
    get, path = collection::route::DOWNLOAD, tag = "collections", operation_id = "downloadCollection", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 200, description = "The ZIP file.", content_type = "application/zip", body = Binary),
        (status = 403, description = "You may download none of the videos."),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn of_collection(
    State(app): State<Library>,
    mut downloader: Downloader,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let collection = downloader.collection.take().ok_or_else(|| ApiError::internal("the path names no collection"))?;
    let filter = EntryListing { language: language(&headers), link: downloader.link, ..EntryListing::default() };
    let (listed, mut ids) = (entries::listed(&app, &downloader.caller, &collection, filter).await?, Vec::new());
    for video in &listed {
        ids.extend(
            downloader
                .permitted(&app, video.id)
                .await?
                .filter(|video| video.check_received().is_ok())
                .map(|video| video.id),
        );
    }
    if ids.is_empty() && !listed.is_empty() {
        return Err(ApiError::new(
            ProblemType::Forbidden,
            "None of these videos can be downloaded. You can still watch them.",
        ));
    }
    answer(Body::from_stream(zip(app, downloader, ids, true)), &plain_name(&collection.title), collection.id)
}

/// Download several videos.
#[utoipa::path(
    get, path = route::DOWNLOAD, tag = "videos", operation_id = "downloadVideos", params(SelectionQuery),
    responses(
        (status = 200, description = "A ZIP file with the originals, or the cut videos.", content_type = "application/zip", body = Binary),
        (status = 403, description = "The owner has turned off downloads of one of the videos."),
        (status = 404, description = "One of the videos does not exist."),
    )
)]
pub(super) async fn of_selection(
    State(app): State<Library>,
    caller: Identity,
    Query(SelectionQuery { ids }): Query<SelectionQuery>,
) -> Result<Response, ApiError> {
    let ids: Result<Vec<VideoId>, ParseIdError> = ids.split(',').map(str::parse).collect();
    let ids = ids.map_err(|error| ApiError::bad_request(format!("Invalid `ids`: {error}.")))?;
    if ids.len() > DOWNLOAD_SELECTION_MAX {
        return Err(ApiError::bad_request(format!(
            "Download at most {DOWNLOAD_SELECTION_MAX} videos at once, or a whole collection."
        )));
    }
    let ids = checked_selection(ids)?;
    for id in &ids {
        Authorized::<Download>::of(&app, &caller, *id).await?.video.value.check_has_original()?;
    }
    answer(Body::from_stream(zip(app, Downloader::of(caller), ids, false)), "videos", "videos")
}

pub(crate) fn answer(body: Body, name: &str, plain: impl Display + Copy) -> Result<Response, ApiError> {
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("application/zip")),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
        (header::CONTENT_DISPOSITION, attachment(&format!("{name}.zip"), plain)?),
    ];
    Ok((headers, body).into_response())
}
