//! Lists who can watch a video or a collection, and why. [`super::may`] answers the same question for one caller.

use jiff::Timestamp;
use triton_api::{CollectionId, UserId, rest::video::Visibility};
use triton_metadata::records::{CollectionRecord, LinkRecord, People, VideoAccess, VideoRecord, Within};

use super::reaches_further;

/// The thing whose audience is wanted.
#[derive(Debug, Clone, Copy)]
pub enum Watchable<'a> {
    /// A video with its home and its borrowers. Collections with shortcuts to it grant nothing, and neither do their links.
    Video(&'a VideoRecord, Within<'a>),
    /// A collection. A private video that goes into it gets the same audience.
    Collection(&'a CollectionRecord),
}

/// A part of an audience.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Who<'a> {
    Everyone,
    AnyoneWithAddress,
    Accounts,
    Owner(UserId),
    Person(UserId),
    Group(&'a str),
    /// The members of the course that this collection stands for.
    Learners(CollectionId),
    Instructors(CollectionId),
    /// People with a guest link that works.
    Guests,
}

/// Everybody who can watch, apart from administrators. [`triton_api::rest::video::Audience`] explains the fields.
#[derive(Debug)]
pub struct Admitted<'a> {
    pub visibility: Visibility,
    pub own: Vec<Who<'a>>,
    pub home: Vec<Who<'a>>,
    pub editors: Vec<Who<'a>>,
    pub lent: Vec<Lent<'a>>,
    pub withheld: Option<&'static str>,
    pub wider_than_home: bool,
    /// The person who has handed in the video. They can watch it even while it is withheld.
    pub sender: Option<UserId>,
}

/// The people whom one loan adds. None of them can watch while the video is withheld.
#[derive(Debug)]
pub struct Lent<'a> {
    pub borrower: &'a CollectionRecord,
    /// Until the start of the loan, only the editors can watch.
    pub has_started: bool,
    pub audience: Vec<Who<'a>>,
    pub editors: Vec<Who<'a>>,
}

/// Computes the whole audience at this time. Ignores `deleted_at`.
pub fn who_can_watch(watchable: Watchable<'_>, now: Timestamp) -> Admitted<'_> {
    let (own, home, edited, withheld) = match watchable {
        Watchable::Video(video, Within { home, .. }) => {
            let home = home.filter(|home| video.collection == Some(home.id));
            let own =
                Sharing { visibility: video.visibility, access: &video.access, links: &video.links, course: None };
            (own, home.filter(|home| !home.has_ended(now)).map(Sharing::of), home, withheld(video, now))
        }
        Watchable::Collection(collection) => {
            (Sharing::of(collection), None, Some(collection), collection.has_ended(now).then_some("ended"))
        }
    };
    let unlent = home.map_or(own.visibility, |home| widest(own.visibility, home.visibility));
    let lent = match watchable {
        Watchable::Video(video, within) => {
            within.borrowers.iter().filter_map(|borrower| Lent::of(video, borrower, unlent, now)).collect()
        }
        Watchable::Collection(_) => Vec::new(),
    };
    let running = lent.iter().filter(|loan| loan.has_started && !loan.borrower.has_ended(now));
    let visibility = running.map(|loan| loan.borrower.visibility).fold(unlent, widest);
    let owner = own.access.owner.filter(|_| own.visibility == Visibility::Private).map(Who::Owner);
    let mut editors = Vec::new();
    if let Some(collection) = edited.filter(|_| visibility == Visibility::Private || withheld.is_some()) {
        editors.extend(collection.access.owner.filter(|id| own.access.owner != Some(*id)).map(Who::Owner));
        editors.extend(chosen(&collection.editors.groups, &collection.editors.users));
        editors.extend(course_of(collection).map(Who::Instructors));
    }
    Admitted {
        visibility,
        own: owner.into_iter().chain(own.beyond(Visibility::Private, now)).collect(),
        home: home.map(|home| home.beyond(own.visibility, now)).unwrap_or_default(),
        editors,
        lent,
        withheld,
        sender: match watchable {
            Watchable::Video(video, _) => video.watching_sender(),
            Watchable::Collection(_) => None,
        },
        wider_than_home: home.is_some_and(|home| {
            reaches_further((own.visibility, &People::of(own.access)), (home.visibility, &People::of(home.access)))
        }),
    }
}

impl<'a> Lent<'a> {
    fn of(video: &VideoRecord, borrower: &'a CollectionRecord, unlent: Visibility, now: Timestamp) -> Option<Self> {
        let has_started = video.loan_to(borrower.id)?.available_from.is_none_or(|from| from <= now);
        let audience = if borrower.has_ended(now) { Vec::new() } else { Sharing::of(borrower).beyond(unlent, now) };
        let mut editors = Vec::new();
        if unlent == Visibility::Private {
            editors.extend(borrower.access.owner.filter(|id| video.access.owner != Some(*id)).map(Who::Owner));
            editors.extend(chosen(&borrower.editors.groups, &borrower.editors.users));
            editors.extend(course_of(borrower).map(Who::Instructors));
        }
        Some(Self { borrower, has_started, audience, editors })
    }
}

/// The ways in which one video or collection is shared.
#[derive(Clone, Copy)]
struct Sharing<'a> {
    visibility: Visibility,
    access: &'a VideoAccess,
    links: &'a [LinkRecord],
    course: Option<CollectionId>,
}

