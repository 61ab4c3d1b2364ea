//! Reading blobs.

use std::{ops::Range, sync::Arc};

use axum::{body::Body, extract::State, response::Response};
use bytes::Bytes;
use futures_util::{Stream, stream};
use http::{
    HeaderMap, HeaderValue, StatusCode, Uri,
    header::{ACCEPT_RANGES, CACHE_CONTROL, CONTENT_LENGTH, CONTENT_RANGE, CONTENT_TYPE, ETAG},
};
use triton_api::{
    BlobHash, BlobKey, ProblemType,
    range::{self, RangeRequest},
    rest::{
        schema::Binary,
        storage::{BACKGROUND_HEADER, BLOCK_SUMS_HEADER, route},
    },
};
use triton_http::ApiError;

use super::blob_headers::{self, KeyInPath, ReadRequest};
use crate::{
    blocking,
    http::blob_body::{Content, slice},
    memory_cache::{Cache, Opened, PIECE_BYTES, Piece, PieceId},
    node::Node,
    store::{OpenBlob, Store, StoreError},
};

/// Payload bytes per read. A multiple of the block size, so that no block is read twice.
const CHUNK_BYTES: u64 = 512 * 1024;

/// Read a blob, whole or in part.
///
/// Every block is verified before it is sent. A damaged copy is moved to quarantine. If a part of it has already been
/// sent, the connection is closed.
#[utoipa::path(
    get, path = route::BLOB, tag = "blobs", operation_id = "getBlob",
    params(
        ("key" = BlobKey, Path, description = "The blob's key, which may contain slashes."),
        ("range" = Option<String>, Header, description = "One range of bytes, such as `bytes=0-1023`."),
        ("if-range" = Option<String>, Header, description = "Apply the range only if the content has this entity tag."),
        ("if-none-match" = Option<String>, Header, description = "Entity tags of content that the reader already has."),
    ),
    responses(
        (status = 200, description = "The content.", body = Binary, content_type = "application/octet-stream",
         headers(("etag" = String, description = "The content's BLAKE3 hash in quotes."))),
        (status = 206, description = "The requested part.", body = Binary,
         content_type = "application/octet-stream",
         headers(("content-range" = String, description = "The range of the part and the total length."))),
        (status = 304, description = "The reader already has this content."),
        (status = 404, description = "This node has no copy.",
         headers(("triton-tombstone" = String, description = "Set if the blob was deleted. Do not ask other nodes."))),
    )
)]
pub(super) async fn get_blob(
    State(node): State<Node>,
    KeyInPath(key): KeyInPath,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let request = ReadRequest::from_headers(&headers);
    node.presence.ensure_reconciled().await?;
    // Copies between nodes are read only once and must not displace popular content from the cache.
    if !headers.contains_key(BACKGROUND_HEADER)
        && let Some(cache) = &node.cache
        && let Some(answer) = from_cache(cache, &key, &request).await?
    {
        return Ok(answer);
    }
    blocking::run(move || from_disk(&node.store, &key, &request)).await
}

/// Get a blob's hash and length.
///
/// The answer is durable, so a caller may rely on this copy.
#[utoipa::path(
    head, path = route::BLOB, tag = "blobs", operation_id = "headBlob",
    params(("key" = BlobKey, Path, description = "The blob's key, which may contain slashes.")),
    responses((status = 200, description = "This node has the blob.", headers(
        ("etag" = String, description = "The content's BLAKE3 hash in quotes."),
        ("content-length" = u64, description = "Its length in bytes."),
    )), (status = 404, description = "This node has no copy.", headers(
        ("triton-tombstone" = String, description = "Set if the blob was deleted. Do not ask other nodes."),
    )))
)]
pub(super) async fn head_blob(
    State(node): State<Node>,
    KeyInPath(key): KeyInPath,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    node.presence.ensure_reconciled().await?;
    let found = blocking::run(move || node.store.head(&key)).await?;
    let builder = ResponseBuilder::of(found.hash, found.len_bytes);
    if ReadRequest::from_headers(&headers).already_has(found.hash) {
        return Ok(builder.not_modified());
    }
    let mut response = builder.head(StatusCode::OK, Body::empty());
    response.headers_mut().insert(CONTENT_LENGTH, HeaderValue::from(found.len_bytes));
    response.headers_mut().insert(CONTENT_TYPE, OCTET_STREAM);
    Ok(response)
}

