//! TLS connections to storage nodes. They trust only the authorities of the accepted cluster secrets.

use std::{
    error::Error,
    sync::{Arc, OnceLock},
};

use reqwest::{Certificate, Client, Request, Response};
use triton_api::secret::ClusterSecret;

use crate::{ClientError, Unanswered, client_builder, node_authority::NodeAuthority};

const NO_SECRET: &str = "TLS needs a cluster secret: set TRITON_CLUSTER_SECRET_FILE for every service";
const OTHER_SECRET: &str =
    "its TLS certificate belongs to another cluster secret: give every service the same TRITON_CLUSTER_SECRET_FILE";
const NO_TLS: &str = "it does not answer with TLS: update it, and start it with the cluster secret";
/// The words of different versions of OpenSSL for a plain HTTP response to a handshake.
const PLAIN_RESPONSE: [&str; 2] = ["wrong version number", "packet length too long"];

/// The connection pool, or the reason why there is none. Clones share it.
///
/// It is created at its first use, because OpenSSL then reads the system's certificates, which is slow.
#[derive(Debug, Clone, Default)]
pub(crate) struct NodeTls(Arc<OnceLock<Result<Client, String>>>);

impl NodeTls {
    /// Sends a request for an `http://` address with TLS, to the same port.
    pub(crate) async fn execute(
        &self,
        secret: Option<&ClusterSecret>,
        url: &str,
        mut request: Request,
    ) -> Result<Response, Unanswered> {
        let unreachable = |reason: &str| {
            Unanswered::Failed(ClientError::Unreachable { url: url.to_owned(), reason: reason.to_owned() })
        };
        let secret = secret.ok_or_else(|| unreachable(NO_SECRET))?;
        let client = self.0.get_or_init(|| client(secret).map_err(|error| format!("cannot set up TLS: {error}")));
        let client = client.as_ref().map_err(|reason| unreachable(reason))?;
        use_https(request.url_mut()).map_err(|()| unreachable("TLS is impossible with this address"))?;
        client.execute(request).await.map_err(|error| match Unanswered::of(url, &error) {
            Unanswered::Failed(cause) => Unanswered::Failed(explain(cause)),
            closed @ Unanswered::Closed(_) => closed,
        })
    }
}

/// Returns true if a connection failed because the secrets differ, or because one side has none.
pub(crate) fn is_caused_by_secret(reason: &str) -> bool {
    // A handshake that just ends does not count: a proxy in front of a dead node causes that.
    let is_plain_node = reason.starts_with(NO_TLS) && PLAIN_RESPONSE.iter().any(|words| reason.contains(words));
    is_plain_node || reason == OTHER_SECRET || reason == NO_SECRET
}

fn client(secret: &ClusterSecret) -> Result<Client, Box<dyn Error>> {
    let mut authorities = Vec::new();
    for accepted in secret.accepted() {
        authorities.push(Certificate::from_der(&NodeAuthority::of(&accepted)?.certificate()?.to_der()?)?);
    }
    // The certificates of nodes have no host names. With HTTP/2, a large blob would delay all other requests.
    Ok(client_builder().tls_certs_only(authorities).tls_danger_accept_invalid_hostnames(true).http1_only().build()?)
}

fn use_https(url: &mut url::Url) -> Result<(), ()> {
    let port = url.port_or_known_default();
    url.set_scheme("https")?;
    url.set_port(port)
}

/// Replaces OpenSSL's message about a failed handshake with advice. The TLS client exposes only the text.
fn explain(mut error: ClientError) -> ClientError {
    if let ClientError::Unreachable { reason, .. } = &mut error {
        if reason.contains("certificate verify failed") {
            OTHER_SECRET.clone_into(reason);
        } else if reason.contains("SSL routines") {
            *reason = format!("{NO_TLS} ({reason})");
        }
    }
    error
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_tls_keeps_the_port_of_the_address() {
        for (plain, encrypted) in [
            ("http://a:8090/v1", "https://a:8090/v1"),
            ("http://a/v1", "https://a:80/v1"),
            ("http://a:443/", "https://a/"),
        ] {
            let mut url = plain.parse().unwrap();
            use_https(&mut url).unwrap();
            assert_eq!(url.as_str(), encrypted);
        }
    }
}
