//! Waits for the ends of responses that the kernel still sends after their connections were closed.
//!
//! The network of a container ends with its process. A slow client would then get neither these bytes nor an error.

use std::{net::SocketAddr, time::Duration};

use tokio::{fs, time::sleep};

const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The closing messages of TCP, TLS and HTTP/2 are shorter. A client that has left the network never confirms them.
const RESPONSE_BYTES_MIN: u64 = 128;

/// Completes when the clients of these listeners have received everything, or if the kernel does not tell.
pub async fn emptied(listeners: &[SocketAddr]) {
    for listener in listeners {
        let table = if listener.is_ipv4() { "/proc/self/net/tcp" } else { "/proc/self/net/tcp6" };
        let port = format!(":{:04X}", listener.port());
        while fs::read_to_string(table).await.is_ok_and(|rows| rows.lines().any(|row| is_sending(row, &port))) {
            sleep(POLL_INTERVAL).await;
        }
    }
}

fn is_sending(row: &str, port: &str) -> bool {
    let fields: Vec<&str> = row.split_whitespace().collect();
    // Closed sockets have the inode 0. Open ones belong to a process that has taken over the port.
    let [_, local, _, _, queues, _, _, _, _, "0", ..] = fields[..] else { return false };
    let unsent_bytes = queues.split_once(':').and_then(|(unsent, _)| u64::from_str_radix(unsent, 16).ok());
    local.ends_with(port) && unsent_bytes >= Some(RESPONSE_BYTES_MIN)
}
