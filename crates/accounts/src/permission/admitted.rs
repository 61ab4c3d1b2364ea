//! Groups the admissions of a video or a collection for people to read, without those that a wider one covers.

use jiff::Timestamp;
use triton_api::{UserId, rest::video::Visibility};
use triton_records::{
    CollectionRecord, People, VideoRecord, Within,
    audience::{self, Admission, Principal, Via},
};

use super::reaches_further;

/// The thing whose audience is wanted.
#[derive(Debug, Clone, Copy)]
pub enum Watchable<'a> {
    /// A video with its home and its borrowers. Collections with shortcuts to it grant nothing, and neither do their links.
    Video(&'a VideoRecord, Within<'a>),
    /// A collection. A private video that goes into it gets the same audience.
    Collection(&'a CollectionRecord),
}

/// Everybody who can watch, apart from administrators. [`triton_api::rest::video::Audience`] explains the fields.
#[derive(Debug)]
pub struct Admitted<'a> {
    pub visibility: Visibility,
    pub own: Vec<Principal<'a>>,
    pub home: Vec<Principal<'a>>,
    pub editors: Vec<Principal<'a>>,
    pub lent: Vec<Lent<'a>>,
    pub withheld: Option<&'static str>,
    pub wider_than_home: bool,
    /// The person who has handed in the video. They can watch it even before its start or its release.
    pub sender: Option<UserId>,
}

/// The people whom one loan adds. None of them can watch while the video is withheld.
#[derive(Debug)]
pub struct Lent<'a> {
    pub borrower: &'a CollectionRecord,
    /// Until the start of the loan, only the editors can watch.
    pub has_started: bool,
    pub audience: Vec<Principal<'a>>,
    pub editors: Vec<Principal<'a>>,
}

/// Computes the whole audience at this time. Ignores `deleted_at`.
pub fn who_can_watch(watchable: Watchable<'_>, now: Timestamp) -> Admitted<'_> {
    match watchable {
        Watchable::Video(video, within) => of_video(video, within, now),
        Watchable::Collection(collection) => {
            let shares = Shares::new(audience::of_collection(collection), collection.access.owner, now);
            let via = Via::Collection(collection.id);
            let withheld = collection.has_ended(now).then_some("ended");
            let visibility = shares.visibility(via);
            let names_editors = visibility == Visibility::Private || withheld.is_some();
            Admitted {
                visibility,
                own: shares.own(via),
                home: Vec::new(),
                editors: if names_editors { shares.editors(via) } else { Vec::new() },
                lent: Vec::new(),
                withheld,
                wider_than_home: false,
                sender: None,
            }
        }
    }
}

fn of_video<'a>(video: &'a VideoRecord, within: Within<'a>, now: Timestamp) -> Admitted<'a> {
    let shares = Shares::new(audience::of_video(video, within), video.access.owner, now);
    let via_home = video.collection.map(Via::Home);
    let own = shares.visibility(Via::Own);
    let unlent = via_home.map_or(own, |via| widest(own, shares.visibility(via)));
    let mut visibility = unlent;
    let mut lent = Vec::new();
    for borrower in within.borrowers {
        let Some(loan) = video.loan_to(borrower.id) else { continue };
        let via = Via::Loan(borrower.id);
        let has_started = loan.available_from.is_none_or(|from| from <= now);
        if has_started {
            visibility = widest(visibility, shares.visibility(via));
        }
        let editors = if unlent == Visibility::Private { shares.editors(via) } else { Vec::new() };
        lent.push(Lent { borrower, has_started, audience: shares.beyond(via, unlent), editors });
    }
    let withheld = withheld(video, now);
    let names_editors = visibility == Visibility::Private || withheld.is_some();
    let running_home = within.home.filter(|home| video.collection == Some(home.id) && !home.has_ended(now));
    Admitted {
        visibility,
        own: shares.own(Via::Own),
        home: via_home.map_or_default(|via| shares.beyond(via, own)),
        editors: via_home.filter(|_| names_editors).map_or_default(|via| shares.editors(via)),
        lent,
        withheld,
        sender: shares.sender(),
        wider_than_home: running_home.is_some_and(|home| {
            reaches_further((own, &People::of(&video.access)), (home.visibility, &People::of(&home.access)))
        }),
    }
}

/// The admissions whose link or collection has not ended. They include the people who wait while the video is withheld.
struct Shares<'a> {
    admissions: Vec<Admission<'a>>,
    owner: Option<UserId>,
}

impl<'a> Shares<'a> {
    fn new(all: impl Iterator<Item = Admission<'a>>, owner: Option<UserId>, now: Timestamp) -> Self {
        Self { admissions: all.filter(|one| one.share_times.until.is_none_or(|end| now < end)).collect(), owner }
    }

    fn people(&self, via: Via) -> impl Iterator<Item = Principal<'a>> {
        self.admissions.iter().filter(move |one| one.via == via).map(|one| one.who)
    }

    fn visibility(&self, via: Via) -> Visibility {
        let of = |who| match who {
            Principal::Everyone => Visibility::Public,
            Principal::AnyoneWithAddress => Visibility::Unlisted,
            Principal::Accounts => Visibility::Internal,
            _ => Visibility::Private,
        };
        self.people(via).map(of).fold(Visibility::Private, widest)
    }

    fn own(&self, via: Via) -> Vec<Principal<'a>> {
        let owner = self.owner.filter(|_| self.visibility(via) == Visibility::Private).map(Principal::Owner);
        owner.into_iter().chain(self.beyond(via, Visibility::Private)).collect()
    }

    /// The viewers whom this way adds to those of another visibility. One link stands for all.
    fn beyond(&self, via: Via, other: Visibility) -> Vec<Principal<'a>> {
        let both = widest(self.visibility(via), other);
        let is_added = |who: &Principal<'_>| match who {
            Principal::Everyone => other != Visibility::Public,
            Principal::AnyoneWithAddress => other.is_restricted(),
            Principal::Accounts => other == Visibility::Private,
            Principal::Group(_) | Principal::Person(_) => both == Visibility::Private,
            Principal::Learners(_) | Principal::Openers(..) | Principal::Guests(_) => both.is_restricted(),
            _ => false,
        };
        let mut added: Vec<Principal<'a>> = self.people(via).filter(is_added).collect();
        added.dedup_by(|first, second| matches!((first, second), (Principal::Guests(_), Principal::Guests(_))));
        added
    }

    /// The owner of a collection and its editors, without the owner of the video.
    fn editors(&self, via: Via) -> Vec<Principal<'a>> {
        let owner = self.people(via).find_map(|who| if let Principal::Owner(id) = who { Some(id) } else { None });
        let is_other_editor = |who: &Principal<'_>| match *who {
            Principal::Owner(id) | Principal::Editor(id) => Some(id) != owner,
            who => who.is_in_charge(),
        };
        let named_owner = owner.filter(|_| owner != self.owner).map(Principal::Owner);
        named_owner.into_iter().chain(self.people(via).filter(is_other_editor)).collect()
    }

    fn sender(&self) -> Option<UserId> {
        self.admissions.iter().find_map(|one| if let Principal::Sender(id) = one.who { Some(id) } else { None })
    }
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
