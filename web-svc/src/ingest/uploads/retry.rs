//! Checks and encodes the stored file of a failed video again.

use tracing::Instrument as _;
use triton_api::{ProblemType, VideoId, rest::video::VideoState};
use triton_http::ApiError;
use triton_records::{Event, VideoRecord};

use crate::{
    ingest::Ingest,
    library::{
        access::{Manage, Permit},
        videos::{
            find,
            lifecycle::{self, generation},
        },
    },
};

/// The work continues if the client disconnects, because the check of a long file can take minutes.
pub(crate) async fn retry(app: &Ingest, permit: &Permit<Manage>) -> Result<VideoRecord, ApiError> {
    let lock = app.uploads.lock_check(permit.id()).await;
    let work = Box::pin(retry_now(app.clone(), permit.id()));
    let locked = async move {
        let _lock = lock;
        work.await
    };
    app.tasks.spawn(locked.in_current_span()).await.map_err(ApiError::internal)?
}

async fn retry_now(app: Ingest, id: VideoId) -> Result<VideoRecord, ApiError> {
    let record = find(&app, id).await?.value;
    if record.state != VideoState::Failed {
        let detail = "Only failed videos can be processed again, and this one has not failed.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    if record.cuts.is_some() || record.replacement.is_some() {
        return lifecycle::apply_to(&app, id, Event::Retried).await;
    }
    let since = app.now();
    // Encode everything, because the failure may have come from copying the source's video track.
    let plan = generation::plan(&app, &record).await??.without_passthrough();
    generation::begin(&app, &record, &plan, since, false, |_| Ok(())).await
}
