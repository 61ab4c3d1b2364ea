//! Lists, creates, shows, edits, deletes and pins collections.

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode, header::LOCATION};
use jiff::{SignedDuration, Timestamp};
use triton_accounts::{Action, Identity, Unaudited, is_in_charge_of, list_viewer, may_collection};
use triton_api::{
    CollectionId, Language, Page,
    rest::{
        collection::{Collection, CollectionPatch, CollectionQuery, NewCollection, route},
        video::VideoSort,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};
use triton_metadata::store::{CollectionListing, EntryListing, StoreError};
use triton_records::CollectionRecord;

use crate::{
    app::App,
    base::http::list_items,
    library::{
        access::{AuthorizedCollection, Manage, Own, Viewer, Watch},
        collections::{self, collection_view::Visit, entries},
        links::hand_ins,
        videos::routes::video_list::{cursor, language, page_limit, position},
    },
    teaching::statistics::attendance::{self, own_progress},
};

/// The time for which a collection stays in the list of due ones after its date.
const OVERDUE_LISTED_FOR: SignedDuration = SignedDuration::from_hours(7 * 24);

/// List collections.
///
/// The list contains public collections. For people who are signed in, it also contains internal ones, and those that they
/// own or edit, or that are shared with them. It is sorted by title. Only its owner and editors find an archived collection.
#[utoipa::path(
    get, path = route::COLLECTIONS, tag = "collections", operation_id = "listCollections", params(CollectionQuery),
    responses((status = 200, description = "A page of collections.", body = Page<Collection>))
)]
pub(super) async fn list(
    State(app): State<App>,
    caller: Identity,
    Query(query): Query<CollectionQuery>,
    headers: HeaderMap,
) -> Result<Json<Page<Collection>>, ApiError> {
    let (limit, language) = (page_limit(query.limit)? as usize, language(&headers));
    let pinned = pins(&app, &caller).await?;
    let (ids, next_cursor) = if query.pinned {
        (pinned.clone(), None)
    } else {
        // Without accounts, all collections belong to the caller.
        let viewer = list_viewer(&caller, (query.all && !query.mine) || matches!(caller, Identity::Operator { .. }));
        let after = query.cursor.as_deref().map(|cursor| position(cursor, VideoSort::Title)).transpose()?;
        let (mine, search, language) = (query.mine, query.q.unwrap_or_default(), language.clone());
        let due_after = query.due.then(|| app.now() - OVERDUE_LISTED_FOR);
        // Ask for one more entry than needed, to find out if there is a next page.
        let found = app
            .store
            .collections(&CollectionListing {
                viewer,
                mine,
                due_after,
                with_listed_hand_in_link: query.hand_ins,
                archived: query.archived,
                search,
                language,
                after,
                limit: limit + 1,
            })
            .await?;
        let last = found.get(limit - 1).filter(|_| found.len() > limit);
        let ids = found.iter().take(limit).filter_map(|position| position.id.parse().ok()).collect();
        (ids, last.map(|last| cursor(last, VideoSort::Title)))
    };
    let mut listed = visible(&app, &caller, &ids).await?;
    listed.retain(|collection| !collection.is_archived || is_in_charge_of(&caller, collection, app.now()));
    let summaries = listed.iter().map(|one| Box::pin(summary(&app, &caller, one, &pinned, language.clone())));
    let mut items = list_items::build(summaries.collect()).await?;
    if query.completion {
        for (item, collection) in items.iter_mut().zip(&listed) {
            item.completion = own_progress::completion(&app, &caller, collection).await?;
        }
    }
    if query.hand_ins {
        for (item, collection) in items.iter_mut().zip(&listed) {
            item.listed_hand_in_links = hand_ins::listed(&app, &caller, collection).await?;
        }
        items.retain(|item| !item.listed_hand_in_links.is_empty());
    }
    Ok(Json(Page { items, next_cursor }))
}

async fn summary(
    app: &App,
    caller: &Identity,
    collection: &CollectionRecord,
    pinned: &[CollectionId],
    language: Option<Language>,
) -> Result<Collection, ApiError> {
    let videos = entries::listed(app, caller, collection, EntryListing { language, ..EntryListing::default() }).await?;
    Visit { app, caller, collection, link: None }.summary(&videos, pinned).await
}

async fn pins(app: &App, caller: &Identity) -> Result<Vec<CollectionId>, StoreError> {
    let Some(person) = caller.viewer_id() else { return Ok(Vec::new()) };
    Ok(entries::saved_by(app, person).await?.pinned)
}

/// Those of the collections that exist, and that the caller may watch.
async fn visible(app: &App, caller: &Identity, ids: &[CollectionId]) -> Result<Vec<CollectionRecord>, StoreError> {
    let mut collections = Vec::with_capacity(ids.len());
    for id in ids {
        let collection = app.store.collection(*id).await?.map(|collection| collection.value);
        collections
            .extend(collection.filter(|collection| may_collection(caller, Action::Watch, collection, app.now())));
    }
    Ok(collections)
}

pub(super) async fn details(
    app: &App,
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
    State(app): State<App>,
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
    State(app): State<App>,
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
    State(app): State<App>,
    caller: Identity,
    Viewer(person): Viewer,
) -> Result<Json<Collection>, ApiError> {
    details(&app, &caller, &CollectionRecord::saved_by(person, app.now()), None).await
}

/// Change a collection.
///
/// A new audience applies to all videos whose home it is, and to lent ones. People who lose access have to stop watching
/// within a few seconds. To add viewers or editors, you must manage all lent videos.
#[utoipa::path(
    patch, path = route::COLLECTION, tag = "collections", operation_id = "editCollection", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    request_body = CollectionPatch,
    responses(
        (status = 200, description = "The changed collection.", body = Collection),
        (status = 404, description = "The collection does not exist."),
        (status = 422, description = "A person does not exist, or an editor or the owner lacks the role `creator`."),
    )
)]
pub(super) async fn edit(
    State(app): State<App>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    headers: HeaderMap,
    Json(patch): Json<CollectionPatch>,
) -> Result<Json<Collection>, ApiError> {
    let collection = collections::edit(&app, &caller, collection.id, &patch).await?;
    if patch.takes_attendance == Some(false) {
        attendance::forget(&app, collection.id).await?;
    }
    details(&app, &caller, &collection, language(&headers)).await
}

/// Delete a collection.
///
/// Its links and the loans to it end. No video is deleted: each loses only this audience. This cannot be undone.
#[utoipa::path(
    delete, path = route::COLLECTION, tag = "collections", operation_id = "deleteCollection", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 204, description = "The collection is deleted."),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn delete(
    State(app): State<App>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Own>,
) -> Result<StatusCode, ApiError> {
    collections::delete(&app, &caller, collection.id).await?;
    attendance::forget(&app, collection.id).await?;
    Ok(StatusCode::NO_CONTENT)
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
    State(app): State<App>,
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
    State(app): State<App>,
    Viewer(person): Viewer,
    Path(unpinned): Path<CollectionId>,
) -> Result<impl IntoResponse, ApiError> {
    entries::set_pins(&app, person, |id| id != unpinned, None).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}
