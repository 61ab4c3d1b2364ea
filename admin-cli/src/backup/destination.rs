//! The directory or the prefix in S3 that contains backups. Every write is atomic and durable.

use std::{fmt, fs, io, path::PathBuf, sync::Arc, time::Duration};

use futures_util::TryStreamExt as _;
use object_store::{ObjectMeta, ObjectStore, ObjectStoreExt as _, local::LocalFileSystem, path::Path};
use rustix::fs::{Advice, fadvise};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::value::RawValue;
use triton_api::{BlobHash, rest::backup::BackupFile};
use triton_s3::{BACKUP_MARKER, CLOSING_ADVICE, S3Prefix, S3Settings, STORAGE_MARKER};
use uuid::Uuid;

use super::encryption::{self, AGE_SUFFIX, Key};
use crate::failure::Failure;

/// The folder with the records of each backup.
pub(super) const BACKUPS: &str = "backups";
/// The folder with the files of the videos, which all backups share.
pub(super) const VIDEOS: &str = "videos";
/// The version of the layout of plain backups.
const PLAIN_VERSION: u32 = 1;
/// The version of the layout of encrypted backups, and the newest one that this program reads.
const ENCRYPTED_VERSION: u32 = 2;
/// The longest JSON file. The sums of an original with a million parts fit.
const JSON_BYTES_MAX: u64 = 160 * 1024 * 1024;

#[derive(Debug)]
pub(super) struct Destination {
    pub(super) store: Arc<dyn ObjectStore>,
    /// `None` for S3.
    pub(super) dir: Option<PathBuf>,
    /// `None` for a directory.
    s3: Option<S3Prefix>,
    /// `None` for plain backups. [`Self::owner`] checks that it fits.
    pub(super) key: Option<Key>,
    pub(super) lock_stale_after: Duration,
    name: String,
}

/// The result of reading a JSON file.
#[derive(Debug)]
pub(super) enum Found<T> {
    Good(T),
    Damaged,
    Missing,
}

/// A JSON file that contains the hash of its own content.
#[derive(Serialize, Deserialize)]
struct Sealed<'a> {
    blake3: String,
    #[serde(borrow)]
    content: &'a RawValue,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Owner {
    v: u32,
    pub(super) installation: Uuid,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    key_id: Option<BlobHash>,
}

impl Destination {
    /// With `create`, a missing directory is created, but not its parent: that may be a disk that is not mounted.
    pub(super) async fn open(
        name: &str,
        key: Option<Key>,
        instance_credentials: bool,
        create: bool,
        lock_stale_after: Duration,
    ) -> Result<Self, Failure> {
        if name.starts_with("s3://") {
            return Self::open_s3(name, key, S3Settings::from_env(instance_credentials), lock_stale_after).await;
        }
        if name.is_empty() || name.contains("://") || name.starts_with("s3:") {
            return Err(Failure::Usage(format!("`{name}` is neither a directory nor s3://bucket/prefix.")));
        }
        let unusable = |cause: &dyn fmt::Display| Failure::Failed(format!("Cannot use the directory {name}: {cause}."));
        if create && let Err(error) = fs::create_dir(name) {
            match error.kind() {
                io::ErrorKind::AlreadyExists => {}
                io::ErrorKind::NotFound => {
                    return Err(Failure::Failed(format!("The parent of {name} does not exist. Is the disk mounted?")));
                }
                _ => return Err(unusable(&error)),
            }
        }
        if fs::exists(name).is_ok_and(|exists| !exists) {
            return Err(Failure::NotFound(format!("The directory {name} does not exist.")));
        }
        let dir = fs::read_dir(name).and_then(|_| fs::canonicalize(name)).map_err(|error| unusable(&error))?;
        if let Some(above) =
            dir.ancestors().find(|above| dir.starts_with(above.join(BACKUPS)) && above.join(BACKUP_MARKER).exists())
        {
            let advice = "Name that directory, and after it the number of a backup if you want an older one";
            return Err(Failure::Usage(format!("{name} is a part of the backups in {}. {advice}.", above.display())));
        }
        let store = LocalFileSystem::new_with_prefix(&dir).map_err(|error| unusable(&error))?;
        let store = Arc::new(store.with_fsync(true).with_automatic_cleanup(true));
        Ok(Self { store, name: dir.display().to_string(), dir: Some(dir), s3: None, key, lock_stale_after })
    }

