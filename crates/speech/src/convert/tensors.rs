//! The tensors of a Whisper model, with their names in both formats.

use triton_speech_core::encoding::Encoding;

use crate::model_file::Dimensions;

pub(super) struct Tensor {
    /// The name in `model.safetensors`.
    pub(super) source: String,
    /// The name in whisper.cpp.
    pub(super) name: String,
    /// The outermost dimension comes first.
    pub(super) shape: Vec<usize>,
    pub(super) encoding: Encoding,
}

impl Tensor {
    /// The shape as whisper.cpp expects it: innermost dimension first, and the bias of a convolution as a column.
    pub(super) fn stored_shape(&self) -> Vec<usize> {
        let is_column = self.name.starts_with("encoder.conv") && self.shape.len() == 1;
        is_column.then_some(1).into_iter().chain(self.shape.iter().rev().copied()).collect()
    }
}

/// All tensors that a model of this size must have.
pub(super) fn of(model: &Dimensions) -> Vec<Tensor> {
    let width = model.d_model;
    let mut list = List(Vec::new());
    list.layer("encoder.conv1", "encoder.conv1", &[width, model.num_mel_bins, 3]);
    list.layer("encoder.conv2", "encoder.conv2", &[width, width, 3]);
    list.layer("encoder.layer_norm", "encoder.ln_post", &[width]);
    list.layer("decoder.layer_norm", "decoder.ln", &[width]);
    list.weight("decoder.embed_tokens", "decoder.token_embedding", &[model.vocab_size, width]);
    let halves = [
        ("encoder", model.max_source_positions, model.encoder_layers),
        ("decoder", model.max_target_positions, model.decoder_layers),
    ];
    for (half, positions, layers) in halves {
        let (source, name) = (format!("{half}.embed_positions.weight"), format!("{half}.positional_embedding"));
        list.add(&source, name, &[positions, width], Encoding::F32);
        for index in 0..layers {
            let (source, name) = (format!("{half}.layers.{index}"), format!("{half}.blocks.{index}"));
            list.attention(&format!("{source}.self_attn"), &format!("{name}.attn"), width);
            if half == "decoder" {
                list.attention(&format!("{source}.encoder_attn"), &format!("{name}.cross_attn"), width);
            }
            list.layer(&format!("{source}.final_layer_norm"), &format!("{name}.mlp_ln"), &[width]);
            list.layer(&format!("{source}.fc1"), &format!("{name}.mlp.0"), &[4 * width, width]);
            list.layer(&format!("{source}.fc2"), &format!("{name}.mlp.2"), &[width, 4 * width]);
        }
    }
    list.0
}

struct List(Vec<Tensor>);

impl List {
    fn attention(&mut self, source: &str, name: &str, width: usize) {
        self.layer(&format!("{source}_layer_norm"), &format!("{name}_ln"), &[width]);
        self.weight(&format!("{source}.k_proj"), &format!("{name}.key"), &[width, width]);
        for (projection, role) in [("q_proj", "query"), ("v_proj", "value"), ("out_proj", "out")] {
            self.layer(&format!("{source}.{projection}"), &format!("{name}.{role}"), &[width, width]);
        }
    }

    /// Adds a weight and its bias.
    fn layer(&mut self, source: &str, name: &str, shape: &[usize]) {
        self.weight(source, name, shape);
        self.add(&format!("{source}.bias"), format!("{name}.bias"), &shape[..1], Encoding::F32);
    }

    fn weight(&mut self, source: &str, name: &str, shape: &[usize]) {
        let encoding = match shape.len() {
            1 => Encoding::F32,
            2 => Encoding::Q8,
            _ => Encoding::F16,
        };
        self.add(&format!("{source}.weight"), format!("{name}.weight"), shape, encoding);
    }

    fn add(&mut self, source: &str, name: String, shape: &[usize], encoding: Encoding) {
        self.0.push(Tensor { source: format!("model.{source}"), name, shape: shape.to_vec(), encoding });
    }
}
