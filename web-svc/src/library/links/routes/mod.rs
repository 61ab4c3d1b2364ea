//! The routes for the links of videos, collections and streams, and for hand-in links.

pub(crate) mod guest_link_routes;
pub(crate) mod hand_in_routes;
pub(crate) mod share_links;
pub(crate) mod stream_link_routes;
