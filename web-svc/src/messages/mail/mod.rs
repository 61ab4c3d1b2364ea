//! Sends the mails of the outbox.
//!
//! `letters` checks rights and writes the text, `layout` makes a message of it, and `smtp` talks to the server. `failure`
//! judges its answers, and `trouble` pauses the queue.

pub mod failure;
mod layout;
mod letters;
pub(crate) mod reminders;
pub(crate) mod routes;
pub(crate) mod sign_in;
pub(crate) mod smtp;
pub mod trouble;

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use serde::Deserialize as _;
use triton_accounts::mail::{Letter, WAITING_MAILS_MAX};
use triton_api::{UserId, rest::feature::Feature};
use triton_http::ApiError;
use triton_metadata::{journal::Change, store::NoticeWindow};
use triton_records::OutboxRecord;

use self::{
    failure::{Failure, FailureKind, Step},
    letters::Writer,
    trouble::Trouble,
};
use crate::{
    base::events::attempt::{Attempt, Outcome},
    library::site,
    messages::Messages,
};

/// The time limit for one mail, from connecting to the server's acceptance.
const SEND_TIMEOUT: Duration = Duration::from_secs(60);

/// Returns true if notices can be queued as mails.
pub(crate) fn sends_notices(app: &Messages) -> bool {
    app.accounts.sends_mail() && app.membership.require(Feature::Outbox).is_ok()
}

pub(crate) fn notices_letter(person: UserId, window: &NoticeWindow, now: Timestamp) -> OutboxRecord {
    Letter::Notices { person, window: window.clone() }.record(now)
}

pub(crate) async fn deliver(app: &Messages, message: &OutboxRecord) -> Result<Attempt, ApiError> {
    let (Some(smtp), Some(url)) = (&app.smtp, &app.public_url) else {
        let cause = "the leading web service lacks --smtp-url or --public-url".to_owned();
        return failed(app, message, &Failure::early(FailureKind::NotConfigured, Some(cause))).await;
    };
    // A newer leader may know the letter.
    let letter = Letter::deserialize(&message.payload).map_err(ApiError::internal)?;
    if let Letter::Bundle { letters } = letter {
        return unpack(app, message, &letters).await;
    }
    let invitation = if let Letter::Invitation { id } = letter { Some(id) } else { None };
    let site = site::read(&app.store).await?;
    let writer = Writer { app, url, site: &site.name };
    let Some(mail) = Box::pin(writer.write(letter)).await? else { return Ok(Outcome::Dropped.into()) };
    let built = mail.message(smtp, &site.name, &message.id);
    let Ok(built) = built.inspect_err(|error| tracing::warn!(message.id, ?error, "cannot write a mail")) else {
        return Ok(Outcome::Dropped.into());
    };
    // A failure to read must come before the mail is sent, or the mail would be repeated.
    let change = Trouble::read(&app.store).await?.map_or_else(Change::new, |_| Trouble::end());
    if let Err(failure) = smtp.send(&built, SEND_TIMEOUT).await {
        return failed(app, message, &failure).await;
    }
    if let Some(id) = invitation
        && let Err(error) = app.accounts.record_mailed_invitation(id).await
    {
        tracing::warn!(message.id, ?error, "an invitation was sent, but will be listed as failed");
    }
    Ok(Attempt { outcome: Outcome::Delivered, change })
}

async fn failed(app: &Messages, message: &OutboxRecord, failure: &Failure) -> Result<Attempt, ApiError> {
    tracing::warn!(message.id, kind = ?failure.kind, cause = failure.cause, "the mail server has not taken a mail");
    let outcome = match failure.kind {
        FailureKind::RecipientRefused => return Ok(Outcome::Dropped.into()),
        FailureKind::RecipientBusy => return Ok(Outcome::Failed.into()),
        _ if failure.step < Step::Recipient => Outcome::NotTried,
        _ => Outcome::Failed,
    };
    let earlier = Trouble::read(&app.store).await?;
    let trouble = Trouble::after(earlier.as_ref(), failure, message.attempts > 0, app.now());
    Ok(Attempt { outcome, change: trouble.save()? })
}

/// Gives each letter of a bundle its own record.
async fn unpack(app: &Messages, bundle: &OutboxRecord, letters: &[Letter]) -> Result<Attempt, ApiError> {
    // The other half is for password links.
    if app.store.waiting_messages(OutboxRecord::MAIL).await?.0 >= WAITING_MAILS_MAX / 2 {
        return Ok(Outcome::Failed.into());
    }
    // They go before the next bundle, so the outbox stays small.
    let not_before = bundle.not_before - SignedDuration::from_mins(1);
    let mut change = Change::new();
    for letter in letters {
        change = change.with_message(&OutboxRecord { not_before, ..letter.record(app.now()) })?;
    }
    Ok(Attempt { outcome: Outcome::Delivered, change })
}
