//! Keeps the marks of tasks in order, and gives each one a single runner.

use std::{
    collections::HashSet,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use triton_accounts::Identity;
use triton_api::UnknownFields;
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, JournalError, Revision},
    store::{LoanScope, StoreError, Stored},
};
use triton_records::{RecordKey, Task, TaskRecord};
use uuid::Uuid;

use crate::teaching::Teaching;

/// After an outage, the caller has this time from the start of a task to repeat or cancel it.
const RETRY_AFTER: Duration = Duration::from_secs(60);

pub(super) type Mark = (RecordKey, Stored<TaskRecord>);

/// The marks for which this process has a runner. Cloning is cheap.
#[derive(Clone, Default)]
pub(crate) struct HeldMarks(Arc<Mutex<HashSet<RecordKey>>>);

/// The right to run a task. Dropping it leaves the mark for the next runner.
pub(super) struct HeldMark<'a> {
    app: &'a Teaching,
    pub(super) key: RecordKey,
    pub(super) record: TaskRecord,
    revision: Revision,
}

/// The marks of a queue in the order of their commits, which is the same for all web services.
pub(super) async fn in_order(app: &Teaching, queue: &str) -> Result<Vec<Mark>, StoreError> {
    let mut marks = app.store.list::<TaskRecord>(queue, u32::MAX).await?;
    marks.sort_by_key(|(_, mark)| (!mark.value.is_resumed, mark.revision));
    Ok(marks)
}

impl<'a> HeldMark<'a> {
    /// Adds a task to the end of its queue.
    pub(super) async fn add(app: &'a Teaching, caller: &Identity, task: Task) -> Result<Self, ApiError> {
        // The mark must not revive loans that have lapsed before it.
        end_lapsed_loans(app, &task).await?;
        let key = RecordKey::task(&task, &Uuid::now_v7().simple().to_string());
        let record = TaskRecord {
            v: 1,
            began_at: app.now(),
            task,
            by: caller.user_id(),
            process: app.process_id.to_string(),
            outlives_request: true,
            is_resumed: false,
            rest: UnknownFields::new(),
        };
        app.held_marks.keys().insert(key.clone());
        Ok(Self { app, key, record, revision: Revision::default() }.commit(Expect::Absent).await?)
    }

    /// Takes the first mark of a queue, unless it has a runner.
    ///
    /// A live process of version 0.4.0 may have dropped its task, so it keeps the mark only for `patience`.
    pub(super) async fn take_over(
        app: &'a Teaching,
        mark: Mark,
        patience: Duration,
    ) -> Result<Option<Self>, JournalError> {
        let (key, Stored { value: record, revision }) = mark;
        let is_left_to_process = if record.outlives_request {
            *record.process != *app.process_id || app.now() < record.began_at + patience.min(RETRY_AFTER)
        } else {
            app.now() < record.began_at + patience
        };
        if is_left_to_process && app.membership.is_live(&record.process) {
            return Ok(None);
        }
        if !app.held_marks.keys().insert(key.clone()) {
            return Ok(None);
        }
        let process = app.process_id.to_string();
        let record = TaskRecord { process, outlives_request: true, is_resumed: true, ..record };
        unless_taken(Self { app, key, record, revision }.commit(Expect::At(revision)).await)
    }

    /// Deletes the mark together with `change`, unless another process has taken it over.
    pub(super) async fn end(self, change: Change) -> Result<(), ApiError> {
        unless_taken(self.app.journal.commit(change.delete(self.key.clone(), Expect::At(self.revision))).await)?;
        end_lapsed_loans(self.app, &self.record.task).await
    }

    async fn commit(mut self, expect: Expect) -> Result<Self, JournalError> {
        self.revision = self.app.journal.commit(Change::new().put(self.key.clone(), expect, &self.record)?).await?;
        Ok(self)
    }
}

impl Drop for HeldMark<'_> {
    fn drop(&mut self) {
        self.app.held_marks.keys().remove(&self.key);
    }
}

impl HeldMarks {
    fn keys(&self) -> MutexGuard<'_, HashSet<RecordKey>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn unless_taken<T>(result: Result<T, JournalError>) -> Result<Option<T>, JournalError> {
    match result {
        Err(JournalError::Conflict { .. }) => Ok(None),
        result => result.map(Some),
    }
}

async fn end_lapsed_loans(app: &Teaching, task: &Task) -> Result<(), ApiError> {
    let Some(leaver) = task.leaver() else { return Ok(()) };
    app.accounts.end_unentitled_loans(LoanScope::By(leaver)).await
}
