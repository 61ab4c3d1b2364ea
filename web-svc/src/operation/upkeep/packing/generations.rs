//! Packs the plan and the renditions of a finished generation.

use serde_json::Value;
use triton_api::{Generation, VideoId};
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::Store,
};
use triton_records::{Deflated, RENDITIONS_MAX, RecordKey, RenditionsRecord, TrackRecord};

/// The change that packs a generation; `None` if it does not play completely, or a newer version has written it.
pub(super) async fn packing(
    store: &Store,
    id: VideoId,
    generation: Generation,
) -> Result<Option<Change>, JournalError> {
    let (plan_key, renditions_key) = (RecordKey::plan(id, generation), RecordKey::renditions(id, generation));
    let (video, tracks, packed, plan) = async {
        let video = store.video(id).await?;
        let tracks = store.list::<TrackRecord>(&RecordKey::tracks_prefix(id, generation), RENDITIONS_MAX).await?;
        let packed = store.get::<Deflated<RenditionsRecord>>(&renditions_key).await?;
        Ok((video, tracks, packed, store.get::<Deflated<Value>>(&plan_key).await?))
    }
    .await
    .map_err(JournalError::Unavailable)?;
    let plays = video.is_some_and(|video| video.value.publication(generation).is_some());
    if !plays || tracks.is_empty() || tracks.iter().any(|(_, track)| !track.value.rest.is_empty()) {
        return Ok(None);
    }
    let mut change = Change::new();
    for (key, track) in &tracks {
        change = change.delete(key.clone(), Expect::At(track.revision));
    }
    if let Some(plan) = plan {
        change = change.put(plan_key, Expect::At(plan.revision), &plan.value)?;
    }
    let expect = Expect::unchanged(packed.as_ref());
    let mut renditions = packed.map_or_default(|packed| packed.value.0);
    renditions.merge(tracks.into_iter().map(|(_, track)| track.value));
    change.put(renditions_key, expect, &Deflated(renditions)).map(Some)
}
