//! The routes that platforms call: login, launch, keys and registration.

use std::time::Duration;

use axum::{
    Form,
    extract::{FromRequest as _, Request, State},
    response::{IntoResponse, Response},
};
use http::{HeaderMap, StatusCode, header};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::{Value, json};
use tokio::time::timeout;
use triton_accounts::launches::{BegunLaunch, LaunchState, PlatformRecord, Refusal, frame_origin, quoted};
use triton_api::rest::lti::{LtiStep, route};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};
use url::{Url, form_urlencoded};
use utoipa::{IntoParams, ToSchema};

use super::{origin, steps::Exchange};
use crate::teaching::{
    Teaching,
    lti::{
        graded_links, owed_grades, platform_keys,
        registration::{self, RegistrationQuery},
        tool_key::ToolKey,
    },
};

const FORM_TIME_MAX: Duration = Duration::from_secs(30);

/// The beginning of a launch.
#[derive(Debug, Deserialize, IntoParams, ToSchema)]
#[into_params(parameter_in = Query)]
pub(super) struct LoginForm {
    /// The issuer of the platform.
    iss: String,
    /// The platform gets this back unchanged.
    login_hint: String,
    /// The platform gets this back unchanged.
    lti_message_hint: Option<String>,
    /// Needed if several platforms have this issuer.
    client_id: Option<String>,
}

/// The platform's answer to the authentication request.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default)]
pub(super) struct LaunchForm {
    /// The value that this service has sent.
    state: String,
    /// The signed launch.
    id_token: String,
    /// The reason why the platform has refused.
    error: Option<String>,
    /// The same reason in words.
    error_description: Option<String>,
    /// Stands in for the cookie. Only this service's own page may send it.
    browser_secret: Option<String>,
}

/// Begin a launch.
///
/// A platform sends browsers here. The answer sets a cookie that binds the launch to this browser.
#[utoipa::path(
    get, path = route::LOGIN, tag = "lti", operation_id = "beginLaunch", params(LoginForm),
    responses(
        (status = 302, description = "The client continues at the platform."),
        (status = 200, description = "A browser gets a page, which continues there.", content_type = "text/html", body = String),
    )
)]
pub(super) async fn login(State(app): State<Teaching>, headers: HeaderMap, request: Request) -> Response {
    let mut exchange = Exchange::new(&app, &headers);
    // A page can keep the secret in the browser, too. Some browsers drop every cookie in a frame.
    let is_browser = matches!(exchange.header("sec-fetch-dest"), Some("document" | "iframe" | "frame"));
    match begin(&mut exchange, request).await {
        Ok(LtiStep::Login { url, .. }) if !is_browser => {
            exchange.finish((StatusCode::FOUND, [(header::LOCATION, url)]).into_response())
        }
        Ok(step) => exchange.finish(exchange.page(&step).await),
        refused => exchange.answer(refused).await,
    }
}

/// Begin a launch with a form.
#[utoipa::path(
    post, path = route::LOGIN, tag = "lti", operation_id = "beginLaunchWithForm",
    request_body(content = LoginForm, content_type = "application/x-www-form-urlencoded"),
    responses(
        (status = 302, description = "The client continues at the platform."),
        (status = 200, description = "A browser gets a page, which continues there.", content_type = "text/html", body = String),
    )
)]
pub(super) async fn post_login(app: State<Teaching>, headers: HeaderMap, request: Request) -> Response {
    login(app, headers, request).await
}

/// Finish a launch.
///
/// The first launch of a course creates its collection, and that of a person their account. A client that accepts `text/html`
/// gets the web page, also for a refusal. The header `lti-refusal` has the reason of a refusal.
#[utoipa::path(
    post, path = route::LAUNCH, tag = "lti", operation_id = "finishLaunch",
    request_body(content = LaunchForm, content_type = "application/x-www-form-urlencoded"),
    responses((status = 200, description = "The person is signed in for this course.", body = LtiStep))
)]
pub(super) async fn launch(State(app): State<Teaching>, headers: HeaderMap, request: Request) -> Response {
    let mut exchange = Exchange::new(&app, &headers);
    let step = Box::pin(finish(&mut exchange, request)).await;
    exchange.answer(step).await
}

