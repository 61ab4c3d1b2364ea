//! Finds the machine of each storage node, from its address.

use std::{
    collections::BTreeMap,
    net::{IpAddr, UdpSocket},
    time::Duration,
};

use futures_util::future::join_all;
use tokio::{net::lookup_host, time::timeout};
use triton_api::{NodeId, NodeUrl, rest::cluster::Node};
use url::Url;

use super::verdicts::Host;

/// The longest wait for the addresses of a name.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);
/// If this variable is set, each loopback address from 127.0.0.2 counts as a machine of its own. So a test can run
/// several machines on one.
const LOOPBACK_MACHINES: &str = "TRITON_TEST_LOOPBACK_MACHINES";

pub(super) async fn of(nodes: &[Node]) -> BTreeMap<NodeId, Host> {
    join_all(nodes.iter().map(|node| async { (node.id, host(&node.url).await) })).await.into_iter().collect()
}

async fn host(url: &NodeUrl) -> Host {
    let parsed = Url::parse(url.as_str()).ok();
    let name = parsed.as_ref().and_then(Url::host_str).unwrap_or(url.as_str()).to_owned();
    let addresses: Vec<IpAddr> = match timeout(LOOKUP_TIMEOUT, lookup_host(format!("{name}:0"))).await {
        Ok(Ok(found)) => found.map(|address| address.ip().to_canonical()).collect(),
        // The name of a stopped container has no address. The name itself then identifies the machine.
        Ok(Err(_)) | Err(_) => Vec::new(),
    };
    if addresses.iter().copied().any(is_own) {
        let own_name = if url.is_local() { own_name().await } else { None };
        return Host { address: None, name: own_name.unwrap_or(name) };
    }
    Host { address: Some(addresses.iter().min().map_or_else(|| name.clone(), ToString::to_string)), name }
}

/// Returns true if this machine has the address. Only then can a socket be bound to it. Nothing is sent.
fn is_own(address: IpAddr) -> bool {
    if address.is_loopback() && std::env::var_os(LOOPBACK_MACHINES).is_some() {
        return address == IpAddr::from([127, 0, 0, 1]);
    }
    address.is_loopback() || UdpSocket::bind((address, 0)).is_ok()
}

/// People know their computer by this name, and not as 127.0.0.1.
async fn own_name() -> Option<String> {
    let name = tokio::fs::read_to_string("/proc/sys/kernel/hostname").await.ok()?;
    Some(name.trim().to_owned()).filter(|name| !name.is_empty())
}
