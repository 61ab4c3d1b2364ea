//! One order at the authority, and its failures in words.

use std::{error::Error, time::Duration};

use bytes::Bytes;
use futures_util::future::BoxFuture;
use http_body_util::{BodyExt as _, Limited};
use instant_acme::{
    Account, AuthorizationStatus, BodyWrapper, BytesResponse, ChallengeType, HttpClient, Identifier, NewAccount,
    NewOrder, Order, OrderStatus, Problem, RetryPolicy,
};
use jiff::SignedDuration;
use serde_json::Value;
use triton_http::error_chain;
use url::Url;

use super::{Acme, Challenge, Issued, ORDER_TIMEOUT, renewal_window};
use crate::operation::https::HttpsError;

const POLLING: RetryPolicy = RetryPolicy::new().backoff(1.3).timeout(ORDER_TIMEOUT);
/// The time in which the other web services learn the answer to a challenge. They usually need milliseconds.
const SPREAD_TIME: Duration = Duration::from_secs(1);
const RESPONSE_BYTES_MAX: usize = 256 * 1024;
/// Let's Encrypt issues certificates for IP addresses only with this profile. They last six days.
const ADDRESS_PROFILE: &str = "shortlived";
/// The rest of a longer text of the authority is dropped.
const DETAIL_CHARS_MAX: usize = 500;

