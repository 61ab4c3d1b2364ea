//! The routes for the people of a course.

use std::collections::BTreeSet;

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode};
use triton_accounts::{Action, Identity, Unaudited, may_collection, records::UserRecord};
use triton_api::{
    CollectionId, Page, PlatformId, UserId,
    rest::lti::{JoinRequest, KnowingPlatform, LaunchInfo, MemberCheck, PickedLinks, Picker, Picks, route},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};

use super::origin;
use crate::{
    library::access::{AuthorizedCollection, Manage},
    teaching::{
        Teaching,
        lti::{joining, members, picks, platforms},
    },
};

/// Get the launch that began your session.
#[utoipa::path(
    get, path = route::SESSION, tag = "lti", operation_id = "showLaunch",
    responses(
        (status = 200, description = "The launch.", body = LaunchInfo),
        (status = 403, description = "The request has no token of a launch."),
    )
)]
pub(super) async fn show_launch(State(app): State<Teaching>, caller: Identity) -> Result<Json<LaunchInfo>, ApiError> {
    let launch = app.accounts.launch_of(&caller).await?;
    let course = app.store.collection(launch.collection).await?.map(|course| course.value);
    let taught = course.filter(|course| may_collection(&caller, Action::Manage, course, app.now()));
    let unconfirmed = match &taught {
        Some(course) => picks::unconfirmed(&app, &caller, &launch, course).await?,
        None => Vec::new(),
    };
    let user = find_user(&app, caller.user_id().unwrap_or(UserId::LOCAL)).await?;
    Ok(Json(LaunchInfo {
        platform: platforms::find(&app, launch.platform).await?.value.name,
        collection: launch.collection,
        teaches: taught.is_some(),
        video: launch.video,
        counts: launch.line_item.is_some(),
        has_unused_column: launch.has_unused_column,
        locale: launch.locale,
        picker: launch.editor.map(|editor| Picker { multiple: editor.multiple, can_count: editor.can_count }),
        unconfirmed,
        can_join: user.is_only_of(launch.platform) && !launch.is_guest,
    }))
}

/// Choose videos for the platform's editor.
///
/// The videos are lent to the course. The browser then posts the answer to the platform.
#[utoipa::path(
    post, path = route::PICKS, tag = "lti", operation_id = "pickVideos", request_body = Picks,
    responses(
        (status = 200, description = "The form for the platform.", body = PickedLinks),
        (status = 403, description = "The request has no token of an instructor's launch, or they may not lend a video."),
        (status = 409, description = "The launch does not come from the editor."),
        (status = 422, description = "The editor does not accept this choice."),
    )
)]
pub(super) async fn pick(
    State(app): State<Teaching>,
    caller: Identity,
    headers: HeaderMap,
    picks: Result<Json<Picks>, ApiError>,
) -> Result<Json<PickedLinks>, ApiError> {
    let launch = app.accounts.launch_of(&caller).await?;
    Box::pin(picks::answer(&app, &caller, &launch, &picks?.0, &origin(&app, &headers))).await.map(Json)
}

/// Compare the members of a course with its platform's list.
///
/// People who have left lose the course. The service also does this every six hours.
#[utoipa::path(
    post, path = route::MEMBER_CHECK, tag = "lti", operation_id = "checkMembers",
    params(("id" = CollectionId, Path, description = "The id of the collection.")),
    responses(
        (status = 200, description = "The members are up to date.", body = MemberCheck),
        (status = 404, description = "The collection does not exist."),
        (status = 409, description = "There is no list, or it has failed, is incomplete or is empty. Nobody is removed."),
    )
)]
pub(super) async fn check_members(
    State(app): State<Teaching>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
) -> Result<Json<MemberCheck>, ApiError> {
    Box::pin(members::check(&app, &caller, &collection)).await.map(Json)
}

/// List the learning platforms whose launches open a person's account.
#[utoipa::path(
    get, path = route::USER_PLATFORMS, tag = "lti", operation_id = "listKnowingPlatforms",
    params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 200, description = "The platforms.", body = Page<KnowingPlatform>),
        (status = 403, description = "Only the person and administrators can do this."),
        (status = 404, description = "The person does not exist."),
    )
)]
pub(super) async fn list_knowing(
    State(app): State<Teaching>,
    caller: Identity,
    Path(id): Path<UserId>,
) -> Result<Json<Page<KnowingPlatform>>, ApiError> {
    let (user, mut items) = (own_or_managed(&app, &caller, id).await?, Vec::new());
    let of_courses = user.courses.iter().map(|course| course.platform);
    for id in user.platforms.iter().map(|known| known.platform).chain(of_courses).collect::<BTreeSet<_>>() {
        let name = app.accounts.platform(id).await?.map(|platform| platform.value.name);
        let courses = user.courses.iter().filter(|course| course.platform == id).count();
        items.push(KnowingPlatform { id, name, courses, created_account: user.made_by == Some(id) });
    }
    Ok(Json(Page { items, next_cursor: None }))
}

/// Join the account of a launch with your own.
///
/// You get its courses, videos, comments, watch positions, attendance and grades, and it is deleted. Later launches open your account, and
/// still reach only their course. This needs a session that began less than ten minutes ago.
#[utoipa::path(
    post, path = route::USER_PLATFORMS, tag = "lti", operation_id = "joinPlatform",
    params(("id" = UserId, Path, description = "Your own id.")), request_body = JoinRequest,
    responses(
        (status = 204, description = "The accounts are joined."),
        (status = 401, description = "You have to sign in again."),
        (status = 403, description = "This is not your account."),
        (status = 409, description = "The launch has ended, or one of the accounts is joined already."),
    )
)]
pub(super) async fn join(
    State(app): State<Teaching>,
    caller: Identity,
    Path(id): Path<UserId>,
    request: Result<Json<JoinRequest>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    if caller.user_id() != Some(id) {
        return Err(caller.refusal("People can do this only for their own account."));
    }
    let own = own_or_managed(&app, &caller, id).await?;
    Box::pin(joining::join(&app, &caller, &own, &request?.0.launch_token)).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Separate a person from a learning platform.
///
/// They lose its courses, and keep their videos. Their next launch creates a new account.
#[utoipa::path(
    delete, path = route::USER_PLATFORM, tag = "lti", operation_id = "separatePlatform",
    params(("id" = UserId, Path, description = "The id of the person."), ("platform_id" = PlatformId, Path, description = "The id of the platform.")),
    responses(
        (status = 204, description = "The platform's launches no longer open the account."),
        (status = 403, description = "Only the person and administrators can do this."),
        (status = 404, description = "The platform does not know the person."),
    )
)]
pub(super) async fn separate(
    State(app): State<Teaching>,
    caller: Identity,
    Path((id, platform)): Path<(UserId, PlatformId)>,
) -> Result<impl IntoResponse, ApiError> {
    own_or_managed(&app, &caller, id).await?;
    Box::pin(app.accounts.separate(id, platform)).await?;
    joining::note(&app, &caller, "platform-separated", id).await;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

async fn own_or_managed(app: &Teaching, caller: &Identity, id: UserId) -> Result<UserRecord, ApiError> {
    if caller.user_id() == Some(id) { caller.require_full_access() } else { caller.require_admin() }?;
    find_user(app, id).await
}

async fn find_user(app: &Teaching, id: UserId) -> Result<UserRecord, ApiError> {
    app.accounts.user(id).await?.ok_or_else(|| ApiError::not_found(format!("There is no person {id}.")))
}
