//! Creates, shows and pins collections. `crate::teaching::statistics` lists, edits and deletes them with their attendance.

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode, header::LOCATION};
use jiff::Timestamp;
use triton_accounts::{Action, Identity, Unaudited, may_collection};
use triton_api::{
    CollectionId, Language,
    rest::collection::{Collection, NewCollection, route},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};
use triton_metadata::store::{EntryListing, StoreError};
use triton_records::CollectionRecord;

use crate::library::{
    Library,
    access::{AuthorizedCollection, Viewer, Watch},
    collections::{self, collection_view::Visit, entries},
    videos::routes::video_list::language,
};

pub(crate) async fn pins(app: &Library, caller: &Identity) -> Result<Vec<CollectionId>, StoreError> {
    let Some(person) = caller.viewer_id() else { return Ok(Vec::new()) };
    Ok(entries::saved_by(app, person).await?.pinned)
}

/// Those of the collections that exist, and that the caller may watch.
pub(crate) async fn visible(
    app: &Library,
    caller: &Identity,
    ids: &[CollectionId],
) -> Result<Vec<CollectionRecord>, StoreError> {
    let mut collections = Vec::with_capacity(ids.len());
    for id in ids {
        let collection = app.store.collection(*id).await?.map(|collection| collection.value);
        collections
            .extend(collection.filter(|collection| may_collection(caller, Action::Watch, collection, app.now())));
    }
    Ok(collections)
}

pub(crate) async fn details(
    app: &Library,
    caller: &Identity,
    collection: &CollectionRecord,
    language: Option<Language>,
) -> Result<Json<Collection>, ApiError> {
    // An edit can take the right from its own caller.
    let videos = if may_collection(caller, Action::Watch, collection, app.now()) {
        entries::listed(app, caller, collection, EntryListing { language, ..EntryListing::default() }).await?
    } else {
        Vec::new()
    };
    Visit { app, caller, collection, link: None }.details(&videos).await.map(Json)
}

/// Create a collection.
#[utoipa::path(
    post, path = route::COLLECTIONS, tag = "collections", operation_id = "createCollection", request_body = NewCollection,
    responses(
        (status = 201, description = "The new collection.", body = Collection,
         headers(("location" = String, description = "The path of the collection."))),
        (status = 403, description = "Viewers cannot create collections, and neither can API tokens without the scope `manage`."),
        (status = 422, description = "A person does not exist, or an editor lacks the role `creator`."),
    )
)]
pub(super) async fn create(
    State(app): State<Library>,
    caller: Identity,
    new: Result<Json<NewCollection>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    require_creating(&caller, app.now())?;
    let collection = collections::create(&app, &caller, &new?.0.into()).await?;
    let location = route::COLLECTION.replace("{id}", &collection.id.to_string());
    Ok((StatusCode::CREATED, [(LOCATION, location)], details(&app, &caller, &collection, None).await?))
}

pub(super) fn require_creating(caller: &Identity, now: Timestamp) -> Result<(), ApiError> {
    if may_collection(caller, Action::Own, &CollectionRecord::new(CollectionId::generate(), caller.user_id(), now), now)
    {
        return Ok(());
    }
    Err(caller.refusal("You need the role creator to create collections. An API token needs the scope `manage`."))
}

/// Get a collection.
#[utoipa::path(
    get, path = route::COLLECTION, tag = "collections", operation_id = "showCollection", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 200, description = "The collection.", body = Collection),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn show(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Watch>,
    headers: HeaderMap,
) -> Result<Json<Collection>, ApiError> {
    details(&app, &caller, &collection, language(&headers)).await
}

/// Get the collection with your saved videos.
///
/// Use its id to list, add and remove shortcuts. Nobody else can see it.
#[utoipa::path(
    get, path = route::SAVED, tag = "collections", operation_id = "showSaved",
    responses(
        (status = 200, description = "The collection.", body = Collection),
        (status = 401, description = "Nobody is signed in."),
    )
)]
pub(super) async fn saved(
    State(app): State<Library>,
    caller: Identity,
    Viewer(person): Viewer,
) -> Result<Json<Collection>, ApiError> {
    details(&app, &caller, &CollectionRecord::saved_by(person, app.now()), None).await
}

/// Pin a collection.
#[utoipa::path(
    put, path = route::PIN, tag = "collections", operation_id = "pinCollection", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 204, description = "The collection is pinned."),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "You have pinned 50 collections."),
    )
)]
pub(super) async fn pin(
    State(app): State<Library>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Watch>,
    Viewer(person): Viewer,
) -> Result<impl IntoResponse, ApiError> {
    // People cannot unpin what they no longer see, so such pins make room here.
    let mut lost = pins(&app, &caller).await?;
    let kept = visible(&app, &caller, &lost).await?;
    lost.retain(|id| kept.iter().all(|kept| kept.id != *id));
    entries::set_pins(&app, person, |id| !lost.contains(&id), Some(collection.id)).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Unpin a collection.
#[utoipa::path(
    delete, path = route::PIN, tag = "collections", operation_id = "unpinCollection", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 204, description = "The collection is not pinned."),
        (status = 401, description = "Nobody is signed in."),
    )
)]
pub(super) async fn unpin(
    State(app): State<Library>,
    Viewer(person): Viewer,
    Path(unpinned): Path<CollectionId>,
) -> Result<impl IntoResponse, ApiError> {
    entries::set_pins(&app, person, |id| id != unpinned, None).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}
