//! The routes for handovers, personal data and the end of a year.

mod handover_routes;
mod personal_data_routes;
mod year_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::app::App;

pub(crate) fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(handover_routes::show, handover_routes::hand_over))
        .routes(routes!(personal_data_routes::export))
        .routes(routes!(personal_data_routes::remove))
        .routes(routes!(year_routes::show, year_routes::run, year_routes::cancel))
        .routes(routes!(year_routes::preview))
        .routes(routes!(year_routes::resume))
}
