//! Waits for a condition instead of a fixed time.

use std::{
    future::Future,
    time::{Duration, Instant},
};

/// The shortest and the longest pause between two checks of a condition.
const PAUSE_MIN: Duration = Duration::from_millis(20);
const PAUSE_MAX: Duration = Duration::from_millis(200);

/// Waits until `condition` returns true.
///
/// # Panics
///
/// If it does not within `deadline`. The message contains the caller's location.
#[track_caller]
pub fn eventually<F, Fut>(deadline: Duration, mut condition: F) -> impl Future<Output = ()>
where
    F: FnMut() -> Fut,
    Fut: Future<Output = bool>,
{
    let caller = std::panic::Location::caller();
    async move {
        let began = Instant::now();
        loop {
            let check_began = Instant::now();
            if condition().await {
                return;
            }
            assert!(began.elapsed() < deadline, "not within {deadline:?}: the condition at {caller}");
            // An expensive check or a long wait must leave the processors to the work that it waits for.
            tokio::time::sleep((check_began.elapsed() * 4).max(began.elapsed() / 20).clamp(PAUSE_MIN, PAUSE_MAX)).await;
        }
    }
}
