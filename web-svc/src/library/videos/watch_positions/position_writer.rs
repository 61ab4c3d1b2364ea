//! Commits the positions of many viewers together. Each request waits for its commit, so an acknowledged position is durable.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use futures_util::future::try_join_all;
use serde::de::IgnoredAny;
use tokio::{
    sync::{Mutex, mpsc, oneshot},
    time::{Instant, timeout_at},
};
use tokio_util::task::TaskTracker;
use triton_api::{UserId, VideoId};
use triton_http::ApiError;
use triton_metadata::{
    journal::{CHANGE_OPS_MAX, Change, Expect, Journal},
    store::Store,
};
use triton_records::{HistoryRecord, PositionRecord, RecordKey};

use super::{POSITIONS_MAX, POSITIONS_READ_MAX, merged, surplus};

/// The time between two commits, unless a batch is full sooner.
const INTERVAL: Duration = Duration::from_millis(500);
/// Each position may displace an old one.
const BATCH_MAX: usize = CHANGE_OPS_MAX / 2;
/// Further requests wait until the queue is shorter.
const QUEUED_MAX: usize = 4096;
/// Players repeat the position when a paused viewer leaves. This is saved only once.
const REPEATED_WITHIN: Duration = Duration::from_secs(60);

pub struct NewPosition {
    pub person: UserId,
    pub video: VideoId,
    pub position: PositionRecord,
}

type Queued = (NewPosition, oneshot::Sender<Result<(), ApiError>>);

/// Cloning is cheap.
#[derive(Clone)]
pub struct PositionWriter {
    queue: mpsc::Sender<Queued>,
    /// The request that holds the lock commits for all waiting ones.
    committer: Arc<Mutex<Committer>>,
}

struct Committer {
    store: Store,
    journal: Arc<dyn Journal>,
    queue: mpsc::Receiver<Queued>,
    due_at: Instant,
    /// The person who was alone in the last batch. A single viewer does not wait for others.
    only_person: Option<UserId>,
}

impl PositionWriter {
    pub fn new(store: Store, journal: Arc<dyn Journal>) -> Self {
        let (sender, queue) = mpsc::channel(QUEUED_MAX);
        let committer = Committer { store, journal, queue, due_at: Instant::now(), only_person: None };
        Self { queue: sender, committer: Arc::new(Mutex::new(committer)) }
    }

    /// Waits for the requests that are queued for the lock.
    pub(super) async fn flush(&self) {
        drop(self.committer.lock().await);
    }

    /// # Cancel safety
    /// A queued position is still committed, and so are the others of its batch.
    pub async fn save(&self, tasks: &TaskTracker, new: NewPosition) -> Result<(), ApiError> {
        let (reply, mut outcome) = oneshot::channel();
        self.queue.reserve().await.map_err(ApiError::internal)?.send((new, reply));
        let committer = Arc::clone(&self.committer);
        let task = tasks.spawn(async move {
            loop {
                // Cancel safe: the receiver is polled further, and the lock is no longer needed.
                tokio::select! {
                    biased;
                    outcome = &mut outcome => return outcome.map_err(ApiError::internal)?,
                    mut committer = committer.lock() => Box::pin(committer.answer_batch()).await,
                }
            }
        });
        task.await.map_err(ApiError::internal)?
    }
}

impl Committer {
    async fn answer_batch(&mut self) {
        let (batch, mut replies): (Vec<_>, Vec<_>) = self.next_batch().await.into_iter().unzip();
        let Some(first) = replies.pop() else { return };
        let outcome = self.commit(&batch).await;
        if outcome.is_err() {
            // Otherwise, the queue would wait for one timeout of the journal after the other.
            replies.extend(std::iter::from_fn(|| self.queue.try_recv().ok()).map(|(_, reply)| reply));
        }
        // Only one request logs the cause.
        for reply in replies {
            reply.send(outcome.as_ref().copied().map_err(|error| ApiError::new(error.kind(), error.detail()))).ok();
        }
        first.send(outcome).ok();
    }

    async fn next_batch(&mut self) -> Vec<Queued> {
        let Ok(first) = self.queue.try_recv() else { return Vec::new() };
        let person = first.0.person;
        let due_at = if self.only_person == Some(person) { Instant::now() } else { self.due_at };
        let mut batch = vec![first];
        while batch.len() < BATCH_MAX
            && let Ok(Some(next)) = timeout_at(due_at, self.queue.recv()).await
        {
            batch.push(next);
        }
        self.only_person = batch.iter().all(|(new, _)| new.person == person).then_some(person);
        self.due_at = Instant::now() + INTERVAL;
        batch
    }

    async fn commit(&self, batch: &[NewPosition]) -> Result<(), ApiError> {
        let latest: BTreeMap<_, _> =
            batch.iter().map(|new| (RecordKey::position(new.person, new.video), new)).collect();
        let mut change = None::<Change>;
        let mut displaced = BTreeSet::new();
        // On a busy service, each read waits for a processor. One after the other, they would fall behind the viewers.
        let reads: Vec<_> = latest.values().map(|new| self.displaced_by(new)).collect();
        for ((key, new), videos) in latest.iter().zip(try_join_all(reads).await?) {
            let Some(videos) = videos else { continue };
            change = Some(change.unwrap_or_default().put(key.clone(), Expect::Anything, &new.position)?);
            displaced.extend(videos.into_iter().map(|video| RecordKey::position(new.person, video)));
        }
        let Some(mut change) = change else { return Ok(()) };
        for key in displaced.into_iter().filter(|key| !latest.contains_key(key)).take(CHANGE_OPS_MAX - latest.len()) {
            change = change.delete(key, Expect::Anything);
        }
        self.journal.commit(change).await?;
        Ok(())
    }

    /// The videos to forget for a position. `None` if it is known already, or its person was removed while it waited.
    async fn displaced_by(&self, new: &NewPosition) -> Result<Option<Vec<VideoId>>, ApiError> {
        let NewPosition { person, video, position } = new;
        if *person != UserId::LOCAL && self.store.get::<IgnoredAny>(&RecordKey::user(*person)).await?.is_none() {
            return Ok(None);
        }
        let mut others =
            merged(HistoryRecord::default(), self.store.unpacked_positions(*person, POSITIONS_READ_MAX).await?);
        if let Some(at) = others.iter().position(|(id, _)| id == video) {
            let (_, former) = others.remove(at);
            let age = position.watched_at.duration_since(former.watched_at).unsigned_abs();
            if former.position_ms == position.position_ms && age < REPEATED_WITHIN {
                return Ok(None);
            }
        }
        Ok(Some(surplus(&self.store, others.into_iter().map(|(id, _)| id).collect(), POSITIONS_MAX - 1).await?))
    }
}
