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
        video::QualityQuery,
    },
};
use triton_http::{ApiError, request::extract::Query};
use triton_metadata::store::EntryListing;

use super::{download_route::order_ladder, zip_stream::zip};
use crate::{
    base::http::attachment::{attachment, plain_name},
    library::{
        Library,
        access::{Authorized, Download, Downloader},
        collections::entries,
        playback::download_file::{being_encoded, waits_for_ladder},
        videos::{details::checked_selection, routes::video_list::language},
    },
};

/// Download a collection.
///
/// The ZIP file has the videos that you can download in this quality, numbered in the collection's order. By default, it has
/// the originals of the uncut videos that you manage, and MP4 files of the others. It has no limit for its size.
#[utoipa::path(
    get, path = collection::route::DOWNLOAD, tag = "collections", operation_id = "downloadCollection", params(("id" = CollectionId, Path, description = "The id of the collection."), QualityQuery),
    responses(
        (status = 200, description = "The ZIP file.", content_type = "application/zip", body = Binary),
        (status = 403, description = "You may download none of the videos."),
        (status = 404, description = "The collection does not exist."),
        (status = 503, description = "Some videos are still being encoded. See `Retry-After`."),
    )
)]
pub(super) async fn of_collection(
    State(app): State<Library>,
    mut downloader: Downloader,
    Query(QualityQuery { quality }): Query<QualityQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let collection = downloader.collection.take().ok_or_else(|| ApiError::internal("the path names no collection"))?;
    let filter = EntryListing { language: language(&headers), link: downloader.link, ..EntryListing::default() };
    let listed = entries::listed(&app, &downloader.caller, &collection, filter).await?;
    let listed: Vec<VideoId> = listed.iter().map(|video| video.id).collect();
    downloader.quality = quality;
    let ids = available(&app, &downloader, &listed, &headers).await?;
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
    get, path = route::DOWNLOAD, tag = "videos", operation_id = "downloadVideos", params(SelectionQuery, QualityQuery),
    responses(
        (status = 200, description = "A ZIP file like that of a collection.", content_type = "application/zip", body = Binary),
        (status = 403, description = "You may not download one of the videos, or not its original."),
        (status = 404, description = "One of the videos does not exist."),
        (status = 409, description = "One of the videos is still being uploaded or processed."),
        (status = 503, description = "Some videos have waited for viewers, and are being encoded now. See `Retry-After`."),
    )
)]
pub(super) async fn of_selection(
    State(app): State<Library>,
    caller: Identity,
    Query(SelectionQuery { ids }): Query<SelectionQuery>,
    Query(QualityQuery { quality }): Query<QualityQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let ids: Result<Vec<VideoId>, ParseIdError> = ids.split(',').map(str::parse).collect();
    let ids = ids.map_err(|error| ApiError::bad_request(format!("Invalid `ids`: {error}.")))?;
    if ids.len() > DOWNLOAD_SELECTION_MAX {
        return Err(ApiError::bad_request(format!(
            "Download at most {DOWNLOAD_SELECTION_MAX} videos at once, or a whole collection."
        )));
    }
    let ids = checked_selection(ids)?;
    let mut downloader = Downloader::of(caller);
    downloader.quality = quality;
    for id in &ids {
        let Authorized { video, collections, caller, .. } =
            Authorized::<Download>::of(&app, &downloader.caller, *id).await?;
        downloader.choose(&app, &caller, &video.value, &collections)?;
    }
    let ids = available(&app, &downloader, &ids, &headers).await?;
    answer(Body::from_stream(zip(app, downloader, ids, false)), "videos", "videos")
}

/// The videos that have a file for the downloader. Fails while some wait for their ladder, because the ZIP file would lack them.
async fn available(
    app: &Library,
    downloader: &Downloader,
    ids: &[VideoId],
    headers: &HeaderMap,
) -> Result<Vec<VideoId>, ApiError> {
    let mut found = Vec::new();
    let mut has_to_wait = false;
    for id in ids {
        let Some((video, choice)) = downloader.permitted(app, *id).await? else { continue };
        if waits_for_ladder(&video, &choice) {
            order_ladder(app, &video, headers);
            has_to_wait = true;
        }
        found.push(*id);
    }
    if has_to_wait { Err(being_encoded()) } else { Ok(found) }
}

pub(crate) fn answer(body: Body, name: &str, plain: impl Display + Copy) -> Result<Response, ApiError> {
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("application/zip")),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
        (header::CONTENT_DISPOSITION, attachment(&format!("{name}.zip"), plain)?),
    ];
    Ok((headers, body).into_response())
}
