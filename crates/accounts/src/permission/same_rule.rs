//! Compares [`may`] with the code that repeats its rules, for random videos, collections and callers.

use std::{collections::HashSet, sync::Arc};

use jiff::Timestamp;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng, seq::IndexedRandom as _};
use triton_api::{
    CollectionId, LinkId, PlatformId, UserId, VideoId,
    rest::{
        account::{Role, Scope},
        video::{VideoState, Visibility},
    },
};
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{CollectionListing, Durability, EntryListing, Learning, ListViewer, MediaAudience, Store, VideoListing},
};
use triton_records::{
    CollectionRecord, CourseId, Enrolment, EntriesRecord, HandIn, LoanRecord, People, RecordKey, VideoRecord, Within,
    audience::{FormerAudience, Principal, Use},
};

use super::{Action, is_in_charge_of, is_visible, list_viewer, may, may_collection, may_download, watching_ends_at};
use crate::{Admitted, Identity, Lent, Person, Watchable, records::UserRecord, who_can_watch};

const SEED: u64 = 1;
const VIDEOS: u32 = 200;
const PEOPLE: usize = 80;
/// A comparison by prefix, by pattern or without case would confuse these.
const GROUPS: [&str; 6] = ["7", "7b", "7B", "7_", "%", "o'\"ö"];
/// No time, a time that has passed, and one that has not.
const TIMES: [Option<Timestamp>; 6] = [None, None, None, None, Some(Timestamp::UNIX_EPOCH), Some(Timestamp::MAX)];
const ANONYMOUS: Identity = Identity::ANYBODY;

#[tokio::test]
async fn lists_and_media_follow_the_rules_of_may() {
    let mut random = Random::new();
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
    let journal = SqliteJournal::new(store.clone());
    let collections = random.collections.map(|id| random.collection(id));
    // The last one stands for a deleted collection.
    let collections = &collections[..collections.len() - 1];
    for collection in collections {
        let change = Change::new().put_imported(RecordKey::collection(collection.id), Expect::Anything, collection);
        journal.commit(change.unwrap()).await.unwrap();
    }
    let home = |video: &VideoRecord| collections.iter().find(|home| Some(home.id) == video.collection);
    let within = |video: &VideoRecord| Within { home: home(video), borrowers: collections };
    let videos: Vec<_> = (0..VIDEOS).map(|_| random.video_with_edit()).collect();
    for video in &videos {
        journal
            .commit(Change::new().put_imported(RecordKey::video(video.id), Expect::Anything, video).unwrap())
            .await
            .unwrap();
        let is_open = store.media_state(video.id).await.unwrap().audience(Timestamp::now()) != MediaAudience::GrantOnly;
        assert_eq!(
            is_open,
            is_visible(&ANONYMOUS, video, home(video), Timestamp::now()),
            "media without a grant: {video:?}"
        );
    }

    let entries = EntriesRecord { shortcuts: videos.iter().map(|video| video.id).collect(), ..Default::default() };
    let operators = [true, false].map(|is_signed| Identity::Operator { is_signed });
    for caller in (0..PEOPLE).map(|_| random.person()).chain(operators).chain([ANONYMOUS]) {
        let is_listed = |all, video| {
            is_visible(&caller, video, within(video), Timestamp::now())
                && is_offered(&caller, all, video, within(video))
        };
        for all in [false, true] {
            let listed = list(&store, list_viewer(&caller, all)).await;
            for video in &videos {
                assert_eq!(listed.contains(&video.id), is_listed(all, video), "all={all} {caller:?} {video:?}");
            }
        }
        let viewer = list_viewer(&caller, true);
        // A small library takes the way for people who reach few videos. The summary has the plain condition.
        let count = videos.iter().filter(|video| is_listed(true, video)).count();
        assert_eq!(store.summary(&viewer).await.unwrap().count, count as u64, "{caller:?}");
        let listing = CollectionListing { viewer: viewer.clone(), limit: usize::MAX, ..Default::default() };
        let found = store.collections(&listing).await.unwrap();
        for collection in collections {
            let may_watch = may_collection(&caller, Action::Watch, collection, Timestamp::now());
            let is_in_charge = is_in_charge_of(&caller, collection, Timestamp::now());
            assert!(
                (may_watch && (is_in_charge || !collection.is_archived))
                    || found.iter().all(|found| found.id != collection.id.to_string()),
                "{caller:?} {collection:?}"
            );
            if !may_watch {
                continue;
            }
            let listing = EntryListing { viewer: viewer.clone(), is_in_charge, ..Default::default() };
            let inside = store.collection_videos(collection, &entries, &listing).await.unwrap();
            let inside: HashSet<VideoId> = inside.iter().map(|video| video.id).collect();
            for video in &videos {
                let loan = video.loan_to(collection.id);
                let is_member =
                    (video.collection == Some(collection.id) || loan.is_some()) && video.deleted_at.is_none();
                let finds_picked = viewer != ListViewer::Public && has_opened(&caller, collection, video);
                let is_early = |loan: &LoanRecord| {
                    loan.available_from == Some(Timestamp::MAX) || (loan.needs_launch && !finds_picked)
                };
                let waits = !is_in_charge && loan.is_some_and(is_early);
                let expected = !waits && ((is_member && is_presentable(&caller, video)) || is_listed(true, video));
                assert_eq!(inside.contains(&video.id), expected, "inside: {caller:?} {collection:?} {video:?}");
                assert!(
                    !expected || is_visible(&caller, video, within(video), Timestamp::now()),
                    "{caller:?} {collection:?} {video:?}"
                );
            }
        }
        let Some(id) = caller.owner_id() else { continue };
        let listed = list(&store, ListViewer::Owner(id)).await;
        for video in &videos {
            let expected = is_visible(&caller, video, home(video), Timestamp::now()) && video.access.owner == Some(id);
            assert_eq!(listed.contains(&video.id), expected, "own videos: {caller:?} {video:?}");
        }
    }
}

