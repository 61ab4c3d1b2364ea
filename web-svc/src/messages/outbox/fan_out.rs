//! Turns the events of one change into a message for each webhook.

use serde::Deserialize as _;
use triton_http::ApiError;
use triton_metadata::journal::Change;
use triton_records::OutboxRecord;

use super::{WAITING_MAX, count};
use crate::{
    base::events::{
        Addressed,
        attempt::{Attempt, Outcome},
    },
    messages::Messages,
};

/// Makes a message for each subscriber. A full queue takes no more.
pub(super) async fn pass_on(app: &Messages, message: &OutboxRecord) -> Result<Attempt, ApiError> {
    let Ok(events) = Vec::<Addressed>::deserialize(&message.payload) else { return Ok(Outcome::Dropped.into()) };
    let mut change = Change::new();
    for Addressed { to, body } in events {
        for webhook in to {
            let receiver = webhook.to_string();
            if app.store.waiting_messages(&receiver).await?.0 < WAITING_MAX {
                change = change.with_message(&OutboxRecord::new(&receiver, body.clone(), app.now()))?;
            } else {
                tracing::warn!(%webhook, "too many events wait for this webhook, so a new one is dropped");
                count(&receiver, Outcome::Dropped);
            }
        }
    }
    Ok(Attempt { outcome: Outcome::Delivered, change })
}
