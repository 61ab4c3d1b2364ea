//! A loopback listener that accepts only programs of this user. It is needed because every user of the machine can read
//! ffmpeg's arguments, including the secret path, in the list of processes.

use std::{io, net::SocketAddr, sync::Once};

use axum::serve::Listener;
use tokio::net::{TcpListener, TcpStream};
use triton_accounts::socket_user;

/// Accepts connections of this user and closes all others.
pub(super) struct OwnUser(pub(super) TcpListener);

impl Listener for OwnUser {
    type Io = TcpStream;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (TcpStream, SocketAddr) {
        loop {
            let (stream, peer) = Listener::accept(&mut self.0).await;
            match is_own(&stream, peer).await {
                Ok(true) => return (stream, peer),
                Ok(false) => tracing::warn!(%peer, "another user of this machine may not read originals"),
                Err(error) => {
                    warn_once(&error);
                    return (stream, peer);
                }
            }
        }
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.0.local_addr()
    }
}

pub async fn is_own(stream: &TcpStream, peer: SocketAddr) -> io::Result<bool> {
    let user = socket_user(peer, stream.local_addr()?).await?;
    Ok(user == Some(rustix::process::geteuid().as_raw()))
}

/// Some container runtimes hide the table. Videos are still transcoded then.
fn warn_once(error: &io::Error) {
    static WARNED: Once = Once::new();
    WARNED.call_once(|| {
        tracing::warn!(%error, "cannot identify the user of a connection: other users may read originals that ffmpeg reads");
    });
}
