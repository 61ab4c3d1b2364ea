//! Reads and writes the bit fields in the headers of H.264 and AAC, highest bit first.

pub(super) struct BitReader<'a> {
    bytes: &'a [u8],
    position: usize,
}

impl<'a> BitReader<'a> {
    pub(super) fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, position: 0 }
    }

    pub(super) fn flag(&mut self) -> Option<bool> {
        let bit = self.bytes.get(self.position / 8)? >> (7 - self.position % 8) & 1;
        self.position += 1;
        Some(bit == 1)
    }

    /// Of more than 32 bits, it returns the last ones.
    pub(super) fn number(&mut self, bits: u32) -> Option<u32> {
        (0..bits).try_fold(0, |number, _| Some(number << 1 | u32::from(self.flag()?)))
    }

    /// An Exp-Golomb code. Signed codes have the same length.
    pub(super) fn golomb(&mut self) -> Option<u32> {
        for zeros in 0..32 {
            if self.flag()? {
                return Some((1 << zeros) - 1 + self.number(zeros)?);
            }
        }
        None
    }
}

#[derive(Default)]
pub(super) struct BitWriter {
    bytes: Vec<u8>,
    position: usize,
}

impl BitWriter {
    /// Writes the lowest `bits` of a number, at most 32.
    pub(super) fn number(&mut self, bits: u32, number: u32) -> &mut Self {
        for bit in (0..bits).rev() {
            self.bytes.resize(self.position / 8 + 1, 0);
            self.bytes[self.position / 8] |= u8::from(number >> bit & 1 == 1) << (7 - self.position % 8);
            self.position += 1;
        }
        self
    }

    pub(super) fn golomb(&mut self, number: u32) -> &mut Self {
        let code = number.saturating_add(1);
        self.number(code.ilog2(), 0).number(code.ilog2() + 1, code)
    }

    /// Zeros fill the last byte.
    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}
