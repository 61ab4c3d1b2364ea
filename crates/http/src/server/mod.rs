//! Serves a router: connections, the layers around every route, and the end of the process.

pub mod certificate_files;
mod connection;
pub mod connection_limits;
pub mod health_routes;
pub mod layers;
pub mod listener;
pub mod open_connections;
pub mod service;
pub mod shutdown;
pub mod tls;

pub use connection::PeerIsOperator;
