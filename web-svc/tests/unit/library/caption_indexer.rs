//! Unit tests of `library::search::caption_indexer`.

use std::time::Instant;

use triton_api::BlobKey;
use web_svc::library::search::caption_indexer::{RETRY_PAUSE, Unreadable};

#[test]
fn unreadable_captions_are_tried_again_after_a_pause() {
    let (blob, now): (BlobKey, _) = ("v/x/captions/en-1.vtt".parse().unwrap(), Instant::now());
    let mut unreadable = Unreadable::default();
    unreadable.add(blob.clone(), now);
    // Other captions are indexed meanwhile.
    for (pauses, is_waiting) in [(0.5, true), (0.9, true), (1.0, false)] {
        unreadable.end_pauses(now + RETRY_PAUSE.mul_f64(pauses));
        assert_eq!(unreadable.0.contains_key(&blob), is_waiting, "{pauses}");
    }
}
