//! Detects requests that come directly from the person who has started the service.
//!
//! On a laptop without accounts, such requests may do everything. A reverse proxy on the same machine also connects
//! from a loopback address, so its requests must not count: otherwise every stranger would be an administrator.
//! Most proxies run as another system user. Those that do not are recognised by their headers.

use std::{
    env,
    net::{IpAddr, SocketAddr},
    sync::Once,
};

use axum::extract::ConnectInfo;
use http::{HeaderMap, Version, header, request::Parts};
use triton_http::{request::client_address::is_proxied, server::PeerIsOperator};

use super::socket_user::socket_user;

const ROOT: u32 = 0;

/// Returns true if a program of root, or of the person who has started the service, sent the request to `ours` without
/// a proxy.
pub(crate) async fn is_from_operator(parts: &Parts, ours: SocketAddr) -> bool {
    let Some(&ConnectInfo(peer)) = parts.extensions.get::<ConnectInfo<SocketAddr>>() else { return false };
    let Some(PeerIsOperator(known)) = parts.extensions.get::<PeerIsOperator>() else { return false };
    is_from_this_machine(parts) && *known.get_or_init(|| is_operators_socket(peer, ours)).await
}

async fn is_operators_socket(peer: SocketAddr, ours: SocketAddr) -> bool {
    static WARNED: Once = Once::new();
    match socket_user(peer, ours).await {
        Ok(user) => user.is_some_and(is_operator),
        Err(error) => {
            WARNED.call_once(|| tracing::warn!(%error, "cannot identify the user of a local connection"));
            false
        }
    }
}

fn is_operator(user: u32) -> bool {
    let has_used_sudo = || env::var("SUDO_UID").is_ok_and(|id| id.parse() == Ok(user));
    user == ROOT || user == rustix::process::geteuid().as_raw() || has_used_sudo()
}

/// Returns true if the request comes from this machine, and has no sign of a proxy.
fn is_from_this_machine(parts: &Parts) -> bool {
    let peer = parts.extensions.get::<ConnectInfo<SocketAddr>>();
    peer.is_some_and(|ConnectInfo(peer)| peer.ip().to_canonical().is_loopback())
        && is_addressed_to_loopback(&parts.headers)
        && !is_proxied(&parts.headers)
        // nginx adds none of these headers unless it is told to. But before version 1.29.7 it used HTTP/1.0, as no
        // browser does.
        && parts.version != Version::HTTP_10
}

fn is_addressed_to_loopback(headers: &HeaderMap) -> bool {
    let mut hosts = headers.get_all(header::HOST).iter();
    let (Some(host), None) = (hosts.next().and_then(|host| host.to_str().ok()), hosts.next()) else { return false };
    is_loopback(host)
}

/// Returns true if a host, which may have a port, is this machine.
pub(crate) fn is_loopback(host: &str) -> bool {
    let name = match host.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((address, _)) => address,
        None => host.split_once(':').map_or(host, |(name, _)| name),
    };
    name.eq_ignore_ascii_case("localhost") || name.parse().is_ok_and(|address: IpAddr| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_local(peer: &str, headers: &[(&str, &str)]) -> bool {
        is_local_with(Version::HTTP_11, peer, headers)
    }

    fn is_local_with(version: Version, peer: &str, headers: &[(&str, &str)]) -> bool {
        let mut request = http::Request::builder().version(version);
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let peer = SocketAddr::new(peer.parse().unwrap(), 4711);
        let (parts, ()) = request.extension(ConnectInfo(peer)).body(()).unwrap().into_parts();
        is_from_this_machine(&parts)
    }

    #[test]
    fn programs_on_this_machine_are_recognised() {
        for host in ["127.0.0.1:8080", "127.0.0.1", "localhost:8080", "LOCALHOST", "[::1]:8080", "127.8.8.8"] {
            assert!(is_local("127.0.0.1", &[("host", host)]), "{host}");
        }
        assert!(is_local("::1", &[("host", "[::1]")]) && is_local("::ffff:127.0.0.1", &[("host", "localhost")]));
    }

    #[test]
    fn other_machines_and_proxies_are_not_this_machine() {
        assert!(!is_local("192.0.2.1", &[("host", "127.0.0.1")]));
        for host in ["videos.example.com", "192.0.2.1:8080", "nas", "localhost.example.com", "127.0.0.1.example.com"] {
            assert!(!is_local("127.0.0.1", &[("host", host)]), "{host}");
        }
        assert!(!is_local("127.0.0.1", &[]), "a request without a host name");
        assert!(!is_local("127.0.0.1", &[("host", "localhost"), ("host", "localhost")]));
        for header in ["Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Proto", "X-Forwarded-Port", "X-Real-IP"] {
            assert!(!is_local("127.0.0.1", &[("host", "127.0.0.1"), (header, "x")]), "{header}");
        }
        assert!(
            !is_local_with(Version::HTTP_10, "127.0.0.1", &[("host", "127.0.0.1")]),
            "nginx before 1.29.7 without settings"
        );
    }
}
