//! The folder `models` of the data directory. It has the converted models of one setting, and perhaps an unfinished download.
//!
//! A model's file is named `KEY.CHECKSUM.ggml`, so one rename stores both the model and its checksum. The key
//! identifies the source.

use std::{
    io,
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
};

use rustix::io::Errno;
use tokio::fs;

use super::{
    error::SpeechError,
    models::{Family, Model},
    program::Program,
    published::Published,
};

const MIB: u64 = 1024 * 1024;
/// The space that a model leaves on the disk, so that it never takes the last space from videos.
const RESERVE_BYTES: u64 = 1024 * MIB;
/// The memory of one run of Parakeet. Two thirds are the weights, which all runs share.
pub(super) const PARAKEET_MIB: u32 = 1300;
const MODEL_SUFFIX: &str = ".ggml";
const DOWNLOAD_SUFFIX: &str = ".download";
const SCRATCH: &str = "unfinished.ggml";

pub(super) struct ModelStore {
    dir: PathBuf,
}

/// A converted model.
#[derive(Clone)]
pub(super) struct StoredModel {
    pub(super) family: Family,
    pub(super) path: PathBuf,
    bytes: u64,
    checksum: blake3::Hash,
}

/// A model before its conversion.
pub(super) struct Source {
    pub(super) family: Family,
    /// `None` for the folder of an operator.
    pub(super) published: Option<&'static Published>,
    /// Changes whenever the files change.
    key: String,
    /// The folder that has the files, or will have them after the download.
    pub(super) folder: PathBuf,
    bytes: u64,
}

impl ModelStore {
    pub(super) fn new(data_dir: &Path) -> Self {
        Self { dir: absolute(&data_dir.join("models")) }
    }

    pub(super) async fn source_of(&self, family: Family, model: &Model) -> Result<Source, SpeechError> {
        match model {
            Model::Published(model) => {
                let key = format!("{}-{}", model.name, &model.commit[..8]);
                let folder = self.dir.join(format!("{key}{DOWNLOAD_SUFFIX}"));
                Ok(Source { family, published: Some(model), key, folder, bytes: model.bytes() })
            }
            Model::Folder(folder) => folder_source(family, absolute(folder)).await,
        }
    }

    /// The model that was converted from this source. Its content is not verified.
    pub(super) async fn find(&self, source: &Source) -> Option<StoredModel> {
        let (path, checksum) = self.names().await.into_iter().find_map(|name| {
            let checksum = name.strip_prefix(&source.key)?.strip_prefix('.')?.strip_suffix(MODEL_SUFFIX)?;
            Some((self.dir.join(&name), checksum.parse().ok()?))
        })?;
        Some(StoredModel { family: source.family, bytes: fs::metadata(&path).await.ok()?.len(), path, checksum })
    }

    /// Creates the folder, and checks that the converted model and a download of this size fit.
    pub(super) async fn require_space(&self, source: &Source, download_bytes: u64) -> Result<(), SpeechError> {
        fs::create_dir_all(&self.dir).await.map_err(SpeechError::disk(&self.dir))?;
        let disk = rustix::fs::statvfs(&self.dir).map_err(io::Error::from).map_err(SpeechError::disk(&self.dir))?;
        // The conversion makes a model less than a third as large, or about half as large if it had 16-bit weights.
        let needed_bytes = download_bytes + source.bytes / 2 + RESERVE_BYTES;
        match needed_bytes.saturating_sub(disk.f_bavail.saturating_mul(disk.f_frsize)) {
            0 => Ok(()),
            missing => Err(SpeechError::NoSpace { dir: self.dir.clone(), missing_mib: missing.div_ceil(MIB) }),
        }
    }

    /// Converts and stores a model. Then deletes its download.
    pub(super) async fn add(&self, source: &Source, program: &Program) -> Result<StoredModel, SpeechError> {
        // The sandbox lets the program write to a whole directory, so the other models must not be in it.
        let scratch = self.dir.join(SCRATCH);
        delete(&scratch).await;
        self.require_space(source, 0).await?;
        let unfinished = scratch.join("model");
        let stored = async {
            fs::create_dir(&scratch).await.map_err(SpeechError::disk(&scratch))?;
            program.convert(&source.folder, &unfinished).await?;
            self.finish(&unfinished, source).await.map_err(SpeechError::disk(&unfinished))
        };
        let stored = stored.await;
        delete(&scratch).await;
        if stored.is_ok() && source.published.is_some() {
            delete(&source.folder).await;
        }
        stored
    }

