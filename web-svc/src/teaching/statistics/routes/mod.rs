//! The routes for statistics and attendance.

mod attendance_routes;
mod attended_collections;
mod csv_tables;
mod figure_routes;
mod like_routes;
mod played_route;
mod progress_routes;

use std::collections::HashSet;

use triton_accounts::Identity;
use triton_api::VideoId;
use triton_http::routes;
use triton_metadata::store::{EntryListing, StoreError};
use triton_records::{CollectionRecord, VideoRecord};
use utoipa_axum::router::OpenApiRouter;

use crate::{library::collections::entries, teaching::Teaching};

pub(crate) fn routes() -> OpenApiRouter<Teaching> {
    OpenApiRouter::new()
        .routes(routes!(like_routes::show, like_routes::like, like_routes::unlike))
        .routes(routes!(figure_routes::of_video))
        .routes(routes!(figure_routes::of_video_as_csv))
        .routes(routes!(figure_routes::of_collection))
        .routes(routes!(figure_routes::of_collection_as_csv))
        .routes(routes!(attendance_routes::attend, progress_routes::of_video))
        .routes(routes!(progress_routes::of_collection))
        .routes(routes!(attendance_routes::list))
        .routes(routes!(attendance_routes::list_as_csv))
        .routes(routes!(attended_collections::list))
        .routes(routes!(attended_collections::edit, attended_collections::delete))
}

/// The route for players. Unlike the other media routes, it needs the caller's identity.
pub(crate) fn player_routes() -> OpenApiRouter<Teaching> {
    OpenApiRouter::new().routes(routes!(played_route::report))
}

/// The videos whose home is the collection, in its order. Loans and shortcuts give its editors no right to a video's figures.
async fn videos_of(
    app: &Teaching,
    caller: &Identity,
    collection: &CollectionRecord,
) -> Result<Vec<VideoId>, StoreError> {
    let at_home = app.store.videos_at_home_in(collection.id).await?;
    let listed = entries::listed(app, caller, collection, EntryListing::default()).await?;
    Ok(listed.into_iter().map(|video| video.id).filter(|id| at_home.binary_search(id).is_ok()).collect())
}

/// The videos whose attendance the collection records: its own and the lent ones without hand-ins, in its order.
pub(crate) async fn attended_videos_of(
    app: &Teaching,
    caller: &Identity,
    collection: &CollectionRecord,
) -> Result<Vec<VideoId>, StoreError> {
    let at_home = app.store.videos_at_home_in(collection.id).await?;
    let lessons = EntryListing { without_hand_ins: true, ..EntryListing::default() };
    let mut listed = entries::listed(app, caller, collection, lessons).await?;
    listed.retain(|video| video.is_lent || at_home.binary_search(&video.id).is_ok());
    let mut videos: Vec<VideoId> = listed.into_iter().map(|video| video.id).collect();
    // A lent video leaves the collection's list at its own end, but the class has watched it.
    let shown: HashSet<VideoId> = videos.iter().copied().collect();
    for id in app.store.videos_lent_to(collection.id).await?.into_iter().filter(|id| !shown.contains(id)) {
        let video = app.store.video(id).await?.map(|video| video.value);
        let has_ended = |video: &VideoRecord| {
            video.deleted_at.is_none() && video.has_started(app.now()) && video.is_withheld(app.now())
        };
        videos.extend(video.filter(VideoRecord::can_be_lesson).filter(has_ended).map(|video| video.id));
    }
    Ok(videos)
}
