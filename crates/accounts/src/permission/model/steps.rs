//! The things that happen to a school. Each is one commit, except where work of many commits runs without a break.

use jiff::Timestamp;
use rand::{RngExt as _, seq::IndexedRandom as _};
use serde_json::json;
use triton_api::{
    CollectionId, LinkId, PlatformId, UserId, VideoId,
    rest::{
        account::Role,
        editing::TimeRange,
        video::{FailureCause, Visibility},
    },
};
use triton_records::{
    CollectionRecord, CourseId, Enrolment, Event, LinkRecord, LoanRecord, Original, People, VideoRecord, audience,
};

use super::{
    STEP,
    world::{Caller, World, encode, person},
};
use crate::may_lend;

const GROUPS: [&str; 2] = ["7b", "8b"];

/// A name, a weight, and the effect.
type Step = (&'static str, u32, fn(&mut World));

const STEPS: &[Step] = &[
    ("share a video", 3, World::share_video),
    ("share a collection", 4, World::share_collection),
    ("withdraw a collection for a moment", 2, World::withdraw_collection),
    ("choose editors", 2, World::choose_editors),
    ("make or end a link", 2, World::change_link),
    ("switch downloads", 2, World::switch_downloads),
    ("begin or lose the upload of a file", 1, World::upload_file),
    ("move", 2, World::move_video),
    ("lend", 3, World::lend),
    ("end lapsed loans", 1, World::end_lapsed_loans),
    ("copy", 1, World::copy),
    ("set times", 2, World::set_times),
    ("hand in or release", 2, World::release),
    ("cut or replace", 3, World::begin_edit),
    ("end an edit", 2, World::end_edit),
    ("change groups", 4, World::change_groups),
    ("change courses", 3, World::change_courses),
    ("change a role", 2, World::change_role),
    ("hand over", 1, World::begin_handover),
    ("continue a handover until a crash", 2, World::continue_handover),
    ("remove a person", 1, World::remove_person),
];

impl World {
    pub(super) fn step(&mut self) {
        let (name, _, effect) = STEPS.choose_weighted(&mut self.rng, |step| step.1).unwrap();
        self.history.push(name);
        effect(self);
    }

    fn share_video(&mut self) {
        let (at, visibility, People { users, groups }) = (self.any_video(), self.visibility(), self.some_people());
        self.edit_video(at, |video| {
            (video.visibility, video.access.users, video.access.groups) = (visibility, users, groups);
        });
    }

    fn share_collection(&mut self) {
        let (at, visibility, People { users, groups }) = (self.any_collection(), self.visibility(), self.some_people());
        self.edit_collection(at, |one| {
            (one.visibility, one.access.users, one.access.groups) = (visibility, users, groups);
        });
    }

    /// No video is written between the two commits, so only the collection can tell its pending edits of the break.
    fn withdraw_collection(&mut self) {
        let now = self.now();
        let at = self.any_collection();
        let end = self.collections[at].available_until;
        self.edit_collection(at, |collection| collection.available_until = Some(now));
        self.edit_collection(at, |collection| collection.available_until = end);
    }

    fn choose_editors(&mut self) {
        let (at, editors) = (self.any_collection(), self.some_people());
        self.edit_collection(at, |collection| collection.editors = editors);
    }

    fn change_link(&mut self) {
        let now = self.now();
        let link = json!({
            "id": LinkId::generate(), "token": "", "created_at": now, "expires_at": self.time(),
            "download": self.rng.random_bool(0.5),
        });
        let change = |links: &mut Vec<LinkRecord>| match links.first_mut().filter(|link| link.ended_at.is_none()) {
            Some(link) => link.ended_at = Some(now),
            None => *links = vec![serde_json::from_value(link).unwrap()],
        };
        let (video, collection) = (self.any_video(), self.any_collection());
        if self.rng.random_bool(0.5) {
            self.edit_video(video, |video| change(&mut video.links));
        } else {
            self.edit_collection(collection, |collection| change(&mut collection.links));
        }
    }

    fn switch_downloads(&mut self) {
        let at = self.any_video();
        self.edit_video(at, |video| video.downloads_off = !video.downloads_off);
    }

    fn upload_file(&mut self) {
        let now = self.now();
        let at = self.any_video();
        let collections = self.collections_of(&self.videos[at]);
        self.edit_video(at, |video| match video.expected_files.as_deref() {
            Some(&[upload]) => video.stop_expecting(upload, (&collections).into(), now),
            _ => video.expect_file(VideoId::generate()),
        });
    }

    fn move_video(&mut self) {
        let (at, home) = (self.any_video(), self.any_collection_id());
        self.edit_video(at, |video| {
            video.collection = Some(home).filter(|home| video.collection != Some(*home));
            video.loans.retain(|loan| loan.collection != home);
        });
    }

    /// Makes a loan, moves its start, allows its downloads, or ends it.
    fn lend(&mut self) {
        let now = self.now();
        let (at, borrower, start) = (self.any_video(), self.any_collection_id(), self.time());
        self.edit_video(at, |video| match video.loans.iter().position(|loan| loan.collection == borrower) {
            Some(place) if start.is_some() => video.loans[place].available_from = start,
            Some(place) if !video.loans[place].allow_download => video.loans[place].allow_download = true,
            Some(place) => drop(video.loans.remove(place)),
            None if video.collection == Some(borrower) => {}
            None => video.loans.push(LoanRecord::new(borrower, video.access.owner, now)),
        });
    }

    fn end_lapsed_loans(&mut self) {
        let now = self.now();
        for at in 0..self.videos.len() {
            let video = &self.videos[at];
            let collections = self.collections_of(video);
            let stays = |loan: &&LoanRecord| {
                let lender = self.identity(Caller::Person(loan.lender.unwrap(), None));
                let borrower = collections.borrowers.iter().find(|borrower| borrower.id == loan.collection);
                borrower.is_some_and(|borrower| may_lend(&lender, video, collections.home.as_ref(), borrower, now))
            };
            let loans = video.loans.iter().filter(stays).cloned().collect();
            self.edit_video(at, |video| video.loans = loans);
        }
    }

    /// The copy takes the place of a collection that is deleted.
    fn copy(&mut self) {
        let now = self.now();
        let (original, deleted, owner) = (self.any_collection_id(), self.any_collection(), self.any_person_id());
        let copy = CollectionId::generate();
        self.replace_collection(deleted, CollectionRecord::new(copy, Some(owner), now));
        for at in 0..self.videos.len() {
            if audience::of_viewers(&self.videos[at], original).is_some_and(|one| one.share_times.has_begun(now)) {
                self.edit_video(at, |video| video.loans.push(LoanRecord::new(copy, Some(owner), now)));
            }
        }
    }

    fn set_times(&mut self) {
        let (video, collection, time) = (self.any_video(), self.any_collection(), self.time());
        match self.rng.random_range(0..3) {
            0 => self.edit_video(video, |video| video.available_from = time),
            1 => self.edit_video(video, |video| video.available_until = time),
            _ => self.edit_collection(collection, |collection| collection.available_until = time),
        }
    }

    fn release(&mut self) {
        let (at, sender) = (self.any_video(), self.any_person_id());
        let new = json!({"link": LinkId::generate(), "len_bytes": 1, "sender": sender, "is_released": false});
        self.edit_video(at, |video| match &mut video.hand_in {
            Some(hand_in) => hand_in.is_released = !hand_in.is_released,
            None => video.hand_in = serde_json::from_value(new).unwrap(),
        });
    }

    /// The media model refuses some of these, as it does in the service.
    fn begin_edit(&mut self) {
        let now = self.now();
        let file = Original {
            len_bytes: 1,
            file_name: "b.mp4".to_owned(),
            upload: Some(VideoId::generate()),
            keeps_sound: false,
            watch_again: false,
        };
        let cut = Event::Cut(vec![TimeRange { start_ms: self.rng.random_range(1..5_000), end_ms: 9_000 }]);
        let (at, event) = (self.any_video(), if self.rng.random_bool(0.5) { cut } else { Event::Replaced(file) });
        self.edit_video(at, |video| drop(video.apply(event, now)));
    }

    fn end_edit(&mut self) {
        let now = self.now();
        let fail = |video: &mut VideoRecord| {
            let generation = video.next_generation();
            if video.apply(Event::Planned(generation), now).is_ok() {
                video.apply(Event::Failed(generation, FailureCause::Server, String::new()), now).unwrap();
            }
        };
        let at = self.any_video();
        match self.rng.random_range(0..5) {
            0 => self.edit_video(at, fail),
            1 => self.edit_video(at, |video| drop(video.apply(Event::ReplacementCancelled, now))),
            2 => self.edit_video(at, |video| drop(video.apply(Event::CutsUndone(Vec::new()), now))),
            _ => self.edit_video(at, |video| encode(video, now)),
        }
    }

    fn change_groups(&mut self) {
        let (at, groups) = (self.any_person(), self.some_people().groups);
        self.edit_person(at, |user| user.groups = groups);
    }

    /// A launch, a list of members without the person, or the removal of the platform.
    fn change_courses(&mut self) {
        let now = self.now();
        let (at, place, teaches) = (self.any_person(), self.any_collection(), self.rng.random_bool(0.3));
        let (collection, platform) = (self.collections[place].id, PlatformId::generate());
        match self.rng.random_range(0..6) {
            0 => self.edit_collection(place, |collection| collection.course = None),
            1 => self.edit_person(at, |user| user.courses.iter_mut().for_each(|course| course.teaches = false)),
            2 => self.edit_person(at, |user| drop(user.courses.pop())),
            _ => {
                let course = CourseId { platform, deployment: String::new(), context: String::new() };
                self.edit_collection(place, |collection| collection.course = Some(course));
                self.edit_person(at, |user| {
                    user.enrol(Enrolment::new(collection, platform, teaches, now));
                });
            }
        }
    }

    fn change_role(&mut self) {
        let (at, is_disabled) = (self.any_person(), self.rng.random_bool(0.2));
        let role =
            *[Role::Viewer, Role::Viewer, Role::Creator, Role::Creator, Role::Admin].choose(&mut self.rng).unwrap();
        self.edit_person(at, |user| (user.role, user.disabled) = (role, is_disabled));
    }

    fn begin_handover(&mut self) {
        self.handover = Some((self.any_person_id(), self.any_person_id())).filter(|(leaver, heir)| leaver != heir);
    }

    /// Commits one step, so that everything else can happen between two of them.
    fn continue_handover(&mut self) {
        let Some((leaver, heir)) = self.handover else { return };
        if let Some(at) = self.collections.iter().position(|one| one.access.owner == Some(leaver)) {
            self.edit_collection(at, |collection| collection.access.owner = Some(heir));
        } else if let Some(at) = self.videos.iter().position(|video| video.access.owner == Some(leaver)) {
            self.edit_video(at, |video| video.access.owner = Some(heir));
        } else {
            self.handover = None;
        }
    }

    /// A new pupil takes their place.
    fn remove_person(&mut self) {
        let (at, groups) = (self.any_person(), self.some_people().groups);
        self.catalog.remove_person(&self.people[at]);
        self.people[at] = person(Role::Viewer, self.now());
        self.people[at].groups = groups;
        self.catalog.add_person(&self.people[at]);
        self.note_breaks();
    }

    fn any_video(&mut self) -> usize {
        self.rng.random_range(0..self.videos.len())
    }

    fn any_collection(&mut self) -> usize {
        self.rng.random_range(0..self.collections.len())
    }

    fn any_collection_id(&mut self) -> CollectionId {
        self.collections.choose(&mut self.rng).unwrap().id
    }

    fn any_person(&mut self) -> usize {
        self.rng.random_range(0..self.people.len())
    }

    fn any_person_id(&mut self) -> UserId {
        self.people.choose(&mut self.rng).unwrap().id
    }

    fn some_people(&mut self) -> People {
        let users = self.people.iter().map(|user| user.id).filter(|_| self.rng.random_bool(0.15)).collect();
        let groups = GROUPS.into_iter().filter(|_| self.rng.random_bool(0.4)).map(str::to_owned).collect();
        People { users, groups }
    }

    fn visibility(&mut self) -> Visibility {
        use Visibility::*;
        *[Public, Unlisted, Internal, Private, Private, Private, Private, Private].choose(&mut self.rng).unwrap()
    }

    /// No time, or one within the next steps. It lies between two of them.
    fn time(&mut self) -> Option<Timestamp> {
        let steps = self.rng.random_range(0..20);
        self.rng.random_bool(0.5).then(|| self.now() + STEP * steps + STEP / 2)
    }
}
