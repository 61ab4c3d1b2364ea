//! The records of a small school, and the ways in which they are committed.

use std::sync::Arc;

use jiff::Timestamp;
use rand::{SeedableRng as _, rngs::StdRng};
use serde_json::json;
use triton_api::{
    CollectionId, LinkId, UserId, VideoId,
    rest::{
        account::{Role, Scope},
        video::Visibility,
    },
};
use triton_metadata::journal::Change;
use triton_records::{
    CollectionRecord, Event, RecordKey, VideoCollections, VideoRecord,
    audience::{self, Action},
};

use super::{catalog::Catalog, rights::Right};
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
    /// For each video, the rights that have had no break since its pending edit began.
    pub(super) unbroken: Vec<Vec<Right>>,
    pub(super) catalog: Catalog,
    /// The leaver and the heir of a handover that has commits left.
    pub(super) handover: Option<(UserId, UserId)>,
    pub(super) history: Vec<&'static str>,
}

impl World {
    pub(super) fn new(seed: u64) -> Self {
        let catalog = Catalog::new();
        let now = catalog.clock().now();
        let roles = [Role::Creator, Role::Creator, Role::Viewer, Role::Viewer];
        let people: Vec<UserRecord> = roles.into_iter().map(|role| person(role, now)).collect();
        let collection = |owner: usize| CollectionRecord::new(CollectionId::generate(), Some(people[owner].id), now);
        let collections = vec![collection(0), collection(0), collection(1)];
        let video = |home: &CollectionRecord| {
            let mut video = VideoRecord::uploading(VideoId::generate(), home.access.owner, "a.mp4", now);
            (video.visibility, video.collection) = (Visibility::Private, Some(home.id));
            video.apply(Event::Received(1), now).unwrap();
            encode(&mut video, now);
            video
        };
        let videos: Vec<VideoRecord> = collections.iter().map(video).collect();
        for user in &people {
            catalog.add_person(user);
        }
        for (collection, video) in collections.iter().zip(&videos) {
            catalog.commit(Change::new().create_collection(collection).unwrap().create_video(video));
        }
        Self {
            seed,
            rng: StdRng::seed_from_u64(seed),
            catalog,
            unbroken: vec![Vec::new(); videos.len()],
            people,
            collections,
            videos,
            grants: Vec::new(),
            handover: None,
            history: Vec::new(),
        }
    }

    pub(super) fn now(&self) -> Timestamp {
        self.catalog.clock().now()
    }

    pub(super) fn edit_video(&mut self, at: usize, edit: impl FnOnce(&mut VideoRecord)) {
        let before = self.videos[at].clone();
        let mut after = before.clone();
        edit(&mut after);
        if after == before {
            return;
        }
        self.catalog.put_video(&mut after);
        if after.is_being_edited() && !before.is_being_edited() {
            assert_eq!(self.rights(&after), self.rights(&before), "an edit has changed the audience {}", self.trace());
            self.unbroken[at] = self.named_rights(&before);
        }
        self.videos[at] = after;
        self.note_breaks();
    }

    pub(super) fn edit_collection(&mut self, at: usize, edit: impl FnOnce(&mut CollectionRecord)) {
        edit(&mut self.collections[at]);
        self.catalog.put_collection(&mut self.collections[at]);
        self.read_videos();
    }

    pub(super) fn replace_collection(&mut self, at: usize, new: CollectionRecord) {
        self.catalog.delete_collection(self.collections[at].id);
        self.catalog.commit(Change::new().create_collection(&new));
        self.collections[at] = new;
        self.read_videos();
    }

    pub(super) fn edit_person(&mut self, at: usize, edit: impl FnOnce(&mut UserRecord)) {
        let before = self.people[at].clone();
        edit(&mut self.people[at]);
        self.people[at].follow_change(&before, self.catalog.clock().now());
        self.note_breaks();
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
        matches!(caller, Caller::Guest(link) if audience::admits_guests(video, (&collections).into(), link, self.now()))
            || may(&self.identity(caller), Action::Watch, video, &collections, self.now())
    }

    pub(super) fn trace(&self) -> String {
        format!("with seed {} after {:?}", self.seed, self.history)
    }

    fn read_videos(&mut self) {
        for video in &mut self.videos {
            *video = self.catalog.video(video.id).value;
        }
        self.note_breaks();
    }
}

pub(super) fn person(role: Role, now: Timestamp) -> UserRecord {
    UserRecord::new("x".to_owned(), "x".to_owned(), role, Vec::new(), now)
}

/// Publishes the file or the cuts that the video waits for, if there are any.
pub(super) fn encode(video: &mut VideoRecord, now: Timestamp) {
    let generation = video.next_generation();
    let cuts = video.cuts.as_ref().filter(|_| video.replacement.is_none()).map(|cuts| cuts.keep.clone());
    let published = json!({
        "generation": generation, "duration_ms": 9_000, "width": 2, "height": 2, "renditions": [], "poster": false,
        "storyboard": false, "download_bytes": cuts.as_ref().map(|_| 1),
    });
    if video.apply(Event::Planned(generation), now).is_ok() {
        video
            .apply(
                Event::Encoded(serde_json::from_value(published).unwrap(), cuts.unwrap_or_default(), Vec::new()),
                now,
            )
            .unwrap();
    }
}

pub(super) fn signed_in(user: UserRecord) -> Person {
    let credential = RecordKey::user(user.id);
    Person::new(user, Scope::ALL.to_vec(), credential)
}