#[test]
fn audience_names_exactly_the_people_who_may_watch() {
    let (mut random, now) = (Random::new(), Timestamp::now());
    let (ids, homes) = (random.ids, random.collections);
    for _ in 0..VIDEOS * 20 {
        let video = random.video();
        let home = random.collection(video.collection.unwrap_or(homes[0]));
        let borrowers: Vec<_> = video.loans.iter().map(|loan| random.collection(loan.collection)).collect();
        let within = Within { home: Some(&home), borrowers: &borrowers };
        let of_video = who_can_watch(Watchable::Video(&video, within), now);
        let of_home = who_can_watch(Watchable::Collection(&home), now);
        let is_open = !of_video.visibility.is_restricted() && of_video.withheld.is_none();
        assert_eq!(is_open, may(&ANONYMOUS, Action::Watch, &video, within, Timestamp::now()), "{video:?} {home:?}");
        let (id, role) = (random.one_of(&ids), random.one_of(&[Role::Viewer, Role::Creator]));
        let learning = Learning { courses: random.courses(), ..Learning::default() };
        for caller in [ANONYMOUS, person(id, role, random.groups(), Scope::ALL.to_vec(), learning)] {
            let is_named = |admitted: &Admitted<'_>, owner| {
                (admitted.withheld.is_some() && caller.user_id().is_some_and(|id| owner == Some(id)))
                    || is_named(&caller, admitted)
            };
            assert_eq!(
                [is_named(&of_video, video.access.owner), is_named(&of_home, home.access.owner)],
                [
                    may(&caller, Action::Watch, &video, within, Timestamp::now()),
                    may_collection(&caller, Action::Watch, &home, Timestamp::now())
                ],
                "{caller:?} {video:?} {within:?}"
            );
        }
    }
}

