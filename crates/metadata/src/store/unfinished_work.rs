//! Finds work of many commits that has begun, and has not ended.

use triton_api::{UserId, clock};
use triton_records::{RecordKey, WorkKind, WorkMark};

use super::{Store, StoreError};

impl Store {
    /// The mark of such work, if it is unfinished.
    pub async fn unfinished(&self, kind: WorkKind) -> Result<Option<WorkMark>, StoreError> {
        let mark = match kind {
            WorkKind::Handover => {
                self.list::<WorkMark>(RecordKey::LEAVERS_PREFIX, 1).await?.pop().map(|(_, mark)| mark)
            }
            WorkKind::YearEnd => self.get(&RecordKey::year_end()).await?,
            WorkKind::Import => self.get(&RecordKey::metadata_import()).await?,
            WorkKind::Restore => self.get(&RecordKey::restore()).await?,
        };
        Ok(mark.map(|mark| mark.value).filter(|mark| mark.is_unfinished(kind, clock::now())))
    }

    /// Returns true during an import or a restore. They write some records before those to which they refer, so nothing may be
    /// deleted for a missing owner.
    pub async fn is_receiving_records(&self) -> Result<bool, StoreError> {
        Ok(self.unfinished(WorkKind::Restore).await?.is_some() || self.unfinished(WorkKind::Import).await?.is_some())
    }

    /// Returns true while a person's belongings are being handed over, or the person is being removed.
    pub async fn is_leaving(&self, person: UserId) -> Result<bool, StoreError> {
        Ok(!self.list::<WorkMark>(&RecordKey::tasks_prefix(Some(person)), 1).await?.is_empty())
    }
}
