//! The sockets on which the service listens.

use std::{net::SocketAddr, time::Duration};

use futures_util::{
    FutureExt as _,
    future::{OptionFuture, join_all},
};
use tokio::net::TcpListener;
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::secret::ClusterSecret;
use triton_http::{
    Service,
    request::client_address::TrustedProxies,
    server::{
        listener::{self, Drained},
        tls::Tls,
    },
    signature,
};

use super::StartError;
use crate::{
    app::App,
    config::{RtmpAddresses, TlsSettings},
    ingest::live,
};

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

/// The ports for encoders. They need no cluster secret, because every sender has to name a stream's key.
pub(super) struct RtmpListeners {
    pub(super) addresses: RtmpAddresses,
    plain: Option<TcpListener>,
    encrypted: Option<TcpListener>,
}

impl RtmpListeners {
    pub(super) async fn bind(wanted: RtmpAddresses) -> Result<Self, StartError> {
        let open = |flag, address: Option<_>| OptionFuture::from(address.map(|address| listen(flag, address)));
        let (plain, plain_address) = open("--rtmp-listen", wanted.plain).await.transpose()?.unzip();
        let (encrypted, encrypted_address) = open("--rtmps-listen", wanted.encrypted).await.transpose()?.unzip();
        Ok(Self { addresses: RtmpAddresses { plain: plain_address, encrypted: encrypted_address }, plain, encrypted })
    }

    pub(super) fn spawn(self, tasks: &TaskTracker, app: &App, proxies: &TrustedProxies) {
        if let Some(listener) = self.plain {
            tasks.spawn(live::listener::serve(app.clone(), listener, None, proxies.clone()).boxed());
        }
        if let Some((listener, https)) = self.encrypted.zip(app.https.clone()) {
            tasks.spawn(live::listener::serve(app.clone(), listener, Some(https.tls), proxies.clone()).boxed());
        }
    }
}

async fn bind(
    flag: &'static str,
    address: SocketAddr,
    secret: Option<&ClusterSecret>,
) -> Result<(TcpListener, SocketAddr), StartError> {
    signature::check_listen(flag, address, secret)?;
    listen(flag, address).await
}

async fn listen(flag: &'static str, address: SocketAddr) -> Result<(TcpListener, SocketAddr), StartError> {
    let listener = listener::bind(flag, address).await?;
    let address = listener.local_addr().map_err(StartError::Address)?;
    Ok((listener, address))
}
