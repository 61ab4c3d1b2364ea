//! Unit tests of `import::watch::settling`.

use std::time::Duration;

use admin_cli::import::{
    files::SourceFile,
    watch::settling::{FileState, Settling, belongs_to},
};
use triton_api::BlobHash;

const MINUTE: Duration = Duration::from_secs(60);

fn file(path: &str, len_bytes: u64) -> SourceFile {
    SourceFile::new(path.into(), len_bytes, None)
}

#[test]
fn file_settles_once_after_it_has_stopped_growing() {
    let mut settling = Settling::new(MINUTE);
    let news = [1, 2, 3, 3, 3].map(|len_bytes| settling.record(&[file("/a.mp4", len_bytes)], MINUTE, |_| None));
    assert_eq!(news, [false, false, false, true, false]);
}

#[test]
fn file_whose_listing_is_outdated_settles_only_when_its_content_rests() {
    let mut settling = Settling::new(MINUTE);
    let scan = |end| settling.record(&[file("/a.mp4", 1)], MINUTE, |_| Some(BlobHash::of(&[end])));
    assert_eq!([1, 2, 3, 3].map(scan), [false, false, false, true]);
}

#[test]
fn end_of_a_changing_file_is_news() {
    let mut settling = Settling::new(MINUTE);
    settling.record(&[file("/a.mp4.part", 1)], MINUTE, |_| None);
    assert!(settling.record(&[], MINUTE, |_| None));
}

#[test]
fn table_that_never_settles_stops_blocking() {
    let mut settling = Settling::new(MINUTE);
    let mut scan = |len_bytes| {
        let table = [file("/status.csv", len_bytes)];
        (settling.record(&table, MINUTE, |_| None), settling.state_of(&table[0]))
    };
    assert!((0..=10).all(|len_bytes| scan(len_bytes) == (false, FileState::Blocking)));
    assert_eq!(scan(11), (true, FileState::Changing));
}

#[test]
fn details_belong_to_a_video_but_another_recording_does_not() {
    let belongs = |other| belongs_to(&file(other, 1), &file("/a/1.mp4", 1));
    assert_eq!(["/a/1.mp4", "/a/1.info.json"].map(belongs), [true; 2]);
    assert_eq!(["/a/10.mp4", "/b/1.mp4", "/a/recorder.log"].map(belongs), [false; 3]);
}
