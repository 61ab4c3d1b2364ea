//! Finds out if a bucket can be read without keys.

use std::time::Duration;

use object_store::{ObjectStoreExt as _, path::Path};

use crate::S3Prefix;

/// Tells an operator how to close a public bucket.
pub const CLOSING_ADVICE: &str = "Remove the bucket's public policy or ACL, or turn off anonymous access at the S3 server. \
                                  At AWS, turn on \"Block all public access\"";

const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

impl S3Prefix {
    /// Returns true if a request without keys gets this content of an object. Errors and other answers prove nothing.
    pub async fn shows_to_strangers(&self, path: &Path, content: &[u8]) -> bool {
        let Ok(stranger) = self.without_keys() else { return false };
        let read = async { stranger.objects().get(path).await?.bytes().await };
        matches!(tokio::time::timeout(ANSWER_TIMEOUT, read).await, Ok(Ok(shown)) if shown == content)
    }
}
