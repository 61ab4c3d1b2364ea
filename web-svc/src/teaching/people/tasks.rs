//! Marks handovers, removals and the end of a year while they run, and finishes them after a crash.

use std::{mem::discriminant, time::Duration};

use futures_util::future::BoxFuture;
use jiff::SignedDuration;
use tokio_util::sync::CancellationToken;
use triton_accounts::Identity;
use triton_api::{ProblemType, clock};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect},
    store::{LoanScope, Stored},
};
use triton_records::{RecordKey, Task, TaskRecord};
use uuid::Uuid;

use super::{handover::Leaver, removal, year_end};
use crate::app::App;

const ROUND_INTERVAL: Duration = Duration::from_secs(10);
/// A process also drops a task when its client disconnects, or during an outage. Two runners at once do no harm.
const TAKEN_OVER_AFTER: SignedDuration = SignedDuration::from_mins(10);
const OPERATOR: Identity = Identity::Operator { is_signed: true };

/// Runs `work` under the mark of its task.
pub(super) async fn marked<T>(
    app: &App,
    caller: &Identity,
    task: Task,
    work: BoxFuture<'_, Result<T, ApiError>>,
) -> Result<T, ApiError> {
    // The mark must not revive loans that have lapsed before it.
    end_lapsed_loans(app, &task).await?;
    let key = RecordKey::task(task.leaver(), &Uuid::now_v7().simple().to_string());
    let record =
        TaskRecord { v: 1, began_at: clock::now(), task, by: caller.user_id(), process: app.process_id.to_string() };
    let earlier = marks_like(app, &record.task).await?;
    app.journal.commit(Change::new().put(key.clone(), Expect::Absent, &record)?).await?;
    let result = work.await;
    // A task that was refused must not happen later. Otherwise, this request takes the place of earlier ones.
    let ended = match &result {
        Ok(_) => [earlier, vec![key]].concat(),
        Err(error) if is_outage(error) => earlier,
        Err(_) => vec![key],
    };
    end(app, &record.task, ended).await?;
    result
}

/// The keys of the marks with the same kind of task for the same person.
async fn marks_like(app: &App, task: &Task) -> Result<Vec<RecordKey>, ApiError> {
    let marks = app.store.list::<TaskRecord>(&RecordKey::tasks_prefix(task.leaver()), u32::MAX).await?;
    let alike = marks.into_iter().filter(|(_, mark)| discriminant(&mark.value.task) == discriminant(task));
    Ok(alike.map(|(key, _)| key).collect())
}

fn is_outage(error: &ApiError) -> bool {
    error.kind() == ProblemType::Unavailable
}

async fn end(app: &App, task: &Task, marks: Vec<RecordKey>) -> Result<(), ApiError> {
    for key in marks {
        app.journal.commit(Change::new().delete(key, Expect::Anything)).await?;
    }
    end_lapsed_loans(app, task).await
}

async fn end_lapsed_loans(app: &App, task: &Task) -> Result<(), ApiError> {
    let Some(leaver) = task.leaver() else { return Ok(()) };
    app.accounts.end_unentitled_loans(LoanScope::By(leaver)).await
}

/// Finishes the tasks that no process runs any more. Only the leader runs this.
pub(crate) struct InterruptedTasks {
    app: App,
    has_started: bool,
}

impl BackgroundWork for InterruptedTasks {
    const NAME: &'static str = "finish interrupted tasks";

    async fn wait(&mut self) {
        if std::mem::replace(&mut self.has_started, true) {
            clock::sleep(ROUND_INTERVAL).await;
        }
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Some(Err(error)) = stop.run_until_cancelled(Box::pin(round(&self.app))).await {
            tracing::warn!(?error, "cannot finish interrupted tasks; the next round tries again");
        }
    }
}

impl InterruptedTasks {
    pub(crate) fn new(app: App) -> Self {
        Self { app, has_started: false }
    }
}

async fn round(app: &App) -> Result<(), ApiError> {
    for prefix in [RecordKey::LEAVERS_PREFIX, &RecordKey::tasks_prefix(None)] {
        // The latest request comes first, and ends the earlier ones.
        for (key, _) in app.store.list::<TaskRecord>(prefix, u32::MAX).await?.into_iter().rev() {
            let Some(Stored { value: record, .. }) = app.store.get::<TaskRecord>(&key).await? else { continue };
            if app.membership.is_live(&record.process) && clock::now() < record.began_at + TAKEN_OVER_AFTER {
                continue;
            }
            match Box::pin(repeat(app, &record)).await {
                Ok(()) => tracing::info!(task = ?record.task, "an interrupted task has ended"),
                Err(error) if is_outage(&error) => return Err(error),
                Err(error) => tracing::warn!(task = ?record.task, ?error, "an interrupted task is no longer possible"),
            }
            end(app, &record.task, vec![key]).await?;
        }
    }
    Ok(())
}

/// Acts with the rights that the caller has now.
async fn repeat(app: &App, record: &TaskRecord) -> Result<(), ApiError> {
    let caller = match record.by {
        Some(id) => app.accounts.identity_of(id).await?.unwrap_or(Identity::ANYBODY),
        None => OPERATOR,
    };
    match record.task.clone() {
        Task::Handover { person, handover } if record.by == Some(person) && !caller.is_admin() => {
            Leaver::oneself(app, &caller, person).hand_over(handover).await
        }
        Task::Handover { person, handover } => Leaver::find(app, &caller, person).await?.hand_over(handover).await,
        // The removal has not begun, or somebody has enabled the account again.
        Task::Removal { person, .. } if app.accounts.user(person).await?.is_none_or(|user| !user.disabled) => Ok(()),
        // Administrators who remove themselves have no rights left.
        Task::Removal { person, removal } if record.by == Some(person) => {
            removal::remove(app, &OPERATOR, person, removal).await
        }
        Task::Removal { person, removal } => removal::remove(app, &caller, person, removal).await,
        Task::YearEnd => {
            caller.require_admin()?;
            year_end::finish(app, caller).await.map(drop)
        }
    }
}
