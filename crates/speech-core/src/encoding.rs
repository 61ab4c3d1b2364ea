//! The forms in which ggml stores weights.

use half::f16;

/// The number of values that share one scale in `q8_0`.
pub const BLOCK: usize = 32;

/// The numbers are those of ggml's types.
#[derive(Debug, Clone, Copy)]
pub enum Encoding {
    F32 = 0,
    F16 = 1,
    Q8 = 8,
}

impl Encoding {
    /// The size of this many values.
    pub fn bytes(self, values: usize) -> usize {
        match self {
            Self::F32 => 4 * values,
            Self::F16 => 2 * values,
            Self::Q8 => values / BLOCK * (2 + BLOCK),
        }
    }

    /// For `Q8`, the number of values must be a multiple of [`BLOCK`].
    pub fn encode(self, values: &[f32]) -> Vec<u8> {
        match self {
            Self::F32 => values.iter().flat_map(|value| value.to_le_bytes()).collect(),
            Self::F16 => values.iter().flat_map(|&value| f16::from_f32(value).to_le_bytes()).collect(),
            Self::Q8 => values.as_chunks().0.iter().flat_map(quantise).collect(),
        }
    }
}

/// A scale, and each value as a multiple of it.
#[expect(clippy::cast_possible_truncation, reason = "the multiples are between -127 and 127")]
fn quantise(block: &[f32; BLOCK]) -> [u8; 2 + BLOCK] {
    let largest = block.iter().map(|value| value.abs()).fold(f32::MIN_POSITIVE, f32::max);
    let mut bytes = [0; 2 + BLOCK];
    bytes[..2].copy_from_slice(&f16::from_f32(largest / 127.0).to_le_bytes());
    for (byte, value) in bytes[2..].iter_mut().zip(block) {
        *byte = ((value / largest * 127.0).round() as i8).cast_unsigned();
    }
    bytes
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::audio::tests::seeded;

    proptest! {
        #![proptest_config(seeded(200))]

        #[test]
        fn quantised_weights_are_within_one_step(block in prop::array::uniform32(-8.0..8_f32)) {
            let bytes = Encoding::Q8.encode(&block);
            prop_assert_eq!(bytes.len(), Encoding::Q8.bytes(BLOCK));
            let step = f16::from_le_bytes([bytes[0], bytes[1]]).to_f32();
            for (byte, value) in bytes[2..].iter().zip(block) {
                prop_assert!((f32::from(byte.cast_signed()) * step - value).abs() <= step * 0.6);
            }
        }
    }
}
