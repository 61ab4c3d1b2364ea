//! Builds the items of a list, each of which needs its own queries.

use futures_util::future::try_join_all;
use tokio::sync::Semaphore;
use triton_http::ApiError;

/// One list leaves a connection to the store for other requests.
const ITEMS_AT_ONCE: usize = 3;

/// Works on several items at once, so that the others do not wait for a slow one. The result has the same order.
pub(crate) async fn build<T>(items: Vec<impl Future<Output = Result<T, ApiError>>>) -> Result<Vec<T>, ApiError> {
    let permits = &Semaphore::new(ITEMS_AT_ONCE);
    let mut limited = Vec::with_capacity(items.len());
    for item in items {
        limited.push(async move {
            let _permit = permits.acquire().await.map_err(ApiError::internal)?;
            item.await
        });
    }
    try_join_all(limited).await
}
