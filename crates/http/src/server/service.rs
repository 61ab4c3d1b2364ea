//! A service as it is served: its router, and a fast path for content in memory.
//!
//! There is no `sendfile`, because it may send bytes from the disk that nobody has verified. From a memfd it is slower
//! than copying. Pipes for `splice` may hold only 64 MiB per user, including those of ffmpeg.

use std::{
    fmt,
    net::SocketAddr,
    panic::{AssertUnwindSafe, catch_unwind},
    pin::Pin,
    sync::Arc,
    time::Instant,
};

use axum::{Router, body::HttpBody, response::Response};
use http::{HeaderMap, Method, Request, Uri};
use tokio::sync::SetOnce;

use crate::{
    monitoring::{loggable_path::loggable_path, metrics::Meters},
    request::{
        client_address::{ClientAddress, TrustedProxies},
        request_id::RequestId,
    },
    server::{
        health_routes, layers,
        open_connections::{ConnectionLimits, OpenConnections},
        shutdown::StopState,
        tls::Tls,
    },
    site::SiteGuard,
};

/// The limit of a service that only the cluster calls.
const CONNECTIONS_MAX: usize = 8192;

/// Answers a request from memory and names its route, or returns `None` to leave it to the router.
type FastAnswer = dyn Fn(&Uri, &HeaderMap) -> Option<(&'static str, Response)> + Send + Sync;

/// The wait of a request for content that is about to exist.
pub type Wait = Pin<Box<dyn Future<Output = ()> + Send>>;
type WaitOf = dyn Fn(&Uri) -> Option<Wait> + Send + Sync;

/// Decides by the peer and the path.
type IsDiverted = dyn Fn(SocketAddr, &str) -> bool + Send + Sync;

/// A router with all its layers, and a fast path that bypasses it.
#[derive(Clone)]
pub struct Service {
    pub(crate) router: Router,
    fast: Option<Arc<FastPath>>,
    wait_of: Option<Arc<WaitOf>>,
    /// The proxies that may report a client's address. With `Some`, the connections of each client are limited. `None`
    /// is for services that only the cluster calls.
    pub(crate) proxies: Option<TrustedProxies>,
    pub(crate) connections: OpenConnections,
    pub(crate) tls: Option<Tls>,
    diverted: Option<(Router, Arc<IsDiverted>)>,
    /// Receives the routes of a service that listens during its start.
    started: Option<Arc<SetOnce<Self>>>,
    pub(crate) stop_state: StopState,
}

struct FastPath {
    guard: SiteGuard,
    name: &'static str,
    meters: Meters,
    answer: Box<FastAnswer>,
}

impl From<Router> for Service {
    fn from(router: Router) -> Self {
        let connections =
            OpenConnections::new(ConnectionLimits { total: CONNECTIONS_MAX, per_client: CONNECTIONS_MAX });
        Self {
            router,
            fast: None,
            wait_of: None,
            proxies: None,
            connections,
            tls: None,
            diverted: None,
            started: None,
            stop_state: StopState::default(),
        }
    }
}

impl fmt::Debug for Service {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Service").field("fast", &self.fast.as_ref().map(|fast| fast.name)).finish_non_exhaustive()
    }
}

impl Service {
    /// A service that can listen before it has its routes. It answers the probes of orchestrators. All other requests wait
    /// for [`Self::finish_start`].
    pub fn starting() -> Self {
        Self { started: Some(Arc::default()), ..health_routes::out_of_service().into() }
    }

    /// Lets `routes` answer the requests of a starting service and its clones. They keep their own TLS and limits.
    pub fn finish_start(self, routes: Self) -> StopState {
        if let Some(started) = self.started {
            started.set(routes).ok();
        }
        self.stop_state
    }

    /// Waits for the service that has the routes.
    pub async fn started(&self) -> &Self {
        match &self.started {
            Some(started) => started.wait().await,
            None => self,
        }
    }

    /// The service that answers this path now, or `None` if the request has to wait for the start.
    pub(crate) fn answering(&self, path: &str) -> Option<&Self> {
        let Some(started) = &self.started else { return Some(self) };
        if self.stop_state.has_begun() && health_routes::is_health_check(path) {
            return Some(self);
        }
        started.get().or_else(|| health_routes::answers_during_start(path).then_some(self))
    }

