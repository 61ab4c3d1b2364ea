//! Reads a blob from any replica that can send it.

pub(crate) mod absence;
pub(crate) mod blob_stream;
pub(crate) mod hedge_budget;
pub(crate) mod race;
mod read_order;
pub(crate) mod stream_rate;

use std::{ops::Range, sync::Arc};

use futures_util::future::BoxFuture;
use http::StatusCode;
use triton_api::{BlobHash, BlobKey};
use triton_client::{BlobRead, ClientError, NodeClient};

use super::{NodeRing, error::RingError};
use blob_stream::{Reader, RingStream, Verification};
use race::{Ask, Found, PreviousSource};

/// A blob, or a part of it, while it arrives.
pub struct RingRead {
    /// The hash of the whole blob: a strong `ETag`.
    pub hash: BlobHash,
    /// The length of the whole blob in bytes.
    pub total_bytes: u64,
    /// The bytes of the blob that `stream` carries.
    pub range: Range<u64>,
    /// The bytes. If a replica fails, the stream continues from another one. Complete content is checked by the blob's
    /// hash, or by the block sums that the node made when it checked the hash. If the check fails, the last chunk is
    /// held back and the stream ends with an error. Content from S3 is checked block by block, also in a part.
    pub stream: RingStream,
}

impl std::fmt::Debug for RingRead {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { hash, total_bytes, range, .. } = self;
        f.debug_struct("RingRead").field("hash", hash).field("total_bytes", total_bytes).field("range", range).finish()
    }
}

/// The metadata of a blob.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BlobHead {
    /// The hash of its content.
    pub hash: BlobHash,
    /// Its length in bytes.
    pub total_bytes: u64,
}

impl NodeRing {
    /// Returns as soon as a replica has sent the head of its answer. A blob is absent if every replica says so, or as
    /// soon as one node reports a tombstone.
    pub(crate) async fn open(
        &self,
        key: &BlobKey,
        part: Option<Range<u64>>,
        verification: Verification,
    ) -> Result<RingRead, RingError> {
        let found = self.find(key, part.clone(), None, PreviousSource::None).await?;
        let (hash, total_bytes) = (found.answer.hash, found.answer.total_bytes);
        let range = part.map_or(0..total_bytes, |part| part.start..part.end.min(total_bytes));
        tracing::debug!(node.id = %found.peer.node, "opened");
        let stream = Reader::new(self.clone(), key.clone(), range.clone(), verification, found).into_stream();
        Ok(RingRead { hash, total_bytes, range, stream })
    }

    pub(crate) async fn head(&self, key: &BlobKey) -> Result<BlobHead, RingError> {
        self.ask(key, PreviousSource::None, ask_head(key)).await.map(|found| found.answer)
    }

    pub(crate) async fn head_of_acknowledged(&self, key: &BlobKey) -> Result<BlobHead, RingError> {
        self.ask_for_acknowledged(key, ask_head(key)).await.map(|found| found.answer)
    }

    /// Opens a part of a blob. If `hash` is given, only a copy with this hash is accepted.
    pub(super) async fn find(
        &self,
        key: &BlobKey,
        part: Option<Range<u64>>,
        hash: Option<BlobHash>,
        previous: PreviousSource,
    ) -> Result<Found<BlobRead>, RingError> {
        if part.as_ref().is_some_and(Range::is_empty) {
            return Err(RingError::Range { key: key.clone() });
        }
        let requested = key.clone();
        let ask: Ask<BlobRead> = Arc::new(move |client: NodeClient| -> BoxFuture<'static, _> {
            let (key, part) = (requested.clone(), part.clone());
            Box::pin(async move {
                let read = client.get(&key, part.clone()).await?;
                let expected = part.map_or(read.total_bytes, |p| p.end.min(read.total_bytes).saturating_sub(p.start));
                if read.len_bytes != expected || hash.is_some_and(|hash| hash != read.hash) {
                    return Err(ClientError::Unexpected { url: key.to_string(), status: StatusCode::OK });
                }
                Ok(read)
            })
        });
        self.ask(key, previous, ask).await
    }
}

fn ask_head(key: &BlobKey) -> Ask<BlobHead> {
    let requested = key.clone();
    Arc::new(move |client: NodeClient| -> BoxFuture<'static, _> {
        let key = requested.clone();
        Box::pin(async move {
            let (hash, total_bytes) = client.head(&key).await?;
            Ok(BlobHead { hash, total_bytes })
        })
    })
}
