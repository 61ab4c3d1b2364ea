//! Appends bytes to a claimed upload.

use bytes::Bytes;
use futures_util::{Stream, StreamExt};
use tokio_util::sync::CancellationToken;
use triton_http::ClientAddress;
use triton_records::{PART_BYTES, UploadKind};

use super::{TusError, claim::Claim};
use crate::ingest::uploads::{
    UploadError,
    receive_body::{Receiver, with_idle_timeout},
    uploader::SizeLimit,
};

/// Appends the bytes. Commits after each durable part and at the end, even if the stream ends with an error.
pub(super) async fn append<S>(mut claim: Claim, client: ClientAddress, bytes: S) -> Result<(), TusError>
where
    S: Stream<Item = Result<Bytes, TusError>> + Unpin + Send,
{
    claim.delete_stray_tails().await?;
    let (ring, memory) = (claim.app.ring.clone(), claim.app.uploads.part_memory.for_client(client));
    let mut receiver = Receiver::new(ring, memory, claim.record.id);
    if claim.record.tail.is_some() {
        let stop = claim.app.shutdown.clone();
        // Cancel safe: a token, and a memory permit that nobody uses yet.
        let acquired = async {
            tokio::select! {
                () = stop.cancelled() => Err(TusError::Stopping),
                acquired = receiver.acquire_memory() => Ok(acquired?),
            }
        };
        if let Err(error) = claim.keep_alive_during(acquired).await {
            return claim.release().await.and(Err(error));
        }
    }
    let tail = claim.read_tail().await?;
    let record = &claim.record;
    let (parts, is_video) = (record.offset_bytes / PART_BYTES, record.kind != UploadKind::Partial);
    let mut receiver = receiver.resume(parts, tail, is_video);
    match receive_chunks(&mut claim, &mut receiver, bytes).await {
        // Another request has claimed the upload, or the file is not a video. There is nothing to keep.
        Err(error) if matches!(error, TusError::Superseded) || error.refusal().is_some() => Err(error),
        received => match save_received(&mut claim, receiver).await {
            // `received` explains why a part is missing.
            Err(TusError::Upload(UploadError::MissingPart)) => received,
            saved => saved.and(received),
        },
    }
}

/// The next event of an upload.
enum Event {
    /// A part has become durable.
    PartStored,
    /// More bytes have arrived, or `None` at the end of the body.
    BytesReceived(Option<Bytes>),
}

async fn receive_chunks<S>(claim: &mut Claim, receiver: &mut Receiver, mut bytes: S) -> Result<(), TusError>
where
    S: Stream<Item = Result<Bytes, TusError>> + Unpin + Send,
{
    let stop = claim.app.shutdown.clone();
    let mut size_limit = size_limit(claim).await?;
    loop {
        match claim.keep_alive_during(next_event(receiver, &mut bytes, &stop)).await? {
            Event::PartStored => {}
            Event::BytesReceived(None) => return Ok(()),
            Event::BytesReceived(Some(chunk)) => {
                let received_bytes = receiver.received_bytes() + chunk.len() as u64;
                if received_bytes > claim.record.len_bytes {
                    return Err(TusError::too_long(&claim.record));
                }
                if let Some(limit) = &mut size_limit {
                    let (owner, id) = (claim.record.owner, claim.record.id);
                    let checked = limit.check_received(&claim.app, owner, id, received_bytes).await;
                    checked.map_err(TusError::without_space)?;
                }
                claim.keep_alive_during(receiver.push(chunk)).await?;
            }
        }
        claim.advance(receiver.durable_parts()).await?;
    }
}

/// The size limit for an upload whose length was unknown until now. All other lengths are checked when an upload is
/// created.
async fn size_limit(claim: &mut Claim) -> Result<Option<SizeLimit>, TusError> {
    let Claim { app, record, deferred_bytes_max: Some(bytes_max), .. } = claim else { return Ok(None) };
    let replaces = app.store.video(record.id).await?.and_then(|video| video.value.replaces);
    let limit = SizeLimit::of(app, record.owner, Some(record.id), replaces).await?;
    if !record.is_length_deferred
        && let Err(error) = limit.check(record.len_bytes)
    {
        // The next request can declare the length again.
        (record.len_bytes, record.is_length_deferred) = (*bytes_max, true);
        return Err(TusError::without_space(error));
    }
    Ok(Some(limit))
}

async fn next_event<S>(receiver: &mut Receiver, bytes: &mut S, stop: &CancellationToken) -> Result<Event, TusError>
where
    S: Stream<Item = Result<Bytes, TusError>> + Unpin + Send,
{
    // Cancel safe: a token, a part that continues to be written, and a stream.
    tokio::select! {
        biased;
        () = stop.cancelled() => Err(TusError::Stopping),
        stored = receiver.wait_for_part() => {
            stored?;
            Ok(Event::PartStored)
        }
        received = with_idle_timeout(bytes.next()) => Ok(Event::BytesReceived(received?.transpose()?)),
    }
}

/// Makes the received bytes durable and commits them. If a part was not written, only the parts before it count.
async fn save_received(claim: &mut Claim, mut receiver: Receiver) -> Result<(), TusError> {
    let len_bytes = (!claim.record.is_length_deferred).then_some(claim.record.len_bytes);
    let outcome = claim.keep_alive_during(wait_until_durable(&mut receiver, len_bytes)).await;
    if outcome.as_ref().is_err_and(|error| error.refusal().is_some()) {
        return outcome;
    }
    claim.record_durable_parts(receiver.durable_parts());
    let saved = match outcome {
        Ok(()) if receiver.received_bytes() > claim.record.offset_bytes => {
            let (rest, _permit) = receiver.into_rest();
            claim.store_tail(rest).await
        }
        outcome => outcome,
    };
    claim.release().await.and(saved)
}

/// Waits until every part is durable. If all bytes of the upload have arrived, this includes the shorter last part.
async fn wait_until_durable(receiver: &mut Receiver, len_bytes: Option<u64>) -> Result<(), UploadError> {
    if len_bytes == Some(receiver.received_bytes()) {
        receiver.send_rest().await?;
    }
    receiver.wait_until_durable().await
}
