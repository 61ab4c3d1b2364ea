//! Synthetic audio and seeds for the tests.

use proptest::{prelude::ProptestConfig, test_runner::RngSeed};
use triton_speech_core::audio::FRAME_SAMPLES;

pub(crate) fn seeded(cases: u32) -> ProptestConfig {
    ProptestConfig { cases, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() }
}

/// A steady tone of 8 kHz.
pub(crate) fn tone(frames: usize, amplitude: f32) -> Vec<f32> {
    [amplitude, -amplitude].repeat(frames * FRAME_SAMPLES / 2)
}
