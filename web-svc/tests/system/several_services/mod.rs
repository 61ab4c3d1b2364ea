//! Tests several web services and workers with one etcd, as real processes. Any of them may receive a request, and any
//! of them may die.

mod concurrent_edits;
mod distributed_jobs;
mod etcd_operation;
mod health_verdicts;
pub(super) mod installation;
mod leadership;
mod moving_upload;
mod old_records;
mod outage;
mod packed_records;
mod shared_viewing;
mod worker_kills;
