//! TLS on the node's usual port, and the refusal of plain requests.

use axum::Router;
use triton_api::{ProblemType, secret::ClusterSecret};
use triton_client::node_authority::NodeAuthority;
use triton_http::{
    ApiError, Service,
    server::{
        health_routes::is_for_monitoring,
        layers,
        tls::{CertificateError, ServerCertificate, Tls},
    },
};

const REFUSAL: &str = "This node accepts only TLS. Turn it on with `tritonctl node set URL --tls on`, or restart the \
                       node without `--require-tls` (`--node-require-tls` for web-svc).";

/// Lets the service accept TLS with a new certificate.
pub(crate) fn with_tls(service: Service, secret: &ClusterSecret) -> Result<Service, CertificateError> {
    let (certificate, key) = NodeAuthority::of(secret)?.issue()?;
    Ok(service.with_tls(Tls::new(ServerCertificate::new(vec![certificate], &key)?)))
}

/// Refuses plain requests, except those of supervisors and Prometheus, which cannot verify the node's certificate.
pub(crate) fn requiring_tls(service: Service) -> Service {
    let refusal = Router::new().fallback(async || ApiError::new(ProblemType::Forbidden, REFUSAL));
    service.with_plain_requests_diverted(layers::layers(refusal, super::NAME), |_, path| !is_for_monitoring(path))
}
