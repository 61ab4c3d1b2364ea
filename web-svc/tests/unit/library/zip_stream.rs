//! Unit tests of `library::playback::routes::zip_stream`.

use std::collections::HashSet;

use jiff::Timestamp;
use serde_json::json;
use triton_api::VideoId;
use triton_records::VideoRecord;
use triton_testkit::patched;
use web_svc::library::playback::{download_file::DownloadFile, routes::zip_stream::Names};

#[test]
fn names_stay_in_the_folder_and_differ() {
    let mut names = Names { digits: None, taken: HashSet::new() };
    for (title, file, name) in [
        ("../../etc/passwd", "a.mp4", "_.._etc_passwd.mp4"),
        ("Why? Übung 1", "a.MOV", "Why_ Übung 1.MOV"),
        ("why: übung 1", "a.mov", "why_ übung 1 (2).mov"),
        ("..", "a./../x", "_"),
        ("NUL", "a.mp4", "_NUL.mp4"),
    ] {
        let video = patched(
            &VideoRecord::uploading(VideoId::generate(), None, file, Timestamp::now()),
            json!({"title": title.to_owned()}),
        );
        assert_eq!(names.of(&video, &DownloadFile::original(&video)), name);
    }
}
