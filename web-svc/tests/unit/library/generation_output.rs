//! Unit tests of `library::playback::generation_output`.

use triton_records::JobKind;
use web_svc::library::playback::generation_output::has_beginning;

#[test]
fn playback_begins_with_the_first_chunk_and_the_start_of_every_audio_track() {
    let begins = |first, later, audio: &[bool], poster| {
        let chunks = [first, later].into_iter().zip(0..).map(|(is_ready, index)| (JobKind::Chunk { index }, is_ready));
        let audio = audio.iter().zip(0..).map(|(is_ready, index)| (JobKind::Audio { index }, *is_ready));
        has_beginning(chunks.chain(audio).chain([(JobKind::Poster, poster), (JobKind::Finalize, false)]))
    };
    assert!(begins(true, false, &[true, true], false));
    assert!(begins(true, false, &[], false), "a video without audio");
    assert!(!begins(false, true, &[true], true));
    assert!(!begins(true, true, &[true, false], true));
    assert!(!has_beginning(std::iter::empty()), "the jobs are gone");
}
