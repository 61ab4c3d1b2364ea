//! The routes that receive files. Resumable uploads use the tus protocol, version 1.0.0, with the extensions creation,
//! creation-defer-length, creation-with-upload, checksum, expiration, termination and concatenation.

mod append_chunk;
mod creation;
mod file_routes;
mod form_routes;
mod hand_in_route;
pub mod tus_headers;
mod tus_protocol;
mod upload_status;
mod uploaded_video;

use axum::{middleware, routing::MethodRouter};
use triton_http::routes;
use utoipa_axum::router::{OpenApiRouter, UtoipaMethodRouterExt as _};

use crate::ingest::Ingest;

pub(crate) use tus_protocol::with_method_override;

/// The routes.
pub(crate) fn routes() -> OpenApiRouter<Ingest> {
    OpenApiRouter::new()
        .routes(routes!(creation::create_upload, tus_protocol::describe_uploads).map(with_version_check))
        .routes(
            routes!(
                upload_status::show_upload,
                append_chunk::append_upload,
                upload_status::delete_upload,
                tus_protocol::describe_upload
            )
            .map(with_version_check),
        )
        .routes(routes!(uploaded_video::show))
        .routes(routes!(form_routes::create))
        .routes(routes!(form_routes::retry))
        .routes(routes!(file_routes::put, file_routes::cancel))
        .routes(routes!(file_routes::restore_former))
        .routes(routes!(file_routes::delete_former))
        .routes(routes!(hand_in_route::open))
}

/// Checks the protocol version of each request, and adds it to the response. Does not apply to unknown methods.
fn with_version_check(methods: MethodRouter<Ingest>) -> MethodRouter<Ingest> {
    methods.route_layer(middleware::from_fn(tus_protocol::check_version))
}
