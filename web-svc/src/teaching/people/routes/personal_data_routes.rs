//! Exports the data of a person, and removes a person with their data.

use axum::{
    Extension,
    body::Body,
    extract::State,
    response::{IntoResponse, Response},
};
use http::StatusCode;
use triton_accounts::{Identity, NotedChange, Unaudited};
use triton_api::{
    ProblemType, UserId,
    rest::{
        account,
        activity::ActivityKind,
        people::{Removal, route},
        schema::Binary,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};

use crate::{
    base::http::{attachment::plain_name, fair_permits::FairPermits},
    library::{
        Library,
        access::{Administrator, Downloader},
        playback::routes::{zip_routes::answer, zip_stream::zip_with_documents},
    },
    teaching::{
        Teaching,
        people::{
            export::{documents, identity_of},
            removal,
        },
    },
};

/// An export searches all videos, so only a few may be collected at once.
static EXPORTS: FairPermits = FairPermits::new(4);

/// Export the data of a person.
///
/// The ZIP file has JSON files with the data that is stored about the person, and those of their own and handed-in
/// videos that you may download. It has no secrets, no addresses of links, and no data of other people. It has the watch
/// history only if you ask for your own data.
#[utoipa::path(
    get, path = route::EXPORT, tag = "accounts", operation_id = "exportUser",
    params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 200, description = "The ZIP file.", content_type = "application/zip", body = Binary),
        (status = 403, description = "Only the person and administrators can do this. For your own data, an API token needs all scopes."),
        (status = 404, description = "The person does not exist."),
        (status = 503, description = "Too many exports are being collected."),
    )
)]
pub(super) async fn export(
    State(app): State<Teaching>,
    caller: Identity,
    Path(id): Path<UserId>,
) -> Result<Response, ApiError> {
    let is_own = caller.user_id() == Some(id);
    if is_own {
        caller.require_full_access()?;
    } else {
        caller.require_admin()?;
    }
    let user = app.accounts.user(id).await?.ok_or_else(|| ApiError::not_found(format!("There is no person {id}.")))?;
    let Some(_permit) = EXPORTS.try_acquire(caller.user_id()) else {
        return Err(ApiError::new(ProblemType::Unavailable, "Too many exports run right now. Try again in a while."));
    };
    let name = plain_name(&format!("data of {}", user.name));
    let documents = documents(&app, user.clone(), is_own).await?;
    let downloader = Downloader::of_export(caller.clone(), identity_of(user));
    let mut videos = Vec::new();
    for video in app.store.videos_made_by(id).await? {
        if downloader.permitted(&app, video).await?.is_some() {
            videos.push(video);
        }
    }
    if !is_own {
        let noted = NotedChange::of_access("data-exported");
        let noted = NotedChange { kind: ActivityKind::PersonChanged, person: Some(id), ..noted };
        app.accounts.note(&caller, vec![noted]).await;
    }
    answer(Body::from_stream(zip_with_documents(Library::clone(&app), downloader, documents, videos)), &name, id)
}

/// Remove a person, with more of their data.
///
/// This deletes the person like `DELETE /api/v1/users/{id}`, after the steps that you choose. An unfinished handover comes
/// first. Then the account is disabled, and from there on the service finishes the removal even after a crash.
#[utoipa::path(
    post, path = route::REMOVAL, tag = "accounts", operation_id = "removeUser",
    params(("id" = UserId, Path, description = "The id of the person.")), request_body = Removal,
    responses(
        (status = 204, description = "The person is deleted."),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "The person does not exist."),
        (status = 409, description = "This is the only administrator, or `trash_videos` is set although a handover has stopped. Nothing has changed."),
    )
)]
pub(super) async fn remove(
    State(app): State<Teaching>,
    caller: Identity,
    Path(id): Path<UserId>,
    steps: Result<Json<Removal>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    caller.require_admin()?;
    Box::pin(removal::remove(&app, &caller, id, steps?.0)).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Delete a person.
///
/// Their sessions, API tokens and share links end, and their watch history is deleted. Their videos stay and belong to the
/// administrators. Their comments are deleted, and the replies of others stay.
#[utoipa::path(
    delete, path = account::route::USER, tag = "accounts", operation_id = "deleteUser",
    params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 204, description = "The person is deleted."),
        (status = 404, description = "The person does not exist."),
        (status = 409, description = "This is the only administrator."),
    )
)]
pub(super) async fn delete(
    State(app): State<Teaching>,
    Administrator(caller): Administrator,
    Path(id): Path<UserId>,
) -> Result<impl IntoResponse, ApiError> {
    removal::remove(&app, &caller, id, Removal::default()).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}