    /// Fails quickly if no S3 server answers. All later requests wait for the end of an outage.
    async fn open_s3(
        name: &str,
        key: Option<Key>,
        settings: S3Settings,
        lock_stale_after: Duration,
    ) -> Result<Self, Failure> {
        let usage = |error: &dyn fmt::Display| Failure::Usage(format!("{error}."));
        let address = name.parse().map_err(|error| usage(&error))?;
        let settings = settings.locate_bucket(&address).await.map_err(|error| usage(&error))?;
        let first = settings.connect(&address).map_err(|error| usage(&error))?;
        let s3 = settings.for_backups().connect(&address).map_err(|error| usage(&error))?;
        let store = Arc::clone(s3.objects());
        let destination = Self { store, dir: None, s3: Some(s3), key, lock_stale_after, name: name.to_owned() };
        match first.objects().get(&BACKUP_MARKER.into()).await.map_err(|error| first.explain(&error)) {
            // A code proves that the address is right, even if the server is busy.
            Err(cause) if cause.is_transient() && cause.code.is_empty() => Err(destination.failed("read", &cause)),
            _ => Ok(destination),
        }
    }

    /// Refuses a prefix that contains the storage of an installation, or lies inside one. Pruning would delete videos
    /// there, and a rule or a mistake that empties one prefix would take both.
    pub(super) async fn check_apart_from_storage(&self) -> Result<(), Failure> {
        let Some(s3) = &self.s3 else { return Ok(()) };
        let failed = |error| self.failed("list", &error);
        let mut storage = s3.find_within(STORAGE_MARKER, &[BACKUPS, VIDEOS]).await.map_err(failed)?;
        if storage.is_none() {
            storage = s3.find_above(STORAGE_MARKER).await.map_err(failed)?;
        }
        let advice = "Neither prefix may contain the other: choose a separate one, better on another server";
        storage.map_or(Ok(()), |storage| {
            Err(Failure::Failed(format!("{self} overlaps with the storage in {storage}. {advice}.")))
        })
    }

    /// Refuses to put unencrypted backups into a bucket that anybody can read. The destination must have its marker.
    pub(super) async fn check_private(&self) -> Result<(), Failure> {
        let Some(s3) = self.s3.as_ref().filter(|_| self.key.is_none()) else { return Ok(()) };
        let path = BACKUP_MARKER.into();
        let read = async { self.store.get(&path).await?.bytes().await };
        let marker = read.await.map_err(|error| self.failed("read", &error))?;
        if s3.shows_to_strangers(&path, &marker).await {
            return Err(Failure::Failed(format!("Anybody can read {self} without keys. {CLOSING_ADVICE}.")));
        }
        Ok(())
    }

    /// The installation to which the destination belongs.
    ///
    /// # Errors
    /// Refuses the backups of a newer version, and a key that is missing, wrong or not needed.
    pub(super) async fn owner(&self) -> Result<Found<Owner>, Failure> {
        let found = self.read_sealed::<Owner>(&BACKUP_MARKER.into(), None).await?;
        match &found {
            Found::Good(owner) if owner.v > ENCRYPTED_VERSION => {
                let refusal = format!("A newer version of TritonTube wrote the backups in {self}: use that version.");
                return Err(Failure::Failed(refusal));
            }
            Found::Good(owner) => encryption::check_marker(self, owner.key_id)?,
            Found::Damaged | Found::Missing => encryption::check_files(self).await?,
        }
        Ok(found)
    }

    /// The marker is never encrypted, so that every release can read its version.
    pub(super) async fn set_owner(&self, installation: Uuid) -> Result<(), Failure> {
        let v = if self.key.is_some() { ENCRYPTED_VERSION } else { PLAIN_VERSION };
        let owner = Owner { v, installation, key_id: self.key.as_ref().map(Key::id) };
        self.write_sealed(&BACKUP_MARKER.into(), &owner, None).await
    }

