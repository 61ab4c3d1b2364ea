//! The routes for the settings of the site, the web page, and the previews that other sites show.

pub mod link_preview;
pub mod oembed;
pub mod page;
mod site_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::library::Library;

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(oembed::oembed))
        .routes(routes!(site_routes::show, site_routes::edit))
        .routes(routes!(site_routes::put_logo, site_routes::delete_logo))
}

pub(crate) fn media_routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new().routes(routes!(site_routes::show_logo))
}
