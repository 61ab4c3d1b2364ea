//! The routes for collections, and for many videos at once.

mod collection_routes;
pub(crate) mod entry_routes;
mod feed;
mod loan_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::{
    app::App,
    library::{
        links::routes::{guest_link_routes, hand_in_routes},
        playback::routes::zip_routes,
        videos::routes::selection_routes,
    },
    teaching::people::routes::{handover_routes, personal_data_routes, year_routes},
};

pub(crate) fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(collection_routes::list, collection_routes::create))
        .routes(routes!(collection_routes::show, collection_routes::edit, collection_routes::delete))
        .routes(routes!(collection_routes::saved))
        .routes(routes!(collection_routes::pin, collection_routes::unpin))
        .routes(routes!(entry_routes::list, entry_routes::place))
        .routes(routes!(entry_routes::remove, loan_routes::edit))
        .routes(routes!(loan_routes::end))
        .routes(routes!(loan_routes::copy))
        .routes(routes!(feed::feed))
        .routes(routes!(guest_link_routes::list, guest_link_routes::create))
        .routes(routes!(guest_link_routes::delete))
        .routes(routes!(guest_link_routes::restore))
        .routes(routes!(guest_link_routes::open))
        .routes(routes!(hand_in_routes::list, hand_in_routes::create))
        .routes(routes!(hand_in_routes::delete))
        .routes(routes!(hand_in_routes::missing))
        .routes(routes!(hand_in_routes::open))
        .routes(routes!(handover_routes::show, handover_routes::hand_over))
        .routes(routes!(personal_data_routes::export))
        .routes(routes!(personal_data_routes::remove))
        .routes(routes!(selection_routes::edit))
        .routes(routes!(selection_routes::own_videos))
        .routes(routes!(selection_routes::find_file))
        .routes(routes!(selection_routes::duplicates_of))
        .routes(routes!(year_routes::show, year_routes::run, year_routes::cancel))
        .routes(routes!(year_routes::preview))
        .routes(routes!(year_routes::resume))
        .routes(routes!(zip_routes::of_collection))
        .routes(routes!(zip_routes::of_selection))
}
