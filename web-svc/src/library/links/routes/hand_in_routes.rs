//! The API for hand-in links. The files arrive as resumable uploads.

use axum::{extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode, header::LOCATION};
use jiff::Timestamp;
use triton_api::{
    CollectionId, LinkId, Page,
    rest::hand_in::{HandInLink, HandInLinkPatch, HandInLinkQuery, MissingHandIns, MissingQuery, NewHandInLink, route},
};
use triton_http::{
    ApiError,
    public_url::page_address,
    request::extract::{Json, Path, Query},
};
use triton_metadata::store::HandInTotals;
use triton_records::LinkRecord;

use super::share_links::LinkPath;
use crate::library::{
    Library,
    access::{AuthorizedCollection, Manage},
    links::{assignments, hand_ins},
};

async fn view(app: &Library, headers: &HeaderMap, link: &LinkRecord) -> Result<HandInLink, ApiError> {
    let summary = summary(app, headers, link, app.store.hand_in_totals_of(link.id).await?);
    Ok(HandInLink { instructions: assignments::instructions(app, link.id).await?, ..summary })
}

fn summary(app: &Library, headers: &HeaderMap, link: &LinkRecord, totals: HandInTotals) -> HandInLink {
    HandInLink {
        id: link.id,
        name: link.name.clone(),
        url: page_address(app.public_url.as_deref(), headers, &hand_ins::page_path(link)),
        expires_at: link.expires_at.unwrap_or(Timestamp::MAX),
        quota_bytes: link.quota_bytes.unwrap_or_default(),
        used_bytes: totals.used_bytes,
        allow_download: Some(!link.downloads_off),
        listed: link.is_listed,
        created_at: link.created_at,
        video_count: Some(totals.video_count),
        instructions: None,
    }
}

/// List the hand-in links of a collection.
///
/// Ended links are not included, and expired ones only on request.
#[utoipa::path(
    get, path = route::LINKS, tag = "collections", operation_id = "listHandInLinks", params(("id" = CollectionId, Path, description = "The id of the collection."), HandInLinkQuery),
    responses(
        (status = 200, description = "The links, oldest first.", body = Page<HandInLink>),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn list(
    State(app): State<Library>,
    AuthorizedCollection { collection, .. }: AuthorizedCollection<Manage>,
    Query(query): Query<HandInLinkQuery>,
    headers: HeaderMap,
) -> Result<Json<Page<HandInLink>>, ApiError> {
    let links: Vec<_> = collection.assignments().filter(|link| query.expired || link.is_live(app.now())).collect();
    let ids: Vec<LinkId> = links.iter().map(|link| link.id).collect();
    let totals = app.store.hand_in_totals(&ids).await?;
    let item = |link: &LinkRecord| summary(&app, &headers, link, totals.get(&link.id).copied().unwrap_or_default());
    Ok(Json(Page { items: links.into_iter().map(item).collect(), next_cursor: None }))
}

/// Show a hand-in link with its instructions.
#[utoipa::path(
    get, path = route::LINK, tag = "collections", operation_id = "showHandInLink", params(("id" = CollectionId, Path, description = "The id of the collection."), ("link_id" = LinkId, Path, description = "The id of the link.")),
    responses(
        (status = 200, description = "The link. It may have expired.", body = HandInLink),
        (status = 404, description = "The collection or the link does not exist, or somebody has ended the link."),
    )
)]
pub(super) async fn show(
    State(app): State<Library>,
    AuthorizedCollection { collection, .. }: AuthorizedCollection<Manage>,
    Path(LinkPath { link_id }): Path<LinkPath>,
    headers: HeaderMap,
) -> Result<Json<HandInLink>, ApiError> {
    let link = collection.assignment(link_id).ok_or_else(assignments::no_assignment)?;
    view(&app, &headers, link).await.map(Json)
}

/// Create a hand-in link.
///
/// Everybody who has the link can upload into the collection, and nothing else. The videos belong to the collection's owner.
/// Only the owner, the editors and a sender who was signed in see them until one of them sets `released`.
#[utoipa::path(
    post, path = route::LINKS, tag = "collections", operation_id = "createHandInLink", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    request_body = NewHandInLink,
    responses(
        (status = 201, description = "The new link.", body = HandInLink,
         headers(("location" = String, description = "The path of the link."))),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "The collection has too many hand-in links, or a service is too old for them."),
        (status = 422, description = "The name, the instructions, the end or the quota is not allowed."),
    )
)]
pub(super) async fn create(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    headers: HeaderMap,
    Json(new): Json<NewHandInLink>,
) -> Result<impl IntoResponse, ApiError> {
    let link = assignments::create(&app, &caller, collection.id, new).await?;
    let location = route::LINK.replace("{id}", &collection.id.to_string()).replace("{link_id}", &link.id.to_string());
    Ok((StatusCode::CREATED, [(LOCATION, location)], Json(view(&app, &headers, &link).await?)))
}

/// Change a hand-in link.
///
/// It keeps its address and its videos. A later `expires_at` gives people more time, also after the link has expired.
#[utoipa::path(
    patch, path = route::LINK, tag = "collections", operation_id = "editHandInLink", params(("id" = CollectionId, Path, description = "The id of the collection."), ("link_id" = LinkId, Path, description = "The id of the link.")),
    request_body = HandInLinkPatch,
    responses(
        (status = 200, description = "The changed link.", body = HandInLink),
        (status = 404, description = "The collection or the link does not exist, or somebody has ended the link."),
        (status = 409, description = "The link would work again, but the collection is archived or has ended. Or a service is too old for instructions."),
        (status = 422, description = "The name, the instructions, the end or the quota is not allowed."),
    )
)]
pub(super) async fn edit(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    Path(LinkPath { link_id }): Path<LinkPath>,
    headers: HeaderMap,
    Json(patch): Json<HandInLinkPatch>,
) -> Result<Json<HandInLink>, ApiError> {
    let link = assignments::edit(&app, &caller, collection.id, link_id, patch).await?;
    view(&app, &headers, &link).await.map(Json)
}

/// End a hand-in link.
///
/// The videos that have arrived stay.
#[utoipa::path(
    delete, path = route::LINK, tag = "collections", operation_id = "deleteHandInLink", params(("id" = CollectionId, Path, description = "The id of the collection."), ("link_id" = LinkId, Path, description = "The id of the link.")),
    responses(
        (status = 204, description = "The link has ended."),
        (status = 404, description = "The collection or the link does not exist."),
    )
)]
pub(super) async fn delete(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    Path(LinkPath { link_id }): Path<LinkPath>,
) -> Result<StatusCode, ApiError> {
    assignments::end(&app, &caller, collection.id, link_id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// List the people who have not handed in.
///
/// The list covers the people and groups with whom the collection is shared, without its editors. For administrators, an
/// internal collection covers all accounts. It also works after the link has expired.
#[utoipa::path(
    get, path = route::MISSING, tag = "collections", operation_id = "listMissingHandIns", params(("id" = CollectionId, Path, description = "The id of the collection."), ("link_id" = LinkId, Path, description = "The id of the link."), MissingQuery),
    responses(
        (status = 200, description = "The people.", body = MissingHandIns),
        (status = 404, description = "The collection or the link does not exist."),
        (status = 422, description = "The collection is not shared with the group."),
    )
)]
pub(super) async fn missing(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    Path(LinkPath { link_id }): Path<LinkPath>,
    Query(MissingQuery { group }): Query<MissingQuery>,
) -> Result<Json<MissingHandIns>, ApiError> {
    hand_ins::missing(&app, &caller, &collection, link_id, group).await.map(Json)
}
