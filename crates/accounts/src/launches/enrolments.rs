//! Changes the courses of people: after a platform's list of members, and when accounts are joined or separated.

use std::{cmp::Reverse, collections::HashMap};

use jiff::{SignedDuration, Timestamp};
use triton_api::{
    CollectionId, PlatformId, ProblemType, RecordKind, UserId,
    rest::{
        account::Role,
        feature::Feature,
        lti::{COURSES_MAX, LAUNCH_TOKEN_PREFIX},
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::LoanScope,
};
use triton_records::{CollectionRecord, Enrolment, VideoRecord};

use super::{PlatformIdentity, message::is_instructor};
use crate::{
    Accounts, Identity,
    people::users,
    records::{NameRecord, SessionRecord, UserRecord},
};

/// The time after a sign-in in which accounts can be joined. At a shared computer, an older session may be somebody else's.
const JOINABLE_FOR: SignedDuration = SignedDuration::from_mins(10);
/// The number of people that one change edits. Each may have hundreds of courses.
const PEOPLE_PER_CHANGE: usize = 10;
/// The number of opened links that a person's record keeps, over all courses. An earlier link only has to be opened again.
const OPENED_MAX: usize = 500;

/// The complete list of a course's active members.
#[derive(Debug, Clone)]
pub struct MemberList {
    /// The time before its first page was requested. It cannot know who has joined since.
    pub requested_at: Timestamp,
    /// The role of each member, by the platform's id.
    pub members: HashMap<String, ListedRole>,
}

/// The role of a person in a list of members, from the fewest rights to the most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ListedRole {
    Learner,
    /// Moodle's short role `Learner`. It includes non-editing teachers, whose launches say `Instructor`.
    LearnerOrAssistant,
    Instructor,
}

impl ListedRole {
    /// A list without roles takes no right.
    pub fn of(roles: &[&str]) -> Self {
        match roles {
            ["Learner"] => Self::LearnerOrAssistant,
            _ if roles.is_empty() || roles.iter().any(|role| is_instructor(role)) => Self::Instructor,
            _ => Self::Learner,
        }
    }
}

impl UserRecord {
    /// Returns true if only the launches of this platform open the account.
    pub fn is_only_of(&self, platform: PlatformId) -> bool {
        self.made_by == Some(platform) && self.password_hash.is_none() && self.provider_sign_in_at.is_none()
    }

    /// The id under which a platform knows the person.
    pub fn subject_at(&self, platform: PlatformId) -> Option<&str> {
        self.platforms.iter().find(|known| known.platform == platform).map(|known| known.subject.as_str())
    }

    /// Adds a course, or makes its learner an instructor. Only this moment makes a creator, so an administrator can undo it.
    pub(crate) fn enrol(&mut self, mut new: Enrolment) {
        let mut known = self.courses.iter_mut().find(|known| known.collection == new.collection);
        if let Some(known) = &mut known {
            new.opened.append(&mut known.opened);
            known.opened.clone_from(&new.opened);
        }
        if new.teaches && known.as_ref().is_none_or(|known| !known.teaches) {
            self.role = self.role.max(Role::Creator);
        }
        match known {
            Some(known) if new.teaches && (!known.teaches || known.administers != new.administers) => *known = new,
            // Assistants always launch as instructors.
            Some(known) => known.may_assist &= new.teaches,
            None => self.courses.push(new),
        }
        self.courses.drain(..self.courses.len().saturating_sub(COURSES_MAX));
        self.forget_earliest_links();
    }

    fn forget_earliest_links(&mut self) {
        let mut times: Vec<Timestamp> = self.courses.iter().flat_map(|one| one.opened.values().copied()).collect();
        times.sort_unstable_by_key(|time| Reverse(*time));
        let Some(forgotten) = times.get(OPENED_MAX) else { return };
        for course in &mut self.courses {
            course.opened.retain(|_, at| *at > *forgotten);
        }
    }

