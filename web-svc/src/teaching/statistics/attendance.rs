//! Records who has watched the videos of a collection, if the collection has turned this on.
//!
//! Attendance has its own route, which the page calls only from the note that tells the viewer. A new record requires
//! that the collection and the person are unchanged, so a late batch cannot outlive their deletion.

use std::collections::{BTreeMap, HashMap, HashSet};

use jiff::{Timestamp, civil::Date};
use serde::{Deserialize, Serialize};
use triton_accounts::Identity;
use triton_api::{
    CollectionId, Generation, ProblemType, RecordKind, UnknownFields, UserId, VideoId, clock,
    rest::statistics::{
        AttendancePage, AttendanceQuery, AttendedVideo, Attendee, FINISHED_PERCENT, MissingPerson, PlayReport,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect},
    store::{Changed, StoreError, Stored},
};
use triton_records::{CollectionRecord, RecordKey, VideoRecord, audience};

use super::{Played, middle_ms, today};
use crate::{app::App, library::collections::expected};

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
    /// The second at which each video was finished. Older versions do not note it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    finished: BTreeMap<VideoId, i64>,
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
    pub(crate) fn add(&mut self, later: &Self) {
        if later.since != self.since {
            self.clone_from(later);
        }
        self.last_date = self.last_date.max(later.last_date);
        for (video, parts) in &later.parts {
            if self.parts.len() < VIDEOS_MAX || self.parts.contains_key(video) {
                let played = self.parts.entry(*video).or_default();
                let was_finished = is_finished(*played);
                *played |= parts;
                if !was_finished && is_finished(*played) {
                    let second = later.finished.get(video).copied().unwrap_or_else(|| clock::now().as_second());
                    self.finished.insert(*video, second);
                }
            }
        }
    }

    pub(super) fn videos(&self) -> Vec<VideoId> {
        self.parts.keys().copied().collect()
    }

    pub(super) fn keep_videos(&mut self, kept: &HashSet<VideoId>) {
        self.parts.retain(|video, _| kept.contains(video));
        self.finished.retain(|video, _| kept.contains(video));
    }

    /// Returns true if the record is not larger than those that this version writes.
    pub(crate) fn is_within_limits(&self) -> bool {
        self.parts.len().max(self.finished.len()) <= VIDEOS_MAX
    }

    fn has_finished(&self, videos: &[VideoId]) -> bool {
        !videos.is_empty() && videos.iter().all(|video| self.parts.get(video).is_some_and(|parts| is_finished(*parts)))
    }

    /// The time at which the last of these videos was finished. A video without a time was finished before the others.
    fn finished_at(&self, videos: &[VideoId]) -> Option<Timestamp> {
        Timestamp::from_second(*videos.iter().filter_map(|video| self.finished.get(video)).max()?).ok()
    }

    /// The begun videos that have a place in the collection, in this order.
    fn attended(&self, places: &HashMap<VideoId, usize>) -> Vec<AttendedVideo> {
        let present = self.parts.iter().filter(|(id, _)| places.contains_key(id));
        let mut videos: Vec<_> = present.map(|(&id, &parts)| AttendedVideo { id, percent: percent(parts) }).collect();
        videos.sort_by_key(|video| places.get(&video.id));
        videos
    }
}

pub(crate) fn percent(parts: u64) -> u8 {
    u8::try_from((parts.count_ones() as usize * 100 / PARTS).min(100)).unwrap_or(100)
}

/// One bit for each part whose middle was played.
pub(super) fn parts_of(played: &Played) -> u64 {
    let was_played = |part: &usize| {
        let middle_ms = middle_ms(*part, PARTS, played.duration_ms);
        played.ranges_ms.iter().any(|range| range.contains(&middle_ms))
    };
    (0..PARTS).filter(was_played).map(|part| 1_u64 << part).sum()
}

/// The start of the first part that was not played.
pub(super) fn first_gap_ms(parts: u64, duration_ms: u64) -> Option<u64> {
    let part = u64::from(parts.trailing_ones());
    (part < PARTS as u64).then(|| duration_ms.saturating_mul(part) / PARTS as u64)
}

fn is_finished(parts: u64) -> bool {
    percent(parts) >= FINISHED_PERCENT
}

