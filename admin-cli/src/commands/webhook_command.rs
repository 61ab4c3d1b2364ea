//! `tritonctl webhook`.

use clap::{Args, Subcommand, builder::PossibleValuesParser};
use triton_api::{
    Page, WebhookId,
    rest::webhook::{Delivery, EVENT_TYPES, NewWebhook, Webhook, WebhookPatch},
};

use crate::{connection::Session, failure::Failure, quantities, table};

#[derive(Debug, Subcommand)]
pub(crate) enum WebhookCommand {
    /// List the webhooks
    List,
    /// Create a webhook and print its secret
    Create {
        /// The address of the receiver
        url: String,
        /// The events that it gets
        #[arg(long = "event", value_name = "TYPE", value_delimiter = ',', required = true,
              value_parser = PossibleValuesParser::new(EVENT_TYPES))]
        events: Vec<String>,
    },
    /// Show the last deliveries of a webhook
    Show(Chosen),
    /// Send a test event, and fail unless the receiver accepts it
    Test(Chosen),
    /// Stop sending events. Those of the pause are never sent
    Pause(Chosen),
    /// Send events again
    Resume(Chosen),
    /// Delete a webhook
    Delete(Chosen),
}

#[derive(Debug, Args)]
pub(crate) struct Chosen {
    /// The webhook
    #[arg(value_parser = quantities::id::<WebhookId>)]
    id: WebhookId,
}

pub(crate) async fn run(session: &Session, command: WebhookCommand) -> Result<(), Failure> {
    let (client, output) = (&session.client, session.output);
    let paused = Some(matches!(command, WebhookCommand::Pause(_)));
    match command {
        WebhookCommand::List => output.show(&client.webhooks().await?, render_list),
        WebhookCommand::Create { url, events } => {
            let webhook = client.create_webhook(&NewWebhook { url, events }).await?;
            output.note(&format!("Created {}. Copy its secret now. It cannot be shown again.", webhook.id));
            output.show(&webhook, |webhook| webhook.secret.clone().unwrap_or_default())
        }
        WebhookCommand::Show(Chosen { id }) => output.show(&client.webhook(id).await?, render),
        WebhookCommand::Test(Chosen { id }) => {
            let delivery = client.test_webhook(id).await?;
            output.show(&delivery, result)?;
            if delivery.delivered { Ok(()) } else { Err(Failure::Failed("The test event has not arrived.".to_owned())) }
        }
        WebhookCommand::Pause(Chosen { id }) | WebhookCommand::Resume(Chosen { id }) => {
            output.show(&client.edit_webhook(id, WebhookPatch { paused }).await?, state)
        }
        WebhookCommand::Delete(Chosen { id }) => {
            client.delete_webhook(id).await?;
            output.note(&format!("Deleted {id}."));
            Ok(())
        }
    }
}

fn render_list(page: &Page<Webhook>) -> String {
    let mut rows = table::with_headings(&["ID", "~URL", "STATE", "WAITING", "~LAST DELIVERY"]);
    for webhook in &page.items {
        let last = webhook.deliveries.first().map_or_default(result);
        let waiting = webhook.waiting.to_string();
        table::add(&mut rows, [webhook.id.to_string(), webhook.url.clone(), state(webhook), waiting, last]);
    }
    table::render(&rows, "No webhooks.")
}

fn render(webhook: &Webhook) -> String {
    let facts = table::fields(&[
        ("URL", webhook.url.clone()),
        ("Events", webhook.events.join(", ")),
        ("State", state(webhook)),
        ("Waiting", webhook.waiting.to_string()),
    ]);
    let mut rows = table::with_headings(&["TIME", "EVENT", "ATTEMPT", "~RESULT"]);
    for one in &webhook.deliveries {
        table::add(&mut rows, [quantities::utc(one.at), one.event.clone(), one.attempt.to_string(), result(one)]);
    }
    format!("{facts}\n\n{}", table::render(&rows, "No deliveries."))
}

fn state(webhook: &Webhook) -> String {
    match &webhook.pause_reason {
        Some(reason) => format!("paused ({})", table::plain(reason)),
        None => if webhook.paused { "paused" } else { "active" }.to_owned(),
    }
}

fn result(delivery: &Delivery) -> String {
    let verdict = if delivery.delivered { "delivered" } else { "failed" };
    let detail = || table::plain(delivery.detail.as_deref().unwrap_or_default());
    format!("{verdict}: {}", delivery.status.map_or_else(detail, |status| format!("HTTP {status}")))
}
