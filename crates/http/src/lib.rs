//! The common infrastructure of web-svc and storage-svc.

pub mod any_handler;
pub mod background;
pub mod bare_routes;
mod clock;
pub mod document;
pub mod migration_step;
pub mod monitoring;
pub mod private;
pub mod problem_response;
pub mod process_memory;
pub mod public_url;
pub mod rate_limit;
pub mod request;
pub mod server;
pub mod signature;
pub mod site;
pub mod test_clock;

pub use clock::Clock;
pub use migration_step::MigrationStep;
pub use problem_response::{ApiError, error_chain};
pub use public_url::PublicUrl;
pub use request::client_address::ClientAddress;
pub use server::service::Service;
pub use site::SiteGuard;
