//! Keeps strangers from reading `/metrics`.

use std::{
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    path::{Path, PathBuf},
    sync::Arc,
};

use axum::{
    Router,
    extract::{ConnectInfo, Request, State},
    middleware::{self, Next},
    response::{IntoResponse as _, Response},
};
use clap::builder::{OsStringValueParser, TypedValueParser as _};
use http::{HeaderMap, Version, header};
use tower::ServiceExt as _;
use triton_api::{ProblemType, secret::SECRET_CHARS_MIN};

use crate::{ApiError, request::client_address::is_proxied};

const REFUSAL: &str = "Other machines can read the metrics only with a token. Start this service with \
                       --metrics-token-file (TRITON_METRICS_TOKEN_FILE), and send the file's content as a bearer token.";

/// The source of the token for the metrics. Flatten this into a service's arguments.
#[derive(Debug, Clone, Default, clap::Args)]
pub struct MetricsArgs {
    /// A file with the bearer token that lets other machines read `/metrics`
    // The parser of `PathBuf` refuses an empty text, which `VARIABLE=` in an environment file results in.
    #[arg(
        long,
        global = true,
        env = "TRITON_METRICS_TOKEN_FILE",
        value_name = "FILE",
        value_parser = OsStringValueParser::new().map(PathBuf::from),
        hide_short_help = true
    )]
    metrics_token_file: Option<PathBuf>,
}

/// Opens the metrics to programs on this machine, and to requests with the token.
#[derive(Debug, Clone)]
pub struct MetricsGuard {
    token_file: Option<Arc<Path>>,
    listen: SocketAddr,
    for_others: Option<Router>,
}

impl MetricsGuard {
    /// The guard of a service that listens on this address.
    pub fn new(args: &MetricsArgs, listen: SocketAddr) -> Self {
        let token_file = args.metrics_token_file.as_deref().filter(|path| *path != Path::new(""));
        Self { token_file: token_file.map(Arc::from), listen, for_others: None }
    }

    /// Lets this router answer the requests that the guard would refuse. It has to check their credentials itself.
    #[must_use]
    pub fn leaving_others_to(self, router: Router) -> Self {
        Self { for_others: Some(router), ..self }
    }

    /// Protects the metrics among these routes.
    pub fn protect(self, routes: Router) -> Router {
        routes.route_layer(middleware::from_fn_with_state(self, guard))
    }

    /// A proxy on this machine connects from there, too. Older versions of nginx add no header, but use HTTP/1.0.
    fn is_local(&self, request: &Request) -> bool {
        let Some(ConnectInfo(peer)) = request.extensions().get::<ConnectInfo<SocketAddr>>() else { return false };
        is_this_machine(peer.ip(), self.listen)
            && !is_proxied(request.headers())
            && request.version() != Version::HTTP_10
    }

    /// Reads the file for each request, so that it can appear or change while the service runs.
    async fn has_token(&self, headers: &HeaderMap) -> bool {
        let Some((path, sent)) = self.token_file.as_deref().zip(bearer_token(headers)) else { return false };
        match read_token(path).await {
            // Hashes are compared in constant time.
            Ok(token) => blake3::hash(token.as_bytes()) == blake3::hash(sent.as_bytes()),
            Err(error) => {
                tracing::warn!(%error, path = %path.display(), "cannot use the file of --metrics-token-file");
                false
            }
        }
    }
}

/// Returns true for the addresses from which programs on this machine reach a service that listens on `listen`.
pub fn is_this_machine(peer: IpAddr, listen: SocketAddr) -> bool {
    [Ipv4Addr::LOCALHOST.into(), Ipv6Addr::LOCALHOST.into(), listen.ip()].contains(&peer.to_canonical())
}

async fn guard(State(guard): State<MetricsGuard>, request: Request, next: Next) -> Response {
    if request.uri().path() != "/metrics" || guard.is_local(&request) || guard.has_token(request.headers()).await {
        return next.run(request).await;
    }
    match guard.for_others {
        Some(router) => router.oneshot(request).await.into_response(),
        None => ApiError::new(ProblemType::Unauthorized, REFUSAL).into_response(),
    }
}

fn bearer_token(headers: &HeaderMap) -> Option<&str> {
    let (scheme, token) = headers.get(header::AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then_some(token.trim())
}

async fn read_token(path: &Path) -> io::Result<String> {
    let text = tokio::fs::read_to_string(path).await?;
    let token = text.trim();
    if token.len() < SECRET_CHARS_MIN {
        return Err(io::Error::other(format!("a token needs at least {SECRET_CHARS_MIN} characters")));
    }
    Ok(token.to_owned())
}
