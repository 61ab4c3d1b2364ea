//! The settings of the site, and its logo.

use axum::{
    Extension,
    extract::{FromRequest, Request, State},
    response::Response,
};
use http::{HeaderMap, Uri};
use triton_accounts::{AuditDetail, Identity};
use triton_api::{
    ProblemType,
    rest::{
        schema::Binary,
        site::{LOGO_BYTES_MAX, Site, SitePatch, route},
    },
};
use triton_http::{
    ApiError,
    request::{extract::Json, unread_body},
};

use crate::{
    base::http::fair_permits::FairPermits,
    library::{
        Library,
        site::{self, Changed, logo},
        videos::routes::posters::read_body,
    },
};

/// Limits concurrent uploads of logos, because each of them keeps a picture in memory.
static REQUESTS: FairPermits = FairPermits::new(8);

/// The new settings, and the names of the changed ones for the audit log.
type Saved = (Option<Extension<AuditDetail>>, Json<Site>);

/// Get the settings of the site.
#[utoipa::path(
    get, path = route::SITE, tag = "site", operation_id = "showSite",
    responses((status = 200, description = "The settings.", body = Site))
)]
pub(super) async fn show(State(app): State<Library>) -> Result<Json<Site>, ApiError> {
    Ok(Json(site::read(&app.store).await?))
}

/// Change the settings of the site.
#[utoipa::path(
    patch, path = route::SITE, tag = "site", operation_id = "editSite", request_body = SitePatch,
    responses(
        (status = 200, description = "The new settings.", body = Site),
        (status = 403, description = "Only administrators can change the settings."),
        (status = 409, description = "A service is too old for one of the settings."),
        (status = 422, description = "A value is invalid. Nothing was changed."),
    )
)]
pub(super) async fn edit(State(app): State<Library>, caller: Identity, request: Request) -> Result<Saved, ApiError> {
    let request = from_admin(&caller, request).await?;
    let Json(patch) = <Json<SitePatch> as FromRequest<()>>::from_request(request, &()).await?;
    site::edit(&app, &patch).await.map(saved)
}

/// Get the logo of the site.
///
/// Browsers may keep the picture for ever if you request it at the `url` that the settings name.
#[utoipa::path(
    get, path = route::LOGO, tag = "site", operation_id = "showLogo",
    responses(
        (status = 200, description = "The logo.", body = Binary, content_type = "image/png"),
        (status = 404, description = "The site has no logo of its own."),
    )
)]
pub(super) async fn show_logo(State(app): State<Library>, uri: Uri, request: HeaderMap) -> Result<Response, ApiError> {
    let logo = logo::read(&app.store).await?.ok_or_else(|| ApiError::not_found("The site has no logo of its own."))?;
    logo::answer(&logo.png, "image/png", &uri, &request)
}

/// Replace the logo of the site.
///
/// Send a PNG, JPEG or WebP picture of at most 2 MiB. The service stores a small PNG with the same proportions and the
/// same transparency.
#[utoipa::path(
    put, path = route::LOGO, tag = "site", operation_id = "putLogo",
    request_body(content((Binary = "image/png"), (Binary = "image/jpeg"), (Binary = "image/webp"))),
    responses(
        (status = 200, description = "The settings with the new logo.", body = Site),
        (status = 403, description = "Only administrators can change the logo."),
        (status = 413, description = "The picture is too large."),
        (status = 415, description = "The picture is an SVG file."),
        (status = 422, description = "The file is not a PNG, JPEG or WebP picture."),
    )
)]
pub(super) async fn put_logo(
    State(app): State<Library>,
    caller: Identity,
    request: Request,
) -> Result<Saved, ApiError> {
    let request = from_admin(&caller, request).await?;
    let Some(_permit) = REQUESTS.try_acquire(caller.user_id()) else {
        unread_body::drain_request(request).await;
        return Err(ApiError::new(ProblemType::Unavailable, "Too many logos arrive right now. Try again in a while."));
    };
    let picture = read_body(request, "picture", LOGO_BYTES_MAX).await?;
    logo::replace(&app, &picture).await.map(saved)
}

/// Use the built-in logo again.
#[utoipa::path(
    delete, path = route::LOGO, tag = "site", operation_id = "deleteLogo",
    responses(
        (status = 200, description = "The settings without a logo.", body = Site),
        (status = 403, description = "Only administrators can change the logo."),
    )
)]
pub(super) async fn delete_logo(State(app): State<Library>, caller: Identity) -> Result<Saved, ApiError> {
    caller.require_admin()?;
    logo::remove(&app).await.map(saved)
}

/// Refuses everybody but administrators, before the body is parsed.
async fn from_admin(caller: &Identity, request: Request) -> Result<Request, ApiError> {
    if let Err(refusal) = caller.require_admin() {
        unread_body::drain_request(request).await;
        return Err(refusal);
    }
    Ok(request)
}

fn saved(Changed { site, settings }: Changed) -> Saved {
    let detail = (!settings.is_empty()).then(|| Extension(AuditDetail::new(&settings.join(" "))));
    (detail, Json(site))
}