/// The fast path of [`get_blob`]: answers from memory without waiting.
pub(super) struct FastPath<'a> {
    node: &'a Node,
    cache: &'a Cache,
    id: PieceId,
    request: ReadRequest,
}

impl<'a> FastPath<'a> {
    /// `None` if the request must go through the router. This is checked before the request is authorized, so it must
    /// reveal nothing.
    pub(super) fn find(node: &'a Node, uri: &Uri, headers: &HeaderMap) -> Option<Self> {
        let cache = node.cache.as_deref()?;
        let key: BlobKey = uri.path().strip_prefix(route::BLOB_PREFIX)?.parse().ok()?;
        let request = ReadRequest::from_headers(headers);
        let id = PieceId::at(&key, request.start());
        let is_background = headers.contains_key(BACKGROUND_HEADER);
        (!is_background && cache.contains(id) && super::node_guard::refusal(node, headers).is_none()).then_some(Self {
            node,
            cache,
            id,
            request,
        })
    }

    /// The response, or `None` if it needs more than this piece or access to the disk.
    pub(super) fn answer(self) -> Option<Response> {
        self.node.presence.record_request();
        if self.node.presence.may_be_outdated() {
            return None;
        }
        let piece = self.cache.get_without_waiting(self.id)?;
        let builder = ResponseBuilder::of_piece(&piece);
        let (status, part) = builder.part(&self.request).ok()??;
        let content = bytes_in_piece(&piece, self.id, &part)?;
        if content.len() as u64 != part.end - part.start {
            return None;
        }
        self.cache.count_hit();
        self.node.store.throttle.record_request();
        Some(builder.content(status, &part, &piece.block_sums, Body::from(content)))
    }
}

/// The bytes of the part that this piece contains, if the part begins in it.
fn bytes_in_piece(piece: &Piece, id: PieceId, part: &Range<u64>) -> Option<Bytes> {
    let begins = id.start() <= part.start && part.start <= id.start() + piece.content.len() as u64;
    begins.then(|| slice(piece, id.start(), part))
}

/// A response from the cache, or `None` if it should come from the disk without being cached.
///
/// A piece is cached if it is requested as a whole, or if parts of it are requested repeatedly. Until then, only the
/// blocks of the requested part are read.
async fn from_cache(cache: &Arc<Cache>, key: &BlobKey, request: &ReadRequest) -> Result<Option<Response>, ApiError> {
    let id = PieceId::at(key, request.start());
    let opened = Opened::default();
    let piece = match cache.get(key, id).await {
        Some(piece) => piece,
        None if request.covers_piece(PIECE_BYTES) || cache.was_recently_requested(id) => {
            cache.load(key, id, &opened).await?
        }
        None => return Ok(None),
    };
    let builder = ResponseBuilder::of_piece(&piece);
    let Some((status, part)) = builder.part(request)? else { return Ok(Some(builder.not_modified())) };
    // A request for the last bytes of a blob does not state where they begin, so the piece may be another one.
    let first = bytes_in_piece(&piece, id, &part).unwrap_or_default();
    let at = part.start + first.len() as u64;
    if at == part.end {
        return Ok(Some(builder.content(status, &part, &piece.block_sums, Body::from(first))));
    }
    // Keep the file open from here on, so that a delete does not interrupt this reader.
    cache.open(key, &opened).await?;
    let rest = Content { cache: Arc::clone(cache), key: key.clone(), id, opened, end: part.end };
    Ok(Some(builder.content(status, &part, &piece.block_sums, Body::from_stream(rest.after(first, at)))))
}

/// Opens the blob, decides on the response and reads the first chunk, all in one call on a blocking thread.
fn from_disk(store: &Store, key: &BlobKey, request: &ReadRequest) -> Result<Response, ApiError> {
    let blob = store.open_blob(key)?;
    let builder = ResponseBuilder::of(blob.description().hash, blob.description().len_bytes);
    let Some((status, part)) = builder.part(request)? else { return Ok(builder.not_modified()) };
    let first = blob.read(&chunk(part.start, part.end))?;
    let block_sums = blob_headers::block_sums_value(blob.block_sums());
    let rest = part.start + first.len() as u64..part.end;
    let is_whole = rest.is_empty();
    let body = if is_whole { Body::from(first) } else { Body::from_stream(chunks(Arc::new(blob), first, rest)) };
    Ok(builder.content(status, &part, &block_sums, body))
}

