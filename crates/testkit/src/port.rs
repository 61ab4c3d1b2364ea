//! Chooses ports for servers that need an explicit one.

use std::{
    net::{Ipv4Addr, TcpListener},
    sync::atomic::{AtomicU16, Ordering},
};

/// Below the range that the kernel uses for outgoing connections, so that none of them can take the port in the
/// meantime.
const FIRST: u16 = 12_000;
const COUNT: u16 = 20_000;

static NEXT: AtomicU16 = AtomicU16::new(0);

/// A currently unused TCP port on 127.0.0.1, below 32768.
///
/// If the service can report its port, use port 0 instead. Another process could take this port before it is used. Test
/// processes start at different ports, so this is rare.
pub fn free_port() -> u16 {
    let spread = u16::try_from(std::process::id().wrapping_mul(257) % u32::from(COUNT)).unwrap();
    for _ in 0..COUNT {
        let offset = spread.wrapping_add(NEXT.fetch_add(1, Ordering::Relaxed)) % COUNT;
        if TcpListener::bind((Ipv4Addr::LOCALHOST, FIRST + offset)).is_ok() {
            return FIRST + offset;
        }
    }
    panic!("no port between {FIRST} and {} is free", FIRST + COUNT);
}

/// The argument that makes a web service receive RTMP. Unlike port 0, the port stays the same after a restart.
pub fn rtmp_argument() -> String {
    format!("--rtmp-listen=127.0.0.1:{}", free_port())
}
