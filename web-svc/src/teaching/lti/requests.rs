//! Sends requests to platforms, with limits on their time and size, and with access tokens for their services.

use std::{
    collections::HashMap,
    sync::{Mutex, PoisonError},
    time::Duration,
};

use http::{HeaderMap, Method, StatusCode, header};
use reqwest::{Client, RequestBuilder, redirect};
use serde_json::{Value, json};
use thiserror::Error;
use tokio::{sync::OnceCell, time::Instant};
use triton_accounts::launches::{PlatformRecord, quoted};
use triton_api::PlatformId;
use triton_http::{ApiError, error_chain};
use url::{Url, form_urlencoded};

use super::tool_key::ToolKey;
use crate::teaching::Teaching;

/// Moodle needs a while for the members of a large course.
const TIMEOUT: Duration = Duration::from_secs(30);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The maximum length of keys, tokens and other short answers.
pub(super) const SHORT_ANSWER_BYTES_MAX: usize = 1024 * 1024;
/// A token is replaced this long before its end.
const TOKEN_MARGIN_SECONDS: u64 = 20;
const TOKEN_SECONDS_MAX: u64 = 3600;

#[derive(Default)]
pub(super) struct Requests {
    /// For other machines, and for this one, which no proxy can reach.
    clients: [OnceCell<Client>; 2],
    tokens: Mutex<Tokens>,
}

/// The access token for each platform and scope, with its end.
type Tokens = HashMap<(PlatformId, &'static str), (String, Instant)>;

/// The reasons why a request to a platform fails. Administrators read them.
#[derive(Debug, Error)]
pub enum RequestError {
    #[error("the platform cannot be reached: {}", error_chain(.0))]
    Transport(reqwest::Error),
    #[error("the platform answers with the status {status}{said}")]
    Status { status: StatusCode, said: String },
    #[error("the platform's answer is longer than {0} bytes")]
    TooLong(usize),
    #[error("the platform names an address that is invalid or has no HTTPS")]
    Address,
    #[error("the platform's answer has no access token")]
    NoToken,
    #[error("no access token was granted, because {0}{advice}", advice = key_advice(.0))]
    Token(Box<Self>),
    #[error("this installation cannot sign its request")]
    Signing(ApiError),
}

impl RequestError {
    /// The status of the service itself, not that of a request for a token.
    pub(super) fn status(&self) -> Option<StatusCode> {
        if let Self::Status { status, .. } = self { Some(*status) } else { None }
    }

    /// Returns true if the same request may succeed later.
    pub(super) fn may_pass(&self) -> bool {
        match self {
            // Moodle answers 409 to a second score within a second, and Canvas 403 to too many requests.
            Self::Status { status, .. } => {
                status.is_server_error() || matches!(status.as_u16(), 401 | 403 | 408 | 409 | 429)
            }
            Self::Token(cause) => cause.may_pass(),
            Self::Transport(_) | Self::NoToken | Self::Signing(_) => true,
            Self::TooLong(_) | Self::Address => false,
        }
    }
}

/// Moodle answers 404 if it cannot load our keys.
fn key_advice(cause: &RequestError) -> &'static str {
    if cause.status() != Some(StatusCode::NOT_FOUND) {
        return "";
    }
    ". Moodle does this if it cannot reach this site's keys, such as on a private address or another port than 443. In its \
     settings of the tool, choose the public key type “RSA key”, and paste this site's public key"
}

pub(super) struct Answer {
    pub(super) headers: HeaderMap,
    /// Null if it is not JSON.
    pub(super) body: Value,
}

impl From<reqwest::Error> for RequestError {
    /// Canvas puts tokens into addresses.
    fn from(error: reqwest::Error) -> Self {
        Self::Transport(error.without_url())
    }
}

