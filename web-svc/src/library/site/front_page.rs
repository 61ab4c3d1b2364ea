//! The record with the About text, and with the featured videos and collections.
//!
//! It is not among the settings, which everybody gets: the id of a featured video may be all that protects it.

use serde::{Deserialize, Serialize};
use triton_api::{
    CollectionId, ProblemType, UnknownFields, VideoId,
    rest::{
        site::{FEATURED_MAX, SitePatch},
        video::DESCRIPTION_CHARS_MAX,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect},
    store::{Store, StoreError},
};
use triton_records::RecordKey;

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct FrontPageRecord {
    /// The version of this shape.
    v: u32,
    pub(crate) about: String,
    pub(crate) featured_videos: Vec<VideoId>,
    pub(crate) featured_collections: Vec<CollectionId>,
    #[serde(flatten)]
    rest: UnknownFields,
}

impl FrontPageRecord {
    /// Returns true if it is not larger than the records that this version writes.
    pub(crate) fn is_within_limits(&self) -> bool {
        self.about.chars().count() <= DESCRIPTION_CHARS_MAX
            && self.featured_videos.len().max(self.featured_collections.len()) <= FEATURED_MAX
    }
}

/// The record. It is empty if there is none, or if this version cannot read it.
pub(crate) async fn read(store: &Store) -> Result<FrontPageRecord, StoreError> {
    match store.get_often(&RecordKey::front_page()).await {
        Err(StoreError::Decode { .. }) => Ok(FrontPageRecord::default()),
        found => Ok(found?.map_or_default(|stored| stored.value)),
    }
}

/// The names of the settings that a patch changes here, and the change.
pub(super) async fn with_patch(store: &Store, patch: &SitePatch) -> Result<(Vec<&'static str>, Change), ApiError> {
    let expect = Expect::unchanged(store.get::<serde::de::IgnoredAny>(&RecordKey::front_page()).await?.as_ref());
    let before = read(store).await?;
    let mut after = FrontPageRecord { v: 1, ..before.clone() };
    if let Some(text) = &patch.about {
        text.as_deref().unwrap_or_default().trim().clone_into(&mut after.about);
    }
    if let Some(ids) = &patch.featured_videos {
        after.featured_videos = without_repeats(ids.as_deref());
        // The front page does not list the videos in the trash, so a new list is not meant to drop them.
        for id in before.featured_videos.iter().filter(|_| ids.is_some()) {
            let has_room = after.featured_videos.len() < FEATURED_MAX && !after.featured_videos.contains(id);
            if has_room && store.video(*id).await?.is_some_and(|video| video.value.deleted_at.is_some()) {
                after.featured_videos.push(*id);
            }
        }
    }
    if let Some(ids) = &patch.featured_collections {
        after.featured_collections = without_repeats(ids.as_deref());
    }
    if !after.is_within_limits() {
        let detail = format!(
            "A site can feature {FEATURED_MAX} videos and {FEATURED_MAX} collections, and its About text can have \
             {DESCRIPTION_CHARS_MAX} characters."
        );
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    let settings = [
        ("about", before.about != after.about),
        ("featured_videos", before.featured_videos != after.featured_videos),
        ("featured_collections", before.featured_collections != after.featured_collections),
    ];
    let changed: Vec<_> = settings.into_iter().filter_map(|(name, differs)| differs.then_some(name)).collect();
    let change =
        if changed.is_empty() { Change::new() } else { Change::new().put(RecordKey::front_page(), expect, &after)? };
    Ok((changed, change))
}

fn without_repeats<Id: Copy + Eq + std::hash::Hash>(ids: Option<&[Id]>) -> Vec<Id> {
    let mut seen = std::collections::HashSet::new();
    ids.unwrap_or_default().iter().copied().filter(|id| seen.insert(*id)).collect()
}