    async fn finish(&self, unfinished: &Path, source: &Source) -> io::Result<StoredModel> {
        let file = fs::File::open(unfinished).await?;
        file.sync_all().await?;
        let (bytes, checksum) = (file.metadata().await?.len(), checksum_of(unfinished).await?);
        let path = self.dir.join(format!("{}.{checksum}{MODEL_SUFFIX}", source.key));
        fs::rename(unfinished, &path).await?;
        Ok(StoredModel { family: source.family, path, bytes, checksum })
    }

    /// Deletes the downloads and the models of earlier settings. Operators may keep their own folder of a model here.
    pub(super) async fn delete_all_but(&self, kept: &[StoredModel]) {
        for name in self.names().await {
            let path = self.dir.join(&name);
            if kept.iter().all(|model| model.path != path) && is_model_file(&name) {
                delete(&path).await;
            }
        }
    }

    /// An unreadable folder counts as empty. Storing a model in it then reports the cause.
    async fn names(&self) -> Vec<String> {
        let mut names = Vec::new();
        if let Ok(mut entries) = fs::read_dir(&self.dir).await {
            while let Ok(Some(entry)) = entries.next_entry().await {
                names.extend(entry.file_name().into_string());
            }
        }
        names
    }
}

impl StoredModel {
    /// Compares the file with its checksum, and deletes it if it is damaged.
    pub(super) async fn verify(&self) -> Result<(), SpeechError> {
        match checksum_of(&self.path).await {
            Ok(checksum) if checksum == self.checksum => Ok(()),
            // Other errors, such as too many open files, say nothing about the file.
            Err(error) if !matches!(Errno::from_io_error(&error), Some(Errno::IO | Errno::NOENT)) => {
                Err(SpeechError::disk(&self.path)(error))
            }
            _ => {
                delete(&self.path).await;
                Err(SpeechError::ModelDamaged(self.path.clone()))
            }
        }
    }

    /// The memory of one run, with some room.
    pub(super) fn memory_mib(&self) -> u32 {
        match self.family {
            // The weights, about as much for caches, and buffers of a fixed size.
            Family::Whisper => u32::try_from(2 * self.bytes.div_ceil(MIB) + 200).unwrap_or(u32::MAX),
            Family::Parakeet => PARAKEET_MIB,
        }
    }
}

/// Returns true for the names that this store creates. Other programs use the same suffixes.
pub(crate) fn is_model_file(name: &str) -> bool {
    let ends_with_hex = |suffix: &str, separator: char, digits: usize| {
        let last_part = name.strip_suffix(suffix).and_then(|stem| stem.rsplit_once(separator));
        last_part.is_some_and(|(_, hex)| hex.len() == digits && hex.bytes().all(|byte| byte.is_ascii_hexdigit()))
    };
    name == SCRATCH || ends_with_hex(MODEL_SUFFIX, '.', 2 * blake3::OUT_LEN) || ends_with_hex(DOWNLOAD_SUFFIX, '-', 8)
}

/// Identifies the files by their sizes and times, because reading them at every start would take too long.
async fn folder_source(family: Family, folder: PathBuf) -> Result<Source, SpeechError> {
    let (mut hasher, mut bytes) = (blake3::Hasher::new(), 0);
    hasher.update(folder.as_os_str().as_encoded_bytes());
    for path in family.file_names().map(|name| folder.join(name)) {
        let file =
            fs::metadata(&path).await.map_err(|source| SpeechError::FolderIncomplete { family, path, source })?;
        hasher.update(format!(" {} {} {}", file.len(), file.mtime(), file.mtime_nsec()).as_bytes());
        bytes += file.len();
    }
    Ok(Source { family, published: None, key: format!("folder-{}", &hasher.finalize().to_hex()[..16]), folder, bytes })
}

async fn checksum_of(path: &Path) -> io::Result<blake3::Hash> {
    let file = fs::File::open(path).await?.into_std().await;
    tokio::task::spawn_blocking(move || Ok(blake3::Hasher::new().update_reader(file)?.finalize())).await?
}

async fn delete(path: &Path) {
    let is_dir = fs::metadata(path).await.is_ok_and(|file| file.is_dir());
    let result = if is_dir { fs::remove_dir_all(path).await } else { fs::remove_file(path).await };
    if let Some(error) = result.err().filter(|error| error.kind() != io::ErrorKind::NotFound) {
        tracing::warn!(%error, path = %path.display(), "cannot delete a file of a speech model");
    }
}

/// The program runs in another directory.
fn absolute(path: &Path) -> PathBuf {
    std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
}
