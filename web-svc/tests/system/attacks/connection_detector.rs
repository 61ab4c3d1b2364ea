//! A port to which the service must never connect.

use std::net::TcpListener;

pub(crate) struct ConnectionDetector(TcpListener);

impl ConnectionDetector {
    pub(crate) fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        Self(listener)
    }

    pub(crate) fn url(&self) -> String {
        format!("http://{}", self.0.local_addr().unwrap())
    }

    /// Returns true if there was a connection. The kernel keeps connections until they are accepted, so none is missed.
    pub(crate) fn was_connected(&self) -> bool {
        self.0.accept().is_ok()
    }
}
