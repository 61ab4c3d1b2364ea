//! Backups, restores and recoveries with real processes, a real etcd and a real S3 server.

mod closed_site;
mod damage;
mod edited_videos;
mod encrypted_backups;
mod interruptions;
pub(super) mod lost_catalog;
mod packed_backups;
mod retention;
mod round_trip;
mod s3_credentials;
mod s3_retries;
