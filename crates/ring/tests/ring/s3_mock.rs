//! A small S3 server in memory, with the faults that `SeaweedFS` does not have. It checks no signatures.

use std::{
    collections::{BTreeMap, HashMap},
    fmt::Write as _,
    sync::{Arc, Mutex, MutexGuard},
};

use axum::{
    Router,
    extract::{DefaultBodyLimit, Query},
    response::{IntoResponse as _, Response},
};
use bytes::Bytes;
use http::{HeaderMap, Method, StatusCode, Uri};
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;
use triton_s3::S3Settings;

pub const ACCESS_KEY: &str = "KEY-OF-THE-MOCK";
pub const CLASS_HEADER: &str = "x-amz-storage-class";

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Quirk {
    None,
    IgnoresConditions,
    RefusesConditions,
    DropsMetadata,
    IgnoresRanges,
    IsPublic,
    /// Answers requests without keys with a page and 200.
    GreetsStrangers,
    /// Refuses this method with 403. `GET` stands for listings.
    Denies(Method),
    /// Stores the next object, and answers 500.
    LosesOneAnswer,
    /// Answers 503 to this many writes.
    IsBusy(u32),
    RepeatsPages,
    /// Answers 404 to everything, like a proxy without a server behind it.
    KnowsNothing,
    /// Refuses writes until an object is deleted.
    IsFull,
    /// Refuses writes that name a storage class.
    RefusesClasses,
    /// Refuses reads of objects that have a storage class.
    ArchivesClasses,
    /// Refuses all objects outside of `p/`.
    AllowsOnlyPrefix,
}

pub struct State {
    pub quirk: Quirk,
    pub objects: BTreeMap<String, (HeaderMap, Bytes)>,
}

pub struct S3Mock {
    state: Arc<Mutex<State>>,
    endpoint: String,
    _serving: AbortOnDropHandle<std::io::Result<()>>,
}

impl S3Mock {
    pub async fn start(quirk: Quirk) -> Self {
        let state = Arc::new(Mutex::new(State { quirk, objects: BTreeMap::new() }));
        let shared = Arc::clone(&state);
        let handler = async move |method: Method, uri: Uri, Query(query), headers: HeaderMap, body: Bytes| {
            shared.lock().unwrap().answer(&method, &uri, &query, headers, body)
        };
        let router = Router::new().fallback(handler).layer(DefaultBodyLimit::disable());
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        Self {
            state,
            endpoint,
            _serving: AbortOnDropHandle::new(tokio::spawn(axum::serve(listener, router).into_future())),
        }
    }

    pub fn settings(&self) -> S3Settings {
        let variables = [
            ("AWS_ACCESS_KEY_ID", ACCESS_KEY),
            ("AWS_SECRET_ACCESS_KEY", "secret"),
            ("AWS_ENDPOINT_URL", &self.endpoint),
        ];
        S3Settings::from_variables(variables.map(|(name, value)| (name, value.to_owned())))
    }

    /// Settings for virtual-hosted requests. The mock is also the proxy, so no name is resolved.
    pub fn virtual_hosted_settings(&self, endpoint: &str) -> S3Settings {
        let variables = [
            ("AWS_ACCESS_KEY_ID", ACCESS_KEY),
            ("AWS_SECRET_ACCESS_KEY", "secret"),
            ("AWS_ENDPOINT_URL", endpoint),
            ("AWS_VIRTUAL_HOSTED_STYLE_REQUEST", "True"),
            ("AWS_PROXY_URL", &self.endpoint),
        ];
        S3Settings::from_variables(variables.map(|(name, value)| (name, value.to_owned())))
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }
}

