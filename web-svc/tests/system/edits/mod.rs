//! Cuts and replaced files, with real processes and videos whose frames show their numbers.
#![allow(clippy::single_range_in_vec_init, reason = "lists of kept parts often have one entry")]

mod behind_cache;
pub(super) mod edited_video;
mod exact_cuts;
mod hidden_parts;
mod older_metadata;
mod replaced_files;
mod sound_choice;
