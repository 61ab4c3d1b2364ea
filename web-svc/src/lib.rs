//! TritonTube's web service: REST API, uploads, transcode pipeline, cluster control and the embedded web page.

mod app;
pub mod base;
pub mod config;
pub mod ingest;
pub mod library;
mod messages;
mod operation;
pub mod service;
mod teaching;
