//! The routes for backups and restores.

mod backup_routes;
pub mod restore_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::operation::transfer::routes::TransferState;

pub(crate) fn routes() -> OpenApiRouter<TransferState> {
    OpenApiRouter::new()
        .routes(routes!(backup_routes::begin))
        .routes(routes!(backup_routes::records))
        .routes(routes!(backup_routes::blob))
        .routes(routes!(backup_routes::report))
        .routes(routes!(restore_routes::begin))
        .routes(routes!(restore_routes::blobs))
        .routes(routes!(restore_routes::records))
}
