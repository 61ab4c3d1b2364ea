//! Chooses the catalog with which a recovery continues, and puts it in place.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
};

use futures_util::TryFutureExt as _;
use jiff::Timestamp;
use serde::de::IgnoredAny;
use triton_http::{Clock, error_chain};
use triton_metadata::store::{
    Durability, Store, StoreError,
    catalog_copies::{self, CatalogCopies},
};
use triton_records::RecordKey;

use super::{RecoverError, file_error, report::Origin};

/// The files of a SQLite database, as the ends of their names.
const SUFFIXES: [&str; 3] = ["", "-wal", "-shm"];

/// Opens the catalog if it is good. Otherwise opens a draft: the newest good copy, or an empty one.
pub(super) async fn open(catalog: &Path) -> Result<(Store, Origin), RecoverError> {
    let copies = CatalogCopies::beside(catalog, Clock::default());
    if catalog.exists() {
        let checked = catalog_copies::check(catalog).and_then(|_| copies.before_start()).await;
        if let Some(store) = open_if_good(catalog, checked).await? {
            return Ok((store, Origin::Current));
        }
    }
    let draft = draft_of(catalog);
    let all = copies.list()?;
    for copy in all.iter().filter(|copy| copy.is_from_future(Timestamp::now())) {
        if catalog_copies::check(&copy.path).await.is_ok() {
            return Err(RecoverError::CopyFromFuture(copy.path.clone()));
        }
    }
    for copy in all {
        remove(&draft);
        let checked = catalog_copies::check(&copy.path).await.map(drop);
        if checked.is_ok() {
            fs::copy(&copy.path, &draft).map_err(file_error(&draft))?;
        }
        if let Some(store) = open_if_good(&draft, checked).await? {
            return Ok((store, Origin::Copy(copy.taken_at)));
        }
    }
    remove(&draft);
    Ok((Store::open(&draft, Durability::Full).await?, Origin::Nothing))
}

/// `None` if the database is damaged, too new, or the empty one that a failed start has left.
async fn open_if_good(path: &Path, checked: Result<(), StoreError>) -> Result<Option<Store>, StoreError> {
    let opened = match checked {
        Ok(()) => Store::open(path, Durability::Full).await,
        Err(error) => Err(error),
    };
    match opened {
        Ok(store) if store.get::<IgnoredAny>(&RecordKey::layout()).await?.is_some() => return Ok(Some(store)),
        Ok(store) => store.close().await,
        Err(StoreError::Damaged(finding)) => tracing::warn!(finding, "skipped a damaged catalog"),
        Err(StoreError::NewerVersion) => tracing::warn!("skipped a catalog of a newer version"),
        Err(error @ StoreError::Migrate(_)) => tracing::warn!(cause = error_chain(&error), "skipped a catalog"),
        Err(error) => return Err(error),
    }
    Ok(None)
}

/// Makes the closed draft the catalog. Returns the folder to which the former one was moved, if there was one.
pub(super) fn replace(catalog: &Path, now: Timestamp) -> Result<Option<PathBuf>, RecoverError> {
    let kept = catalog.with_file_name(format!("catalog-replaced-{}", now.strftime("%Y-%m-%dT%H-%M-%SZ")));
    for file in SUFFIXES.map(|suffix| with_suffix(catalog, suffix)).iter().filter(|file| file.exists()) {
        fs::create_dir_all(&kept).map_err(file_error(&kept))?;
        fs::rename(file, kept.join(file.file_name().unwrap_or_default())).map_err(file_error(file))?;
    }
    // The database comes last. Without it, a repeated recovery begins anew.
    for suffix in SUFFIXES.into_iter().rev() {
        let draft = with_suffix(&draft_of(catalog), suffix);
        if draft.exists() {
            fs::rename(&draft, with_suffix(catalog, suffix)).map_err(file_error(&draft))?;
        }
    }
    let dir = catalog.with_file_name(".");
    File::open(&dir).and_then(|dir| dir.sync_all()).map_err(file_error(&dir))?;
    Ok(Some(kept).filter(|kept| kept.exists()))
}

fn draft_of(catalog: &Path) -> PathBuf {
    with_suffix(catalog, "-draft")
}

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}

fn remove(database: &Path) {
    for suffix in SUFFIXES {
        fs::remove_file(with_suffix(database, suffix)).ok();
    }
}
