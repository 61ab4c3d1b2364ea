//! Runs handovers, removals, changes of groups and the end of a year.
//!
//! A task outlives its request. Each person has a queue of tasks, and so have the groups and the end of a year. Only the first
//! task of a queue runs. After a crash or an outage, the next task or a round of any web service finishes it.
//!
//! If a person's task is refused midway, its mark leaves the queue and becomes a *stopped* one, which warns the administrators.
//! A renaming and the end of a year show this in their own records.

use std::{collections::BTreeSet, time::Duration};

use futures_util::{FutureExt as _, future::BoxFuture};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tracing::Instrument as _;
use triton_accounts::Identity;
use triton_api::{ProblemType, UserId};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect},
    store::{StoreError, wait_for_change},
};
use triton_records::{RecordKey, Task, TaskRecord};

use super::{
    handover::Leaver,
    removal,
    task_marks::{HeldMark, in_order},
    year_end,
};
use crate::teaching::Teaching;

const ROUND_INTERVAL: Duration = Duration::from_secs(10);
/// The longest wait for earlier tasks.
const WAIT_MAX: Duration = Duration::from_secs(10 * 60);
/// No record changes when a runner dies, so waiting tasks also look at this interval.
const RUNNER_CHECK_INTERVAL: Duration = Duration::from_secs(1);
const OPERATOR: Identity = Identity::Operator { is_signed: true };

/// Runs a task after the earlier ones of its queue. It continues if the future is dropped.
pub(super) fn run(app: &Teaching, caller: &Identity, task: Task) -> BoxFuture<'static, Result<(), ApiError>> {
    let running = app.tasks.spawn(run_in_order(app.clone(), caller.clone(), task).in_current_span().boxed());
    async { running.await.map_err(ApiError::internal)? }.boxed()
}

/// Returns true if the person may still have videos that were meant for an heir.
pub(super) async fn has_stopped_handover(app: &Teaching, person: UserId) -> Result<bool, StoreError> {
    let stopped = app.store.get::<TaskRecord>(&RecordKey::stopped_task(person)).await?;
    Ok(stopped.is_some_and(
        |stopped| matches!(stopped.value.task, Task::Handover { handover, .. } if handover.owner.is_some()),
    ))
}

async fn run_in_order(app: Teaching, caller: Identity, task: Task) -> Result<(), ApiError> {
    let is_repeated = in_order(&app, &task.queue()).await?.iter().any(|(_, mark)| mark.value.task == task);
    let mark = HeldMark::add(&app, &caller, task).await?;
    if let Err(error) = finish_earlier(&app, &mark).await {
        mark.end(Change::new()).await?;
        return Err(error);
    }
    match finish(&app, &caller, mark).await {
        // The earlier request has removed the person, or freed the name of the group.
        Err(error) if is_repeated && error.kind() == ProblemType::NotFound => Ok(()),
        result => result,
    }
}

/// Waits until this mark is the first of its queue, and runs the earlier tasks that have no runner.
async fn finish_earlier(app: &Teaching, own: &HeldMark<'_>) -> Result<(), ApiError> {
    let queue = own.record.task.queue();
    let mut changes = app.store.subscribe();
    while let Some(first) = in_order(app, &queue).await?.into_iter().next() {
        if first.0 == own.key && !first.1.value.is_resumed {
            return Ok(());
        }
        if app.shutdown.is_cancelled() || app.now() > own.record.began_at + WAIT_MAX {
            break;
        }
        if let Some(earlier) = HeldMark::take_over(app, first, Duration::ZERO).await? {
            resume(app, earlier).await?;
        } else {
            let change = wait_for_change(&mut changes, |key| key.as_str().starts_with(&queue));
            timeout(RUNNER_CHECK_INTERVAL, change).await.ok();
        }
    }
    Err(ApiError::new(ProblemType::Unavailable, "An earlier change has not finished yet. Try again in a while."))
}

/// Does the work, and ends the mark. After an outage, the mark stays for the next attempt.
async fn finish(app: &Teaching, caller: &Identity, mark: HeldMark<'_>) -> Result<(), ApiError> {
    let TaskRecord { task, is_resumed, .. } = &mark.record;
    let result = work(app, caller, task).boxed().await;
    let mut change = Change::new();
    match (&result, task.leaver()) {
        (Err(error), _) if is_outage(error) => return result,
        (Ok(()), Some(person)) if replaces_stopped(app, person, task).await? => {
            change = change.delete(RecordKey::stopped_task(person), Expect::Anything);
        }
        (Err(error), Some(person)) if has_work_left(app, task).await? && !has_stopped_handover(app, person).await? => {
            tracing::warn!(?task, ?error, "a task has stopped; an administrator has to repeat it");
            change = change.put(RecordKey::stopped_task(person), Expect::Anything, &mark.record)?;
        }
        (Err(error), _) if *is_resumed => tracing::warn!(?task, ?error, "an interrupted task is no longer possible"),
        _ => {}
    }
    mark.end(change).await?;
    result
}

