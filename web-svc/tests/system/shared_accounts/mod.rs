//! Accounts, permissions and statistics at several web services.

mod ended_access;
mod older_services;
mod shared_codes;
mod shared_comments;
mod shared_launches;
mod shared_sessions;
mod shared_statistics;
mod signed_requests;
