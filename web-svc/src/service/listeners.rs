//! The sockets on which the service listens.

use std::{net::SocketAddr, time::Duration};

use futures_util::future::join_all;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use triton_api::secret::ClusterSecret;
use triton_http::{
    Service,
    server::{
        listener::{self, Drained},
        tls::Tls,
    },
    signature,
};

use super::StartError;
use crate::config::TlsSettings;

/// The time for which running requests may continue after a stop.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) struct Listeners {
    /// The address of `--listen`.
    pub(super) address: SocketAddr,
    pub(super) tls_address: Option<SocketAddr>,
    /// The port that other machines should use without TLS.
    pub(super) plain_port: u16,
    plain: Vec<TcpListener>,
    encrypted: Option<TcpListener>,
}

impl Listeners {
    pub(super) async fn bind(
        listen: SocketAddr,
        tls: Option<&TlsSettings>,
        secret: Option<&ClusterSecret>,
    ) -> Result<Self, StartError> {
        let (main, address) = bind("--listen", listen, secret).await?;
        let mut listeners =
            Self { address, tls_address: None, plain_port: address.port(), plain: vec![main], encrypted: None };
        let Some(tls) = tls else { return Ok(listeners) };
        (listeners.encrypted, listeners.tls_address) = Some(bind("--tls-listen", tls.listen, secret).await?).unzip();
        if let Some(address) = tls.plain_listen {
            match TcpListener::bind(address).await {
                Ok(listener) => {
                    listeners.plain.push(listener);
                    listeners.plain_port = address.port();
                }
                Err(error) => tracing::warn!(%error, "cannot listen on {address} for redirects and ACME challenges"),
            }
        }
        Ok(listeners)
    }

    pub(super) async fn serve(self, service: Service, tls: Option<Tls>, stop: CancellationToken) -> Drained {
        let encrypted = self.encrypted.zip(tls).map(|(listener, tls)| (listener, service.clone().with_tls(tls)));
        let all = self.plain.into_iter().map(|listener| (listener, service.clone())).chain(encrypted);
        let all: Vec<_> =
            all.map(|(socket, service)| listener::serve(socket, service, stop.clone(), DRAIN_TIMEOUT)).collect();
        let drained = join_all(all).await;
        Drained { finished: drained.iter().map(|one| one.finished).sum(), cut: drained.iter().map(|one| one.cut).sum() }
    }
}

async fn bind(
    flag: &'static str,
    address: SocketAddr,
    secret: Option<&ClusterSecret>,
) -> Result<(TcpListener, SocketAddr), StartError> {
    signature::check_listen(flag, address, secret)?;
    let listener = listener::bind(flag, address).await?;
    let address = listener.local_addr().map_err(StartError::Address)?;
    Ok((listener, address))
}
