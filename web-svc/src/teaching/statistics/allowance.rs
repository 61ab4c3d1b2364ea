//! Limits how much one client adds to the statistics of a video.
//!
//! The limits are in memory only, under hashes with a key that ends with the process.

use std::{
    hash::{BuildHasher as _, RandomState},
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use moka::future::Cache;
use triton_api::{ProblemType, UserId, VideoId};
use triton_http::{ApiError, request::client_address::ClientAddress};

use super::Played;

/// The time from the first report of a client about a video until its limits begin again.
const WINDOW: Duration = Duration::from_secs(24 * 60 * 60);
const PERSON_VIEWS_MAX: u64 = 20;
/// A whole school may share one address.
const ADDRESS_VIEWS_MAX: u64 = 500;
/// The number of pairs of a client and a video that are remembered. The cache keeps those that report most often.
const ENTRIES_MAX: u64 = 100_000;
const RETRY_AFTER_SECONDS: u32 = 60 * 60;

/// The client to which the limits apply.
#[derive(Debug, Clone, Copy, Hash)]
pub(crate) enum Reporter {
    Person(UserId),
    /// Everybody in this network who is not signed in.
    Network(ClientAddress),
}

/// The use of each client's limits. Cloning is cheap.
#[derive(Debug, Clone)]
pub(super) struct Allowances {
    key: RandomState,
    used: Cache<u64, Arc<Mutex<Used>>>,
}

#[derive(Debug, Default)]
struct Used {
    views: u64,
    played_ms: u64,
}

impl Default for Allowances {
    fn default() -> Self {
        Self { key: RandomState::new(), used: Cache::builder().max_capacity(ENTRIES_MAX).time_to_live(WINDOW).build() }
    }
}

impl Allowances {
    /// Charges a report to its client. Returns true if it begins the view of a new viewer: a person counts once, but the
    /// people in a network cannot be told apart.
    pub(super) async fn spend(&self, reporter: Reporter, video: VideoId, played: &Played) -> Result<bool, ApiError> {
        let used = self.used.get_with(self.key.hash_one((reporter, video)), async { Arc::default() }).await;
        // The value is replaced as a whole, so a panic elsewhere cannot damage it.
        let mut used = used.lock().unwrap_or_else(PoisonError::into_inner);
        let is_person = matches!(reporter, Reporter::Person(_));
        let views_max = if is_person { PERSON_VIEWS_MAX } else { ADDRESS_VIEWS_MAX };
        let views = used.views + u64::from(played.begins_view);
        let played_ms = used.played_ms.saturating_add(played.total_ms());
        if views > views_max || played_ms > played.duration_ms.saturating_mul(views_max) {
            let detail = format!(
                "The statistics count at most {views_max} views of a video from you in a day, and as much time. You can \
                 still watch it."
            );
            let refusal = ApiError::new(ProblemType::TooManyRequests, detail);
            return Err(refusal.with_retry_after_seconds(RETRY_AFTER_SECONDS));
        }
        *used = Used { views, played_ms };
        Ok(played.begins_view && (!is_person || views == 1))
    }
}