    /// The name of a file of a video in this destination.
    pub(super) fn name_of<'a>(&self, file: &'a BackupFile) -> &'a str {
        if self.key.is_some() { encryption::anonymous_path(file) } else { &file.path }
    }

    /// The place of the file with this name.
    pub(super) fn locate(&self, name: &str) -> Path {
        format!("{name}{}", self.suffix()).into()
    }

    /// The reverse of [`Self::locate`].
    pub(super) fn name_at<'a>(&self, path: &'a Path) -> Option<&'a str> {
        path.as_ref().strip_suffix(self.suffix())
    }

    fn suffix(&self) -> &'static str {
        if self.key.is_some() { AGE_SUFFIX } else { "" }
    }

    pub(super) async fn read_json<T: DeserializeOwned>(&self, name: &str) -> Result<Found<T>, Failure> {
        self.read_sealed(&self.locate(name), self.key.as_ref()).await
    }

    pub(super) async fn write_json(&self, name: &str, content: &impl Serialize) -> Result<(), Failure> {
        self.write_sealed(&self.locate(name), content, self.key.as_ref()).await
    }

    async fn read_sealed<T: DeserializeOwned>(&self, path: &Path, key: Option<&Key>) -> Result<Found<T>, Failure> {
        let file = match self.store.get(path).await {
            Err(object_store::Error::NotFound { .. }) => return Ok(Found::Missing),
            file => file.map_err(|error| self.failed("read", &error))?,
        };
        if file.meta.size > JSON_BYTES_MAX {
            return Ok(Found::Damaged);
        }
        let bytes = file.bytes().await.map_err(|error| self.failed("read", &error))?;
        let content = match key {
            Some(key) => key.decrypt(&bytes).and_then(|bytes| unseal(&bytes)),
            None => unseal(&bytes),
        };
        Ok(content.map_or(Found::Damaged, Found::Good))
    }

    async fn write_sealed(&self, path: &Path, content: &impl Serialize, key: Option<&Key>) -> Result<(), Failure> {
        let mut bytes = seal(content).map_err(|error| self.failed("write to", &error))?;
        if let Some(key) = key {
            bytes = key.encrypt(&bytes).map_err(|error| self.failed("write to", &error))?;
        }
        self.store.put(path, bytes.into()).await.map(drop).map_err(|error| self.failed("write to", &error))
    }

    /// Lets the kernel begin to write an unfinished file, and drop its written pages. Otherwise the disk would wait for
    /// the end of the file, and the backup would push the videos that people watch out of the page cache.
    pub(super) async fn write_back(&self, name: &str) {
        let path = self.locate(name);
        let Some(unfinished) = self.dir.as_ref().map(|dir| dir.join(format!("{path}#1"))) else { return };
        let advise = move || fadvise(fs::File::open(unfinished).ok()?, 0, None, Advice::DontNeed).ok();
        tokio::task::spawn_blocking(advise).await.ok();
    }

    /// All files in a folder and its subfolders.
    pub(super) async fn list(&self, folder: &Path) -> Result<Vec<ObjectMeta>, Failure> {
        self.store.list(Some(folder)).try_collect().await.map_err(|error| self.failed("list", &error))
    }

    /// Deletes a file, if it exists.
    pub(super) async fn delete(&self, path: &Path) -> Result<(), Failure> {
        match self.store.delete(path).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => Ok(()),
            Err(error) => Err(self.failed("delete in", &error)),
        }
    }

    /// Describes a failed operation with its innermost cause.
    pub(super) fn failed(&self, verb: &str, error: &(dyn std::error::Error + 'static)) -> Failure {
        if let Some(s3) = &self.s3 {
            let cause = s3.explain(error);
            return Failure::Failed(format!("Cannot {verb} {self}: {cause}. {}.", cause.advice()));
        }
        let cause = std::iter::successors(Some(error), |error| error.source()).last().unwrap_or(error).to_string();
        Failure::Failed(format!("Cannot {verb} {self}: {}.", cause.trim_end_matches('.')))
    }
}

impl fmt::Display for Destination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

pub fn seal(content: &impl Serialize) -> serde_json::Result<Vec<u8>> {
    let content = serde_json::value::to_raw_value(content)?;
    serde_json::to_vec(&Sealed { blake3: BlobHash::of(content.get().as_bytes()).to_string(), content: &content })
}

pub fn unseal<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let Sealed { blake3, content } = serde_json::from_slice(bytes).ok()?;
    let is_whole = blake3 == BlobHash::of(content.get().as_bytes()).to_string();
    serde_json::from_str(content.get()).ok().filter(|_| is_whole)
}
