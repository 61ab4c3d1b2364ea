//! The routes for players and downloads.

mod cache_check;
mod download_route;
mod early_media;
pub(crate) mod from_memory;
mod live_media;
pub(crate) mod live_waits;
pub(crate) mod media;
pub(crate) mod media_file;
pub(crate) mod zip_routes;
pub mod zip_stream;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::library::Library;

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(download_route::download))
        .routes(routes!(download_route::download_episode))
        .routes(routes!(zip_routes::of_collection))
        .routes(routes!(zip_routes::of_selection))
}

pub(crate) fn media_routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(media::dash))
        .routes(routes!(media::hls))
        .routes(routes!(media::poster))
        .routes(routes!(media::storyboard))
        .routes(routes!(media::storyboard_sprite))
        .routes(routes!(media::file))
        .routes(routes!(cache_check::check))
}
