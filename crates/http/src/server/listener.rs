//! Accepts connections, and stops without interrupting requests.

use std::{
    fmt, io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use rustix::{
    io::Errno,
    process::{Resource, Rlimit, getrlimit, setrlimit},
};
use thiserror::Error;
use tokio::{
    net::{TcpListener, TcpSocket},
    task::JoinSet,
    time,
};
use tokio_util::sync::CancellationToken;

use crate::{
    monitoring::metrics,
    server::{
        connection::Connection,
        connection_limits::limited_client,
        open_connections::{Surplus, Usage},
        service::Service,
        shutdown::StopState,
    },
};

/// The connections that the kernel keeps until they are accepted. With the usual 128, most of a class would wait a second.
const BACKLOG: u32 = 4096;

/// The pause after `accept` failed, which happens if file descriptors or memory run out.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// The interval for processing the samples of histograms, which would otherwise accumulate.
const UPKEEP_EVERY: Duration = Duration::from_secs(5);

/// The service cannot listen on the address.
#[derive(Debug, Error)]
#[error("{flag}: cannot listen on {address}: {source}. {}", bind_advice(source))]
pub struct BindError {
    flag: &'static str,
    address: SocketAddr,
    source: io::Error,
}

fn bind_advice(error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::PermissionDenied => "Ports below 1024 need the capability CAP_NET_BIND_SERVICE.",
        _ => "Is the port taken? Port 0 picks a free one.",
    }
}

/// Listens on an address; port 0 selects a free port. The error names `flag`, such as `--listen`.
///
/// `[::]` stands for all addresses, so it also works on a kernel without IPv6.
#[expect(clippy::unused_async, reason = "it needs a runtime")]
pub async fn bind(flag: &'static str, address: SocketAddr) -> Result<TcpListener, BindError> {
    let listen = || {
        let (socket, address) = open_socket(address, TcpSocket::new_v6)?;
        socket.set_reuseaddr(true)?;
        socket.bind(address)?;
        socket.listen(BACKLOG)
    };
    listen().map_err(|source| BindError { flag, address, source })
}

/// Returns a socket and the address to bind it to.
fn open_socket(address: SocketAddr, new_v6: fn() -> io::Result<TcpSocket>) -> io::Result<(TcpSocket, SocketAddr)> {
    if address.is_ipv4() {
        return Ok((TcpSocket::new_v4()?, address));
    }
    match new_v6() {
        Err(error) if address.ip().is_unspecified() && Errno::from_io_error(&error) == Some(Errno::AFNOSUPPORT) => {
            Ok((TcpSocket::new_v4()?, (Ipv4Addr::UNSPECIFIED, address.port()).into()))
        }
        socket => Ok((socket?, address)),
    }
}

/// The address for listeners that only this machine uses: 127.0.0.1, or `::1` if the machine lacks that address.
pub fn loopback_ip() -> IpAddr {
    match std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0)) {
        Err(error) if error.kind() == io::ErrorKind::AddrNotAvailable => Ipv6Addr::LOCALHOST.into(),
        _ => Ipv4Addr::LOCALHOST.into(),
    }
}

/// The outcome of a shutdown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Drained {
    /// Connections that completed their requests.
    pub finished: usize,
    /// Connections that were closed at the deadline.
    pub cut: usize,
}

impl fmt::Display for Drained {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} connections finished, {} cut at the deadline", self.finished, self.cut)
    }
}

/// Serves until `stop` is cancelled, then gives running requests up to `drain_timeout` to finish.
///
/// Routed requests have two extensions: the peer's address as `ConnectInfo<SocketAddr>`, and the client's as
/// [`crate::ClientAddress`]. Endless responses, such as server-sent events, should end when `stop` is cancelled. Otherwise
/// they are cut at the deadline.
pub async fn serve(
    listener: TcpListener,
    service: impl Into<Service>,
    stop: CancellationToken,
    drain_timeout: Duration,
) -> Drained {
    raise_open_files();
    let service = Arc::new(service.into());
    let mut connections = JoinSet::new();
    let mut surplus = Surplus::default();
    let mut upkeep = time::interval(UPKEEP_EVERY);
    loop {
        // Cancel safe: `cancelled`, `accept`, `join_next` and `tick` lose nothing when dropped.
        tokio::select! {
            () = stop.cancelled() => break,
            Some(_) = connections.join_next(), if !connections.is_empty() => {}
            _ = upkeep.tick() => metrics::upkeep(),
            accepted = listener.accept() => match accepted {
                Ok((stream, peer)) => {
                    let usage = Usage::new(limited_client(peer, service.proxies.as_ref()), &stop);
                    let admitted = service.connections.try_admit(&usage);
                    let may_wait = admitted.is_none() && surplus.add(&usage, &service.connections);
                    let is_operator = super::PeerIsOperator::default();
                    let connection = Connection { service: Arc::clone(&service), peer, is_operator, usage, admitted };
                    connections.spawn(connection.serve(stream, may_wait));
                }
                Err(error) => {
                    tracing::warn!(%error, "cannot accept a connection");
                    time::sleep(ACCEPT_PAUSE).await;
                }
            },
        }
    }
    drop(listener);
    let drained = drain(connections, &service.stop_state, drain_timeout).await;
    tracing::info!(finished = drained.finished, cut = drained.cut, "stopped serving");
    drained
}

/// Raises the limit on open files to the allowed maximum. It is usually 1,024 at first, and each connection needs a
/// file.
fn raise_open_files() {
    let maximum = getrlimit(Resource::Nofile).maximum;
    if let Err(error) = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum }) {
        tracing::warn!(%error, "cannot raise the limit on open files");
    }
}

async fn drain(mut connections: JoinSet<()>, state: &StopState, timeout: Duration) -> Drained {
    let mut finished = 0;
    let all = async {
        while connections.join_next().await.is_some() {
            finished += 1;
        }
    };
    // Cancel safe: `join_next` loses nothing when dropped.
    tokio::select! {
        biased;
        () = all => {}
        () = state.drain_deadline(timeout) => {}
    }
    let cut = connections.len();
    connections.shutdown().await;
    Drained { finished, cut }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn without_ipv6() -> io::Result<TcpSocket> {
        Err(Errno::AFNOSUPPORT.into())
    }

    #[test]
    fn all_addresses_are_those_of_ipv4_on_a_kernel_without_ipv6() {
        let (socket, address) = open_socket("[::]:0".parse().unwrap(), without_ipv6).unwrap();
        socket.bind(address).unwrap();
        assert_eq!(socket.local_addr().unwrap().ip(), Ipv4Addr::UNSPECIFIED);
    }

    #[test]
    fn a_single_ipv6_address_never_widens_to_all_addresses() {
        assert!(open_socket("[::1]:0".parse().unwrap(), without_ipv6).is_err());
    }
}
