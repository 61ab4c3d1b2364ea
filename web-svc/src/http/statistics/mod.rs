//! The routes for statistics and attendance.

mod attendance_routes;
mod csv_tables;
mod figure_routes;
mod played_route;

use std::sync::Arc;

use triton_accounts::Identity;
use triton_api::VideoId;
use triton_metadata::{
    records::CollectionRecord,
    store::{EntryListing, StoreError},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{app::App, collections::entries};

pub(super) fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(figure_routes::of_video))
        .routes(routes!(figure_routes::of_video_as_csv))
        .routes(routes!(figure_routes::of_collection))
        .routes(routes!(figure_routes::of_collection_as_csv))
        .routes(routes!(attendance_routes::attend))
        .routes(routes!(attendance_routes::list))
        .routes(routes!(attendance_routes::list_as_csv))
}

/// The route for players. It has the state of the other media routes, but also needs the caller's identity.
pub(super) fn player_routes() -> OpenApiRouter<Arc<App>> {
    OpenApiRouter::new().routes(routes!(played_route::report))
}

/// The videos whose home is the collection, in its order. Shortcuts give its editors no right to a video's figures.
async fn videos_of(app: &App, caller: &Identity, collection: &CollectionRecord) -> Result<Vec<VideoId>, StoreError> {
    let at_home = app.store.videos_at_home_in(collection.id).await?;
    let listed = entries::listed(app, caller, collection, EntryListing::default()).await?;
    Ok(listed.into_iter().map(|video| video.id).filter(|id| at_home.binary_search(id).is_ok()).collect())
}
