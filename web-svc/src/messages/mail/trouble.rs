//! Pauses all mails while there is trouble with the sender. The cause is a record, so every web service can show it.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::{Store, StoreError},
};
use triton_records::{OutboxRecord, RecordKey};

use super::failure::{
    Failure,
    FailureKind::{Busy, Deferred, Rejected, Timeout, Unreachable},
    Step,
};

/// The pauses after failures in a row that usually end by themselves.
const SHORT_PAUSE_SECONDS: [i64; 5] = [5, 15, 45, 120, 300];
/// The pauses after the others. fail2ban bans an address after five failed sign-ins in ten minutes.
const LONG_PAUSE_SECONDS: [i64; 4] = [60, 180, 600, 1800];
/// Administrators hear of a failure that usually ends by itself only after this time.
pub const PATIENCE: SignedDuration = SignedDuration::from_mins(2);
/// Every waiting mail is tried again within this time. So trouble without a further failure is over.
const FORGOTTEN_AFTER: SignedDuration = SignedDuration::from_hours(3);
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The failures since the last accepted mail.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Trouble {
    /// The last problem and its solution, in English.
    pub advice: String,
    pub next_attempt_at: Timestamp,
    failures: usize,
    pub shown_from: Timestamp,
}

impl Trouble {
    pub(super) async fn read(store: &Store) -> Result<Option<Self>, StoreError> {
        Ok(store.get(&RecordKey::mail_trouble()).await?.map(|stored| stored.value))
    }

    /// The trouble that administrators need to know, with the number of waiting mails.
    pub(crate) async fn shown(store: &Store) -> Result<Option<(Self, u32)>, StoreError> {
        let now = store.now();
        let is_shown = |trouble: &Self| trouble.shown_from <= now && trouble.is_recent(now);
        let Some(trouble) = Self::read(store).await?.filter(is_shown) else {
            return Ok(None);
        };
        let (waiting, _) = store.waiting_messages(OutboxRecord::MAIL).await?;
        Ok((waiting > 0).then_some((trouble, waiting)))
    }

    /// The trouble after one more failure. `is_repeated` is true if the server has refused this mail before.
    pub fn after(earlier: Option<&Self>, failure: &Failure, is_repeated: bool, now: Timestamp) -> Self {
        let earlier = earlier.filter(|earlier| earlier.is_recent(now));
        let failures = earlier.map_or(0, |earlier| earlier.failures);
        let is_passing = matches!(failure.kind, Unreachable | Timeout | Busy | Deferred);
        // The server may fail only with this mail, which must not hold up the others.
        let may_be_alone = matches!(failure.kind, Rejected | Deferred) && failure.step >= Step::Recipient;
        let pauses: &[i64] = match (is_passing, may_be_alone) {
            (_, true) if is_repeated => &[0],
            (_, true) => &SHORT_PAUSE_SECONDS[..1],
            (true, false) => &SHORT_PAUSE_SECONDS,
            (false, false) => &LONG_PAUSE_SECONDS,
        };
        let shown_from = if is_passing { now + PATIENCE } else { now };
        let answer = failure.cause.as_ref().map(|cause| format!(" The cause: \"{}\".", without_addresses(cause)));
        Self {
            advice: format!("{}{}", failure.kind.advice(), answer.unwrap_or_default()),
            next_attempt_at: now + SignedDuration::from_secs(pauses[failures.min(pauses.len() - 1)]),
            failures: failures + 1,
            shown_from: earlier.map_or(shown_from, |earlier| earlier.shown_from.min(shown_from)),
        }
    }

    fn is_recent(&self, now: Timestamp) -> bool {
        now < self.next_attempt_at + FORGOTTEN_AFTER
    }

    pub(super) fn save(&self) -> Result<Change, JournalError> {
        Change::new().put(RecordKey::mail_trouble(), Expect::Anything, self)
    }

    /// Lets the mails go on.
    pub(super) fn end() -> Change {
        Change::new().delete(RecordKey::mail_trouble(), Expect::Anything)
    }
}

/// Waits until the pause is over, or a test mail has ended it. Only the process that has failed waits, so a restart with
/// other flags tries at once.
pub(crate) async fn wait_out(store: &Store) {
    while let Ok(Some(trouble)) = Trouble::read(store).await
        && store.now() < trouble.next_attempt_at
    {
        store.clock().sleep(CHECK_INTERVAL).await;
    }
}

/// The record may outlast a person, so it names none.
fn without_addresses(cause: &str) -> String {
    let words: Vec<&str> = cause.split_whitespace().map(|word| if word.contains('@') { "…" } else { word }).collect();
    words.join(" ")
}
