//! Unit tests. They are here because tests inside the library would compile all of it a second time.

mod base;
mod config;
mod ingest;
mod library;
mod messages;
mod operation;
mod teaching;
