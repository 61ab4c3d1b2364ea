//! The models that `--speech-model` can name, and their published files.

use std::{
    path::{Path, PathBuf},
    str::FromStr,
};

use thiserror::Error;

/// `auto` takes `small` with this many processors. It costs 3.5 times as much as `base`, so an hour of speech then
/// takes about as long as with `base` on two processors.
const SMALL_PROCESSORS_MIN: usize = 8;
/// The memory that `small` also needs. A machine with 8 GiB reports a little less than that.
const SMALL_MEMORY_BYTES_MIN: u64 = 7 * 1024 * 1024 * 1024;

/// The value of `--speech-model`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ModelChoice(Choice);

#[derive(Debug, Clone, PartialEq, Eq)]
enum Choice {
    Off,
    Auto,
    This(Model),
}

/// The value is neither a known name nor a folder.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error("`{0}` is neither auto, tiny, base, small or off, nor a folder such as ./{0}")]
pub struct ModelChoiceError(String);

/// The source of a model.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Model {
    Published(&'static Published),
    Folder(PathBuf),
}

/// The repository `openai/whisper-NAME` of Hugging Face, at one commit.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Published {
    pub(super) name: &'static str,
    pub(super) commit: &'static str,
    pub(super) files: [PublishedFile; 4],
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct PublishedFile {
    pub(super) name: &'static str,
    pub(super) bytes: u64,
    pub(super) sha256: &'static str,
}

impl FromStr for ModelChoice {
    type Err = ModelChoiceError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Ok(Self(match text {
            "off" => Choice::Off,
            // `VARIABLE=` in an environment file results in an empty text.
            "auto" | "" => Choice::Auto,
            "tiny" => Choice::This(Model::Published(&TINY)),
            "base" => Choice::This(Model::Published(&BASE)),
            "small" => Choice::This(Model::Published(&SMALL)),
            // A path may appear later, as on a disk that is not mounted yet. A single unknown word is a typing error.
            _ if text.contains('/') || Path::new(text).is_dir() => Choice::This(Model::Folder(text.into())),
            _ => return Err(ModelChoiceError(text.to_owned())),
        }))
    }
}

impl ModelChoice {
    /// The model for a machine of this size, or `None` if speech recognition is off.
    pub(super) fn model(&self, processors: usize, memory_bytes: u64) -> Option<Model> {
        let affords_small = processors >= SMALL_PROCESSORS_MIN && memory_bytes >= SMALL_MEMORY_BYTES_MIN;
        match &self.0 {
            Choice::Off => None,
            Choice::Auto => Some(Model::Published(if affords_small { &SMALL } else { &BASE })),
            Choice::This(model) => Some(model.clone()),
        }
    }
}

impl Model {
    /// The name for administrators.
    pub(super) fn name(&self) -> String {
        match self {
            Self::Published(model) => model.name.to_owned(),
            Self::Folder(folder) => folder.display().to_string(),
        }
    }
}

impl Published {
    pub(super) fn bytes(&self) -> u64 {
        self.files.iter().map(|file| file.bytes).sum()
    }
}

/// The files of every model.
pub(super) fn file_names() -> impl Iterator<Item = &'static str> {
    TINY.files.iter().map(|file| file.name)
}

static TINY: Published = Published {
    name: "tiny",
    commit: "169d4a4341b33bc18d8881c4b69c2e104e1cc0af",
    files: [
        config(1_983, "ffdccec4f3211f4c63310f2b7098f309fe70f3952cedc5e4d11e43f5b2379b98"),
        PREPROCESSOR,
        VOCABULARY,
        weights(151_061_672, "7ebd0e69e78190ffe1438491fa05cc1f5c1aa3a4c4db3bc1723adbb551ea2395"),
    ],
};

static BASE: Published = Published {
    name: "base",
    commit: "e37978b90ca9030d5170a5c07aadb050351a65bb",
    files: [
        config(1_983, "a153c53883a6799b6f056b4a8d1a515c9926d03994682ba88a7616618d7da0c1"),
        PREPROCESSOR,
        VOCABULARY,
        weights(290_403_936, "07cadb9f25677c8d50df603e66a98fbd842cce45047139baeb16e6219a1e807b"),
    ],
};

static SMALL: Published = Published {
    name: "small",
    commit: "973afd24965f72e36ca33b3055d56a652f456b4d",
    files: [
        config(1_967, "e6a2b489da1b5aed65a8eb8d1e7466fa867ad5643a8bc138ba708bd56b2875c4"),
        PREPROCESSOR,
        VOCABULARY,
        weights(966_995_080, "1d7734884874f1a1513ed9aa760a4f8e97aaa02fd6d93a3a85d27b2ae9ca596b"),
    ],
};

const PREPROCESSOR: PublishedFile = PublishedFile {
    name: "preprocessor_config.json",
    bytes: 184_990,
    sha256: "9b5cd03a36fbb8a627c64d98a5b5b126ead95a77720723944487311f0110b666",
};

const VOCABULARY: PublishedFile = PublishedFile {
    name: "vocab.json",
    bytes: 835_550,
    sha256: "8f680bba319e01a653d2e8a5dbc17a9157179e0576e6ce74ce0c06356c6e24f9",
};

const fn config(bytes: u64, sha256: &'static str) -> PublishedFile {
    PublishedFile { name: "config.json", bytes, sha256 }
}

const fn weights(bytes: u64, sha256: &'static str) -> PublishedFile {
    PublishedFile { name: "model.safetensors", bytes, sha256 }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chosen(text: &str, processors: usize, memory_gib: u64) -> Option<String> {
        text.parse::<ModelChoice>().unwrap().model(processors, memory_gib << 30).map(|model| model.name())
    }

    #[test]
    fn auto_takes_small_only_with_enough_processors_and_memory() {
        let models = [(8, 8), (7, 64), (32, 4)].map(|(processors, gib)| chosen("auto", processors, gib).unwrap());
        assert_eq!(models, ["small", "base", "base"]);
        assert_eq!(chosen("", 2, 2).unwrap(), "base");
    }

    #[test]
    fn names_and_folders_apply_on_any_machine() {
        for text in ["tiny", "base", "small", "./off", "/not/mounted/yet", "src"] {
            assert_eq!(chosen(text, 1, 1).unwrap(), text);
        }
        assert_eq!(chosen("off", 64, 64), None);
        assert!("medium".parse::<ModelChoice>().unwrap_err().to_string().contains("./medium"));
    }
}
