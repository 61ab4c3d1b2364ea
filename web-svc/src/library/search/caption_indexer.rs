//! Keeps the index of captions up to date, so that people can search in what was said. Every web service has its own
//! index.

use std::{
    collections::HashMap,
    pin::pin,
    time::{Duration, Instant},
};

use futures_util::{StreamExt as _, stream};
use tokio::{
    sync::broadcast::{Receiver, error::TryRecvError},
    time::sleep,
};
use tokio_util::sync::CancellationToken;
use triton_api::{BlobKey, RecordKind};
use triton_captions::sentences;
use triton_http::background::BackgroundWork;
use triton_media::slides;
use triton_metadata::store::{
    Changed, StoreError,
    caption_index::{CaptionText, MissingCaption},
    wait_for_change,
};
use triton_records::RecordKey;

use crate::library::{Library, videos::captions::STORED_BYTES_MAX};

/// The pause after a change, so that several changes cause only one search for new captions.
const CHANGE_PAUSE: Duration = Duration::from_millis(250);
/// The pause before captions that could not be read are tried again.
pub const RETRY_PAUSE: Duration = Duration::from_secs(60);
/// The number of captions that are indexed at once.
const BATCH: u32 = 32;
/// The number of captions that are read at the same time.
const READS: usize = 4;
/// The number of captions that cannot be searched yet.
const UNINDEXED: &str = "triton_captions_unindexed";

/// Adds new captions to the index, the latest ones first, and removes old ones.
pub(crate) struct CaptionIndexer {
    app: Library,
    changes: Receiver<Changed>,
    /// The position in the list of captions. Later ones are done.
    position: i64,
    is_behind: bool,
    unreadable: Unreadable,
}

/// Captions that could not be read, and when to try again.
#[derive(Debug, Default)]
pub struct Unreadable(pub HashMap<BlobKey, Instant>);

impl Unreadable {
    pub fn add(&mut self, blob: BlobKey, now: Instant) {
        self.0.insert(blob, now + RETRY_PAUSE);
    }

    /// Forgets the captions whose pause is over.
    pub fn end_pauses(&mut self, now: Instant) {
        self.0.retain(|_, retry_at| now < *retry_at);
    }
}

impl CaptionIndexer {
    pub(crate) fn new(app: Library) -> Self {
        let changes = app.store.subscribe();
        Self { app, changes, position: i64::MAX, is_behind: true, unreadable: Unreadable::default() }
    }

    /// Indexes a few captions. Returns false if there are no more.
    async fn index_batch(&mut self) -> Result<bool, StoreError> {
        if has_new_videos(&mut self.changes) {
            self.position = i64::MAX;
        }
        // Details are short and need no storage node, so they come first.
        let has_more_details = self.position == i64::MAX && self.app.captions.add_details().await?;
        let missing = self.app.captions.missing(self.position, BATCH).await?;
        if self.position == i64::MAX {
            // The common case needs no second query.
            let count =
                if missing.is_empty() && !has_more_details { 0 } else { self.app.captions.count_missing().await? };
            metrics::gauge!(UNINDEXED).set(count);
        }
        if has_more_details {
            return Ok(true);
        }
        self.position = missing.last().map_or(i64::MAX, |last| last.position);
        if missing.is_empty() {
            return self.app.captions.remove_unused().await;
        }
        self.unreadable.end_pauses(Instant::now());
        let missing: Vec<_> = missing.into_iter().filter(|one| !self.unreadable.0.contains_key(&one.blob)).collect();
        let app = &self.app;
        let reads = stream::iter(missing).map(|one| async move { read(app, one.clone()).await.ok_or(one.blob) });
        // Add what has been read, because a new caption must not wait for others that are slow to read.
        let reads = reads.buffer_unordered(READS);
        let mut reads = pin!(tokio_stream::StreamExt::chunks_timeout(reads, BATCH as usize, CHANGE_PAUSE));
        while let Some(read) = reads.next().await {
            let mut texts = Vec::with_capacity(read.len());
            for text in read {
                match text {
                    Ok(text) => texts.push(text),
                    Err(blob) => self.unreadable.add(blob, Instant::now()),
                }
            }
            app.captions.add(&texts).await?;
            #[expect(clippy::cast_precision_loss, reason = "there are only a few texts")]
            metrics::gauge!(UNINDEXED).decrement(texts.len() as f64);
        }
        Ok(true)
    }
}

impl BackgroundWork for CaptionIndexer {
    const NAME: &'static str = "index captions";

    async fn wait(&mut self) {
        if self.is_behind {
            return;
        }
        // Both are cancel safe: a broadcast receiver and a timer.
        tokio::select! {
            () = wait_for_change(&mut self.changes, is_video) => sleep(CHANGE_PAUSE).await,
            () = sleep(RETRY_PAUSE) => {}
        }
    }

    async fn work(&mut self, _: &CancellationToken) {
        self.is_behind = match self.index_batch().await {
            Ok(is_behind) => is_behind,
            Err(error) => {
                tracing::warn!(%error, "cannot index captions; the next round tries again");
                self.position = i64::MAX;
                false
            }
        };
    }
}

/// Reads a caption file and prepares its text. `None` if it cannot be read now.
async fn read(app: &Library, missing: MissingCaption) -> Option<CaptionText> {
    let blob = &missing.blob;
    let text = match app.ring.read_all(blob, STORED_BYTES_MAX).await {
        Ok(text) => text,
        Err(error) => {
            tracing::warn!(%blob, %error, "captions cannot be searched until they can be read");
            return None;
        }
    };
    let prepare = move || {
        let sentences =
            if missing.is_slides { slides::sentences(&text) } else { sentences(&String::from_utf8_lossy(&text)) };
        CaptionText::new(&missing, &sentences)
    };
    tokio::task::spawn_blocking(prepare).await.ok()
}

/// Returns true if videos have changed since the last call.
fn has_new_videos(changes: &mut Receiver<Changed>) -> bool {
    let mut is_changed = false;
    loop {
        match changes.try_recv() {
            Ok(change) => is_changed |= change.keys.iter().any(is_video),
            Err(TryRecvError::Lagged(_)) => is_changed = true,
            Err(TryRecvError::Empty | TryRecvError::Closed) => return is_changed,
        }
    }
}

fn is_video(key: &RecordKey) -> bool {
    key.kind() == RecordKind::Video
}
