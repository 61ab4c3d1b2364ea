//! Tells the sender of a hand-in what they may upload.

use axum::extract::State;
use jiff::Timestamp;
use triton_accounts::{Identity, finds};
use triton_api::rest::hand_in::{OpenHandInLink, route};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};

use crate::{
    ingest::{Ingest, uploads::bytes_left_for_hand_in},
    library::links::{assignments, hand_ins},
};

/// Open a hand-in link.
///
/// To hand in a file, send a resumable upload whose requests have the token in the header `Hand-In-Token`.
#[utoipa::path(
    get, path = route::OPEN_LINK, tag = "collections", operation_id = "openHandInLink",
    params(("token" = String, Path, description = "The last part of the link's address.")),
    responses(
        (status = 200, description = "The link.", body = OpenHandInLink),
        (status = 404, description = "The link does not exist or has ended."),
    )
)]
pub(super) async fn open(
    State(app): State<Ingest>,
    caller: Identity,
    Path(token): Path<String>,
) -> Result<Json<OpenHandInLink>, ApiError> {
    let open = hand_ins::open(&app, &token).await?;
    let own_hand_ins = hand_ins::sent_by(&app, &caller, &open.collection, Some(open.link.id)).await?;
    let owner = match open.collection.access.owner {
        Some(owner) if caller.user_id().is_some() => app.accounts.user(owner).await?.map(|owner| owner.display_name),
        owner => crate::library::channels::public_name(&app, owner, open.collection.channel_owner()).await?,
    };
    let (bytes_left, expires_at) =
        (bytes_left_for_hand_in(&app, &open).await?, open.link.expires_at.unwrap_or(Timestamp::MAX));
    let allow_download = Some(!open.link.downloads_off);
    Ok(Json(OpenHandInLink {
        collection: finds(&caller, &open.collection, app.now()).then_some(open.collection.id),
        title: open.collection.title,
        name: open.link.name,
        owner,
        expires_at,
        bytes_left,
        allow_download,
        own_hand_ins,
        instructions: assignments::instructions(&app, open.link.id).await?,
    }))
}