#[test]
fn sender_gains_only_the_right_to_watch_and_nobody_else_gains_anything() {
    let (mut random, mut gains) = (Random::new(), 0);
    for _ in 0..VIDEOS * 20 {
        let (video, caller) = (random.video(), random.person());
        let home = video.collection.map(|id| random.collection(id));
        let mut unsigned = video.clone();
        let sender = unsigned.hand_in.as_mut().and_then(|hand_in| hand_in.sender.take());
        let rights = |video: &VideoRecord| {
            let may = |action| may(&caller, action, video, home.as_ref(), Timestamp::now());
            (
                may(Action::Watch),
                [may(Action::Manage), may(Action::Own), may_download(&caller, video, home.as_ref(), Timestamp::now())],
            )
        };
        let (watched_before, others) = rights(&unsigned);
        let is_reached = launched(&caller).is_none_or(|course| video.collection == Some(course));
        let has_ended = video.available_until == Some(Timestamp::UNIX_EPOCH);
        let is_sender = is_reached && !has_ended && sender.is_some() && sender == caller.viewer_id();
        assert_eq!(rights(&video), (watched_before || is_sender, others), "{caller:?} {video:?}");
        gains += usize::from(is_sender && !watched_before);
    }
    assert!(gains > 0);
}

#[test]
fn loan_grants_only_watching_within_all_times() {
    let (mut random, mut gains) = (Random::new(), 0);
    for _ in 0..VIDEOS * 20 {
        let (mut video, caller) = (random.video(), random.person());
        let home = video.collection.map(|id| random.collection(id));
        let borrowers: Vec<_> = random.collections.map(|id| random.collection(id)).into();
        let within = Within { home: home.as_ref(), borrowers: &borrowers };
        for action in [Action::Manage, Action::Own] {
            assert_eq!(
                may(&caller, action, &video, within, Timestamp::now()),
                may(&caller, action, &video, home.as_ref(), Timestamp::now())
            );
        }
        let admits = |borrower: &CollectionRecord| {
            let reads = matches!(&caller, Identity::Person(person) if person.scopes.contains(&Scope::Read));
            let is_opened = reads && has_opened(&caller, borrower, &video);
            let has_started =
                |loan: &LoanRecord| loan.available_from != Some(Timestamp::MAX) && (!loan.needs_launch || is_opened);
            video.loan_to(borrower.id).is_some_and(|loan| {
                is_in_charge_of(&caller, borrower, Timestamp::now())
                    || (has_started(loan) && may_collection(&caller, Action::Watch, borrower, Timestamp::now()))
            })
        };
        let (before, after) = (
            may(&caller, Action::Watch, &video, home.as_ref(), Timestamp::now()),
            may(&caller, Action::Watch, &video, within, Timestamp::now()),
        );
        assert_eq!(
            after,
            before || (!video.is_withheld(Timestamp::now()) && borrowers.iter().any(admits)),
            "{caller:?} {video:?}"
        );
        if after && !before {
            gains += 1;
            assert!(!may_download(&caller, &video, home.as_ref(), Timestamp::now()));
            video.available_until = Some(Timestamp::now() + jiff::SignedDuration::from_hours(1));
            assert_eq!(watching_ends_at(&caller, &video, within, Timestamp::now()), video.available_until);
        }
    }
    assert!(gains > 0);
}

#[test]
fn launch_reaches_only_its_course_and_the_videos_that_an_instructor_manages() {
    let (mut random, mut hidden) = (Random::new(), 0);
    for _ in 0..VIDEOS * 40 {
        let (video, caller) = (random.video(), random.person());
        let (Some(course), Identity::Person(known)) = (launched(&caller), &caller) else { continue };
        let all: Vec<_> = random.collections.map(|id| random.collection(id)).into();
        let within = Within { home: all.iter().find(|home| Some(home.id) == video.collection), borrowers: &all };
        let is_outsider = known.learning.is_outsider;
        let stranger = Learning { is_outsider, ..Learning::default() };
        let stranger = person(UserId::generate(), Role::Viewer, Vec::new(), known.scopes.clone(), stranger);
        let whole = Learning { only: None, ..known.learning.clone() };
        let whole = person(known.id, known.role, known.groups.clone(), Scope::ALL.to_vec(), whole);
        let is_expected = video.collection == Some(course)
            || video.loan_to(course).is_some()
            || may(&whole, Action::Manage, &video, within, Timestamp::now())
            || may(&stranger, Action::Watch, &video, within, Timestamp::now());
        assert!(is_expected || !may(&caller, Action::Watch, &video, within, Timestamp::now()), "{caller:?} {video:?}");
        hidden += usize::from(!is_expected && may(&whole, Action::Watch, &video, within, Timestamp::now()));
        for other in all.iter().filter(|other| other.id != course) {
            assert_eq!(
                may_collection(&caller, Action::Watch, other, Timestamp::now()),
                may_collection(&stranger, Action::Watch, other, Timestamp::now())
            );
            assert!(
                !may_collection(&caller, Action::Manage, other, Timestamp::now())
                    && !super::may_upload_into(&caller, other)
            );
        }
    }
    assert!(hidden > 0);
}