/// Get the public key of this installation.
#[utoipa::path(
    get, path = route::JWKS, tag = "lti", operation_id = "showToolKeys",
    responses((status = 200, description = "A JSON Web Key Set. It is empty until there is an administrator.", body = Object))
)]
pub(super) async fn keys(State(app): State<Teaching>) -> Result<Json<Value>, ApiError> {
    // A new installation must stay empty for a restore, which brings the key that the platforms know.
    let is_in_use = app.accounts.is_protected().await?;
    let key = if is_in_use { Some(ToolKey::of(&app).await?) } else { ToolKey::existing(&app).await? };
    Ok(Json(json!({"keys": Vec::from_iter(key.as_ref().map(ToolKey::jwk))})))
}

/// Register a platform.
///
/// The platform opens the link of `POST /api/v1/lti/registration-links` in a browser.
#[utoipa::path(
    get, path = route::REGISTER, tag = "lti", operation_id = "registerPlatform",
    params(("token" = String, Path, description = "The secret of the link."), RegistrationQuery),
    responses((status = 200, description = "The platform is connected.", body = LtiStep))
)]
pub(super) async fn register(
    State(app): State<Teaching>,
    Path(token): Path<String>,
    Query(query): Query<RegistrationQuery>,
    headers: HeaderMap,
) -> Response {
    let mut exchange = Exchange::new(&app, &headers);
    // Canvas has its description on the issuer's host, but frames this page from the school's domain.
    let sites = [query.openid_configuration.as_deref().and_then(origin_of), framing_site(&exchange)];
    exchange.newcomers = sites.into_iter().flatten().collect();
    let platform = Box::pin(registration::register(&app, &token, &query, &origin(&app, &headers))).await;
    if let Ok(platform) = &platform {
        exchange.platform = Some(platform.clone());
        warn_of_frame(&exchange, platform).await;
    }
    exchange.answer(platform.map(|platform| LtiStep::Registered { name: platform.name })).await
}

async fn begin(exchange: &mut Exchange<'_>, request: Request) -> Result<LtiStep, Refusal> {
    let (app, form) = (exchange.app, form::<LoginForm>(request).await?);
    let platform = platform_of(app, &form).await?;
    exchange.platform = Some(platform.clone());
    warn_of_frame(exchange, &platform).await;
    let BegunLaunch { state, secret, launch } = app.accounts.begin_launch(platform.id).await?;
    exchange.cookies = app.accounts.launch_cookies(&launch, Some(&secret), exchange.request);
    let mut hints = vec![("client_id", platform.client_id.as_str()), ("login_hint", &form.login_hint)];
    hints.extend(form.lti_message_hint.as_deref().map(|hint| ("lti_message_hint", hint)));
    let invalid = || Refusal::new("platform", "The platform's `auth_url` is invalid.");
    let mut url = platform.address(&platform.auth_url).ok_or_else(invalid)?;
    url.query_pairs_mut()
        .extend_pairs([
            ("scope", "openid"),
            ("response_type", "id_token"),
            ("response_mode", "form_post"),
            ("prompt", "none"),
        ])
        .append_pair("redirect_uri", &format!("{}{}", origin(app, exchange.request), route::LAUNCH))
        .append_pair("state", &state)
        .append_pair("nonce", &launch.nonce)
        .extend_pairs(&hints);
    let again =
        form_urlencoded::Serializer::new(String::new()).append_pair("iss", &form.iss).extend_pairs(&hints).finish();
    Ok(LtiStep::Login { state, secret, url: url.into(), window_url: format!("{}?{again}", route::LOGIN) })
}

