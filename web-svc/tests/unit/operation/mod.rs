//! Unit tests of `operation`.

mod acme;
mod certificate_findings;
mod local_authority;
mod renewal_window;
mod restore_routes;
mod sample_facts;
mod samples;
mod transfer_export;
mod transfer_import;
mod verdicts;
