//! Decides which addresses webhooks may reach. Without this rule, an administrator of the site could send requests into the
//! operator's network.

use std::{
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    sync::Arc,
};

use ipnet::{IpNet, Ipv4Net, Ipv6Net};
use thiserror::Error;
use url::{Host, Url};

/// The networks from IANA's registry of special addresses, and multicast.
const SPECIAL_V4: [Ipv4Net; 15] = [
    v4([0, 0, 0, 0], 8),
    v4([10, 0, 0, 0], 8),
    v4([100, 64, 0, 0], 10),
    v4([127, 0, 0, 0], 8),
    // Azure's services for virtual machines.
    v4([168, 63, 129, 16], 32),
    v4([169, 254, 0, 0], 16),
    v4([172, 16, 0, 0], 12),
    v4([192, 0, 0, 0], 24),
    v4([192, 0, 2, 0], 24),
    v4([192, 88, 99, 0], 24),
    v4([192, 168, 0, 0], 16),
    v4([198, 18, 0, 0], 15),
    v4([198, 51, 100, 0], 24),
    v4([203, 0, 113, 0], 24),
    v4([224, 0, 0, 0], 3),
];
const GLOBAL_V6: Ipv6Net = v6(0x2000, 0, 3);
/// Protocols such as Teredo, 6to4, and the two networks for documentation.
const SPECIAL_V6: [Ipv6Net; 4] = [v6(0x2001, 0, 23), v6(0x2002, 0, 16), v6(0x2001, 0xdb8, 32), v6(0x3fff, 0, 20)];
/// A gateway translates these to the IPv4 address at their end.
const NAT64: Ipv6Net = v6(0x64, 0xff9b, 96);

/// Permits public addresses, and those in the networks of `--webhook-allow`. Cloning is cheap.
#[derive(Debug, Clone, Default)]
pub struct AddressRule(Arc<[IpNet]>);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[error("{0} is not a public address. The operator can permit it with --webhook-allow.")]
pub struct NotAllowed(pub IpAddr);

impl AddressRule {
    /// Parses a list with commas. It may be empty, as after `VARIABLE=` in an environment file.
    pub fn parse(text: &str) -> Result<Self, String> {
        let networks = text.split(',').map(str::trim).filter(|network| !network.is_empty()).map(|network| {
            let parsed = network.parse::<IpNet>().or_else(|_| network.parse::<IpAddr>().map(IpNet::from));
            parsed.map_err(|_| format!("`{network}` is neither an address nor a network such as 10.0.0.0/8"))
        });
        networks.collect::<Result<_, _>>().map(Self)
    }

    /// Permits what one of the rules permits.
    pub(crate) fn union(rules: &[Self]) -> Self {
        Self(rules.iter().flat_map(|rule| rule.0.iter().copied()).collect())
    }

    /// Checks a host that is an address. Such a host never reaches the resolver.
    pub fn check_literal(&self, url: &Url) -> Result<(), NotAllowed> {
        match url.host() {
            Some(Host::Ipv4(address)) => self.check(address.into()),
            Some(Host::Ipv6(address)) => self.check(address.into()),
            Some(Host::Domain(_)) | None => Ok(()),
        }
    }

    /// Keeps the permitted addresses of a name. Fails if it has only others.
    pub fn filter(&self, found: impl Iterator<Item = SocketAddr>) -> Result<Vec<SocketAddr>, NotAllowed> {
        let (kept, refused): (Vec<_>, Vec<_>) = found.partition(|address| self.check(address.ip()).is_ok());
        match refused.first() {
            Some(address) if kept.is_empty() => Err(NotAllowed(address.ip())),
            _ => Ok(kept),
        }
    }

    fn check(&self, address: IpAddr) -> Result<(), NotAllowed> {
        let address = address.to_canonical();
        let is_allowed = is_public(address) || self.0.iter().any(|network| network.contains(&address));
        if is_allowed { Ok(()) } else { Err(NotAllowed(address)) }
    }
}

fn is_public(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => !SPECIAL_V4.iter().any(|network| network.contains(&address)),
        IpAddr::V6(address) if NAT64.contains(&address) => {
            let [.., a, b, c, d] = address.octets();
            is_public([a, b, c, d].into())
        }
        IpAddr::V6(address) => {
            GLOBAL_V6.contains(&address) && !SPECIAL_V6.iter().any(|network| network.contains(&address))
        }
    }
}

const fn v4([a, b, c, d]: [u8; 4], prefix_bits: u8) -> Ipv4Net {
    Ipv4Net::new_assert(Ipv4Addr::new(a, b, c, d), prefix_bits)
}

const fn v6(first: u16, second: u16, prefix_bits: u8) -> Ipv6Net {
    Ipv6Net::new_assert(Ipv6Addr::new(first, second, 0, 0, 0, 0, 0, 0), prefix_bits)
}
