//! The routes for videos, with their posters, captions, slides, edits and watch positions.

pub(crate) mod captions;
pub(crate) mod edits;
pub(crate) mod history_routes;
pub(crate) mod posters;
pub(crate) mod selection_routes;
pub(crate) mod slide_routes;
pub(crate) mod video_events;
pub(crate) mod video_list;
pub(crate) mod video_routes;
