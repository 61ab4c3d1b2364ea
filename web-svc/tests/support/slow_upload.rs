//! Sends a form piece by piece.

use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};
use triton_testkit::Site;

/// An upload whose body can stop anywhere.
pub(crate) struct SlowUpload {
    pub(crate) address: String,
    connection: TcpStream,
    body: Vec<u8>,
    sent: usize,
}

impl SlowUpload {
    pub(crate) async fn begin(web: &Site, content: &[u8]) -> Self {
        Self::begin_request(web, "POST /api/v1/videos", content).await
    }

    pub(crate) async fn begin_request(web: &Site, request: &str, content: &[u8]) -> Self {
        let address = web.origin.strip_prefix("http://").unwrap().to_owned();
        let part = "--b\r\ncontent-disposition: form-data; name=\"file\"; filename=\"x.mp4\"\r\n\r\n";
        let body = [part.as_bytes(), content, b"\r\n--b--\r\n"].concat();
        let head = format!(
            "{request} HTTP/1.1\r\nhost: {address}\r\nconnection: close\r\n\
             content-type: multipart/form-data; boundary=b\r\ncontent-length: {}\r\n\r\n",
            body.len()
        );
        let mut connection = TcpStream::connect(&address).await.unwrap();
        connection.write_all(head.as_bytes()).await.unwrap();
        Self { address, connection, body, sent: 0 }
    }

    pub(crate) async fn send_all_but(&mut self, rest: usize) {
        let end = self.body.len() - rest;
        self.connection.write_all(&self.body[self.sent..end]).await.unwrap();
        self.sent = end;
    }

    pub(crate) async fn finish(mut self) -> String {
        self.send_all_but(0).await;
        let mut answer = String::new();
        self.connection.read_to_string(&mut answer).await.unwrap();
        answer
    }

    /// Closes the connection. Returns when the service has closed it, too, without an answer.
    pub(crate) async fn disconnect(mut self) {
        self.connection.shutdown().await.unwrap();
        let mut answer = String::new();
        self.connection.read_to_string(&mut answer).await.unwrap();
        assert_eq!(answer, "");
    }
}
