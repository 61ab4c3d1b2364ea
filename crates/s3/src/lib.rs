//! A prefix in an S3 bucket: its address, the connection, listings, and errors in words.
//!
//! The storage (`crates/ring`) and backups (`admin-cli`) share it, so both read the same `AWS_*` variables.

mod connect;
mod neighbours;
mod paging;
mod public_access;
mod s3_address;
mod s3_error;
mod storage_class;
mod virtual_host;

pub use self::{
    connect::{ConnectError, S3Prefix, S3Settings},
    neighbours::{BACKUP_MARKER, STORAGE_MARKER},
    public_access::CLOSING_ADVICE,
    s3_address::{AddressError, S3Address},
    s3_error::S3Error,
    storage_class::{StorageClass, StorageClassError},
};
