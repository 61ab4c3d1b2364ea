//! Tests an installation under load while parts of it fail. Viewers, uploaders and an admin are active while a nemesis
//! causes one fault after the other. The result is a report about failures and latencies.

mod chaos_report;
mod chaos_run;
mod clients;
mod etcd_restore;
mod final_check;
mod nemesis;
mod observer;
mod run_records;
mod schedule;

pub use chaos_run::{Outcome, Plan, run};
