//! Prometheus metrics: the recorder, and the request metrics of every service.

use std::{
    collections::HashMap,
    pin::Pin,
    sync::{Arc, OnceLock, PoisonError, RwLock},
    task::{Context, Poll},
    time::Instant,
};

use axum::{
    body::{Body, Bytes, HttpBody},
    extract::MatchedPath,
    response::{IntoResponse, Response},
};
use http::{HeaderValue, Method, StatusCode, header::CONTENT_TYPE};
use http_body::{Frame, SizeHint};
use metrics::{Counter, Gauge, Histogram, counter, gauge, histogram};
use metrics_exporter_prometheus::{Matcher, PrometheusBuilder, PrometheusHandle};

/// The upper bounds of latency histograms, in seconds. They apply to all metrics whose names end in `_seconds`.
const SECONDS_BUCKETS: &[f64] =
    &[0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0, 60.0, 300.0, 1800.0];

/// Global, because the recorder of the `metrics` crate is global. All services in a process share it, which matters for
/// tests.
static RECORDER: OnceLock<PrometheusHandle> = OnceLock::new();

/// Installs the recorder. Later calls return the same one.
///
/// # Panics
///
/// Panics if a different recorder is already installed, which our code never does.
#[expect(clippy::expect_used, reason = "constant buckets, and nobody else installs a recorder")]
pub fn init() -> PrometheusHandle {
    RECORDER
        .get_or_init(|| {
            let handle = PrometheusBuilder::new()
                .set_buckets_for_metric(Matcher::Suffix("_seconds".to_owned()), SECONDS_BUCKETS)
                .expect("there are buckets")
                .install_recorder()
                .expect("the first recorder of this process");
            super::metric_list::describe();
            handle
        })
        .clone()
}

/// Processes the samples collected by histograms.
pub(crate) fn upkeep() {
    if let Some(handle) = RECORDER.get() {
        handle.run_upkeep();
    }
}

/// Get the metrics of this process in the text format of Prometheus.
///
/// Other machines and proxies send the content of `--metrics-token-file` as a bearer token. A web service also accepts an
/// administrator.
#[utoipa::path(
    get, path = "/metrics", tag = "service", operation_id = "metrics",
    responses(
        (status = 200, description = "The current metrics.", body = String, content_type = "text/plain"),
        (status = 401, description = "The request comes from another machine or through a proxy, and lacks the token."),
        (status = 403, description = "The request comes from a person who is no administrator."),
    )
)]
pub(crate) async fn metrics() -> Response {
    let recorder = init();
    if let Some(bytes) = crate::process_memory::resident_bytes() {
        #[expect(clippy::cast_precision_loss, reason = "gauges are floating-point numbers")]
        gauge!("process_resident_memory_bytes").set(bytes as f64);
    }
    let mut response = recorder.render().into_response();
    let text = HeaderValue::from_static("text/plain; version=0.0.4; charset=utf-8");
    response.headers_mut().insert(CONTENT_TYPE, text);
    response
}

/// The request metrics of a service. Finding a series by its labels takes longer than answering from memory, so each
/// series is looked up only once.
#[derive(Debug, Clone)]
pub(crate) struct Meters(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    service: &'static str,
    in_flight: Gauge,
    /// The series by route. Each route has only a few methods and statuses, so a list suffices.
    routes: RwLock<HashMap<String, Vec<Arc<Series>>>>,
}

/// The metrics for one combination of route, method and status.
#[derive(Debug)]
struct Series {
    method: &'static str,
    status: StatusCode,
    requests: Counter,
    duration: Histogram,
    bytes: Counter,
}

impl Meters {
    pub(crate) fn new(service: &'static str) -> Self {
        // A series created before the recorder is installed would never count anything.
        init();
        let in_flight = gauge!("http_requests_in_flight", "service" => service);
        Self(Arc::new(Inner { service, in_flight, routes: RwLock::default() }))
    }

