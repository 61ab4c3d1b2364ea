//! The test application, builders and clients that several tests use.

pub(crate) mod authenticator;
pub(crate) mod backups;
pub(crate) mod callers;
#[path = "../../src/embedded_page.rs"]
mod embedded_page;
#[expect(dead_code, reason = "the tests of the media crate use more of it")]
#[path = "../../../crates/media/tests/media/fixture.rs"]
pub(crate) mod fixture;
pub(crate) mod hls_viewer;
mod prepared_people;
#[cfg(feature = "system-tests")]
#[allow(dead_code, unreachable_pub, reason = "the tests of the ring use more of it")]
#[path = "../../../crates/ring/tests/ring/ring_fixture.rs"]
pub(crate) mod ring_fixture;
pub(crate) mod room;
pub(crate) mod sized_clip;
pub(crate) mod slow_upload;
mod templates;
pub(crate) mod test_app;
pub(crate) mod tls_site;
pub(crate) mod tus_client;
pub(crate) mod video_builder;
pub(crate) mod webhook_receiver;
