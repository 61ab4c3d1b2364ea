//! Creates, changes and removes the channel of a person.

use axum::{
    Extension,
    extract::{FromRequestParts, Request, State},
    response::IntoResponse,
};
use http::{StatusCode, request::Parts};
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    ProblemType, UserId,
    rest::{
        channel::{Channel, ChannelDetails, PICTURE_BYTES_MAX, route},
        schema::Binary,
    },
};
use triton_http::{
    ApiError,
    request::{
        extract::{Json, Path},
        unread_body,
    },
};
use triton_records::ChannelRecord;

use crate::{
    base::http::fair_permits::FairPermits,
    library::{
        Library,
        channels::{self, no_channel, pictures},
        site,
        videos::routes::posters::read_body,
    },
};

/// Limits concurrent uploads of pictures, because each of them is kept in memory.
static REQUESTS: FairPermits = FairPermits::new(8);

/// The person in the path, if the caller is this person or an administrator.
pub(super) struct InCharge {
    owner: UserId,
    caller: Identity,
}

impl FromRequestParts<Library> for InCharge {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &Library) -> Result<Self, ApiError> {
        let caller = Identity::from_request_parts(parts, app).await?;
        let Path(owner) = Path::from_request_parts(parts, app).await?;
        if caller.user_id() != Some(owner) {
            caller.require_admin()?;
        }
        Ok(Self { owner, caller })
    }
}

impl InCharge {
    /// Checks that people choose their public name themselves.
    async fn require_publishing(&self, app: &Library) -> Result<(), ApiError> {
        if self.caller.user_id() != Some(self.owner) {
            return Err(self
                .caller
                .refusal("Only people with an account can have a channel, and only they can fill it in."));
        }
        self.caller.require_upload()?;
        self.caller.require_full_access()?;
        if site::read(&app.store).await?.allow_channels {
            return Ok(());
        }
        Err(self.caller.refusal("This site has turned channels off. An administrator can change that."))
    }

    fn require_removing(&self) -> Result<(), ApiError> {
        if self.caller.is_admin() { Ok(()) } else { self.caller.require_full_access() }
    }

    async fn view(&self, app: &Library, channel: &ChannelRecord) -> Result<Json<Channel>, ApiError> {
        Ok(Json(channels::view(app, &self.caller, channel, &[]).await?))
    }
}

/// Get the channel of a person.
///
/// The person and administrators also get it while it is hidden.
#[utoipa::path(
    get, path = route::OF_USER, tag = "channels", operation_id = "showOwnChannel", params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 200, description = "The channel.", body = Channel),
        (status = 403, description = "You are neither this person nor an administrator."),
        (status = 404, description = "The person has no channel."),
    )
)]
pub(super) async fn show(State(app): State<Library>, in_charge: InCharge) -> Result<Json<Channel>, ApiError> {
    let channel = app.store.channel(in_charge.owner).await?.ok_or_else(no_channel)?;
    in_charge.view(&app, &channel.value).await
}

/// Create or change your channel.
///
/// Everybody can see its name, picture and text. Your later videos and collections name it, and with `earlier_work` also
/// the present ones. Hand-ins, courses, and those that you got from somebody else do not. A former handle leads to the new one,
/// and nobody else can get it.
#[utoipa::path(
    put, path = route::OF_USER, tag = "channels", operation_id = "saveChannel", params(("id" = UserId, Path, description = "The id of the person.")),
    request_body = ChannelDetails,
    responses(
        (status = 200, description = "The channel.", body = Channel),
        (status = 403, description = "You are not this person, you may not upload videos, or channels are off. An API token needs all scopes."),
        (status = 409, description = "The handle is taken, you have had 10 handles, or an older version is still running."),
        (status = 422, description = "The handle, the name or the text is not allowed."),
    )
)]
pub(super) async fn save(
    State(app): State<Library>,
    in_charge: InCharge,
    details: Result<Json<ChannelDetails>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    in_charge.require_publishing(&app).await?;
    let channel = channels::save(&app, &in_charge.caller, in_charge.owner, &details?.0).await?;
    Ok((Extension(Unaudited), in_charge.view(&app, &channel).await?))
}

/// Remove a channel.
///
/// Its videos and collections stay, without a public name. Its handles stay reserved for the person.
#[utoipa::path(
    delete, path = route::OF_USER, tag = "channels", operation_id = "deleteChannel", params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 204, description = "The person has no channel."),
        (status = 403, description = "You are neither this person nor an administrator."),
    )
)]
pub(super) async fn remove(State(app): State<Library>, in_charge: InCharge) -> Result<impl IntoResponse, ApiError> {
    in_charge.require_removing()?;
    channels::remove(&app, &in_charge.caller, in_charge.owner).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Replace the picture of your channel.
///
/// Send a PNG, JPEG or WebP picture of at most 10 MiB. The service stores its middle as a small square, without metadata.
#[utoipa::path(
    put, path = route::PICTURE_OF_USER, tag = "channels", operation_id = "putChannelPicture", params(("id" = UserId, Path, description = "The id of the person.")),
    request_body(content((Binary = "image/png"), (Binary = "image/jpeg"), (Binary = "image/webp"))),
    responses(
        (status = 200, description = "The channel with the new picture.", body = Channel),
        (status = 403, description = "You are not this person, you may not upload videos, or channels are off."),
        (status = 404, description = "You have no channel."),
        (status = 413, description = "The picture is too large."),
        (status = 415, description = "The picture is an SVG file."),
        (status = 422, description = "The file is not a PNG, JPEG or WebP picture."),
    )
)]
pub(super) async fn put_picture(
    State(app): State<Library>,
    in_charge: InCharge,
    request: Request,
) -> Result<Json<Channel>, ApiError> {
    let busy = || ApiError::new(ProblemType::Unavailable, "Too many pictures arrive right now. Try again in a while.");
    let permitted = in_charge.require_publishing(&app).await;
    let _permit = match permitted.and_then(|()| REQUESTS.try_acquire(Some(in_charge.owner)).ok_or_else(busy)) {
        Ok(permit) => permit,
        Err(refusal) => {
            unread_body::drain_request(request).await;
            return Err(refusal);
        }
    };
    let picture = read_body(request, "picture", PICTURE_BYTES_MAX).await?;
    in_charge.view(&app, &pictures::replace(&app, in_charge.owner, &picture).await?).await
}

/// Remove the picture of a channel.
#[utoipa::path(
    delete, path = route::PICTURE_OF_USER, tag = "channels", operation_id = "deleteChannelPicture", params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 200, description = "The channel without a picture.", body = Channel),
        (status = 403, description = "You are neither this person nor an administrator."),
        (status = 404, description = "The person has no channel."),
    )
)]
pub(super) async fn delete_picture(State(app): State<Library>, in_charge: InCharge) -> Result<Json<Channel>, ApiError> {
    in_charge.require_removing()?;
    in_charge.view(&app, &pictures::set(&app, in_charge.owner, None).await?).await
}
