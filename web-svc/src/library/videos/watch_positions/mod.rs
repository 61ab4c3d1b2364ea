//! The positions at which people stopped watching: saves them, and lists the videos that a person has watched.
//!
//! Each pause writes a small record. About once a day, the leader packs these into the person's history. Records have the time of
//! the original, so cuts change none of them.

pub mod position_writer;

use std::cmp::Reverse;

use jiff::Timestamp;
use triton_accounts::Identity;
use triton_api::{Generation, ProblemType, UserId, VideoId};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, JournalError, decide},
    store::{Store, StoreError, Stored},
};
use triton_records::{HistoryRecord, PositionRecord, RecordKey, VideoRecord};

use self::position_writer::NewPosition;
pub(crate) use self::position_writer::PositionWriter;
use crate::library::{Library, access::visible_video};

/// The number of positions that a history keeps. As many again can wait to be packed.
pub const POSITIONS_MAX: usize = 500;
/// The number of positions that are read. Two services that save at the same time can exceed the limit for a moment.
const POSITIONS_READ_MAX: u32 = 600;
/// The number of old positions that one change deletes.
const OLD_POSITIONS_PER_CHANGE: u32 = 100;

/// A video that a person has watched.
#[derive(Debug)]
pub struct Watched {
    pub video: VideoRecord,
    pub position: PositionRecord,
}

impl Watched {
    /// Returns true if the person has begun to watch the video and has not reached its end.
    pub fn is_unfinished(&self) -> bool {
        let Some(published) = &self.video.published else { return false };
        // Half a minute is a beginning even in a film of two hours.
        let begun_ms = (published.duration_ms / 20).min(30_000);
        (begun_ms..=published.duration_ms / 20 * 19).contains(&self.position.position_ms)
    }

    /// The place in the list.
    pub(crate) fn place(&self) -> Place {
        place(&self.position, self.video.id)
    }
}

/// A place in the list of watched videos. Later places compare greater.
pub(crate) type Place = (Reverse<Timestamp>, VideoId);

fn place(position: &PositionRecord, id: VideoId) -> Place {
    (Reverse(position.watched_at), id)
}

/// Saves the position at which a person stopped, and forgets those above the limit.
pub(crate) async fn save(
    app: &Library,
    person: UserId,
    video: &VideoRecord,
    position_ms: u64,
    generation: Option<Generation>,
) -> Result<(), ApiError> {
    let version = video.watched_version(generation);
    let duration_ms = version.duration_ms().ok_or_else(|| {
        ApiError::new(ProblemType::Conflict, "The video does not play yet, so there is no position to save.")
    })?;
    // Players can report a time shortly after the end.
    let position_ms = version.original_ms(position_ms.min(duration_ms));
    let position = PositionRecord { v: 1, position_ms, watched_at: app.now() };
    app.position_writer.save(&app.tasks, NewPosition { person, video: video.id, position }).await
}

/// The videos to forget so that `kept` remain: first those that no longer exist, then those watched longest ago.
/// `watched` begins with the last watched one.
pub async fn surplus(store: &Store, mut watched: Vec<VideoId>, kept: usize) -> Result<Vec<VideoId>, StoreError> {
    if watched.len() <= kept {
        return Ok(Vec::new());
    }
    let existing = store.existing_videos(&watched).await?;
    watched.sort_by_key(|id| !existing.contains(id));
    Ok(watched.split_off(kept))
}

/// The change that moves some positions of a person into their history; `None` if all are there.
pub(crate) async fn packing(store: &Store, person: UserId) -> Result<Option<Change>, JournalError> {
    let read = store.unpacked_positions(person, OLD_POSITIONS_PER_CHANGE).await;
    let unpacked = read.map_err(JournalError::Unavailable)?;
    if unpacked.is_empty() {
        return Ok(None);
    }
    let mut change = Change::new();
    for (id, position) in &unpacked {
        change = change.delete(RecordKey::position(person, *id), Expect::At(position.revision));
    }
    let positions = unpacked.into_iter().map(|(id, position)| (id, position.value)).collect();
    with_added(store, change, RecordKey::history(person), positions).await.map(Some)
}