#[derive(Debug, thiserror::Error)]
pub(super) enum OrderError {
    #[error("the authority has not finished in time")]
    Timeout,
    #[error(transparent)]
    Acme(#[from] instant_acme::Error),
    #[error(transparent)]
    Own(#[from] HttpsError),
}

/// Returns the certificate and its lifetime.
pub(super) async fn run(
    acme: &Acme,
    credentials: Option<Value>,
    former: Option<&Issued>,
) -> Result<(Issued, SignedDuration), OrderError> {
    let account = account(acme, credentials).await?;
    let mut order = begin(&account, &acme.name, former).await?;
    offer_answers(acme, &mut order).await?;
    if order.poll_ready(&POLLING).await? != OrderStatus::Ready {
        return Err(refusal(&mut order).await?.into());
    }
    let key_pem = order.finalize().await?;
    let issued = Issued { key_pem, chain_pem: order.poll_certificate(&POLLING).await? };
    let certificate = issued.parse().map_err(HttpsError::from)?;
    Ok((issued, certificate.expires_at.duration_since(certificate.begins_at)))
}

async fn begin(account: &Account, name: &str, former: Option<&Issued>) -> Result<Order, instant_acme::Error> {
    let names = [name.parse().map_or_else(|_| Identifier::Dns(name.to_owned()), Identifier::Ip)];
    let needs_profile =
        matches!(names, [Identifier::Ip(_)]) && account.profiles().any(|profile| profile.name == ADDRESS_PROFILE);
    let new = || if needs_profile { NewOrder::new(&names).profile(ADDRESS_PROFILE) } else { NewOrder::new(&names) };
    // Authorities exempt a replacement from their limits. They refuse it if another account or order has the certificate.
    if let Some(former) = former.and_then(renewal_window::identifier) {
        match account.new_order(&new().replaces(former)).await {
            Ok(order) => return Ok(order),
            Err(error) => tracing::debug!(%error, "ordering without naming the former certificate"),
        }
    }
    account.new_order(&new()).await
}

pub(super) async fn account(acme: &Acme, credentials: Option<Value>) -> Result<Account, OrderError> {
    let builder = Account::builder_with_http(Box::new(Client(acme.http.clone())));
    if let Some(credentials) = credentials.and_then(|stored| serde_json::from_value(stored).ok()) {
        return Ok(builder.from_credentials(credentials).await?);
    }
    let new = NewAccount { contact: &[], terms_of_service_agreed: true, only_return_existing: false };
    let (account, credentials) = builder.create(&new, acme.directory.to_string(), None).await?;
    let credentials = serde_json::to_value(credentials).map_err(instant_acme::Error::from)?;
    acme.save(|record| record.account = Some(credentials.clone())).await?;
    Ok(account)
}

async fn offer_answers(acme: &Acme, order: &mut Order) -> Result<(), OrderError> {
    let mut authorizations = order.authorizations();
    while let Some(mut authorization) = authorizations.next().await.transpose()? {
        // Authorities remember earlier proofs.
        if authorization.status != AuthorizationStatus::Pending {
            continue;
        }
        let unsupported = instant_acme::Error::Unsupported("the challenge HTTP-01");
        let mut challenge = authorization.challenge(ChallengeType::Http01).ok_or(unsupported)?;
        let own =
            Challenge { token: challenge.token.clone(), answer: challenge.key_authorization().as_str().to_owned() };
        acme.save(|record| record.challenge = Some(own.clone())).await?;
        tokio::time::sleep(SPREAD_TIME).await;
        challenge.set_ready().await?;
    }
    Ok(())
}

/// The cause of an invalid order that has none itself.
async fn refusal(order: &mut Order) -> Result<instant_acme::Error, instant_acme::Error> {
    let mut authorizations = order.authorizations();
    while let Some(mut authorization) = authorizations.next().await.transpose()? {
        let challenges = &authorization.refresh().await?.challenges;
        if let Some(problem) = challenges.iter().find_map(|challenge| challenge.error.clone()) {
            return Ok(problem.into());
        }
    }
    Ok(instant_acme::Error::Other("the authority has refused the order without a reason".into()))
}

impl OrderError {
    /// The cause and the next step, in whole sentences.
    pub(super) fn explain(&self, name: &str, directory: &Url) -> String {
        let authority = directory.host_str().unwrap_or_default();
        let Self::Acme(instant_acme::Error::Api(problem)) = self else {
            let cause = error_chain(self);
            return format!(
                "The order at {authority} has failed: {cause:.DETAIL_CHARS_MAX$}. Check the connection, \
                 --acme-directory and --acme-ca."
            );
        };
        let advice = match kind(problem) {
            "dns" => format!("The public DNS does not know {name}. Add a record for this server, or use --tls local."),
            "connection" | "tls" => {
                format!("The authority cannot reach {name} on port 80. Check the DNS and the firewall.")
            }
            "unauthorized" | "incorrectResponse" => format!("Check that {name} on port 80 leads to this service."),
            "rejectedIdentifier" => format!("The authority does not issue certificates for {name}. Use --tls local."),
            "rateLimited" => "The authority has had too many orders for this name or from this address.".to_owned(),
            "caa" => format!("A CAA record in the DNS forbids this authority for {name}."),
            _ => "The authority has refused the order.".to_owned(),
        };
        let detail = problem.detail.as_deref().unwrap_or(kind(problem));
        format!("{advice} {authority} says: \"{detail:.DETAIL_CHARS_MAX$}\".")
    }

    /// Returns true if the next order needs a new account.
    pub(super) fn has_lost_account(&self) -> bool {
        let Self::Acme(instant_acme::Error::Api(problem)) = self else { return false };
        // Let's Encrypt answers `unauthorized` for a deactivated account, as for a wrong answer to a challenge.
        kind(problem) == "accountDoesNotExist"
            || problem.detail.as_ref().is_some_and(|text| text.contains("deactivated"))
    }
}

fn kind(problem: &Problem) -> &str {
    problem.r#type.as_deref().and_then(|urn| urn.rsplit(':').next()).unwrap_or_default()
}

/// Sends the requests of `instant_acme` with our TLS library and the system's proxy settings.
struct Client(reqwest::Client);

impl HttpClient for Client {
    fn request(
        &self,
        request: http::Request<BodyWrapper<Bytes>>,
    ) -> BoxFuture<'static, Result<BytesResponse, instant_acme::Error>> {
        let client = self.0.clone();
        let exchange = async move {
            let (head, body) = request.into_parts();
            let request = http::Request::from_parts(head, body.collect().await?.to_bytes());
            let response = http::Response::from(client.execute(request.try_into()?).await?);
            Ok::<_, Box<dyn Error + Send + Sync>>(response.map(|body| Limited::new(body, RESPONSE_BYTES_MAX)).into())
        };
        Box::pin(async { exchange.await.map_err(instant_acme::Error::Other) })
    }
}
