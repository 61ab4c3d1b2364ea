//! Unit tests of `config`.

mod audience_flags;
mod config_rules;
mod live_flags;
mod log_filter;
mod mail_flags;
mod tls_flags;
