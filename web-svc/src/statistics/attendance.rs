//! Records who has watched the videos of a collection, if the collection has turned this on.
//!
//! Attendance has its own route, which the page calls only from the note that tells the viewer. A new record requires
//! that the collection and the person are unchanged, so a late batch cannot outlive their deletion.

use std::collections::{BTreeMap, HashMap, HashSet};

use jiff::{Timestamp, civil::Date};
use serde::{Deserialize, Serialize};
use triton_accounts::NotedChange;
use triton_api::{
    CollectionId, Page, ProblemType, RecordKind, UnknownFields, UserId, VideoId,
    rest::statistics::{AttendedVideo, Attendee, FINISHED_PERCENT, PlayReport},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, RecordKey},
    records::{CollectionRecord, VideoRecord},
    store::{Changed, StoreError, Stored},
};

use super::{Played, middle_ms, today};
use crate::{app::App, collections::noted};

/// The number of videos in one record.
pub(crate) const VIDEOS_MAX: usize = 500;
/// The number of equal parts of a video. Their bits fit into a number that every reader of JSON keeps exact.
const PARTS: usize = 50;
/// The number of records that one change deletes.
const RECORDS_PER_CHANGE: usize = 100;
/// The number of partly read lists that stay in memory.
const OPEN_LISTS_MAX: usize = 8;

/// The parts of a collection's videos that one person has played.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AttendanceRecord {
    /// The version of this shape.
    v: u32,
    /// The collection's `attendance_since`. So a record that outlives a pause of the recording is never shown.
    since: Timestamp,
    last_date: Date,
    /// One bit for each part whose middle was played. The parts divide the video as it was then, so a person who has finished
    /// it stays finished after cuts and with a new file.
    parts: BTreeMap<VideoId, u64>,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

impl AttendanceRecord {
    /// Returns true if the collection has recorded without a pause since this record was made.
    pub(super) fn belongs_to(&self, collection: &CollectionRecord) -> bool {
        collection.attendance_since == Some(self.since)
    }

    /// Adds later reports.
    pub(super) fn add(&mut self, later: &Self) {
        if later.since != self.since {
            self.clone_from(later);
        }
        self.last_date = self.last_date.max(later.last_date);
        for (video, parts) in &later.parts {
            if self.parts.len() < VIDEOS_MAX || self.parts.contains_key(video) {
                *self.parts.entry(*video).or_default() |= parts;
            }
        }
    }

    pub(super) fn videos(&self) -> Vec<VideoId> {
        self.parts.keys().copied().collect()
    }

    pub(super) fn keep_videos(&mut self, kept: &HashSet<VideoId>) {
        self.parts.retain(|video, _| kept.contains(video));
    }

    /// Returns true if the record is not larger than those that this version writes.
    pub(crate) fn is_within_limits(&self) -> bool {
        self.parts.len() <= VIDEOS_MAX
    }

    /// The begun videos that have a place in the collection, in this order.
    fn attended(&self, places: &HashMap<VideoId, usize>) -> Vec<AttendedVideo> {
        let percent = |parts: u64| u8::try_from((parts.count_ones() as usize * 100 / PARTS).min(100)).unwrap_or(100);
        let present = self.parts.iter().filter(|(id, _)| places.contains_key(id));
        let mut videos: Vec<_> = present.map(|(&id, &parts)| AttendedVideo { id, percent: percent(parts) }).collect();
        videos.sort_by_key(|video| places.get(&video.id));
        videos
    }
}

/// Records a report of a person who may watch the video.
pub(crate) fn record(
    app: &App,
    person: UserId,
    video: &VideoRecord,
    home: Option<&CollectionRecord>,
    report: &PlayReport,
) -> Result<(), ApiError> {
    let Some((collection, since)) = home.and_then(|home| Some((home.id, home.attendance_since?))) else {
        return Err(ApiError::new(ProblemType::Conflict, "No collection records who watches this video."));
    };
    let played = Played::checked(video, report)?;
    app.reports.pending.check_room()?;
    let was_played = |part: &usize| {
        let middle_ms = middle_ms(*part, PARTS, played.duration_ms);
        played.ranges_ms.iter().any(|range| range.contains(&middle_ms))
    };
    let parts = [(video.id, (0..PARTS).filter(was_played).map(|part| 1_u64 << part).sum())].into();
    let record = AttendanceRecord { v: 1, since, last_date: today(), parts, rest: UnknownFields::new() };
    app.reports.pending.add_attendance(collection, person, record);
    Ok(())
}

