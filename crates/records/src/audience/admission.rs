//! One reason why somebody may use a video or a collection.

use jiff::Timestamp;
use triton_api::{CollectionId, LinkId, UserId, VideoId};

use super::Keepers;
use crate::Availability;

/// The name of the principals that include all visitors.
pub(super) const EVERYBODY: &str = "everybody";
/// The name of [`Principal::Accounts`].
pub(super) const PEOPLE: &str = "people";

/// Gives a principal a right, for some time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Admission<'a> {
    pub who: Principal<'a>,
    pub via: Via,
    /// It includes the lesser rights.
    pub right: Action,
    /// The times of the link, the loan and the collection through which it comes.
    pub share_times: Availability,
    /// The times of the video or the collection itself, if they bind this principal.
    pub own_times: Availability,
    /// True if it leads its people to the video: by a list, a notice or a link.
    pub(super) finds: bool,
    /// True if its people may download the video while downloads are on.
    pub(super) downloads: bool,
    /// While an edit is pending, it admits only those of its people who are among these.
    pub only: Option<Keepers<'a>>,
}

/// The things that a viewer can do with a video. During an edit, each is kept or lost on its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Use {
    /// Learn its address.
    Find,
    /// Play it at its address.
    Watch,
    Download,
}

/// An action on a video or a collection, from the least to the most powerful.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    /// See it and its details, and play it.
    Watch,
    /// Change and share it. For a video, also delete and restore it.
    Manage,
    /// Give it to somebody else, and delete it permanently. For a collection, also choose its editors.
    Own,
}

/// The people whom an admission means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Principal<'a> {
    Everyone,
    /// Everyone, but lists do not offer it.
    AnyoneWithAddress,
    Accounts,
    Group(&'a str),
    Person(UserId),
    /// The members of the course that this collection stands for.
    Learners(CollectionId),
    /// Those of them who have opened the platform's link to this video.
    Openers(CollectionId, VideoId),
    Guests(LinkId),
    /// The person who has handed in the video. Lists do not offer it to them.
    Sender(UserId),
    Owner(UserId),
    /// Counts only for a person whose role permits editing, as the next two do.
    Editor(UserId),
    EditorGroup(&'a str),
    Instructors(CollectionId),
    /// Stands for all viewers of a home or a borrower, also without its record. It admits nobody by itself.
    AudienceOf(CollectionId),
}

/// The way by which an admission comes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Via {
    /// The video's own owner, shares and links.
    Own,
    /// A hand-in, which has this home now.
    HandIn(Option<CollectionId>),
    Home(CollectionId),
    Loan(CollectionId),
    /// The admission is to this collection, not to a video.
    Collection(CollectionId),
}

impl<'a> Admission<'a> {
    /// The admission of the person who has handed in a video with this home.
    pub fn of_sender(sender: UserId, home: Option<CollectionId>) -> Self {
        Self::new(Principal::Sender(sender), Via::HandIn(home), Action::Watch)
    }

    pub(super) fn new(who: Principal<'a>, via: Via, right: Action) -> Self {
        Self {
            who,
            via,
            right,
            share_times: Availability::default(),
            own_times: Availability::default(),
            finds: true,
            downloads: !via.is_only_for_playback(),
            only: None,
        }
    }

    pub(super) fn within(self, times: Availability) -> Self {
        Self { share_times: self.share_times.and(times), ..self }
    }

    pub(super) fn until(self, end: Option<Timestamp>) -> Self {
        self.within(Availability { from: None, until: end })
    }

    /// The time in which it holds for its principal as a whole.
    pub fn times(&self) -> Availability {
        self.share_times.and(self.own_times).and(self.kept_times())
    }

    /// The time in which a pending edit does not let its principal wait.
    pub fn kept_times(&self) -> Availability {
        self.only.map_or_default(|keepers| keepers.times_of(self))
    }

    pub fn holds_at(&self, time: Timestamp) -> bool {
        self.times().contains(time)
    }

    /// Like [`Self::holds_at`], but ignores a pending edit.
    pub fn is_in_time(&self, time: Timestamp) -> bool {
        self.share_times.contains(time) && self.own_times.contains(time)
    }

    /// Returns true if its principal waits for a pending edit. Some of its people may have had another way to the video.
    pub fn waits(&self, now: Timestamp) -> bool {
        !self.kept_times().contains(now)
    }
}

impl Principal<'_> {
    /// Stands for its people in records and tables, whatever their right is.
    pub fn name(self) -> String {
        match self {
            Self::Everyone | Self::AnyoneWithAddress => EVERYBODY.to_owned(),
            Self::Accounts => PEOPLE.to_owned(),
            Self::Person(id) | Self::Sender(id) | Self::Owner(id) | Self::Editor(id) => format!("u:{id}"),
            Self::Group(name) | Self::EditorGroup(name) => format!("g:{name}"),
            Self::Learners(course) => format!("l:{course}"),
            Self::Openers(course, video) => format!("o:{course}:{video}"),
            Self::Instructors(course) => format!("t:{course}"),
            Self::Guests(link) => format!("k:{link}"),
            Self::AudienceOf(collection) => format!("c:{collection}"),
        }
    }

    /// Returns true if it includes visitors who have neither an account nor a link.
    pub fn is_open(self) -> bool {
        matches!(self, Self::Everyone | Self::AnyoneWithAddress)
    }

    /// Returns true for owners and editors.
    pub fn is_in_charge(self) -> bool {
        matches!(self, Self::Owner(_) | Self::Editor(_) | Self::EditorGroup(_) | Self::Instructors(_))
    }
}

impl Via {
    pub fn collection(self) -> Option<CollectionId> {
        match self {
            Self::Own => None,
            Self::HandIn(home) => home,
            Self::Home(id) | Self::Loan(id) | Self::Collection(id) => Some(id),
        }
    }

    /// Returns true if it offers only playback with a grant, unless a loan allows downloads. The original of a loan is not
    /// the borrower's, and editors can replace that of a hand-in.
    pub fn is_only_for_playback(self) -> bool {
        matches!(self, Self::HandIn(_) | Self::Loan(_))
    }
}
