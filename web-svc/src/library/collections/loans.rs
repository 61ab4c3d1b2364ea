//! Lends videos to collections, and keeps their editors from passing them on. `crates/accounts` ends the loans whose
//! lenders have lost the right.

use jiff::Timestamp;
use triton_accounts::{Action, AuditDetail, Identity, NotedChange, launches::Launch, may};
use triton_api::{
    CollectionId, ProblemType, UserId, VideoId,
    rest::{
        feature::Feature,
        loan::{FOREIGN_LOANS_NAMED_MAX, LOANS_MAX, NamedVideo},
    },
};
use triton_http::ApiError;
use triton_metadata::store::{AlikeLoans, LoanScope, StoreError};
use triton_records::{CollectionRecord, LoanRecord, NoticeEntry, VideoRecord};

use super::{entries, noted};
use crate::{
    base::events::causes,
    library::{
        Library,
        access::{Authorized, Manage, visible_video},
        videos::details::checked_time,
    },
};

/// Lends videos to a collection that the caller manages, and puts them before another one or at the end. All videos are
/// checked before the first one is lent. Those at home in the collection only change their place.
pub(crate) async fn lend(
    app: &Library,
    caller: &Identity,
    collection: &CollectionRecord,
    ids: &[VideoId],
    before: Option<VideoId>,
) -> Result<(), ApiError> {
    app.membership.require(Feature::Loans)?;
    if collection.saver().is_some() {
        return Err(ApiError::new(ProblemType::Unprocessable, "Your saved videos take only shortcuts."));
    }
    let launch = launch_with_links(app, caller).await?;
    for id in ids {
        check_lendable(&Authorized::<Manage>::of(app, caller, *id).await?.video.value, collection.id)?;
    }
    entries::check_places(app, collection, ids, before).await?;
    let lent = commit(app, caller, collection.id, ids, false, launch.as_ref()).await?;
    app.accounts.note(caller, lent.into_iter().map(|id| noted_loan("video-lent", id, collection.id)).collect()).await;
    entries::place(app, collection, ids, before).await
}

/// The caller's launch, if it picks videos for links, or confirms those of a copied course.
async fn launch_with_links(app: &Library, caller: &Identity) -> Result<Option<Launch>, ApiError> {
    if !matches!(caller, Identity::Person(person) if person.learning.only.is_some()) {
        return Ok(None);
    }
    let launch = app.accounts.launch_of(caller).await?;
    if launch.editor.is_none() && launch.video.is_none() {
        return Ok(None);
    }
    app.membership.require(Feature::PickedLoans)?;
    Ok(Some(launch))
}

/// The platform may hide the link to a video. A copied course gets only the original course's own uploads without a launch.
fn needs_launch(launch: &Launch, video: &VideoRecord) -> bool {
    let is_own_upload = launch.picked_in.is_some() && launch.picked_in == video.collection;
    launch.editor.is_some() || !is_own_upload
}

/// Lends videos that the caller manages. Returns those whose loans have changed. No existing loan loses viewers.
pub(super) async fn commit(
    app: &Library,
    caller: &Identity,
    collection: CollectionId,
    ids: &[VideoId],
    allow_download: bool,
    launch: Option<&Launch>,
) -> Result<Vec<VideoId>, ApiError> {
    let add = |video: &mut VideoRecord| {
        check_lendable(video, collection)?;
        let needs_launch = launch.is_some_and(|launch| needs_launch(launch, video));
        if let Some(loan) = video.loans.iter_mut().find(|loan| loan.collection == collection) {
            loan.needs_launch &= needs_launch;
        } else if video.collection != Some(collection) {
            let loan = LoanRecord::new(collection, caller.user_id(), app.now());
            video.loans.push(LoanRecord { allow_download, needs_launch, ..loan });
        }
        Ok(())
    };
    let lent = app.accounts.edit_loans_with_notices(ids, announced(caller, add, app.now())).await?;
    // The caller may have lost a right since the check.
    app.accounts.end_unentitled_loans(LoanScope::To(collection)).await?;
    Ok(lent)
}

