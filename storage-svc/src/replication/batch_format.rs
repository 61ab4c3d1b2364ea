//! The format in which a node sends several blobs in one response: a sequence of parts.
//!
//! A part has the position of its blob in the request, the number of its bytes, and these bytes. Both numbers have four
//! bytes, big endian. The parts of a blob follow each other. A blob that the node cannot read is missing or incomplete.

use std::{pin::Pin, time::Duration};

use bytes::{Buf as _, Bytes};
use futures_util::{Stream, StreamExt as _, stream};
use thiserror::Error;
use triton_client::ClientError;

/// The most bytes of a blob in one part.
pub(super) const PART_BYTES_MAX: u32 = 1024 * 1024;
/// Time limit for the sender's next bytes.
const FRAME_TIMEOUT: Duration = Duration::from_secs(30);
const HEADER_BYTES: usize = 8;

/// Consecutive bytes of one blob.
#[derive(Debug)]
pub(super) struct Part {
    pub(super) position: usize,
    pub(super) frames: Vec<Bytes>,
}

/// The reason why bytes did not arrive.
#[derive(Debug, Error)]
pub(super) enum TransferError {
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error("no data arrived for {} s", FRAME_TIMEOUT.as_secs())]
    Timeout,
    #[error("a part is too long or incomplete")]
    Malformed,
}

/// The frames of a part.
pub(super) fn encode(position: u32, content: Bytes) -> [Bytes; 2] {
    let len_bytes = u32::try_from(content.len()).unwrap_or(u32::MAX);
    [[position.to_be_bytes(), len_bytes.to_be_bytes()].concat().into(), content]
}

/// The parts in a response. They end after the first error.
pub(super) fn decode(
    frames: impl Stream<Item = Result<Bytes, TransferError>>,
) -> impl Stream<Item = Result<Part, TransferError>> {
    stream::try_unfold(Reader { frames: Box::pin(frames), rest: Bytes::new() }, |mut reader| async move {
        let Some(header) = reader.take(HEADER_BYTES).await? else { return Ok(None) };
        let mut header = Bytes::from(header.concat());
        let position = header.get_u32() as usize;
        let len_bytes = header.get_u32();
        if len_bytes > PART_BYTES_MAX {
            return Err(TransferError::Malformed);
        }
        let frames = reader.take(len_bytes as usize).await?.ok_or(TransferError::Malformed)?;
        Ok(Some((Part { position, frames }, reader)))
    })
}

/// The frames of a response. They end with an error if the sender is silent for too long.
pub(super) fn with_timeout(
    frames: impl Stream<Item = Result<Bytes, ClientError>>,
) -> impl Stream<Item = Result<Bytes, TransferError>> {
    stream::try_unfold(Box::pin(frames), |mut frames| async move {
        let next = tokio::time::timeout(FRAME_TIMEOUT, frames.next()).await.map_err(|_| TransferError::Timeout)?;
        Ok(next.transpose()?.map(|frame| (frame, frames)))
    })
}

struct Reader<S> {
    frames: Pin<Box<S>>,
    rest: Bytes,
}

impl<S: Stream<Item = Result<Bytes, TransferError>>> Reader<S> {
    /// The next bytes, without a copy. `None` if the response ends before.
    async fn take(&mut self, mut len_bytes: usize) -> Result<Option<Vec<Bytes>>, TransferError> {
        let mut taken = Vec::new();
        while len_bytes > 0 {
            if self.rest.is_empty() {
                let Some(frame) = self.frames.next().await else { return Ok(None) };
                self.rest = frame?;
            }
            let frame = self.rest.split_to(len_bytes.min(self.rest.len()));
            len_bytes -= frame.len();
            taken.push(frame);
        }
        Ok(Some(taken))
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;
    use proptest::prelude::*;

    use super::*;

    /// The parts, with `None` for an error.
    fn decoded(response: &[u8], frame_bytes: usize) -> Vec<Option<(usize, Vec<u8>)>> {
        let frames = stream::iter(response.chunks(frame_bytes).map(Bytes::copy_from_slice).map(Ok));
        let parts = decode(frames).map(|part| part.ok().map(|part| (part.position, part.frames.concat())));
        parts.collect().now_or_never().unwrap()
    }

    #[test]
    fn part_over_the_limit_is_refused() {
        let response = encode(0, vec![0; PART_BYTES_MAX as usize + 1].into()).concat();
        assert!(decoded(&response, 65_536) == [None]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn only_whole_parts_arrive_however_the_response_is_split_or_cut(
            parts in prop::collection::vec((any::<u32>(), prop::collection::vec(any::<u8>(), 0..20)), 1..6),
            frame_bytes in 1_usize..40,
            cut: prop::sample::Index,
        ) {
            let response: Vec<u8> = parts.iter().flat_map(|(at, bytes)| encode(*at, bytes.clone().into()).concat()).collect();
            let expected: Vec<_> = parts.into_iter().map(|(at, bytes)| Some((at as usize, bytes))).collect();
            prop_assert_eq!(&decoded(&response, frame_bytes), &expected);
            let mut arrived = decoded(&response[..cut.index(response.len())], frame_bytes);
            arrived.retain(Option::is_some);
            prop_assert!(arrived.len() < expected.len() && expected.starts_with(&arrived));
        }
    }
}
