//! The address of a source, and the state that all of its readers share.

use std::sync::atomic::{AtomicBool, AtomicU64};
use std::sync::{Arc, OnceLock};

use tokio_util::sync::CancellationToken;
use triton_api::VideoId;
use triton_media_plan::{Demuxer, Discontinuity};
use url::Url;

use crate::discontinuities::Discontinuities;

/// A source that can be read over plain HTTP with byte ranges, normally from this process's own loopback address.
///
/// ffmpeg treats every end of the connection as the end of the file and reports success. So the code that serves a
/// source must call [`Source::set_broken`] before it closes a connection early. The pipeline then discards the output
/// of that run and starts no further work on the source. It must also pass all bytes through
/// [`Source::with_one_clock`].
#[derive(Debug, Clone)]
pub struct Source {
    url: Url,
    broken: Arc<BrokenState>,
    discontinuities: Arc<OnceLock<Arc<Discontinuities>>>,
    /// The number of bytes that passed through [`Source::with_one_clock`].
    pub(crate) read_bytes: Arc<AtomicU64>,
    /// True once the complaints of the decoder have proved not to come from seeking. Share it between all readers of a file.
    pub has_trusted_seeks: Arc<AtomicBool>,
    /// The id of the file, which lets its readers share its index.
    pub file: Option<VideoId>,
}

#[derive(Debug, Default)]
struct BrokenState {
    reason: OnceLock<Break>,
    token: CancellationToken,
}

/// The reason why reading a source failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Break {
    /// The replicas that store its bytes do not answer at the moment.
    Away,
    /// Any other reason.
    Other,
}

/// A URL that ffmpeg is not allowed to open.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a source is read over plain http, not {0}")]
pub struct NotHttp(String);

impl Source {
    /// A source at `url`, which must be `http`: ffmpeg is allowed no other protocol.
    pub fn new(url: Url) -> Result<Self, NotHttp> {
        if url.scheme() != "http" {
            return Err(NotHttp(url.scheme().to_owned()));
        }
        Ok(Self {
            url,
            broken: Arc::default(),
            discontinuities: Arc::default(),
            read_bytes: Arc::default(),
            has_trusted_seeks: Arc::default(),
            file: None,
        })
    }

    /// The address.
    pub fn url(&self) -> &Url {
        &self.url
    }

    /// Records that a read ended too early. Only the first reason is kept.
    pub fn set_broken(&self, reason: Break) {
        self.broken.reason.get_or_init(|| reason);
        self.broken.token.cancel();
    }

    /// Returns true if a read ended too early.
    pub fn is_broken(&self) -> bool {
        self.broken.token.is_cancelled()
    }

    /// Returns true if a read ended too early only because the replicas do not answer at the moment.
    pub fn is_away(&self) -> bool {
        self.broken.reason.get() == Some(&Break::Away)
    }

    /// Gives the source a single clock for everything that is read from now on.
    pub(crate) fn set_discontinuities(&self, demuxer: Demuxer, discontinuities: &[Discontinuity]) {
        if !discontinuities.is_empty() {
            self.discontinuities.get_or_init(|| Arc::new(Discontinuities { demuxer, list: discontinuities.to_vec() }));
        }
    }

    pub(crate) fn discontinuities(&self) -> Option<Arc<Discontinuities>> {
        self.discontinuities.get().cloned()
    }

    /// Waits until [`Source::is_broken`] returns true.
    pub(crate) async fn broken(&self) {
        self.broken.token.cancelled().await;
    }
}
