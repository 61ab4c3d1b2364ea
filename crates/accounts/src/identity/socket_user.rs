//! Asks the kernel which system user has opened a connection from this machine.

use std::{
    fs::File,
    io::{self, BufRead, BufReader},
    net::{IpAddr, SocketAddr},
};

use tokio::task::spawn_blocking;

/// The number of attempts to find a connection. The kernel may omit a line if the table changes while it is read.
const ATTEMPTS_MAX: u32 = 3;

/// The user id of the program that is connected from `peer` to `ours`. `None` if no program in this network namespace
/// has that socket open.
pub async fn socket_user(peer: SocketAddr, ours: SocketAddr) -> io::Result<Option<u32>> {
    let search = move || {
        for _ in 0..ATTEMPTS_MAX {
            if let Some(user) = search_tables(peer, ours)? {
                return Ok(Some(user));
            }
        }
        Ok(None)
    };
    spawn_blocking(search).await?
}

/// These paths also work if other parts of `/proc` are hidden.
fn search_tables(from: SocketAddr, to: SocketAddr) -> io::Result<Option<u32>> {
    if from.ip().to_canonical().is_ipv4() {
        let table = BufReader::new(File::open("/proc/self/net/tcp")?);
        if let Some(user) = user_in(table, canonical(from), canonical(to))? {
            return Ok(Some(user));
        }
    }
    // Some programs, such as those in Java, also reach IPv4 addresses with an IPv6 socket.
    match File::open("/proc/self/net/tcp6") {
        Ok(table) => user_in(BufReader::new(table), as_ipv6(from), as_ipv6(to)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

fn user_in(table: impl BufRead, from: SocketAddr, to: SocketAddr) -> io::Result<Option<u32>> {
    let ends = format!(" {} {} ", in_table(from), in_table(to));
    for line in table.lines() {
        let line = line?;
        if !line.contains(&ends) {
            continue;
        }
        let columns: Vec<&str> = line.split_ascii_whitespace().collect();
        // A closed socket has no inode, and the table lists it as root's.
        if let Some(&[user, _timeouts, inode]) = columns.get(7..10)
            && inode != "0"
        {
            return Ok(user.parse().ok());
        }
    }
    Ok(None)
}

/// An address in the format of the kernel: each four bytes are a number in the byte order of this machine.
fn in_table(address: SocketAddr) -> String {
    let word = |bytes| format!("{:08X}", u32::from_ne_bytes(bytes));
    let ip = match address.ip() {
        IpAddr::V4(ip) => word(ip.octets()),
        IpAddr::V6(ip) => ip.octets().as_chunks().0.iter().copied().map(word).collect(),
    };
    format!("{ip}:{:04X}", address.port())
}

fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

fn as_ipv6(address: SocketAddr) -> SocketAddr {
    match address.ip() {
        IpAddr::V4(ip) => (ip.to_ipv6_mapped(), address.port()).into(),
        IpAddr::V6(_) => address,
    }
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[tokio::test]
    async fn socket_has_a_user_only_while_it_is_open() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let ours = listener.local_addr().unwrap();
        let client = TcpStream::connect(ours).unwrap();
        let (_stream, peer) = listener.accept().unwrap();
        let user = rustix::process::geteuid().as_raw();
        assert_eq!(socket_user(peer, ours).await.unwrap(), Some(user));
        assert_eq!(socket_user(as_ipv6(peer), as_ipv6(ours)).await.unwrap(), Some(user));
        assert_eq!(socket_user(peer, peer).await.unwrap(), None);
        drop(client);
        assert_eq!(socket_user(peer, ours).await.unwrap(), None);
    }

    /// The lines are fixed, because many containers have no IPv6.
    #[test]
    #[cfg(target_endian = "little")]
    fn user_of_an_ipv6_socket_is_found() {
        for (ip, listed) in
            [("[::1]", "00000000000000000000000001000000"), ("127.0.0.1", "0000000000000000FFFF00000100007F")]
        {
            let table =
                format!("   2: {listed}:9C40 {listed}:1F90 01 00000000:00000000 00:00000000 00000000 10001 0 4711");
            let address = |port: u16| as_ipv6(format!("{ip}:{port}").parse().unwrap());
            assert_eq!(user_in(table.as_bytes(), address(40_000), address(8080)).unwrap(), Some(10001), "{ip}");
        }
    }
}
