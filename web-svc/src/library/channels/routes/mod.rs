//! The routes for channels.

mod channel_routes;
mod own_channel_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::library::Library;

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(channel_routes::list))
        .routes(routes!(channel_routes::show))
        .routes(routes!(channel_routes::follow, channel_routes::unfollow))
        .routes(routes!(own_channel_routes::show, own_channel_routes::save, own_channel_routes::remove))
        .routes(routes!(own_channel_routes::put_picture, own_channel_routes::delete_picture))
}

pub(crate) fn media_routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new().routes(routes!(channel_routes::picture))
}
