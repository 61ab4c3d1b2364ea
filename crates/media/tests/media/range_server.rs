//! A file server with byte ranges. It records the requested paths.

use std::io;
use std::net::SocketAddr;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{Path, RawQuery, State};
use axum::http::{HeaderMap, Response, StatusCode, header};
use axum::routing::get;
use futures_util::{Stream, StreamExt, TryStreamExt, stream};
use tokio::io::{AsyncReadExt, AsyncSeekExt};
use tokio::task::JoinHandle;
use tokio_util::io::ReaderStream;
use triton_media::{Break, Source};

pub(crate) struct FileServer {
    address: SocketAddr,
    breaks_at: Arc<AtomicU64>,
    bytes_per_second: Arc<AtomicU64>,
    sources: Arc<Mutex<Vec<Source>>>,
    watched_sources: Arc<Mutex<Vec<Source>>>,
    requested_paths: Arc<Mutex<Vec<String>>>,
    task: JoinHandle<()>,
}

#[derive(Clone)]
struct Files {
    root: PathBuf,
    breaks_at: Arc<AtomicU64>,
    bytes_per_second: Arc<AtomicU64>,
    sources: Arc<Mutex<Vec<Source>>>,
    watched_sources: Arc<Mutex<Vec<Source>>>,
    requested_paths: Arc<Mutex<Vec<String>>>,
}

impl FileServer {
    pub(crate) async fn start(root: impl Into<PathBuf>) -> Self {
        let requested_paths = Arc::new(Mutex::new(Vec::new()));
        let (breaks_at, bytes_per_second) = (Arc::new(AtomicU64::new(u64::MAX)), Arc::new(AtomicU64::new(u64::MAX)));
        let (sources, watched_sources) = (Arc::default(), Arc::default());
        let files = Files {
            root: root.into(),
            breaks_at: Arc::clone(&breaks_at),
            bytes_per_second: Arc::clone(&bytes_per_second),
            sources: Arc::clone(&sources),
            watched_sources: Arc::clone(&watched_sources),
            requested_paths: Arc::clone(&requested_paths),
        };
        let app = Router::new().route("/{*path}", get(serve)).with_state(files);
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let task = tokio::spawn(async move { axum::serve(listener, app).await.unwrap() });
        Self { address, breaks_at, bytes_per_second, sources, watched_sources, requested_paths, task }
    }

    pub(crate) fn url(&self, path: &str) -> String {
        format!("http://{}/{path}", self.address)
    }

    /// A source with its own address, because the answers to its requests depend on its clock.
    pub(crate) fn source(&self, path: &str) -> Source {
        let mut sources = self.sources.lock().unwrap();
        let source = Source::new(format!("{}?{}", self.url(path), sources.len()).parse().unwrap()).unwrap();
        sources.push(source.clone());
        source
    }

    /// From now on, connections break before this byte of any file. `None` repairs them.
    pub(crate) fn break_at(&self, byte: Option<u64>) {
        self.breaks_at.store(byte.unwrap_or(u64::MAX), Ordering::Relaxed);
    }

    /// Limits the speed of each connection from now on.
    pub(crate) fn limit_speed(&self, bytes_per_second: u64) {
        self.bytes_per_second.store(bytes_per_second, Ordering::Relaxed);
    }

    /// A source that is marked as broken when a connection breaks, as in the service. Other sources are not marked.
    pub(crate) fn watched_source(&self, path: &str) -> Source {
        let source = self.source(path);
        self.watched_sources.lock().unwrap().push(source.clone());
        source
    }

    /// The paths requested so far.
    pub(crate) fn requested_paths(&self) -> Vec<String> {
        self.requested_paths.lock().unwrap().clone()
    }
}

impl Drop for FileServer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn serve(
    State(files): State<Files>,
    Path(path): Path<String>,
    RawQuery(number): RawQuery,
    headers: HeaderMap,
) -> Response<Body> {
    files.requested_paths.lock().unwrap().push(path.clone());
    let source = number.and_then(|number| files.sources.lock().unwrap().get(number.parse::<usize>().ok()?).cloned());
    let Ok(file) = tokio::fs::File::open(files.root.join(&path)).await else {
        return Response::builder().status(StatusCode::NOT_FOUND).body(Body::empty()).unwrap();
    };
    let length = file.metadata().await.unwrap().len();
    let range =
        headers.get(header::RANGE).and_then(|value| value.to_str().ok()).and_then(|value| value.strip_prefix("bytes="));
    let Some((start, end)) = range.and_then(|range| range.split_once('-')) else {
        return respond(StatusCode::OK, length).body(files.body(file, source, 0..length, length)).unwrap();
    };
    let start: u64 = start.parse().unwrap();
    let end = end.parse().map_or(length, |end: u64| length.min(end + 1));
    if start >= length {
        return respond(StatusCode::RANGE_NOT_SATISFIABLE, 0)
            .header(header::CONTENT_RANGE, format!("bytes */{length}"))
            .body(Body::empty())
            .unwrap();
    }
    respond(StatusCode::PARTIAL_CONTENT, end - start)
        .header(header::CONTENT_RANGE, format!("bytes {start}-{}/{length}", end - 1))
        .body(files.body(file, source, start..end, length))
        .unwrap()
}

impl Files {
    /// The bytes `part` of a file with `length` bytes, in the form that `source` needs.
    fn body(&self, file: tokio::fs::File, source: Option<Source>, part: Range<u64>, length: u64) -> Body {
        match source {
            Some(source) => Body::from_stream(source.with_one_clock(part, length, |range| self.read(file, range))),
            None => Body::from_stream(self.read(file, part)),
        }
    }

    /// The stored bytes. They end early with an error if connections break within the range.
    fn read(
        &self,
        mut file: tokio::fs::File,
        range: Range<u64>,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + use<> {
        let breaks_at = self.breaks_at.load(Ordering::Relaxed).clamp(range.start, range.end);
        let watched_sources = Arc::clone(&self.watched_sources);
        let broken = (breaks_at < range.end).then_some(async move {
            // After an error, hyper drops the pieces that it has queued. It sends them while the body waits.
            if breaks_at > range.start {
                tokio::task::yield_now().await;
            }
            watched_sources.lock().unwrap().iter().for_each(|source| source.set_broken(Break::Other));
            Err(io::ErrorKind::ConnectionReset.into())
        });
        let bytes = async move {
            // ffmpeg first looks at the end of a source. It continues without that only if the connection breaks before
            // an answer.
            if breaks_at > range.start {
                file.seek(io::SeekFrom::Start(range.start)).await?;
            }
            Ok::<_, io::Error>(ReaderStream::new(file.take(breaks_at - range.start)))
        };
        let bytes_per_second = self.bytes_per_second.load(Ordering::Relaxed);
        let pieces = stream::once(bytes).try_flatten().then(move |piece: io::Result<Bytes>| async move {
            if bytes_per_second < u64::MAX {
                let seconds = piece.as_ref().map_or(0, Bytes::len) as f64 / bytes_per_second as f64;
                tokio::time::sleep(Duration::from_secs_f64(seconds)).await;
            }
            piece
        });
        pieces.chain(stream::iter(broken).then(|broken| broken))
    }
}

fn respond(status: StatusCode, length: u64) -> axum::http::response::Builder {
    Response::builder().status(status).header(header::ACCEPT_RANGES, "bytes").header(header::CONTENT_LENGTH, length)
}
