//! Describes a model with the keys that transcribe.cpp reads.

use std::{collections::HashMap, path::Path};

use serde::Deserialize;
use triton_speech_core::{Error, Result, model_folder::read_json};

use super::gguf::Value::{self, Float, Number, Numbers, Text, Texts};

/// The engine leaves control tokens out of its text.
const NORMAL_TOKEN: i32 = 1;
const CONTROL_TOKEN: i32 = 3;

type Keys = Vec<(&'static str, Value)>;

#[derive(Deserialize)]
struct Config {
    blank_token_id: u32,
    decoder_hidden_size: u32,
    durations: Vec<i32>,
    #[serde(rename = "encoder_config")]
    encoder: Encoder,
    hidden_act: String,
    num_decoder_layers: u32,
    vocab_size: u32,
}

#[derive(Deserialize)]
struct Encoder {
    conv_kernel_size: u32,
    hidden_size: u32,
    intermediate_size: u32,
    max_position_embeddings: u32,
    num_attention_heads: u32,
    num_hidden_layers: u32,
    subsampling_conv_channels: u32,
    subsampling_factor: u32,
}

#[derive(Deserialize)]
struct Processor {
    feature_extractor: Features,
}

#[derive(Deserialize)]
struct Features {
    feature_size: u32,
    hop_length: u32,
    n_fft: u32,
    preemphasis: f32,
    sampling_rate: u32,
    win_length: u32,
}

#[derive(Deserialize)]
struct Tokenizer {
    model: Vocabulary,
}

#[derive(Deserialize)]
struct Vocabulary {
    vocab: HashMap<String, u32>,
}

pub(super) fn read(folder: &Path) -> Result<Keys> {
    let config: Config = read_json(folder, "config.json")?;
    let Processor { feature_extractor } = read_json(folder, "processor_config.json")?;
    let Tokenizer { model: vocabulary } = read_json(folder, "tokenizer.json")?;
    let tokens = of_tokens(vocabulary, &config)?;
    Ok([of_network(config), of_audio(&feature_extractor)?, tokens].into_iter().flatten().collect())
}

fn of_network(config: Config) -> Keys {
    let encoder = config.encoder;
    vec![
        ("general.architecture", Text("parakeet".into())),
        ("stt.variant", Text("tdt-0.6b-v3".into())),
        ("stt.parakeet.encoder.n_layers", Number(encoder.num_hidden_layers)),
        ("stt.parakeet.encoder.d_model", Number(encoder.hidden_size)),
        ("stt.parakeet.encoder.n_heads", Number(encoder.num_attention_heads)),
        ("stt.parakeet.encoder.d_ff", Number(encoder.intermediate_size)),
        ("stt.parakeet.encoder.conv_kernel", Number(encoder.conv_kernel_size)),
        ("stt.parakeet.encoder.subsampling_factor", Number(encoder.subsampling_factor)),
        ("stt.parakeet.encoder.subsampling_channels", Number(encoder.subsampling_conv_channels)),
        ("stt.parakeet.encoder.pos_emb_max_len", Number(encoder.max_position_embeddings)),
        ("stt.parakeet.predictor.hidden", Number(config.decoder_hidden_size)),
        ("stt.parakeet.predictor.n_layers", Number(config.num_decoder_layers)),
        ("stt.parakeet.predictor.vocab", Number(config.vocab_size)),
        ("stt.parakeet.joint.hidden", Number(config.decoder_hidden_size)),
        ("stt.parakeet.joint.num_extra_outputs", Number(u32::try_from(config.durations.len()).unwrap_or(u32::MAX))),
        ("stt.parakeet.joint.activation", Text(config.hidden_act)),
        ("stt.parakeet.tdt.durations", Numbers(config.durations)),
    ]
}

fn of_audio(features: &Features) -> Result<Keys> {
    if features.sampling_rate != 16_000 {
        return Err(Error::BadModel("processor_config.json describes other audio than 16 kHz".into()));
    }
    Ok(vec![
        ("stt.frontend.type", Text("mel".into())),
        ("stt.frontend.num_mels", Number(features.feature_size)),
        ("stt.frontend.sample_rate", Number(features.sampling_rate)),
        ("stt.frontend.n_fft", Number(features.n_fft)),
        ("stt.frontend.win_length", Number(features.win_length)),
        ("stt.frontend.hop_length", Number(features.hop_length)),
        ("stt.frontend.window", Text("hann".into())),
        ("stt.frontend.normalize", Text("per_feature".into())),
        ("stt.frontend.dither", Float(0.0)),
        ("stt.frontend.pre_emphasis", Float(features.preemphasis)),
        ("stt.frontend.f_min", Float(0.0)),
        ("stt.frontend.f_max", Float(8000.0)),
    ])
}

/// The blank token follows the vocabulary.
fn of_tokens(Vocabulary { vocab }: Vocabulary, config: &Config) -> Result<Keys> {
    let mut entries: Vec<(u32, String)> = vocab.into_iter().map(|(token, id)| (id, token)).collect();
    entries.push((config.blank_token_id, "<blank>".into()));
    entries.sort();
    if !entries.iter().map(|(id, _)| *id).eq(0..config.vocab_size) {
        return Err(Error::BadModel("tokenizer.json has other tokens than config.json".into()));
    }
    let tokens: Vec<String> = entries.into_iter().map(|(_, token)| token).collect();
    // The list `added_tokens` would not do, because it also has the digits.
    let kind =
        |token: &String| if token.starts_with('<') && token.ends_with('>') { CONTROL_TOKEN } else { NORMAL_TOKEN };
    Ok(vec![
        ("tokenizer.ggml.model", Text("bpe".into())),
        ("tokenizer.ggml.unknown_token_id", Number(0)),
        ("tokenizer.ggml.blank_token_id", Number(config.blank_token_id)),
        ("tokenizer.ggml.token_type", Numbers(tokens.iter().map(kind).collect())),
        ("tokenizer.ggml.tokens", Texts(tokens)),
    ])
}
