//! Gives handlers the collection of a request, if the caller has the permission.

use std::marker::PhantomData;

use axum::extract::FromRequestParts;
use http::request::Parts;
use jiff::Timestamp;
use triton_accounts::{Action, Identity, may_collection};
use triton_api::CollectionId;
use triton_http::ApiError;
use triton_metadata::store::{StoreError, Stored};
use triton_records::{CollectionRecord, RecordKey};

use super::{Permission, path_id, wait_for_record};
use crate::library::Library;

/// A collection for which the caller has the permission. To everyone who may not watch it, it does not exist.
pub(crate) struct AuthorizedCollection<P> {
    pub(crate) collection: CollectionRecord,
    pub(crate) caller: Identity,
    permission: PhantomData<P>,
}

impl<P: Permission> AuthorizedCollection<P> {
    pub(crate) async fn of(app: &Library, caller: Identity, id: CollectionId) -> Result<Self, ApiError> {
        let collection = match caller.viewer_id().filter(|person| CollectionId::saved_by(*person) == id) {
            Some(person) if P::ACTION == Action::Watch => CollectionRecord::saved_by(person, app.now()),
            Some(_) => return Err(caller.refusal("Your saved videos are only for you. Create a collection instead.")),
            None => find_collection(app, id).await?.ok_or_else(|| no_collection(id))?.value,
        };
        require_on_collection(&caller, P::ACTION, &collection, app.now())?;
        Ok(Self { collection, caller, permission: PhantomData })
    }
}

impl<P: Permission, S: AsRef<Library> + Sync> FromRequestParts<S> for AuthorizedCollection<P> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let app = state.as_ref();
        let caller = Identity::from_request_parts(parts, app).await?;
        Self::of(app, caller, path_id(parts).await?).await
    }
}

/// Checks that the caller may do this with the collection.
pub(crate) fn require_on_collection(
    caller: &Identity,
    action: Action,
    collection: &CollectionRecord,
    now: Timestamp,
) -> Result<(), ApiError> {
    if may_collection(caller, action, collection, now) {
        return Ok(());
    }
    if !may_collection(caller, Action::Watch, collection, now) {
        return Err(no_collection(collection.id));
    }
    Err(caller.refusal(match action {
        Action::Own => "Only the owner of the collection and administrators may do this.",
        Action::Watch | Action::Manage => {
            "Only the owner of the collection, its editors and administrators may do this."
        }
    }))
}

/// Finds a collection, also if another web service has just created it.
pub(crate) async fn find_collection(
    app: &Library,
    id: CollectionId,
) -> Result<Option<Stored<CollectionRecord>>, StoreError> {
    if id.is_new() && !app.membership.is_alone() {
        wait_for_record(app, RecordKey::collection(id).into()).await?;
    }
    app.store.collection(id).await
}

/// The error for a collection that does not exist, or that the caller may not watch.
pub(crate) fn no_collection(id: CollectionId) -> ApiError {
    ApiError::not_found(format!("There is no collection {id}."))
}
