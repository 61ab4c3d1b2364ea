//! Ends the sessions and the API tokens of a person.

use serde::de::IgnoredAny;
use triton_api::UserId;
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect};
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
    with_end_of(accounts, &[RecordKey::sessions_prefix(id)], kept, change).await
}

/// Like [`with_end_of_sessions`], and also ends the API tokens.
pub(crate) async fn with_end_of_credentials(
    accounts: &Accounts,
    id: UserId,
    change: Change,
) -> Result<Change, ApiError> {
    with_end_of(accounts, &[RecordKey::sessions_prefix(id), RecordKey::tokens_prefix(id)], None, change).await
}

/// The sessions end first, because they can create tokens.
pub(crate) async fn end_credentials(accounts: &Accounts, id: UserId) -> Result<(), ApiError> {
    end_sessions(accounts, id).await?;
    delete_all(accounts, &RecordKey::tokens_prefix(id)).await
}

pub(crate) async fn end_sessions(accounts: &Accounts, id: UserId) -> Result<(), ApiError> {
    delete_all(accounts, &RecordKey::sessions_prefix(id)).await
}

pub(crate) async fn end_other_sessions(
    accounts: &Accounts,
    id: UserId,
    kept: Option<&RecordKey>,
) -> Result<(), ApiError> {
    if !keys_except(accounts, &[RecordKey::sessions_prefix(id)], kept).await?.is_empty() {
        accounts.journal().commit(with_end_of_other_sessions(accounts, id, kept, Change::new()).await?).await?;
    }
    Ok(())
}

async fn with_end_of(
    accounts: &Accounts,
    prefixes: &[String],
    kept: Option<&RecordKey>,
    change: Change,
) -> Result<Change, ApiError> {
    loop {
        let mut keys = keys_except(accounts, prefixes, kept).await?;
        if keys.len() <= RECORDS_PER_CHANGE as usize {
            return Ok(with_deletes(change, keys));
        }
        keys.truncate(RECORDS_PER_CHANGE as usize);
        accounts.journal().commit(with_deletes(Change::new(), keys)).await?;
    }
}

/// The keys with these prefixes, except `kept`. Some may be missing if there are more than a change can delete.
async fn keys_except(
    accounts: &Accounts,
    prefixes: &[String],
    kept: Option<&RecordKey>,
) -> Result<Vec<RecordKey>, ApiError> {
    let mut keys = Vec::new();
    for prefix in prefixes {
        let records = accounts.store().list::<IgnoredAny>(prefix, RECORDS_PER_CHANGE + 2).await?;
        keys.extend(records.into_iter().map(|(key, _)| key).filter(|key| Some(key) != kept));
    }
    Ok(keys)
}

/// Deletes all records whose keys begin with `prefix`.
async fn delete_all(accounts: &Accounts, prefix: &str) -> Result<(), ApiError> {
    loop {
        let records = accounts.store().list::<IgnoredAny>(prefix, RECORDS_PER_CHANGE).await?;
        if records.is_empty() {
            return Ok(());
        }
        accounts.journal().commit(with_deletes(Change::new(), records.into_iter().map(|(key, _)| key))).await?;
    }
}

fn with_deletes(change: Change, keys: impl IntoIterator<Item = RecordKey>) -> Change {
    keys.into_iter().fold(change, |change, key| change.delete(key, Expect::Anything))
}
