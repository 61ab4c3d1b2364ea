//! The API for webhooks.

use axum::{Extension, extract::State};
use http::StatusCode;
use triton_accounts::{AuditDetail, Identity, NotedChange, Unaudited};
use triton_api::{
    Page, WebhookId,
    rest::webhook::{Delivery, NewWebhook, Webhook, WebhookPatch, route},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
    routes,
};
use utoipa_axum::router::OpenApiRouter;

use super::{Subscription, find, view};
use crate::{library::access::Administrator, messages::Messages};

pub(crate) fn routes() -> OpenApiRouter<Messages> {
    OpenApiRouter::new().routes(routes!(list, create)).routes(routes!(show, edit, delete)).routes(routes!(send_test))
}

/// List the webhooks.
#[utoipa::path(
    get, path = route::WEBHOOKS, tag = "site", operation_id = "listWebhooks",
    responses(
        (status = 200, description = "All webhooks, the oldest first.", body = Page<Webhook>),
        (status = 403, description = "Only administrators can do this."),
    )
)]
async fn list(State(app): State<Messages>, _: Administrator) -> Result<Json<Page<Webhook>>, ApiError> {
    let mut items = Vec::new();
    for webhook in super::all(&app.store).await? {
        items.push(view(&app, &webhook).await?);
    }
    Ok(Json(Page { items, next_cursor: None }))
}

/// Create a webhook.
///
/// The service posts each event as JSON with `type`, `timestamp` and `data`, and signs it by the Standard Webhooks
/// specification. The receiver also learns of private videos.
#[utoipa::path(
    post, path = route::WEBHOOKS, tag = "site", operation_id = "createWebhook", request_body = NewWebhook,
    responses(
        (status = 201, description = "The webhook. No other answer has its `secret`.", body = Webhook),
        (status = 403, description = "Only administrators can do this."),
        (status = 409, description = "There are 20 webhooks, or a service is too old to send events."),
        (status = 422, description = "The address is invalid or not allowed, or an event is unknown."),
    )
)]
async fn create(
    State(app): State<Messages>,
    Administrator(caller): Administrator,
    Json(new): Json<NewWebhook>,
) -> Result<(StatusCode, Extension<Unaudited>, Json<Webhook>), ApiError> {
    let webhook = super::create(&app, &new).await?;
    note(&app, &caller, "webhook-created", &webhook).await;
    let shown = view(&app, &webhook).await?;
    Ok((StatusCode::CREATED, Extension(Unaudited), Json(Webhook { secret: Some(webhook.secret), ..shown })))
}

/// Show a webhook and its last deliveries.
#[utoipa::path(
    get, path = route::WEBHOOK, tag = "site", operation_id = "showWebhook",
    params(("id" = WebhookId, Path, description = "The id of the webhook.")),
    responses(
        (status = 200, description = "The webhook.", body = Webhook),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "There is no such webhook."),
    )
)]
async fn show(
    State(app): State<Messages>,
    _: Administrator,
    Path(id): Path<WebhookId>,
) -> Result<Json<Webhook>, ApiError> {
    Ok(Json(view(&app, &find(&app, id).await?).await?))
}

/// Pause or resume a webhook.
#[utoipa::path(
    patch, path = route::WEBHOOK, tag = "site", operation_id = "editWebhook", request_body = WebhookPatch,
    params(("id" = WebhookId, Path, description = "The id of the webhook.")),
    responses(
        (status = 200, description = "The webhook.", body = Webhook),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "There is no such webhook."),
    )
)]
async fn edit(
    State(app): State<Messages>,
    Administrator(caller): Administrator,
    Path(id): Path<WebhookId>,
    Json(patch): Json<WebhookPatch>,
) -> Result<(Extension<Unaudited>, Json<Webhook>), ApiError> {
    let mut webhook = find(&app, id).await?;
    if let Some(paused) = patch.paused.filter(|paused| *paused != webhook.paused) {
        super::set_paused(&app, id, paused, None).await?;
        (webhook.paused, webhook.pause_reason) = (paused, None);
        note(&app, &caller, if paused { "webhook-paused" } else { "webhook-resumed" }, &webhook).await;
    }
    Ok((Extension(Unaudited), Json(view(&app, &webhook).await?)))
}

/// Delete a webhook.
#[utoipa::path(
    delete, path = route::WEBHOOK, tag = "site", operation_id = "deleteWebhook",
    params(("id" = WebhookId, Path, description = "The id of the webhook.")),
    responses(
        (status = 204, description = "It is deleted, and waiting events are dropped."),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "There is no such webhook."),
    )
)]
async fn delete(
    State(app): State<Messages>,
    Administrator(caller): Administrator,
    Path(id): Path<WebhookId>,
) -> Result<(Extension<Unaudited>, StatusCode), ApiError> {
    let webhook = find(&app, id).await?;
    super::remove(&app, id).await?;
    note(&app, &caller, "webhook-deleted", &webhook).await;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Send a test event.
///
/// The service sends `webhook.test` once, even to a paused webhook, and waits up to 15 seconds for the answer.
#[utoipa::path(
    post, path = route::TEST, tag = "site", operation_id = "testWebhook",
    params(("id" = WebhookId, Path, description = "The id of the webhook.")),
    responses(
        (status = 200, description = "The result, which may be a failure.", body = Delivery),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "There is no such webhook."),
    )
)]
async fn send_test(
    State(app): State<Messages>,
    _: Administrator,
    Path(id): Path<WebhookId>,
) -> Result<Json<Delivery>, ApiError> {
    super::send_test(&app, id).await.map(Json)
}

/// Names only the host, because the rest of an address often is a password.
async fn note(app: &Messages, caller: &Identity, event: &'static str, webhook: &Subscription) {
    let detail = Some(AuditDetail::new(&webhook.url.host_str()));
    app.accounts.note(caller, vec![NotedChange { detail, ..NotedChange::of_access(event) }]).await;
}
