//! The positions at which people stopped watching: saves them, and lists the videos that a person has watched.

use std::{cmp::Reverse, time::Duration};

use jiff::Timestamp;
use triton_accounts::Identity;
use triton_api::{ProblemType, UserId, VideoId};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, RecordKey},
    records::{PositionRecord, VideoRecord},
    store::{Store, StoreError},
};

use crate::{access::visible_video, app::App};

/// The number of positions that are kept for each person.
const POSITIONS_MAX: usize = 500;
/// The number of positions that are read. Two services that save at the same time can exceed the limit for a moment.
const POSITIONS_READ_MAX: u32 = 600;
/// The number of old positions that one change deletes.
const OLD_POSITIONS_PER_CHANGE: usize = 100;
/// Players repeat the position when a paused viewer leaves. This is saved only once.
const REPEATED_WITHIN: Duration = Duration::from_secs(60);

/// A video that a person has watched.
#[derive(Debug)]
pub(crate) struct Watched {
    pub(crate) video: VideoRecord,
    pub(crate) position: PositionRecord,
}

impl Watched {
    /// Returns true if the person has begun to watch the video and has not reached its end.
    pub(crate) fn is_unfinished(&self) -> bool {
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
pub(crate) async fn save(app: &App, person: UserId, video: &VideoRecord, position_ms: u64) -> Result<(), ApiError> {
    let published = video.published.as_ref().ok_or_else(|| {
        ApiError::new(ProblemType::Conflict, "The video does not play yet, so there is no position to save.")
    })?;
    // Players can report a time shortly after the end.
    let position =
        PositionRecord { v: 1, position_ms: position_ms.min(published.duration_ms), watched_at: Timestamp::now() };
    let mut others = positions(&app.store, person).await?;
    if let Some(at) = others.iter().position(|(id, _)| *id == video.id) {
        let (_, former) = others.remove(at);
        let age = position.watched_at.duration_since(former.watched_at).unsigned_abs();
        if former.position_ms == position.position_ms && age < REPEATED_WITHIN {
            return Ok(());
        }
    }
    let mut change = Change::new().put(RecordKey::position(person, video.id), Expect::Anything, &position)?;
    for old in surplus(&app.store, others.into_iter().map(|(id, _)| id).collect()).await? {
        change = change.delete(RecordKey::position(person, old), Expect::Anything);
    }
    app.journal.commit(change).await?;
    Ok(())
}

/// The videos to forget before one more is watched: first those that no longer exist, then those watched longest ago.
/// `watched` begins with the last watched one.
async fn surplus(store: &Store, mut watched: Vec<VideoId>) -> Result<Vec<VideoId>, StoreError> {
    if watched.len() < POSITIONS_MAX {
        return Ok(Vec::new());
    }
    let existing = store.existing_videos(&watched).await?;
    watched.sort_by_key(|id| !existing.contains(id));
    Ok(watched.into_iter().skip(POSITIONS_MAX - 1).take(OLD_POSITIONS_PER_CHANGE).collect())
}

/// Removes a video from a person's history.
pub(crate) async fn forget(app: &App, person: UserId, video: VideoId) -> Result<(), ApiError> {
    let key = RecordKey::position(person, video);
    if app.store.get::<serde::de::IgnoredAny>(&key).await?.is_some() {
        app.journal.commit(Change::new().delete(key, Expect::Anything)).await?;
    }
    Ok(())
}

/// The position at which a person stopped watching a video.
pub(crate) async fn find(app: &App, person: UserId, video: VideoId) -> Result<Option<u64>, StoreError> {
    match app.store.get::<PositionRecord>(&RecordKey::position(person, video)).await {
        // An import or a newer version has written it. That must not keep the person from watching.
        Err(StoreError::Decode { .. }) => Ok(None),
        found => Ok(found?.map(|position| position.value.position_ms)),
    }
}

/// The videos that a person has watched and may still watch, last watched first. The list begins after `after`, and
/// contains at most `limit` videos for which `filter` returns true.
pub(crate) async fn watched(
    app: &App,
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
        let watched = Some(Watched { video, position });
        found.extend(watched.filter(filter));
    }
    Ok(found)
}

/// The positions of a person, last watched first.
pub(crate) async fn positions(store: &Store, person: UserId) -> Result<Vec<(VideoId, PositionRecord)>, StoreError> {
    let prefix = RecordKey::positions_prefix(person);
    let records = store.list::<PositionRecord>(&prefix, POSITIONS_READ_MAX).await?;
    let position =
        |(key, position): (RecordKey, _)| Some((key.as_str().strip_prefix(&prefix)?.parse().ok()?, position));
    let mut positions: Vec<(VideoId, PositionRecord)> =
        records.into_iter().map(|(key, position)| (key, position.value)).filter_map(position).collect();
    positions.sort_by_key(|(id, position)| place(position, *id));
    Ok(positions)
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use triton_metadata::{
        journal::{Journal as _, SqliteJournal},
        store::Durability,
    };

    use super::*;

    #[tokio::test]
    async fn deleted_videos_are_forgotten_first() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal = SqliteJournal::new(store.clone());
        let mut watched: Vec<VideoId> = (0..POSITIONS_MAX).map(|_| VideoId::generate()).collect();
        for ids in watched.chunks(OLD_POSITIONS_PER_CHANGE) {
            let put = |change: Change, id: &VideoId| change.put(RecordKey::video(*id), Expect::Absent, &json!({}));
            journal.commit(ids.iter().try_fold(Change::new(), put).unwrap()).await.unwrap();
        }
        let oldest = watched[POSITIONS_MAX - 1];
        assert_eq!(surplus(&store, watched.clone()).await.unwrap(), [oldest]);
        assert_eq!(surplus(&store, watched[1..].to_vec()).await.unwrap(), []);
        watched[3] = VideoId::generate();
        assert_eq!(surplus(&store, watched.clone()).await.unwrap(), [watched[3]]);
    }

    #[test]
    fn unfinished_videos_are_between_beginning_and_end() {
        let is_unfinished = |position_ms: u64, duration_ms: u64| {
            let video = json!({"v": 1, "id": VideoId::generate(), "title": "t", "description": "", "visibility": "public",
                "state": "ready", "created_at": "2026-01-02T03:04:05Z", "generation": 1,
                "original": {"len_bytes": 1, "file_name": "f"}, "published": {"generation": 1, "width": 1, "height": 1,
                "duration_ms": duration_ms, "renditions": [], "poster": false, "storyboard": false}});
            let position = PositionRecord { v: 1, position_ms, watched_at: Timestamp::UNIX_EPOCH };
            Watched { video: serde_json::from_value(video).unwrap(), position }.is_unfinished()
        };
        let minutes = |minutes: u64| minutes * 60_000;
        assert!(!is_unfinished(1000, minutes(1)) && is_unfinished(3000, minutes(1)));
        assert!(is_unfinished(57_000, minutes(1)) && !is_unfinished(58_000, minutes(1)));
        assert!(is_unfinished(minutes(1), minutes(120)), "a minute of a film");
        assert!(!is_unfinished(minutes(115), minutes(120)));
    }
}
