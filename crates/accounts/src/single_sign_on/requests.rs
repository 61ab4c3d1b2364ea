//! Sends requests to the identity provider, with limits on their time and size.

use std::time::Duration;

use http::{StatusCode, header::ACCEPT};
use hyper_util::client::proxy::matcher::Matcher;
use openidconnect::{HttpRequest, HttpResponse};
use reqwest::{Client, Request, RequestBuilder, redirect};
use serde_json::{Map, Value};
use thiserror::Error;

/// The time limit for each request to the provider.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// The maximum length of an answer of the provider, in bytes.
const ANSWER_BYTES_MAX: usize = 1024 * 1024;

/// Errors of requests to the provider.
#[derive(Debug, Error)]
pub(super) enum RequestError {
    #[error("cannot reach the identity provider{}", proxy_hint(.0).unwrap_or_default())]
    Transport(#[from] reqwest::Error),
    #[error("the answer of the identity provider is longer than {ANSWER_BYTES_MAX} bytes")]
    TooLong,
    #[error("{address} answers with the status {status}")]
    Status { address: String, status: StatusCode },
    #[error("{address} does not answer with a JSON object")]
    NoObject { address: String },
}

impl RequestError {
    /// Returns true if the same request may succeed later.
    pub(super) fn is_outage(&self) -> bool {
        match self {
            Self::Transport(_) => true,
            Self::Status { status, .. } => status.is_server_error() || *status == StatusCode::TOO_MANY_REQUESTS,
            Self::TooLong | Self::NoObject { .. } => false,
        }
    }
}

/// Names the proxy that the environment sets for a failed request, without its password.
fn proxy_hint(error: &reqwest::Error) -> Option<String> {
    let uri: http::Uri = error.url()?.as_str().parse().ok()?;
    let proxy = Matcher::from_env().intercept(&uri)?;
    Some(format!(" through the proxy {} (NO_PROXY lists the hosts that need none)", proxy.uri().host()?))
}

pub(super) fn http_client() -> Result<Client, RequestError> {
    // Following redirects would let the provider send requests to other services in our network.
    Ok(Client::builder().timeout(REQUEST_TIMEOUT).redirect(redirect::Policy::none()).build()?)
}

/// Sends a request whose answer must be a JSON object.
pub(super) async fn json_object(request: RequestBuilder) -> Result<Map<String, Value>, RequestError> {
    let (client, request) = request.header(ACCEPT, "application/json").build_split();
    let request = request?;
    let address = request.url().to_string();
    let answer = send(&client, request).await?;
    if answer.status() != StatusCode::OK {
        return Err(RequestError::Status { address, status: answer.status() });
    }
    serde_json::from_slice(answer.body()).map_err(|_| RequestError::NoObject { address })
}

/// Sends a request to the token endpoint.
pub(super) async fn token_request(client: Client, request: HttpRequest) -> Result<HttpResponse, RequestError> {
    let mut answer = send(&client, request.try_into()?).await?;
    // Some providers send `expires_in` as a text, which the library refuses. A sign-in uses the tokens only once.
    if let Ok(Value::Object(mut tokens)) = serde_json::from_slice(answer.body()) {
        tokens.remove("expires_in");
        *answer.body_mut() = Value::Object(tokens).to_string().into_bytes();
    }
    Ok(answer)
}

async fn send(client: &Client, request: Request) -> Result<HttpResponse, RequestError> {
    let mut answer = client.execute(request).await?;
    let mut response = HttpResponse::new(Vec::new());
    *response.status_mut() = answer.status();
    response.headers_mut().clone_from(answer.headers());
    while let Some(chunk) = answer.chunk().await? {
        response.body_mut().extend_from_slice(&chunk);
        if response.body().len() > ANSWER_BYTES_MAX {
            return Err(RequestError::TooLong);
        }
    }
    Ok(response)
}
