//! Runs a session on a socket.

use std::{fmt, io, time::Duration};

use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    time::{Instant, timeout, timeout_at},
};

use crate::{
    Message, RtmpError, Socket,
    session::{Event, Session},
};

pub(crate) const VERSION: u8 = 3;
pub(crate) const HANDSHAKE_BYTES: usize = 1536;
pub(crate) const READ_BYTES: usize = 16 * 1024;
/// The time that a refused client has to read the reason.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);
/// The time that a sender has to close the connection after its goodbye.
const GOODBYE_TIMEOUT: Duration = Duration::from_millis(500);

/// Talks to a client until it asks to publish. The caller limits the time.
pub async fn accept(mut socket: Box<dyn Socket>) -> Result<Publisher, RtmpError> {
    shake_hands(&mut socket).await?;
    let mut publisher = Publisher { socket, session: Session::new(), key: String::new(), goodbye_at: None };
    loop {
        match publisher.next_event().await? {
            Event::Publish { key } => return Ok(Publisher { key, ..publisher }),
            Event::Play => {
                let text = "This address only receives broadcasts. To watch one, open its page in a browser.";
                publisher.close("NetStream.Play.Failed", text).await;
                return Err(RtmpError::Player);
            }
            // Some encoders first end the stream of an earlier attempt.
            Event::Goodbye | Event::Media(_) => {}
        }
    }
}

/// The plain handshake. Clients that offer the one with digests use it, too, if the server's version is 0.
async fn shake_hands(socket: &mut Box<dyn Socket>) -> Result<(), RtmpError> {
    if socket.read_u8().await? != VERSION {
        return Err(RtmpError::NotRtmp);
    }
    let mut block = vec![0; HANDSHAKE_BYTES];
    socket.read_exact(&mut block).await?;
    // Our block has a time, a version and arbitrary bytes. The echo of the client's block follows it.
    socket.write_all(&[&[VERSION][..], &[0; 8], &block[8..], &block].concat()).await?;
    socket.flush().await?;
    socket.read_exact(&mut block).await?;
    Ok(())
}

/// A sender that has named its key.
pub struct Publisher {
    socket: Box<dyn Socket>,
    session: Session,
    key: String,
    goodbye_at: Option<Instant>,
}

impl Publisher {
    /// The key, as far as it can be told from the address and the name of the stream. It is not checked.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// Tells the sender to begin.
    pub async fn admit(&mut self) -> Result<(), RtmpError> {
        self.session.admit();
        Ok(self.send().await?)
    }

    /// Tells the sender why it cannot begin or continue, and closes the connection within two seconds. The text is cut
    /// after 255 bytes.
    pub async fn refuse(self, text: &str) {
        self.close("NetStream.Publish.Denied", text).await;
    }

    /// Returns the next message, or `None` if the sender has ended its broadcast on purpose. It is cancel safe.
    pub async fn next(&mut self) -> Result<Option<Message>, RtmpError> {
        loop {
            if let Some(goodbye_at) = self.goodbye_at {
                // GStreamer reports an error if the server closes first.
                drop(timeout_at(goodbye_at + GOODBYE_TIMEOUT, self.discard_input()).await);
                return Ok(None);
            }
            match self.next_event().await? {
                Event::Media(message) => return Ok(Some(message)),
                Event::Goodbye => self.goodbye_at = Some(Instant::now()),
                Event::Publish { .. } | Event::Play => {}
            }
        }
    }

    async fn next_event(&mut self) -> Result<Event, RtmpError> {
        loop {
            if let Some(event) = self.session.next_event()? {
                return Ok(event);
            }
            // Sending before reading limits the answers that can pile up.
            if self.send().await.is_err() {
                // The sender is gone, but its last messages can still be read.
                self.session.output.clear();
            }
            self.session.input.reserve(READ_BYTES);
            match (&mut self.socket).take(READ_BYTES as u64).read_buf(&mut self.session.input).await? {
                0 => return Err(RtmpError::Closed),
                bytes => self.session.count_received(bytes),
            }
        }
    }

    async fn send(&mut self) -> io::Result<()> {
        self.socket.write_all_buf(&mut self.session.output).await?;
        self.socket.flush().await
    }

    /// Returns when the client has closed the connection.
    async fn discard_input(&mut self) -> io::Result<u64> {
        tokio::io::copy(&mut self.socket, &mut tokio::io::sink()).await
    }

    async fn close(mut self, code: &str, text: &str) {
        self.session.send_status("error", code, text);
        let closing = async {
            self.send().await?;
            // Closing a socket with unread data resets the connection, and the client would lose the reason.
            self.discard_input().await
        };
        // The connection ends in any case.
        drop(timeout(CLOSE_TIMEOUT, closing).await);
    }
}

impl fmt::Debug for Publisher {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Publisher").finish_non_exhaustive()
    }
}
