//! Delivers mails, events and grades at least once.
//!
//! A message is a record, committed with its cause. Only the leader delivers, so two web services send no doubles. It deletes the
//! record after the receiver has accepted the message: a crash in between repeats it with the same id. Each receiver has its own
//! task, so a dead one delays no other.

mod fan_out;
pub(crate) mod restored;

use std::{collections::HashMap, time::Duration};

use jiff::SignedDuration;
use tokio::{sync::broadcast, time::sleep};
use tokio_util::{sync::CancellationToken, task::AbortOnDropHandle};
use triton_api::RecordKind;
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::{Changed, Stored, wait_for_change},
};
use triton_records::OutboxRecord;

use crate::{
    base::events::attempt::{Attempt, Outcome},
    messages::{Messages, mail, webhooks},
    teaching::lti::scores,
};

/// The maximum number of messages that wait for one receiver.
pub(crate) const WAITING_MAX: u32 = triton_accounts::mail::WAITING_MAILS_MAX;
/// The pause after a message's first failure. Each further one is three times as long.
const FIRST_PAUSE: Duration = Duration::from_secs(5);
const PAUSE_MAX: Duration = Duration::from_secs(2 * 60 * 60);
const POSTPONED_FOR: SignedDuration = SignedDuration::from_secs(60);
/// The pause of a whole queue after a failure. It limits the commits that a dead receiver causes.
const QUEUE_PAUSE: Duration = Duration::from_secs(2);
/// The longest time until a message whose time has come is noticed.
const ROUND_INTERVAL: Duration = Duration::from_secs(1);
/// The time for which a stopping leader waits for running deliveries. The next one would repeat them.
const STOP_GRACE: Duration = Duration::from_secs(2);

/// Starts a task for each receiver with due messages. Only the leader runs this.
pub(crate) struct Courier {
    app: Messages,
    changes: broadcast::Receiver<Changed>,
    queues: HashMap<String, AbortOnDropHandle<()>>,
}

impl Courier {
    /// Delivers until `app.shutdown`.
    pub(crate) async fn run(app: Messages, panics: metrics::Counter) {
        let (stop, changes) = (app.shutdown.clone(), app.store.subscribe());
        let mut courier = Self { app, changes, queues: HashMap::new() };
        triton_http::background::run_counted(&mut courier, stop, panics).await;
        tokio::time::timeout(STOP_GRACE, futures_util::future::join_all(courier.queues.into_values())).await.ok();
    }
}

impl BackgroundWork for &mut Courier {
    const NAME: &'static str = "deliver mails and events";

    async fn wait(&mut self) {
        // Both are cancel safe: a broadcast receiver and a timer.
        tokio::select! {
            () = wait_for_change(&mut self.changes, |key| key.kind() == RecordKind::Outbox) => {}
            () = sleep(ROUND_INTERVAL) => {}
        }
    }

    async fn work(&mut self, _: &CancellationToken) {
        if let Some(smtp) = &self.app.smtp {
            smtp.close_if_idle().await;
        }
        self.queues.retain(|_, queue| !queue.is_finished());
        let receivers = self.app.store.due_receivers(self.app.now()).await;
        for receiver in
            receivers.inspect_err(|error| tracing::warn!(%error, "cannot read the outbox")).unwrap_or_default()
        {
            let start =
                |receiver: &String| AbortOnDropHandle::new(tokio::spawn(serve(self.app.clone(), receiver.clone())));
            self.queues.entry(receiver).or_insert_with_key(start);
        }
    }
}

/// Works off the due messages of one receiver.
async fn serve(app: Messages, receiver: String) {
    while !app.shutdown.is_cancelled() {
        match Box::pin(deliver_next(&app, &receiver)).await {
            Ok(None) => return,
            Ok(Some(Outcome::Delivered | Outcome::Dropped | Outcome::Postponed)) => continue,
            Ok(Some(Outcome::Failed | Outcome::NotTried)) => {}
            Err(error) => tracing::warn!(receiver, ?error, "cannot work on the outbox; trying again"),
        }
        app.shutdown.run_until_cancelled(app.clock().sleep(QUEUE_PAUSE)).await;
        if receiver == OutboxRecord::MAIL {
            app.shutdown.run_until_cancelled(mail::trouble::wait_out(&app.store)).await;
        }
    }
}

async fn deliver_next(app: &Messages, receiver: &str) -> Result<Option<Outcome>, ApiError> {
    // Without the journal, another process may have become the leader unnoticed.
    if app.journal.obstacle().is_some() {
        return Ok(Some(Outcome::Failed));
    }
    let Some(Stored { value: mut message, revision }) = app.store.due_message(receiver, app.now()).await? else {
        return Ok(None);
    };
    let attempt = match receiver {
        _ if message.expires_at <= app.now() => Ok(Outcome::Failed.into()),
        OutboxRecord::EVENTS => fan_out::pass_on(app, &message).await,
        OutboxRecord::MAIL => Box::pin(mail::deliver(app, &message)).await,
        _ if receiver.starts_with(scores::RECEIVER_PREFIX) => Box::pin(scores::deliver(app, &message)).await,
        _ => Box::pin(webhooks::deliver(app, &message)).await,
    };
    let Attempt { mut outcome, change } = attempt.unwrap_or_else(|error| {
        tracing::warn!(receiver, message.id, ?error, "cannot prepare a message");
        Outcome::Failed.into()
    });
    if outcome == Outcome::Postponed {
        message.not_before = app.now() + POSTPONED_FOR;
    } else {
        message.not_before = app.now() + SignedDuration::try_from(pause_after(message.attempts)).unwrap_or_default();
        message.attempts += 1;
    }
    if outcome == Outcome::Failed && message.not_before >= message.expires_at {
        tracing::warn!(receiver, message.id, "a message could not be delivered in time, and is dropped");
        outcome = Outcome::Dropped;
    }
    count(receiver, outcome);
    let change = match outcome {
        Outcome::NotTried => change,
        Outcome::Failed | Outcome::Postponed => change.put(message.key(), Expect::At(revision), &message)?,
        Outcome::Delivered | Outcome::Dropped => change.delete(message.key(), Expect::At(revision)),
    };
    commit_outcome(app, change).await.map(|()| Some(outcome))
}

/// Insists during an outage, because the message would otherwise be sent again and again.
async fn commit_outcome(app: &Messages, change: Change) -> Result<(), ApiError> {
    loop {
        match app.journal.commit(change.clone()).await {
            Ok(_) | Err(JournalError::Conflict { .. }) => return Ok(()),
            Err(error) if error.is_outage() && !app.shutdown.is_cancelled() => sleep(ROUND_INTERVAL).await,
            Err(error) => return Err(error.into()),
        }
    }
}

fn pause_after(earlier_failures: u32) -> Duration {
    FIRST_PAUSE.saturating_mul(3_u32.saturating_pow(earlier_failures)).min(PAUSE_MAX)
}

fn count(receiver: &str, outcome: Outcome) {
    let kind = match receiver {
        OutboxRecord::EVENTS => return,
        OutboxRecord::MAIL => "mail",
        _ if receiver.starts_with(scores::RECEIVER_PREFIX) => "grade",
        _ => "webhook",
    };
    let outcome = match outcome {
        Outcome::Delivered => "delivered",
        Outcome::Dropped => "dropped",
        Outcome::Failed | Outcome::NotTried => "failed",
        Outcome::Postponed => return,
    };
    metrics::counter!("triton_deliveries_total", "kind" => kind, "outcome" => outcome).increment(1);
}
