//! Export and import of metadata: writes all records of an installation to a file, and reads such a file into another
//! installation. The two may use different journals. The file contains no blobs; instead, the storage nodes join the
//! other installation (`cluster::adopt`). Backups and restores use the same form of file, and copy the blobs.

pub(crate) mod batch;
pub mod error;
pub mod export;
mod export_file;
pub mod import;
mod import_progress;
mod record_limits;
pub(crate) mod routes;
pub(crate) mod spool;

pub(crate) use self::export_file::export_to_files;
