//! The calls of the web service for notices and webhooks.

use std::time::Duration;

use http::Method;
use triton_api::{
    Page, WebhookId,
    rest::{
        notice::{self, Notices, ReadNotices},
        webhook::{Delivery, NewWebhook, Webhook, WebhookPatch, route},
    },
};

use crate::{ClientError, WebClient, web::web_client::ANSWER_TIMEOUT};

/// Longer than the service waits for a receiver.
const TEST_TIMEOUT: Duration = Duration::from_secs(45);

impl WebClient {
    /// The caller's notices.
    pub async fn notices(&self) -> Result<Notices, ClientError> {
        self.get(notice::route::NOTICES).await
    }

    /// Marks the caller's notices as read.
    pub async fn read_notices(&self, read: ReadNotices) -> Result<(), ClientError> {
        let url = format!("{}{}", self.origin, notice::route::READ);
        let request = self.caller.request(Method::POST, &url).timeout(ANSWER_TIMEOUT).json(&read);
        self.caller.send(&url, request).await.map(drop)
    }

    /// All webhooks.
    pub async fn webhooks(&self) -> Result<Page<Webhook>, ClientError> {
        self.get(route::WEBHOOKS).await
    }

    /// One webhook.
    pub async fn webhook(&self, id: WebhookId) -> Result<Webhook, ClientError> {
        self.get(&path(route::WEBHOOK, id)).await
    }

    /// Creates a webhook. The answer has its secret.
    pub async fn create_webhook(&self, new: &NewWebhook) -> Result<Webhook, ClientError> {
        self.call(Method::POST, route::WEBHOOKS, Some(new)).await
    }

    /// Pauses or resumes a webhook.
    pub async fn edit_webhook(&self, id: WebhookId, patch: WebhookPatch) -> Result<Webhook, ClientError> {
        self.call(Method::PATCH, &path(route::WEBHOOK, id), Some(&patch)).await
    }

    /// Sends a test event, and waits for the result.
    pub async fn test_webhook(&self, id: WebhookId) -> Result<Delivery, ClientError> {
        let url = format!("{}{}", self.origin, path(route::TEST, id));
        self.caller.json(&url, self.caller.request(Method::POST, &url).timeout(TEST_TIMEOUT)).await
    }

    /// Deletes a webhook.
    pub async fn delete_webhook(&self, id: WebhookId) -> Result<(), ClientError> {
        self.send_delete(&path(route::WEBHOOK, id)).await
    }
}

fn path(route: &str, id: WebhookId) -> String {
    route.replace("{id}", &id.to_string())
}
