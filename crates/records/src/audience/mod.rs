//! The rule of who may watch. It performs no I/O.
//!
//! [`of_video`] and [`of_collection`] list who is admitted, by what, to which right, and when. Decisions, the names of an
//! audience, media addresses, the index of lists, copies, reminders, notices and discussions all read these lists. Only the SQL
//! of `ListViewer` repeats the rule, and a property test compares the two.
//!
//! Administrators are in no list, because they may do everything. `crates/accounts` tells which principals a caller stands for.
//!
//! Every decision compares the times with the clock, and grants end with them. So no task has to publish or to hide a video.

mod admission;
mod debut;
mod former;
mod keepers;
mod losses;

use jiff::Timestamp;
use triton_api::{CollectionId, LinkId, VideoId, rest::video::Visibility};

pub use self::{
    admission::{Action, Admission, Principal, Use, Via},
    debut::{Breadth, Debut},
    former::FormerAudience,
    keepers::{Keeper, Keepers, Memberships, holders_of_address},
};
use crate::{Availability, CollectionRecord, LinkRecord, LoanRecord, VideoAccess, VideoRecord, Within};

/// The admissions of a video. Ignores `deleted_at`. Collections with shortcuts to it grant nothing.
pub fn of_video<'a>(video: &'a VideoRecord, within: Within<'a>) -> impl Iterator<Item = Admission<'a>> {
    for_use(Use::Watch, video, within)
}

/// The admissions of a video that permit this use.
pub fn for_use<'a>(wanted: Use, video: &'a VideoRecord, within: Within<'a>) -> impl Iterator<Item = Admission<'a>> {
    let owner = video.access.owner.map(|id| Admission::new(Principal::Owner(id), Via::Own, Action::Own));

    let home = within.home.filter(|home| video.collection == Some(home.id));
    let home_editors = home.into_iter().flat_map(|home| {
        // An owner who has lost the role of a creator only watches.
        let people = home.access.owner.map(Principal::Editor).into_iter().chain(editors(home));
        people.map(|who| Admission::new(who, Via::Home(home.id), Action::Manage))
    });

    let sender =
        video.watching_sender().map(|id| Admission::of_sender(id, video.collection).until(video.available_until));

    let of_own = viewers(video.visibility, &video.access, &video.links, None, Via::Own);
    let of_home =
        video.collection.into_iter().flat_map(move |id| through(id, home, Via::Home(id), Availability::default()));
    let of_loans = video.loans.iter().flat_map(move |loan| of_loan(video.id, loan, within.borrowers));
    let own_times = video.availability();
    let watchers = of_own.chain(of_home).chain(of_loans).map(move |admission| {
        // A link tells its guests the address of the video.
        let needs_finding = wanted == Use::Watch && matches!(admission.who, Principal::Guests(_));
        let only = video.only_viewers().map(|former| former.keepers(if needs_finding { Use::Find } else { wanted }));
        Admission { own_times, only, ..admission }
    });

    owner.into_iter().chain(home_editors).chain(sender).chain(watchers).filter(move |one| match wanted {
        Use::Find => one.finds,
        Use::Watch => true,
        Use::Download => one.downloads && (!video.downloads_off || one.right >= Action::Manage),
    })
}

/// The admissions of a collection itself.
pub fn of_collection(collection: &CollectionRecord) -> impl Iterator<Item = Admission<'_>> {
    let via = Via::Collection(collection.id);
    let owner = collection.access.owner.map(|id| Admission::new(Principal::Owner(id), via, Action::Own));
    let editors = editors(collection).map(move |who| Admission::new(who, via, Action::Manage));
    let own_times = collection.availability();
    let viewers = viewers_of(collection, via).map(move |admission| Admission { own_times, ..admission });
    owner.into_iter().chain(editors).chain(viewers)
}

/// The admission of the viewers of the home or of a borrower, whoever they are. It lacks the end of that collection, and
/// ignores that learners may have to open a link first.
pub fn of_viewers(video: &VideoRecord, collection: CollectionId) -> Option<Admission<'_>> {
    for_use(Use::Find, video, Within::default()).find(|one| one.who == Principal::AudienceOf(collection))
}

/// Returns true if the guests of a link of the video, or of one of these collections, may watch it now.
pub fn admits_guests(video: &VideoRecord, within: Within<'_>, link: LinkId, now: Timestamp) -> bool {
    of_video(video, within).any(|one| one.who == Principal::Guests(link) && one.holds_at(now))
}

