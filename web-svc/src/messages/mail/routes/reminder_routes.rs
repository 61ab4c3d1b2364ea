//! Sends reminders to watch and to hand in.

use axum::extract::State;
use triton_api::{
    CollectionId, LinkId,
    rest::{
        hand_in,
        mail::{self, Reminded},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};

use crate::{
    library::{
        access::{AuthorizedCollection, Manage},
        links::routes::share_links::LinkPath,
    },
    messages::{Messages, mail::reminders},
    teaching::statistics::routes::attended_videos_of,
};

/// Remind the people who have not watched a collection.
///
/// Everybody in the audience who has not finished all its videos gets a notice. Those with an address also get a mail, unless
/// they have unsubscribed. A collection can send one reminder a day.
#[utoipa::path(
    post, path = mail::route::REMINDERS, tag = "collections", operation_id = "remind", params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 200, description = "The people are reminded.", body = Reminded),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "The collection records no attendance, has no video that its audience can watch, has ended or is archived."),
        (status = 429, description = "The last reminder is less than a day old."),
    )
)]
pub(super) async fn remind(
    State(app): State<Messages>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
) -> Result<Json<Reminded>, ApiError> {
    let videos = attended_videos_of(&app, &caller, &collection).await?;
    Ok(Json(Box::pin(reminders::remind(&app, &caller, &collection, &videos)).await?))
}

/// Remind the people who have not handed in.
///
/// They get a notice, and a mail unless they have unsubscribed. Each link can send one reminder a day.
#[utoipa::path(
    post, path = hand_in::route::REMINDERS, tag = "collections", operation_id = "remindToHandIn", params(("id" = CollectionId, Path, description = "The id of the collection."), ("link_id" = LinkId, Path, description = "The id of the link.")),
    responses(
        (status = 200, description = "The people are reminded.", body = Reminded),
        (status = 404, description = "The collection or the link does not exist, or somebody has ended the link."),
        (status = 409, description = "The link is closed or not listed, or a service is too old for such reminders."),
        (status = 429, description = "The last reminder is less than a day old."),
    )
)]
pub(super) async fn remind_to_hand_in(
    State(app): State<Messages>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    Path(LinkPath { link_id }): Path<LinkPath>,
) -> Result<Json<Reminded>, ApiError> {
    Box::pin(reminders::remind_to_hand_in(&app, &caller, &collection, link_id)).await.map(Json)
}
