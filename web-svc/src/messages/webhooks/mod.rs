//! Webhooks: the receivers of events, and their last deliveries. The outbox decides when an event is sent.
//!
//! The deliveries of each webhook have a record that backups leave out.

pub mod address_rule;
pub(crate) mod routes;
pub(crate) mod sender;

use serde::{Deserialize, Serialize, de::IgnoredAny};
use serde_json::json;
use triton_api::{
    ProblemCode, ProblemType, UnknownFields, WebhookId,
    rest::{
        feature::Feature,
        webhook::{DELIVERIES_MAX, Delivery, EVENT_TYPES, NewWebhook, WEBHOOK_URL_BYTES_MAX, WEBHOOKS_MAX, Webhook},
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, decide},
    store::{Store, StoreError},
};
use triton_records::{OutboxRecord, RecordKey};
use url::Url;

use crate::{
    base::events::{
        attempt::{Attempt, Outcome},
        subscriptions::{Subscription, WebhooksRecord, all},
    },
    messages::Messages,
};

/// The last attempts of one webhook, the newest first.
#[derive(Debug, Serialize, Deserialize)]
struct DeliveriesRecord {
    v: u32,
    deliveries: Vec<Delivery>,
}

/// Makes one attempt to deliver a message of the outbox.
pub(crate) async fn deliver(app: &Messages, message: &OutboxRecord) -> Result<Attempt, ApiError> {
    let is_receiver = |webhook: &Subscription| !webhook.paused && webhook.id.to_string() == message.receiver;
    let Some(webhook) = all(&app.store).await?.into_iter().find(is_receiver) else {
        return Ok(Outcome::Dropped.into());
    };
    let (delivery, change) = attempt(app, &webhook, message).await?;
    let failure = if sender::is_gone(&delivery) { Outcome::Dropped } else { Outcome::Failed };
    Ok(Attempt { outcome: if delivery.delivered { Outcome::Delivered } else { failure }, change })
}

/// Pauses the webhooks in an earlier copy of the records.
pub(crate) async fn pause_restored(store: &Store, journal: &dyn Journal) -> Result<(), JournalError> {
    let stored = store.get::<WebhooksRecord>(&RecordKey::webhooks()).await.map_err(JournalError::Unavailable)?;
    let Some(mut record) = stored.map(|stored| stored.value) else { return Ok(()) };
    record.pause_restored();
    journal.commit(Change::new().put(RecordKey::webhooks(), Expect::Anything, &record)?).await.map(drop)
}

/// Sends a test event at once, even to a paused webhook. It is not tried again.
async fn send_test(app: &Messages, id: WebhookId) -> Result<Delivery, ApiError> {
    let body = json!({"type": "webhook.test", "timestamp": app.now(), "data": {"webhook_id": id}});
    let message = OutboxRecord::new(&id.to_string(), body, app.now());
    let (delivery, change) = attempt(app, &find(app, id).await?, &message).await?;
    app.journal.commit(change).await?;
    Ok(delivery)
}

/// Sends a message, and returns the change that remembers the result.
async fn attempt(
    app: &Messages,
    webhook: &Subscription,
    message: &OutboxRecord,
) -> Result<(Delivery, Change), ApiError> {
    let delivery = app.webhooks.send(&webhook.url, &webhook.secret, message).await?;
    if sender::is_gone(&delivery) {
        tracing::warn!(webhook = %webhook.id, "the receiver has answered 410, so its webhook is paused");
        set_paused(app, webhook.id, true, Some("gone")).await?;
    }
    let mut deliveries = deliveries(app, webhook.id).await?;
    deliveries.insert(0, delivery.clone());
    deliveries.truncate(DELIVERIES_MAX);
    let record = DeliveriesRecord { v: 1, deliveries };
    Ok((delivery, Change::new().put(RecordKey::deliveries(webhook.id), Expect::Anything, &record)?))
}

async fn create(app: &Messages, new: &NewWebhook) -> Result<Subscription, ApiError> {
    let (url, events) = (checked_url(&new.url)?, checked_events(&new.events)?);
    app.membership.require(Feature::Outbox)?;
    app.webhooks
        .check(&url)
        .await
        .map_err(|refusal| invalid(refusal.to_string()).with_code(ProblemCode::PrivateAddress))?;
    let webhook = Subscription {
        id: WebhookId::generate(),
        url,
        events,
        secret: sender::new_secret()?,
        created_at: app.now(),
        paused: false,
        pause_reason: None,
        rest: UnknownFields::new(),
    };
    edit(app, |webhooks| {
        if webhooks.len() >= WEBHOOKS_MAX {
            let detail = format!("There are {WEBHOOKS_MAX} webhooks already. Delete one first.");
            return Err(ApiError::new(ProblemType::Conflict, detail));
        }
        webhooks.push(webhook.clone());
        Ok(())
    })
    .await?;
    Ok(webhook)
}

