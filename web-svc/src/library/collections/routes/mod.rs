//! The routes for collections, with their entries and loans.

pub(crate) mod collection_routes;
pub(crate) mod entry_routes;
mod loan_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::library::Library;

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(collection_routes::create))
        .routes(routes!(collection_routes::show))
        .routes(routes!(collection_routes::saved))
        .routes(routes!(collection_routes::pin, collection_routes::unpin))
        .routes(routes!(entry_routes::list, entry_routes::place))
        .routes(routes!(entry_routes::remove, loan_routes::edit))
        .routes(routes!(loan_routes::end))
        .routes(routes!(loan_routes::copy))
}
