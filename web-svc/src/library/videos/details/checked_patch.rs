//! Checks the changes that a client asks for, and applies them to a video.

use jiff::{Timestamp, tz::TimeZone};
use triton_accounts::{AuditDetail, Identity, NotedChange};
use triton_api::{
    Generation, ProblemCode, ProblemType, Refusal, UserId,
    rest::{feature::Feature, video::VideoPatch},
};
use triton_http::ApiError;
use triton_records::{CollectionRecord, Event, People, Title, VideoRecord, checked_tags, folded_tag};

use crate::library::{
    Library,
    access::{AuthorizedCollection, Manage, Permit},
    channels,
    collections::{entries, people},
};

/// A patch whose names have been looked up.
pub(crate) struct CheckedPatch {
    patch: VideoPatch,
    /// The version whose times the chapters have.
    pub(super) generation: Option<Generation>,
    shared_with: Option<People>,
    home: Option<CollectionRecord>,
    owner: Option<UserId>,
}

/// Refuses times that can only be mistakes.
pub(crate) fn checked_time(field: &str, time: Timestamp) -> Result<Timestamp, Refusal> {
    if (1800..=2200).contains(&TimeZone::UTC.to_datetime(time).year()) {
        return Ok(time);
    }
    Err(Refusal::new(ProblemType::Unprocessable, format!("`{field}` must be in the years 1800 to 2200.")))
}

impl CheckedPatch {
    pub(crate) async fn of(
        app: &Library,
        caller: &Identity,
        mut patch: VideoPatch,
        videos: &[VideoRecord],
    ) -> Result<Self, ApiError> {
        patch.title =
            patch.title.as_deref().map(Title::parse).transpose().map_err(Refusal::invalid)?.map(Title::into_string);
        patch.description.as_deref().map(Title::check_description).transpose().map_err(Refusal::invalid)?;
        patch.recorded_at.flatten().map(|time| checked_time("recorded_at", time)).transpose()?;
        patch.available_from.flatten().map(|time| checked_time("available_from", time)).transpose()?;
        patch.available_until.flatten().map(|time| checked_time("available_until", time)).transpose()?;
        let kept: Vec<String> = videos.iter().flat_map(|video| video.access.groups.clone()).collect();
        let shared_with = match &patch.shared_with {
            Some(names) => Some(people::look_up(app, names, &kept).await?),
            None => None,
        };
        let arriving = videos.iter().filter(|video| video.collection != patch.collection.flatten()).count();
        let home = match patch.collection.flatten() {
            Some(id) => {
                let home = AuthorizedCollection::<Manage>::of(app, caller.clone(), id).await?.collection;
                entries::check_room(app, &home, arriving).await??;
                Some(home)
            }
            None => None,
        };
        let owner = match &patch.owner {
            Some(name) => Some(new_owner(app, caller, name, videos).await?),
            None => None,
        };
        Ok(Self { patch, generation: None, shared_with, home, owner })
    }

    pub(super) fn new_home(&self) -> Option<&CollectionRecord> {
        self.home.as_ref()
    }

    /// The changed video, and the changes that administrators can look up.
    pub(crate) async fn apply(
        &self,
        app: &Library,
        caller: &Identity,
        before: &VideoRecord,
    ) -> Result<(VideoRecord, Vec<NotedChange>), ApiError> {
        let mut video = before.clone();
        self.set_fields(&mut video, app.now())?;
        require_features(app, before, &video)?;
        channels::check_choice(caller, self.patch.in_channel, video.access.owner)?;
        let former = people::existing(app, People::of(&before.access)).await?;
        let audience = self.shared_with.clone().unwrap_or_else(|| former.clone());
        let has_new_owner = video.access.owner != before.access.owner;
        let has_left_home = before.collection.is_some() && video.collection != before.collection;
        if has_new_owner {
            Permit::of_owner(caller, before, app.now())?;
        }
        if has_new_owner || has_left_home {
            let home = app.store.home_of(&video).await?;
            app.accounts.end_unentitled_links(&mut video, home.as_ref()).await?;
        }
        let has_new_audience = video.visibility != before.visibility || audience != former;
        let changes = noted_changes(before, &video, has_new_audience, self.patch.owner.as_ref());
        Ok((video, changes))
    }

