//! The videos in a collection: their order and the shortcuts. Also a person's saved videos and pins.
//!
//! The entries have a record of their own, because every decision about a video reads that of the collection. Uploads
//! do not write it: videos that it lacks come last.

use std::collections::HashSet;

use jiff::Timestamp;
use triton_accounts::{Identity, is_in_charge_of, list_viewer};
use triton_api::{
    CollectionId, ProblemCode, ProblemType, Refusal, UserId, VideoId,
    rest::collection::{COLLECTION_VIDEOS_MAX, PINS_MAX},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{EntryListing, ListedVideo, StoreError},
};
use triton_records::{CollectionRecord, EntriesRecord, RecordKey};

use crate::library::Library;

/// The videos that a caller finds in a collection that they may watch, in its order.
pub(crate) async fn listed(
    app: &Library,
    caller: &Identity,
    collection: &CollectionRecord,
    filter: EntryListing,
) -> Result<Vec<ListedVideo>, StoreError> {
    let (entries, _) = read(app, &key(collection)).await?;
    let (viewer, is_in_charge) = (list_viewer(caller, true), is_in_charge_of(caller, collection, app.now()));
    app.store.collection_videos(collection, &entries, &EntryListing { viewer, is_in_charge, ..filter }).await
}

/// Makes a change conflict with all videos that get a place in the collection from now on.
pub(super) async fn unchanged(app: &Library, id: CollectionId, change: Change) -> Result<Change, StoreError> {
    Ok(change.require(RecordKey::entries(id), read(app, &RecordKey::entries(id)).await?.1))
}

/// The saved videos and the pins of a person.
pub(crate) async fn saved_by(app: &Library, person: UserId) -> Result<EntriesRecord, StoreError> {
    Ok(read(app, &RecordKey::saved(person)).await?.0)
}

/// Checks that more videos fit into a collection.
pub(crate) async fn check_room(
    app: &Library,
    collection: &CollectionRecord,
    more: usize,
) -> Result<Result<(), Refusal>, StoreError> {
    Ok(if more == 0 { Ok(()) } else { check_count(current(app, collection).await?.0.order.len() + more) })
}

/// Adds to a change that videos have come home to the end of a collection.
pub(crate) async fn with_moved_in(
    app: &Library,
    collection: &CollectionRecord,
    videos: &[VideoId],
    change: Change,
) -> Result<Change, ApiError> {
    let (mut entries, expect) = current(app, collection).await?;
    entries.shortcuts.retain(|id| !videos.contains(id));
    entries.order.retain(|id| !videos.contains(id));
    entries.order.extend(videos);
    Ok(change.put(key(collection), expect, &entries)?)
}

/// Puts videos before another one, or at the end. Those that are not in the collection yet become shortcuts.
pub(crate) async fn place(
    app: &Library,
    collection: &CollectionRecord,
    videos: &[VideoId],
    before: Option<VideoId>,
) -> Result<(), ApiError> {
    change(app, collection, |entries| put(entries, videos, before)).await
}

/// Checks that [`place`] would accept these videos now.
pub(super) async fn check_places(
    app: &Library,
    collection: &CollectionRecord,
    videos: &[VideoId],
    before: Option<VideoId>,
) -> Result<(), ApiError> {
    put(&mut current(app, collection).await?.0, videos, before)
}

fn put(entries: &mut EntriesRecord, videos: &[VideoId], before: Option<VideoId>) -> Result<(), ApiError> {
    let EntriesRecord { order, shortcuts, .. } = entries;
    let placed: HashSet<&VideoId> = videos.iter().collect();
    let present: HashSet<VideoId> = order.iter().copied().collect();
    shortcuts.extend(videos.iter().filter(|id| !present.contains(id)));
    order.retain(|id| !placed.contains(id));
    let absent = || ApiError::new(ProblemType::Unprocessable, "`before` must be another video of the collection.");
    let at = before.map_or(Some(order.len()), |before| order.iter().position(|id| *id == before)).ok_or_else(absent)?;
    order.splice(at..at, videos.iter().copied());
    if order.len() > present.len() {
        check_count(order.len())?;
    }
    Ok(())
}

