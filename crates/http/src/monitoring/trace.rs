//! Follows requests and the work on a video through all processes, with W3C trace context (`traceparent`).
//!
//! An [`Operation`] is one span of a trace. It exports only the attributes in this file, and nothing from the log.
//! Log lines have paths, file names and the causes of errors, which must not reach a collector.
//!
//! Work in another task belongs to the operation if it runs in the same span of the log: `task.in_current_span()`.

use std::collections::HashMap;

use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode};
use opentelemetry::{
    Context, KeyValue,
    propagation::{Extractor, Injector, TextMapPropagator as _},
    trace::{Span as _, SpanBuilder, SpanContext, SpanKind, Status, TraceContextExt as _, TraceFlags, TraceState},
};
use opentelemetry_sdk::{
    propagation::TraceContextPropagator,
    trace::{IdGenerator as _, RandomIdGenerator},
};
use tracing::{Span, field::display};
use tracing_subscriber::{Registry, registry::LookupSpan as _};
use triton_api::VideoId;

use super::{metrics::method_name, trace_export};
use crate::request::request_id::{REQUEST_ID_HEADER, RequestId};

const TRACEPARENT: &str = "traceparent";
/// Machines ask for these every few seconds.
const POLLED_ROUTES: [&str; 5] = ["/healthz", "/readyz", "/livez", "/trafficz", "/metrics"];

/// A request, a job or another step. It ends when it is dropped, although background work may keep its ids.
pub struct Operation {
    logged: Span,
    ids: SpanContext,
    exported: Option<Box<opentelemetry_sdk::trace::Span>>,
}

/// The ids that a span of the log passes on to the work inside of it.
#[derive(Clone)]
struct InheritedIds {
    trace: SpanContext,
    request: Option<RequestId>,
}

impl Operation {
    /// A request, which continues the trace of its caller. `route` is a pattern, because paths contain grants.
    pub(crate) fn request(service: &str, method: &Method, route: &str, headers: &HeaderMap, id: RequestId) -> Self {
        let parent = headers.contains_key(TRACEPARENT).then(|| extract(&Incoming(headers))).flatten();
        // Requests to a node without a trace are upkeep. Their spans would crowd out those of uploads.
        let is_routine = parent.is_none() && (service == "storage-svc" || POLLED_ROUTES.contains(&route));
        let describe = || {
            let method = method_name(method);
            SpanBuilder::from_name(format!("{method} {route}")).with_kind(SpanKind::Server).with_attributes([
                KeyValue::new("http.request.method", method),
                KeyValue::new("http.route", route.to_owned()),
                KeyValue::new("request.id", id.to_string()),
            ])
        };
        let operation = if is_routine {
            Self::unexported(new_trace(TraceFlags::NOT_SAMPLED))
        } else {
            Self::begin(parent, &describe)
        };
        let trace_id = operation.ids.trace_id();
        let method = method.as_str();
        let logged = tracing::info_span!("request", service, method, route, request.id = %id, trace.id = %trace_id);
        operation.logged_as(logged, Some(id))
    }

    /// One attempt of a job, in the trace that was stored for its video.
    pub fn job(kind: &'static str, id: &str, video: VideoId, stored: Option<&str>) -> Self {
        let operation = Self::begin(stored.and_then(parse), &|| {
            let attributes = [KeyValue::new("job.id", id.to_owned()), KeyValue::new("video.id", video.to_string())];
            SpanBuilder::from_name(format!("job {kind}")).with_kind(SpanKind::Consumer).with_attributes(attributes)
        });
        let logged = tracing::info_span!("job", job.id = %id, video.id = %video, trace.id = %operation.ids.trace_id());
        operation.logged_as(logged, None)
    }

    /// Other work on a video. It belongs to the stored trace, even if it runs for a request of another one.
    pub fn step(name: &'static str, video: VideoId, stored: Option<&str>) -> Self {
        let current = InheritedIds::current();
        let request = current.as_ref().and_then(|ids| ids.request);
        let parent = match (stored.and_then(parse), current.map(|ids| ids.trace)) {
            (Some(stored), Some(current)) if stored.trace_id() == current.trace_id() => Some(current),
            (stored, current) => stored.or(current),
        };
        let describe = || SpanBuilder::from_name(name).with_attributes([KeyValue::new("video.id", video.to_string())]);
        let operation = Self::begin(parent, &describe);
        let trace_id = operation.ids.trace_id();
        let request_id = request.map(display);
        let logged =
            tracing::info_span!("step", step = name, video.id = %video, request.id = request_id, trace.id = %trace_id);
        operation.logged_as(logged, request)
    }

    /// The span of the log in which the work has to run.
    pub fn span(&self) -> Span {
        self.logged.clone()
    }

    /// Marks the operation as failed. Only the log has the cause.
    pub fn fail(&mut self) {
        if let Some(span) = &mut self.exported {
            span.set_status(Status::error(""));
        }
    }

    pub(crate) fn end_with(mut self, status: StatusCode) {
        if let Some(span) = &mut self.exported {
            span.set_attribute(KeyValue::new("http.response.status_code", i64::from(status.as_u16())));
        }
        if status.is_server_error() {
            self.fail();
        }
    }

    fn begin(parent: Option<SpanContext>, describe: &dyn Fn() -> SpanBuilder) -> Self {
        let Some(tracer) = trace_export::tracer() else {
            // Other processes may export their spans, which need a parent that the collector knows.
            return Self::unexported(parent.unwrap_or_else(|| new_trace(TraceFlags::SAMPLED)));
        };
        let span = describe().start_with_context(tracer, &parent.map_or_default(as_parent));
        Self { logged: Span::none(), ids: span.span_context().clone(), exported: Some(Box::new(span)) }
    }