/// Returns true if the guests of a link of the video, or of its home, may download it now.
pub fn guests_download(video: &VideoRecord, home: Option<&CollectionRecord>, link: LinkId, now: Timestamp) -> bool {
    let mut admissions = for_use(Use::Download, video, home.into());
    admits_guests(video, home.into(), link, now)
        && admissions.any(|one| one.who == Principal::Guests(link) && one.holds_at(now))
}

/// A loan lets the audience and the editors of the borrower watch. Its start does not bind the editors.
/// It can also allow downloads, but never to guests.
fn of_loan<'a>(
    video: VideoId,
    loan: &'a LoanRecord,
    borrowers: &'a [CollectionRecord],
) -> impl Iterator<Item = Admission<'a>> {
    let via = Via::Loan(loan.collection);
    let borrower = borrowers.iter().find(|borrower| borrower.id == loan.collection);
    let editors = borrower.into_iter().flat_map(editors).map(move |who| Admission::new(who, via, Action::Watch));
    let times = Availability { from: loan.available_from, until: None };
    let viewers = through(loan.collection, borrower, via, times).filter_map(move |one| match one.who {
        _ if !loan.needs_launch => Some(one),
        Principal::Learners(course) => Some(Admission { who: Principal::Openers(course, video), ..one }),
        Principal::Owner(_) | Principal::AudienceOf(_) => Some(one),
        _ => None,
    });
    viewers.chain(editors).map(move |one| {
        let downloads = loan.allow_download && !matches!(one.who, Principal::Guests(_));
        Admission { downloads, ..one }
    })
}

/// The owner and the viewers of a home or a borrower. Without its record, the collection admits nobody.
fn through(
    id: CollectionId,
    collection: Option<&CollectionRecord>,
    via: Via,
    times: Availability,
) -> impl Iterator<Item = Admission<'_>> {
    let owner = collection.and_then(|collection| collection.access.owner);
    let owner = owner.map(|owner| Admission::new(Principal::Owner(owner), via, Action::Watch));
    let end = collection.and_then(|collection| collection.available_until);
    let whole = Admission::new(Principal::AudienceOf(id), via, Action::Watch);
    let viewers = collection.into_iter().flat_map(move |collection| viewers_of(collection, via));
    owner.into_iter().chain([whole].into_iter().chain(viewers).map(move |one| one.within(times).until(end)))
}

/// The members of a platform's course watch its collection, and its instructors edit it.
fn viewers_of(collection: &CollectionRecord, via: Via) -> impl Iterator<Item = Admission<'_>> {
    let members = collection.course.as_ref().map(|_| Principal::Learners(collection.id));
    viewers(collection.visibility, &collection.access, &collection.links, members, via)
}

fn editors(collection: &CollectionRecord) -> impl Iterator<Item = Principal<'_>> {
    let groups = collection.editors.groups.iter().map(|group| Principal::EditorGroup(group));
    let people = collection.editors.users.iter().copied().map(Principal::Editor);
    groups.chain(people).chain(collection.course.as_ref().map(|_| Principal::Instructors(collection.id)))
}

fn viewers<'a>(
    visibility: Visibility,
    access: &'a VideoAccess,
    links: &'a [LinkRecord],
    members: Option<Principal<'a>>,
    via: Via,
) -> impl Iterator<Item = Admission<'a>> {
    let all = match visibility {
        Visibility::Public => Some(Principal::Everyone),
        Visibility::Unlisted => Some(Principal::AnyoneWithAddress),
        Visibility::Internal => Some(Principal::Accounts),
        Visibility::Private | Visibility::Unknown => None,
    };
    let groups = access.groups.iter().map(|group| Principal::Group(group));
    let people = access.users.iter().copied().map(Principal::Person);
    let watches = move |who| {
        // Only its links lead to an unlisted video. An unlisted collection lists its videos, and announces them.
        let finds = via != Via::Own || visibility != Visibility::Unlisted || matches!(who, Principal::Guests(_));
        Admission { finds, ..Admission::new(who, via, Action::Watch) }
    };
    let links = links.iter().filter(|link| link.ended_at.is_none());
    let guests = links.map(move |link| {
        let guests = watches(Principal::Guests(link.id)).until(link.expires_at);
        Admission { downloads: guests.downloads && link.download, ..guests }
    });
    all.into_iter().chain(groups).chain(people).chain(members).map(watches).chain(guests)
}
