//! Tests of silence and cuts.

use proptest::{prelude::*, test_runner::RngSeed};

use super::{windows::WINDOW, *};

pub(crate) fn seeded(cases: u32) -> ProptestConfig {
    ProptestConfig { cases, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() }
}

/// A steady tone of 8 kHz.
fn tone(frames: usize, amplitude: f32) -> Vec<f32> {
    [amplitude, -amplitude].repeat(frames * FRAME_SAMPLES / 2)
}

/// Syllables of 160 ms, with dips of 40 ms between them.
fn talk(frames: usize, amplitude: f32) -> Vec<f32> {
    (0..frames).flat_map(|frame| tone(1, if frame % 10 < 8 { amplitude } else { amplitude / 10.0 })).collect()
}

/// Sentences and the pauses after them, in frames.
fn recording(sentences: &[(usize, usize)]) -> Vec<f32> {
    sentences.iter().flat_map(|&(length, pause)| [talk(length, 0.3), tone(pause, 0.001)].concat()).collect()
}

#[test]
fn a_long_pause_is_shortened_and_times_refer_to_the_original() {
    let audio = Audio::new(recording(&[(98, 500), (98, 0)]));
    assert!((196 + 2 * MARGIN..=198 + 2 * MARGIN).contains(&audio.len()), "{}", audio.len());
    assert_eq!(audio.original_ms(0..10), 0..160);
    // This word seems to start before the pause.
    assert_eq!(audio.original_ms(80..audio.len() - 90), 11_960..12_120);
}

#[test]
fn a_distant_speaker_and_steady_sound_are_not_silence() {
    let question = [talk(200, 0.3), talk(300, 0.005), talk(200, 0.3)].concat();
    assert_eq!(Audio::new(question).len(), 700);
    assert_eq!(Audio::new(tone(500, 0.01)).len(), 500);
    assert_eq!(Audio::new(tone(500, 0.0)).len(), 0);
}

#[test]
fn soft_syllables_in_a_noisy_room_are_not_silence() {
    let soft = [tone(5, 0.024), tone(5, 0.01)].concat().repeat(20);
    let after_a_bump = |rest: Vec<f32>| Audio::new([tone(5, 0.2), rest].concat()).len();
    assert_eq!(after_a_bump(soft), 205);
    assert!(after_a_bump(tone(200, 0.01)) < SECOND);
}

#[test]
fn only_the_end_of_the_recording_ends_a_piece_without_a_cut() {
    let audio = Audio::new(recording(&[(1000, 20), (200, 0)]));
    assert_eq!(audio.original_piece_end(true), None);
    assert!((1000..1020).contains(&audio.original_piece_end(false).unwrap()));
    assert_eq!(Audio::new(tone(SECOND, 0.0)).original_piece_end(false), Some(SECOND));
    assert_eq!(Audio::new(Vec::new()).original_piece_end(true), None);
}

#[test]
fn audio_that_is_too_long_or_has_half_a_sample_is_refused() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let read_bytes = |count| {
        std::fs::write(&file, vec![0; count]).unwrap();
        read(file.path())
    };
    assert_eq!(read_bytes(130 * 32_000).unwrap().len(), 130 * 16_000);
    assert!(matches!(read_bytes(130 * 32_000 + 2), Err(Error::BadAudio)));
    assert!(matches!(read_bytes(3), Err(Error::BadAudio)));
}

proptest! {
    #![proptest_config(seeded(12))]

    #[test]
    fn a_piece_ends_in_a_pause_and_has_full_windows(
        sentences in prop::collection::vec((200..400_usize, 20..80_usize), 16),
        is_last: bool,
    ) {
        let samples = recording(&sentences);
        let end = Audio::new(samples.clone()).original_piece_end(is_last).unwrap() * FRAME_SAMPLES;
        prop_assert!(samples[end - FRAME_SAMPLES..end + FRAME_SAMPLES].iter().all(|sample| sample.abs() < 0.01));
        let piece = Audio::new(samples[..end].to_vec());
        let lengths: Vec<usize> = piece.windows(0..piece.len()).iter().map(Range::len).collect();
        prop_assert_eq!(lengths.len(), if is_last { 1 } else { 2 });
        prop_assert!(lengths.iter().all(|&length| length > WINDOW / 2), "{lengths:?}");
    }

    #[test]
    fn windows_cover_any_audio_exactly_once(
        stretches in prop::collection::vec((50..900_usize, prop_oneof![Just(0.0), 0.0..1_f32]), 1..8),
    ) {
        let audio = Audio::new(stretches.iter().flat_map(|&(frames, amplitude)| tone(frames, amplitude)).collect());
        let windows = audio.windows(0..audio.len());
        prop_assert!(windows.iter().all(|window| (1..=WINDOW).contains(&window.len())));
        prop_assert!(windows.into_iter().flatten().eq(0..audio.len()));
        prop_assert!((SECOND..=audio.original_len()).contains(&audio.original_piece_end(false).unwrap()));
    }
}
