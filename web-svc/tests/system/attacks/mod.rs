//! Attacks on a real service: malicious files, clients that exhaust resources, and other users of the machine.

mod broken_files;
mod connection_detector;
mod external_references;
mod local_users;
mod metadata_flood;
mod outcome;
mod required_sandbox;
mod slow_uploads;
