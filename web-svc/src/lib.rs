//! TritonTube's web service: REST API, uploads, transcode pipeline, cluster control and the embedded web page.

mod access;
mod app;
mod collections;
pub mod config;
mod handover;
pub mod http;
mod https;
pub mod jobs;
mod leader_tasks;
mod links;
mod live;
mod machines;
mod personal_data;
pub mod playback;
pub mod service;
mod site;
pub mod speech;
mod statistics;
mod streams;
pub mod transfer;
mod upkeep;
pub mod uploads;
pub mod videos;
mod year_end;
