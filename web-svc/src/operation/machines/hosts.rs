//! Finds the machine of each storage node.

use std::{
    collections::BTreeMap,
    net::{IpAddr, UdpSocket},
    time::Duration,
};

use futures_util::future::join_all;
use tokio::{net::lookup_host, time::timeout};
use triton_api::{NodeId, NodeUrl, rest::cluster::Node};
use triton_cluster::nodes::machines::{is_chosen, is_simulated};

use super::verdicts::Host;

/// The longest wait for the addresses of a name.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) async fn of(nodes: &[Node]) -> BTreeMap<NodeId, Host> {
    join_all(nodes.iter().map(|node| async { (node.id, host(node).await) })).await.into_iter().collect()
}

async fn host(node: &Node) -> Host {
    let mut host = by_address(&node.url).await;
    if let Some(machine) = node.machine.as_ref().filter(|machine| *machine != node.url.host()) {
        host.machine.clone_from(machine);
        if is_chosen(machine) {
            host.name.clone_from(machine);
        }
    }
    host
}

/// Older nodes do not tell their machine. They share one if their hosts have the same IP address.
async fn by_address(url: &NodeUrl) -> Host {
    let name = url.host().to_owned();
    let addresses: Vec<IpAddr> = match timeout(LOOKUP_TIMEOUT, lookup_host(format!("{name}:0"))).await {
        Ok(Ok(found)) => found.map(|address| address.ip().to_canonical()).collect(),
        // The name of a stopped container has no address. The name itself then identifies the machine.
        Ok(Err(_)) | Err(_) => Vec::new(),
    };
    if addresses.iter().copied().any(is_own) {
        let own_name = if url.is_local() { own_name().await } else { None };
        return Host { machine: "localhost".to_owned(), is_own: true, name: own_name.unwrap_or(name) };
    }
    Host { machine: addresses.iter().min().map_or_else(|| name.clone(), ToString::to_string), is_own: false, name }
}

/// Returns true if this machine has the address. Only then can a socket be bound to it. Nothing is sent.
fn is_own(address: IpAddr) -> bool {
    if is_simulated(address) {
        return false;
    }
    address.is_loopback() || UdpSocket::bind((address, 0)).is_ok()
}

/// People know their computer by this name, and not as 127.0.0.1.
async fn own_name() -> Option<String> {
    let name = tokio::fs::read_to_string("/proc/sys/kernel/hostname").await.ok()?;
    Some(name.trim().to_owned()).filter(|name| !name.is_empty())
}
