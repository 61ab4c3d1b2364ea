//! The model file: the format of whisper.cpp, followed by a CRC-32.
//!
//! whisper.cpp trusts its input. Without the checksum, a damaged file would crash it or produce nonsense.

use std::io::{self, Read, Write};

use triton_speech_core::{Error, Result};

const MAGIC: [u8; 4] = *b"lmgg";
/// The weights are `q8_0` (7), in the second version of the quantised formats (2000).
const FILE_TYPE: usize = 2007;
/// The largest Whisper model has 1.7 GB.
const MAX_BYTES: u64 = 2 << 30;
/// Models with a smaller vocabulary know only English.
const MULTILINGUAL_TOKENS: usize = 51_865;

/// The sizes of a model. The names are those of `config.json`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Deserialize)]
pub(crate) struct Dimensions {
    pub(crate) vocab_size: usize,
    pub(crate) max_source_positions: usize,
    pub(crate) d_model: usize,
    pub(crate) encoder_attention_heads: usize,
    pub(crate) encoder_layers: usize,
    pub(crate) max_target_positions: usize,
    pub(crate) decoder_attention_heads: usize,
    pub(crate) decoder_layers: usize,
    pub(crate) num_mel_bins: usize,
}

impl Dimensions {
    /// The number of languages that have a token. It is 0 for a model that knows only English.
    pub(crate) fn languages(&self) -> usize {
        self.vocab_size.checked_sub(MULTILINGUAL_TOKENS).map_or(0, |added| 99 + added)
    }
}

/// A model file with a correct checksum.
pub(crate) struct ModelFile {
    pub(crate) dimensions: Dimensions,
    pub(crate) bytes: Vec<u8>,
}

impl ModelFile {
    pub(crate) fn read(input: impl Read) -> Result<Self> {
        let mut bytes = Vec::new();
        input.take(MAX_BYTES).read_to_end(&mut bytes).map_err(Error::reading("the model"))?;
        let dimensions = parse_header(&bytes)
            .ok_or_else(|| Error::BadModel("the file does not begin like a converted model".into()))?;
        let checksum = bytes.split_off(bytes.len() - 4);
        if checksum != crc32fast::hash(&bytes).to_le_bytes() {
            return Err(Error::BadModel("the checksum of the file is wrong".into()));
        }
        Ok(Self { dimensions, bytes })
    }
}

fn parse_header(bytes: &[u8]) -> Option<Dimensions> {
    let numbers = bytes.strip_prefix(&MAGIC)?.as_chunks::<4>().0.first_chunk::<11>()?;
    let numbers = numbers.map(|number| u32::from_le_bytes(number) as usize);
    Some(Dimensions {
        vocab_size: numbers[0],
        max_source_positions: numbers[1],
        d_model: numbers[2],
        encoder_attention_heads: numbers[3],
        encoder_layers: numbers[4],
        max_target_positions: numbers[5],
        decoder_attention_heads: numbers[7],
        decoder_layers: numbers[8],
        num_mel_bins: numbers[9],
    })
}

/// Writes a model file from front to back.
pub(crate) struct ModelWriter<W> {
    output: W,
    checksum: crc32fast::Hasher,
}

impl<W: Write> ModelWriter<W> {
    pub(crate) fn begin(output: W, model: &Dimensions) -> io::Result<Self> {
        let mut writer = Self { output, checksum: crc32fast::Hasher::new() };
        writer.bytes(&MAGIC)?;
        writer.numbers(&[model.vocab_size])?;
        writer.numbers(&[model.max_source_positions, model.d_model])?;
        writer.numbers(&[model.encoder_attention_heads, model.encoder_layers])?;
        writer.numbers(&[model.max_target_positions, model.d_model])?;
        writer.numbers(&[model.decoder_attention_heads, model.decoder_layers])?;
        writer.numbers(&[model.num_mel_bins, FILE_TYPE])?;
        Ok(writer)
    }

    pub(crate) fn bytes(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.checksum.update(bytes);
        self.output.write_all(bytes)
    }

    pub(crate) fn numbers(&mut self, numbers: &[usize]) -> io::Result<()> {
        for &number in numbers {
            self.bytes(&i32::try_from(number).map_err(io::Error::other)?.to_le_bytes())?;
        }
        Ok(())
    }

    pub(crate) fn finish(mut self) -> io::Result<()> {
        self.output.write_all(&self.checksum.finalize().to_le_bytes())?;
        self.output.flush()
    }
}