    fn set_fields(&self, video: &mut VideoRecord, now: Timestamp) -> Result<(), Refusal> {
        let patch = self.patch.clone();
        video.title = patch.title.unwrap_or_else(|| video.title.clone());
        let reviewed = (patch.released == Some(true)).then_some(Event::Reviewed);
        let described = patch.description.map(|description| match self.generation {
            Some(generation) => Event::VersionDescribed(generation, description),
            None => Event::Described(description),
        });
        described.into_iter().chain(reviewed).try_for_each(|event| video.apply(event, now))?;
        if let Some(is_hidden) = patch.slides_hidden {
            video.apply(Event::SlidesHidden(is_hidden), now)?;
        }
        video.downloads_off = patch.allow_download.map_or(video.downloads_off, |is_allowed| !is_allowed);
        if let Some(is_offered) = patch.offer_original {
            video.offered_file = is_offered.then(|| video.file_id());
        }
        video.allow_comments = patch.allow_comments.unwrap_or(video.allow_comments);
        video.public_comments = patch.public_comments.unwrap_or(video.public_comments);
        video.in_channel = patch.in_channel.or(video.in_channel);
        video.visibility = patch.visibility.unwrap_or(video.visibility);
        video.is_audience_chosen |= patch.visibility.is_some() && video.access.owner.is_none();
        video.collection = patch.collection.unwrap_or(video.collection);
        let home = video.collection;
        video.loans.retain(|loan| Some(loan.collection) != home);
        video.is_time_chosen |= patch.recorded_at.is_some();
        video.recorded_at = patch.recorded_at.unwrap_or(video.recorded_at);
        video.available_from = patch.available_from.unwrap_or(video.available_from);
        video.available_until = patch.available_until.unwrap_or(video.available_until);
        video.check_times()?;
        video.access.owner = self.owner.or(video.access.owner);
        if let Some(People { users, groups }) = self.shared_with.clone() {
            (video.access.users, video.access.groups) = (users, groups);
        }
        if let Some((hand_in, is_released)) = video.hand_in.as_mut().zip(patch.released) {
            hand_in.is_released = is_released;
        }
        video.is_released = video.is_released.map(|is_released| patch.released.unwrap_or(is_released));
        let removed = checked_tags(patch.remove_tags.iter().flatten()).map_err(Refusal::invalid)?;
        let removed: Vec<String> = removed.iter().map(|tag| folded_tag(tag)).collect();
        let kept = patch.tags.as_ref().unwrap_or(&video.tags).iter().filter(|tag| !removed.contains(&folded_tag(tag)));
        video.tags = checked_tags(kept.chain(patch.add_tags.iter().flatten())).map_err(Refusal::invalid)?;
        Ok(())
    }
}

/// Looks up the new owner, and checks that the videos fit into their quota.
async fn new_owner(app: &Library, caller: &Identity, name: &str, videos: &[VideoRecord]) -> Result<UserId, ApiError> {
    for video in videos {
        Permit::of_owner(caller, video, app.now())?;
    }
    let owner = people::creator(app, name).await?;
    let mut bytes = 0;
    for video in videos.iter().filter(|video| video.access.owner != Some(owner)) {
        // Its size is not known yet, and its upload counts against the quota of the present owner.
        video.check_received()?;
        bytes += video.quota_bytes();
    }
    if app.accounts.quota_left_for_upload(owner, None).await?.is_some_and(|left_bytes| bytes > left_bytes) {
        let detail = format!("The videos do not fit into the space of {name}. An administrator can give them more.");
        return Err(ApiError::new(ProblemType::InsufficientStorage, detail).with_code(ProblemCode::OverQuota));
    }
    Ok(owner)
}

fn require_features(app: &Library, before: &VideoRecord, after: &VideoRecord) -> Result<(), ApiError> {
    for (is_used, feature) in [
        (after.visibility.is_restricted() && after.visibility != before.visibility, Feature::Accounts),
        (after.downloads_off && !before.downloads_off, Feature::DownloadSwitch),
        (after.allow_comments && !before.allow_comments, Feature::Comments),
        (after.is_draft() && !before.is_draft(), Feature::Drafts),
        (after.available_until.is_some() && after.available_until != before.available_until, Feature::Ends),
        (
            after.withheld_until().is_some() && after.withheld_until() != before.withheld_until(),
            Feature::WithheldVideos,
        ),
    ] {
        if is_used {
            app.membership.require(feature)?;
        }
    }
    Ok(())
}

fn noted_changes(
    before: &VideoRecord,
    after: &VideoRecord,
    has_new_audience: bool,
    owner: Option<&String>,
) -> Vec<NotedChange> {
    let noted = |event| NotedChange { video: Some(after.id), ..NotedChange::of_access(event) };
    let has_moved = before.collection != after.collection;
    let moved = |event, collection: Option<_>| {
        collection.filter(|_| has_moved).map(|_| NotedChange { collection, ..noted(event) })
    };
    let changes = [
        has_new_audience.then(|| NotedChange {
            event: None,
            detail: Some(AuditDetail::new(&after.visibility)),
            ..noted("")
        }),
        moved("video-moved-out", before.collection),
        moved("video-moved-in", after.collection),
        (before.access.owner != after.access.owner).then(|| NotedChange {
            person: after.access.owner,
            detail: owner.map(AuditDetail::new),
            ..noted("owner-changed")
        }),
        (before.available_from != after.available_from).then(|| NotedChange {
            detail: after.available_from.as_ref().map(AuditDetail::new),
            ..noted("video-scheduled")
        }),
        (before.available_until != after.available_until).then(|| NotedChange {
            detail: after.available_until.as_ref().map(AuditDetail::new),
            ..noted("video-end-changed")
        }),
        (before.allow_comments != after.allow_comments)
            .then(|| noted(if after.allow_comments { "comments-on" } else { "comments-off" })),
        (before.public_comments != after.public_comments)
            .then(|| noted(if after.public_comments { "public-comments-on" } else { "public-comments-off" })),
        (before.awaits_release() && !after.awaits_release()).then(|| noted("video-released")),
    ];
    changes.into_iter().flatten().collect()
}
