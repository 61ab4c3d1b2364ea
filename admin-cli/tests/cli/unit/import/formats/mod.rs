//! Unit tests of `import::formats`.

mod caption_files;
mod dates;
mod meetings;
mod nfo;
mod photos;
mod takeout_matching;
mod takeout_table;
mod video_table;