/// A list that somebody is reading. No index has the order of the names, so each page would otherwise read all people.
#[derive(Debug)]
pub(super) struct OpenList {
    /// The collection, its `attendance_since`, and its videos.
    request: (CollectionId, Option<Timestamp>, Vec<VideoId>),
    people: Vec<(UserId, Attendee)>,
    changes: tokio::sync::broadcast::Receiver<Changed>,
}

/// One page of [`attendees`]. The cursor is the id of the last person on the previous page.
pub(crate) async fn page(
    app: &App,
    collection: &CollectionRecord,
    videos: Vec<VideoId>,
    cursor: Option<String>,
    limit: usize,
) -> Result<Page<Attendee>, ApiError> {
    let request = (collection.id, collection.attendance_since, videos);
    let prefix = RecordKey::attendance_prefix(collection.id);
    let is_other = |key: &RecordKey| key.kind() != RecordKind::User && !key.as_str().starts_with(&prefix);
    let kept = app.reports.open_lists.lock().await.extract_if(.., |kept| kept.request == request).next();
    let list = if let Some(mut list) = kept
        && (0..list.changes.len()).all(|_| list.changes.try_recv().is_ok_and(|new| new.keys.iter().all(is_other)))
    {
        list
    } else {
        let changes = app.store.subscribe();
        OpenList { people: attendees(app, collection, &request.2).await?, request, changes }
    };
    let mut people = list.people.iter();
    if let Some(last) = cursor.map(|cursor| cursor.parse::<UserId>().ok()) {
        let invalid = "The cursor is invalid for this list. Start again without a cursor.";
        people.find(|(id, _)| Some(*id) == last).ok_or_else(|| ApiError::bad_request(invalid))?;
    }
    let (ids, items): (Vec<_>, Vec<_>) = people.by_ref().take(limit).cloned().unzip();
    let next_cursor = ids.last().filter(|_| !people.as_slice().is_empty()).map(UserId::to_string);
    if next_cursor.is_some() {
        let mut open_lists = app.reports.open_lists.lock().await;
        open_lists.insert(0, list);
        open_lists.truncate(OPEN_LISTS_MAX);
    }
    Ok(Page { items, next_cursor })
}

/// The people who have begun any of these videos of a collection, sorted by name.
pub(crate) async fn attendees(
    app: &App,
    collection: &CollectionRecord,
    videos: &[VideoId],
) -> Result<Vec<(UserId, Attendee)>, StoreError> {
    let places: HashMap<VideoId, usize> = videos.iter().copied().zip(0..).collect();
    let mut attendees = Vec::new();
    for (key, Stored { value: record, .. }) in records_of(app, collection.id).await? {
        let videos = record.attended(&places);
        let is_shown = record.belongs_to(collection) && !videos.is_empty();
        let Some((_, person)) = key.attendee().filter(|_| is_shown) else { continue };
        let Some(user) = app.accounts.user(person).await? else { continue };
        let finished = videos.iter().filter(|video| video.percent >= FINISHED_PERCENT).count();
        let (name, display_name, last_date) = (user.name, user.display_name, record.last_date);
        attendees.push((person, Attendee { name, display_name, last_date, finished, videos }));
    }
    attendees.sort_by_cached_key(|(_, attendee)| attendee.display_name.to_lowercase());
    Ok(attendees)
}

/// The entry for the list of changes, if an edit turns the recording on or off.
pub(crate) fn noted_switch(before: &CollectionRecord, after: &CollectionRecord) -> Option<NotedChange> {
    let event = if after.attendance_since.is_some() { "attendance-started" } else { "attendance-stopped" };
    (before.attendance_since != after.attendance_since).then(|| noted(event, after.id))
}

/// Deletes the records of a collection that has stopped recording, or was deleted. The sweeper finishes this after a failure.
pub(crate) async fn forget(app: &App, id: CollectionId) -> Result<(), ApiError> {
    let mut records = records_of(app, id).await?;
    // Somebody may have turned the recording on again.
    if let Some(collection) = app.store.collection(id).await? {
        records.retain(|(_, record)| !record.value.belongs_to(&collection.value));
    }
    for some in records.chunks(RECORDS_PER_CHANGE) {
        let change = some.iter().fold(Change::new(), |change, (key, _)| change.delete(key.clone(), Expect::Anything));
        app.journal.commit(change).await?;
    }
    Ok(())
}

async fn records_of(app: &App, id: CollectionId) -> Result<Vec<(RecordKey, Stored<AttendanceRecord>)>, StoreError> {
    // The limit on the number of people bounds this list.
    app.store.list(&RecordKey::attendance_prefix(id), u32::MAX).await
}
