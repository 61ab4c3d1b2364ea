//! Runs the steps of a year's end. [`triton_accounts::year_end`] plans them, and keeps the progress.

use triton_accounts::{
    Identity,
    year_end::{Step, YearRecord},
};
use triton_api::{
    CollectionId, ProblemType, UserId,
    rest::{
        account::Role,
        collection::CollectionPatch,
        people::{Handover, Removal},
        year_end::YearRun,
    },
};
use triton_http::ApiError;
use triton_metadata::store::Stored;
use triton_records::Task;

use super::{handover::Leaver, removal, tasks};
use crate::{base::http::etag::Precondition, library::collections, teaching::Teaching};

/// The number of conflicts in a row after which a runner gives up. Concurrent runners get in each other's way.
const CONFLICTS_MAX: u32 = 3;

/// Runs the remaining steps, also if the client disconnects.
pub(crate) async fn finish(app: &Teaching, caller: Identity) -> Result<YearRun, ApiError> {
    tasks::run(app, &caller, Task::YearEnd).await?;
    Ok(last(app).await?.value.view())
}

pub(super) async fn run_steps(app: &Teaching, caller: &Identity) -> Result<(), ApiError> {
    caller.require_admin()?;
    let (mut run, mut conflicts) = (last(app).await?, 0);
    while let Some(step) = run.value.next_step() {
        if app.shutdown.is_cancelled() {
            return Err(ApiError::new(ProblemType::Unavailable, "The service stops. It continues when it is back."));
        }
        let result = Box::pin(run_step(app, caller, &run, step)).await;
        let now = last(app).await?;
        match result {
            Err(error) if now.revision == run.revision => {
                conflicts += 1;
                if error.kind() != ProblemType::Conflict || conflicts == CONFLICTS_MAX {
                    return Err(error);
                }
            }
            // After an error, another request has finished the step.
            Ok(()) | Err(_) => conflicts = 0,
        }
        run = now;
    }
    Ok(())
}

async fn last(app: &Teaching) -> Result<Stored<YearRecord>, ApiError> {
    let last = app.accounts.last_year_end().await?;
    last.ok_or_else(|| ApiError::new(ProblemType::Conflict, "No end of the year has begun."))
}

async fn run_step(app: &Teaching, caller: &Identity, run: &Stored<YearRecord>, step: &Step) -> Result<(), ApiError> {
    match step {
        Step::Leavers { ids, heir, removal } => {
            for id in ids {
                // Somebody may have cancelled the run, and a removal cannot be undone.
                if last(app).await?.revision != run.revision {
                    return Ok(());
                }
                let result = Box::pin(dismiss(app, caller, *id, *heir, *removal)).await;
                // Another request may have removed the person meanwhile.
                if app.accounts.user(*id).await?.is_some() {
                    result?;
                }
            }
        }
        Step::Archive { ids } => {
            for id in ids {
                archive(app, caller, *id).await?;
            }
        }
        Step::EndShares { .. } | Step::Dissolve { .. } | Step::Move { .. } => {}
    }
    app.accounts.finish_year_step(caller, run).await
}

async fn dismiss(
    app: &Teaching,
    caller: &Identity,
    id: UserId,
    heir: UserId,
    steps: Option<Removal>,
) -> Result<(), ApiError> {
    // A leaver may have become an administrator since the plan.
    if app.accounts.user(id).await?.is_none_or(|user| user.role == Role::Admin) {
        return Ok(());
    }
    let heir = app.accounts.user(heir).await?.ok_or_else(|| {
        let detail = "The heir of the leavers was removed. Cancel this run, and plan the rest with another heir.";
        ApiError::new(ProblemType::Unprocessable, detail)
    })?;
    Leaver::find(app, caller, id).await?.hand_over(Handover { owner: Some(heir.name), keep_links: true }).await?;
    match steps {
        Some(steps) => removal::remove(app, caller, id, steps).await,
        None => app.accounts.disable_leaver(caller, id).await,
    }
}

async fn archive(app: &Teaching, caller: &Identity, id: CollectionId) -> Result<(), ApiError> {
    if app.store.collection(id).await?.is_some_and(|collection| !collection.value.is_archived) {
        let patch = CollectionPatch { archived: Some(true), ..CollectionPatch::default() };
        collections::edit(app, caller, id, &patch, &Precondition::default()).await?;
    }
    Ok(())
}
