//! Accepts the connections of encoders, with and without TLS, until they have named a key.

use std::{net::SocketAddr, sync::Arc, time::Duration};

use futures_util::FutureExt as _;
use tokio::{
    net::{TcpListener, TcpStream},
    sync::Semaphore,
    time::{self, Instant},
};
use triton_http::{
    error_chain,
    request::client_address::TrustedProxies,
    server::{connection_limits::ClientConnections, tls::Tls},
};
use triton_rtmp::{Publisher, RtmpError, Socket};

use crate::ingest::Ingest;

/// The time for the handshakes and for naming a key. A connection counts as *new* for this long.
const NEW_FOR: Duration = Duration::from_secs(10);
/// Further connections wait in the kernel's queue.
const NEW_CONNECTIONS_MAX: usize = 1024;
const NEW_CONNECTIONS_PER_CLIENT_MAX: usize = 32;
/// The pause after `accept` failed, which happens if file descriptors or memory run out.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Serves a port until `app.shutdown`. The connections belong to `app.tasks`.
pub(crate) async fn serve(app: Ingest, listener: TcpListener, tls: Option<Tls>, proxies: TrustedProxies) {
    let all = Arc::new(Semaphore::new(NEW_CONNECTIONS_MAX));
    let clients = ClientConnections::new(NEW_CONNECTIONS_PER_CLIENT_MAX);
    let accepting = async {
        while let Ok(permit) = Arc::clone(&all).acquire_owned().await {
            match listener.accept().await {
                Ok((stream, peer)) => {
                    if let Some(of_client) = clients.acquire(peer, Some(&proxies)) {
                        app.tasks
                            .spawn(connection(app.clone(), stream, peer, tls.clone(), (permit, of_client)).boxed());
                    } else {
                        tracing::debug!(%peer, "a client has too many new RTMP connections");
                    }
                }
                Err(error) => {
                    tracing::warn!(%error, "cannot accept an RTMP connection");
                    time::sleep(ACCEPT_PAUSE).await;
                }
            }
        }
    };
    app.shutdown.run_until_cancelled(accepting).await;
}

async fn connection(app: Ingest, stream: TcpStream, peer: SocketAddr, tls: Option<Tls>, permits: impl Send) {
    let deadline = Instant::now() + NEW_FOR;
    let publisher = match app.shutdown.run_until_cancelled(time::timeout_at(deadline, open(stream, tls))).await {
        Some(Ok(Ok(publisher))) => publisher,
        // Port scanners and health checks cause most of these.
        Some(Ok(Err(error))) => return tracing::debug!(%peer, error = error_chain(&error), "an RTMP client failed"),
        Some(Err(_)) => return tracing::debug!(%peer, "an RTMP client named no key in time"),
        None => return,
    };
    let mut receiving = Box::pin(super::receive(&app, publisher));
    // The permits also cover the refusal of a wrong key, which waits for the client.
    if time::timeout_at(deadline, &mut receiving).await.is_err() {
        drop(permits);
        receiving.await;
    }
}

async fn open(stream: TcpStream, tls: Option<Tls>) -> Result<Publisher, RtmpError> {
    stream.set_nodelay(true)?;
    let socket: Box<dyn Socket> = match tls {
        Some(tls) => Box::new(tls.accept(stream).await.map_err(std::io::Error::other)?),
        None => Box::new(stream),
    };
    triton_rtmp::accept(socket).await
}
