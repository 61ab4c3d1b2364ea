//! The HTTP/1.1 connections of one viewer to one server. reqwest would need more processor time than the service.

use std::{cell::RefCell, io, time::Duration};

use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
    time::timeout,
};

/// The page's own limit.
const TIMEOUT: Duration = Duration::from_secs(20);
/// The service has to parse these, too.
const USUAL_HEADERS: &str = "user-agent: Mozilla/5.0 (X11; Linux x86_64) Chrome/140.0.0.0\r\naccept: */*\r\n\
                             accept-encoding: gzip, deflate, br\r\naccept-language: en-GB\r\nsec-fetch-site: same-origin\r\n\
                             sec-fetch-mode: cors\r\nsec-fetch-dest: empty\r\n";

pub(super) struct Browser {
    host: String,
    pub(super) cookie: String,
    idle: RefCell<Vec<TcpStream>>,
}

/// A status of 0 stands for no answer.
#[derive(Default)]
pub(super) struct Answer {
    pub(super) status: u16,
    head: String,
    pub(super) body: Vec<u8>,
    /// The connection of an answer without a length.
    pub(super) stream: Option<TcpStream>,
}

impl Answer {
    pub(super) fn header(&self, name: &str) -> Option<&str> {
        let mut headers = self.head.lines().filter_map(|line| line.split_once(':'));
        headers.find(|(own, _)| own.eq_ignore_ascii_case(name)).map(|(_, value)| value.trim())
    }

    pub(super) fn text(&self) -> &str {
        str::from_utf8(&self.body).unwrap_or_default()
    }

    pub(super) fn is_busy(&self) -> bool {
        self.status == 503 && self.text().contains(r#""busy":true"#)
    }
}

impl Browser {
    pub(super) fn new(origin: &str) -> Self {
        Self { host: origin.trim_start_matches("http://").to_owned(), cookie: String::new(), idle: RefCell::default() }
    }

    pub(super) async fn get(&self, path: &str) -> Answer {
        self.exchange("GET", path, "\r\n").await
    }

    /// Sends the tag of the last answer, and keeps that of this one.
    pub(super) async fn revalidate(&self, path: &str, tag: &mut Option<String>) -> Answer {
        let answer = match tag {
            Some(tag) => self.exchange("GET", path, &format!("if-none-match: {tag}\r\n\r\n")).await,
            None => self.get(path).await,
        };
        if answer.status == 200 {
            *tag = answer.header("etag").map(str::to_owned);
        }
        answer
    }

    pub(super) async fn send(&self, method: &str, path: &str, body: &serde_json::Value) -> Answer {
        let body = body.to_string();
        let rest = format!("content-type: application/json\r\ncontent-length: {}\r\n\r\n{body}", body.len());
        self.exchange(method, path, &rest).await
    }

    /// Like a real browser, it repeats a request if the server has closed an idle connection.
    async fn exchange(&self, method: &str, path: &str, rest: &str) -> Answer {
        let request = format!(
            "{method} {path} HTTP/1.1\r\nhost: {}\r\ncookie: {}\r\n{USUAL_HEADERS}{rest}",
            self.host, self.cookie
        );
        let take_idle = || self.idle.borrow_mut().pop();
        let attempts = async {
            while let Some(stream) = take_idle() {
                if let Ok(answer) = self.exchange_on(stream, &request).await {
                    return Ok(answer);
                }
            }
            self.exchange_on(TcpStream::connect(&self.host).await?, &request).await
        };
        timeout(TIMEOUT, attempts).await.ok().and_then(Result::ok).unwrap_or_default()
    }

    async fn exchange_on(&self, mut stream: TcpStream, request: &str) -> io::Result<Answer> {
        stream.write_all(request.as_bytes()).await?;
        let mut bytes = Vec::with_capacity(32 * 1024);
        let head_bytes = loop {
            read_more(&mut stream, &mut bytes).await?;
            if let Some(end) = bytes.windows(4).position(|window| window == b"\r\n\r\n") {
                break end + 4;
            }
        };
        let head = String::from_utf8(bytes.drain(..head_bytes).collect()).map_err(io::Error::other)?;
        let status = head.split(' ').nth(1).and_then(|status| status.parse().ok()).unwrap_or(0);
        let mut answer = Answer { status, head, body: bytes, stream: None };
        let length = answer.header("content-length").and_then(|length| length.parse().ok());
        let Some(length) = matches!(status, 204 | 304).then_some(0).or(length) else {
            return Ok(Answer { stream: Some(stream), ..answer });
        };
        while answer.body.len() < length {
            read_more(&mut stream, &mut answer.body).await?;
        }
        self.idle.borrow_mut().push(stream);
        Ok(answer)
    }
}

async fn read_more(stream: &mut TcpStream, bytes: &mut Vec<u8>) -> io::Result<()> {
    if stream.read_buf(bytes).await? == 0 { Err(io::ErrorKind::UnexpectedEof.into()) } else { Ok(()) }
}
