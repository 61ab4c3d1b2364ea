//! The routes and rules that exist only with HTTPS.

mod trust_page;

use std::{net::SocketAddr, sync::Arc};

use axum::{
    Json, Router,
    extract::{Path, Request, State},
    response::{IntoResponse, Response},
    routing::get,
};
use http::{StatusCode, header};
use triton_api::{
    Problem, ProblemType,
    rest::{certificate::route, problem::PROBLEM_JSON},
};
use triton_http::{
    ApiError, ClientAddress, PublicUrl, Service,
    monitoring::metrics_guard::is_this_machine,
    request::{client_address::TrustedProxies, unread_body},
    server::{health_routes::is_health_check, layers},
};
use triton_metadata::store::Store;

use super::{Https, acme};
use crate::config::CertificateSource;

/// The paths that other machines may use without TLS, beside challenges and health checks.
const PLAIN_PATHS: [&str; 2] = [route::TRUST, route::AUTHORITY];

/// A web service with HTTPS.
#[derive(Debug)]
pub(crate) struct HttpsSite {
    pub(crate) https: Https,
    /// The address of `--listen`.
    pub(crate) listen: SocketAddr,
    /// The port on which devices reach `/trust` without TLS.
    pub(crate) plain_port: u16,
    pub(crate) proxies: TrustedProxies,
}

impl HttpsSite {
    /// The routes for authorities, and for devices that do not trust the site yet.
    pub(crate) fn routes(self: &Arc<Self>, store: Store) -> Router {
        let challenges = format!("{}{{token}}", route::CHALLENGES);
        Router::new()
            .route(route::TRUST, get(trust_page::page))
            .route(route::AUTHORITY, get(trust_page::authority))
            .with_state(Arc::clone(self))
            .merge(Router::new().route(&challenges, get(challenge)).with_state((self.https.clone(), store)))
    }

    /// Redirects the plain requests of other machines to HTTPS. `name` is that of the service in metrics.
    pub(crate) fn redirect_others(self: Arc<Self>, service: Service, name: &'static str) -> Service {
        let redirect = Router::new().fallback(redirect).with_state(self.https.settings.public_url.clone());
        service.with_plain_requests_diverted(layers::layers(redirect, name), move |peer, path| {
            let may_be_plain = is_this_machine(peer.ip(), self.listen)
                || self.proxies.contain(ClientAddress::new(peer.ip()))
                || PLAIN_PATHS.contains(&path)
                || is_health_check(path)
                || path.starts_with(route::CHALLENGES);
            !may_be_plain
        })
    }
}

async fn challenge(
    State((https, store)): State<(Https, Store)>,
    Path(token): Path<String>,
) -> Result<String, ApiError> {
    let answer = match &https.settings.source {
        CertificateSource::Acme { directory, .. } => {
            acme::answer(&store, directory, &https.settings.name, &token).await?
        }
        CertificateSource::Local | CertificateSource::Files { .. } => None,
    };
    answer.ok_or_else(|| ApiError::not_found("No order of a certificate has this challenge."))
}

async fn redirect(State(public_url): State<PublicUrl>, request: Request) -> Response {
    let target = request.uri().path_and_query().map(ToString::to_string).filter(|target| target.starts_with('/'));
    let location = public_url.join(target.as_deref().unwrap_or("/"));
    unread_body::drain_request(request).await;
    // `tritonctl` follows no redirects, and shows this text.
    let status = StatusCode::PERMANENT_REDIRECT;
    let problem = Problem::new(ProblemType::Misdirected, format!("This server needs HTTPS. Use {public_url}."));
    // Without `no-store`, browsers would still follow the redirect after HTTPS is turned off.
    let headers = [
        (header::LOCATION, location.as_str()),
        (header::CACHE_CONTROL, "no-store"),
        (header::CONTENT_TYPE, PROBLEM_JSON),
    ];
    (status, headers, Json(Problem { status: status.as_u16(), ..problem })).into_response()
}
