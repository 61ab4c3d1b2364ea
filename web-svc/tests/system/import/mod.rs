//! `tritonctl import`, `collection` and `video` against a real web service.

mod archives;
mod editing_commands;
mod known_content;
mod library_commands;
mod links_as_ids;
mod other_formats;
mod recordings;
mod repetition;
mod shell;
mod tables;
mod takeout;
mod watched_folder;