    fn unexported(ids: SpanContext) -> Self {
        Self { logged: Span::none(), ids, exported: None }
    }

    fn logged_as(self, logged: Span, request: Option<RequestId>) -> Self {
        logged.with_subscriber(|(id, subscriber)| {
            if let Some(span) = subscriber.downcast_ref::<Registry>().and_then(|registry| registry.span(id)) {
                span.extensions_mut().insert(InheritedIds { trace: self.ids.clone(), request });
            }
        });
        Self { logged, ..self }
    }
}

impl InheritedIds {
    fn current() -> Option<Self> {
        Span::current().with_subscriber(|(id, subscriber)| {
            let innermost = subscriber.downcast_ref::<Registry>()?.span(id)?;
            innermost.scope().find_map(|span| span.extensions().get::<Self>().cloned())
        })?
    }
}

/// Adds the request id and the trace context of the current operation to an outgoing request. Without a current
/// request, the id is new. Pass this function to `triton_client::Caller::new`.
pub fn outgoing(headers: &mut HeaderMap) {
    let current = InheritedIds::current();
    let id = current.as_ref().and_then(|ids| ids.request).unwrap_or_else(RequestId::generate);
    headers.insert(REQUEST_ID_HEADER, id.header_value());
    if let Some(current) = current {
        TraceContextPropagator::new().inject_context(&as_parent(current.trace), &mut Outgoing(headers));
    }
}

/// The `traceparent` of the current operation. Store it for work that continues later, or in another process.
pub fn current() -> Option<String> {
    let mut fields = HashMap::new();
    TraceContextPropagator::new().inject_context(&as_parent(InheritedIds::current()?.trace), &mut fields);
    fields.remove(TRACEPARENT)
}

/// The trace id in a `traceparent`.
pub fn id_of(traceparent: &str) -> Option<String> {
    parse(traceparent).map(|ids| ids.trace_id().to_string())
}

fn parse(traceparent: &str) -> Option<SpanContext> {
    extract(&HashMap::from([(TRACEPARENT.to_owned(), traceparent.to_owned())]))
}

fn extract(fields: &dyn Extractor) -> Option<SpanContext> {
    let context = TraceContextPropagator::new().extract(fields);
    Some(context.span().span_context().clone()).filter(SpanContext::is_valid)
}

fn new_trace(flags: TraceFlags) -> SpanContext {
    let random = RandomIdGenerator::default();
    SpanContext::new(random.new_trace_id(), random.new_span_id(), flags, false, TraceState::NONE)
}

fn as_parent(ids: SpanContext) -> Context {
    Context::new().with_remote_span_context(ids)
}

struct Outgoing<'a>(&'a mut HeaderMap);

impl Injector for Outgoing<'_> {
    fn set(&mut self, key: &str, value: String) {
        if let (Ok(name), Ok(value)) = (HeaderName::try_from(key), HeaderValue::try_from(value))
            && !value.is_empty()
        {
            self.0.insert(name, value);
        }
    }
}

struct Incoming<'a>(&'a HeaderMap);

impl Extractor for Incoming<'_> {
    fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key)?.to_str().ok()
    }

    fn keys(&self) -> Vec<&str> {
        self.0.keys().map(HeaderName::as_str).collect()
    }
}

#[cfg(test)]
mod tests {
    use tracing::subscriber::set_default;

    use super::*;

    const CALLER: &str = "00-0123456789abcdef0123456789abcdef-0123456789abcdef-01";

    fn request(traceparent: &str, id: RequestId) -> Operation {
        let mut headers = HeaderMap::new();
        headers.insert(TRACEPARENT, traceparent.parse().unwrap());
        Operation::request("web-svc", &Method::PUT, "/", &headers, id)
    }

    fn sent_within(span: &Span) -> HeaderMap {
        let mut headers = HeaderMap::new();
        span.in_scope(|| tracing::info_span!("read").in_scope(|| outgoing(&mut headers)));
        headers
    }

    #[test]
    fn outgoing_request_carries_id_and_trace_of_the_request_it_serves() {
        let _subscriber = set_default(tracing_subscriber::registry());
        let id = RequestId::generate();
        let sent = sent_within(&request(CALLER, id).span());
        assert_eq!(RequestId::of(&sent), Some(id));
        assert_eq!(sent[TRACEPARENT], CALLER);
    }

    #[test]
    fn step_joins_the_stored_trace_and_keeps_the_id_of_its_request() {
        let _subscriber = set_default(tracing_subscriber::registry());
        let id = RequestId::generate();
        let step = request("", id).span().in_scope(|| Operation::step("upload", VideoId::generate(), Some(CALLER)));
        let sent = sent_within(&step.span());
        assert_eq!(RequestId::of(&sent), Some(id));
        assert_eq!(sent[TRACEPARENT], CALLER);
    }

    #[test]
    fn invalid_context_begins_a_new_trace() {
        let _subscriber = set_default(tracing_subscriber::registry());
        for text in ["", "level=error", "00-00000000000000000000000000000000-0123456789abcdef-01"] {
            assert!(request(text, RequestId::generate()).ids.is_valid(), "{text}");
        }
    }

    #[test]
    fn outgoing_request_without_a_span_has_an_id_of_its_own() {
        // Without it, tracing would remember for the whole process that nobody wants the spans of `sent_within`.
        let _subscriber = set_default(tracing_subscriber::registry());
        let sent = sent_within(&Span::none());
        assert!(RequestId::of(&sent).is_some());
        assert!(!sent.contains_key(TRACEPARENT));
    }
}
