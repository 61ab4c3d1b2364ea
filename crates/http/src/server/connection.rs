//! Serves one connection: plain or with TLS, in HTTP/1 or HTTP/2.

use std::{
    convert::Infallible,
    error::Error,
    net::SocketAddr,
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use axum::{
    Router,
    body::Body,
    extract::ConnectInfo,
    response::{IntoResponse as _, Response},
};
use futures_util::TryFutureExt as _;
use http::{HeaderValue, Request, StatusCode, Uri, header};
use http_body::Body as _;
use http_body_util::BodyExt as _;
use hyper::{
    body::Incoming,
    server::conn::{http1, http2},
    service::service_fn,
};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::TcpStream,
    sync::OnceCell,
    time,
};
use tower::ServiceExt as _;
use triton_api::ProblemType;

use super::{
    health_routes::is_for_monitoring,
    open_connections::{Admitted, FewConnectionsLeft, Usage},
    service::Service,
    tls::{Encrypted, TlsStream},
};
use crate::{ApiError, server::service::Wait};

/// The maximum time between connecting and the complete head of the first request, including a handshake.
///
/// A pool keeps a connection that it has opened and then not needed, so a request can meet this limit. Our clients repeat it
/// if that is harmless.
const FIRST_HEAD_TIMEOUT: Duration = Duration::from_secs(10);

/// The maximum time between the end of a response and the complete head of the next request.
///
/// Proxies and our own clients close idle connections sooner. So they never send a request into a connection that is
/// being closed.
const HEAD_TIMEOUT: Duration = Duration::from_secs(75);

/// An HTTP/2 connection beyond the limits ends before its client asks again.
const SURPLUS_HTTP2_TIME: Duration = Duration::from_secs(1);

/// The first byte of a TLS handshake. No HTTP request begins with it.
const HANDSHAKE_RECORD: u8 = 0x16;

/// The maximum number of requests at a time on one HTTP/2 connection.
const STREAMS_MAX: u32 = 100;
/// The unread bytes of one request. This allows 80 Mb/s at a round trip of 50 ms.
const STREAM_WINDOW_BYTES: u32 = 512 * 1024;
/// Uploads that wait for memory fill their windows, and must not block the other requests of their connection.
const CONNECTION_WINDOW_BYTES: u32 = 8 * STREAM_WINDOW_BYTES;
/// The description of a resumable upload is in a header of up to 64 KiB.
const HEADERS_BYTES_MAX: u32 = 128 * 1024;

type Broken = Box<dyn Error + Send + Sync>;

/// An extension that all requests of a connection share. It remembers if the peer runs the service, because asking the
/// kernel is slow.
#[derive(Debug, Clone, Default)]
pub struct PeerIsOperator(pub Arc<OnceCell<bool>>);

pub(super) struct Connection {
    pub(super) service: Arc<Service>,
    pub(super) peer: SocketAddr,
    pub(super) is_operator: PeerIsOperator,
    pub(super) usage: Arc<Usage>,
    /// `None` beyond the limits. Such a connection gets only refusals and health checks, and then closes.
    pub(super) admitted: Option<Admitted>,
}

/// The source of the router for a request.
enum Routes {
    Known(Router),
    AfterStart(Arc<Service>),
    AfterWait(Arc<Service>, Wait),
}

impl Connection {
    pub(super) async fn serve(mut self, stream: TcpStream, may_wait: bool) {
        let peer = self.peer;
        if may_wait {
            let admitted = self.usage.close.run_until_cancelled(self.service.connections.admit(&self.usage)).await;
            self.admitted = admitted.flatten();
        }
        if let Err(error) = stream.set_nodelay(true) {
            tracing::debug!(%error, %peer, "no TCP_NODELAY");
        }
        // Cancel safe: the connection is abandoned.
        let ended = tokio::select! {
            biased;
            ended = self.choose_protocol(stream) => ended,
            () = self.overstay() => Err("it was unused or beyond the limits for too long".into()),
        };
        if let Err(error) = ended {
            // Clients disconnect all the time, so this is not an error of the service.
            tracing::debug!(%error, %peer, "connection broke");
        }
    }

    /// Completes if the connection is unused or beyond the limits when its time is over, or when it is asked to close.
    async fn overstay(&self) {
        self.usage.close.run_until_cancelled(time::sleep(FIRST_HEAD_TIMEOUT)).await;
        if self.admitted.is_some() && self.usage.has_had_request() {
            std::future::pending::<()>().await;
        }
    }

