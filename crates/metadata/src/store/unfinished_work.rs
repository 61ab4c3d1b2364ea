//! Finds work of many commits that has begun, and has not ended.

use triton_api::UserId;
use triton_records::{RecordKey, WorkKind, WorkMark};

use super::{During, Store, StoreError};

impl Store {
    /// The mark of such work, if it is unfinished.
    pub async fn unfinished(&self, kind: WorkKind) -> Result<Option<WorkMark>, StoreError> {
        let mark = match kind {
            WorkKind::Handover => return self.first_mark(RecordKey::LEAVERS_PREFIX).await,
            WorkKind::StoppedHandover => return self.first_mark(RecordKey::STOPPED_TASKS_PREFIX).await,
            WorkKind::GroupChange => {
                let unmarked = self.has_unfinished_renaming().await?.then(WorkMark::default);
                return Ok(self.first_mark(RecordKey::GROUP_TASKS_PREFIX).await?.or(unmarked));
            }
            WorkKind::YearEnd => self.get::<WorkMark>(&RecordKey::year_end()).await?,
            WorkKind::Import => self.get(&RecordKey::metadata_import()).await?,
            WorkKind::Restore => self.get(&RecordKey::restore()).await?,
        };
        Ok(mark.map(|mark| mark.value).filter(|mark| mark.is_unfinished(kind, self.now())))
    }

    /// Returns true during an import or a restore. They write some records before those to which they refer, so nothing may be
    /// deleted for a missing owner.
    pub async fn is_receiving_records(&self) -> Result<bool, StoreError> {
        Ok(self.unfinished(WorkKind::Restore).await?.is_some() || self.unfinished(WorkKind::Import).await?.is_some())
    }

    /// Returns true while a person's belongings are being handed over, or the person is being removed.
    pub async fn is_leaving(&self, person: UserId) -> Result<bool, StoreError> {
        Ok(self.first_mark(&RecordKey::tasks_prefix(Some(person))).await?.is_some())
    }

    async fn first_mark(&self, prefix: &str) -> Result<Option<WorkMark>, StoreError> {
        Ok(self.list(prefix, 1).await?.pop().map(|(_, mark)| mark.value))
    }

    /// Also finds a renaming without a task, such as one from a backup. The end of a year reports its own renamings.
    async fn has_unfinished_renaming(&self) -> Result<bool, StoreError> {
        let query = sqlx::query(
            "SELECT 1 FROM records WHERE key >= 'group/' AND key < 'group0' AND value ->> 'renamed_to' IS NOT NULL
             AND NOT EXISTS (SELECT 1 FROM records WHERE key = ? AND value ->> 'ended_at' IS NULL) LIMIT 1",
        );
        let row = query.bind(RecordKey::year_end().to_string()).fetch_optional(&self.readers).await;
        Ok(row.during("looking for unfinished renamings")?.is_some())
    }
}