async fn set_paused(app: &Messages, id: WebhookId, paused: bool, reason: Option<&str>) -> Result<(), ApiError> {
    edit(app, |webhooks| {
        let webhook = webhooks.iter_mut().find(|webhook| webhook.id == id).ok_or_else(unknown)?;
        (webhook.paused, webhook.pause_reason) = (paused, reason.map(str::to_owned));
        Ok(())
    })
    .await
}

/// The outbox drops the messages that still wait for it.
async fn remove(app: &Messages, id: WebhookId) -> Result<(), ApiError> {
    edit(app, |webhooks| {
        webhooks.retain(|webhook| webhook.id != id);
        Ok(())
    })
    .await
}

/// Changes the list, and deletes the deliveries of former webhooks. A request that was under way may have written them late.
async fn edit(
    app: &Messages,
    apply: impl Fn(&mut Vec<Subscription>) -> Result<(), ApiError> + Sync,
) -> Result<(), ApiError> {
    decide(&*app.journal, || async {
        let stored = app.store.get::<WebhooksRecord>(&RecordKey::webhooks()).await?;
        let expect = Expect::unchanged(stored.as_ref());
        let mut record = stored.map_or_else(|| WebhooksRecord { v: 1, ..Default::default() }, |stored| stored.value);
        apply(&mut record.webhooks)?;
        let change = if record.webhooks.is_empty() {
            Change::new().delete(RecordKey::webhooks(), expect)
        } else {
            Change::new().put(RecordKey::webhooks(), expect, &record)?
        };
        Ok::<_, ApiError>(((), Some(without_former_deliveries(app, &record, change).await?)))
    })
    .await
}

async fn without_former_deliveries(
    app: &Messages,
    record: &WebhooksRecord,
    change: Change,
) -> Result<Change, JournalError> {
    let keys =
        app.store.list::<IgnoredAny>(RecordKey::DELIVERIES_PREFIX, 64).await.map_err(JournalError::Unavailable)?;
    let is_former = |key: &RecordKey| record.webhooks.iter().all(|webhook| RecordKey::deliveries(webhook.id) != *key);
    let former = keys.into_iter().map(|(key, _)| key).filter(is_former);
    Ok(former.fold(change, |change, key| change.delete(key, Expect::Anything)))
}

async fn find(app: &Messages, id: WebhookId) -> Result<Subscription, ApiError> {
    all(&app.store).await?.into_iter().find(|webhook| webhook.id == id).ok_or_else(unknown)
}

async fn deliveries(app: &Messages, id: WebhookId) -> Result<Vec<Delivery>, StoreError> {
    match app.store.get::<DeliveriesRecord>(&RecordKey::deliveries(id)).await {
        Err(StoreError::Decode { .. }) => Ok(Vec::new()),
        stored => Ok(stored?.map_or_default(|stored| stored.value.deliveries)),
    }
}

/// The webhook for the API, without its secret.
async fn view(app: &Messages, webhook: &Subscription) -> Result<Webhook, StoreError> {
    Ok(Webhook {
        id: webhook.id,
        url: webhook.url.to_string(),
        events: webhook.events.clone(),
        created_at: webhook.created_at,
        paused: webhook.paused,
        pause_reason: webhook.pause_reason.clone(),
        secret: None,
        waiting: app.store.waiting_messages(&webhook.id.to_string()).await?.0,
        deliveries: deliveries(app, webhook.id).await?,
    })
}

fn checked_url(text: &str) -> Result<Url, ApiError> {
    let url = Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
    let url = url.ok_or_else(|| invalid("The address must be a URL that begins with https:// or http://."))?;
    if !url.username().is_empty() || url.password().is_some() {
        return Err(invalid(
            "The address cannot have a user name or a password. Let the receiver check the signature.",
        ));
    }
    if url.as_str().len() > WEBHOOK_URL_BYTES_MAX {
        return Err(invalid(format!("The address is longer than {WEBHOOK_URL_BYTES_MAX} bytes.")));
    }
    Ok(url)
}

fn checked_events(wanted: &[String]) -> Result<Vec<String>, ApiError> {
    if wanted.is_empty() || wanted.iter().any(|event| !EVENT_TYPES.contains(&event.as_str())) {
        return Err(invalid(format!("Choose one or more of these events: {}.", EVENT_TYPES.join(", "))));
    }
    Ok(EVENT_TYPES.into_iter().map(str::to_owned).filter(|event| wanted.contains(event)).collect())
}

fn invalid(detail: impl Into<String>) -> ApiError {
    ApiError::new(ProblemType::Unprocessable, detail)
}

fn unknown() -> ApiError {
    ApiError::not_found("There is no such webhook.")
}
