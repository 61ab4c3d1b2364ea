//! Converts a Whisper model from a Hugging Face folder to the model file.

mod mel;
mod tensors;
#[cfg(test)]
mod tests;

use std::{
    collections::HashMap,
    io::{self, Write},
    path::Path,
};

use serde::Deserialize;
use triton_speech_core::{
    Error, Result,
    encoding::Encoding,
    model_folder::{self, read_json},
    safetensors::Weights,
};

use crate::model_file::{Dimensions, ModelWriter};

/// Every Whisper model has at least this many tokens for text. whisper.cpp names the special tokens itself.
const TEXT_TOKENS: usize = 50_256;

/// Writes the model file. A failure leaves no partial file.
pub(crate) fn convert(folder: &Path, target: &Path) -> Result<()> {
    let model = read_dimensions(folder)?;
    let vocabulary = read_vocabulary(folder, &model)?;
    let weights = Weights::open(folder)?;
    model_folder::create(target, |output| write(output, target, &model, &vocabulary, &weights))
}

fn write(output: impl Write, path: &Path, model: &Dimensions, vocabulary: &[Vec<u8>], weights: &Weights) -> Result<()> {
    let failed = Error::writing(path);
    let mut writer = write_front(output, model, vocabulary).map_err(&failed)?;
    for tensor in tensors::of(model) {
        let shape = tensor.stored_shape();
        writer.numbers(&[shape.len(), tensor.name.len(), tensor.encoding as usize]).map_err(&failed)?;
        writer.numbers(&shape).map_err(&failed)?;
        writer.bytes(tensor.name.as_bytes()).map_err(&failed)?;
        let append = |values: &[f32]| writer.bytes(&tensor.encoding.encode(values)).map_err(&failed);
        weights.read(&tensor.source, &tensor.shape, append)?;
    }
    writer.finish().map_err(failed)
}

/// Writes everything before the tensors.
fn write_front<W: Write>(output: W, model: &Dimensions, vocabulary: &[Vec<u8>]) -> io::Result<ModelWriter<W>> {
    let mut writer = ModelWriter::begin(output, model)?;
    let filters = mel::filters(model.num_mel_bins.try_into().map_err(io::Error::other)?);
    writer.numbers(&[model.num_mel_bins, mel::FREQUENCIES.into()])?;
    writer.bytes(&Encoding::F32.encode(&filters))?;
    writer.numbers(&[vocabulary.len()])?;
    for token in vocabulary {
        writer.numbers(&[token.len()])?;
        writer.bytes(token)?;
    }
    Ok(writer)
}

fn read_dimensions(folder: &Path) -> Result<Dimensions> {
    #[derive(Deserialize)]
    struct Preprocessor {
        feature_size: usize,
        hop_length: usize,
        n_fft: usize,
        sampling_rate: usize,
    }

    model_folder::require_type(folder, "whisper")?;
    let model: Dimensions = read_json(folder, "config.json")?;
    if !is_supported(&model) {
        return Err(Error::BadModel("config.json has sizes that no Whisper model has".into()));
    }
    let Preprocessor { feature_size, hop_length, n_fft, sampling_rate } =
        read_json(folder, "preprocessor_config.json")?;
    if (feature_size, hop_length, n_fft, sampling_rate) != (model.num_mel_bins, 160, 400, 16_000) {
        return Err(Error::BadModel("preprocessor_config.json describes other audio than Whisper's".into()));
    }
    Ok(model)
}

/// The limits are those of `large-v3`. Each attention head of Whisper is 64 values wide.
fn is_supported(model: &Dimensions) -> bool {
    let heads = model.encoder_attention_heads;
    (51_864..=51_866).contains(&model.vocab_size)
        && (model.max_source_positions, model.max_target_positions) == (1500, 448)
        && (1..=20).contains(&heads)
        && (model.d_model, model.decoder_attention_heads) == (64 * heads, heads)
        && [model.encoder_layers, model.decoder_layers].iter().all(|layers| (1..=32).contains(layers))
        && [80, 128].contains(&model.num_mel_bins)
}

/// The bytes of each token, in the order of their ids.
fn read_vocabulary(folder: &Path, model: &Dimensions) -> Result<Vec<Vec<u8>>> {
    let ids: HashMap<String, usize> = read_json(folder, "vocab.json")?;
    let spellings: HashMap<usize, &str> = ids.iter().map(|(spelling, &id)| (id, spelling.as_str())).collect();
    let alphabet = alphabet();
    let token = |id| spellings.get(&id)?.chars().map(|letter| alphabet.get(&letter).copied()).collect();
    let tokens: Option<Vec<Vec<u8>>> = (0..ids.len()).map(token).collect();
    // whisper.cpp looks up the token for a space, and crashes without it.
    tokens
        .filter(|tokens| (TEXT_TOKENS..=model.vocab_size).contains(&tokens.len()) && tokens.contains(&vec![b' ']))
        .ok_or_else(|| Error::BadModel("vocab.json is not the vocabulary of Whisper".into()))
}

/// The vocabulary spells each byte as a letter: visible bytes as in Latin-1, the others as U+0100 and following.
fn alphabet() -> HashMap<char, u8> {
    let (visible, others): (Vec<u8>, Vec<u8>) =
        (0..=u8::MAX).partition(|&byte| byte.is_ascii_graphic() || (byte > 0xa0 && byte != 0xad));
    visible.into_iter().map(|byte| (char::from(byte), byte)).chain(('\u{100}'..).zip(others)).collect()
}