fn launched(caller: &Identity) -> Option<CollectionId> {
    if let Identity::Person(person) = caller { person.learning.only } else { None }
}

fn has_opened(caller: &Identity, collection: &CollectionRecord, video: &VideoRecord) -> bool {
    let Identity::Person(person) = caller else { return false };
    collection.course.is_some()
        && person.learning.reaches(collection.id)
        && person.learning.has_opened(collection.id, video.id)
}

/// Reads an audience as a person would.
fn is_named(caller: &Identity, admitted: &Admitted<'_>) -> bool {
    let includes = |who: &Principal<'_>| match (*who, caller) {
        (Principal::Everyone | Principal::AnyoneWithAddress, _) | (Principal::Accounts, Identity::Person(_)) => true,
        (Principal::Owner(id) | Principal::Person(id) | Principal::Editor(id), Identity::Person(person)) => {
            person.id == id
        }
        (Principal::Group(name) | Principal::EditorGroup(name), Identity::Person(person)) => {
            person.groups.iter().any(|group| group == name)
        }
        (Principal::Learners(id), Identity::Person(person)) => person.learning.enrolment(id).is_some(),
        (Principal::Openers(id, video), Identity::Person(person)) => person.learning.has_opened(id, video),
        (Principal::Instructors(id), Identity::Person(person)) => {
            person.learning.enrolment(id).is_some_and(|one| one.teaches)
        }
        _ => false,
    };
    let can_edit = matches!(caller, Identity::Person(person) if person.role != Role::Viewer);
    let home_owner = admitted.editors.iter().filter(|who| matches!(who, Principal::Owner(_)));
    let is_lent = |Lent { has_started, audience, editors, .. }: &Lent<'_>| {
        (*has_started && audience.iter().any(includes))
            || editors.iter().any(|who| (can_edit || matches!(who, Principal::Owner(_))) && includes(who))
    };
    (admitted.withheld.is_none() && admitted.lent.iter().any(is_lent))
        || (can_edit && admitted.editors.iter().any(includes))
        || admitted.sender.is_some_and(|id| includes(&Principal::Person(id)))
        || (admitted.withheld.is_none() && admitted.own.iter().chain(&admitted.home).chain(home_owner).any(includes))
}

/// Returns true if a list should have this video, provided that the caller may watch it.
fn is_offered(caller: &Identity, all: bool, video: &VideoRecord, within: Within<'_>) -> bool {
    // A token with the scope `manage` may watch some restricted videos, but only `read` lists them.
    if matches!(caller, Identity::Person(person) if !person.scopes.contains(&Scope::Read)) {
        return is_offered(&ANONYMOUS, all, video, within);
    }
    // Only the owner, the editors and the administrators may watch a withheld video.
    let mut withheld = video.clone();
    (withheld.available_from, withheld.hand_in) = (Some(Timestamp::MAX), None);
    let is_in_charge = may(caller, Action::Watch, &withheld, within, Timestamp::now());
    if all && is_in_charge {
        return true;
    }
    let as_viewer = match caller {
        Identity::Anonymous { .. } => caller.clone(),
        Identity::Operator { .. } => {
            person(UserId::LOCAL, Role::Viewer, Vec::new(), Scope::ALL.to_vec(), Learning::default())
        }
        Identity::Person(known) => Identity::Person(Arc::new(Person { role: Role::Viewer, ..Person::clone(known) })),
    };
    let mut plain = video.clone();
    (plain.available_from, plain.available_until, plain.hand_in, plain.is_released) = (None, None, None, None);
    plain.access.owner = None;
    plain.former_audience = None;
    let mut listed: Vec<_> =
        within.borrowers.iter().filter(|one| one.visibility != Visibility::Unlisted).cloned().collect();
    for collection in &mut listed {
        collection.access.owner = None;
    }
    let home = listed.iter().find(|home| Some(home.id) == video.collection);
    let is_in_audience = may(&as_viewer, Action::Watch, &plain, Within { home, borrowers: &listed }, Timestamp::now());
    video.visibility != Visibility::Unlisted && is_in_audience && (is_in_charge || is_presentable(caller, video))
}

