//! The address of a site with HTTPS, and clients for it.

use std::net::SocketAddr;

use reqwest::{Certificate, Client, ClientBuilder, Method};
use serde_json::json;
use triton_testkit::free_port;

use super::callers::{Caller, PASSWORD, cookie};

pub(crate) const NAME: &str = "videos.test";

/// A public URL on a free port.
pub(crate) fn public_url(host: &str) -> String {
    format!("https://{host}:{}", free_port())
}

/// A client that trusts only this authority, and makes a new connection for each request.
pub(crate) fn trusting(authority: &[u8]) -> ClientBuilder {
    let client = Client::builder().no_proxy().resolve(NAME, SocketAddr::from(([127, 0, 0, 1], 0)));
    client.tls_certs_only([Certificate::from_pem(authority).unwrap()]).pool_max_idle_per_host(0).tls_info(true)
}

/// Creates the first administrator with the token in the log.
pub(crate) async fn set_up(origin: &str, log: &str) -> Caller {
    let token: String = log.rsplit_once("#token=").unwrap().1.chars().take_while(char::is_ascii_hexdigit).collect();
    let (anonymous, setup) =
        (Caller::anonymous(origin), json!({"name": "admin", "password": PASSWORD, "token": token}));
    let answer = anonymous.request(Method::POST, "/api/v1/setup").json(&setup).send().await.unwrap();
    assert_eq!(answer.status(), 201);
    anonymous.with("admin", "cookie", cookie(&answer))
}
