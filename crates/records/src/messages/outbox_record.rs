//! A mail or an event that waits for its delivery.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::UnknownFields;
use uuid::Uuid;

use crate::RecordKey;

/// The time for which the delivery is tried.
const TRIED_FOR: SignedDuration = SignedDuration::from_hours(24);

/// A message in the outbox. Backups and exports leave it out, so a restore sends nothing old.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutboxRecord {
    /// The version of this shape.
    pub v: u32,
    /// The same for all attempts, so that the receiver can drop doubles.
    pub id: String,
    /// [`Self::MAIL`], [`Self::EVENTS`], the id of a webhook, or the gradebook of a platform. Each receiver has its own queue.
    pub receiver: String,
    /// The receiver decides about its form.
    pub payload: serde_json::Value,
    pub created_at: Timestamp,
    /// The number of failed attempts.
    pub attempts: u32,
    /// The time of the next attempt.
    pub not_before: Timestamp,
    /// The time at which the service gives up.
    pub expires_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl OutboxRecord {
    /// The receiver of all mails.
    pub const MAIL: &str = "mail";
    /// The receiver of the events of one change. It passes them on to the webhooks, so that their cause needs only one operation.
    pub const EVENTS: &str = "events";

    pub fn new(receiver: &str, payload: serde_json::Value, now: Timestamp) -> Self {
        Self {
            v: 1,
            id: Uuid::now_v7().simple().to_string(),
            receiver: receiver.to_owned(),
            payload,
            created_at: now,
            attempts: 0,
            not_before: now,
            expires_at: now + TRIED_FOR,
            rest: UnknownFields::new(),
        }
    }

    pub fn key(&self) -> RecordKey {
        RecordKey::outbox(&self.receiver, &self.id)
    }
}
