//! Counts wrong passwords for all web services of an installation together.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::rest::account::folded_name;
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::RecordKey;

use super::login_limits::{Guesser, MEMORY, WRONG_MAX, too_many};
use crate::Accounts;

/// The wrong passwords of one guesser for one user name or share link.
#[derive(Debug, Serialize, Deserialize)]
struct WrongPasswordsRecord {
    v: u32,
    count: u32,
    expires_at: Timestamp,
}

/// The shared count of one guesser for one user name or share link.
pub(crate) struct WrongPasswords<'a> {
    accounts: &'a Accounts,
    key: RecordKey,
}

impl<'a> WrongPasswords<'a> {
    /// `None` if there is only one web service, which counts in its memory.
    pub(crate) fn of(accounts: &'a Accounts, subject: &str, guesser: &Guesser) -> Option<Self> {
        let text = format!("{guesser}\n{}", folded_name(subject));
        let digest = blake3::hash(text.as_bytes()).to_hex();
        let key = RecordKey::wrong_passwords(digest.get(..32).unwrap_or(&digest));
        (!accounts.membership().is_alone()).then_some(Self { accounts, key })
    }

    /// Returns an error if there were too many.
    pub(crate) async fn check(&self) -> Result<(), ApiError> {
        let is_full = self.current().await?.is_some_and(|record| record.value.count >= WRONG_MAX);
        if is_full { Err(too_many()) } else { Ok(()) }
    }

    /// Counts one. Without a quorum of etcd, only the memory of this web service counts.
    pub(crate) async fn add(&self) {
        let added = decide(self.accounts.journal(), || async {
            let stored = self.accounts.store().get::<WrongPasswordsRecord>(&self.key).await?;
            let expect = stored.as_ref().map_or(Expect::Absent, |stored| Expect::At(stored.revision));
            let now = self.accounts.now();
            let current = stored.map(|stored| stored.value).filter(|record| record.expires_at > now);
            let memory = SignedDuration::try_from(MEMORY).unwrap_or(SignedDuration::MAX);
            let mut record = current.unwrap_or(WrongPasswordsRecord { v: 1, count: 0, expires_at: now + memory });
            record.count += 1;
            Ok::<_, ApiError>(((), Some(Change::new().put(self.key.clone(), expect, &record)?)))
        });
        if let Err(error) = added.await {
            tracing::debug!(?error, "cannot count a wrong password for the other web services");
        }
    }

    /// Forgets them after the right password. Without a quorum of etcd, the person can go on nevertheless.
    pub(crate) async fn clear(&self) -> Result<(), ApiError> {
        if self.current().await?.is_none() {
            return Ok(());
        }
        let change = Change::new().delete(self.key.clone(), Expect::Anything);
        if let Err(error) = self.accounts.journal().commit(change).await {
            tracing::debug!(%error, "cannot forget wrong passwords");
        }
        Ok(())
    }

    async fn current(&self) -> Result<Option<Stored<WrongPasswordsRecord>>, ApiError> {
        let record = self.accounts.store().get::<WrongPasswordsRecord>(&self.key).await?;
        Ok(record.filter(|record| record.value.expires_at > self.accounts.now()))
    }
}
