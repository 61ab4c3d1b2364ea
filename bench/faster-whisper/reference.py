"""Runs faster-whisper as the reference for the case `speech`.

reference.py prepare FOLDER            downloads the model `base`, and converts it into FOLDER/ctranslate2
reference.py transcribe FOLDER AUDIO   prints the processor time and the number of words, as JSON
"""

# Only the environment of this benchmark has these packages.
# mypy: disable-error-code="import-not-found"

import json
import shutil
import sys
import time
from pathlib import Path
from typing import Any

import numpy as np
from ctranslate2.specs import WhisperSpec
from faster_whisper import WhisperModel, decode_audio
from huggingface_hub import hf_hub_download
from safetensors.numpy import load_file
from tokenizers import Tokenizer

REPOSITORY = "openai/whisper-base"
# web-svc/src/ingest/speech/models.rs pins the same commit.
COMMIT = "e37978b90ca9030d5170a5c07aadb050351a65bb"
FILES = ["config.json", "preprocessor_config.json", "vocab.json", "model.safetensors", "tokenizer.json"]


class Weights:
    """Copies weights into the layers of CTranslate2. Its own converter would need PyTorch, which has gigabytes."""

    def __init__(self, path: Path) -> None:
        self.tensors = {name.removeprefix("model."): tensor for name, tensor in load_file(path).items()}

    def linear(self, layer: Any, *names: str) -> None:
        """Several projections become one layer. The projection of keys has no bias."""
        weights = [self.tensors[f"{name}.weight"] for name in names]
        zeros = np.zeros(len(weights[0]), np.float32)
        layer.weight = np.concatenate(weights)
        layer.bias = np.concatenate([self.tensors.get(f"{name}.bias", zeros) for name in names])

    def norm(self, layer: Any, name: str) -> None:
        layer.gamma, layer.beta = self.tensors[f"{name}.weight"], self.tensors[f"{name}.bias"]

    def attention(self, block: Any, name: str, groups: list[list[str]]) -> None:
        self.norm(block.layer_norm, f"{name}_layer_norm")
        for layer, group in zip(block.linear, groups, strict=True):
            self.linear(layer, *(f"{name}.{projection}_proj" for projection in group))

    def half(self, half: Any, name: str) -> None:
        half.position_encodings.encodings = self.tensors[f"{name}.embed_positions.weight"]
        self.norm(half.layer_norm, f"{name}.layer_norm")
        for index, layer in enumerate(half.layer):
            prefix = f"{name}.layers.{index}"
            self.attention(layer.self_attention, f"{prefix}.self_attn", [["q", "k", "v"], ["out"]])
            if name == "decoder":
                self.attention(layer.attention, f"{prefix}.encoder_attn", [["q"], ["k", "v"], ["out"]])
            self.norm(layer.ffn.layer_norm, f"{prefix}.final_layer_norm")
            self.linear(layer.ffn.linear_0, f"{prefix}.fc1")
            self.linear(layer.ffn.linear_1, f"{prefix}.fc2")


def prepare(folder: Path) -> None:
    target = folder / "ctranslate2"
    if (target / "tokenizer.json").exists():
        return
    for file in FILES:
        hf_hub_download(REPOSITORY, file, revision=COMMIT, local_dir=folder)
    config = json.loads((folder / "config.json").read_text())
    spec = WhisperSpec(
        *(config[f"{half}_{size}"] for half in ("encoder", "decoder") for size in ("layers", "attention_heads"))
    )
    weights = Weights(folder / "model.safetensors")
    weights.half(spec.encoder, "encoder")
    weights.half(spec.decoder, "decoder")
    weights.linear(spec.encoder.conv1, "encoder.conv1")
    weights.linear(spec.encoder.conv2, "encoder.conv2")
    spec.decoder.embeddings.weight = spec.decoder.projection.weight = weights.tensors["decoder.embed_tokens.weight"]
    ids = Tokenizer.from_file(str(folder / "tokenizer.json")).get_vocab()
    timestamps = [f"<|{index / 50:.2f}|>" for index in range(config["vocab_size"] - len(ids))]
    spec.register_vocabulary(sorted(ids, key=ids.__getitem__) + timestamps)
    spec.config.suppress_ids = config["suppress_tokens"]
    spec.config.suppress_ids_begin = config["begin_suppress_tokens"]
    spec.config.lang_ids = list(range(ids["<|en|>"], ids["<|translate|>"]))
    spec.validate()
    spec.optimize(quantization="int8")
    target.mkdir(exist_ok=True)
    spec.save(str(target))
    shutil.copy(folder / "tokenizer.json", target)


def transcribe(folder: Path, audio: str) -> None:
    """The time leaves out starting Python and loading the model, because a server would do that once."""
    model = WhisperModel(str(folder / "ctranslate2"), device="cpu", compute_type="int8", cpu_threads=1)
    began = time.process_time()
    segments, _ = model.transcribe(decode_audio(audio), beam_size=1, temperature=0)
    words = sum(len(segment.text.split()) for segment in segments)
    print(json.dumps({"cpu_seconds": time.process_time() - began, "words": words}))


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["prepare", folder]:
            prepare(Path(folder))
        case ["transcribe", folder, audio]:
            transcribe(Path(folder), audio)
        case _:
            sys.exit(__doc__)
