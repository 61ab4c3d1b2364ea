//! Unit tests of `ingest::uploads::tus::concat`.

use triton_api::VideoId;
use triton_records::VideoRecord;
use triton_ring::RingError;
use web_svc::ingest::uploads::tus::concat::{piece_error, remaining_ranges};

#[test]
fn copied_bytes_are_skipped() {
    let (a, b, c) = (VideoId::generate(), VideoId::generate(), VideoId::generate());
    let lengths = [(a, 10), (b, 0), (c, 5)];
    assert_eq!(remaining_ranges(&lengths, 0), [(a, 0..10), (c, 0..5)]);
    assert_eq!(remaining_ranges(&lengths, 4), [(a, 4..10), (c, 0..5)]);
    assert_eq!(remaining_ranges(&lengths, 10), [(c, 0..5)]);
    assert_eq!(remaining_ranges(&lengths, 13), [(c, 3..5)]);
    assert_eq!(remaining_ranges(&lengths, 15), []);
}

#[test]
fn missing_bytes_are_reported_with_the_id_of_their_upload() {
    let piece = VideoId::generate();
    let error = piece_error(piece, RingError::Deleted { key: VideoRecord::original_part(piece, 3) });
    assert_eq!(error.to_string(), format!("The upload {piece} is not a complete partial upload."));
}