impl State {
    fn answer(
        &mut self,
        method: &Method,
        uri: &Uri,
        query: &HashMap<String, String>,
        headers: HeaderMap,
        body: Bytes,
    ) -> Response {
        let path = match (uri.host(), uri.path()) {
            (Some("bucket.s3.localhost" | "own-domain.localhost"), path) => Some(path),
            (Some("s3.localhost"), "/") => return "<ListAllMyBucketsResult></ListAllMyBucketsResult>".into_response(),
            (_, path) => path.strip_prefix("/bucket"),
        };
        let Some(path) = path.map(|path| path.trim_start_matches('/')) else {
            return (StatusCode::NOT_FOUND, "<Code>NoSuchBucket</Code>").into_response();
        };
        if self.quirk == Quirk::AllowsOnlyPrefix && !path.is_empty() && !path.starts_with("p/") {
            return StatusCode::FORBIDDEN.into_response();
        }
        let is_denied = self.quirk == Quirk::Denies(method.clone()) && (method != Method::GET || path.is_empty());
        if !headers.contains_key("authorization") && self.quirk == Quirk::GreetsStrangers {
            return "Please sign in".into_response();
        }
        if is_denied || !headers.contains_key("authorization") && self.quirk != Quirk::IsPublic {
            let message = format!("<Error><Code>AccessDenied</Code><Message>Not for {ACCESS_KEY}</Message></Error>");
            return (StatusCode::FORBIDDEN, message).into_response();
        }
        match *method {
            _ if self.quirk == Quirk::KnowsNothing => StatusCode::NOT_FOUND.into_response(),
            Method::PUT => (self.put(path, headers, body), [("etag", "\"1\"")]).into_response(),
            Method::DELETE => {
                if self.objects.remove(path).is_some() && self.quirk == Quirk::IsFull {
                    self.quirk = Quirk::None;
                }
                StatusCode::NO_CONTENT.into_response()
            }
            _ if path.is_empty() => self.list(query.get("prefix").map_or("", String::as_str)).into_response(),
            _ => self.get(path, &headers),
        }
    }

    fn put(&mut self, path: &str, headers: HeaderMap, body: Bytes) -> StatusCode {
        let is_conditional = headers.contains_key("if-none-match") && self.quirk != Quirk::IgnoresConditions;
        match self.quirk {
            Quirk::IsBusy(writes @ 1..) => {
                self.quirk = Quirk::IsBusy(writes - 1);
                return StatusCode::SERVICE_UNAVAILABLE;
            }
            Quirk::RefusesClasses if headers.contains_key(CLASS_HEADER) => return StatusCode::BAD_REQUEST,
            Quirk::IsFull => return StatusCode::INSUFFICIENT_STORAGE,
            Quirk::RefusesConditions if is_conditional => return StatusCode::NOT_IMPLEMENTED,
            _ if is_conditional && self.objects.contains_key(path) => return StatusCode::PRECONDITION_FAILED,
            _ => {}
        }
        let fields = headers.into_iter().filter_map(|(name, value)| Some((name?, value)));
        let keeps_metadata = self.quirk != Quirk::DropsMetadata;
        let is_kept = |name: &str| name == CLASS_HEADER || keeps_metadata && name.starts_with("x-amz-meta-");
        let metadata = fields.filter(|(name, _)| is_kept(name.as_str())).collect();
        self.objects.insert(path.to_owned(), (metadata, body));
        if self.quirk == Quirk::LosesOneAnswer {
            self.quirk = Quirk::None;
            return StatusCode::INTERNAL_SERVER_ERROR;
        }
        StatusCode::OK
    }

    fn get(&self, path: &str, headers: &HeaderMap) -> Response {
        let Some((metadata, body)) = self.objects.get(path).cloned() else {
            return (StatusCode::NOT_FOUND, "<Code>NoSuchKey</Code>").into_response();
        };
        if self.quirk == Quirk::ArchivesClasses && metadata.contains_key(CLASS_HEADER) {
            return (StatusCode::FORBIDDEN, "<Code>InvalidObjectState</Code>").into_response();
        }
        let range = headers.get("range").filter(|_| self.quirk != Quirk::IgnoresRanges);
        let Some((first, last)) = range.and_then(|range| range.to_str().ok()?.strip_prefix("bytes=")?.split_once('-'))
        else {
            return (metadata, body).into_response();
        };
        let (start, end) = (first.parse::<usize>().unwrap(), body.len().min(last.parse::<usize>().unwrap() + 1));
        if start >= end {
            return StatusCode::RANGE_NOT_SATISFIABLE.into_response();
        }
        let range = [("content-range", format!("bytes {start}-{}/{}", end - 1, body.len()))];
        (StatusCode::PARTIAL_CONTENT, metadata, range, body.slice(start..end)).into_response()
    }

    fn list(&self, prefix: &str) -> String {
        let mut document = "<ListBucketResult>".to_owned();
        for (key, (_, body)) in self.objects.iter().filter(|(key, _)| key.starts_with(prefix)) {
            let fields = format!("<Size>{}</Size><LastModified>2026-01-01T00:00:00Z</LastModified>", body.len());
            write!(document, "<Contents><Key>{key}</Key>{fields}</Contents>").unwrap();
        }
        if self.quirk == Quirk::RepeatsPages {
            write!(document, "<NextContinuationToken>{}</NextContinuationToken>", uuid::Uuid::new_v4()).unwrap();
        }
        document + "</ListBucketResult>"
    }
}