    /// Declares that people use the service, some of them behind these proxies. This limits the connections of each
    /// client. By default, all clients are assumed to be services of the cluster, which keep many connections.
    #[must_use]
    pub fn with_client_limits(self, proxies: TrustedProxies, connections: OpenConnections) -> Self {
        Self { proxies: Some(proxies), connections, ..self }
    }

    /// Also accepts TLS. The first byte of a connection tells if its client uses it.
    #[must_use]
    pub fn with_tls(self, tls: Tls) -> Self {
        Self { tls: Some(tls), ..self }
    }

    /// Gives requests without TLS to another router if `is_diverted` returns true for their peer and path. They reach
    /// neither the fast path nor the layers of this service.
    #[must_use]
    pub fn with_plain_requests_diverted(
        self,
        router: Router,
        is_diverted: impl Fn(SocketAddr, &str) -> bool + Send + Sync + 'static,
    ) -> Self {
        Self { diverted: Some((router, Arc::new(is_diverted))), ..self }
    }

    /// The router for a request without TLS, unless it is the usual one.
    pub(crate) fn diversion(&self, peer: SocketAddr, path: &str) -> Option<&Router> {
        self.diverted.as_ref().filter(|(_, is_diverted)| is_diverted(peer, path)).map(|(router, _)| router)
    }

    /// The client behind a request on a connection of `peer`.
    pub(crate) fn client(&self, peer: SocketAddr, headers: &HeaderMap) -> ClientAddress {
        self.proxies.as_ref().map_or_else(|| ClientAddress::new(peer.ip()), |proxies| proxies.client(peer, headers))
    }

    /// Adds a fast path: `answer` is called for each GET request without a body, before the router. Routing, a span and
    /// all the layers take longer than sending 200 KiB from memory.
    ///
    /// The response must be a 200, 206 or 304, be entirely in memory, and equal that of its route in the service called
    /// `name`. `answer` has to perform the checks of the route's layers itself. The response gets a request id and is
    /// counted as usual. It has no span, because no other service is involved. The router takes over if `answer`
    /// panics, or if `guard` refuses the host.
    #[must_use]
    pub fn with_fast_path(
        self,
        guard: SiteGuard,
        name: &'static str,
        answer: impl Fn(&Uri, &HeaderMap) -> Option<(&'static str, Response)> + Send + Sync + 'static,
    ) -> Self {
        let fast = FastPath { guard, name, meters: Meters::new(name), answer: Box::new(answer) };
        Self { fast: Some(Arc::new(fast)), ..self }
    }

    /// Lets GET requests wait before they are answered, if `wait_of` returns a wait for their target. It must end soon.
    ///
    /// The fast path and the router see the request only afterwards. So their checks are up to date, and their metrics
    /// leave the wait out.
    #[must_use]
    pub fn with_waits(self, wait_of: impl Fn(&Uri) -> Option<Wait> + Send + Sync + 'static) -> Self {
        Self { wait_of: Some(Arc::new(wait_of)), ..self }
    }

    pub(crate) fn wait_of<B>(&self, request: &Request<B>) -> Option<Wait> {
        self.wait_of.as_ref().filter(|_| request.method() == Method::GET)?(request.uri())
    }

    /// The response from memory, if there is one.
    pub fn answer_from_memory<B: HttpBody>(&self, request: &Request<B>) -> Option<Response> {
        let fast = self.fast.as_deref()?;
        if request.method() != Method::GET || !request.body().is_end_stream() {
            return None;
        }
        let began = Instant::now();
        fast.guard.check_host(request.method(), request.uri(), request.headers()).ok()?;
        let answer = AssertUnwindSafe(|| (fast.answer)(request.uri(), request.headers()));
        let Ok(answer) = catch_unwind(answer) else {
            tracing::error!(service = fast.name, path = %loggable_path(request.uri().path()), "the fast path panicked");
            return None;
        };
        let (route, mut response) = answer?;
        let id = RequestId::of(request.headers()).unwrap_or_else(RequestId::generate);
        let status = response.status().as_u16();
        let path = loggable_path(request.uri().path());
        tracing::debug!(service = fast.name, request.id = %id, status, %path, "request answered from memory");
        layers::add_common_headers(&mut response, id);
        fast.meters.record_fast_response(route, request.method(), &response, began);
        Some(response)
    }
}
