//! People and programs that send requests to a protected installation.

use reqwest::{
    Client, Method, RequestBuilder, StatusCode,
    multipart::{Form, Part},
};
use serde_json::{Value, json};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};
use triton_testkit::Site;

use crate::READY_DEADLINE;

pub(crate) const PASSWORD: &str = "correct horse battery";

/// Somebody who sends requests, with or without a session or an API token.
#[derive(Debug, Clone)]
pub(crate) struct Caller {
    pub(crate) name: &'static str,
    http: Client,
    origin: String,
    header: Option<(&'static str, String)>,
}

impl Caller {
    /// Somebody who is not signed in.
    pub(crate) fn anonymous(origin: &str) -> Self {
        let http = Client::builder().no_proxy().build().unwrap();
        Self { name: "anonymous", http, origin: origin.to_owned(), header: None }
    }

    /// The same person, at another web service.
    pub(crate) fn at(&self, origin: &str) -> Self {
        Self { origin: origin.to_owned(), ..self.clone() }
    }

    pub(crate) fn named(self, name: &'static str) -> Self {
        Self { name, ..self }
    }

    pub(crate) fn with(&self, name: &'static str, header: &'static str, value: String) -> Self {
        Self { name, header: Some((header, value)), ..self.clone() }
    }

    pub(crate) fn request(&self, method: Method, path: &str) -> RequestBuilder {
        let request = self.http.request(method, format!("{}{path}", self.origin));
        match &self.header {
            Some((name, value)) => request.header(*name, value),
            None => request,
        }
    }

    pub(crate) async fn status(&self, method: Method, path: &str) -> StatusCode {
        self.request(method, path).send().await.unwrap().status()
    }

    pub(crate) async fn get(&self, path: &str) -> (StatusCode, Vec<u8>) {
        let answer = self.request(Method::GET, path).send().await.unwrap();
        (answer.status(), answer.bytes().await.unwrap().to_vec())
    }

    /// Sends JSON and expects this status.
    pub(crate) async fn send(&self, method: Method, path: &str, body: Value, expected: u16) -> Value {
        let answer = self.request(method, path).json(&body).send().await.unwrap();
        let (status, text) = (answer.status(), answer.text().await.unwrap());
        assert_eq!(status, expected, "{} {path}: {text}", self.name);
        serde_json::from_str(&text).unwrap_or_default()
    }

    /// Ends the closure after a restore. The caller is an administrator, or the operator of a site without accounts.
    pub(crate) async fn open_site(&self) {
        self.send(Method::POST, "/api/v1/admin/opening", Value::Null, 200).await;
    }

    pub(crate) async fn json(&self, path: &str) -> Value {
        let (status, text) = self.get(path).await;
        assert_eq!(status, 200, "{} {path}: {}", self.name, String::from_utf8_lossy(&text));
        serde_json::from_slice(&text).unwrap()
    }

    /// Signs in. The answer has the session.
    pub(crate) async fn sign_in(&self, name: &'static str) -> Self {
        let body = json!({"name": name, "password": PASSWORD});
        let answer = self.request(Method::POST, "/api/v1/session").json(&body).send().await.unwrap();
        assert_eq!(answer.status(), 200, "{name}");
        self.with(name, "cookie", cookie(&answer))
    }

    /// Creates a person as this administrator, and signs the person in.
    pub(crate) async fn add_person(&self, name: &'static str, role: &str, groups: &[&str]) -> Self {
        let new = json!({"name": name, "password": PASSWORD, "role": role, "groups": groups});
        self.send(Method::POST, "/api/v1/users", new, 201).await;
        Self { header: None, ..self.clone() }.sign_in(name).await
    }

    /// Creates a collection and returns its id.
    pub(crate) async fn add_collection(&self, details: Value) -> String {
        self.send(Method::POST, "/api/v1/collections", details, 201).await["id"].as_str().unwrap().to_owned()
    }

    /// Uploads a clip and returns the video's id.
    pub(crate) async fn upload(&self, clip: &std::path::Path, visibility: &str) -> String {
        let form = Form::new().text("visibility", visibility.to_owned()).file("file", clip).await.unwrap();
        let answer = self.request(Method::POST, "/api/v1/videos").multipart(form).send().await.unwrap();
        assert_eq!(answer.status(), 202, "{}", self.name);
        let video: Value = answer.json().await.unwrap();
        video["id"].as_str().unwrap().to_owned()
    }

