//! Uploads that meet crashes, time limits and memory limits.

mod continued_uploads;
mod crashed_uploads;
mod deferred_length;
mod limiting_proxy;
mod recordings;
mod resuming_tritonctl;
mod slow_checks;
mod upload_memory;
mod web_crash;
