//! Sends the mails of the outbox.
//!
//! `letters` checks rights and writes the text, `layout` makes a message of it, and `smtp` talks to the server.

mod layout;
mod letters;
pub(crate) mod reminders;
pub(crate) mod routes;
pub(crate) mod smtp;

use std::time::Duration;

use jiff::SignedDuration;
use serde::Deserialize as _;
use triton_accounts::mail::{Letter, WAITING_MAILS_MAX};
use triton_api::{UserId, rest::feature::Feature};
use triton_http::ApiError;
use triton_metadata::{journal::Change, records::OutboxRecord, store::NoticeWindow};

use self::{
    letters::Writer,
    smtp::{Failure, FailureKind},
};
use crate::{
    app::App,
    base::events::attempt::{Attempt, Outcome},
    library::site,
};

/// The time limit for one mail, from connecting to the server's acceptance.
const SEND_TIMEOUT: Duration = Duration::from_secs(60);

/// Returns true if notices can be queued as mails.
pub(crate) fn sends_notices(app: &App) -> bool {
    app.accounts.sends_mail() && app.membership.require(Feature::Outbox).is_ok()
}

pub(crate) fn notices_letter(person: UserId, window: &NoticeWindow) -> OutboxRecord {
    Letter::Notices { person, window: window.clone() }.record()
}

pub(crate) async fn deliver(app: &App, message: &OutboxRecord) -> Result<Attempt, ApiError> {
    let (Some(smtp), Some(url)) = (&app.smtp, &app.public_url) else {
        tracing::warn!("mails are waiting, but the leader lacks --smtp-url or --public-url");
        return Ok(Outcome::Failed.into());
    };
    // A newer leader may know the letter.
    let letter = Letter::deserialize(&message.payload).map_err(ApiError::internal)?;
    if let Letter::Bundle { letters } = letter {
        return unpack(app, message, &letters).await;
    }
    let site = site::read(&app.store).await?;
    let writer = Writer { app, url, site: &site.name };
    let Some(mail) = Box::pin(writer.write(letter)).await? else { return Ok(Outcome::Dropped.into()) };
    let built = mail.message(smtp, &site.name, &message.id);
    let Ok(built) = built.inspect_err(|error| tracing::warn!(message.id, ?error, "cannot write a mail")) else {
        return Ok(Outcome::Dropped.into());
    };
    let Err(Failure { kind, cause }) = smtp.send(&built, SEND_TIMEOUT).await else {
        return Ok(Outcome::Delivered.into());
    };
    let cause = cause.map(|cause| cause.to_string());
    tracing::warn!(message.id, ?kind, cause, "the mail server has not taken a mail");
    Ok(if kind == FailureKind::Refused { Outcome::Dropped } else { Outcome::Failed }.into())
}

/// Gives each letter of a bundle its own record.
async fn unpack(app: &App, bundle: &OutboxRecord, letters: &[Letter]) -> Result<Attempt, ApiError> {
    // The other half is for password links.
    if app.store.waiting_messages(OutboxRecord::MAIL).await?.0 >= WAITING_MAILS_MAX / 2 {
        return Ok(Outcome::Failed.into());
    }
    // They go before the next bundle, so the outbox stays small.
    let not_before = bundle.not_before - SignedDuration::from_mins(1);
    let mut change = Change::new();
    for letter in letters {
        change = OutboxRecord { not_before, ..letter.record() }.add_to(change)?;
    }
    Ok(Attempt { outcome: Outcome::Delivered, change })
}