async fn work(app: &Teaching, caller: &Identity, task: &Task) -> Result<(), ApiError> {
    match task {
        Task::Handover { person, handover } if caller.user_id() == Some(*person) && !caller.is_admin() => {
            Leaver::oneself(app, caller, *person).pass_everything(handover).await
        }
        Task::Handover { person, handover } => {
            Leaver::find(app, caller, *person).await?.pass_everything(handover).await
        }
        Task::Removal { person, removal } => removal::disable_and_delete(app, caller, *person, *removal).await,
        Task::YearEnd => year_end::run_steps(app, caller).await,
        Task::Group { name, change } => app.accounts.change_group(caller, name, change).await,
    }
}

/// Acts with the rights that the caller has now. It fails only during an outage.
async fn resume(app: &Teaching, mark: HeldMark<'_>) -> Result<(), ApiError> {
    let TaskRecord { task, by, .. } = &mark.record;
    if !has_work_left(app, task).await? {
        tracing::info!(?task, "an interrupted task ends: its person is gone, or their account is not disabled");
        return mark.end(Change::new()).await;
    }
    tracing::info!(?task, "an interrupted task continues");
    let caller = match (task, by) {
        // Administrators who remove themselves have no rights left.
        (Task::Removal { person, .. }, Some(by)) if by == person => OPERATOR,
        (_, Some(by)) => app.accounts.identity_of(*by).await?.unwrap_or(Identity::ANYBODY),
        (_, None) => OPERATOR,
    };
    finish(app, &caller, mark).await.or_else(|error| if is_outage(&error) { Err(error) } else { Ok(()) })
}

/// A removal counts only while the account is disabled. Otherwise it has not begun, or somebody has cancelled it.
async fn has_work_left(app: &Teaching, task: &Task) -> Result<bool, StoreError> {
    let Some(person) = task.leaver() else { return Ok(true) };
    let is_removal = matches!(task, Task::Removal { .. });
    Ok(app.accounts.user(person).await?.is_some_and(|user| user.disabled || !is_removal))
}

/// A handover of links alone leaves the videos with the person, so it only makes up for another one of its kind.
async fn replaces_stopped(app: &Teaching, person: UserId, task: &Task) -> Result<bool, StoreError> {
    let is_for_links = |task: &Task| matches!(task, Task::Handover { handover, .. } if handover.owner.is_none());
    let stopped = app.store.get::<TaskRecord>(&RecordKey::stopped_task(person)).await?;
    Ok(!is_for_links(task) || stopped.is_some_and(|stopped| is_for_links(&stopped.value.task)))
}

fn is_outage(error: &ApiError) -> bool {
    error.kind() == ProblemType::Unavailable
}

/// Finishes the tasks that have no runner. Every web service runs this, because only it knows which of its own have none.
pub(crate) struct InterruptedTasks {
    app: Teaching,
    has_started: bool,
}

impl BackgroundWork for InterruptedTasks {
    const NAME: &'static str = "finish interrupted tasks";

    async fn wait(&mut self) {
        if std::mem::replace(&mut self.has_started, true) {
            self.app.clock().sleep(ROUND_INTERVAL).await;
        }
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Some(Err(error)) = stop.run_until_cancelled(Box::pin(round(&self.app))).await {
            tracing::warn!(?error, "cannot finish interrupted tasks; the next round tries again");
        }
    }
}

impl InterruptedTasks {
    pub(crate) fn new(app: Teaching) -> Self {
        Self { app, has_started: false }
    }
}

async fn round(app: &Teaching) -> Result<(), ApiError> {
    for (key, stopped) in app.store.list::<TaskRecord>(RecordKey::STOPPED_TASKS_PREFIX, u32::MAX).await? {
        if !has_work_left(app, &stopped.value.task).await? {
            app.journal.commit(Change::new().delete(key, Expect::At(stopped.revision))).await?;
        }
    }
    let marks = app.store.list::<TaskRecord>(RecordKey::TASKS_PREFIX, u32::MAX).await?;
    let queues: BTreeSet<String> = marks.iter().map(|(_, mark)| mark.value.task.queue()).collect();
    for queue in queues {
        while let Some(first) = in_order(app, &queue).await?.into_iter().next() {
            let Some(mark) = HeldMark::take_over(app, first, WAIT_MAX).await? else { break };
            if let Err(error) = resume(app, mark).await {
                tracing::warn!(queue, ?error, "cannot finish an interrupted task; a later round tries again");
                break;
            }
        }
    }
    Ok(())
}