/// Lets an edit return the notices that it causes.
fn announced(
    caller: &Identity,
    edit: impl Fn(&mut VideoRecord) -> Result<(), ApiError>,
    now: Timestamp,
) -> impl Fn(&mut VideoRecord) -> Result<Vec<NoticeEntry>, ApiError> {
    move |video| {
        let before = video.clone();
        edit(video).map(|()| causes::of_video(Some(&before), video, caller.user_id(), now))
    }
}

pub(crate) fn check_lendable(video: &VideoRecord, collection: CollectionId) -> Result<(), ApiError> {
    // The upload of a form ends by writing its own record.
    if video.receiving_process.is_some() {
        video.check_received()?;
    }
    if video.loans.len() >= LOANS_MAX && video.loan_to(collection).is_none() && video.collection != Some(collection) {
        let detail =
            format!("“{}” is lent to {LOANS_MAX} collections, which is the maximum. End a loan first.", video.title);
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    Ok(())
}

/// Ends a loan, if there is one. The caller manages the video or the collection.
pub(crate) async fn end(
    app: &Library,
    caller: &Identity,
    video: VideoId,
    collection: CollectionId,
) -> Result<(), ApiError> {
    let ended = app.accounts.end_loans(&[video], collection).await?;
    app.accounts.note(caller, ended.into_iter().map(|id| noted_loan("loan-ended", id, collection)).collect()).await;
    Ok(())
}

/// Changes the start of a loan to a collection that the caller manages.
pub(crate) async fn schedule(
    app: &Library,
    caller: &Identity,
    id: VideoId,
    collection: CollectionId,
    from: Option<Timestamp>,
) -> Result<(), ApiError> {
    let from = from.map(|time| checked_time("available_from", time)).transpose()?;
    let set = |video: &mut VideoRecord| {
        let loan = video.loans.iter_mut().find(|loan| loan.collection == collection).ok_or_else(not_lent)?;
        loan.available_from = from;
        Ok(())
    };
    if !app.accounts.edit_loans_with_notices(&[id], announced(caller, set, app.now())).await?.is_empty() {
        let detail = from.as_ref().map(AuditDetail::new);
        app.accounts.note(caller, vec![NotedChange { detail, ..noted_loan("loan-scheduled", id, collection) }]).await;
    }
    Ok(())
}

/// Lets the audience of a collection download a lent video, or ends that. The caller manages both.
pub(crate) async fn allow_download(
    app: &Library,
    caller: &Identity,
    id: VideoId,
    collection: CollectionId,
    is_allowed: bool,
) -> Result<(), ApiError> {
    let set = |video: &mut VideoRecord| {
        let loan = video.loans.iter_mut().find(|loan| loan.collection == collection).ok_or_else(not_lent)?;
        loan.allow_download = is_allowed;
        Ok(())
    };
    if !app.accounts.edit_loans(&[id], set).await?.is_empty() {
        let event = if is_allowed { "loan-downloads-on" } else { "loan-downloads-off" };
        app.accounts.note(caller, vec![noted_loan(event, id, collection)]).await;
    }
    Ok(())
}

pub(crate) fn not_lent() -> ApiError {
    ApiError::new(ProblemType::Conflict, "The video is not lent to this collection.")
}

/// The loans to a collection, as one of its managers sees them.
pub(crate) struct Borrowed {
    /// The number of lent videos, without the trash.
    pub(crate) count: usize,
    /// Those that the caller does not manage.
    foreign: Vec<VideoId>,
    foreign_in_trash: Vec<VideoId>,
}

impl Borrowed {
    pub(crate) async fn of(app: &Library, caller: &Identity, collection: CollectionId) -> Result<Self, StoreError> {
        let mut borrowed = Self { count: 0, foreign: Vec::new(), foreign_in_trash: Vec::new() };
        for loans in app.store.loans(LoanScope::To(collection)).await? {
            let Some(video) = app.accounts.sample_of(&loans).await? else { continue };
            borrowed.count += if loans.are_deleted { 0 } else { loans.videos.len() };
            if !may(caller, Action::Manage, &video, app.store.home_of(&video).await?.as_ref(), app.now()) {
                let list = if loans.are_deleted { &mut borrowed.foreign_in_trash } else { &mut borrowed.foreign };
                list.extend(loans.videos);
            }
        }
        borrowed.foreign.sort_unstable();
        Ok(borrowed)
    }

    /// The first videos that the caller does not manage.
    pub(crate) async fn named_foreign(&self, app: &Library, caller: &Identity) -> Result<Vec<NamedVideo>, StoreError> {
        let mut named = Vec::new();
        for id in self.foreign.iter().take(FOREIGN_LOANS_NAMED_MAX) {
            named.push(NamedVideo { id: *id, title: visible_video(app, caller, *id).await?.map(|video| video.title) });
        }
        Ok(named)
    }
}

/// Call this last before a collection reaches more people. It refuses a caller who does not manage all lent videos. Videos
/// in the trash are no obstacle, because nobody could remove them: their loans end instead.
pub(crate) async fn prepare_widening(
    app: &Library,
    caller: &Identity,
    collection: CollectionId,
) -> Result<(), ApiError> {
    let borrowed = Borrowed::of(app, caller, collection).await?;
    if borrowed.foreign.is_empty() {
        return app.accounts.end_loans(&borrowed.foreign_in_trash, collection).await.map(drop);
    }
    let name = |NamedVideo { id, title }| {
        title.map_or_else(|| format!("{id} (not available now)"), |title: String| format!("“{title}”"))
    };
    let mut names: Vec<String> = borrowed.named_foreign(app, caller).await?.into_iter().map(name).collect();
    let more = borrowed.foreign.len() - names.len();
    names.extend((more > 0).then(|| format!("and {more} more")));
    Err(caller.refusal(&format!(
        "Others have lent videos to this collection, so you cannot show it to more people: {}. Remove these videos, or ask \
         somebody who manages them to make this change.",
        names.join(", ")
    )))
}

/// Gives each loan of a leaving person to the first of these `heirs` who has the right, or else to the owner of its video or
/// collection. It goes to the administrator if none of them has the right.
pub(crate) async fn pass_on(app: &Library, admin: &Identity, leaver: UserId, heirs: &[UserId]) -> Result<(), ApiError> {
    for loans in app.store.loans(LoanScope::By(leaver)).await? {
        let of_video = app.accounts.sample_of(&loans).await?.and_then(|video| video.access.owner);
        let of_borrower = app.store.collection(loans.collection).await?.and_then(|one| one.value.access.owner);
        let owners = [of_video, of_borrower].into_iter().flatten().filter(|owner| *owner != leaver);
        let candidates: Vec<UserId> = heirs.iter().copied().chain(owners).collect();
        let person = first_lender(app, &candidates, &loans).await?.or(admin.user_id());
        if person == Some(leaver) {
            continue;
        }
        let pass = |video: &mut VideoRecord| {
            let is_meant = |loan: &&mut LoanRecord| (loan.collection, loan.lender) == (loans.collection, loans.lender);
            video.loans.iter_mut().filter(is_meant).for_each(|loan| loan.lender = person);
            Ok(())
        };
        app.accounts.edit_loans(&loans.videos, pass).await?;
        app.accounts.note(admin, vec![NotedChange { person, ..noted("loans-handed-over", loans.collection) }]).await;
    }
    Ok(())
}

async fn first_lender(app: &Library, candidates: &[UserId], loans: &AlikeLoans) -> Result<Option<UserId>, StoreError> {
    for id in candidates {
        if let Some(identity) = app.accounts.identity_of(*id).await?
            && app.accounts.could_lend(&identity, loans).await?
        {
            return Ok(Some(*id));
        }
    }
    Ok(None)
}

fn noted_loan(event: &'static str, video: VideoId, collection: CollectionId) -> NotedChange {
    NotedChange { video: Some(video), ..noted(event, collection) }
}
