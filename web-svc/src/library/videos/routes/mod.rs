//! The routes for videos, with their posters, captions, slides, edits and watch positions.

pub mod captions;
mod edits;
mod history_routes;
pub(crate) mod posters;
mod selection_routes;
mod slide_routes;
mod video_events;
pub mod video_list;
mod video_routes;

use triton_http::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::library::Library;

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new()
        .routes(routes!(video_list::list))
        .routes(routes!(video_list::filters))
        .routes(routes!(video_list::related))
        .routes(routes!(video_routes::show))
        .routes(routes!(video_routes::edit))
        .routes(routes!(video_routes::restore))
        .routes(routes!(video_routes::encode))
        .routes(routes!(posters::put, posters::delete))
        .routes(routes!(video_events::events))
        .routes(routes!(history_routes::put, history_routes::delete))
        .routes(routes!(history_routes::unfinished))
        .routes(routes!(history_routes::history))
        .routes(routes!(captions::list))
        .routes(routes!(captions::put))
        .routes(routes!(captions::post))
        .routes(routes!(captions::delete))
        .routes(routes!(captions::description_routes::put, captions::description_routes::delete))
        .routes(routes!(captions::transcription_routes::start, captions::transcription_routes::cancel))
        .routes(routes!(slide_routes::list, slide_routes::read))
        .routes(routes!(selection_routes::edit))
        .routes(routes!(selection_routes::own_videos))
        .routes(routes!(selection_routes::find_file))
        .routes(routes!(selection_routes::duplicates_of))
        .merge(edits::routes())
}

pub(crate) fn media_routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new().routes(routes!(captions::file)).routes(routes!(slide_routes::picture))
}
