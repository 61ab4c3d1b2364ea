//! The routes for handovers, personal data, changes of groups and the end of a year.

mod group_change_routes;
mod handover_routes;
mod personal_data_routes;
mod year_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::teaching::Teaching;

pub(crate) fn routes() -> OpenApiRouter<Teaching> {
    OpenApiRouter::new()
        .routes(routes!(handover_routes::show, handover_routes::hand_over))
        .routes(routes!(personal_data_routes::export))
        .routes(routes!(personal_data_routes::remove))
        .routes(routes!(personal_data_routes::delete))
        .routes(routes!(group_change_routes::rename, group_change_routes::delete))
        .routes(routes!(group_change_routes::end_shares))
        .routes(routes!(year_routes::show, year_routes::run, year_routes::cancel))
        .routes(routes!(year_routes::preview))
        .routes(routes!(year_routes::resume))
}
