//! Accounts and permissions.
//!
//! A layer determines the [`Identity`] behind each request to the API: from a session's cookie, an API token, or a
//! signature with the cluster secret. [`may`] is the only function that decides who may watch or manage a video.
//! Players send no cookies, so the addresses of restricted videos contain a [`Grant`](grant::Grants).
//!
//! Sessions, tokens and people are records. So every web service reads them from its own store, also while etcd has no
//! quorum. Open event streams and requests with a slow body check their caller again when these records change.
//! Anonymous requests may have only a small body.

mod accounts;
mod audit;
mod expired_records;
pub mod grant;
mod groups;
mod identity;
pub mod launches;
pub mod links;
mod loans;
pub mod mail;
mod passwords;
mod people;
mod permission;
pub mod records;
mod routes;
mod second_factor;
mod secrets;
pub mod single_sign_on;
pub mod year_end;

pub use accounts::{Accounts, AccountsConfig};
pub use audit::{AuditDetail, NotedChange, Unaudited};
pub use expired_records::ExpiredRecords;
pub use groups::group_cells::KnownGroups;
pub use identity::{Identity, Person, admin_tokens::admin_tokens_digest, socket_user::socket_user};
pub use passwords::login_limits::Guesser;
pub use permission::{
    admitted::{Admitted, Lent, Watchable, who_can_watch},
    finds, gets_feedback, is_in_charge_of, is_visible, list_viewer, may, may_borrowed, may_collection, may_discuss,
    may_download, may_find, may_know_id, may_lend, may_manage_stream, may_upload_into,
    playing::reason_to_play,
    reaches_further, watching_ends_at,
};
pub use routes::{document_security, routes};
pub use second_factor::demanded_roles;
pub use triton_records::audience::Action;
pub use triton_spreadsheet::cell_text::write as text_cell;