/// Extends a change so that it adds positions to the history with this key.
pub(crate) async fn with_added(
    store: &Store,
    change: Change,
    key: RecordKey,
    positions: Vec<(VideoId, PositionRecord)>,
) -> Result<Change, JournalError> {
    let stored = store.get::<HistoryRecord>(&key).await.map_err(JournalError::Unavailable)?;
    let expect = Expect::unchanged(stored.as_ref());
    let mut history = stored.map_or_default(|stored| stored.value);
    history.merge(positions);
    let watched = history.positions.iter().map(|(id, _)| *id).collect();
    let surplus = surplus(store, watched, POSITIONS_MAX).await.map_err(JournalError::Unavailable)?;
    history.positions.retain(|(id, _)| !surplus.contains(id));
    change.put(key, expect, &history)
}

/// Removes a video from a person's history.
pub(crate) async fn forget(app: &Library, person: UserId, video: VideoId) -> Result<(), ApiError> {
    // A waiting position would bring the video back.
    app.position_writer.flush().await;
    let (key, history_key) = (RecordKey::position(person, video), RecordKey::history(person));
    decide(&*app.journal, || async {
        let unpacked = app.store.get::<serde::de::IgnoredAny>(&key).await?;
        // The conditions fail if the leader packs the position meanwhile.
        let change = Change::new().delete(key.clone(), Expect::unchanged(unpacked.as_ref()));
        if let Some(Stored { value: mut history, revision }) =
            readable(app.store.get::<HistoryRecord>(&history_key).await)?
            && let Some(at) = history.positions.iter().position(|(id, _)| *id == video)
        {
            history.positions.remove(at);
            return Ok(((), Some(change.put(history_key.clone(), Expect::At(revision), &history)?)));
        }
        Ok(((), unpacked.map(|_| change)))
    })
    .await
}

/// The position at which a person stopped watching a video.
pub(crate) async fn find(app: &Library, person: UserId, video: &VideoRecord) -> Result<Option<u64>, StoreError> {
    let unpacked = readable(app.store.get::<PositionRecord>(&RecordKey::position(person, video.id)).await)?;
    let packed = history(&app.store, person).await?.positions.into_iter().find(|(id, _)| *id == video.id);
    let both = packed.map(|(_, position)| position).into_iter().chain(unpacked.map(|position| position.value));
    Ok(both.max_by_key(|position| position.watched_at).map(|position| video.shown_position(position).position_ms))
}

async fn history(store: &Store, person: UserId) -> Result<HistoryRecord, StoreError> {
    Ok(readable(store.get(&RecordKey::history(person)).await)?.map_or_default(|history| history.value))
}

/// Ignores a record in an unknown form, from an import or a newer version. It must not keep the person from watching.
fn readable<T>(read: Result<Option<T>, StoreError>) -> Result<Option<T>, StoreError> {
    match read {
        Err(StoreError::Decode { .. }) => Ok(None),
        read => read,
    }
}

/// The videos that a person has watched and may still watch, last watched first. The list begins after `after`, and
/// contains at most `limit` videos for which `filter` returns true.
pub(crate) async fn watched(
    app: &Library,
    caller: &Identity,
    person: UserId,
    after: Option<Place>,
    limit: usize,
    filter: fn(&Watched) -> bool,
) -> Result<Vec<Watched>, StoreError> {
    let mut found = Vec::new();
    for (id, position) in positions(&app.store, person).await? {
        if found.len() == limit {
            break;
        }
        if after.is_some_and(|after| place(&position, id) <= after) {
            continue;
        }
        let video = match visible_video(app, caller, id).await {
            Ok(Some(video)) => video,
            // Hidden, deleted, or written by a newer version.
            Ok(None) | Err(StoreError::Decode { .. }) => continue,
            Err(error) => return Err(error),
        };
        let watched = Some(Watched { position: video.shown_position(position), video });
        found.extend(watched.filter(filter));
    }
    Ok(found)
}

/// The positions of a person, last watched first.
pub(crate) async fn positions(store: &Store, person: UserId) -> Result<Vec<(VideoId, PositionRecord)>, StoreError> {
    let unpacked = store.unpacked_positions(person, POSITIONS_READ_MAX).await?;
    Ok(merged(history(store, person).await?, unpacked))
}

fn merged(
    mut history: HistoryRecord,
    unpacked: Vec<(VideoId, Stored<PositionRecord>)>,
) -> Vec<(VideoId, PositionRecord)> {
    history.merge(unpacked.into_iter().map(|(id, position)| (id, position.value)).collect());
    history.positions
}
