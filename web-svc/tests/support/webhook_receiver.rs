//! A receiver of webhooks on loopback. No test sends an event anywhere else.

use std::{
    future::pending,
    sync::{
        Arc, Mutex,
        atomic::{AtomicU16, Ordering},
    },
};

use axum::{Router, extract::State, response::IntoResponse};
use http::{HeaderMap, Method, StatusCode};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;
use triton_testkit::eventually;

use super::callers::Caller;
use crate::SETTLE_DEADLINE;

pub(crate) const WEBHOOKS: &str = "/api/v1/webhooks";
pub(crate) const ALLOW_LOOPBACK: &str = "--webhook-allow=127.0.0.1/32";
/// In the place of a status: the receiver never answers.
pub(crate) const HANG: u16 = 0;

#[derive(Debug, Clone)]
pub(crate) struct Received {
    pub(crate) headers: HeaderMap,
    pub(crate) body: String,
    pub(crate) answer: u16,
}

impl Received {
    pub(crate) fn id(&self) -> &str {
        self.headers["webhook-id"].to_str().unwrap()
    }

    pub(crate) fn event(&self) -> Value {
        serde_json::from_str(&self.body).unwrap()
    }
}

#[derive(Default)]
struct Inbox {
    status: AtomicU16,
    requests: Mutex<Vec<Received>>,
}

pub(crate) struct Receiver {
    pub(crate) port: u16,
    inbox: Arc<Inbox>,
    _servers: Vec<AbortOnDropHandle<()>>,
}

impl Receiver {
    pub(crate) async fn start(status: u16) -> Self {
        let inbox = Arc::new(Inbox { status: status.into(), ..Inbox::default() });
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let port = listener.local_addr().unwrap().port();
        // `localhost` may have both addresses.
        let listeners = [listener].into_iter().chain(TcpListener::bind(("::1", port)).await);
        let servers = listeners.map(|listener| {
            let router = Router::new().fallback(receive).with_state(Arc::clone(&inbox));
            AbortOnDropHandle::new(tokio::spawn(async { axum::serve(listener, router).await.unwrap() }))
        });
        Self { port, _servers: servers.collect(), inbox }
    }

    pub(crate) fn url(&self) -> String {
        format!("http://127.0.0.1:{}/hook", self.port)
    }

    /// Creates a webhook. Returns its path in the API, and its secret.
    pub(crate) async fn subscribe(&self, admin: &Caller, events: &[&str]) -> (String, String) {
        let webhook = admin.send(Method::POST, WEBHOOKS, json!({"url": self.url(), "events": events}), 201).await;
        (format!("{WEBHOOKS}/{}", webhook["id"].as_str().unwrap()), webhook["secret"].as_str().unwrap().to_owned())
    }

    pub(crate) fn answer_with(&self, status: u16) {
        self.inbox.status.store(status, Ordering::Relaxed);
    }

    pub(crate) fn requests(&self) -> Vec<Received> {
        self.inbox.requests.lock().unwrap().clone()
    }

    pub(crate) async fn wait_for(&self, count: usize) -> Vec<Received> {
        eventually(SETTLE_DEADLINE, || async { self.requests().len() >= count }).await;
        self.requests()
    }
}

/// Waits until no message waits for a webhook, and returns the webhook.
pub(crate) async fn drained(admin: &Caller, webhook: &str) -> Value {
    eventually(SETTLE_DEADLINE, || async { admin.json(webhook).await["waiting"] == 0 }).await;
    admin.json(webhook).await
}

async fn receive(State(inbox): State<Arc<Inbox>>, headers: HeaderMap, body: String) -> impl IntoResponse {
    let answer = inbox.status.load(Ordering::Relaxed);
    inbox.requests.lock().unwrap().push(Received { headers, body, answer });
    if answer == HANG {
        pending::<()>().await;
    }
    (StatusCode::from_u16(answer).unwrap(), [("location", "/moved")])
}
