//! The sums of the reports that wait for their commit.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use jiff::Timestamp;
use triton_api::{CollectionId, ProblemType, UserId, VideoId};
use triton_http::ApiError;
use triton_records::{LikeRecord, RecordKey};

use super::{Counters, attendance::AttendanceRecord, grades::GradeRecord};

/// The number of records that may wait. The counters of a video take about 2 KiB.
const RECORDS_MAX: usize = 20_000;
const RETRY_AFTER_SECONDS: u32 = 30;

/// An addition to one record.
#[derive(Debug)]
pub(super) enum Addition {
    Counters(VideoId, Counters),
    Attendance(CollectionId, UserId, AttendanceRecord),
    Grade(UserId, GradeRecord),
    Like(UserId, LikeRecord),
}

/// Cloning is cheap.
#[derive(Debug, Clone, Default)]
pub(super) struct Pending(Arc<Mutex<Sums>>);

#[derive(Debug, Default)]
struct Sums {
    counters: BTreeMap<VideoId, Counters>,
    attendance: BTreeMap<(CollectionId, UserId), AttendanceRecord>,
    /// The attendance of the last batch, whose commit may still be under way.
    taken_attendance: BTreeMap<(CollectionId, UserId), AttendanceRecord>,
    grades: BTreeMap<RecordKey, (UserId, GradeRecord)>,
    likes: BTreeMap<(VideoId, UserId), LikeRecord>,
    /// The likes of the last batch.
    taken_likes: BTreeMap<(VideoId, UserId), LikeRecord>,
}

impl Pending {
    /// Refuses reports while too many records wait.
    pub(super) fn check_room(&self) -> Result<(), ApiError> {
        let sums = self.lock();
        if sums.counters.len() + sums.attendance.len() + sums.grades.len() + sums.likes.len() < RECORDS_MAX {
            return Ok(());
        }
        let detail = "Too many statistics wait to be saved. Send the report again later.";
        Err(ApiError::new(ProblemType::Unavailable, detail).with_retry_after_seconds(RETRY_AFTER_SECONDS))
    }

    pub(super) fn add_counters(&self, video: VideoId, counters: Counters) {
        self.lock().counters.entry(video).or_default().add(counters);
    }

    pub(super) fn add_attendance(
        &self,
        collection: CollectionId,
        person: UserId,
        record: AttendanceRecord,
        now: Timestamp,
    ) {
        self.lock().attendance.entry((collection, person)).and_modify(|sum| sum.add(&record, now)).or_insert(record);
    }

    /// The sums of a person that the store may lack, the earliest first.
    pub(super) fn attendance(&self, collection: CollectionId, person: UserId) -> Vec<AttendanceRecord> {
        let sums = self.lock();
        [&sums.taken_attendance, &sums.attendance]
            .iter()
            .filter_map(|all| all.get(&(collection, person)))
            .cloned()
            .collect()
    }

    pub(super) fn add_grade(&self, person: UserId, grade: GradeRecord) {
        self.lock().grades.entry(grade.key(person)).and_modify(|(_, sum)| sum.add(&grade)).or_insert((person, grade));
    }

    pub(super) fn grade(&self, key: &RecordKey) -> Option<GradeRecord> {
        self.lock().grades.get(key).map(|(_, sum)| sum.clone())
    }

    pub(super) fn add_like(&self, person: UserId, like: LikeRecord) {
        self.lock().likes.insert((like.video_id, person), like);
    }

    /// The latest choice of a person that the store may lack.
    pub(super) fn like(&self, video: VideoId, person: UserId) -> Option<LikeRecord> {
        let sums = self.lock();
        sums.likes.get(&(video, person)).or(sums.taken_likes.get(&(video, person))).copied()
    }

    /// All choices of a person that the store may lack, by their keys.
    pub(super) fn likes_of(&self, person: UserId) -> BTreeMap<RecordKey, LikeRecord> {
        let sums = self.lock();
        let own = sums.taken_likes.iter().chain(&sums.likes).filter(|((_, liker), _)| *liker == person);
        own.map(|(_, like)| (LikeRecord::key(like.video_id, person), *like)).collect()
    }

    /// Removes all sums. Each of them belongs to another record.
    pub(super) fn take(&self) -> VecDeque<Addition> {
        let mut sums = self.lock();
        let Sums { counters, attendance, grades, likes, .. } = std::mem::take(&mut *sums);
        sums.taken_attendance.clone_from(&attendance);
        sums.taken_likes.clone_from(&likes);
        drop(sums);
        let counters = counters.into_iter().map(|(video, counters)| Addition::Counters(video, counters));
        let attendance = attendance.into_iter().map(|((home, person), sum)| Addition::Attendance(home, person, sum));
        grades
            .into_values()
            .map(|(person, sum)| Addition::Grade(person, sum))
            .chain(counters)
            .chain(attendance)
            .chain(likes.into_iter().map(|((_, person), like)| Addition::Like(person, like)))
            .collect()
    }

    fn lock(&self) -> MutexGuard<'_, Sums> {
        // After a panic, at most one report is counted in part.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
