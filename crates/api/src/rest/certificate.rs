//! The certificate with which a web service offers HTTPS.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Paths that work without TLS, because devices and authorities need them first.
pub mod route {
    /// Explains how a device installs the local authority.
    pub const TRUST: &str = "/trust";
    /// The certificate of the local authority.
    pub const AUTHORITY: &str = "/ca.pem";
    /// The folder of the answers to ACME challenges.
    pub const CHALLENGES: &str = "/.well-known/acme-challenge/";
}

/// The path at which administrators order a certificate at once.
pub const RENEW_ROUTE: &str = "/api/v1/admin/certificate/renew";

/// The beginning of the keys of the records with local authorities. Only encrypted backups contain them.
pub const AUTHORITY_RECORDS: &str = "access/authority/";

/// The certificate of one web service.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CertificateStatus {
    /// The name or address of the site.
    pub name: String,
    /// `acme`, `local` or `files`. Later versions may add sources.
    pub source: String,
    /// The beginning of the certificate in use. Absent until there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub begins_at: Option<Timestamp>,
    /// The end of the certificate in use. Absent until there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
    /// The reason why a new certificate could not be obtained or used, in English.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    /// The SHA-256 fingerprint of the local authority.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authority_fingerprint: Option<String>,
}

/// The answer to the request for a new certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CertificateRenewal {
    /// True if an order is running, or begins within seconds. False if this web service does not use `--tls acme`.
    pub ordered: bool,
}
