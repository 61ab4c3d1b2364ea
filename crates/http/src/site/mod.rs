//! Protects a service from malicious web pages in the browsers of its users.
//!
//! A page can make its reader's browser send requests to any address, including 127.0.0.1. The browser hides the
//! responses from the page, but it still sends the requests. So [`SiteGuard`] refuses those that would change
//! something. A page can also point its own domain name to 127.0.0.1 (DNS rebinding). The browser then treats the
//! service as the page's own server. So the guard also refuses requests for names that do not belong to the service.
//!
//! `Sec-Fetch-Site` proves that the browser uses TLS or a loopback address: pages cannot set it, and browsers omit it
//! otherwise. `X-Forwarded-*` proves nothing, because a page can set it for its own name.

mod cross_site;
mod host;

use std::{
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use axum::{
    Router,
    extract::{Request, State},
    middleware::{self, Next},
    response::Response,
};
use http::{HeaderMap, Method, Uri, header::ORIGIN};
use triton_api::{
    ProblemCode, ProblemType,
    rest::{lti, statistics, video},
    secret::ClusterSecret,
};

pub use self::cross_site::is_from_other_site;
use self::host::Host;
use crate::{
    problem_response::ApiError, public_url::PublicUrl, request::unread_body, server::health_routes::is_for_monitoring,
    signature,
};

/// The maximum length of a header's value in responses and logs, in characters.
const QUOTED_CHARS_MAX: usize = 100;

/// Detects requests that a malicious web page may have caused. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct SiteGuard(Arc<Parts>);

#[derive(Debug)]
struct Parts {
    public_url: Option<PublicUrl>,
    /// A CDN may forward requests for media with its own name.
    media_url: Option<PublicUrl>,
    /// People open the service in a browser, and `--public-url` can set its address.
    is_website: bool,
    /// Refuses unknown names, and checks `Origin` for all changes, not only for those without a preflight request.
    is_strict: bool,
    secret: Option<ClusterSecret>,
    has_warned: AtomicBool,
}

impl SiteGuard {
    /// The guard of a web service that listens on `address`.
    ///
    /// Refuses unknown host names if there is a public URL. Also refuses them if only this machine can reach the
    /// service, unless a proxy with TLS is in front of it. In all other cases the service probably has a domain name
    /// that is not configured, so an unknown name only causes a warning.
    pub fn of_website(
        address: SocketAddr,
        public_url: Option<PublicUrl>,
        media_url: Option<PublicUrl>,
        secret: Option<ClusterSecret>,
    ) -> Self {
        let is_strict = address.ip().is_loopback() || public_url.is_some();
        Self(Arc::new(Parts {
            public_url,
            media_url,
            is_website: true,
            is_strict,
            secret,
            has_warned: AtomicBool::new(false),
        }))
    }

    /// The guard of a storage node that listens on `address`. Nodes that other machines can reach are protected by
    /// signatures.
    pub fn of_node(address: SocketAddr, secret: Option<ClusterSecret>) -> Self {
        let (is_website, is_strict) = (false, address.ip().is_loopback());
        // Nodes have no `--public-url` to recommend, so they never warn.
        let has_warned = AtomicBool::new(true);
        Self(Arc::new(Parts { public_url: None, media_url: None, is_website, is_strict, secret, has_warned }))
    }

    /// Refuses such requests before they reach the routes of `router`.
    pub fn protect(&self, router: Router) -> Router {
        router.layer(middleware::from_fn_with_state(self.clone(), guard))
    }

    /// Checks that the request's host name belongs to this service. Allocates nothing if the request may pass.
    pub(crate) fn check_host(&self, method: &Method, uri: &Uri, headers: &HeaderMap) -> Result<(), ApiError> {
        let name = match Host::of(uri, headers, self.0.public_url.as_ref()) {
            Host::Known => return Ok(()),
            Host::Ambiguous => return Err(ApiError::bad_request("The request has more than one `Host` header.")),
            Host::Unknown(_) if self.is_for_media_host(uri, headers) => return Ok(()),
            Host::Unknown(name) => name,
        };
        let has_no_name_yet = self.0.is_website && self.0.public_url.is_none();
        let may_pass = !self.0.is_strict || (has_no_name_yet && host::is_behind_tls_proxy(headers));
        let has_warned = self.0.has_warned.load(Ordering::Relaxed);
        if (may_pass && has_warned) || is_for_monitoring(uri.path()) || self.is_signed(method, uri, headers) {
            return Ok(());
        }
        let name = quoted(name);
        if !may_pass {
            return Err(self.misdirected(&name));
        }
        if !self.0.has_warned.swap(true, Ordering::Relaxed) {
            let until_then = if self.0.is_strict {
                "only browsers can use that name, and only through a proxy with TLS"
            } else {
                "requests for wrong names are not refused"
            };
            tracing::warn!(
                "requests arrive for the name {name}: if that is the address of this installation, start web-svc with \
                 --public-url https://{name} (TRITON_PUBLIC_URL). Until then {until_then}"
            );
        }
        Ok(())
    }

    fn is_for_media_host(&self, uri: &Uri, headers: &HeaderMap) -> bool {
        let path = uri.path();
        let without_grant = path.strip_prefix("/g/").and_then(|rest| rest.get(rest.find('/')?..)).unwrap_or(path);
        without_grant.starts_with(video::route::MEDIA_PREFIX)
            && Host::of(uri, headers, self.0.media_url.as_ref()) == Host::Known
    }

    fn is_signed(&self, method: &Method, uri: &Uri, headers: &HeaderMap) -> bool {
        self.0.secret.as_ref().is_some_and(|secret| signature::verify(secret, method, uri, headers).is_ok())
    }

    fn misdirected(&self, name: &str) -> ApiError {
        let advice = if self.0.is_website {
            format!(
                "If it is the address of your installation, start web-svc with --public-url https://{name} (or set \
                 TRITON_PUBLIC_URL). On the same machine, use http://127.0.0.1 with the port."
            )
        } else {
            "Use the node's IP address.".to_owned()
        };
        ApiError::new(ProblemType::Misdirected, format!("This service does not answer to the name {name}. {advice}"))
    }

    /// Refuses a request that may change something if a page of another site caused it.
    fn check_origin(&self, method: &Method, uri: &Uri, headers: &HeaderMap) -> Result<(), ApiError> {
        let public_url = self.0.public_url.as_ref();
        // Players on other sites report, too. Their JSON needs a preflight request, whose answer allows no cookies.
        if statistics::route::is_player_report(uri.path()) {
            return Ok(());
        }
        // Learning platforms post these forms. Both ignore sessions, and a launch has to prove who began it.
        if [lti::route::LOGIN, lti::route::LAUNCH].contains(&uri.path()) {
            return Ok(());
        }
        if !cross_site::is_cross_site(method, uri, headers, public_url, self.0.is_strict) {
            return Ok(());
        }
        let origin =
            headers.get(ORIGIN).map(|origin| quoted(origin.as_bytes())).filter(|origin| origin.contains("://"));
        let mut detail = "Pages of other websites may not change anything here.".to_owned();
        if let Some(origin) = origin {
            detail = format!(
                "{detail} The request comes from {origin}. If that is the address of this installation, start web-svc with \
                 --public-url {origin} (or set TRITON_PUBLIC_URL)."
            );
        }
        Err(ApiError::new(ProblemType::Forbidden, detail).with_code(ProblemCode::CrossSiteRequest))
    }
}

async fn guard(State(guard): State<SiteGuard>, request: Request, next: Next) -> Result<Response, ApiError> {
    let (method, uri, headers) = (request.method(), request.uri(), request.headers());
    let checked = guard.check_host(method, uri, headers).and_then(|()| guard.check_origin(method, uri, headers));
    if let Err(refusal) = checked {
        unread_body::drain_request(request).await;
        return Err(refusal);
    }
    Ok(next.run(request).await)
}

/// The beginning of a header's value, without control characters.
fn quoted(value: &[u8]) -> String {
    String::from_utf8_lossy(value).chars().filter(|c| !c.is_control()).take(QUOTED_CHARS_MAX).collect()
}