    async fn choose_protocol(&self, stream: TcpStream) -> Result<(), Broken> {
        let Some(tls) = &self.service.tls else { return self.http1(stream, None).await };
        let mut first = [0];
        let Some(peeked) = self.usage.close.run_until_cancelled(stream.peek(&mut first)).await else { return Ok(()) };
        if peeked? == 0 || first != [HANDSHAKE_RECORD] {
            return self.http1(stream, None).await;
        }
        let Some(stream) = self.usage.close.run_until_cancelled(tls.accept(stream)).await.transpose()? else {
            return Ok(());
        };
        match stream.ssl().selected_alpn_protocol() {
            Some(b"h2") => Box::pin(self.http2(stream)).await,
            _ => self.http1(stream, Some(Encrypted)).await,
        }
    }

    async fn http1(
        &self,
        stream: impl AsyncRead + AsyncWrite + Unpin,
        encrypted: Option<Encrypted>,
    ) -> Result<(), Broken> {
        let service = service_fn(|request| {
            self.answer(request, encrypted).map_ok(|mut response| {
                // The client reconnects through the load balancer. Closing without notice could break its next request.
                if self.service.stop_state.has_begun() {
                    response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
                }
                response
            })
        });
        let connection = http1::Builder::new()
            .timer(TokioTimer::new())
            .keep_alive(self.admitted.is_some())
            .header_read_timeout(HEAD_TIMEOUT)
            // Otherwise hyper copies each body for a stream without vectored writes.
            .writev(true)
            .serve_connection(TokioIo::new(stream), service);
        let mut connection = pin!(connection);
        // Cancel safe: the token is, and the connection is polled further.
        tokio::select! {
            ended = connection.as_mut() => return Ok(ended?),
            () = self.usage.close.cancelled() => connection.as_mut().graceful_shutdown(),
        }
        Ok(connection.await?)
    }

    async fn http2(&self, stream: TlsStream) -> Result<(), Broken> {
        let is_active = AtomicBool::new(false);
        let service = service_fn(|request| {
            is_active.store(true, Ordering::Relaxed);
            if self.service.stop_state.has_begun() {
                self.usage.close.cancel();
            }
            let connections = &self.service.connections;
            let is_limited = self.admitted.is_some() && !is_for_monitoring(request.uri().path());
            let permit = connections.count_for(self.usage.client.filter(|_| is_limited));
            if permit.is_none() {
                connections.record_refusal();
            }
            let admitted = permit.map(|permit| (permit, self.answer(in_form_of_http1(request), Some(Encrypted))));
            async {
                let Some((permit, answer)) = admitted else { return Ok(too_many_requests()) };
                answer.await.map(|response| response.map(|body| holding(permit, body)))
            }
        });
        // Each request gets a task, which ends with its connection.
        let connection = http2::Builder::new(TokioExecutor::new())
            .timer(TokioTimer::new())
            // A client that stops within a head cannot answer a ping.
            .keep_alive_interval(HEAD_TIMEOUT / 3)
            .keep_alive_timeout(HEAD_TIMEOUT / 3 * 2)
            .max_concurrent_streams(STREAMS_MAX)
            .max_header_list_size(HEADERS_BYTES_MAX)
            .initial_stream_window_size(STREAM_WINDOW_BYTES)
            .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
            .serve_connection(TokioIo::new(stream), service);
        let mut connection = pin!(connection);
        // Cancel safe: tokens and timers are, and the connection is polled further.
        tokio::select! {
            ended = connection.as_mut() => return Ok(ended?),
            () = self.usage.close.cancelled() => {}
            () = inactivity(&is_active) => {}
            () = time::sleep(SURPLUS_HTTP2_TIME), if self.admitted.is_none() => {}
        }
        // Running requests continue.
        connection.as_mut().graceful_shutdown();
        Ok(connection.await?)
    }

