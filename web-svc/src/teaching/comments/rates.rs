//! Limits how fast a person writes comments. The count is in memory, so deleting a comment gives nothing back.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    },
    time::Duration,
};

use moka::future::Cache;
use triton_api::{ProblemCode, ProblemType, UserId};
use triton_http::ApiError;

const WINDOW_SECONDS: u32 = 60;
const WRITES_MAX: u32 = 20;
/// Managers may paste feedback for a whole class.
const MANAGER_WRITES_MAX: u32 = 200;
const PEOPLE_MAX: u64 = 100_000;

/// The writes of each person since the start of their window. Cloning is cheap.
#[derive(Debug, Clone)]
pub(crate) struct CommentRates(Cache<UserId, Arc<AtomicU32>>);

impl Default for CommentRates {
    fn default() -> Self {
        Self(Cache::builder().max_capacity(PEOPLE_MAX).time_to_live(Duration::from_secs(WINDOW_SECONDS.into())).build())
    }
}

impl CommentRates {
    /// Counts a new or changed text.
    pub(super) async fn spend(&self, person: UserId, is_manager: bool) -> Result<(), ApiError> {
        let max = if is_manager { MANAGER_WRITES_MAX } else { WRITES_MAX };
        if self.0.get_with(person, async { Arc::default() }).await.fetch_add(1, Ordering::Relaxed) < max {
            return Ok(());
        }
        let detail = format!("You can write {max} comments in a minute. Wait a moment, and send it again.");
        Err(ApiError::new(ProblemType::TooManyRequests, detail)
            .with_code(ProblemCode::TooManyComments)
            .with_retry_after_seconds(WINDOW_SECONDS))
    }
}
