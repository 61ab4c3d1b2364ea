//! Layouts with the real number of partitions.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod changes;
mod machines;
mod zones;
