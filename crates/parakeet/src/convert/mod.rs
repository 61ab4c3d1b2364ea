//! Converts a Parakeet model from a Hugging Face folder to the file that transcribe.cpp reads.

mod gguf;
mod keys;
#[cfg(test)]
mod tests;

use std::{io::Write, path::Path};

use triton_speech_core::{
    Error, Result,
    encoding::{BLOCK, Encoding, Q6_BLOCK},
    model_folder,
    safetensors::Weights,
};

use self::gguf::{ALIGNMENT, Tensor};

/// The largest tensor has 5 million values.
const VALUES_MAX: usize = 1 << 26;
/// The engine has one bias for each layer of the LSTM, so it gets the sum of these two.
const INPUT_BIAS: &str = "bias_ih";
const HIDDEN_BIAS: &str = "bias_hh";

/// The parts of names that differ in the engine. They are replaced in this order.
const RENAMED: [(&str, &str); 17] = [
    ("encoder.subsampling.layers.", "enc.pre_encode.conv."),
    ("encoder.subsampling.linear.", "enc.pre_encode.out."),
    ("encoder.layers.", "enc.blocks."),
    ("feed_forward", "ff"),
    ("norm_self_att", "norm_attn"),
    ("self_attn.relative_k_proj", "attn.linear_pos"),
    ("self_attn.q_proj", "attn.linear_q"),
    ("self_attn.k_proj", "attn.linear_k"),
    ("self_attn.v_proj", "attn.linear_v"),
    ("self_attn.o_proj", "attn.linear_out"),
    ("self_attn.bias_", "attn.pos_bias_"),
    ("wise_conv", "wise"),
    ("conv.norm.", "conv.bn."),
    ("decoder.embedding.", "pred.embed."),
    ("decoder.decoder_projector.", "joint.pred."),
    ("encoder_projector.", "joint.enc."),
    ("joint.head.", "joint.out."),
];

/// Writes the model file. A failure leaves no partial file.
pub fn convert(folder: &Path, target: &Path) -> Result<()> {
    model_folder::require_type(folder, "parakeet_tdt")?;
    let keys = keys::read(folder)?;
    let weights = Weights::open(folder)?;
    let needed =
        weights.tensors().filter(|(name, _)| !name.ends_with("num_batches_tracked") && !name.contains(HIDDEN_BIAS));
    let tensors = needed.map(|(name, shape)| Ok((name, converted(name, shape)?))).collect::<Result<Vec<_>>>()?;
    model_folder::create(target, |mut output| {
        let mut append = |bytes: &[u8]| output.write_all(bytes).map_err(Error::writing(target));
        append(&gguf::front(&keys, tensors.iter().map(|(_, tensor)| tensor)))?;
        for (source, tensor) in &tensors {
            append(&tensor.encoding.encode(&values(&weights, source, &tensor.shape)?))?;
            append(&vec![0; tensor.bytes().next_multiple_of(ALIGNMENT) - tensor.bytes()])?;
        }
        output.flush().map_err(Error::writing(target))
    })
}

fn converted(source: &str, shape: &[usize]) -> Result<Tensor> {
    if shape.iter().fold(1_usize, |count, &size| count.saturating_mul(size.max(1))) > VALUES_MAX {
        return Err(Error::BadModel(format!("the tensor {source} is too large")));
    }
    let name = engine_name(source);
    Ok(Tensor { encoding: encoding(&name, shape), name, shape: shape.to_vec() })
}

/// Only matrices are quantised. The engine cannot quantise convolutions, and would make a private copy of those in 16 bits.
fn encoding(name: &str, shape: &[usize]) -> Encoding {
    // The engine has a faster matrix product for 6 bits, but only for these processors.
    let prefers_6_bits = cfg!(target_arch = "x86_64") && name.starts_with("enc.blocks.");
    match shape {
        _ if name.contains("pos_bias") => Encoding::F32,
        [_, columns] if prefers_6_bits && columns % Q6_BLOCK == 0 => Encoding::Q6,
        [_, columns] if columns % BLOCK == 0 => Encoding::Q8,
        _ => Encoding::F32,
    }
}

fn engine_name(source: &str) -> String {
    match source.strip_prefix("decoder.lstm.").and_then(|rest| rest.rsplit_once("_l")) {
        Some(("weight_ih", layer)) => format!("pred.lstm.{layer}.Wx"),
        Some(("weight_hh", layer)) => format!("pred.lstm.{layer}.Wh"),
        Some((INPUT_BIAS, layer)) => format!("pred.lstm.{layer}.bias"),
        _ => RENAMED.iter().fold(source.to_owned(), |name, (theirs, ours)| name.replace(theirs, ours)),
    }
}

fn values(weights: &Weights, source: &str, shape: &[usize]) -> Result<Vec<f32>> {
    let mut all = Vec::new();
    weights.read(source, shape, |part| {
        all.extend_from_slice(part);
        Ok(())
    })?;
    if source.contains(INPUT_BIAS) {
        let hidden = values(weights, &source.replace(INPUT_BIAS, HIDDEN_BIAS), shape)?;
        all.iter_mut().zip(hidden).for_each(|(sum, value)| *sum += value);
    }
    Ok(all)
}
