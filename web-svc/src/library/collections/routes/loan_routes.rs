//! Changes and ends loans, and copies collections. `entry_routes` lends videos.

use axum::{extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode, header::LOCATION};
use serde::Deserialize;
use triton_api::{
    CollectionId, VideoId,
    rest::{
        collection,
        loan::{CopiedCollection, LoanPatch, NewCopy, route},
        video::Video,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};

use super::{
    collection_routes::{details, require_creating},
    entry_routes::ShortcutPath,
};
use crate::library::{
    Library,
    access::{Authorized, AuthorizedCollection, Manage, Watch, loan_view::handle_of, view_through},
    collections::{self, loans},
    videos::routes::video_list::language,
};

#[derive(Debug, Deserialize)]
pub(super) struct LoanPath {
    collection_id: CollectionId,
}

/// Give a lent video a later start in this collection, or allow its download.
///
/// The editors can watch it before its start. People who lose access have to stop watching within a few seconds.
#[utoipa::path(
    patch, path = collection::route::SHORTCUT, tag = "collections", operation_id = "editLoan", request_body = LoanPatch,
    params(("id" = CollectionId, Path, description = "The id of the collection."), ("video_id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The video, with its `loan`.", body = Video),
        (status = 404, description = "The collection or the video does not exist."),
        (status = 409, description = "The video is not lent to the collection."),
    )
)]
pub(super) async fn edit(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    Path(ShortcutPath { video_id }): Path<ShortcutPath>,
    Json(patch): Json<LoanPatch>,
) -> Result<Json<Video>, ApiError> {
    let video = Authorized::<Watch>::of(&app, &caller, video_id).await?.video.value;
    video.loan_to(collection.id).ok_or_else(loans::not_lent)?;
    if patch.allow_download.is_some() {
        Authorized::<Manage>::of(&app, &caller, video_id).await?;
    }
    if let Some(from) = patch.available_from {
        loans::schedule(&app, &caller, video_id, collection.id, from).await?;
    }
    if let Some(is_allowed) = patch.allow_download {
        loans::allow_download(&app, &caller, video_id, collection.id, is_allowed).await?;
    }
    let Authorized { video, collections, .. } = Authorized::<Watch>::of(&app, &caller, video_id).await?;
    view_through(&app, &caller, &video.value, &collections, Some(collection.id)).await.map(Json)
}

/// End a loan of a video that you manage.
///
/// The video leaves that collection. People who are watching it there have to stop within a few seconds.
#[utoipa::path(
    delete, path = route::LOAN, tag = "videos", operation_id = "endLoan",
    params(("id" = VideoId, Path, description = "The id of the video."), ("collection_id" = CollectionId, Path, description = "The `collection` of one of the video's `loans`. It is a substitute if others manage an unlisted collection.")),
    responses(
        (status = 204, description = "The video is not lent to the collection."),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn end(
    State(app): State<Library>,
    Authorized { permit, video, caller, .. }: Authorized<Manage>,
    Path(LoanPath { collection_id }): Path<LoanPath>,
) -> Result<StatusCode, ApiError> {
    let hidden = video.value.loans.iter().map(|loan| loan.collection).find(|id| handle_of(*id) == collection_id);
    loans::end(&app, &caller, permit.id(), hidden.unwrap_or(collection_id)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Use a collection again.
///
/// This makes a private collection with the same description. The videos that you manage are lent to it, in the same order.
/// It gets no audience, editors, links, dates, hand-ins or attendance, and takes no space.
#[utoipa::path(
    post, path = route::COPY, tag = "collections", operation_id = "copyCollection", request_body = NewCopy,
    params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 201, description = "The new collection.", body = CopiedCollection,
         headers(("location" = String, description = "The path of the collection."))),
        (status = 403, description = "You may not create collections."),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "A service is too old for loans."),
    )
)]
pub(super) async fn copy(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Watch>,
    headers: HeaderMap,
    new: Result<Json<NewCopy>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    require_creating(&caller, app.now())?;
    let language = language(&headers);
    let (copy, not_lent) =
        Box::pin(collections::copy::copy(&app, &caller, &collection, new?.0, language.clone())).await?;
    let location = collection::route::COLLECTION.replace("{id}", &copy.id.to_string());
    let collection = details(&app, &caller, &copy, language).await?.0;
    Ok((StatusCode::CREATED, [(LOCATION, location)], Json(CopiedCollection { collection, not_lent })))
}
