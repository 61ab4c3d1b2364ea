//! Limits the work that one person can queue.

use triton_accounts::Identity;
use triton_api::{ProblemCode, ProblemType};
use triton_http::ApiError;

use crate::library::Library;

/// The time after which clients should retry when too many videos are queued, in seconds.
const QUEUE_RETRY_SECONDS: u32 = 60;

/// Refuses more work for a person whose videos already keep the transcoders busy for long. Administrators have no
/// limit.
pub(crate) async fn check_queue(app: &Library, caller: &Identity) -> Result<(), ApiError> {
    let Some(id) = caller.user_id().filter(|_| !caller.is_admin()) else { return Ok(()) };
    let (queued, max) = (app.store.queued_time_of(id).await?.as_secs() / 60, u64::from(app.queued_minutes_max));
    if queued < max {
        return Ok(());
    }
    let detail = format!(
        "Your videos that are still being processed have {queued} minutes together, and the limit is {max} minutes. Wait \
         until some of them are ready, or ask an administrator."
    );
    Err(ApiError::new(ProblemType::TooManyRequests, detail)
        .with_code(ProblemCode::QueueFull)
        .with_retry_after_seconds(QUEUE_RETRY_SECONDS))
}
