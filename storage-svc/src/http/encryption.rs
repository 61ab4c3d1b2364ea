//! TLS on the node's usual port, and the refusal of plain requests.

use axum::Router;
use triton_api::{ProblemType, node_authority::NodeAuthority, secret::ClusterSecret};
use triton_http::{
    ApiError, Service,
    server::{
        layers,
        tls::{CertificateError, ServerCertificate, Tls},
    },
};

/// Supervisors and Prometheus cannot verify the node's certificate. These paths need no signature, so encryption would
/// hide nothing.
const ALWAYS_PLAIN: [&str; 3] = ["/healthz", "/readyz", "/metrics"];

const REFUSAL: &str = "This node accepts only TLS. Turn it on with `tritonctl node set URL --tls on`, or restart the \
                       node without `--require-tls` (`--node-require-tls` for web-svc).";

/// Lets the service accept TLS with a new certificate, and nothing else if `is_required` is true.
pub(crate) fn with_tls(
    service: Service,
    secret: &ClusterSecret,
    is_required: bool,
) -> Result<Service, CertificateError> {
    let (certificate, key) = NodeAuthority::of(secret)?.issue()?;
    let service = service.with_tls(Tls::new(ServerCertificate::new(vec![certificate], &key)?));
    if !is_required {
        return Ok(service);
    }
    let refusal = Router::new().fallback(async || ApiError::new(ProblemType::Forbidden, REFUSAL));
    let refusal = layers::layers(refusal, super::NAME);
    Ok(service.with_plain_requests_diverted(refusal, |_, path| !ALWAYS_PLAIN.contains(&path)))
}