pub(super) async fn request(app: &Teaching, method: Method, url: Url) -> Result<RequestBuilder, RequestError> {
    let is_local = PlatformRecord::is_local(&url);
    let build = || async {
        // Canvas refuses requests without a name. A redirect could lead into the operator's network.
        let builder = Client::builder().user_agent("TritonTube").redirect(redirect::Policy::none());
        let builder = builder.timeout(TIMEOUT).connect_timeout(CONNECT_TIMEOUT);
        if is_local { builder.no_proxy() } else { builder }.build()
    };
    Ok(app.lti.0.requests.clients[usize::from(is_local)].get_or_try_init(build).await?.request(method, url))
}

/// Fails unless the status is 2xx.
pub(super) async fn send(request: RequestBuilder, bytes_max: usize) -> Result<Answer, RequestError> {
    let (mut response, mut bytes) = (request.send().await?, Vec::new());
    while let Some(chunk) = response.chunk().await? {
        bytes.extend_from_slice(&chunk);
        if bytes.len() > bytes_max {
            return Err(RequestError::TooLong(bytes_max));
        }
    }
    let body: Value = serde_json::from_slice(&bytes).unwrap_or_default();
    if !response.status().is_success() {
        let said =
            ["/error_description", "/error", "/errors/message"].iter().find_map(|path| body.pointer(path)?.as_str());
        let said = said.map_or_default(|text| format!(" and {}", quoted(text)));
        return Err(RequestError::Status { status: response.status(), said });
    }
    Ok(Answer { headers: response.headers().clone(), body })
}

/// Sends a request to a service of a platform.
pub(super) async fn send_with_token(
    app: &Teaching,
    (platform, scope): (&PlatformRecord, &'static str),
    request: RequestBuilder,
    bytes_max: usize,
) -> Result<Answer, RequestError> {
    let tokens = || app.lti.0.requests.tokens.lock().unwrap_or_else(PoisonError::into_inner);
    let known = tokens().get(&(platform.id, scope)).filter(|(_, until)| *until > app.clock().instant()).cloned();
    let token = if let Some((token, _)) = known {
        token
    } else {
        let new = new_token(app, platform, scope).await.map_err(|error| RequestError::Token(Box::new(error)))?;
        tokens().insert((platform.id, scope), new.clone());
        new.0
    };
    let answer = send(request.bearer_auth(token), bytes_max).await;
    if matches!(answer, Err(RequestError::Status { status: StatusCode::UNAUTHORIZED, .. })) {
        tokens().remove(&(platform.id, scope));
    }
    answer
}

async fn new_token(app: &Teaching, platform: &PlatformRecord, scope: &str) -> Result<(String, Instant), RequestError> {
    let PlatformRecord { client_id, token_url, .. } = platform;
    let claims = json!({"iss": client_id, "sub": client_id, "aud": token_url, "jti": uuid::Uuid::new_v4()});
    let assertion =
        ToolKey::of(app).await.and_then(|key| key.sign(claims, app.now())).map_err(RequestError::Signing)?;
    let form = form_urlencoded::Serializer::new(String::new())
        .append_pair("grant_type", "client_credentials")
        .append_pair("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer")
        .append_pair("client_assertion", &assertion)
        .append_pair("scope", scope)
        .finish();
    let post = request(app, Method::POST, platform.address(token_url).ok_or(RequestError::Address)?).await?;
    let post = post
        .header(header::CONTENT_TYPE, "application/x-www-form-urlencoded")
        .header(header::ACCEPT, "application/json");
    let began = app.clock().instant();
    let Answer { body, .. } = send(post.body(form), SHORT_ANSWER_BYTES_MAX).await?;
    let seconds = body["expires_in"].as_u64().unwrap_or(60).min(TOKEN_SECONDS_MAX).saturating_sub(TOKEN_MARGIN_SECONDS);
    let token = body["access_token"].as_str().ok_or(RequestError::NoToken)?;
    Ok((token.to_owned(), began + Duration::from_secs(seconds)))
}
