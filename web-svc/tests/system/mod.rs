//! Real processes, etcd, S3 and the speech engine. `make test-system` runs these.

mod attacks;
mod backup;
mod edits;
mod encoders;
mod export_import;
mod grade_delivery;
mod https;
mod import;
mod live;
mod mail;
mod migration_steps;
mod mock_site;
mod operation;
mod orchestration;
mod pipeline;
mod s3_storage;
mod several_services;
mod shared_accounts;
mod slide_reading;
mod speech_models;
mod transcription;
mod uploads;
mod webhook_delivery;
mod whole_site;
