//! Finds the gradebooks for which a person's watching counts: those of all graded links that they have opened.
//!
//! Only a launch tells the address of a link's column, so the first one stores it.

use triton_accounts::{Identity, Person, launches::Launch};
use triton_api::{
    CollectionId, Generation, ProblemType, UserId, VideoId,
    rest::{
        lti::{CountedShare, GradeProgress},
        statistics::PlayReport,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::{CollectionRecord, CourseRecord, RecordKey, VideoRecord, audience};

use super::{platforms, scores};
use crate::teaching::{
    Teaching,
    statistics::grades::{self, GradeRecord},
};

/// Stores the column of a learner's launch, or its current settings.
pub(crate) async fn remember(app: &Teaching, person: UserId, launch: &Launch) -> Result<(), ApiError> {
    let Some(new) = GradeRecord::of_launch(launch, app.now()).filter(|_| !launch.teaches && !launch.is_guest) else {
        return Ok(());
    };
    decide(&*app.journal, || async {
        let key = new.key(person);
        let owner = RecordKey::user(person);
        let stored = app.store.get::<GradeRecord>(&key).await?;
        let mut grade = stored.as_ref().map_or(&new, |stored| &stored.value).clone();
        grade.collection = new.collection;
        grade.grading = new.grading;
        let was_gone = std::mem::take(&mut grade.is_gone);
        let is_known = stored.as_ref().is_some_and(|stored| stored.value == grade);
        let Some(user) = app.store.get::<serde::de::IgnoredAny>(&owner).await?.filter(|_| !is_known) else {
            return Ok(((), None));
        };
        let mut change = Change::new().put(key, Expect::unchanged(stored.as_ref()), &grade)?;
        // A learner who has finished will not play the video again.
        if was_gone && grade.is_owed() {
            change = change.with_message(&scores::message(person, &grade, app.now()))?;
        }
        Ok::<_, ApiError>(((), Some(change.require(owner, Expect::At(user.revision)))))
    })
    .await
}

/// Notes that a course has graded links to these videos, so that the page can warn learners who come another way.
pub(super) async fn announce(app: &Teaching, course: &CollectionRecord, videos: &[VideoId]) -> Result<(), ApiError> {
    let Some(id) = &course.course else { return Ok(()) };
    decide(&*app.journal, || async {
        let Some(Stored { mut value, revision }) = app.store.get::<CourseRecord>(&id.key()).await? else {
            return Ok(((), None));
        };
        value.add_graded(videos);
        Ok::<_, ApiError>(((), Some(Change::new().put(id.key(), Expect::At(revision), &value)?)))
    })
    .await
}

/// A person who may watch a video, with the columns for which that counts.
pub(crate) struct Watching<'a> {
    app: &'a Teaching,
    person: &'a Person,
    video: &'a VideoRecord,
    /// The column of the launch's own link.
    own: Option<RecordKey>,
    grades: Vec<GradeRecord>,
}

impl<'a> Watching<'a> {
    pub(crate) async fn of(app: &'a Teaching, caller: &'a Identity, video: &'a VideoRecord) -> Result<Self, ApiError> {
        let (Identity::Person(person), Some(_)) = (caller, caller.viewer_id()) else {
            return Err(caller.refusal("Only people with an account get grades. An API token needs the scope `read`."));
        };
        let mut watching = Self { app, person, video, own: None, grades: Vec::new() };
        if person.is_platform_guest() {
            return Ok(watching);
        }
        let stored = app.store.list::<GradeRecord>(&RecordKey::grades_prefix(person.id), u32::MAX).await?;
        let mut all: Vec<GradeRecord> = stored.into_iter().map(|(_, grade)| grade.value).collect();
        all.retain(|grade| grade.video == video.id);
        if person.learning.only.is_some() {
            let own = GradeRecord::of_launch(&app.accounts.launch_of(caller).await?, app.now());
            let own = own.filter(|own| own.video == video.id);
            watching.own = own.as_ref().map(|own| own.key(person.id));
            // An older process stores nothing at the launch.
            let is_stored = all.iter().any(|grade| Some(grade.key(person.id)) == watching.own);
            all.extend(own.filter(|_| !is_stored));
        }
        for grade in all {
            if !grade.is_gone
                && watching.learns_in(grade.collection)
                && watching.course(grade.collection).await?.is_some()
            {
                watching.grades.push(grade);
            }
        }
        Ok(watching)
    }

    pub(crate) fn counts(&self) -> bool {
        !self.grades.is_empty()
    }

    pub(crate) fn report(&self, report: &PlayReport, generation: Option<Generation>) -> Result<(), ApiError> {
        if !self.counts() {
            let detail = "Watching does not count. A learner has to open a graded link to this video first.";
            return Err(ApiError::new(ProblemType::Conflict, detail));
        }
        grades::record(self.app, self.person.id, &self.grades, self.video, report, generation)
    }

    pub(crate) async fn progress(mut self) -> Result<GradeProgress, ApiError> {
        let mut progress = GradeProgress::default();
        if self.person.is_platform_guest() {
            return Ok(progress);
        }
        for enrolment in &self.person.learning.courses {
            let is_meant = self.person.learning.only.map_or(!enrolment.teaches, |only| only == enrolment.collection);
            if is_meant && let Some(course) = self.course(enrolment.collection).await? {
                progress.has_graded_link |= course.graded_videos.contains(&self.video.id);
                progress.course_has_grades |= !course.graded_videos.is_empty();
            }
        }
        for grade in &mut self.grades {
            grade.add_pending(self.app, self.person.id);
            grade.settle(&self.app.store).await?;
        }
        let is_other = |grade: &GradeRecord| Some(grade.key(self.person.id)) != self.own;
        if let Some(grade) = self.grades.iter().min_by_key(|grade| (is_other(grade), grade.percent())) {
            // A broadcast starts at its edge.
            let recording = self.video.published.as_ref().filter(|_| !self.video.is_on_air());
            progress.counted = Some(CountedShare {
                platform: platforms::find(self.app, grade.platform).await?.value.name,
                percent: grade.percent(),
                resume_ms: recording.and_then(|shown| grade.first_gap_ms(shown.duration_ms)),
                only_when_finished: grade.grading.only_when_finished,
            });
        }
        Ok(progress)
    }

    /// Platforms refuse the scores of instructors, also while these look at their course as learners.
    fn learns_in(&self, course: CollectionId) -> bool {
        self.person.learning.courses.iter().any(|one| one.collection == course && !one.teaches)
    }

    /// Returns the course of the launch, or another one that can watch the video now. So no course gets grades after its end.
    async fn course(&self, id: CollectionId) -> Result<Option<CourseRecord>, ApiError> {
        let now = self.app.now();
        let is_launched = self.person.learning.only == Some(id);
        if !is_launched && !audience::of_viewers(self.video, id).is_some_and(|one| one.holds_at(now)) {
            return Ok(None);
        }
        let collection = self.app.store.collection(id).await?.filter(|one| !one.value.has_ended(now));
        let Some(course) = collection.and_then(|collection| collection.value.course) else { return Ok(None) };
        Ok(self.app.store.get::<CourseRecord>(&course.key()).await?.map(|course| course.value))
    }
}
