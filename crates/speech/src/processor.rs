//! Checks that the processor has the instructions that whisper.cpp was compiled for.

use triton_speech_core::{Error, Result};

pub(crate) fn check() -> Result<()> {
    let missing = missing_instructions();
    if missing.is_empty() { Ok(()) } else { Err(Error::Processor(missing.join(", "))) }
}

#[cfg(target_arch = "x86_64")]
fn missing_instructions() -> Vec<&'static str> {
    // These are constants of the build. Reading them needs none of the instructions.
    let built = whisper_rs::SystemInfo::default();
    let instructions = [
        ("AVX", built.avx, is_x86_feature_detected!("avx")),
        ("AVX2", built.avx2, is_x86_feature_detected!("avx2")),
        ("FMA", built.fma, is_x86_feature_detected!("fma")),
        ("F16C", built.f16c, is_x86_feature_detected!("f16c")),
    ];
    instructions.into_iter().filter(|&(_, needed, present)| needed && !present).map(|(name, ..)| name).collect()
}

/// Builds for other processors use only the instructions that all of them have.
#[cfg(not(target_arch = "x86_64"))]
fn missing_instructions() -> Vec<&'static str> {
    Vec::new()
}