/// The chunk that begins at `start` and ends at the next chunk boundary.
fn chunk(start: u64, end: u64) -> Range<u64> {
    start..end.min((start / CHUNK_BYTES + 1) * CHUNK_BYTES)
}

/// Builds the responses about a blob.
struct ResponseBuilder {
    hash: BlobHash,
    len_bytes: u64,
    etag: HeaderValue,
}

impl ResponseBuilder {
    fn of(hash: BlobHash, len_bytes: u64) -> Self {
        Self { hash, len_bytes, etag: blob_headers::etag_value(hash) }
    }

    fn of_piece(piece: &Piece) -> Self {
        Self { hash: piece.hash, len_bytes: piece.len_bytes, etag: piece.etag.clone() }
    }

    /// The status and the part to send, or `None` if the reader already has the content.
    fn part(&self, request: &ReadRequest) -> Result<Option<(StatusCode, Range<u64>)>, ApiError> {
        if request.already_has(self.hash) {
            return Ok(None);
        }
        match request.part(self.hash, self.len_bytes) {
            RangeRequest::Whole => Ok(Some((StatusCode::OK, 0..self.len_bytes))),
            RangeRequest::Part(part) => Ok(Some((StatusCode::PARTIAL_CONTENT, part))),
            RangeRequest::Unsatisfiable => Err(unsatisfiable(self.len_bytes)),
        }
    }

    fn not_modified(self) -> Response {
        self.head(StatusCode::NOT_MODIFIED, Body::empty())
    }

    /// The response with the content or a part of it. A complete response also has the sum of the block checksums.
    fn content(self, status: StatusCode, part: &Range<u64>, block_sums: &HeaderValue, body: Body) -> Response {
        let is_partial = status == StatusCode::PARTIAL_CONTENT;
        let range = is_partial.then(|| range::content_range(part, self.len_bytes));
        let mut response = self.head(status, body);
        let headers = response.headers_mut();
        headers.insert(CONTENT_LENGTH, HeaderValue::from(part.end - part.start));
        headers.insert(CONTENT_TYPE, OCTET_STREAM);
        if let Some(Ok(range)) = range.map(HeaderValue::try_from) {
            headers.insert(CONTENT_RANGE, range);
        }
        if !is_partial {
            headers.insert(BLOCK_SUMS_HEADER, block_sums.clone());
        }
        response
    }

    /// A response with the common headers. It can be cached forever, because the content of a key never changes.
    fn head(self, status: StatusCode, body: Body) -> Response {
        let mut response = Response::new(body);
        *response.status_mut() = status;
        let headers = response.headers_mut();
        headers.insert(ETAG, self.etag);
        headers.insert(CACHE_CONTROL, CACHE_FOREVER);
        headers.insert(ACCEPT_RANGES, HeaderValue::from_static("bytes"));
        response
    }
}

/// The first chunk and the remaining ones. The next chunk is read while one is sent, so at most two are in memory.
fn chunks(blob: Arc<OpenBlob>, first: Bytes, rest: Range<u64>) -> impl Stream<Item = Result<Bytes, StoreError>> {
    let read = move |start: u64| {
        let (blob, part) = (Arc::clone(&blob), chunk(start, rest.end));
        (!part.is_empty()).then(|| (part.end, blocking::start(move || blob.read(&part))))
    };
    let ahead = read(rest.start);
    stream::unfold((Some(Ok(first)), ahead), move |(ready, ahead)| {
        let read = read.clone();
        async move {
            if let Some(ready) = ready {
                return Some((ready, (None, ahead)));
            }
            let (end, reading) = ahead?;
            let chunk = blocking::finish(reading).await;
            if let Err(error) = &chunk {
                tracing::error!(%error, "cannot read the rest of a blob: the response was cut off");
                return Some((chunk, (None, None)));
            }
            Some((chunk, (None, read(end))))
        }
    })
}

const OCTET_STREAM: HeaderValue = HeaderValue::from_static("application/octet-stream");

const CACHE_FOREVER: HeaderValue = HeaderValue::from_static("private, max-age=31536000, immutable");

fn unsatisfiable(len_bytes: u64) -> ApiError {
    let error = ApiError::new(ProblemType::RangeNotSatisfiable, format!("The blob has {len_bytes} bytes."));
    match HeaderValue::try_from(format!("bytes */{len_bytes}")) {
        Ok(value) => error.with_header(CONTENT_RANGE, value),
        Err(_) => error,
    }
}
