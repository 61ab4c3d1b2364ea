//! Unit tests of `library`.

mod caption_indexer;
mod edge_follower;
mod generation_output;
mod link_preview;
mod oembed;
mod original;
mod original_server;
mod own_user;
mod search_routes;
mod site_page;
mod streams_keys;
mod videos;
mod viewer_count;
mod zip_stream;
