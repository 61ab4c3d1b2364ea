//! Checks the signatures of requests, and accepts each of them only once.

use std::{sync::Arc, time::Duration};

use axum::{
    Router,
    body::Body,
    extract::{OriginalUri, Request, State},
    middleware::{self, Next},
    response::Response,
};
use futures_util::StreamExt as _;
use http::{HeaderMap, HeaderName, HeaderValue, Method, Uri};
use triton_api::{
    BlobHash, ProblemType,
    rest::storage::{HASH_HEADER, route::BLOB_PREFIX},
    secret::{ClusterSecret, RECEIVER_HEADER, SIGNATURE_HEADER, Signature, SignatureError},
};
use uuid::Uuid;

use super::{checked_body, seen_signatures::SeenSignatures};
use crate::problem_response::ApiError;

/// The longest time for reading the content of a refused request.
const REFUSED_CONTENT_TIMEOUT: Duration = Duration::from_secs(10);

/// Checks the requests to one service. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct SignatureCheck(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    secret: ClusterSecret,
    /// Names this run of a storage node. Web services have no names, because a proxy may send a request to any of them.
    receiver: Option<Uuid>,
    /// Changes are remembered separately, so that many reads cannot displace them.
    reads: SeenSignatures,
    changes: SeenSignatures,
}

impl SignatureCheck {
    /// Checks the requests to a web service.
    pub fn of_website(secret: ClusterSecret) -> Self {
        Self::new(secret, None)
    }

    /// Checks the requests to a storage node. Since version 2, they have to name this run of the node.
    pub fn of_node(secret: ClusterSecret) -> Self {
        Self::new(secret, Some(Uuid::new_v4()))
    }

    fn new(secret: ClusterSecret, receiver: Option<Uuid>) -> Self {
        let (reads, changes) = (SeenSignatures::default(), SeenSignatures::default());
        Self(Arc::new(Inner { secret, receiver, reads, changes }))
    }

    /// The secret.
    pub fn secret(&self) -> &ClusterSecret {
        &self.0.secret
    }

    /// Verifies a signature, except that the content is the signed one and that the request is new.
    pub fn verify(&self, method: &Method, uri: &Uri, headers: &HeaderMap) -> Result<Signature, SignatureError> {
        let signature = verify(&self.0.secret, method, uri, headers)?;
        let receiver = self.0.receiver;
        let is_for_another = signature.scope.is_some_and(|scope| receiver.is_some() && scope.receiver != receiver);
        if is_for_another { Err(SignatureError::Receiver) } else { Ok(signature) }
    }

    /// Accepts a verified signature, unless it was accepted before.
    pub fn accept(&self, method: &Method, signature: &Signature) -> Result<(), SignatureError> {
        let seen = if method.is_safe() { &self.0.reads } else { &self.0.changes };
        if seen.insert(signature.id) { Ok(()) } else { Err(SignatureError::Repeated) }
    }

    fn check(&self, request: &Request) -> Result<Signature, SignatureError> {
        let uri = request.extensions().get::<OriginalUri>().map_or(request.uri(), |original| &original.0);
        let signature = self.verify(request.method(), uri, request.headers())?;
        self.accept(request.method(), &signature)?;
        Ok(signature)
    }

    /// The response to a refused request. It names the receiver, so that the sender can sign the request again.
    fn refusal(&self, error: SignatureError) -> ApiError {
        let receiver = self.0.receiver.map(|receiver| HeaderValue::try_from(receiver.simple().to_string()));
        match receiver {
            Some(Ok(receiver)) => ApiError::from(error).with_header(HeaderName::from_static(RECEIVER_HEADER), receiver),
            _ => error.into(),
        }
    }
}

impl From<SignatureError> for ApiError {
    fn from(error: SignatureError) -> Self {
        Self::new(ProblemType::Unauthorized, error.to_string()).with_code(error.code())
    }
}

/// Verifies only that a request was signed with the secret a short time ago.
pub fn verify(
    secret: &ClusterSecret,
    method: &Method,
    uri: &Uri,
    headers: &HeaderMap,
) -> Result<Signature, SignatureError> {
    let header = headers.get(SIGNATURE_HEADER).and_then(|value| value.to_str().ok());
    let target = uri.path_and_query().map_or("/", http::uri::PathAndQuery::as_str);
    secret.verify(method.as_str(), target, header, jiff::Timestamp::now())
}

/// Requires a signature for all routes that `router` has so far. Without a check, everyone may use them.
pub fn require_signature<S>(router: Router<S>, check: Option<SignatureCheck>) -> Router<S>
where
    S: Clone + Send + Sync + 'static,
{
    match check {
        Some(check) => router.route_layer(middleware::from_fn_with_state(check, guard)),
        None => router,
    }
}

async fn guard(State(check): State<SignatureCheck>, request: Request, next: Next) -> Result<Response, ApiError> {
    let signature = match check.check(&request) {
        Ok(signature) => signature,
        Err(error) => {
            if error == SignatureError::Receiver {
                discard(request.into_body()).await;
            }
            return Err(check.refusal(error));
        }
    };
    if is_checked_by_route(&request, &signature) {
        return Ok(next.run(request).await);
    }
    let (parts, body) = request.into_parts();
    let body = checked_body(body, &parts.headers, &signature).map_err(|error| check.refusal(error))?;
    Ok(next.run(Request::from_parts(parts, body)).await)
}

/// Returns true if the route compares the content with the signed hash itself. Storage nodes hash each blob that they
/// store, so it would be hashed twice.
fn is_checked_by_route(request: &Request, signature: &Signature) -> bool {
    let hash = request.headers().get(HASH_HEADER).and_then(|hash| hash.to_str().ok()?.parse::<BlobHash>().ok());
    let is_blob = request.method() == Method::PUT && request.uri().path().starts_with(BLOB_PREFIX);
    is_blob && hash.is_some() && hash == signature.scope.and_then(|scope| scope.content)
}

/// Reads the content of a request that will be repeated. Closing the connection earlier would reset it, and the sender
/// could miss the response.
async fn discard(body: Body) {
    let mut content = body.into_data_stream();
    let read = async { while let Some(Ok(_)) = content.next().await {} };
    if tokio::time::timeout(REFUSED_CONTENT_TIMEOUT, read).await.is_err() {
        tracing::debug!("the content of a refused request did not arrive in time");
    }
}
