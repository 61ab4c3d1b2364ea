//! Keeps an earlier copy of the records from sending anything old.

use serde::de::IgnoredAny;
use triton_metadata::{
    journal::{CHANGE_OPS_MAX, Change, Expect, Journal, JournalError},
    store::Store,
};
use triton_records::RecordKey;

use crate::messages::webhooks;

/// Deletes the messages of a copy and its progress of mails, because they were probably sent after it was made. Also pauses its
/// webhooks. A backup needs none of this, because it has no such records, and its restore pauses the webhooks.
pub(crate) async fn silence(store: &Store, journal: &dyn Journal) -> Result<(), JournalError> {
    for prefix in ["outbox/", "cluster/notice-mails-", RecordKey::GRADES_QUEUED_PREFIX] {
        let records = store.list::<IgnoredAny>(prefix, u32::MAX).await.map_err(JournalError::Unavailable)?;
        for batch in records.chunks(CHANGE_OPS_MAX) {
            let change =
                batch.iter().fold(Change::new(), |change, (key, _)| change.delete(key.clone(), Expect::Anything));
            journal.commit(change).await?;
        }
    }
    webhooks::pause_restored(store, journal).await
}
