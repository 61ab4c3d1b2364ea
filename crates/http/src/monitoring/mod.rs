//! Logs, traces and metrics.

pub mod loggable_path;
pub mod metric_list;
pub mod metrics;
pub mod metrics_guard;
pub mod telemetry;
pub mod trace;
pub mod trace_export;
