//! The REST types of webhooks, which tell other programs about events.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::WebhookId;

/// Paths of the API for webhooks.
pub mod route {
    /// List and create webhooks.
    pub const WEBHOOKS: &str = "/api/v1/webhooks";
    /// Show, pause and delete a webhook.
    pub const WEBHOOK: &str = "/api/v1/webhooks/{id}";
    /// Send a test event.
    pub const TEST: &str = "/api/v1/webhooks/{id}/test";
}

/// Maximum number of webhooks.
pub const WEBHOOKS_MAX: usize = 20;
/// Maximum length of a webhook's address.
pub const WEBHOOK_URL_BYTES_MAX: usize = 2000;
/// The number of attempts that a webhook remembers.
pub const DELIVERIES_MAX: usize = 20;

/// The events that a webhook can subscribe to.
pub const EVENT_TYPES: [&str; 8] = [
    "video.ready",
    "video.failed",
    "video.deleted",
    "captions.ready",
    "hand_in.received",
    "live.started",
    "live.ended",
    "comment.created",
];

/// A request to create a webhook.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewWebhook {
    /// The HTTP or HTTPS address of the receiver. It must be public, unless `--webhook-allow` covers it.
    pub url: String,
    /// At least one of `video.ready`, `video.failed`, `video.deleted`, `captions.ready`, `hand_in.received`, `live.started`,
    /// `live.ended` and `comment.created`.
    #[schema(example = json!(["video.ready"]))]
    pub events: Vec<String>,
}

/// A change of a webhook.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WebhookPatch {
    /// Pauses or resumes it. The events of a pause are never sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paused: Option<bool>,
}

/// A receiver of events.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Webhook {
    /// The id.
    pub id: WebhookId,
    /// The address of the receiver.
    pub url: String,
    /// The types of the events that it gets.
    pub events: Vec<String>,
    /// The time of its creation.
    pub created_at: Timestamp,
    /// True if it gets no events.
    pub paused: bool,
    /// Present if the service has paused it: `gone` after the answer 410, or `restored` after a restore.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pause_reason: Option<String>,
    /// The key of the signatures, which begins with `whsec_`. Only the answer to the creation has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// The number of events that wait for their delivery.
    pub waiting: u32,
    /// The last 20 attempts, the newest first.
    pub deliveries: Vec<Delivery>,
}

/// One attempt to deliver an event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Delivery {
    /// The header `webhook-id`. All attempts for an event have the same.
    pub id: String,
    /// The type of the event.
    pub event: String,
    /// The time at which the attempt began.
    pub at: Timestamp,
    /// The number of the attempt, from 1.
    pub attempt: u32,
    /// True if the receiver has answered with 2xx.
    pub delivered: bool,
    /// The status of the answer, if there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<u16>,
    /// The reason why there was no answer: `address-not-allowed`, `timeout` or `connection`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// More about the error, in English.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
}
