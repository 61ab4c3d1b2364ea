//! Holds requests back while this process loads all records again. Its old ones may show a video that is private by now.

use std::{sync::Arc, time::Duration};

use axum::{
    extract::{Request, State},
    middleware::Next,
    response::{IntoResponse as _, Response},
};
use tokio::time::{Instant, sleep};
use triton_api::ProblemType;
use triton_http::{ApiError, request::unread_body, server::health_routes};
use triton_metadata::journal::Journal;

/// A small site loads its records within this time, so its users notice nothing.
const WAIT_MAX: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const RETRY_AFTER_SECONDS: u32 = 5;

pub(crate) async fn hold_back(State(journal): State<Arc<dyn Journal>>, request: Request, next: Next) -> Response {
    let path = request.uri().path();
    let needs_records = !health_routes::is_for_monitoring(path) || matches!(path, "/trafficz" | "/readyz");
    let until = Instant::now() + if health_routes::is_health_check(path) { Duration::ZERO } else { WAIT_MAX };
    while needs_records && journal.is_outdated() {
        if Instant::now() >= until {
            unread_body::drain_request(request).await;
            let refusal = ApiError::new(ProblemType::Unavailable, "This server is catching up. Try again in a moment.");
            return refusal.with_retry_after_seconds(RETRY_AFTER_SECONDS).into_response();
        }
        sleep(POLL_INTERVAL).await;
    }
    next.run(request).await
}
