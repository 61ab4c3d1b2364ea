//! Converts a very small model with Whisper's structure, intact and damaged.

use std::fs;

use serde_json::{Map, Value, json};
use tempfile::TempDir;
use triton_speech_core::safetensors;

use super::*;
use crate::{
    model_file::ModelFile,
    recognition::{Language, Listener, Whisper},
    test_audio::tone,
};

fn config() -> Value {
    json!({"model_type": "whisper", "vocab_size": 51_865, "max_source_positions": 1500, "max_target_positions": 448,
        "d_model": 64, "encoder_attention_heads": 1, "decoder_attention_heads": 1, "encoder_layers": 1,
        "decoder_layers": 1, "num_mel_bins": 80})
}

/// The weights repeat three values that both `F32` and `F16` represent exactly.
fn weights(dtype: &str, first: f32) -> Vec<u8> {
    let encoding = if dtype == "F32" { Encoding::F32 } else { Encoding::F16 };
    let pattern = encoding.encode(&[first, -0.25, 0.125]);
    let (mut index, mut data) = (Map::new(), Vec::new());
    index.insert("__metadata__".into(), json!({"format": "pt"}));
    for tensor in tensors::of(&serde_json::from_value(config()).unwrap()) {
        let (start, count) = (data.len(), tensor.shape.iter().product::<usize>());
        data.extend_from_slice(&pattern.repeat(count)[..count * pattern.len() / 3]);
        let entry = json!({"dtype": dtype, "shape": tensor.shape, "data_offsets": [start, data.len()]});
        index.insert(tensor.source, entry);
    }
    let index = serde_json::to_vec(&index).unwrap();
    [&(index.len() as u64).to_le_bytes()[..], &index, &data].concat()
}

fn folder(dtype: &str) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let spelling = |id: usize| if id == 0 { "\u{120}".to_owned() } else { format!("\u{120}{id}") };
    let vocabulary: Map<String, Value> = (0..TEXT_TOKENS).map(|id| (spelling(id), id.into())).collect();
    let preprocessor = json!({"feature_size": 80, "hop_length": 160, "n_fft": 400, "sampling_rate": 16_000});
    let files = [("config", config()), ("preprocessor_config", preprocessor), ("vocab", vocabulary.into())];
    for (name, content) in files {
        fs::write(folder.path().join(format!("{name}.json")), content.to_string()).unwrap();
    }
    fs::write(folder.path().join(safetensors::NAME), weights(dtype, 0.5)).unwrap();
    folder
}

fn converted(folder: &TempDir) -> Result<Vec<u8>> {
    let target = folder.path().join("out");
    let result = convert(folder.path(), &target);
    assert_eq!(target.exists(), result.is_ok());
    result.map(|()| fs::read(target).unwrap())
}

#[test]
fn f32_and_f16_weights_give_the_same_file_and_whisper_runs_it() {
    let file = converted(&folder("F32")).unwrap();
    assert!(file == converted(&folder("F16")).unwrap());
    let mut whisper = Whisper::load(ModelFile::read(&file[..]).unwrap(), 1).unwrap();
    let hearing = whisper.listen(tone(1, 0.1), Language::parse("yue").unwrap()).unwrap();
    assert!(!hearing.tokens.is_empty() && hearing.tokens.iter().all(|token| token.bytes[0] == b' '));
}

#[test]
fn a_damaged_model_file_is_refused() {
    let file = converted(&folder("F16")).unwrap();
    let mut flipped = file.clone();
    flipped[file.len() / 2] ^= 1;
    for damaged in [&flipped[..], &file[..file.len() - 1], &file[..48], &file[..5], &file[1..], &[]] {
        assert_eq!(ModelFile::read(damaged).err().map(|error| error.exit_code()), Some(3));
    }
}

#[test]
fn a_damaged_or_foreign_folder_gets_a_clear_error() {
    let config_with = |key: &str, value: Value| {
        let mut config = config();
        config[key] = value;
        config.to_string().into_bytes()
    };
    let intact = weights("F16", 0.5);
    let cases = [
        ("config.json", config_with("model_type", "bert".into()), "of the type \"bert\""),
        ("config.json", config_with("d_model", u64::MAX.into()), "sizes that no Whisper model has"),
        ("config.json", config_with("decoder_layers", 2.into()), "lacks the tensor model.decoder.layers.1."),
        ("config.json", config_with("vocab_size", 51_866.into()), "another size for model.decoder.embed_tokens"),
        ("preprocessor_config.json", b"<html>".to_vec(), "preprocessor_config.json is invalid"),
        ("vocab.json", br#"{"a": 0}"#.to_vec(), "not the vocabulary of Whisper"),
        (safetensors::NAME, b"version https://git-lfs".to_vec(), "not in the safetensors format"),
        (safetensors::NAME, intact[..intact.len() - 1].to_vec(), "is incomplete"),
        (safetensors::NAME, weights("I16", 0.5), "of the type \"I16\""),
        (safetensors::NAME, weights("F16", f32::NAN), "invalid numbers"),
    ];
    let folder = folder("F16");
    for (name, content, expected) in cases {
        let path = folder.path().join(name);
        let original = fs::read(&path).unwrap();
        fs::write(&path, content).unwrap();
        let error = converted(&folder).unwrap_err();
        assert!(error.exit_code() == 3 && error.to_string().contains(expected), "{error}");
        fs::write(&path, original).unwrap();
    }
    fs::remove_file(folder.path().join("vocab.json")).unwrap();
    assert!(converted(&folder).unwrap_err().to_string().contains("has no file vocab.json"));
}

#[test]
fn the_mel_filters_are_those_of_the_published_models() {
    let filters = mel::filters(80);
    for (filter, frequency, published) in [(0, 1, 0.024_863), (40, 43, 0.014_736), (79, 192, 0.003_165), (79, 100, 0.0)]
    {
        assert!((filters[filter * 201 + frequency] - published).abs() < 1e-6, "{filter} {frequency}");
    }
}
