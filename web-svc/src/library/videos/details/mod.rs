//! Edits one video or many. All of them are checked before the first one changes.

mod checked_patch;

use std::collections::HashSet;

use triton_accounts::{Action, Identity, NotedChange, reaches_further};
use triton_api::{
    Generation, ProblemType, VideoId,
    rest::{library::SELECTION_MAX, video::VideoPatch},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::{People, RecordKey, VideoRecord};

use crate::{
    base::events,
    library::{
        Library,
        access::{Authorized, Manage, require_on_collection},
        collections::{self, entries},
    },
};

pub(crate) use self::checked_patch::{CheckedPatch, checked_time};

/// The maximum number of videos in one commit.
const BATCH_VIDEOS_MAX: usize = 100;
/// The size of the videos' records at which a commit is full. The entries of the collection need the rest of its room.
const BATCH_BYTES_MAX: usize = 300 * 1024;

/// An edit that the caller may make to all of its videos.
pub(crate) struct Edit<'a> {
    app: &'a Library,
    caller: &'a Identity,
    patch: CheckedPatch,
    /// The videos as they will be.
    planned: Vec<VideoRecord>,
    /// The tags of the videos as they were.
    tags: Vec<String>,
}

/// Removes repeated ids from a selection, and checks its size.
pub(crate) fn checked_selection(mut ids: Vec<VideoId>) -> Result<Vec<VideoId>, ApiError> {
    if !(1..=SELECTION_MAX).contains(&ids.len()) {
        let detail = format!("`ids` names {} videos, but it must name 1 to {SELECTION_MAX}.", ids.len());
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    let mut seen = HashSet::new();
    ids.retain(|id| seen.insert(*id));
    Ok(ids)
}

impl<'a> Edit<'a> {
    /// Checks the rights, the patch, and the room in the new home and in the new owner's quota.
    pub(crate) async fn check(
        app: &'a Library,
        caller: &'a Identity,
        ids: &[VideoId],
        patch: VideoPatch,
    ) -> Result<Self, ApiError> {
        let mut videos = Vec::with_capacity(ids.len());
        for id in ids {
            videos.push(changeable(app, caller, *id).await?.value);
        }
        let patch = CheckedPatch::of(app, caller, patch, &videos).await?;
        let mut planned = Vec::with_capacity(videos.len());
        for video in &videos {
            planned.push(patch.apply(app, caller, video).await?.0);
        }
        Ok(Self { app, caller, patch, planned, tags: videos.iter().map(VideoRecord::etag).collect() })
    }

    /// Names the version whose times the chapters of the description have. The commit converts or refuses them.
    pub(crate) fn for_version(mut self, generation: Option<Generation>) -> Self {
        self.patch.generation = generation;
        self
    }

    /// If the edit names a home: the videos whose own audience reaches further than the home's.
    pub(crate) fn more_visible(&self) -> Vec<VideoId> {
        let Some(home) = self.patch.new_home() else { return Vec::new() };
        let audience = People::of(&home.access);
        let is_wider = |video: &&VideoRecord| {
            reaches_further((video.visibility, &People::of(&video.access)), (home.visibility, &audience))
        };
        self.planned.iter().filter(is_wider).map(|video| video.id).collect()
    }

    /// Commits the edit if `precondition` accepts the tag of each video. Usual edits of up to 100 videos are one
    /// commit.
    pub(crate) async fn commit(&self, precondition: impl Fn(&str) -> Result<(), ApiError>) -> Result<(), ApiError> {
        // A large selection has several commits, and a refusal must come before the first one.
        self.tags.iter().try_for_each(|tag| precondition(tag))?;
        let mut rest = self.planned.as_slice();
        while !rest.is_empty() {
            let mut bytes = 0;
            let fits = |video: &&VideoRecord| {
                bytes += serde_json::to_vec(video).map_or(0, |json| json.len());
                bytes <= BATCH_BYTES_MAX
            };
            let (batch, later) = rest.split_at(rest.iter().take(BATCH_VIDEOS_MAX).take_while(fits).count().max(1));
            let changes = decide(&*self.app.journal, || self.decide_batch(batch, &precondition)).await?;
            self.app.accounts.note(self.caller, changes).await;
            rest = later;
        }
        Ok(())
    }

    async fn decide_batch(
        &self,
        batch: &[VideoRecord],
        precondition: impl Fn(&str) -> Result<(), ApiError>,
    ) -> Result<(Vec<NotedChange>, Option<Change>), ApiError> {
        let Self { app, caller, patch, .. } = self;
        let (mut change, mut noted, mut moved, mut notices) = (Change::new(), Vec::new(), Vec::new(), Vec::new());
        for planned in batch {
            let before = changeable(app, caller, planned.id).await?;
            precondition(&before.value.etag())?;
            let (mut after, changes) = patch.apply(app, caller, &before.value).await?;
            change = change.put_video(&app.store, &before, &mut after).await?;
            moved.extend((before.value.collection != after.collection).then_some(after.id));
            noted.extend(changes);
            notices.extend(events::notices(app, Some(&before.value), &after, caller.user_id()).await?);
        }
        if let Some(home) = patch.new_home().filter(|_| !moved.is_empty()) {
            let Stored { value: home, revision } = collections::find(app, home.id).await?;
            require_on_collection(caller, Action::Manage, &home, app.now())?;
            change = change.require(RecordKey::collection(home.id), Expect::At(revision));
            change = entries::with_moved_in(app, &home, &moved, change).await?;
        }
        Ok((noted, Some(change.with_notices(notices, app.now())?)))
    }
}

/// A video that the caller may change. The upload of a form ends by writing its own details into the record, which would
/// replace earlier changes.
async fn changeable(app: &Library, caller: &Identity, id: VideoId) -> Result<Stored<VideoRecord>, ApiError> {
    let video = Authorized::<Manage>::of(app, caller, id).await?.video;
    if video.value.receiving_process.is_some() {
        video.value.check_received()?;
    }
    Ok(video)
}
