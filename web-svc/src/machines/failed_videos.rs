//! Processes all failed videos again.

use std::sync::Arc;

use tokio::sync::Mutex;
use tracing::Instrument as _;
use triton_accounts::{Action, Identity, may};
use triton_api::{VideoId, rest::video::VideoState};
use triton_http::ApiError;

use crate::{access::Permit, app::App, videos::generation};

/// The number of videos that one request retries.
const VIDEOS_MAX: u32 = 1000;

/// Runs at most one series of retries at a time. Cloning is cheap.
#[derive(Clone, Default)]
pub(super) struct Retries {
    running: Arc<Mutex<()>>,
}

impl Retries {
    /// Starts the retries, unless they are running, and returns the number of videos. They run in the background,
    /// because the check of one long file can take minutes.
    pub(super) async fn start(&self, app: &App, caller: &Identity) -> Result<u64, ApiError> {
        let failed = app.store.videos_in_state(VideoState::Failed, VIDEOS_MAX).await?;
        if failed.iter().any(|video| !may(caller, Action::Manage, &video.value)) {
            return Err(caller.refusal("This needs a token that may also manage videos."));
        }
        let ids: Vec<VideoId> = failed.iter().map(|video| video.value.id).collect();
        let count = ids.len() as u64;
        if let Ok(running) = Arc::clone(&self.running).try_lock_owned() {
            let work = retry_each(app.clone(), ids);
            let locked = async move {
                let _running = running;
                work.await;
            };
            app.uploads.tasks.spawn(locked.in_current_span());
        }
        Ok(count)
    }
}

async fn retry_each(app: App, ids: Vec<VideoId>) {
    for id in ids.into_iter().take_while(|_| !app.shutdown.is_cancelled()) {
        // `Retries::start` has checked the permission.
        if let Err(error) = generation::retry(&app, &Permit::of_janitor(id).into_manage()).await {
            tracing::warn!(video.id = %id, ?error, "a failed video could not be queued again");
        }
    }
}
