//! Reads tensors from `model.safetensors` in small parts. The crate `safetensors` needs the whole file in memory.

use std::{
    collections::BTreeMap,
    fs::File,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
};

use half::{bf16, f16};
use serde::Deserialize;

use crate::{Error, Result, encoding::BLOCK, model_folder};

pub const NAME: &str = "model.safetensors";
/// The index of the largest Whisper model has 150 kB.
const MAX_INDEX_BYTES: u64 = 4 << 20;
const VALUES_PER_PART: usize = 2048 * BLOCK;

pub struct Weights {
    file: File,
    path: PathBuf,
    index: BTreeMap<String, Entry>,
    data_start: u64,
    data_bytes: u64,
}

/// The index also has an entry `__metadata__`, which has none of these fields.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Entry {
    dtype: String,
    shape: Vec<usize>,
    data_offsets: (u64, u64),
}

impl Weights {
    pub fn open(folder: &Path) -> Result<Self> {
        Self::from_file(model_folder::open(folder, NAME)?, folder.join(NAME))
    }

    fn from_file(file: File, path: PathBuf) -> Result<Self> {
        let file_bytes = file.metadata().map_err(Error::reading(&path))?.len();
        let after_length = file_bytes.checked_sub(8).ok_or_else(|| damaged("is incomplete"))?;
        let mut length = [0; 8];
        file.read_exact_at(&mut length, 0).map_err(Error::reading(&path))?;
        let index_bytes = u64::from_le_bytes(length);
        if index_bytes > MAX_INDEX_BYTES {
            return Err(damaged("is not in the safetensors format"));
        }
        let data_bytes = after_length.checked_sub(index_bytes).ok_or_else(|| damaged("is incomplete"))?;
        let mut index = vec![0; usize::try_from(index_bytes).expect("the index is small")];
        file.read_exact_at(&mut index, 8).map_err(Error::reading(&path))?;
        let index = serde_json::from_slice(&index).map_err(|error| damaged(&format!("has a bad index ({error})")))?;
        Ok(Self { file, path, index, data_start: 8 + index_bytes, data_bytes })
    }

    /// The name and the shape of each tensor, with the outermost dimension first.
    pub fn tensors(&self) -> impl Iterator<Item = (&str, &[usize])> {
        let entries = self.index.iter().filter(|(_, entry)| !entry.dtype.is_empty());
        entries.map(|(name, entry)| (name.as_str(), entry.shape.as_slice()))
    }

    /// Passes the values of a tensor to `consume`, in parts that do not split a block.
    pub fn read(&self, name: &str, shape: &[usize], mut consume: impl FnMut(&[f32]) -> Result<()>) -> Result<()> {
        let entry = self.index.get(name).ok_or_else(|| damaged(&format!("lacks the tensor {name}")))?;
        let (width, decode): (usize, fn(&[u8]) -> f32) = match entry.dtype.as_str() {
            "F32" => (4, |bytes| f32::from_le_bytes([bytes[0], bytes[1], bytes[2], bytes[3]])),
            "F16" => (2, |bytes| f16::from_le_bytes([bytes[0], bytes[1]]).to_f32()),
            "BF16" => (2, |bytes| bf16::from_le_bytes([bytes[0], bytes[1]]).to_f32()),
            other => return Err(damaged(&format!("has weights of the type {other:?}, not F32, F16 or BF16"))),
        };
        let total_bytes = shape.iter().fold(width, |bytes, &size| bytes.saturating_mul(size));
        let (start, end) = entry.data_offsets;
        if entry.shape != shape || end.checked_sub(start) != Some(total_bytes as u64) {
            return Err(damaged(&format!("has another size for {name} than config.json")));
        }
        if end > self.data_bytes {
            return Err(damaged("is incomplete"));
        }
        for done in (0..total_bytes).step_by(width * VALUES_PER_PART) {
            let mut part = vec![0; (total_bytes - done).min(width * VALUES_PER_PART)];
            let offset = self.data_start + start + done as u64;
            self.file.read_exact_at(&mut part, offset).map_err(Error::reading(&self.path))?;
            let values: Vec<f32> = part.chunks_exact(width).map(decode).collect();
            // The comparison also fails for NaN.
            if !values.iter().all(|value| value.abs() <= f16::MAX.to_f32_const()) {
                return Err(damaged(&format!("has invalid numbers in {name}")));
            }
            consume(&values)?;
        }
        Ok(())
    }
}

fn damaged(fault: &str) -> Error {
    Error::BadModel(format!("{NAME} {fault}"))
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use proptest::prelude::*;
    use serde_json::json;

    use super::*;
    use crate::audio::tests::seeded;

    proptest! {
        #![proptest_config(seeded(200))]

        #[test]
        fn weights_are_read_only_from_inside_the_file(
            start in prop_oneof![0..80_u64, any::<u64>()],
            length in prop_oneof![Just(16), any::<u64>()],
            cut in prop_oneof![Just(0), 0..160_usize],
        ) {
            let entry = json!({"t": {"dtype": "F32", "shape": [4], "data_offsets": [start, start.wrapping_add(length)]}});
            let index = entry.to_string().into_bytes();
            let bytes = [&(index.len() as u64).to_le_bytes()[..], &index, &[0; 64]].concat();
            let mut file = tempfile::tempfile().unwrap();
            file.write_all(&bytes[..bytes.len().saturating_sub(cut)]).unwrap();
            let result = Weights::from_file(file, "file".into()).and_then(|weights| weights.read("t", &[4], |_| Ok(())));
            let fits = length == 16 && start.saturating_add(16 + cut as u64) <= 64;
            prop_assert_eq!(result.err().map(|error| error.exit_code()), (!fits).then_some(3));
        }
    }
}