    /// Uploads a clip with a form that stops before its last field, the visibility, until `resume` is done.
    pub(crate) async fn upload_slowly(
        &self,
        clip: &std::path::Path,
        visibility: &'static str,
        resume: impl Future<Output = ()> + Send + 'static,
    ) -> StatusCode {
        let last = futures_util::stream::once(async move {
            resume.await;
            Ok::<_, std::io::Error>(visibility)
        });
        let last = Part::stream(reqwest::Body::wrap_stream(last));
        let form = Form::new().file("file", clip).await.unwrap().part("visibility", last);
        self.request(Method::POST, "/api/v1/videos").multipart(form).send().await.unwrap().status()
    }

    /// Sends a request without its body, and waits until the service asks for that.
    pub(crate) async fn begin(&self, request: &str, headers: &[(&str, &str)], body: Vec<u8>) -> BegunRequest {
        let host = self.origin.strip_prefix("http://").unwrap();
        let length = body.len().to_string();
        let own = self.header.iter().map(|(name, value)| (*name, value.as_str()));
        let common = [("host", host), ("expect", "100-continue"), ("content-length", &length)];
        let headers = common.into_iter().chain(own).chain(headers.iter().copied());
        let headers: Vec<String> = headers.map(|(name, value)| format!("{name}: {value}\r\n")).collect();
        let mut stream = TcpStream::connect(host).await.unwrap();
        stream.write_all(format!("{request} HTTP/1.1\r\n{}\r\n", headers.concat()).as_bytes()).await.unwrap();
        let mut answer = [0; b"HTTP/1.1 100 Continue\r\n\r\n".len()];
        stream.read_exact(&mut answer).await.unwrap();
        assert!(answer.starts_with(b"HTTP/1.1 100"), "{request}: {}", String::from_utf8_lossy(&answer));
        BegunRequest { stream, body }
    }

    /// Waits until a video is ready, and returns it.
    pub(crate) async fn ready(&self, id: &str) -> Value {
        let began = std::time::Instant::now();
        loop {
            let video = self.json(&format!("/api/v1/videos/{id}")).await;
            if video["state"] == "ready" {
                return video;
            }
            assert!(began.elapsed() < READY_DEADLINE && video["state"] != "failed", "{video}");
            tokio::time::sleep(std::time::Duration::from_millis(200)).await;
        }
    }
}

/// A request that the service has accepted, but whose body is still missing.
pub(crate) struct BegunRequest {
    stream: TcpStream,
    body: Vec<u8>,
}

impl BegunRequest {
    /// Sends the body and returns the status.
    pub(crate) async fn finish(mut self) -> u16 {
        self.stream.write_all(&self.body).await.unwrap();
        let mut answer = [0; b"HTTP/1.1 200".len()];
        self.stream.read_exact(&mut answer).await.unwrap();
        String::from_utf8_lossy(&answer[b"HTTP/1.1 ".len()..]).parse().unwrap()
    }
}

/// The cookie that an answer sets, as a browser sends it back.
pub(crate) fn cookie(answer: &reqwest::Response) -> String {
    let cookie = answer.headers()["set-cookie"].to_str().unwrap();
    assert!(cookie.contains("HttpOnly") && cookie.contains("SameSite=Lax"), "{cookie}");
    cookie.split(';').next().unwrap().to_owned()
}

/// The people of a protected installation.
pub(crate) struct People {
    pub(crate) anonymous: Caller,
    pub(crate) admin: Caller,
    pub(crate) owner: Caller,
    pub(crate) creator: Caller,
    pub(crate) viewer: Caller,
}

impl People {
    /// Protects an installation and creates one person per role, as an administrator does it. That takes seven real hashes, so
    /// only tests of passwords and of the setup use this instead of [`Self::of`].
    pub(crate) async fn set_up(web: &Site) -> Self {
        let anonymous = Caller::anonymous(&web.origin);
        let setup = json!({"name": "admin", "password": PASSWORD});
        let answer = anonymous.request(Method::POST, "/api/v1/setup").json(&setup).send().await.unwrap();
        assert_eq!(answer.status(), 201);
        let admin = anonymous.with("admin", "cookie", cookie(&answer));
        let owner = admin.add_person("owner", "creator", &[]).await;
        let creator = admin.add_person("creator", "creator", &[]).await;
        let viewer = admin.add_person("viewer", "viewer", &[]).await;
        Self { anonymous, admin, owner, creator, viewer }
    }
}