/// Records a report of a person who may watch the video.
pub(crate) fn record(
    app: &App,
    person: UserId,
    video: &VideoRecord,
    collection: Option<&CollectionRecord>,
    report: &PlayReport,
    generation: Option<Generation>,
) -> Result<(), ApiError> {
    let Some((collection, since)) = collection.and_then(|one| Some((one.id, one.attendance_since?))) else {
        return Err(ApiError::new(ProblemType::Conflict, "No collection records who watches this video."));
    };
    let played = Played::checked(video, report, generation)?;
    app.reports.pending.check_room()?;
    let bits = parts_of(&played);
    let finished = is_finished(bits).then(|| (video.id, clock::now().as_second())).into_iter().collect();
    let parts = [(video.id, bits)].into();
    let record = AttendanceRecord { v: 1, since, last_date: today(), parts, finished, rest: UnknownFields::new() };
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
    caller: &Identity,
    collection: &CollectionRecord,
    videos: Vec<VideoId>,
    AttendanceQuery { cursor, everybody, .. }: AttendanceQuery,
    limit: usize,
) -> Result<AttendancePage, ApiError> {
    let request = (collection.id, collection.attendance_since, videos);
    let prefix = RecordKey::attendance_prefix(collection.id);
    let is_other = |key: &RecordKey| key.kind() != RecordKind::User && !key.as_str().starts_with(&prefix);
    let kept = app.reports.open_lists.lock().await.extract_if(.., |kept| kept.request == request).next();
    let list = if let Some(mut list) = kept
        && cursor.is_some()
        && (0..list.changes.len()).all(|_| list.changes.try_recv().is_ok_and(|new| new.keys.iter().all(is_other)))
    {
        list
    } else {
        let changes = app.store.subscribe();
        OpenList { people: attendees(app, collection, &request.2).await?, request, changes }
    };
    let not_begun = if everybody && cursor.is_none() {
        Some(not_begun(app, caller, collection, &list.people).await?)
    } else {
        None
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
    Ok(AttendancePage { items, next_cursor, not_begun })
}

/// The people of the audience who are not among the attendees. Without a recording, nobody can be called missing.
pub(crate) async fn not_begun(
    app: &App,
    caller: &Identity,
    collection: &CollectionRecord,
    attendees: &[(UserId, Attendee)],
) -> Result<Vec<MissingPerson>, StoreError> {
    if collection.attendance_since.is_none() {
        return Ok(Vec::new());
    }
    let begun: HashSet<UserId> = attendees.iter().map(|(id, _)| *id).collect();
    Ok(expected::missing(expected::people(app, caller, collection).await?, &begun))
}

/// The people who have begun any of these videos of a collection, sorted by name.
pub(crate) async fn attendees(
    app: &App,
    collection: &CollectionRecord,
    videos: &[VideoId],
) -> Result<Vec<(UserId, Attendee)>, StoreError> {
    let places: HashMap<VideoId, usize> = videos.iter().copied().zip(0..).collect();
    let mut playable = Vec::new();
    for id in videos {
        let video = app.store.video(*id).await?.map(|video| video.value);
        playable.extend(video.filter(|video| is_assigned(video, collection.id)).map(|video| video.id));
    }
    let mut attendees = Vec::new();
    for (key, Stored { value: record, .. }) in records_of(app, collection.id).await? {
        let videos = record.attended(&places);
        let is_shown = record.belongs_to(collection) && !videos.is_empty();
        let Some((_, person)) = key.attendee().filter(|_| is_shown) else { continue };
        let Some(user) = app.accounts.user(person).await? else { continue };
        let finished = videos.iter().filter(|video| video.percent >= FINISHED_PERCENT).count();
        let finished_all = record.has_finished(&playable);
        let finished_at = if finished_all { record.finished_at(&playable) } else { None };
        let (name, display_name, last_date) = (user.name, user.display_name, record.last_date);
        let attendee = Attendee { name, display_name, last_date, finished, finished_at, finished_all, videos };
        attendees.push((person, attendee));
    }
    attendees.sort_by_cached_key(|(_, attendee)| attendee.display_name.to_lowercase());
    Ok(attendees)
}

/// Returns true if the audience of a collection can watch the video, or could until its end.
fn is_assigned(video: &VideoRecord, collection: CollectionId) -> bool {
    let has_begun = audience::of_viewers(video, collection).is_some_and(|one| one.times().has_begun(clock::now()));
    has_begun && video.published.is_some()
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