async fn platform_of(app: &Teaching, LoginForm { iss, client_id, .. }: &LoginForm) -> Result<PlatformRecord, Refusal> {
    let client_id = client_id.as_deref().filter(|id| !id.is_empty());
    let found = if let Some(client_id) = client_id {
        app.accounts.platform(PlatformRecord::id_of(iss, client_id)).await?.map(|platform| platform.value)
    } else {
        let mut of_issuer = app.accounts.platforms().await?.into_iter().filter(|platform| platform.issuer == *iss);
        of_issuer.next().filter(|_| of_issuer.next().is_none())
    };
    found.ok_or_else(|| {
        let (issuer, client) = (quoted(iss), quoted(client_id.unwrap_or_default()));
        Refusal::new(
            "platform",
            format!("No platform with the issuer {issuer} and the client id {client} is connected."),
        )
    })
}

/// A browser shows nothing in a frame that is not allowed, so only this entry tells an administrator why. Any site can frame a
/// request, so none enters `frame_origins` by itself.
async fn warn_of_frame(exchange: &Exchange<'_>, platform: &PlatformRecord) {
    if let Some(site) = framing_site(exchange).filter(|site| !platform.frame_origins.contains(site)) {
        let detail = format!(
            "A request came from a frame of {site}. If this is the platform's site, add it to `frame_origins`. Until then, \
             courses stay empty there."
        );
        exchange.note(&Refusal { frame_origin: Some(site), ..Refusal::new("frame", detail) }).await;
    }
}

fn framing_site(exchange: &Exchange<'_>) -> Option<String> {
    exchange.header("referer").and_then(origin_of).filter(|_| exchange.header("sec-fetch-dest") == Some("iframe"))
}

async fn finish(exchange: &mut Exchange<'_>, request: Request) -> Result<LtiStep, Refusal> {
    let (app, form) = (exchange.app, form::<LaunchForm>(request).await?);
    let state = app.accounts.launch_state(&form.state).await?;
    let platform = app.accounts.platform(state.platform).await?;
    let platform = platform.ok_or_else(|| Refusal::new("platform", "The platform is no longer connected."))?.value;
    exchange.platform = Some(platform.clone());
    if let Some(error) = form.error_description.as_ref().or(form.error.as_ref()) {
        return Err(Refusal::new("request", format!("The platform has refused the launch: {}.", quoted(error))));
    }
    if !is_same_browser(exchange, &state, form.browser_secret.as_deref()) {
        if exchange.wants_page() && form.browser_secret.is_none() {
            return Ok(LtiStep::Confirm { state: form.state, id_token: form.id_token });
        }
        let detail =
            "The launch began in another browser, or this one blocks cookies and storage. Open it in a new window.";
        return Err(Refusal::new("browser", detail));
    }
    let message = platform_keys::verify(app, &platform, &form.id_token, &state.nonce).await?;
    let (token, person, launch) = app.accounts.admit(&state, &message, exchange.request).await?;
    graded_links::remember(app, person, &launch).await?;
    owed_grades::queue_once(app, platform.id);
    exchange.cookies = app.accounts.launch_cookies(&state, None, exchange.request);
    Ok(LtiStep::Launched { token, collection: launch.collection, video: launch.video })
}

/// Another site could post the secret of its own launch, so only this service's page may send one.
fn is_same_browser(exchange: &Exchange<'_>, state: &LaunchState, secret: Option<&str>) -> bool {
    let is_own_page = match exchange.header("sec-fetch-site") {
        Some(site) => site == "same-origin",
        None => exchange.header("origin") == Some(&origin(exchange.app, exchange.request)),
    };
    exchange.app.accounts.has_launch_cookie(state, exchange.request)
        || (is_own_page && secret.is_some_and(|secret| state.belongs_to(secret)))
}

/// Reads the query of a GET request, or the body of another one.
async fn form<T: DeserializeOwned>(request: Request) -> Result<T, Refusal> {
    let cause = match timeout(FORM_TIME_MAX, Form::from_request(request, &())).await {
        Ok(Ok(Form(form))) => return Ok(form),
        Ok(Err(rejection)) => rejection.body_text(),
        Err(late) => late.to_string(),
    };
    Err(Refusal::new(
        "request",
        format!("This address is for learning platforms, and cannot read the request: {}.", quoted(&cause)),
    ))
}

fn origin_of(address: &str) -> Option<String> {
    frame_origin(&Url::parse(address).ok()?.origin().ascii_serialization())
}