    /// Counts a request that was answered from memory, including the size of its response.
    pub(crate) fn record_fast_response(&self, route: &str, method: &Method, response: &Response, began: Instant) {
        let series = self.series(route, method_name(method), response.status());
        series.record(began);
        series.bytes.increment(response.body().size_hint().lower());
    }

    fn series(&self, route: &str, method: &'static str, status: StatusCode) -> Arc<Series> {
        let find = |known: &[Arc<Series>]| {
            known.iter().find(|series| series.method == method && series.status == status).map(Arc::clone)
        };
        let routes = self.0.routes.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(found) = routes.get(route).and_then(|known| find(known)) {
            return found;
        }
        drop(routes);
        let mut routes = self.0.routes.write().unwrap_or_else(PoisonError::into_inner);
        let known = routes.entry(route.to_owned()).or_default();
        // Another request may have created it in the meantime.
        find(known).unwrap_or_else(|| {
            let series = Arc::new(Series::new(self.0.service, route, method, status));
            known.push(Arc::clone(&series));
            series
        })
    }
}

impl Series {
    fn new(service: &'static str, route: &str, method: &'static str, status: StatusCode) -> Self {
        let route = route.to_owned();
        Self {
            method,
            status,
            requests: counter!(
                "http_requests_total",
                "service" => service, "route" => route.clone(), "method" => method, "status" => code(status)
            ),
            duration: histogram!(
                "http_request_duration_seconds", "service" => service, "route" => route.clone(), "method" => method
            ),
            bytes: counter!("http_response_bytes_total", "service" => service, "route" => route),
        }
    }

    fn record(&self, began: Instant) {
        self.duration.record(began.elapsed().as_secs_f64());
        self.requests.increment(1);
    }
}

/// Observes a request until it is answered.
pub(crate) struct ObservedRequest {
    meters: Meters,
    route: Option<MatchedPath>,
    method: &'static str,
    began: Instant,
}

impl ObservedRequest {
    pub(crate) fn begin(meters: Meters, route: Option<MatchedPath>, method: &Method) -> Self {
        meters.0.in_flight.increment(1.0);
        Self { meters, route, method: method_name(method), began: Instant::now() }
    }

    /// Counts the response, and the bytes of its body as they are sent.
    pub(crate) fn end(self, response: Response) -> Response {
        let series = self.meters.series(route_name(self.route.as_ref()), self.method, response.status());
        series.record(self.began);
        response.map(|body| Body::new(CountedBody { body, series }))
    }
}

impl Drop for ObservedRequest {
    fn drop(&mut self) {
        // This is not in `end`, because the future is dropped when a client disconnects.
        self.meters.0.in_flight.decrement(1.0);
    }
}

/// The route as a label.
pub(crate) fn route_name(route: Option<&MatchedPath>) -> &str {
    route.map_or("none", MatchedPath::as_str)
}

/// The method as a label. Unknown methods share one value, so that clients cannot create series.
pub(crate) fn method_name(method: &Method) -> &'static str {
    match method.as_str() {
        "GET" => "GET",
        "HEAD" => "HEAD",
        "POST" => "POST",
        "PUT" => "PUT",
        "PATCH" => "PATCH",
        "DELETE" => "DELETE",
        "OPTIONS" => "OPTIONS",
        _ => "other",
    }
}

fn code(status: StatusCode) -> String {
    status.as_str().to_owned()
}

/// A body that counts the bytes sent. Its length stays known.
struct CountedBody {
    body: Body,
    series: Arc<Series>,
}

impl HttpBody for CountedBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Self::Data>, Self::Error>>> {
        let polled = Pin::new(&mut self.body).poll_frame(cx);
        if let Poll::Ready(Some(Ok(frame))) = &polled
            && let Some(data) = frame.data_ref()
        {
            self.series.bytes.increment(data.len() as u64);
        }
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
