//! Converts a folder with a few tensors, intact and damaged. `make test-release` converts and runs the real model.

use std::fs;

use serde_json::{Map, Value, json};
use tempfile::TempDir;

use super::*;

/// The name, the shape and the only value of each tensor.
const TENSORS: [(&str, &[usize], f32); 4] = [
    ("decoder.lstm.bias_hh_l1", &[3], 0.25),
    ("decoder.lstm.bias_ih_l1", &[3], 1.0),
    ("encoder.layers.0.conv.norm.num_batches_tracked", &[], 7.0),
    ("encoder.layers.0.self_attn.q_proj.weight", &[1, 32], 0.5),
];

fn weights(tensors: &[(&str, &[usize], f32)]) -> Vec<u8> {
    let mut index = Map::new();
    let mut data = Vec::new();
    for &(name, shape, value) in tensors {
        let start = data.len();
        data.extend(value.to_le_bytes().repeat(shape.iter().product::<usize>().min(64)));
        index.insert(name.into(), json!({"dtype": "F32", "shape": shape, "data_offsets": [start, data.len()]}));
    }
    let index = Value::from(index).to_string().into_bytes();
    [&(index.len() as u64).to_le_bytes()[..], &index, &data].concat()
}

fn folder() -> TempDir {
    let encoder = json!({"conv_kernel_size": 9, "hidden_size": 32, "intermediate_size": 32, "max_position_embeddings": 9,
        "num_attention_heads": 1, "num_hidden_layers": 1, "subsampling_conv_channels": 1, "subsampling_factor": 8});
    let config = json!({"model_type": "parakeet_tdt", "blank_token_id": 2, "decoder_hidden_size": 32, "durations": [0, 1],
        "encoder_config": encoder, "hidden_act": "relu", "num_decoder_layers": 2, "vocab_size": 3});
    let processor = json!({"feature_extractor": {"feature_size": 128, "hop_length": 160, "n_fft": 512,
        "preemphasis": 0.97, "sampling_rate": 16_000, "win_length": 400}});
    let tokenizer = json!({"model": {"vocab": {"<unk>": 0, "7": 1}}});
    let folder = tempfile::tempdir().unwrap();
    for (name, content) in [("config", config), ("processor_config", processor), ("tokenizer", tokenizer)] {
        fs::write(folder.path().join(format!("{name}.json")), content.to_string()).unwrap();
    }
    fs::write(folder.path().join("model.safetensors"), weights(&TENSORS)).unwrap();
    folder
}

fn file_of(folder: &TempDir) -> Result<Vec<u8>> {
    let target = folder.path().join("out");
    let result = convert(folder.path(), &target);
    assert_eq!(target.exists(), result.is_ok());
    result.map(|()| fs::read(target).unwrap())
}

fn contains(file: &[u8], part: &[u8]) -> bool {
    file.windows(part.len()).any(|window| window == part)
}

#[test]
fn biases_are_added_and_matrices_get_8_bits() {
    let file = file_of(&folder()).unwrap();
    assert!(file.starts_with(b"GGUF\x03\0\0\0\x02\0") && file.len().is_multiple_of(ALIGNMENT));
    assert!(contains(&file, b"pred.lstm.1.bias") && contains(&file, b"enc.blocks.0.attn.linear_q.weight"));
    let (bias, matrix) = file[file.len() - 3 * ALIGNMENT..].split_at(ALIGNMENT);
    assert_eq!(bias[..12], 1.25_f32.to_le_bytes().repeat(3));
    assert_eq!(matrix[2..34], [127; 32]);
}

#[test]
#[cfg(target_arch = "x86_64")]
fn only_the_matrices_of_the_encoder_get_6_bits() {
    let encoding = |source| converted(source, &[8, 1024]).unwrap().encoding;
    assert!(matches!(encoding("encoder.layers.0.self_attn.q_proj.weight"), Encoding::Q6));
    assert!(matches!(encoding("encoder.layers.0.self_attn.bias_u"), Encoding::F32));
    assert!(matches!(encoding("joint.head.weight"), Encoding::Q8));
}

#[test]
fn digits_are_no_control_tokens() {
    let kinds = [3_i32, 1, 3].map(i32::to_le_bytes).concat();
    assert!(contains(&file_of(&folder()).unwrap(), &kinds));
}

#[test]
fn damaged_or_foreign_folder_gets_a_clear_error() {
    let intact = weights(&TENSORS);
    let cases = [
        ("config.json", br#"{"model_type": "whisper"}"#.to_vec(), "of the type \"whisper\""),
        ("processor_config.json", b"<html>".to_vec(), "processor_config.json is invalid"),
        ("tokenizer.json", br#"{"model": {"vocab": {"a": 1}}}"#.to_vec(), "other tokens than config.json"),
        ("model.safetensors", intact[..intact.len() - 1].to_vec(), "is incomplete"),
        ("model.safetensors", weights(&TENSORS[1..]), "lacks the tensor decoder.lstm.bias_hh_l1"),
        ("model.safetensors", weights(&[("huge", &[1 << 30, 1 << 30], 0.0)]), "huge is too large"),
    ];
    for (name, content, expected) in cases {
        let folder = folder();
        fs::write(folder.path().join(name), content).unwrap();
        let error = file_of(&folder).unwrap_err();
        assert!(error.exit_code() == 3 && error.to_string().contains(expected), "{error}");
    }
}
