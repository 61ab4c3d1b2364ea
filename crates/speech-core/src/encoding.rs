//! The forms in which ggml stores weights.

use half::f16;

/// The number of values that share one scale in `q8_0`.
pub const BLOCK: usize = 32;
/// The number of values in a block of `q6_K`. Each group in it has its own step, which is a multiple of the block's scale.
pub const Q6_BLOCK: usize = 256;
const Q6_GROUP: usize = 16;
const Q6_BLOCK_BYTES: usize = Q6_BLOCK * 6 / 8 + Q6_BLOCK / Q6_GROUP + 2;

/// The numbers are those of ggml's types.
#[derive(Debug, Clone, Copy)]
pub enum Encoding {
    F32 = 0,
    F16 = 1,
    Q8 = 8,
    Q6 = 14,
}

impl Encoding {
    /// The size of this many values.
    pub fn bytes(self, values: usize) -> usize {
        match self {
            Self::F32 => 4 * values,
            Self::F16 => 2 * values,
            Self::Q8 => values / BLOCK * (2 + BLOCK),
            Self::Q6 => values / Q6_BLOCK * Q6_BLOCK_BYTES,
        }
    }

    /// For `Q8`, the number of values must be a multiple of [`BLOCK`], and for `Q6` of [`Q6_BLOCK`].
    pub fn encode(self, values: &[f32]) -> Vec<u8> {
        match self {
            Self::F32 => values.iter().flat_map(|value| value.to_le_bytes()).collect(),
            Self::F16 => values.iter().flat_map(|&value| f16::from_f32(value).to_le_bytes()).collect(),
            Self::Q8 => values.as_chunks().0.iter().flat_map(quantise).collect(),
            Self::Q6 => values.as_chunks().0.iter().flat_map(quantise_to_6_bits).collect(),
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

/// The lower four bits of all values, their upper two bits, the steps of the groups, and the scale.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the casts are meant to saturate")]
fn quantise_to_6_bits(block: &[f32; Q6_BLOCK]) -> [u8; Q6_BLOCK_BYTES] {
    let groups = block.as_chunks::<Q6_GROUP>().0;
    // Multiples reach from -32 to 31, so the largest value takes the longer side.
    let steps: [f32; Q6_BLOCK / Q6_GROUP] = std::array::from_fn(|group| furthest_from_zero(&groups[group]) / -32.0);
    // Tiny scales have few digits. Taking the next higher one keeps the steps within a byte, and the scale above zero.
    let scale = f16::from_bits(f16::from_f32(furthest_from_zero(&steps).abs() / 127.0).to_bits() + 1);
    let mut bytes = [0; Q6_BLOCK_BYTES];
    let (lower, rest) = bytes.split_at_mut(Q6_BLOCK / 2);
    let (upper, rest) = rest.split_at_mut(Q6_BLOCK / 4);
    rest[steps.len()..].copy_from_slice(&scale.to_le_bytes());
    for (group, wanted) in steps.into_iter().enumerate() {
        let multiple = (wanted.abs() / scale.to_f32()).ceil().max(1.0).copysign(wanted) as i8;
        rest[group] = multiple.cast_unsigned();
        let step = scale.to_f32() * f32::from(multiple);
        for (index, value) in (group * Q6_GROUP..).zip(groups[group]) {
            let code = ((value / step + 32.5) as u8).min(63);
            let (half, position) = (index / 128, index % 128);
            lower[half * 64 + position % 64] |= (code & 0xf) << (position / 64 * 4);
            upper[half * 32 + position % 32] |= (code >> 4) << (position / 32 * 2);
        }
    }
    bytes
}

fn furthest_from_zero(values: &[f32]) -> f32 {
    values.iter().fold(0.0, |furthest, &value| if value.abs() > furthest.abs() { value } else { furthest })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::audio::tests::seeded;

    /// The fields of this width. Each run of bytes has its first values in the lowest bits.
    fn fields(bytes: &[u8], run: usize, bits: usize) -> Vec<u8> {
        let planes = bytes.chunks(run).flat_map(|run| (0..8).step_by(bits).map(move |shift| (run, shift)));
        planes.flat_map(|(run, shift)| run.iter().map(move |byte| (byte >> shift) % (1 << bits))).collect()
    }

    proptest! {
        #![proptest_config(seeded(200))]

        #[test]
        fn weights_in_6_bits_are_within_one_step(
            block in prop::collection::vec(-1.0..1_f32, Q6_BLOCK),
            size in prop::sample::select(vec![0.0, 0.0003, 0.1, 50_f32]),
        ) {
            let block: Vec<f32> = block.iter().map(|value| value * size).collect();
            let bytes = Encoding::Q6.encode(&block);
            prop_assert_eq!(bytes.len(), Encoding::Q6.bytes(Q6_BLOCK));
            let scale = f16::from_le_bytes([bytes[208], bytes[209]]).to_f32();
            let codes = fields(&bytes[..128], 64, 4).into_iter().zip(fields(&bytes[128..192], 32, 2));
            for (index, (lower, upper)) in codes.enumerate() {
                let step = scale * f32::from(bytes[192 + index / 16].cast_signed());
                prop_assert!(((f32::from(lower + 16 * upper) - 32.0) * step - block[index]).abs() <= size / 31.0);
            }
        }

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
