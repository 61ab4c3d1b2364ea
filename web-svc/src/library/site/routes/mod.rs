//! The routes for the settings of the site, the web page, feeds, and the previews that other sites show.

mod feed_routes;
mod front_page_route;
pub mod oembed;
pub mod page;
mod site_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::library::Library;

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(oembed::oembed))
        .routes(routes!(feed_routes::feed))
        .routes(routes!(front_page_route::show))
        .routes(routes!(site_routes::show, site_routes::edit))
        .routes(routes!(site_routes::put_logo, site_routes::delete_logo))
}

pub(crate) fn media_routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new().routes(routes!(site_routes::show_logo))
}