fn is_presentable(caller: &Identity, video: &VideoRecord) -> bool {
    let waits = video.only_viewers().map(|former| former.keepers(Use::Find)).is_some_and(|finders| match caller {
        Identity::Person(person) if person.scopes.contains(&Scope::Read) => {
            !finders.include(&person.memberships, person.learning.is_outsider, Timestamp::now())
        }
        _ => !finders.are_everybody(Timestamp::now()),
    });
    !waits && !video.is_withheld(Timestamp::now()) && !matches!(video.state, VideoState::Uploading | VideoState::Failed)
}

async fn list(store: &Store, viewer: ListViewer) -> HashSet<VideoId> {
    let listing = VideoListing { viewer, limit: VIDEOS, ..VideoListing::default() };
    store.videos(&listing).await.unwrap().into_iter().map(|(video, _)| video.id).collect()
}

fn person(id: UserId, role: Role, groups: Vec<String>, scopes: Vec<Scope>, learning: Learning) -> Identity {
    let mut user = UserRecord::new("x".to_owned(), "x".to_owned(), role, groups, Timestamp::now());
    (user.id, user.created_at) = (id, Timestamp::UNIX_EPOCH);
    user.courses.clone_from(&learning.courses);
    user.joined_at.insert(GROUPS[0].to_owned(), Timestamp::MAX);
    Identity::Person(Arc::new(Person { learning, ..Person::new(user, scopes, RecordKey::session(id, "x")) }))
}

struct Random {
    rng: StdRng,
    /// The ids of all people. They are few, so that callers often are owners.
    ids: [UserId; 4],
    collections: [CollectionId; 16],
    /// The loans that need a launch.
    picks: Vec<(CollectionId, VideoId)>,
}

impl Random {
    fn new() -> Self {
        Self {
            rng: StdRng::seed_from_u64(SEED),
            ids: [(); 4].map(|()| UserId::generate()),
            collections: [(); 16].map(|()| CollectionId::generate()),
            picks: Vec::new(),
        }
    }

    fn video(&mut self) -> VideoRecord {
        use {VideoState::*, Visibility::*};
        let ids = self.ids;
        let owner = self.rng.random_bool(0.8).then(|| self.one_of(&ids));
        let mut video = VideoRecord::uploading(VideoId::generate(), owner, "a.mp4", Timestamp::now());
        video.visibility = self.one_of(&[Public, Unlisted, Internal, Private, Private]);
        let state = self.one_of(&[Uploading, Queued, Processing, Ready, Failed]);
        video.access.users = self.some_of(&ids, 0.2);
        video.access.groups = self.groups();
        let deleted_at = self.rng.random_bool(0.1).then(Timestamp::now);
        let collections = self.collections;
        video.collection = self.rng.random_bool(0.7).then(|| self.one_of(&collections));
        video.available_from = self.one_of(&TIMES);
        video.available_until = self.one_of(&TIMES);
        for id in
            self.some_of(&collections, 0.1).into_iter().filter(|id| video.collection != Some(*id)).collect::<Vec<_>>()
        {
            let needs_launch = self.rng.random_bool(0.3);
            self.picks.extend(needs_launch.then_some((id, video.id)));
            video.loans.push(LoanRecord {
                needs_launch,
                available_from: self.one_of(&TIMES),
                ..LoanRecord::new(id, None, Timestamp::now())
            });
        }
        let is_released = self.rng.random_bool(0.5);
        let sender = self.rng.random_bool(0.7).then(|| self.one_of(&ids));
        let hand_in = HandIn {
            link: LinkId::generate(),
            len_bytes: 1,
            from: None,
            sender,
            assignment: None,
            is_released,
            title: None,
            file_name: None,
        };
        video.hand_in = self.rng.random_bool(0.2).then_some(hand_in);
        video.is_released = self.one_of(&[None, None, None, None, Some(true), Some(false)]);
        let mut json = serde_json::json!(video);
        (json["state"], json["deleted_at"]) = (serde_json::json!(state), serde_json::json!(deleted_at));
        serde_json::from_value(json).unwrap()
    }

