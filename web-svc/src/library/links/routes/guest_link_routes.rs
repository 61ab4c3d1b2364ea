//! The API for the guest links of collections.

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode, header::LOCATION};
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    CollectionId, LinkId, Page,
    rest::{
        collection::{GuestRequest, SharedCollection, route},
        share::{NewShareLink, ShareLink},
    },
};
use triton_http::{
    ApiError, ClientAddress,
    request::extract::{Json, Path},
};
use triton_metadata::store::EntryListing;

use super::share_links::{LinkPath, view};
use crate::library::{
    Library,
    access::{AuthorizedCollection, Manage},
    channels::public_name,
    collections::{
        collection_view::Visit,
        entries,
        routes::entry_routes::{LIMIT_DEFAULT, page},
    },
    links::{Links, check_password, open_collection},
    videos::routes::video_list::language,
};

/// The folder of the page that opens a guest link.
const PAGE: &str = "cs";

/// List the guest links of a collection.
///
/// Ended and expired links are not included.
#[utoipa::path(
    get, path = route::LINKS, tag = "collections", operation_id = "listCollectionLinks", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 200, description = "The links, oldest first.", body = Page<ShareLink>),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn list(
    State(app): State<Library>,
    AuthorizedCollection { collection, .. }: AuthorizedCollection<Manage>,
    headers: HeaderMap,
) -> Json<Page<ShareLink>> {
    let live = collection.links.iter().filter(|link| link.is_live(app.now()));
    Json(Page { items: live.map(|link| view(&app, &headers, PAGE, link)).collect(), next_cursor: None })
}

/// Create a guest link for a collection.
///
/// Everybody who has the link can watch the videos whose home it is and the lent ones, without an account. This includes
/// later ones. You must manage all lent videos.
#[utoipa::path(
    post, path = route::LINKS, tag = "collections", operation_id = "createCollectionLink", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    request_body = NewShareLink,
    responses(
        (status = 201, description = "The new link.", body = ShareLink,
         headers(("location" = String, description = "The path of the link."))),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "The collection has too many links. Or the link has a password, and everybody can watch without it."),
        (status = 422, description = "The name or the end is not allowed."),
    )
)]
pub(super) async fn create(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    headers: HeaderMap,
    Json(new): Json<NewShareLink>,
) -> Result<impl IntoResponse, ApiError> {
    let link = Links::Collection(collection.id).create(&app, &caller, new).await?;
    let location = route::LINK.replace("{id}", &collection.id.to_string()).replace("{link_id}", &link.id.to_string());
    Ok((StatusCode::CREATED, [(LOCATION, location)], Json(view(&app, &headers, PAGE, &link))))
}

/// End a guest link of a collection.
///
/// People who are watching with it have to stop within a few seconds.
#[utoipa::path(
    delete, path = route::LINK, tag = "collections", operation_id = "deleteCollectionLink", params(("id" = CollectionId, Path, description = "The id of the collection."), ("link_id" = LinkId, Path, description = "The id of the link.")),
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
    Links::Collection(collection.id).set_ended(&app, &caller, link_id, true).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Make an ended guest link of a collection work again.
#[utoipa::path(
    post, path = route::RESTORE_LINK, tag = "collections", operation_id = "restoreCollectionLink", params(("id" = CollectionId, Path, description = "The id of the collection."), ("link_id" = LinkId, Path, description = "The id of the link.")),
    responses(
        (status = 200, description = "The link works again.", body = ShareLink),
        (status = 404, description = "The collection or the link does not exist."),
    )
)]
pub(super) async fn restore(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    Path(LinkPath { link_id }): Path<LinkPath>,
    headers: HeaderMap,
) -> Result<Json<ShareLink>, ApiError> {
    let link = Links::Collection(collection.id).set_ended(&app, &caller, link_id, false).await?;
    Ok(Json(view(&app, &headers, PAGE, &link)))
}

/// Open a guest link of a collection.
///
/// The videos have addresses that play without an account. They work until the link ends, but at most for a day. The link
/// grants nothing for shortcuts: they appear only if the visitor finds their videos anyway.
#[utoipa::path(
    post, path = route::OPEN_LINK, tag = "collections", operation_id = "openCollectionLink",
    params(("token" = String, Path, description = "The last part of the link's address.")),
    request_body = Option<GuestRequest>,
    responses(
        (status = 200, description = "The collection, and a page of its videos.", body = SharedCollection),
        (status = 401, description = "The link needs a password, or it was wrong."),
        (status = 404, description = "The link does not exist or has ended."),
        (status = 429, description = "There were too many wrong passwords."),
    )
)]
pub(super) async fn open(
    State(app): State<Library>,
    caller: Identity,
    client: ClientAddress,
    Path(token): Path<String>,
    headers: HeaderMap,
    body: Option<Json<GuestRequest>>,
) -> Result<(Extension<Unaudited>, Json<SharedCollection>), ApiError> {
    let GuestRequest { password, cursor } = body.map_or_default(|Json(body)| body);
    let (collection, link) = open_collection(&app, &token, |collection, _| &collection.links).await?;
    check_password(&app, client, &link, password.as_deref()).await?;
    let filter = EntryListing { language: language(&headers), link: Some(link.id), ..EntryListing::default() };
    let videos = entries::listed(&app, &caller, &collection, filter).await?;
    let (shown, next_cursor) = page(&videos, cursor.as_deref(), LIMIT_DEFAULT)?;
    let visit = Visit { app: &app, caller: &caller, collection: &collection, link: Some(&link) };
    let shared = SharedCollection {
        collection: visit.details(&videos).await?,
        items: visit.videos(shown).await?,
        next_cursor,
        shared_by: public_name(&app, link.created_by, collection.channel_owner()).await?,
        link_expires_at: link.expires_at,
    };
    Ok((Extension(Unaudited), Json(shared)))
}
