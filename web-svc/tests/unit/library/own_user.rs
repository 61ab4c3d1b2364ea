//! Unit tests of `library::playback::original_server::own_user`.

use tokio::net::{TcpListener, TcpStream};
use web_svc::library::playback::original_server::own_user::is_own;

#[tokio::test]
async fn connection_of_this_process_is_accepted() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let _client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
    let (stream, peer) = listener.accept().await.unwrap();
    assert!(is_own(&stream, peer).await.unwrap());
}
