//! The record of all webhooks. It is one record, so that an event costs one read.

use std::fmt;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{UnknownFields, WebhookId, rest::webhook::WEBHOOKS_MAX};
use triton_metadata::store::{Store, StoreError};
use triton_records::RecordKey;
use url::Url;

use crate::base::Base;

/// The record of all webhooks.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct WebhooksRecord {
    /// The version of this shape.
    pub(crate) v: u32,
    pub(crate) webhooks: Vec<Subscription>,
    #[serde(flatten)]
    pub(crate) rest: UnknownFields,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Subscription {
    pub(crate) id: WebhookId,
    pub(crate) url: Url,
    pub(crate) events: Vec<String>,
    pub(crate) secret: String,
    pub(crate) created_at: Timestamp,
    pub(crate) paused: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) pause_reason: Option<String>,
    #[serde(flatten)]
    pub(crate) rest: UnknownFields,
}

impl WebhooksRecord {
    /// Pauses all webhooks. A restored installation may be a trial copy, whose events would mislead the real receivers.
    pub(crate) fn pause_restored(&mut self) {
        for webhook in self.webhooks.iter_mut().filter(|webhook| !webhook.paused) {
            (webhook.paused, webhook.pause_reason) = (true, Some("restored".to_owned()));
        }
    }

    pub(crate) fn is_within_limits(&self) -> bool {
        self.webhooks.len() <= WEBHOOKS_MAX
    }
}

/// Leaves out the secret, and the address, whose path may be one.
impl fmt::Debug for Subscription {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Subscription").field("id", &self.id).finish_non_exhaustive()
    }
}

/// The webhooks that want events of this type now.
pub(super) async fn subscribers(app: &Base, event: &str) -> Result<Vec<WebhookId>, StoreError> {
    let all = match all(&app.store).await {
        // A record of a newer version must not stop every upload.
        Err(StoreError::Decode { .. }) => Vec::new(),
        all => all?,
    };
    let wants = |webhook: &&Subscription| !webhook.paused && webhook.events.iter().any(|wanted| wanted == event);
    Ok(all.iter().filter(wants).map(|webhook| webhook.id).collect())
}

pub(crate) async fn all(store: &Store) -> Result<Vec<Subscription>, StoreError> {
    let stored = store.get::<WebhooksRecord>(&RecordKey::webhooks()).await?;
    Ok(stored.map_or_default(|stored| stored.value.webhooks))
}
