//! The routes for the links of videos, collections and streams, and for hand-in links.

mod guest_link_routes;
mod hand_in_routes;
pub(crate) mod share_links;
mod stream_link_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::library::Library;

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(share_links::list, share_links::create))
        .routes(routes!(share_links::delete))
        .routes(routes!(share_links::restore))
        .routes(routes!(share_links::open))
        .routes(routes!(guest_link_routes::list, guest_link_routes::create))
        .routes(routes!(guest_link_routes::delete))
        .routes(routes!(guest_link_routes::restore))
        .routes(routes!(guest_link_routes::open))
        .routes(routes!(hand_in_routes::list, hand_in_routes::create))
        .routes(routes!(hand_in_routes::show, hand_in_routes::edit, hand_in_routes::delete))
        .routes(routes!(hand_in_routes::missing))
        .routes(routes!(stream_link_routes::list, stream_link_routes::create))
        .routes(routes!(stream_link_routes::delete))
        .routes(routes!(stream_link_routes::open))
}
