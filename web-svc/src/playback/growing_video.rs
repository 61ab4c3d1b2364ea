//! Caches the description of videos that play while they are being encoded. Building one takes milliseconds for a long
//! video, and every player asks every few seconds, so each is built at most once a second.

use std::{sync::Arc, time::Duration};

use jiff::Timestamp;
use moka::future::Cache;
use triton_api::{Generation, VideoId, clock};
use triton_media::Presentation;
use triton_metadata::store::StoreError;

use super::generation_output::GenerationOutput;
use crate::app::App;

/// The maximum age of a description. Players reload after twice this time.
const AGE_MAX: Duration = Duration::from_secs(1);
/// The maximum number of cached videos. Beyond it, the least used descriptions are built again on request.
const VIDEOS_MAX: u64 = 64;

/// Cached descriptions of growing videos. Cloning is cheap.
#[derive(Clone)]
pub struct GrowingVideos {
    cache: Cache<(VideoId, Generation), Option<Arc<Presentation>>>,
}

impl Default for GrowingVideos {
    fn default() -> Self {
        Self { cache: Cache::builder().max_capacity(VIDEOS_MAX).time_to_live(AGE_MAX).build() }
    }
}

impl GrowingVideos {
    /// The playable part of a generation that has been playing since `since`; `None` if the generation no longer
    /// exists.
    pub(crate) async fn presentation(
        &self,
        app: &App,
        id: VideoId,
        generation: Generation,
        since: Timestamp,
    ) -> Result<Option<Arc<Presentation>>, Arc<StoreError>> {
        let build = async {
            let output = GenerationOutput::of(app, id, generation).await?;
            Ok(output.map(|output| Arc::new(output.presentation(output.growth(since, clock::now())))))
        };
        self.cache.try_get_with((id, generation), build).await
    }
}
