//! The routes for the settings of the site, the web page, and the previews that other sites show.

pub(crate) mod link_preview;
pub(crate) mod oembed;
pub(crate) mod page;
pub(crate) mod site_routes;
