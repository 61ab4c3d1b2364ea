//! Ends the sessions of a person.

use serde::de::IgnoredAny;
use triton_api::UserId;
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect},
    store::Stored,
};
use triton_records::RecordKey;

use crate::Accounts;

/// The number of records that one change deletes.
const RECORDS_PER_CHANGE: u32 = 100;

/// Adds the end of a person's sessions to a change, so that they cannot outlive it. If it has no room for all of them,
/// the others end first.
pub(crate) async fn with_end_of_sessions(accounts: &Accounts, id: UserId, change: Change) -> Result<Change, ApiError> {
    with_end_of_other_sessions(accounts, id, None, change).await
}

/// Like [`with_end_of_sessions`], except for the session `kept`.
pub(crate) async fn with_end_of_other_sessions(
    accounts: &Accounts,
    id: UserId,
    kept: Option<&RecordKey>,
    change: Change,
) -> Result<Change, ApiError> {
    loop {
        let mut sessions = other_sessions(accounts, id, kept).await?;
        if sessions.len() <= RECORDS_PER_CHANGE as usize {
            return Ok(with_deletes(change, sessions));
        }
        sessions.pop();
        accounts.journal().commit(with_deletes(Change::new(), sessions)).await?;
    }
}

pub(crate) async fn end_sessions(accounts: &Accounts, id: UserId) -> Result<(), ApiError> {
    delete_all(accounts, &RecordKey::sessions_prefix(id)).await
}

pub(crate) async fn end_other_sessions(
    accounts: &Accounts,
    id: UserId,
    kept: Option<&RecordKey>,
) -> Result<(), ApiError> {
    if !other_sessions(accounts, id, kept).await?.is_empty() {
        accounts.journal().commit(with_end_of_other_sessions(accounts, id, kept, Change::new()).await?).await?;
    }
    Ok(())
}

/// The sessions of a person except `kept`: at most one more than a change can delete.
async fn other_sessions(
    accounts: &Accounts,
    id: UserId,
    kept: Option<&RecordKey>,
) -> Result<Vec<(RecordKey, Stored<IgnoredAny>)>, ApiError> {
    let sessions = accounts.store().list(&RecordKey::sessions_prefix(id), RECORDS_PER_CHANGE + 2).await?;
    Ok(sessions.into_iter().filter(|(key, _)| Some(key) != kept).take(RECORDS_PER_CHANGE as usize + 1).collect())
}

/// Deletes all records whose keys begin with `prefix`.
async fn delete_all(accounts: &Accounts, prefix: &str) -> Result<(), ApiError> {
    loop {
        let records = accounts.store().list::<IgnoredAny>(prefix, RECORDS_PER_CHANGE).await?;
        if records.is_empty() {
            return Ok(());
        }
        accounts.journal().commit(with_deletes(Change::new(), records)).await?;
    }
}

fn with_deletes<T>(change: Change, records: Vec<(RecordKey, T)>) -> Change {
    records.into_iter().fold(change, |change, (key, _)| change.delete(key, Expect::Anything))
}
