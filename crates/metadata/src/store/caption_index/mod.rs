//! The full-text index of captions, slides and the details of videos, in a second SQLite file.
//!
//! The index contains texts, which never change. The store decides which of them are visible, and
//! every query joins both. So a deleted or private caption is never found, even while the index is behind. For the same
//! reason, the file can be deleted at any time: it is built again.
//!
//! `search` finds the sentences with all words, and `ranked` answers questions.

mod index_changes;
mod index_file;
mod prepared_text;
mod ranked;
mod search;
pub(super) mod sources;
mod terms;
#[cfg(test)]
mod tests;
mod word_seams;

use std::{
    path::{Path, PathBuf},
    sync::{Arc, atomic::AtomicU64},
};

use sqlx::SqlitePool;
use tokio::sync::Mutex;
use triton_http::Clock;

pub use self::{
    index_changes::MissingCaption,
    prepared_text::CaptionText,
    ranked::{RankedRequest, RankedVideo},
    search::{FoundPlace, FoundVideo, SearchRequest, SpokenSentences},
};
use super::{Store, StoreError};

/// The bits of a sentence's id that contain its number within the caption file.
const NUMBER_BITS: u32 = 20;

/// The index of captions. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct CaptionIndex(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    path: PathBuf,
    store_path: PathBuf,
    clock: Clock,
    /// `None` until the first use, and after the file was found damaged.
    connections: Mutex<Option<Arc<Connections>>>,
}

/// The open file.
#[derive(Debug)]
struct Connections {
    /// These connections also read the store.
    readers: SqlitePool,
    writer: SqlitePool,
    /// Grows after texts were added.
    changes: AtomicU64,
    text_list: Mutex<Arc<ranked::TextList>>,
}

impl CaptionIndex {
    /// An index in the file `path` for the captions of `store`. The first use opens it.
    pub fn new(path: &Path, store: &Store) -> Self {
        let store_path = store.readers.connect_options().get_filename().to_owned();
        let clock = store.clock().clone();
        Self(Arc::new(Inner { path: path.to_owned(), store_path, clock, connections: Mutex::new(None) }))
    }

    /// Closes all connections, also those to the store. Call this before [`Store::close`], because only the last
    /// connection can merge the store's write-ahead log.
    pub async fn close(&self) {
        let connections = self.0.connections.lock().await.take();
        if let Some(connections) = connections {
            connections.close().await;
        }
    }

    /// The connection that changes the file, if this process has opened it.
    pub(super) async fn writer(&self) -> Option<SqlitePool> {
        self.0.connections.lock().await.as_ref().map(|connections| connections.writer.clone())
    }

    /// Passes the result of a query on. If it failed because the file is damaged, deletes the file, so that the next
    /// use creates a new one. A new index would not help if the store is damaged.
    async fn checked<T>(&self, used: &Arc<Connections>, result: Result<T, StoreError>) -> Result<T, StoreError> {
        let Err(error) = result else { return result };
        if index_file::is_damaged(&error) && index_file::has_damage(&used.writer).await {
            tracing::warn!(%error, "the index of captions is damaged and will be built again");
            self.delete(used).await?;
        } else if !used.readers.is_closed() {
            return Err(error);
        }
        // Another task may have closed the file, because it has found the damage first.
        Err(StoreError::IndexDeleted)
    }

    async fn connections(&self) -> Result<Arc<Connections>, StoreError> {
        let mut current = self.0.connections.lock().await;
        if let Some(connections) = &*current {
            if self.0.path.exists() {
                return Ok(Arc::clone(connections));
            }
            tracing::warn!("the index of captions was deleted and will be built again");
            connections.close().await;
            index_file::delete(&self.0.path)?;
            *current = None;
        }
        let opened = Arc::new(index_file::open_or_replace(&self.0.path, &self.0.store_path).await?);
        *current = Some(Arc::clone(&opened));
        Ok(opened)
    }

    /// Deletes the file, unless another task has done so already.
    async fn delete(&self, damaged: &Arc<Connections>) -> Result<(), StoreError> {
        let mut current = self.0.connections.lock().await;
        if current.as_ref().is_some_and(|current| Arc::ptr_eq(current, damaged)) {
            damaged.close().await;
            index_file::delete(&self.0.path)?;
            *current = None;
        }
        Ok(())
    }
}

impl Connections {
    async fn close(&self) {
        self.readers.close().await;
        self.writer.close().await;
    }
}
