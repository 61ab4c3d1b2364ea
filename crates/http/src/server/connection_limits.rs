//! Limits the connections of each client, so that no client can use up all of them.

use std::{
    collections::HashMap,
    net::SocketAddr,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use crate::request::client_address::{ClientAddress, TrustedProxies};

/// The number of connections of each client. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct ClientConnections {
    counts: Arc<Mutex<HashMap<ClientAddress, usize>>>,
    per_client_max: usize,
}

/// Counts as one connection of a client until it is dropped.
#[derive(Debug)]
pub struct ConnectionPermit {
    connections: ClientConnections,
    /// `None` for a client without a limit.
    client: Option<ClientAddress>,
}

impl ClientConnections {
    /// Allows each client this many connections.
    pub fn new(per_client_max: usize) -> Self {
        Self { counts: Arc::default(), per_client_max }
    }

    /// Counts a connection. Returns `None` if the client has reached its limit.
    pub fn acquire(&self, peer: SocketAddr, proxies: Option<&TrustedProxies>) -> Option<ConnectionPermit> {
        self.count(limited_client(peer, proxies))
    }

    pub(super) fn of(&self, client: ClientAddress) -> usize {
        self.lock().get(&client).copied().unwrap_or(0)
    }

    pub(super) fn count(&self, client: Option<ClientAddress>) -> Option<ConnectionPermit> {
        if let Some(client) = client {
            let mut counts = self.lock();
            let count = counts.entry(client).or_default();
            if *count >= self.per_client_max {
                return None;
            }
            *count += 1;
        }
        Some(ConnectionPermit { connections: self.clone(), client })
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<ClientAddress, usize>> {
        // Every statement leaves the map consistent, so a panic while the lock is held does not matter.
        self.counts.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// `None` for a peer without a limit. Trusted proxies have none, because they serve many clients. Loopback addresses have none
/// either, because a proxy on the same machine uses them.
pub(super) fn limited_client(peer: SocketAddr, proxies: Option<&TrustedProxies>) -> Option<ClientAddress> {
    let client = ClientAddress::new(peer.ip());
    let is_limited = proxies.is_some_and(|proxies| !client.ip().is_loopback() && !proxies.contain(client));
    is_limited.then(|| client.network())
}

impl Drop for ConnectionPermit {
    fn drop(&mut self) {
        let Some(client) = self.client else { return };
        let mut counts = self.connections.lock();
        if let Some(count) = counts.get_mut(&client) {
            *count -= 1;
            if *count == 0 {
                counts.remove(&client);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PER_CLIENT_MAX: usize = 8;

    fn peer(address: &str) -> SocketAddr {
        SocketAddr::new(address.parse().unwrap(), 1)
    }

    #[test]
    fn clients_are_limited_and_proxies_are_not() {
        let (connections, proxies) = (ClientConnections::new(PER_CLIENT_MAX), "10.0.0.0/8".parse().unwrap());
        let take = |address| connections.acquire(peer(address), Some(&proxies));
        let mut permits: Vec<_> = (0..PER_CLIENT_MAX).map(|_| take("203.0.113.5").unwrap()).collect();
        assert!(take("203.0.113.5").is_none());
        permits.pop();
        permits.push(take("203.0.113.5").unwrap());
        for free in ["203.0.113.6", "127.0.0.1", "10.1.2.3"] {
            permits.extend((0..=PER_CLIENT_MAX).filter_map(|_| take(free)).take(PER_CLIENT_MAX));
            assert_eq!(take(free).is_some(), free != "203.0.113.6", "{free}");
        }
        assert!(connections.acquire(peer("203.0.113.5"), None).is_some(), "services of the cluster have no limit");
        drop(permits);
        assert!(connections.lock().is_empty());
    }
}
