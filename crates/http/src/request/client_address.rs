//! The client behind a request: the peer of its connection, or the address that a trusted proxy reports.

use std::{
    convert::Infallible,
    fmt,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    str::FromStr,
    sync::Arc,
};

use axum::extract::FromRequestParts;
use http::{Extensions, HeaderMap, HeaderName, header, request::Parts};
use ipnet::IpNet;
use thiserror::Error;

/// The header to which each proxy appends the address of its own client.
pub const FORWARDED_FOR: &str = "x-forwarded-for";

/// The address of a client, for limits and logs. Can be used as an extractor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ClientAddress(IpAddr);

impl ClientAddress {
    /// Stands for the service's own work, and for requests that did not arrive over a socket, as in unit tests.
    pub const UNKNOWN: Self = Self(IpAddr::V4(Ipv4Addr::UNSPECIFIED));

    /// The client at this address.
    pub fn new(address: IpAddr) -> Self {
        Self(address.to_canonical())
    }

    /// The client behind a request, as determined by [`crate::server::listener`].
    pub fn of(extensions: &Extensions) -> Self {
        extensions.get().copied().unwrap_or(Self::UNKNOWN)
    }

    /// The client's IP address.
    pub fn ip(self) -> IpAddr {
        self.0
    }

    /// The client to which limits apply. For IPv6 this is the network, because a single customer has 2^64 addresses.
    #[must_use]
    pub fn network(self) -> Self {
        match self.0 {
            IpAddr::V4(_) => self,
            IpAddr::V6(address) => Self(Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into()),
        }
    }
}

impl fmt::Display for ClientAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<S: Send + Sync> FromRequestParts<S> for ClientAddress {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        Ok(Self::of(&parts.extensions))
    }
}

/// The proxies in front of a service. Flatten this into its arguments.
#[derive(Debug, Clone, Default, clap::Args)]
pub struct ProxyArgs {
    /// Addresses or networks (10.0.0.0/8) of the proxies whose `X-Forwarded-For` header names the client. Without them,
    /// all viewers behind a proxy share the limits of one client
    #[arg(long, env = "TRITON_TRUSTED_PROXY", value_name = "CIDR,...")]
    trusted_proxy: Vec<TrustedProxies>,
}

impl ProxyArgs {
    /// All trusted proxies.
    pub fn trusted(&self) -> TrustedProxies {
        TrustedProxies(self.trusted_proxy.iter().flat_map(|proxies| proxies.0.iter().copied()).collect())
    }
}

/// Networks of proxies whose information about clients can be trusted. Cloning is cheap.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TrustedProxies(Arc<[IpNet]>);

/// The text is neither an address nor a network.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error("`{0}` is neither an address nor a network such as 10.0.0.0/8")]
pub struct ProxyError(String);

/// Parses a comma-separated list. It may be empty, because `VARIABLE=` in an environment file results in an empty text.
impl FromStr for TrustedProxies {
    type Err = ProxyError;

    fn from_str(text: &str) -> Result<Self, ProxyError> {
        let networks = text.split(',').map(str::trim).filter(|network| !network.is_empty()).map(|network| {
            let parsed = network.parse().or_else(|_| network.parse::<IpAddr>().map(IpNet::from));
            parsed.map_err(|_| ProxyError(network.to_owned()))
        });
        Ok(Self(networks.collect::<Result<_, _>>()?))
    }
}

impl TrustedProxies {
    /// Returns true if there are no trusted proxies.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns true if an address belongs to a trusted proxy.
    pub fn contain(&self, client: ClientAddress) -> bool {
        self.0.iter().any(|network| network.contains(&client.0))
    }

    /// The client behind a connection: the last address that does not belong to a trusted proxy. The client may have
    /// invented all earlier addresses in the header.
    pub(crate) fn client(&self, peer: SocketAddr, headers: &HeaderMap) -> ClientAddress {
        let mut client = ClientAddress::new(peer.ip());
        if !self.contain(client) {
            return client;
        }
        let lines = headers.get_all(FORWARDED_FOR).iter().rev();
        for hop in lines.flat_map(|line| line.to_str().unwrap_or_default().rsplit(',')) {
            let Some(address) = hop_address(hop.trim()) else { break };
            client = ClientAddress::new(address);
            if !self.contain(client) {
                break;
            }
        }
        client
    }
}

/// Returns true if a request has one of the headers that proxies add.
pub fn is_proxied(headers: &HeaderMap) -> bool {
    headers.keys().any(is_added_by_proxies)
}

fn is_added_by_proxies(name: &HeaderName) -> bool {
    *name == header::FORWARDED
        || *name == header::VIA
        || name.as_str() == "x-real-ip"
        || name.as_str().starts_with("x-forwarded-")
}

/// Parses the address in one entry. Some proxies add the port.
fn hop_address(text: &str) -> Option<IpAddr> {
    let bare = text.trim_start_matches('[').trim_end_matches(']');
    bare.parse().ok().or_else(|| text.parse().ok().map(|address: SocketAddr| address.ip()))
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;

    use super::*;

    fn client(proxies: &str, peer: &str, forwarded: &[&'static str]) -> String {
        let mut headers = HeaderMap::new();
        for line in forwarded {
            headers.append(FORWARDED_FOR, HeaderValue::from_static(line));
        }
        let proxies: TrustedProxies = proxies.parse().unwrap();
        proxies.client(SocketAddr::new(peer.parse().unwrap(), 1), &headers).to_string()
    }

    #[test]
    fn only_trusted_proxies_determine_the_client() {
        assert_eq!(client("", "10.0.0.1", &["203.0.113.5"]), "10.0.0.1");
        assert_eq!(client("10.0.0.2", "10.0.0.1", &["203.0.113.5"]), "10.0.0.1");
        assert_eq!(client("10.0.0.1", "10.0.0.1", &["203.0.113.5"]), "203.0.113.5");
        assert_eq!(client("10.0.0.0/8, ::1", "::1", &["203.0.113.5"]), "203.0.113.5");
        assert_eq!(client("10.0.0.0/8", "::ffff:10.0.0.1", &["[2001:db8::1]:443"]), "2001:db8::1");
    }

    #[test]
    fn forged_addresses_are_ignored() {
        assert_eq!(client("10.0.0.0/8", "10.0.0.1", &["1.1.1.1, 203.0.113.5, 10.0.0.7"]), "203.0.113.5");
        assert_eq!(client("10.0.0.0/8", "10.0.0.1", &["1.1.1.1", "203.0.113.5:4711"]), "203.0.113.5");
        assert_eq!(client("10.0.0.0/8", "10.0.0.1", &["203.0.113.5, unknown, 10.0.0.7"]), "10.0.0.7");
        assert_eq!(client("10.0.0.0/8", "10.0.0.1", &[]), "10.0.0.1");
    }

    #[test]
    fn ipv6_network_counts_as_one_client() {
        let network = |address: &str| ClientAddress::new(address.parse().unwrap()).network().to_string();
        assert_eq!(network("2001:db8:1:2:3:4:5:6"), "2001:db8:1:2::");
        assert_eq!(network("203.0.113.5"), "203.0.113.5");
    }

    #[test]
    fn error_names_the_invalid_network() {
        let error = "10.0.0.0/8, proxy.example".parse::<TrustedProxies>().unwrap_err();
        assert!(error.to_string().contains("`proxy.example`"), "{error}");
    }
}