/// Removes a shortcut. A video at home in the collection stays.
pub(crate) async fn remove_shortcut(
    app: &Library,
    collection: &CollectionRecord,
    video: VideoId,
) -> Result<(), ApiError> {
    change(app, collection, |EntriesRecord { order, shortcuts, .. }| {
        if !shortcuts.contains(&video) && order.contains(&video) {
            let detail =
                "The collection is the home of this video. Set the video's `collection` to null to take it out.";
            return Err(ApiError::new(ProblemType::Conflict, detail));
        }
        shortcuts.retain(|id| *id != video);
        order.retain(|id| *id != video);
        Ok(())
    })
    .await
}

/// Changes a person's pins to those that are kept, followed by `added`.
pub(crate) async fn set_pins(
    app: &Library,
    person: UserId,
    is_kept: impl Fn(CollectionId) -> bool,
    added: Option<CollectionId>,
) -> Result<(), ApiError> {
    edit_saved(app, person, |EntriesRecord { pinned, pinned_at, .. }| {
        pinned.retain(|id| is_kept(*id));
        if let Some(id) = added.filter(|id| !pinned.contains(id)) {
            pinned.push(id);
            pinned_at.insert(id, app.now());
        }
        pinned_at.retain(|id, _| pinned.contains(id));
        let detail = format!("You can pin at most {PINS_MAX} collections. Unpin one first.");
        if pinned.len() > PINS_MAX {
            Err(ApiError::new(ProblemType::Conflict, detail).with_code(ProblemCode::TooManyPins))
        } else {
            Ok(())
        }
    })
    .await
}

/// Marks a person's notices up to this time as read.
pub(crate) async fn set_notices_read(app: &Library, person: UserId, until: Timestamp) -> Result<(), ApiError> {
    edit_saved(app, person, |entries| {
        entries.notices_read_at = entries.notices_read_at.max(Some(until));
        Ok(())
    })
    .await
}

/// Changes the record with a person's saved videos.
pub(crate) async fn edit_saved(
    app: &Library,
    person: UserId,
    edit: impl Fn(&mut EntriesRecord) -> Result<(), ApiError>,
) -> Result<(), ApiError> {
    change(app, &CollectionRecord::saved_by(person, app.now()), edit).await
}

fn check_count(videos: usize) -> Result<(), Refusal> {
    let detail = format!("A collection has room for {COLLECTION_VIDEOS_MAX} videos. Use another one.");
    if videos > COLLECTION_VIDEOS_MAX {
        Err(Refusal::new(ProblemType::Conflict, detail).with_code(ProblemCode::CollectionFull))
    } else {
        Ok(())
    }
}

async fn change(
    app: &Library,
    collection: &CollectionRecord,
    edit: impl Fn(&mut EntriesRecord) -> Result<(), ApiError>,
) -> Result<(), ApiError> {
    decide(&*app.journal, || async {
        let mut change = Change::new();
        // Otherwise, the entries could outlive their collection.
        if collection.saver().is_none() {
            let revision = super::find(app, collection.id).await?.revision;
            change = change.require(RecordKey::collection(collection.id), Expect::At(revision));
        }
        let (mut entries, expect) = current(app, collection).await?;
        edit(&mut entries)?;
        Ok(((), Some(change.put(key(collection), expect, &entries)?)))
    })
    .await
}

/// The entries with exactly the videos that the collection has now. Deleted ones keep their place while they can be restored.
async fn current(app: &Library, collection: &CollectionRecord) -> Result<(EntriesRecord, Expect), StoreError> {
    let (mut entries, expect) = read(app, &key(collection)).await?;
    let mut members = app.store.videos_at_home_in(collection.id).await?;
    members.extend(app.store.videos_lent_to(collection.id).await?);
    members.sort_unstable();
    let mut present = app.store.existing_videos(&entries.shortcuts).await?;
    entries.shortcuts.retain(|id| present.contains(id) && members.binary_search(id).is_err());
    present.extend(&members);
    entries.order = entries.order.into_iter().chain(members).filter(|id| present.remove(id)).collect();
    Ok((entries, expect))
}

async fn read(app: &Library, key: &RecordKey) -> Result<(EntriesRecord, Expect), StoreError> {
    let stored = app.store.get::<EntriesRecord>(key).await?;
    Ok(stored.map_or_else(
        || (EntriesRecord::default(), Expect::Absent),
        |stored| (stored.value, Expect::At(stored.revision)),
    ))
}

fn key(collection: &CollectionRecord) -> RecordKey {
    collection.saver().map_or_else(|| RecordKey::entries(collection.id), RecordKey::saved)
}
