//! Records who has watched the videos of a collection, if the collection has turned this on.
//!
//! Attendance has its own route, which the page calls only from the note that tells the viewer. A new record requires
//! that the collection and the person are unchanged, so a late batch cannot outlive their deletion.

pub mod attendance_record;
pub(crate) mod own_progress;

use std::collections::{HashMap, HashSet};

use jiff::Timestamp;
use triton_accounts::Identity;
use triton_api::{
    CollectionId, Generation, ProblemType, RecordKind, UserId, VideoId,
    rest::statistics::{
        AssignedVideo, AttendancePage, AttendanceQuery, Attendee, Completion, MissingPerson, PlayReport,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect},
    store::{Changed, Store, StoreError, Stored},
};
use triton_records::{CollectionRecord, RecordKey, VideoRecord, audience};

pub(crate) use self::attendance_record::AttendanceRecord;
use self::attendance_record::Edition;
use super::watched::Watched;
use crate::{library::collections::expected, teaching::Teaching};

/// The number of videos in one record.
pub const VIDEOS_MAX: usize = 500;
/// The number of records that one change deletes.
const RECORDS_PER_CHANGE: usize = 100;
/// The number of partly read lists that stay in memory.
const OPEN_LISTS_MAX: usize = 8;

/// The facts about a video that attendance needs.
pub(crate) struct Lesson {
    pub(crate) video: AssignedVideo,
    edition: Edition,
    duration_ms: u64,
}

impl Lesson {
    pub(crate) fn of(video: &VideoRecord) -> Self {
        let current_version = video.has_several_versions().then(|| video.file_number().version);
        Self {
            video: AssignedVideo { id: video.id, title: video.title.clone(), current_version },
            edition: Edition::of(video),
            duration_ms: video.published.as_ref().map_or(0, |published| published.duration_ms),
        }
    }
}

/// Counts the broadcasts that have ended since the record was written. Every reader of the shares calls this first.
pub(crate) async fn settled(store: &Store, mut record: AttendanceRecord) -> Result<AttendanceRecord, StoreError> {
    for (edition, live) in record.live.clone() {
        if let Some(parts) = live.parts(store, edition.video).await? {
            record.settle(edition, parts);
        }
    }
    Ok(record)
}

/// Records a report of a person who may watch the video.
pub(crate) fn record(
    app: &Teaching,
    person: UserId,
    video: &VideoRecord,
    collection: Option<&CollectionRecord>,
    report: &PlayReport,
    generation: Option<Generation>,
) -> Result<(), ApiError> {
    let Some((collection, since)) = collection.and_then(|one| Some((one.id, one.attendance_since?))) else {
        return Err(ApiError::new(ProblemType::Conflict, "No collection records who watches this video."));
    };
    let watched = Watched::of_report(video, report, generation, app.now())?;
    app.reports.pending.check_room()?;
    let file = generation.map_or(video.file_number(), |generation| video.file_number_of(generation));
    let record = AttendanceRecord::of_report(since, video.id, file, watched, app.now());
    app.reports.pending.add_attendance(collection, person, record, app.now());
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
    app: &Teaching,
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
    let assigned =
        if cursor.is_none() { Some(assigned_among(app, collection.id, &list.request.2).await?) } else { None };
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
    Ok(AttendancePage { items, next_cursor, not_begun, assigned })
}

/// The people of the audience who are not among the attendees. Without a recording, nobody can be called missing.
pub(crate) async fn not_begun(
    app: &Teaching,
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
    app: &Teaching,
    collection: &CollectionRecord,
    videos: &[VideoId],
) -> Result<Vec<(UserId, Attendee)>, StoreError> {
    let assigned = Syllabus::of(app, collection.id).await?.editions();
    let mut editions: HashMap<VideoId, Edition> = assigned.iter().map(|edition| (edition.video, *edition)).collect();
    for id in videos {
        if !editions.contains_key(id) {
            editions.extend(app.store.video(*id).await?.map(|video| (*id, Edition::of(&video.value))));
        }
    }
    let places: HashMap<VideoId, usize> = videos.iter().copied().zip(0..).collect();
    let mut attendees = Vec::new();
    for (key, Stored { value: record, .. }) in records_of(app, collection.id).await? {
        let record = settled(&app.store, record).await?;
        let mut begun = record.videos();
        begun.retain(|id| places.contains_key(id));
        begun.sort_by_key(|id| places.get(id));
        let shares = begun.iter().filter_map(|id| editions.get(id)).map(|edition| record.attended(*edition));
        let videos: Vec<_> = shares.filter(|video| video.version.or(video.outdated_version).is_some()).collect();
        let is_shown = record.belongs_to(collection) && !videos.is_empty();
        let Some((_, person)) = key.attendee().filter(|_| is_shown) else { continue };
        let Some(user) = app.accounts.user(person).await? else { continue };
        let Completion { finished, finished_all, finished_at, .. } = record.completion(&assigned);
        let (name, display_name, last_date) = (user.name, user.display_name, record.last_date);
        let attendee = Attendee { name, display_name, last_date, finished, finished_at, finished_all, videos };
        attendees.push((person, attendee));
    }
    attendees.sort_by_cached_key(|(_, attendee)| attendee.display_name.to_lowercase());
    Ok(attendees)
}

/// The lessons of a collection. They are the same for every caller, so learners and managers get the same figures.
#[derive(Default)]
struct Syllabus {
    /// The lessons that the audience can watch, or could until their end.
    assigned: Vec<Lesson>,
    /// True if the audience gets a further lesson later.
    has_scheduled: bool,
}

impl Syllabus {
    async fn of(app: &Teaching, collection: CollectionId) -> Result<Self, StoreError> {
        let mut ids = app.store.videos_at_home_in(collection).await?;
        ids.extend(app.store.videos_lent_to(collection).await?);
        ids.sort_unstable();
        ids.dedup();
        let mut syllabus = Self::default();
        for id in ids {
            let video = app.store.video(id).await?.map(|video| video.value);
            let Some(video) = video.filter(|video| video.can_be_lesson() && video.deleted_at.is_none()) else {
                continue;
            };
            let Some(admission) = audience::of_viewers(&video, collection) else { continue };
            if !admission.times().has_begun(app.now()) {
                syllabus.has_scheduled = true;
            } else if video.published.is_some() {
                syllabus.assigned.push(Lesson::of(&video));
            }
        }
        Ok(syllabus)
    }

    fn editions(&self) -> Vec<Edition> {
        self.assigned.iter().map(|lesson| lesson.edition).collect()
    }
}

/// The assigned ones of these videos, in their order.
async fn assigned_among(
    app: &Teaching,
    id: CollectionId,
    videos: &[VideoId],
) -> Result<Vec<AssignedVideo>, StoreError> {
    let assigned = Syllabus::of(app, id).await?.assigned;
    let mut all: HashMap<_, _> = assigned.into_iter().map(|one| (one.video.id, one.video)).collect();
    Ok(videos.iter().filter_map(|video| all.remove(video)).collect())
}

/// Deletes the records of a collection that has stopped recording, or was deleted. The sweeper finishes this after a failure.
pub(crate) async fn forget(app: &Teaching, id: CollectionId) -> Result<(), ApiError> {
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

async fn records_of(
    app: &Teaching,
    id: CollectionId,
) -> Result<Vec<(RecordKey, Stored<AttendanceRecord>)>, StoreError> {
    // The limit on the number of people bounds this list.
    app.store.list(&RecordKey::attendance_prefix(id), u32::MAX).await
}
