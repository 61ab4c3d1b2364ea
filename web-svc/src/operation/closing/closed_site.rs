//! Lets only administrators in while the site is closed.

use axum::{
    Json,
    extract::{Request, State},
    middleware::Next,
    response::{Html, IntoResponse as _, Response},
};
use http::{HeaderMap, HeaderValue, StatusCode, header, request::Parts};
use quick_xml::escape::escape;
use serde::de::IgnoredAny;
use triton_accounts::Identity;
use triton_api::{
    Page, RecordKind,
    rest::{
        account, health, site,
        viewing::{self, FoundVideo},
    },
};
use triton_http::{ApiError, request::unread_body, server::health_routes};
use triton_metadata::store::StoreError;

use crate::{
    base::{catalogue::Catalogue, watermark::Standing},
    library::Library,
    operation::plain_document,
};

/// Routes that identify their caller need this layer inside of that one, because a signature counts only once.
pub(crate) async fn admit(State(app): State<Library>, request: Request, next: Next) -> Result<Response, ApiError> {
    let standing = app.gate.standing(&app.store).await?;
    if standing == Standing::Open {
        return Ok(next.run(request).await);
    }
    let (parts, body) = request.into_parts();
    let is_admitted = is_for_everybody(&app, standing, &parts) || may_enter(&app, standing, &parts).await?;
    let request = Request::from_parts(parts, body);
    let mut response = if is_admitted { next.run(request).await } else { refuse(standing, request).await };
    // A cache would pass an administrator's answers on to everybody.
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("private, no-store"));
    Ok(response)
}

/// Returns true for monitoring, and for all that an administrator needs to sign in.
fn is_for_everybody(app: &Library, standing: Standing, parts: &Parts) -> bool {
    let path = parts.uri.path();
    if standing == Standing::Behind {
        return health_routes::is_for_monitoring(path) && !matches!(path, "/trafficz" | "/readyz");
    }
    let is_for_signing_in = match path {
        "/login" | account::route::SESSION | account::route::PROVIDER_SIGN_IN | account::route::PROVIDER_CALLBACK => {
            true
        }
        // A backup may have no accounts.
        "/setup" | account::route::SETUP => standing != Standing::Unchecked,
        site::route::SITE | site::route::LOGO => parts.method.is_safe(),
        _ => false,
    };
    is_for_signing_in
        || health_routes::is_for_monitoring(path)
        || (app.page_files)(path.trim_start_matches('/')).is_some()
}

async fn may_enter(app: &Library, standing: Standing, parts: &Parts) -> Result<bool, StoreError> {
    let caller = match parts.extensions.get::<Identity>() {
        Some(caller) => caller.clone(),
        None => app.accounts.visitor(parts).await,
    };
    match (&caller, standing) {
        (Identity::Operator { .. }, _) => Ok(true),
        (_, Standing::Unchecked) => {
            Ok(caller.is_admin() && matches!(parts.uri.path(), "/machines" | health::route::HEALTH))
        }
        // The recovery has ended all sessions, so each one has begun with a sign-in since.
        (Identity::Person(person), Standing::Closed(_)) if person.credential.kind() == RecordKind::Session => {
            Ok(caller.is_admin())
        }
        (Identity::Person(person), Standing::Closed(gap)) if caller.is_admin() => {
            let token = app.store.get::<IgnoredAny>(&person.credential).await?;
            Ok(token.is_some_and(|token| token.revision.get() > gap.doubted_revision))
        }
        _ => Ok(false),
    }
}

/// A search finds nothing, as always for people who may watch nothing. Lists and feeds must fail instead, because programs
/// take a missing video for a deleted one.
async fn refuse(standing: Standing, request: Request) -> Response {
    let is_closed = matches!(standing, Standing::Closed(_));
    if is_closed && request.uri().path() == viewing::route::SEARCH {
        return Json(Page::<FoundVideo> { items: Vec::new(), next_cursor: None }).into_response();
    }
    let accepted = request.headers().get(header::ACCEPT).and_then(|value| value.to_str().ok());
    if accepted.is_some_and(|accepted| accepted.starts_with("text/html")) {
        return page(if is_closed { "closed-text" } else { "closed-waiting" }, request.headers());
    }
    unread_body::drain_request(request).await;
    standing.refusal().into_response()
}

fn page(text_key: &str, request: &HeaderMap) -> Response {
    let catalogue = Catalogue::for_request(request);
    let [title, text, sign_in] = ["closed-title", text_key, "closed-sign-in"].map(|key| catalogue.text(key, &[]));
    let content = format!(
        r#"<h1>{}</h1><p>{}</p><p><a class="button" href="/login?next=/machines">{}</a></p>"#,
        escape(&title),
        escape(&text),
        escape(&sign_in)
    );
    let page = Html(plain_document::of(catalogue, &title, &content));
    (StatusCode::SERVICE_UNAVAILABLE, plain_document::HEADERS, page).into_response()
}