    fn follow(&mut self, collection: CollectionId, list: &MemberList) {
        let is_covered =
            |one: &Enrolment| one.collection == collection && one.since < list.requested_at && !one.administers;
        let Some((place, course)) = self.courses.iter().enumerate().find(|(_, one)| is_covered(one)) else { return };
        let Some(role) = self.subject_at(course.platform).and_then(|subject| list.members.get(subject)).copied() else {
            self.courses.remove(place);
            return;
        };
        let course = &mut self.courses[place];
        course.is_unlisted = false;
        course.may_assist &= role == ListedRole::LearnerOrAssistant;
        course.teaches &= role == ListedRole::Instructor || course.may_assist;
    }
}

impl Accounts {
    /// Takes the course from the people who have left it, and the role from former instructors. Returns how many have left.
    pub async fn follow_member_list(&self, collection: CollectionId, list: &MemberList) -> Result<usize, ApiError> {
        let mut changed = Vec::new();
        let mut removed = 0;
        let mut demoted = 0;
        for mut user in self.people_of_course(collection).await? {
            let before = user.courses.clone();
            user.follow(collection, list);
            let [old, new] =
                [&before, &user.courses].map(|courses| courses.iter().find(|one| one.collection == collection));
            let Some(old) = old.filter(|old| new != Some(*old)) else { continue };
            changed.push(user.id);
            match new {
                Some(new) => demoted += usize::from(new.teaches != old.teaches),
                None => removed += 1,
            }
            if new.is_none() && old.is_unlisted {
                self.keep_loans(user.id, collection).await?;
            }
        }
        for ids in changed.chunks(PEOPLE_PER_CHANGE) {
            let follow = |user: &mut UserRecord| {
                user.follow(collection, list);
                Ok(())
            };
            users::edit_many(self, ids, follow).await?;
        }
        if removed + demoted > 0 {
            self.after_leaving(collection).await?;
        }
        Ok(removed)
    }

    /// Lets the loans of a person's own videos outlast their enrolment. No list will ever name a manager who has set up a course.
    async fn keep_loans(&self, lender: UserId, course: CollectionId) -> Result<(), ApiError> {
        let release = |video: &mut VideoRecord| {
            // The loan of a colleague's video keeps depending on the lender's right to it.
            if video.access.owner != Some(lender) {
                return Ok(());
            }
            for loan in video.loans.iter_mut().filter(|loan| loan.collection == course && loan.lender == Some(lender)) {
                loan.lender = None;
            }
            Ok(())
        };
        for loans in self.store().loans(LoanScope::By(lender)).await? {
            if loans.collection == course {
                self.edit_loans(&loans.videos, release).await?;
            }
        }
        Ok(())
    }

    /// Ends the loans and links of the people who have left a course. Beside an older process, grants name no person, so those of
    /// the whole course end.
    async fn after_leaving(&self, id: CollectionId) -> Result<(), ApiError> {
        if self.membership().require(Feature::PersonalGrants).is_err() {
            decide(self.journal(), || async {
                let Some(before) = self.store().collection(id).await? else { return Ok(((), None)) };
                let mut after = before.value.clone();
                after.access.epoch += 1;
                let change = Change::new().put_collection(self.store(), self.journal(), &before, &mut after).await?;
                Ok::<_, ApiError>(((), Some(change)))
            })
            .await?;
        }
        self.end_unentitled_links_in(id).await
    }

    /// Lets a collection no longer stand for a course. This ends the grants, the loans and the links of its members.
    pub async fn end_course(&self, id: CollectionId) -> Result<(), ApiError> {
        decide(self.journal(), || async {
            let found = self.store().collection(id).await?.filter(|found| found.value.course.is_some());
            let Some(before) = found else { return Ok(((), None)) };
            let mut after = CollectionRecord { course: None, ..before.value.clone() };
            let change = Change::new().put_collection(self.store(), self.journal(), &before, &mut after).await?;
            Ok::<_, ApiError>(((), Some(change)))
        })
        .await?;
        self.end_unentitled_links_in(id).await
    }

