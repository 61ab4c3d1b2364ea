//! The service's side of backups and restores. `tritonctl` has the other side: it reads and writes the destination.
//!
//! So the service needs neither access to the destination nor its keys. A path there never has two contents, so a file
//! that exists is not copied again.
//!
//! A restore sends the blobs first, and then the records. The service adapts each video to the files that have arrived.
//! A video without its renditions joins the backlog.

mod restore_records;
pub mod routes;
