//! Learning platforms (LTI 1.3): their registration, and the requests that go to them.
//!
//! `triton_accounts::launches` has their people and sessions.

pub(crate) mod graded_links;
pub(crate) mod joining;
pub mod members;
mod owed_grades;
pub(crate) mod picks;
pub(crate) mod platform_keys;
pub(crate) mod platforms;
pub(crate) mod refusals;
pub(crate) mod registration;
mod requests;
pub(crate) mod routes;
pub mod scores;
pub(crate) mod tool_key;

use std::sync::Arc;

use tokio::sync::Mutex;

/// The things that this process remembers about platforms. Cloning is cheap.
#[derive(Clone, Default)]
pub(crate) struct Lti(Arc<Memory>);

#[derive(Default)]
struct Memory {
    requests: requests::Requests,
    keys: platform_keys::KeyCache,
    noted: refusals::Noted,
    grade_search: Mutex<()>,
}