impl<'a> Sharing<'a> {
    fn of(collection: &'a CollectionRecord) -> Self {
        Self {
            visibility: collection.visibility,
            access: &collection.access,
            links: &collection.links,
            course: course_of(collection),
        }
    }

    /// The people whom it adds to those of another visibility.
    fn beyond(self, other: Visibility, now: Timestamp) -> Vec<Who<'a>> {
        let mut added = match self.visibility {
            Visibility::Private if other == Visibility::Private => chosen(&self.access.groups, &self.access.users),
            Visibility::Internal if other == Visibility::Private => vec![Who::Accounts],
            Visibility::Unlisted if other.is_restricted() => vec![Who::AnyoneWithAddress],
            Visibility::Public if other != Visibility::Public => vec![Who::Everyone],
            _ => Vec::new(),
        };
        if self.visibility.is_restricted() && other.is_restricted() {
            added.extend(self.course.map(Who::Learners));
            added.extend(self.links.iter().any(|link| link.is_live(now)).then_some(Who::Guests));
        }
        added
    }
}

fn chosen<'a>(groups: &'a [String], users: &[UserId]) -> Vec<Who<'a>> {
    groups.iter().map(String::as_str).map(Who::Group).chain(users.iter().copied().map(Who::Person)).collect()
}

fn course_of(collection: &CollectionRecord) -> Option<CollectionId> {
    collection.course.as_ref().map(|_| collection.id)
}

fn widest(first: Visibility, second: Visibility) -> Visibility {
    if openness(second) > openness(first) { second } else { first }
}

fn openness(visibility: Visibility) -> u8 {
    match visibility {
        Visibility::Public => 3,
        Visibility::Unlisted => 2,
        Visibility::Internal => 1,
        Visibility::Private | Visibility::Unknown => 0,
    }
}

/// A recovered video comes first, because nobody may release it unseen with the other hand-ins.
fn withheld(video: &VideoRecord, now: Timestamp) -> Option<&'static str> {
    let reasons = [
        (video.needs_review, "recovered"),
        (video.is_unreleased(), "hand-in"),
        (video.is_draft(), "draft"),
        (video.available_from.is_some_and(|time| time > now), "scheduled"),
        (video.available_until.is_some_and(|time| time <= now), "ended"),
    ];
    reasons.into_iter().find_map(|(applies, reason)| applies.then_some(reason))
}
