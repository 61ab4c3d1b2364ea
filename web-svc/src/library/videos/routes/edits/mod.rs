//! The routes for cutting a video and for choosing its sound.

mod cut_routes;
mod sound_route;
mod uncut_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::library::Library;

pub(super) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(cut_routes::put, cut_routes::delete))
        .routes(routes!(sound_route::put))
        .routes(routes!(uncut_routes::show))
        .routes(routes!(uncut_routes::file))
        .routes(routes!(uncut_routes::media_file))
        .routes(routes!(uncut_routes::waveform))
}
