//! Unit tests of `library::playback::original_server::own_user`.

use std::{fs, net::SocketAddr};

use tokio::net::{TcpListener, TcpStream};
use web_svc::library::playback::original_server::own_user::{CONNECTIONS, is_own, user_of};

#[tokio::test]
async fn user_of_a_connection_is_found() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let _client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
    let (stream, peer) = listener.accept().await.unwrap();
    assert!(is_own(&stream, peer).await.unwrap());
    let table = fs::read_to_string(CONNECTIONS).unwrap();
    let (SocketAddr::V4(ours), SocketAddr::V4(theirs)) = (stream.local_addr().unwrap(), peer) else { panic!() };
    let user = rustix::process::geteuid().as_raw();
    assert_eq!(user_of(&table, theirs, ours), Some(user));
    assert_eq!(user_of(&table, theirs, theirs), None);
}
