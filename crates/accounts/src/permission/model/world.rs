//! The records of a small school, and the ways in which they are committed.

use std::sync::Arc;

use jiff::Timestamp;
use rand::{SeedableRng as _, rngs::StdRng};
use serde_json::json;
use triton_api::{
    CollectionId, LinkId, UserId, VideoId, clock,
    rest::{
        account::{Role, Scope},
        video::Visibility,
    },
};
use triton_records::{
    CollectionRecord, Event, RecordKey, VideoCollections, VideoRecord,
    audience::{self, Action},
};

use crate::{Identity, Person, grant::Grant, may, records::UserRecord};

/// Somebody who asks for a video.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Caller {
    Anybody,
    Guest(LinkId),
    /// In their own session, or in that of a launch from this course.
    Person(UserId, Option<CollectionId>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Issued {
    pub(super) caller: Caller,
    pub(super) video: usize,
    pub(super) grant: Grant,
    pub(super) ends_at: Option<Timestamp>,
}

pub(super) struct World {
    pub(super) seed: u64,
    pub(super) rng: StdRng,
    pub(super) people: Vec<UserRecord>,
    pub(super) collections: Vec<CollectionRecord>,
    pub(super) videos: Vec<VideoRecord>,
    pub(super) grants: Vec<Issued>,
    /// For each video, the callers whom its audience named when its last edit began.
    pub(super) before_edit: Vec<Vec<Caller>>,
    /// The leaver and the heir of a handover that has commits left.
    pub(super) handover: Option<(UserId, UserId)>,
    pub(super) history: Vec<&'static str>,
}

impl World {
    pub(super) fn new(seed: u64) -> Self {
        let roles = [Role::Creator, Role::Creator, Role::Viewer, Role::Viewer];
        let people: Vec<UserRecord> = roles.into_iter().map(person).collect();
        let collection = |owner: usize| CollectionRecord::new(CollectionId::generate(), Some(people[owner].id));
        let collections = vec![collection(0), collection(0), collection(1)];
        let video = |home: &CollectionRecord| {
            let mut video = VideoRecord::uploading(VideoId::generate(), home.access.owner, "a.mp4");
            (video.visibility, video.collection) = (Visibility::Private, Some(home.id));
            video.apply(Event::Received(1)).unwrap();
            encode(&mut video);
            video
        };
        let videos: Vec<VideoRecord> = collections.iter().map(video).collect();
        Self {
            seed,
            rng: StdRng::seed_from_u64(seed),
            before_edit: vec![Vec::new(); videos.len()],
            people,
            collections,
            videos,
            grants: Vec::new(),
            handover: None,
            history: Vec::new(),
        }
    }

    pub(super) fn edit_video(&mut self, at: usize, edit: impl FnOnce(&mut VideoRecord)) {
        let before = self.videos[at].clone();
        let mut after = before.clone();
        edit(&mut after);
        after.end_lost_grants(&before);
        after.follow_edit(&before, (&self.collections_of(&before)).into());
        let edit_of =
            |video: &VideoRecord| (video.replacement.clone(), video.cuts.as_ref().map(|cuts| cuts.keep.clone()));
        if after.has_pending_edit() && edit_of(&after) != edit_of(&before) {
            self.before_edit[at] =
                self.callers().into_iter().filter(|caller| self.is_named(*caller, &before)).collect();
        }
        if after.has_pending_edit() && !before.has_pending_edit() {
            let keeps_watching = |caller| self.watches(caller, &after) == self.watches(caller, &before);
            assert!(
                self.callers().into_iter().all(keeps_watching),
                "an edit has changed the audience {}",
                self.trace()
            );
        }
        self.videos[at] = after;
    }

    pub(super) fn edit_collection(&mut self, at: usize, edit: impl FnOnce(&mut CollectionRecord)) {
        let before = self.collections[at].clone();
        edit(&mut self.collections[at]);
        self.collections[at].end_lost_grants(&before);
    }

    pub(super) fn edit_person(&mut self, at: usize, edit: impl FnOnce(&mut UserRecord)) {
        let before = self.people[at].clone();
        edit(&mut self.people[at]);
        self.people[at].follow_change(&before);
    }

    pub(super) fn collections_of(&self, video: &VideoRecord) -> VideoCollections {
        let home = self.collections.iter().find(|home| video.collection == Some(home.id)).cloned();
        let borrowers = self.collections.iter().filter(|one| video.loan_to(one.id).is_some()).cloned().collect();
        VideoCollections { home, borrowers }
    }

    pub(super) fn callers(&self) -> Vec<Caller> {
        let of_videos = self.videos.iter().flat_map(|video| &video.links);
        let links = of_videos.chain(self.collections.iter().flat_map(|collection| &collection.links));
        let mut callers: Vec<Caller> = links.map(|link| Caller::Guest(link.id)).chain([Caller::Anybody]).collect();
        for user in &self.people {
            callers.push(Caller::Person(user.id, None));
            callers.extend(user.courses.first().map(|course| Caller::Person(user.id, Some(course.collection))));
        }
        callers
    }

    pub(super) fn user(&self, id: UserId) -> Option<&UserRecord> {
        self.people.iter().find(|user| user.id == id)
    }

    /// People without a session are like any visitor.
    pub(super) fn identity(&self, caller: Caller) -> Identity {
        let Caller::Person(id, launch) = caller else { return Identity::ANYBODY };
        let Some(user) = self.user(id).filter(|user| !user.disabled) else { return Identity::ANYBODY };
        let mut person = signed_in(user.clone());
        if let Some(course) = launch {
            let Some(enrolment) = person.learning.enrolment(course) else { return Identity::ANYBODY };
            person.role = person.role.min(if enrolment.teaches { Role::Creator } else { Role::Viewer });
            person.learning.only = launch;
        }
        Identity::Person(Arc::new(person))
    }

    pub(super) fn watches(&self, caller: Caller, video: &VideoRecord) -> bool {
        let collections = self.collections_of(video);
        matches!(caller, Caller::Guest(link) if audience::admits_guests(video, (&collections).into(), link))
            || may(&self.identity(caller), Action::Watch, video, &collections)
    }

    pub(super) fn trace(&self) -> String {
        format!("with seed {} after {:?}", self.seed, self.history)
    }

    /// An audience also names people who are disabled, or who lack the role of an editor.
    fn is_named(&self, caller: Caller, video: &VideoRecord) -> bool {
        let Caller::Person(id, _) = caller else { return self.watches(caller, video) };
        let user = self.user(id).unwrap();
        let able = signed_in(UserRecord { role: user.role.max(Role::Creator), ..user.clone() });
        may(&Identity::Person(Arc::new(able)), Action::Watch, video, &self.collections_of(video))
    }
}

pub(super) fn person(role: Role) -> UserRecord {
    UserRecord::new("x".to_owned(), "x".to_owned(), role, Vec::new())
}

/// Publishes the file or the cuts that the video waits for, if there are any.
pub(super) fn encode(video: &mut VideoRecord) {
    let generation = video.next_generation();
    let cuts = video.cuts.as_ref().filter(|_| video.replacement.is_none()).map(|cuts| cuts.keep.clone());
    let published = json!({
        "generation": generation, "duration_ms": 9_000, "width": 2, "height": 2, "renditions": [], "poster": false,
        "storyboard": false, "download_bytes": cuts.as_ref().map(|_| 1),
    });
    if video.apply(Event::Planned(generation)).is_ok() {
        video
            .apply(Event::Encoded(serde_json::from_value(published).unwrap(), cuts.unwrap_or_default(), Vec::new()))
            .unwrap();
    }
}

pub(super) fn has_ended(time: Option<Timestamp>) -> bool {
    time.is_some_and(|time| time <= clock::now())
}

fn signed_in(user: UserRecord) -> Person {
    let credential = RecordKey::user(user.id);
    Person::new(user, Scope::ALL.to_vec(), credential)
}
