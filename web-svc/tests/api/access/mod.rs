//! The rights to see, play and change a video.

mod downloaded_files;
mod downloads;
mod event_streams;
mod expiry;
mod fair_shares;
mod limited_callers;
mod link_passwords;
mod operation_table;
mod permissions;
mod restricted_videos;
pub(crate) mod sharing;
mod streams;
mod unbroken_rights;
mod unchosen_audiences;
mod viewing;
