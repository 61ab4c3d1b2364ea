//! Structured logs.

use std::{
    fmt,
    io::{self, IsTerminal as _},
};

use clap::ValueEnum;
use thiserror::Error;
use tracing::Event;
use tracing_subscriber::{
    EnvFilter, Layer as _, Registry,
    filter::{FilterExt as _, LevelFilter, filter_fn},
    fmt::{
        FmtContext, FormatEvent, FormatFields,
        format::{Format, Writer},
        writer::BoxMakeWriter,
    },
    layer::SubscriberExt as _,
    util::SubscriberInitExt as _,
};

/// The format of log lines.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum LogFormat {
    /// For people on a terminal, JSON otherwise.
    #[default]
    Auto,
    /// For people.
    Human,
    /// One JSON object per line.
    Json,
}

/// The logging options. Flatten them into a service's arguments.
#[derive(Debug, Clone, clap::Args)]
pub struct LogArgs {
    /// The log filter: a level, or `target=level` pairs joined by commas (tracing's filter syntax)
    #[arg(long = "log", global = true, env = "RUST_LOG", value_name = "FILTER", default_value = "info")]
    pub filter: String,
    /// The format of log lines; `auto` is `human` on a terminal, and otherwise `json`
    #[arg(long, global = true, env = "TRITON_LOG_FORMAT", value_enum, default_value_t)]
    pub log_format: LogFormat,
    /// Returns the target that a line shows instead of the path of its module.
    #[arg(skip)]
    pub target_of: Option<fn(&str) -> Option<String>>,
}

/// Reasons for logging not to start.
#[derive(Debug, Error)]
pub enum TelemetryError {
    /// The log filter is invalid.
    #[error("--log (RUST_LOG) is not a log filter: {0}. Try `info` or `info,web_svc=debug`.")]
    Filter(#[from] tracing_subscriber::filter::ParseError),
    /// A subscriber is already installed.
    #[error("logging is already set up in this process")]
    Twice(#[from] tracing_subscriber::util::TryInitError),
}

/// Starts logging to standard error. Call it once per process.
pub fn init(args: &LogArgs) -> Result<(), TelemetryError> {
    init_with(args, BoxMakeWriter::new(io::stderr))
}

/// Like [`init`], for a test that reads the log of a service in its own process.
pub fn init_to_file(args: &LogArgs, file: std::fs::File) -> Result<(), TelemetryError> {
    init_with(args, BoxMakeWriter::new(file))
}

fn init_with(args: &LogArgs, writer: BoxMakeWriter) -> Result<(), TelemetryError> {
    let json = match args.log_format {
        LogFormat::Auto => !io::stderr().is_terminal(),
        LogFormat::Human => false,
        LogFormat::Json => true,
    };
    let filter = EnvFilter::builder().parse(&args.filter)?;
    // A span for debugging would hide the ids in the span around it.
    let shows_all_spans = filter.max_level_hint().is_none_or(|level| level > LevelFilter::INFO);
    // The ids are logged and forwarded even with `--log error`.
    let has_ids = filter_fn(|callsite| callsite.is_span() && callsite.fields().field("trace.id").is_some());
    let filter = filter.or(has_ids.with_max_level_hint(LevelFilter::INFO));
    let lines = tracing_subscriber::fmt::layer().with_writer(writer);
    let target_of = args.target_of.unwrap_or(|_| None);
    let lines = if json {
        let lines = lines.json().flatten_event(true).with_current_span(true).with_span_list(shows_all_spans);
        lines.map_event_format(|format| Retargeted { format, target_of, label: "\"target\":\"" }).boxed()
    } else {
        let has_colours = io::stderr().is_terminal();
        let format = Format::default().with_ansi(has_colours);
        lines.with_ansi(has_colours).event_format(Retargeted { format, target_of, label: "" }).boxed()
    };
    Ok(tracing_subscriber::registry().with(lines.with_filter(filter)).try_init()?)
}

/// Replaces the target in the text of a line, because tracing cannot change that of an event.
struct Retargeted<F> {
    format: F,
    target_of: fn(&str) -> Option<String>,
    /// The text before the target.
    label: &'static str,
}

impl<N: for<'a> FormatFields<'a> + 'static, F: FormatEvent<Registry, N>> FormatEvent<Registry, N> for Retargeted<F> {
    fn format_event(
        &self,
        context: &FmtContext<'_, Registry, N>,
        mut writer: Writer<'_>,
        event: &Event<'_>,
    ) -> fmt::Result {
        let module = event.metadata().target();
        let Some(target) = (self.target_of)(module) else { return self.format.format_event(context, writer, event) };
        let mut line = String::new();
        self.format.format_event(context, Writer::new(&mut line), event)?;
        writer.write_str(&line.replacen(&[self.label, module].concat(), &[self.label, &target].concat(), 1))
    }
}