    /// Gives the caller the courses of a launch's account, which it returns. The launch still works until [`Self::finish_joining`],
    /// so that an interrupted request can be repeated.
    pub async fn begin_joining(&self, caller: &Identity, token: &str) -> Result<UserRecord, ApiError> {
        let own = caller.require_person()?;
        let session = match own.credential.kind() {
            RecordKind::Session => self.store().get::<SessionRecord>(&own.credential).await?,
            _ => None,
        };
        if session.and_then(|session| session.value.created_at).is_none_or(|at| at + JOINABLE_FOR < self.now()) {
            return Err(ApiError::new(ProblemType::Unauthorized, "Sign in again, to show that this is your account."));
        }
        let launched = match self.person_of_launch(token.strip_prefix(LAUNCH_TOKEN_PREFIX).unwrap_or_default()).await {
            // The caller is signed in, so 401 would mislead.
            Err(error) if error.kind() == ProblemType::Unauthorized => return Err(conflict(error.detail())),
            launched => launched?,
        };
        if launched.is_platform_guest() {
            return Err(conflict("All guests of the platform share this account. Sign in at the platform first."));
        }
        let other = self.user(launched.id).await?.ok_or_else(|| users::not_found(launched.id))?;
        let take_courses = |user: &mut UserRecord| {
            joinable(user, &other)?;
            user.role = user.role.max(other.role.min(Role::Creator));
            other.courses.iter().for_each(|course| user.enrol(course.clone()));
            Ok(())
        };
        users::edit_many(self, &[own.id], take_courses).await?;
        Ok(other)
    }

    /// Lets later launches open the account `own`, and disables the other one.
    pub async fn finish_joining(&self, own: UserId, other: UserId) -> Result<(), ApiError> {
        decide(self.journal(), || async {
            let stored_own = users::find(self, own).await?.ok_or_else(|| users::not_found(own))?;
            let stored_other = users::find(self, other).await?.ok_or_else(|| users::not_found(other))?;
            let mut kept = stored_own.value.clone();
            let mut left = UserRecord { platforms: Vec::new(), disabled: true, ..stored_other.value.clone() };
            let identity = joinable(&kept, &stored_other.value)?;
            let change = Change::new().put(identity.key(), Expect::Anything, &NameRecord { v: 1, user_id: own })?;
            left.courses.drain(..).for_each(|course| kept.enrol(course));
            kept.platforms.push(identity);
            let change = users::with_changed(change, &stored_own, &mut kept, self.now())?;
            Ok::<_, ApiError>(((), Some(users::with_changed(change, &stored_other, &mut left, self.now())?)))
        })
        .await
    }

    /// Deletes an account that [`Self::finish_joining`] has left behind.
    pub async fn delete_joined(&self, other: UserId) -> Result<(), ApiError> {
        users::delete(self, other).await
    }

    /// Takes a platform's courses from a person. Their next launch creates a new account.
    pub async fn separate(&self, id: UserId, platform: PlatformId) -> Result<(), ApiError> {
        let left = decide(self.journal(), || async {
            let before = users::find(self, id).await?.ok_or_else(|| users::not_found(id))?;
            let mut user = before.value.clone();
            let identity = user.platforms.extract_if(.., |known| known.platform == platform).next();
            // A joining that has failed leaves courses without an identity.
            let left: Vec<Enrolment> = user.courses.extract_if(.., |course| course.platform == platform).collect();
            if identity.is_none() && left.is_empty() {
                return Err(ApiError::not_found("This platform does not know the person."));
            }
            let change = users::with_changed(Change::new(), &before, &mut user, self.now())?;
            Ok((left, Some(identity.iter().fold(change, |change, known| change.delete(known.key(), Expect::Anything)))))
        })
        .await?;
        for course in left {
            self.after_leaving(course.collection).await?;
        }
        Ok(())
    }
}

/// The identity that `other` can give to `own`.
fn joinable(own: &UserRecord, other: &UserRecord) -> Result<PlatformIdentity, ApiError> {
    let identity = other.platforms.iter().find(|known| other.is_only_of(known.platform) && other.role != Role::Admin);
    let identity =
        identity.ok_or_else(|| conflict("This launch already opens an account with a sign-in of its own."))?;
    if own.subject_at(identity.platform).is_some() {
        return Err(conflict("Your account is joined with another person of this platform. Separate them first."));
    }
    Ok(identity.clone())
}

fn conflict(detail: &str) -> ApiError {
    ApiError::new(ProblemType::Conflict, detail)
}
