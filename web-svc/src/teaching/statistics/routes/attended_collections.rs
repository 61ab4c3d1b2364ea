//! The routes of collections that also read or delete their attendance.

use axum::extract::State;
use http::{HeaderMap, StatusCode};
use jiff::SignedDuration;
use triton_accounts::{Identity, is_in_charge_of, list_viewer};
use triton_api::{
    CollectionId, Language, Page,
    rest::{
        collection::{Collection, CollectionPatch, CollectionQuery, route},
        video::VideoSort,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::store::{CollectionListing, EntryListing};
use triton_records::CollectionRecord;

use crate::{
    base::http::{etag::Precondition, list_items},
    library::{
        access::{AuthorizedCollection, Manage, Own},
        channels,
        collections::{
            self,
            collection_view::Visit,
            entries,
            routes::collection_routes::{details, pins, visible},
        },
        links::hand_ins,
        videos::routes::video_list::{cursor, language, page_limit, position},
    },
    teaching::{
        Teaching,
        statistics::attendance::{self, own_progress},
    },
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
    State(app): State<Teaching>,
    caller: Identity,
    Query(query): Query<CollectionQuery>,
    headers: HeaderMap,
) -> Result<Json<Page<Collection>>, ApiError> {
    let (limit, language) = (page_limit(query.limit)? as usize, language(&headers));
    let pinned = pins(&app, &caller).await?;
    let channel = match &query.channel {
        Some(handle) => match channels::with_handle(&app, handle).await? {
            Some(channel) => Some(channel.owner),
            None => return Ok(Json(Page { items: Vec::new(), next_cursor: None })),
        },
        None => None,
    };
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
                channel,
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
    app: &Teaching,
    caller: &Identity,
    collection: &CollectionRecord,
    pinned: &[CollectionId],
    language: Option<Language>,
) -> Result<Collection, ApiError> {
    let videos = entries::listed(app, caller, collection, EntryListing { language, ..EntryListing::default() }).await?;
    Visit { app, caller, collection, link: None }.summary(&videos, pinned).await
}

/// Change a collection.
///
/// A new audience applies to all videos whose home it is, and to lent ones. People who lose access have to stop watching
/// within a few seconds. To add viewers or editors, you must manage all lent videos.
#[utoipa::path(
    patch, path = route::COLLECTION, tag = "collections", operation_id = "editCollection", params(("id" = CollectionId, Path, description = "The id of the collection."), Precondition),
    request_body = CollectionPatch,
    responses(
        (status = 200, description = "The changed collection.", body = Collection),
        (status = 404, description = "The collection does not exist."),
        (status = 412, description = "The collection has a newer version."),
        (status = 422, description = "A person does not exist, or an editor or the owner lacks the role `creator`."),
    )
)]
pub(super) async fn edit(
    State(app): State<Teaching>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    precondition: Precondition,
    headers: HeaderMap,
    Json(patch): Json<CollectionPatch>,
) -> Result<Json<Collection>, ApiError> {
    let collection = collections::edit(&app, &caller, collection.id, &patch, &precondition).await?;
    if patch.takes_attendance == Some(false) {
        attendance::forget(&app, collection.id).await?;
    }
    details(&app, &caller, &collection, language(&headers)).await
}

/// Delete a collection.
///
/// Its links and the loans to it end. No video is deleted: each loses only this audience. This cannot be undone.
#[utoipa::path(
    delete, path = route::COLLECTION, tag = "collections", operation_id = "deleteCollection", params(("id" = CollectionId, Path, description = "The id of the collection."), Precondition),
    responses(
        (status = 204, description = "The collection is deleted."),
        (status = 404, description = "The collection does not exist."),
        (status = 412, description = "The collection has a newer version."),
    )
)]
pub(super) async fn delete(
    State(app): State<Teaching>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Own>,
    precondition: Precondition,
) -> Result<StatusCode, ApiError> {
    collections::delete(&app, &caller, collection.id, &precondition).await?;
    attendance::forget(&app, collection.id).await?;
    Ok(StatusCode::NO_CONTENT)
}
