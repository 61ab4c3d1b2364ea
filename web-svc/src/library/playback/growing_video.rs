//! Caches the description of videos that play while they are being encoded. Building one takes milliseconds for a long
//! video, and every player asks every few seconds, so each is built at most once a second.

use std::{sync::Arc, time::Duration};

use jiff::Timestamp;
use moka::future::Cache;
use triton_api::{Generation, VideoId};
use triton_media::{Growth, Presentation};
use triton_metadata::store::StoreError;

use super::generation_output::{EarlyPresentations, GenerationOutput};
use crate::library::Library;

/// The maximum age of a description. Players reload after twice this time.
const AGE_MAX: Duration = Duration::from_secs(1);
/// The maximum number of cached videos. Beyond it, the least used descriptions are built again on request.
const VIDEOS_MAX: u64 = 64;

/// The descriptions of a video that is being encoded.
#[derive(Debug)]
pub(crate) struct Growing {
    /// The part of the ladder and the final audio that exists.
    pub(crate) ladder: Presentation,
    /// `None` without early renditions, and when only the publication of the ladder is missing.
    pub(crate) early: Option<EarlyPresentations>,
}

/// Cached descriptions of growing videos. Cloning is cheap.
#[derive(Clone)]
pub(crate) struct GrowingVideos {
    cache: Cache<(VideoId, Generation), Option<Arc<Growing>>>,
}

impl Default for GrowingVideos {
    fn default() -> Self {
        Self { cache: Cache::builder().max_capacity(VIDEOS_MAX).time_to_live(AGE_MAX).build() }
    }
}

impl GrowingVideos {
    /// Describes a generation that has been playing since `since`; `None` if the generation no longer
    /// exists.
    pub(crate) async fn describe(
        &self,
        app: &Library,
        id: VideoId,
        generation: Generation,
        since: Timestamp,
    ) -> Result<Option<Arc<Growing>>, Arc<StoreError>> {
        let build = async {
            let Some(output) = GenerationOutput::of(app, id, generation).await? else { return Ok(None) };
            let growth = output.growth(since, app.now());
            let ladder = output.presentation(growth);
            let early = if growth == Growth::Complete { None } else { output.early_presentations(&ladder) };
            Ok(Some(Arc::new(Growing { ladder, early })))
        };
        self.cache.try_get_with((id, generation), build).await
    }
}
