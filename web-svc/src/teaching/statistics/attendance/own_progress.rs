//! Shows people their own attendance. It only reads, and includes the reports that wait in this process.

use std::collections::HashMap;

use triton_accounts::Identity;
use triton_api::{
    UserId,
    rest::statistics::{Completion, OwnProgress, OwnShare},
};
use triton_metadata::store::{EntryListing, StoreError};
use triton_records::{CollectionRecord, RecordKey, VideoRecord};

use super::{AttendanceRecord, Lesson, Syllabus, settled};
use crate::{
    library::collections::entries,
    teaching::{Teaching, statistics::watched::first_gap_ms},
};

/// The attendance of the caller in a collection that they may watch.
pub(crate) struct OwnAttendance<'a> {
    app: &'a Teaching,
    caller: &'a Identity,
    collection: &'a CollectionRecord,
    record: AttendanceRecord,
}

impl<'a> OwnAttendance<'a> {
    /// Returns `None` if the collection does not record what the caller watches.
    pub(crate) async fn of(
        app: &'a Teaching,
        caller: &'a Identity,
        collection: &'a CollectionRecord,
    ) -> Result<Option<Self>, StoreError> {
        let is_guest = matches!(caller, Identity::Person(person) if person.is_platform_guest());
        let (Some(person), Some(since), false) = (attendee(caller), collection.attendance_since, is_guest) else {
            return Ok(None);
        };
        // In the other order, a commit between the two reads could hide a report.
        let pending = app.reports.pending.attendance(collection.id, person);
        let stored = app.store.get::<AttendanceRecord>(&RecordKey::attendance(collection.id, person)).await?;
        let all = stored.map(|stored| stored.value).into_iter().chain(pending);
        let mut current = all.filter(|record| record.belongs_to(collection));
        let first = current.next().unwrap_or_else(|| AttendanceRecord::empty(since, app.now()));
        let mut record = settled(&app.store, first).await?;
        for later in current {
            record.add(&settled(&app.store, later).await?, app.now());
        }
        Ok(Some(Self { app, caller, collection, record }))
    }

    /// The figures include videos that have ended, but the list names only those that the caller finds.
    pub(crate) async fn progress(&self, listing: EntryListing) -> Result<OwnProgress, StoreError> {
        let syllabus = Syllabus::of(self.app, self.collection.id).await?;
        let completion = self.record.completion(&syllabus.editions());
        let is_course_finished = completion.finished_all && !syllabus.has_scheduled;
        let mut lessons: HashMap<_, _> =
            syllabus.assigned.into_iter().map(|lesson| (lesson.video.id, lesson)).collect();
        let listed = entries::listed(self.app, self.caller, self.collection, listing).await?;
        let found = listed.iter().filter_map(|video| lessons.remove(&video.id));
        Ok(OwnProgress { completion, is_course_finished, videos: found.map(|lesson| self.share(lesson)).collect() })
    }

    pub(crate) fn share_of(&self, video: &VideoRecord) -> OwnShare {
        self.share(Lesson::of(video))
    }

    fn share(&self, Lesson { video, edition, duration_ms }: Lesson) -> OwnShare {
        OwnShare {
            video,
            watched: self.record.attended(edition),
            finished: self.record.has_finished(edition),
            missing_from_ms: first_gap_ms(self.record.parts(edition), duration_ms),
        }
    }
}

/// The caller's figures in a collection, if it records what they watch.
pub(crate) async fn completion(
    app: &Teaching,
    caller: &Identity,
    collection: &CollectionRecord,
) -> Result<Option<Completion>, StoreError> {
    let Some(own) = OwnAttendance::of(app, caller, collection).await? else { return Ok(None) };
    Ok(Some(own.record.completion(&Syllabus::of(app, collection.id).await?.editions())))
}

/// The caller's account, if they may read with it.
pub(crate) fn attendee(caller: &Identity) -> Option<UserId> {
    caller.user_id().and(caller.viewer_id())
}
