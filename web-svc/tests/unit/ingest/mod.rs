//! Unit tests of `ingest`.

mod job_failure;
mod preparer;
mod reaper;
mod rhythm;
mod slots;
mod speech_models;
mod stills_job;
mod uploads;
mod worker;
