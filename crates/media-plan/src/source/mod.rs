//! The facts about a source on which its plan rests.

pub(crate) mod content;
pub(crate) mod demuxer;
pub(crate) mod entry_points;
pub(crate) mod mending;
pub(crate) mod source_info;
