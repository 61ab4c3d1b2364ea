//! The keys in etcd.
//!
//! ```text
//! tritontube/records/{record}            the records; a record's revision is its key's mod_revision
//! tritontube/receipts/{process}/{slot}   which change of a process was committed last, for repeated attempts
//! tritontube/processes/{process}         a process that lives, for as long as its lease
//! tritontube/leader/{lease}              a candidate; the oldest one leads
//! ```

use triton_records::RecordKey;
use uuid::Uuid;

/// The prefix of all keys.
pub(super) const ROOT: &str = "tritontube/";
/// The first key after all keys with that prefix.
pub(super) const AFTER_ROOT: &str = "tritontube0";
/// The prefix of records.
pub(super) const RECORDS: &str = "tritontube/records/";
/// The prefix of receipts.
pub(super) const RECEIPTS: &str = "tritontube/receipts/";
/// The prefix of processes.
pub(super) const PROCESSES: &str = "tritontube/processes/";
/// The name of the election.
pub(super) const ELECTION: &str = "tritontube/leader";

pub(super) fn record(key: &RecordKey) -> String {
    format!("{RECORDS}{key}")
}

pub(super) fn receipt(process: Uuid, slot: u32) -> String {
    format!("{RECEIPTS}{process}/{slot}")
}

/// The key that a process writes only to cause an event. No change uses this slot, and it is deleted with the receipts.
pub(super) fn marker(process: Uuid) -> String {
    receipt(process, 0)
}

pub(super) fn process(id: &str) -> String {
    format!("{PROCESSES}{id}")
}

/// The key of a candidate. It contains the lease, so it is unique.
pub(super) fn candidate(lease: i64) -> String {
    format!("{ELECTION}/{lease:x}")
}

/// The subject of an event.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Subject<'a> {
    Record(RecordKey),
    Process(&'a str),
    Candidate,
    /// A receipt, which only its writer needs, or a key of a newer version.
    Other,
}

/// Returns the subject of a key.
pub(super) fn subject(key: &str) -> Subject<'_> {
    if let Some(record) = key.strip_prefix(RECORDS) {
        return Subject::Record(RecordKey::from_stored(record.to_owned()));
    }
    if let Some(id) = key.strip_prefix(PROCESSES) {
        return Subject::Process(id);
    }
    match key.strip_prefix(ELECTION) {
        Some(rest) if rest.starts_with('/') => Subject::Candidate,
        _ => Subject::Other,
    }
}
