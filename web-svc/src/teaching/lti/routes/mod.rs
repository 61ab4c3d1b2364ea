//! The routes for learning platforms, with their API documentation (tag `lti`).

mod course_routes;
mod grade_routes;
mod launch_routes;
mod platform_routes;
mod steps;

use axum::extract::DefaultBodyLimit;
use http::HeaderMap;
use triton_http::{public_url::page_address, routes};
use utoipa_axum::router::OpenApiRouter;

use crate::teaching::Teaching;

/// The maximum length of a platform's form. Canvas puts long hints into its tokens.
const FORM_BYTES_MAX: usize = 128 * 1024;

/// The routes that platforms call. They ignore sessions.
pub(crate) fn public_routes() -> OpenApiRouter<Teaching> {
    OpenApiRouter::new()
        .routes(routes!(launch_routes::login, launch_routes::post_login))
        .routes(routes!(launch_routes::launch))
        .routes(routes!(launch_routes::keys))
        .routes(routes!(launch_routes::register))
        .layer(DefaultBodyLimit::max(FORM_BYTES_MAX))
}

pub(crate) fn routes() -> OpenApiRouter<Teaching> {
    OpenApiRouter::new()
        .routes(routes!(platform_routes::tool))
        .routes(routes!(platform_routes::list, platform_routes::connect))
        .routes(routes!(platform_routes::show, platform_routes::edit, platform_routes::remove))
        .routes(routes!(platform_routes::create_link))
        .routes(routes!(platform_routes::list_refusals))
        .routes(routes!(course_routes::show_launch))
        .routes(routes!(course_routes::pick))
        .routes(routes!(grade_routes::report_progress))
        .routes(routes!(grade_routes::show_grade, grade_routes::report_grade))
        .routes(routes!(course_routes::check_members))
        .routes(routes!(course_routes::list_knowing, course_routes::join))
        .routes(routes!(course_routes::separate))
}

/// The address of this installation.
fn origin(app: &Teaching, request: &HeaderMap) -> String {
    page_address(app.public_url.as_deref(), request, "")
}