    /// Every third video waits for a new file.
    fn video_with_edit(&mut self) -> VideoRecord {
        let mut principals = vec![Principal::Everyone, Principal::Accounts];
        principals.extend(self.ids.map(Principal::Person));
        principals.extend(GROUPS.map(Principal::Group));
        principals.extend(self.collections.map(Principal::Learners));
        let watchers = self.some_of(&principals, 0.2);
        let mut names = |share| self.some_of(&watchers, share).into_iter().map(Principal::name);
        let former_audience = FormerAudience {
            since: Timestamp::now(),
            principals: names(1.0).collect(),
            finders: Some(names(0.7).collect()),
            ends: names(0.2).map(|name| (name, Timestamp::UNIX_EPOCH)).collect(),
            need_account: names(0.3).filter(|name| name.contains(':')).collect(),
            ..FormerAudience::default()
        };
        let mut json = serde_json::json!(self.video());
        json["former_audience"] = serde_json::json!(former_audience);
        if self.rng.random_ratio(1, 3) {
            json["replacement"] = json["original"].clone();
        }
        serde_json::from_value(json).unwrap()
    }

    fn collection(&mut self, id: CollectionId) -> CollectionRecord {
        use Visibility::*;
        let (ids, number) = (self.ids, self.collections.iter().position(|other| *other == id).unwrap());
        let mut collection =
            CollectionRecord::new(id, self.rng.random_bool(0.8).then(|| self.one_of(&ids)), Timestamp::now());
        collection.visibility = [Private, Unlisted, Private, Public, Internal][number % 5];
        collection.access.users = self.some_of(&ids, 0.2);
        collection.access.groups = self.groups();
        collection.editors = People { users: self.some_of(&ids, 0.2), groups: self.groups() };
        collection.available_until = [None, Some(Timestamp::MAX), Some(Timestamp::UNIX_EPOCH)][number % 3];
        let course = CourseId { platform: PlatformId::generate(), deployment: String::new(), context: String::new() };
        collection.course = (number % 4 != 3).then_some(course);
        collection.is_archived = self.rng.random_bool(0.3);
        collection
    }

    fn person(&mut self) -> Identity {
        let ids = self.ids;
        let (id, role) = (self.one_of(&ids), self.one_of(&[Role::Viewer, Role::Creator, Role::Admin]));
        let courses = self.courses();
        let only =
            courses.first().filter(|_| role != Role::Admin && self.rng.random_bool(0.5)).map(|one| one.collection);
        let learning = Learning { courses, is_outsider: self.rng.random_bool(0.3), only };
        person(id, role, self.groups(), self.some_of(&Scope::ALL, 0.7), learning)
    }

    fn courses(&mut self) -> Vec<Enrolment> {
        let (collections, platform, since) = (self.collections, PlatformId::generate(), Timestamp::UNIX_EPOCH);
        let chosen = self.some_of(&collections, 0.2);
        let enrol = |collection| {
            let teaches = self.rng.random_bool(0.4);
            let picks = self.picks.iter().rev().take(VIDEOS as usize).filter(|(course, _)| *course == collection);
            let opened = picks.filter(|_| self.rng.random_bool(0.5)).map(|(_, video)| (*video, since)).collect();
            Enrolment { since, opened, ..Enrolment::new(collection, platform, teaches, Timestamp::now()) }
        };
        chosen.into_iter().map(enrol).collect()
    }

    fn groups(&mut self) -> Vec<String> {
        self.some_of(&GROUPS, 0.25).into_iter().map(str::to_owned).collect()
    }

    fn one_of<T: Copy>(&mut self, choices: &[T]) -> T {
        *choices.choose(&mut self.rng).unwrap()
    }

    fn some_of<T: Copy>(&mut self, choices: &[T], probability: f64) -> Vec<T> {
        choices.iter().copied().filter(|_| self.rng.random_bool(probability)).collect()
    }
}
