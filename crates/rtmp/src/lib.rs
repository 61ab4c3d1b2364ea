//! The receiving side of RTMP, for encoders such as OBS and ffmpeg. It serves no players.
//!
//! [`accept`] talks to a sender until it names its key. The caller checks the key, and admits or refuses the
//! [`Publisher`]. `chunks` joins the chunks of the wire into messages, `amf` reads and writes the values of commands,
//! and `session` answers them. Only `publisher` performs I/O.
//!
//! Strangers reach all of this code, so every length is checked before memory is reserved. The crate logs nothing, and
//! its errors contain no text from the sender, because that text may be a key.

mod amf;
mod chunks;
mod publisher;
mod session;
#[cfg(test)]
mod tests;

use bytes::Bytes;
use thiserror::Error;
use tokio::io::{AsyncRead, AsyncWrite};

pub use publisher::{Publisher, accept};

/// The longest message of an admitted sender. A message is one frame.
pub const MESSAGE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// The longest command, and the longest message of any kind before the sender is admitted.
const COMMAND_BYTES_MAX: usize = 8 * 1024;

/// A connection, with or without TLS.
pub trait Socket: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> Socket for T {}

/// A piece of a track.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    /// Its track.
    pub kind: Kind,
    /// The sender's clock. It may begin anywhere, and wraps around after 49 days.
    pub timestamp_ms: u32,
    /// The body of an FLV tag. It is never empty.
    pub payload: Bytes,
}

/// The kinds of tracks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// The audio track.
    Audio,
    /// The video track.
    Video,
}

/// The reasons why a connection cannot continue.
#[derive(Debug, Error)]
pub enum RtmpError {
    /// Reading or writing failed.
    #[error("the connection failed")]
    Io(#[from] std::io::Error),
    /// The sender did not say that its broadcast is over.
    #[error("the sender closed the connection")]
    Closed,
    /// The first byte belongs to another protocol, such as HTTP or TLS.
    #[error("the client does not speak RTMP")]
    NotRtmp,
    /// The client asked for a stream instead of sending one.
    #[error("the client is a player")]
    Player,
    /// A message exceeds the limit.
    #[error("a message has {bytes} bytes, but at most {bytes_max} are allowed")]
    TooLong {
        /// The announced length.
        bytes: usize,
        /// The limit at that time.
        bytes_max: usize,
    },
    /// The sender broke a rule of the protocol, or another limit.
    #[error("invalid RTMP: {0}")]
    Invalid(&'static str),
}
