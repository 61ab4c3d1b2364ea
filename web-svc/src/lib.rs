//! TritonTube's web service: REST API, uploads, transcode pipeline, cluster control and the embedded web page.

mod access;
mod app;
mod collections;
pub mod config;
pub mod http;
pub mod jobs;
mod leader_tasks;
mod links;
mod machines;
mod packing;
pub mod service;
mod site;
pub mod speech;
mod statistics;
mod transfer;
pub mod uploads;
pub mod videos;
