//! The API, with the service in the process of the test. `make test` runs these.

pub(crate) mod access;
pub(crate) mod accounts;
pub(crate) mod collections;
mod comments;
mod data_folder;
mod https;
mod imported_rows;
mod languages;
mod large_audiences;
mod live;
pub(crate) mod lti;
mod metrics_access;
mod newer_records;
mod public_site;
mod search;
pub(crate) mod statistics;
mod taking_part;
mod traced_uploads;
pub(crate) mod tus;
pub(crate) mod videos;
mod webhooks;
mod wrong_clock;
