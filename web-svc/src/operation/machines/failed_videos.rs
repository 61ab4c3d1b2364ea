//! Processes all failed videos again.

use std::sync::Arc;

use tokio::sync::Mutex;
use tracing::Instrument as _;
use triton_accounts::Identity;
use triton_api::{ProblemType, rest::video::VideoState};
use triton_http::ApiError;

use crate::{
    ingest::uploads,
    library::access::{Manage, Permit},
    operation::Operations,
};

/// The number of videos that one request retries.
const VIDEOS_MAX: u32 = 1000;

/// Runs at most one series of retries at a time. Cloning is cheap.
#[derive(Clone, Default)]
pub(super) struct Retries {
    running: Arc<Mutex<()>>,
}

impl Retries {
    /// Starts the retries, and returns the number of videos. They run in the background,
    /// because the check of one long file can take minutes.
    pub(super) async fn start(&self, app: &Operations, caller: &Identity) -> Result<u64, ApiError> {
        let failed = app.store.videos_in_state(VideoState::Failed, VIDEOS_MAX).await?;
        let permits: Option<Vec<_>> =
            failed.iter().map(|video| Permit::of_caller(caller, &video.value, app.now())).collect();
        let permits = permits.ok_or_else(|| caller.refusal("This needs a token that may also manage videos."))?;
        let count = permits.len() as u64;
        let busy = |_| ApiError::new(ProblemType::Conflict, "The failed videos are already being tried again.");
        let running = Arc::clone(&self.running).try_lock_owned().map_err(busy)?;
        let work = retry_each(app.clone(), permits);
        let locked = async move {
            let _running = running;
            work.await;
        };
        app.tasks.spawn(locked.in_current_span());
        Ok(count)
    }
}

async fn retry_each(app: Operations, permits: Vec<Permit<Manage>>) {
    for permit in permits.iter().take_while(|_| !app.shutdown.is_cancelled()) {
        if let Err(error) = uploads::retry(&app, permit).await {
            tracing::warn!(video.id = %permit.id(), ?error, "a failed video could not be queued again");
        }
    }
}
