//! Signs and sends the requests, as the Standard Webhooks specification describes.

use std::{error::Error, iter::successors, sync::Arc, time::Duration};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use http::{StatusCode, header::CONTENT_TYPE};
use jiff::Timestamp;
use openssl::{hash::MessageDigest, pkey::PKey, sign::Signer};
use reqwest::{
    Client,
    dns::{Addrs, Name, Resolve, Resolving},
    redirect::Policy,
};
use tokio::{net::lookup_host, sync::OnceCell, time::timeout};
use triton_api::rest::webhook::Delivery;
use triton_http::{ApiError, Clock};
use triton_records::OutboxRecord;
use url::Url;

use super::address_rule::{AddressRule, NotAllowed};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);
/// The time for which the creation of a webhook waits for the addresses of its name.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(3);
const DETAIL_CHARS_MAX: usize = 200;
const SECRET_PREFIX: &str = "whsec_";

/// The HTTP client of webhooks. Cloning is cheap.
#[derive(Clone)]
pub(crate) struct Sender {
    rule: AddressRule,
    /// Built on first use, because loading the system's certificates would slow down every start.
    client: Arc<OnceCell<Client>>,
    clock: Clock,
}

impl Sender {
    pub(crate) fn new(rule: AddressRule, clock: Clock) -> Self {
        Self { rule, client: Arc::default(), clock }
    }

    /// Checks the address of a new webhook. An unknown name passes, because each delivery checks again.
    pub(super) async fn check(&self, url: &Url) -> Result<(), NotAllowed> {
        let Some(name) = url.domain() else { return self.rule.check_literal(url) };
        match timeout(LOOKUP_TIMEOUT, lookup_host((name, 0))).await {
            Ok(Ok(found)) => self.rule.filter(found).map(drop),
            _ => Ok(()),
        }
    }

    /// Makes one attempt. It never reads the body of the answer, so its size does not matter.
    pub(super) async fn send(&self, url: &Url, secret: &str, message: &OutboxRecord) -> Result<Delivery, ApiError> {
        let attempt = Delivery {
            id: message.id.clone(),
            event: message.payload["type"].as_str().unwrap_or_default().to_owned(),
            at: self.clock.now(),
            attempt: message.attempts + 1,
            delivered: false,
            status: None,
            error: None,
            detail: None,
        };
        if let Err(refusal) = self.rule.check_literal(url) {
            return Ok(failed(attempt, &refusal, false));
        }
        // The receiver compares the time with its own clock.
        let (body, seconds) = (message.payload.to_string(), Timestamp::now().as_second());
        let signature = sign(secret, &format!("{}.{seconds}.{body}", message.id))?;
        let request = self.client().await?.post(url.clone()).header(CONTENT_TYPE, "application/json");
        let request = request.header("webhook-id", &message.id).header("webhook-timestamp", seconds);
        let answer = request.header("webhook-signature", signature).body(body).send().await;
        Ok(match answer.map(|answer| answer.status()).map_err(reqwest::Error::without_url) {
            Ok(status) => Delivery { delivered: status.is_success(), status: Some(status.as_u16()), ..attempt },
            Err(error) => failed(attempt, &error, error.is_timeout()),
        })
    }

    async fn client(&self) -> Result<&Client, ApiError> {
        let build = || async {
            // A proxy or a redirect would bypass the rule. Without idle connections, every attempt resolves the name anew.
            let client = Client::builder().no_proxy().redirect(Policy::none()).pool_max_idle_per_host(0);
            let client = client.dns_resolver(self.rule.clone()).timeout(ANSWER_TIMEOUT);
            client.user_agent(concat!("TritonTube/", env!("CARGO_PKG_VERSION"))).build()
        };
        self.client.get_or_try_init(build).await.map_err(ApiError::internal)
    }
}

/// The client connects to exactly the addresses that were checked, so a name cannot change in between.
impl Resolve for AddressRule {
    fn resolve(&self, name: Name) -> Resolving {
        let rule = self.clone();
        Box::pin(async move {
            let permitted = rule.filter(lookup_host((name.as_str(), 0)).await?)?;
            Ok(Box::new(permitted.into_iter()) as Addrs)
        })
    }
}

/// Returns true if the receiver wants no more events.
pub(super) fn is_gone(delivery: &Delivery) -> bool {
    delivery.status == Some(StatusCode::GONE.as_u16())
}

pub(super) fn new_secret() -> Result<String, ApiError> {
    let mut key = [0; 32];
    openssl::rand::rand_bytes(&mut key).map_err(ApiError::internal)?;
    Ok(format!("{SECRET_PREFIX}{}", STANDARD.encode(key)))
}

fn sign(secret: &str, content: &str) -> Result<String, ApiError> {
    let key = STANDARD.decode(secret.trim_start_matches(SECRET_PREFIX)).map_err(ApiError::internal)?;
    let mac = PKey::hmac(&key)
        .and_then(|key| Signer::new(MessageDigest::sha256(), &key)?.sign_oneshot_to_vec(content.as_bytes()));
    Ok(format!("v1,{}", STANDARD.encode(mac.map_err(ApiError::internal)?)))
}

fn failed(attempt: Delivery, error: &(dyn Error + 'static), is_timeout: bool) -> Delivery {
    let cause = successors(Some(error), |error| (*error).source()).last().unwrap_or(error);
    let code = match cause.downcast_ref::<NotAllowed>() {
        Some(_) => "address-not-allowed",
        None if is_timeout => "timeout",
        None => "connection",
    };
    let detail = cause.to_string().chars().take(DETAIL_CHARS_MAX).collect();
    Delivery { error: Some(code.to_owned()), detail: Some(detail), ..attempt }
}