    fn answer(
        &self,
        request: Request<Incoming>,
        encrypted: Option<Encrypted>,
    ) -> impl Future<Output = Result<Response, Infallible>> + Send + use<> {
        let Self { service, peer, is_operator, usage, admitted } = self;
        let mut running = usage.begin_request();
        let answer = match service.answering(request.uri().path()) {
            _ if admitted.is_none() && !is_for_monitoring(request.uri().path()) => Ok(self.refuse(&request)),
            // Clone a router only if necessary, because all threads share its reference count.
            Some(routes) => {
                if let Some(router) = routes.diversion(*peer, request.uri().path()).filter(|_| encrypted.is_none()) {
                    Err(Routes::Known(router.clone()))
                } else if let Some(wait) = routes.wait_of(&request) {
                    Err(Routes::AfterWait(Arc::clone(service), wait))
                } else {
                    routes.answer_from_memory(&request).ok_or_else(|| Routes::Known(routes.router.clone()))
                }
            }
            None => Err(Routes::AfterStart(Arc::clone(service))),
        };
        let has_few_left = answer.is_err() && service.connections.has_few_left(usage.client);
        let is_operator = is_operator.clone();
        let (answer, peer) = (answer.map_err(|routes| (routes, service.client(*peer, request.headers()))), *peer);
        async move {
            let (router, client) = match answer {
                Ok(response) => return Ok(response),
                Err((Routes::Known(router), client)) => (router, client),
                Err((Routes::AfterWait(service, wait), client)) => {
                    running.while_waiting(wait).await;
                    let service = service.started().await;
                    if let Some(response) = service.answer_from_memory(&request) {
                        return Ok(response);
                    }
                    (service.router.clone(), client)
                }
                Err((Routes::AfterStart(service), client)) => {
                    let service = service.started().await;
                    let diversion = service.diversion(peer, request.uri().path()).filter(|_| encrypted.is_none());
                    (diversion.unwrap_or(&service.router).clone(), client)
                }
            };
            let mut request = request.map(Body::new);
            request.extensions_mut().insert(ConnectInfo(peer));
            request.extensions_mut().insert(is_operator);
            request.extensions_mut().insert(client);
            if let Some(encrypted) = encrypted {
                request.extensions_mut().insert(encrypted);
            }
            if has_few_left {
                request.extensions_mut().insert(FewConnectionsLeft);
            }
            router.oneshot(request).await.map(|response| response.map(|body| holding(running, body)))
        }
    }

    fn refuse(&self, request: &Request<Incoming>) -> Response {
        self.service.connections.record_refusal();
        if request.headers().get(header::ACCEPT).is_some_and(|types| types.as_bytes().starts_with(b"text/html")) {
            let headers = [(header::RETRY_AFTER, "5"), (header::REFRESH, "5")];
            let text = "Many people are here right now. This page loads by itself in a moment.";
            return (StatusCode::SERVICE_UNAVAILABLE, headers, text).into_response();
        }
        ApiError::busy("The server has too many connections. Try again in a moment.").into_response()
    }
}

fn too_many_requests() -> Response {
    let detail = "Too many requests are open from your address. Try again in a moment.";
    ApiError::new(ProblemType::TooManyRequests, detail).marked_busy().with_retry_after_seconds(1).into_response()
}

/// Keeps the permit until the body is sent. Unlike the other adapters, `map_err` passes on the length.
fn holding(permit: impl Send + 'static, body: Body) -> Body {
    Body::new(body.map_err(move |error| {
        let _held = &permit;
        error
    }))
}

/// Gives an HTTP/2 request the target and the headers of HTTP/1.1, on which guards and signatures rely.
fn in_form_of_http1(request: Request<Incoming>) -> Request<Incoming> {
    let (mut parts, body) = request.into_parts();
    if let Some(host) = parts.uri.authority().and_then(|host| HeaderValue::from_str(host.as_str()).ok()) {
        parts.headers.insert(header::HOST, host);
    }
    if let Some(target) = parts.uri.path_and_query() {
        parts.uri = Uri::from(target.clone());
    }
    if !body.is_end_stream() && !parts.headers.contains_key(header::CONTENT_LENGTH) {
        parts.headers.insert(header::TRANSFER_ENCODING, HeaderValue::from_static("chunked"));
    }
    Request::from_parts(parts, body)
}

/// Completes after a whole [`HEAD_TIMEOUT`] without a new request.
async fn inactivity(is_active: &AtomicBool) {
    loop {
        time::sleep(HEAD_TIMEOUT).await;
        if !is_active.swap(false, Ordering::Relaxed) {
            return;
        }
    }
}
