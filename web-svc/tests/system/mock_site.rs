//! A mock of somebody else's website, with HTTPS.

use std::{fs, io, net::SocketAddr};

use axum::{Router, serve::Listener};
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;
use triton_http::server::tls::{ServerCertificate, Tls, TlsStream};
use triton_testkit::EtcdCertificates;

pub(super) struct MockSite {
    pub(super) origin: String,
    _server: AbortOnDropHandle<()>,
}

impl MockSite {
    /// Clients have to trust `ca.crt` among these files.
    pub(super) async fn start(files: &EtcdCertificates, router: Router) -> Self {
        let [chain, key] = ["127.0.0.1.crt", "127.0.0.1.key"].map(|name| fs::read(files.file(name)).unwrap());
        let tls = Tls::new(ServerCertificate::parse(&chain, &key).unwrap());
        let plain = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let origin = format!("https://{}", plain.local_addr().unwrap());
        let server = tokio::spawn(async { axum::serve(TlsListener { plain, tls }, router).await.unwrap() });
        Self { origin, _server: AbortOnDropHandle::new(server) }
    }
}

struct TlsListener {
    plain: TcpListener,
    tls: Tls,
}

impl Listener for TlsListener {
    type Addr = SocketAddr;
    type Io = TlsStream;

    async fn accept(&mut self) -> (TlsStream, SocketAddr) {
        loop {
            let (stream, peer) = Listener::accept(&mut self.plain).await;
            if let Ok(stream) = self.tls.accept(stream).await {
                return (stream, peer);
            }
        }
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.plain.local_addr()
    }
}
