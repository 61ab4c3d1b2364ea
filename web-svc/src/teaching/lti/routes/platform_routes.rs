//! The routes with which administrators connect platforms.

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode, header};
use triton_accounts::{Unaudited, launches::PlatformRecord};
use triton_api::{
    Page, PlatformId,
    rest::lti::{LtiRefusal, LtiTool, NewPlatform, Platform, PlatformPatch, RegistrationLink, route},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};
use triton_metadata::journal::Change;

use super::origin;
use crate::{
    library::access::Administrator,
    teaching::{
        Teaching,
        lti::{platforms, refusals, registration, tool_key::ToolKey},
    },
};

/// Get the values that a platform needs.
#[utoipa::path(
    get, path = route::TOOL, tag = "lti", operation_id = "showTool",
    responses(
        (status = 200, description = "The addresses and the public key.", body = LtiTool),
        (status = 403, description = "Only administrators can do this."),
    )
)]
pub(super) async fn tool(
    State(app): State<Teaching>,
    _: Administrator,
    headers: HeaderMap,
) -> Result<Json<LtiTool>, ApiError> {
    let origin = origin(&app, &headers);
    let [login_url, launch_url, jwks_url] =
        [route::LOGIN, route::LAUNCH, route::JWKS].map(|path| format!("{origin}{path}"));
    Ok(Json(LtiTool { login_url, launch_url, jwks_url, public_key: ToolKey::of(&app).await?.public_pem()? }))
}

/// List the learning platforms.
#[utoipa::path(
    get, path = route::PLATFORMS, tag = "lti", operation_id = "listPlatforms",
    responses(
        (status = 200, description = "All platforms, the oldest first.", body = Page<Platform>),
        (status = 403, description = "Only administrators can do this."),
    )
)]
pub(super) async fn list(State(app): State<Teaching>, _: Administrator) -> Result<Json<Page<Platform>>, ApiError> {
    let items = app.accounts.platforms().await?.into_iter().map(PlatformRecord::view).collect();
    Ok(Json(Page { items, next_cursor: None }))
}

/// Connect a learning platform.
///
/// Its instructors become creators here, and can lend their videos to their courses.
#[utoipa::path(
    post, path = route::PLATFORMS, tag = "lti", operation_id = "connectPlatform", request_body = NewPlatform,
    responses(
        (status = 201, description = "The platform.", body = Platform,
         headers(("location" = String, description = "The path of the platform."))),
        (status = 403, description = "Only administrators can do this."),
        (status = 409, description = "It is connected already, there are 100 platforms, there is no administrator yet, or a service is too old."),
        (status = 422, description = "An address, an id or the name is not allowed."),
    )
)]
pub(super) async fn connect(
    State(app): State<Teaching>,
    Administrator(caller): Administrator,
    Json(new): Json<NewPlatform>,
) -> Result<impl IntoResponse, ApiError> {
    let platform = platforms::connect(&app, &caller, new, Change::new()).await?;
    let location = [(header::LOCATION, route::PLATFORM.replace("{id}", &platform.id.to_string()))];
    Ok((StatusCode::CREATED, location, Extension(Unaudited), Json(platform.view())))
}

/// Get a learning platform.
#[utoipa::path(
    get, path = route::PLATFORM, tag = "lti", operation_id = "showPlatform",
    params(("id" = PlatformId, Path, description = "The id of the platform.")),
    responses(
        (status = 200, description = "The platform.", body = Platform),
        (status = 404, description = "The platform does not exist."),
    )
)]
pub(super) async fn show(
    State(app): State<Teaching>,
    _: Administrator,
    Path(id): Path<PlatformId>,
) -> Result<Json<Platform>, ApiError> {
    Ok(Json(platforms::find(&app, id).await?.value.view()))
}

/// Change a learning platform.
#[utoipa::path(
    patch, path = route::PLATFORM, tag = "lti", operation_id = "editPlatform",
    params(("id" = PlatformId, Path, description = "The id of the platform.")), request_body = PlatformPatch,
    responses(
        (status = 200, description = "The changed platform.", body = Platform),
        (status = 404, description = "The platform does not exist."),
        (status = 422, description = "An address, an id or the name is not allowed."),
    )
)]
pub(super) async fn edit(
    State(app): State<Teaching>,
    Administrator(caller): Administrator,
    Path(id): Path<PlatformId>,
    Json(patch): Json<PlatformPatch>,
) -> Result<impl IntoResponse, ApiError> {
    Ok((Extension(Unaudited), Json(platforms::edit(&app, &caller, id, &patch).await?.view())))
}

/// Remove a learning platform.
///
/// Its launches end, and its people lose their courses, which ends the loans of instructors. Accounts, collections and videos stay.
/// A platform with the same issuer and client id finds them again.
#[utoipa::path(
    delete, path = route::PLATFORM, tag = "lti", operation_id = "removePlatform",
    params(("id" = PlatformId, Path, description = "The id of the platform.")),
    responses(
        (status = 204, description = "The platform is removed."),
        (status = 404, description = "The platform does not exist."),
    )
)]
pub(super) async fn remove(
    State(app): State<Teaching>,
    Administrator(caller): Administrator,
    Path(id): Path<PlatformId>,
) -> Result<impl IntoResponse, ApiError> {
    Box::pin(platforms::remove(&app, &caller, id)).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Create a link with which a platform registers itself.
///
/// Paste it into the platform's dynamic registration. It works once, within seven days.
#[utoipa::path(
    post, path = route::REGISTRATION_LINKS, tag = "lti", operation_id = "createRegistrationLink",
    responses(
        (status = 201, description = "The link.", body = RegistrationLink),
        (status = 403, description = "Only administrators can do this."),
        (status = 409, description = "There are 100 platforms, there is no administrator yet, or a service is too old."),
    )
)]
pub(super) async fn create_link(
    State(app): State<Teaching>,
    Administrator(caller): Administrator,
    headers: HeaderMap,
) -> Result<impl IntoResponse, ApiError> {
    let link = registration::create_link(&app, &caller, &origin(&app, &headers)).await?;
    Ok((StatusCode::CREATED, Extension(Unaudited), Json(link)))
}

/// List the last refused launches.
///
/// Each reason appears once for each platform, for 30 days. Failed lists of members and failed grades are here, too.
#[utoipa::path(
    get, path = route::REFUSALS, tag = "lti", operation_id = "listRefusals",
    responses(
        (status = 200, description = "At most 50 refusals, the newest first.", body = Page<LtiRefusal>),
        (status = 403, description = "Only administrators can do this."),
    )
)]
pub(super) async fn list_refusals(
    State(app): State<Teaching>,
    _: Administrator,
) -> Result<Json<Page<LtiRefusal>>, ApiError> {
    Ok(Json(Page { items: refusals::all(&app).await?, next_cursor: None }))
}
