//! Lists who can watch a video or a collection, and why. [`super::may`] answers the same question for one caller.

use jiff::Timestamp;
use triton_api::{UserId, rest::video::Visibility};
use triton_metadata::records::{CollectionRecord, LinkRecord, People, VideoAccess, VideoRecord};

use super::reaches_further;

/// The thing whose audience is wanted.
#[derive(Debug, Clone, Copy)]
pub enum Watchable<'a> {
    /// A video and its home. Collections with shortcuts to it grant nothing, and neither do their links.
    Video(&'a VideoRecord, Option<&'a CollectionRecord>),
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
    pub withheld: Option<&'static str>,
    pub wider_than_home: bool,
    /// The person who has handed in the video. They can watch it even while it is withheld.
    pub sender: Option<UserId>,
}

/// Computes the whole audience at this time. Ignores `deleted_at`.
pub fn who_can_watch(watchable: Watchable<'_>, now: Timestamp) -> Admitted<'_> {
    let (own, home, edited, withheld) = match watchable {
        Watchable::Video(video, home) => {
            let home = home.filter(|home| video.collection == Some(home.id));
            let own = Sharing { visibility: video.visibility, access: &video.access, links: &video.links };
            (own, home.map(Sharing::of), home, withheld(video, now))
        }
        Watchable::Collection(collection) => (Sharing::of(collection), None, Some(collection), None),
    };
    let wider = home.map(|home| home.visibility).filter(|home| openness(*home) > openness(own.visibility));
    let visibility = wider.unwrap_or(own.visibility);
    let owner = own.access.owner.filter(|_| own.visibility == Visibility::Private).map(Who::Owner);
    let mut editors = Vec::new();
    if let Some(collection) = edited.filter(|_| visibility == Visibility::Private || withheld.is_some()) {
        editors.extend(collection.access.owner.filter(|id| own.access.owner != Some(*id)).map(Who::Owner));
        editors.extend(chosen(&collection.editors.groups, &collection.editors.users));
    }
    Admitted {
        visibility,
        own: owner.into_iter().chain(own.beyond(Visibility::Private, now)).collect(),
        home: home.map(|home| home.beyond(own.visibility, now)).unwrap_or_default(),
        editors,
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

/// The ways in which one video or collection is shared.
#[derive(Clone, Copy)]
struct Sharing<'a> {
    visibility: Visibility,
    access: &'a VideoAccess,
    links: &'a [LinkRecord],
}

impl<'a> Sharing<'a> {
    fn of(collection: &'a CollectionRecord) -> Self {
        Self { visibility: collection.visibility, access: &collection.access, links: &collection.links }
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
        if self.visibility.is_restricted() && other.is_restricted() && self.links.iter().any(|link| link.is_live(now)) {
            added.push(Who::Guests);
        }
        added
    }
}

fn chosen<'a>(groups: &'a [String], users: &[UserId]) -> Vec<Who<'a>> {
    groups.iter().map(String::as_str).map(Who::Group).chain(users.iter().copied().map(Who::Person)).collect()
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
    ];
    reasons.into_iter().find_map(|(applies, reason)| applies.then_some(reason))
}
