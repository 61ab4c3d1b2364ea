//! Refuses RTMP senders, and keeps the reason with their stream. OBS and most cameras never show it.

use std::time::Duration;

use jiff::SignedDuration;
use tokio::time::timeout;
use triton_api::{ProblemType, StreamId, rest::stream::SenderRefusal};
use triton_http::ApiError;
use triton_media::live::UnsupportedCodec;
use triton_rtmp::Publisher;

use crate::{ingest::Ingest, library::streams};

/// The same reason is committed at most this often.
const REPEAT_INTERVAL: SignedDuration = SignedDuration::from_secs(10);
/// The sender gets its answer also if nothing can be committed.
const COMMIT_WAIT_MAX: Duration = Duration::from_secs(2);

/// An error with its name for [`SenderRefusal::kind`].
#[derive(Debug)]
pub(super) struct Refused {
    kind: String,
    pub(super) error: ApiError,
}

impl<E: Into<ApiError>> From<E> for Refused {
    fn from(error: E) -> Self {
        let error = error.into();
        let kind = match error.kind() {
            ProblemType::Forbidden => "not-allowed",
            ProblemType::InsufficientStorage => "quota",
            ProblemType::TooManyRequests => "server-limit",
            _ => "other",
        };
        Self::new(kind, error)
    }
}

impl Refused {
    pub(super) fn new(kind: &str, error: ApiError) -> Self {
        Self { kind: kind.to_owned(), error }
    }

    pub(super) fn for_codec(codec: UnsupportedCodec) -> Self {
        let kind = match codec {
            UnsupportedCodec::Video => "video-codec",
            UnsupportedCodec::Audio => "audio-codec",
        };
        Self::new(kind, ApiError::bad_request(codec.to_string()))
    }

    /// Takes an error of the wait for another sender.
    pub(super) fn after_waiting(error: ApiError) -> Self {
        if error.kind() == ProblemType::Conflict { Self::new("busy", error) } else { error.into() }
    }

    pub(super) async fn tell(self, app: &Ingest, publisher: Publisher) {
        tracing::info!(error = ?self.error, "refused the sender of a broadcast");
        let is_explained = self.error.kind() != ProblemType::Internal;
        let message = if is_explained { self.error.detail() } else { "The server has failed. Try again." };
        let refusal = SenderRefusal { kind: self.kind, message: message.to_owned(), at: app.now() };
        if let Ok(Err(error)) = timeout(COMMIT_WAIT_MAX, keep(app, publisher.key(), &refusal)).await {
            tracing::warn!(?error, "cannot keep the reason of a refusal");
        }
        publisher.refuse(message).await;
    }
}

/// Clears the last refusal, because an encoder has got in.
pub(super) async fn forget(app: &Ingest, stream: StreamId) {
    let clear = streams::rewrite(app, stream, |stream| stream.last_refusal = None);
    if let Ok(Err(error)) = timeout(COMMIT_WAIT_MAX, clear).await {
        tracing::warn!(?error, "cannot clear the last refusal of a stream");
    }
}

/// A wrong key leaves no trace, because anybody who knows the address of a stream could send one.
async fn keep(app: &Ingest, key: &str, refusal: &SenderRefusal) -> Result<(), ApiError> {
    let Some(stream) = streams::of_key(app, key).await? else { return Ok(()) };
    let is_repeated =
        |last: &SenderRefusal| last.kind == refusal.kind && refusal.at.duration_since(last.at).abs() < REPEAT_INTERVAL;
    streams::rewrite(app, stream.value.id, |stream| {
        if !stream.last_refusal.as_ref().is_some_and(is_repeated) {
            stream.last_refusal = Some(refusal.clone());
        }
    })
    .await
}
