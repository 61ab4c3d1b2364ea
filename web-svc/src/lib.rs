//! TritonTube's web service: REST API, uploads, transcode pipeline, cluster control and the embedded web page.

pub mod base;
pub mod config;
pub mod ingest;
pub mod library;
pub mod messages;
pub mod operation;
pub mod service;
pub mod teaching;
