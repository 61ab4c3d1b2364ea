//! Sends traces to a collector, by OTLP over HTTP, if the standard variables name one.
//!
//! A thread of the SDK sends them in batches. Its queue is limited, and drops new spans while it is full.

use std::{
    env,
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use opentelemetry::{
    Key, KeyValue,
    trace::{SpanContext, TraceState, TracerProvider as _},
};
use opentelemetry_otlp::{OTEL_EXPORTER_OTLP_ENDPOINT, OTEL_EXPORTER_OTLP_TRACES_ENDPOINT};
use opentelemetry_sdk::{
    Resource,
    error::OTelSdkResult,
    trace::{SdkTracer, SdkTracerProvider, SpanData, SpanExporter},
};
use tokio::runtime::{Builder, Runtime};
use url::Url;

/// A silent collector delays the end of the process by this time.
const FLUSH_TIME_MAX: Duration = Duration::from_secs(1);

static TRACER: OnceLock<SdkTracer> = OnceLock::new();

/// Sends the remaining spans when it is dropped.
#[derive(Debug)]
pub struct TraceExport(SdkTracerProvider);

impl TraceExport {
    /// Starts the export if there is a collector. Call it once per process.
    ///
    /// Wrong variables only cause a warning, because they may be meant for another program.
    #[must_use]
    pub fn start(service: &'static str, machine: String) -> Option<Self> {
        let endpoint =
            variable(OTEL_EXPORTER_OTLP_TRACES_ENDPOINT).or_else(|| variable(OTEL_EXPORTER_OTLP_ENDPOINT))?;
        let says = |name, word| variable(name).is_some_and(|value| value.eq_ignore_ascii_case(word));
        if says("OTEL_SDK_DISABLED", "true") || says("OTEL_TRACES_EXPORTER", "none") {
            return None;
        }
        let Some(url) = Url::parse(&endpoint).ok().filter(|url| matches!(url.scheme(), "http" | "https")) else {
            tracing::warn!("traces are off: {OTEL_EXPORTER_OTLP_ENDPOINT} needs a URL such as http://collector:4318");
            return None;
        };
        let otlp = opentelemetry_otlp::SpanExporter::builder().with_http().build();
        let otlp = otlp.inspect_err(|error| tracing::warn!(%error, "traces are off")).ok()?;
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.inspect_err(|error| tracing::warn!(%error, "traces are off")).ok()?;
        let collector = Collector { otlp, runtime, is_failing: AtomicBool::new(false) };
        let provider = SdkTracerProvider::builder()
            .with_resource(resource(service, machine))
            .with_batch_exporter(collector)
            .build();
        TRACER.set(provider.tracer("tritontube")).ok()?;
        tracing::info!(collector = url.origin().ascii_serialization(), "exporting traces");
        Some(Self(provider))
    }
}

impl Drop for TraceExport {
    fn drop(&mut self) {
        if let Err(error) = self.0.shutdown_with_timeout(FLUSH_TIME_MAX) {
            tracing::warn!(%error, "the last spans did not reach the collector");
        }
    }
}

pub(super) fn tracer() -> Option<&'static SdkTracer> {
    TRACER.get()
}

/// Compose passes a missing variable as an empty one.
fn variable(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.is_empty())
}

/// Describes this process. `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES` take precedence.
fn resource(service: &'static str, machine: String) -> Resource {
    let detected = Resource::builder().build();
    let is_open = |key: &Key| detected.get(key).is_none_or(|value| value.as_str().starts_with("unknown_service"));
    let defaults = [
        KeyValue::new("service.name", service),
        KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
        KeyValue::new("service.instance.id", uuid::Uuid::new_v4().to_string()),
        KeyValue::new("host.name", machine),
    ];
    Resource::builder().with_attributes(defaults.into_iter().filter(|default| is_open(&default.key))).build()
}

/// Gives the SDK's thread the runtime that reqwest needs, and logs each outage once.
#[derive(Debug)]
struct Collector {
    otlp: opentelemetry_otlp::SpanExporter,
    /// The runtime of the service may end during an export.
    runtime: Runtime,
    is_failing: AtomicBool,
}

impl SpanExporter for Collector {
    fn export(&self, mut batch: Vec<SpanData>) -> impl Future<Output = OTelSdkResult> + Send {
        // A client can put any text into `tracestate`.
        for SpanData { span_context: ids, .. } in &mut batch {
            *ids = SpanContext::new(ids.trace_id(), ids.span_id(), ids.trace_flags(), false, TraceState::NONE);
        }
        let sent = self.runtime.block_on(self.otlp.export(batch));
        match (&sent, self.is_failing.swap(sent.is_err(), Ordering::Relaxed)) {
            (Err(error), false) => {
                tracing::warn!(%error, "spans are dropped until the collector answers; it must accept OTLP over HTTP");
            }
            (Ok(()), true) => tracing::info!("the collector accepts spans again"),
            _ => {}
        }
        std::future::ready(sent)
    }

    fn set_resource(&mut self, resource: &Resource) {
        self.otlp.set_resource(resource);
    }
}
