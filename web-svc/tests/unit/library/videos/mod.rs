//! Unit tests of `library::videos`.

mod caption_body;
mod captions;
mod followers;
mod position_writer;
mod video_list;
mod watch_positions;
