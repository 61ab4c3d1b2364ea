//! The likes of videos. They are committed in batches, together with the reports of players.

use axum::{Extension, extract::State, response::IntoResponse};
use jiff::SignedDuration;
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    ProblemType, UserId, VideoId,
    rest::taking_part::{Likes, route},
};
use triton_http::{ApiError, request::extract::Json};
use triton_records::LikeRecord;

use crate::{
    library::{
        access::{Authorized, Watch},
        site,
    },
    teaching::Teaching,
};

/// Get the likes of a video.
#[utoipa::path(
    get, path = route::LIKE, tag = "videos", operation_id = "showLikes",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The likes.", body = Likes),
        (status = 403, description = "This site has no likes."),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn show(
    State(app): State<Teaching>,
    Authorized { video, caller, .. }: Authorized<Watch>,
) -> Result<Json<Likes>, ApiError> {
    require_likes(&app).await?;
    likes(&app, video.value.id, person_of(&caller).ok()).await.map(Json)
}

/// Like a video.
///
/// Nobody else learns that you like it.
#[utoipa::path(
    put, path = route::LIKE, tag = "videos", operation_id = "likeVideo",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The likes, with yours.", body = Likes),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "This site has no likes."),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn like(
    State(app): State<Teaching>,
    Authorized { video, caller, .. }: Authorized<Watch>,
) -> Result<impl IntoResponse, ApiError> {
    Ok((Extension(Unaudited), Json(choose(&app, &caller, video.value.id, true).await?)))
}

/// Take your like back.
#[utoipa::path(
    delete, path = route::LIKE, tag = "videos", operation_id = "unlikeVideo",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The likes, without yours.", body = Likes),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "This site has no likes."),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn unlike(
    State(app): State<Teaching>,
    Authorized { video, caller, .. }: Authorized<Watch>,
) -> Result<impl IntoResponse, ApiError> {
    Ok((Extension(Unaudited), Json(choose(&app, &caller, video.value.id, false).await?)))
}

async fn choose(app: &Teaching, caller: &Identity, video: VideoId, is_liked: bool) -> Result<Likes, ApiError> {
    let person = person_of(caller)?;
    require_likes(app).await?;
    app.reports.pending.check_room()?;
    // The former choice may come from a clock that is ahead.
    let after_former =
        latest_choice(app, video, person).await?.map(|former| former.at + SignedDuration::from_millis(1));
    let at = after_former.map_or(app.now(), |earliest| earliest.max(app.now()));
    app.reports.pending.add_like(person, LikeRecord::new(video, is_liked, at));
    likes(app, video, Some(person)).await
}

async fn likes(app: &Teaching, video: VideoId, person: Option<UserId>) -> Result<Likes, ApiError> {
    let liked = match person {
        Some(person) => latest_choice(app, video, person).await?.is_some_and(|choice| choice.is_liked()),
        None => false,
    };
    Ok(Likes { count: app.store.count_likes(video, person).await? + u64::from(liked), liked })
}

async fn latest_choice(app: &Teaching, video: VideoId, person: UserId) -> Result<Option<LikeRecord>, ApiError> {
    let pending = app.reports.pending.like(video, person);
    let stored = app.store.get::<LikeRecord>(&LikeRecord::key(video, person)).await?.map(|stored| stored.value);
    Ok(stored.into_iter().chain(pending).max_by_key(|choice| choice.at))
}

fn person_of(caller: &Identity) -> Result<UserId, ApiError> {
    let person = caller.viewer_id().and(caller.user_id());
    person
        .ok_or_else(|| caller.refusal("Only people with an account like videos. An API token needs the scope `read`."))
}

async fn require_likes(app: &Teaching) -> Result<(), ApiError> {
    if site::read(&app.store).await?.allow_likes {
        return Ok(());
    }
    Err(ApiError::new(ProblemType::Forbidden, "This site has no likes. An administrator can turn them on."))
}
