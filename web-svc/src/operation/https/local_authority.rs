//! The installation's own certificate authority, for networks without a public name.
//!
//! People install its root, so it must not be able to sign for other sites. Some systems ignore the constraints of a
//! root. Therefore an intermediate with the same constraints signs, and the key of the root is discarded.
//!
//! Each name has its own authority. So a mistyped `--public-url` does not destroy the one that devices know.

use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose,
};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use time::OffsetDateTime;
use triton_http::server::tls::ServerCertificate;
use triton_metadata::{
    journal::{Change, Expect, Journal, decide},
    store::Store,
};
use triton_records::RecordKey;

use super::{Https, HttpsError, name_constraints};

const AUTHORITY_LIFETIME: SignedDuration = SignedDuration::from_hours(24 * 365 * 20);
/// Apple's systems accept at most 825 days.
const SERVER_LIFETIME: SignedDuration = SignedDuration::from_hours(24 * 90);
const RENEW_AFTER: SignedDuration = SignedDuration::from_hours(24 * 60);
/// Certificates begin earlier, for devices whose clock or time zone is wrong.
const BACKDATING: SignedDuration = SignedDuration::from_hours(24);
/// The limit of X.509 for a common name is 64 characters, and ours have further words.
const SHOWN_NAME_CHARS_MAX: usize = 36;

/// The certificate that devices install.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RootCertificate {
    pub pem: String,
    /// Its SHA-256 hash, as systems show it.
    pub(crate) fingerprint: String,
}

/// The record of an authority. It never changes, except in a restore.
#[derive(Serialize, Deserialize)]
pub struct AuthorityRecord {
    pub root: RootCertificate,
    pub intermediate_pem: String,
    /// The common name of the intermediate.
    intermediate_name: String,
    intermediate_key_pem: String,
}

/// Issues the certificates of this process. They stay in memory.
pub(super) struct LocalIssuer {
    store: Store,
    journal: Arc<dyn Journal>,
    renew_at: Timestamp,
}

impl LocalIssuer {
    pub(super) fn new(store: Store, journal: Arc<dyn Journal>) -> Self {
        Self { store, journal, renew_at: Timestamp::MIN }
    }

    pub(super) async fn load(&mut self, https: &Https) -> Result<(), HttpsError> {
        let (name, now) = (&https.settings.name, self.store.now());
        let authority = decide(&*self.journal, || async {
            let key = RecordKey::authority(name);
            if let Some(stored) = self.store.get::<AuthorityRecord>(&key).await? {
                return Ok::<_, HttpsError>((stored.value, None));
            }
            let authority = AuthorityRecord::create(name, now)?;
            let change = Change::new().put(key, Expect::Absent, &authority)?;
            Ok((authority, Some(change)))
        });
        let authority = authority.await?;
        let is_other = https.root().as_ref() != Some(&authority.root);
        if is_other || now >= self.renew_at {
            let (chain, key) = authority.issue(name, now)?;
            https.install(ServerCertificate::parse(chain.as_bytes(), key.as_bytes())?);
            self.renew_at = now + RENEW_AFTER;
        }
        if is_other {
            tracing::info!(
                fingerprint = authority.root.fingerprint,
                "devices can install the local authority at /trust"
            );
            https.state().root = Some(authority.root);
        }
        Ok(())
    }
}

impl AuthorityRecord {
    pub fn create(name: &str, now: Timestamp) -> Result<Self, rcgen::Error> {
        // Firefox and Android confuse authorities with equal names.
        let mark = uuid::Uuid::new_v4().as_fields().1;
        let root_name = format!("TritonTube {name:.SHOWN_NAME_CHARS_MAX$} {mark:04x}");
        let intermediate_name = format!("{root_name} issuer");
        let (root_key, intermediate_key) = (KeyPair::generate()?, KeyPair::generate()?);
        let root_params = authority_params(&root_name, name, 1, now);
        let root = root_params.self_signed(&root_key)?;
        let intermediate = authority_params(&intermediate_name, name, 0, now)
            .signed_by(&intermediate_key, &Issuer::new(root_params, root_key))?;
        let hash: Vec<String> = Sha256::digest(root.der()).iter().map(|byte| format!("{byte:02X}")).collect();
        Ok(Self {
            root: RootCertificate { pem: root.pem(), fingerprint: hash.join(":") },
            intermediate_pem: intermediate.pem(),
            intermediate_name,
            intermediate_key_pem: intermediate_key.serialize_pem(),
        })
    }

    /// Returns the chain and the key of a new certificate, in PEM.
    pub fn issue(&self, name: &str, now: Timestamp) -> Result<(String, String), rcgen::Error> {
        // An issuer contributes only its name and its key.
        let issuer = authority_params(&self.intermediate_name, name, 0, now);
        let issuer = Issuer::new(issuer, KeyPair::from_pem(&self.intermediate_key_pem)?);
        let key = KeyPair::generate()?;
        let certificate = server_params(name, now)?.signed_by(&key, &issuer)?;
        Ok((certificate.pem() + &self.intermediate_pem, key.serialize_pem()))
    }
}

/// A certificate that nobody trusts.
pub(super) fn self_signed(name: &str, now: Timestamp) -> Result<ServerCertificate, HttpsError> {
    let key = KeyPair::generate()?;
    let certificate = server_params(name, now)?.self_signed(&key)?;
    Ok(ServerCertificate::parse(certificate.pem().as_bytes(), key.serialize_pem().as_bytes())?)
}

fn authority_params(common_name: &str, site: &str, levels_below: u8, now: Timestamp) -> CertificateParams {
    let mut params = params(common_name, now, AUTHORITY_LIFETIME);
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(levels_below));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params.custom_extensions = vec![name_constraints::only(site)];
    params
}

fn server_params(name: &str, now: Timestamp) -> Result<CertificateParams, rcgen::Error> {
    // OpenSSL would check a common name that looks like a host against the constraints.
    let mut params = params("TritonTube server", now, SERVER_LIFETIME);
    params.subject_alt_names = CertificateParams::new([name.to_owned()])?.subject_alt_names;
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    Ok(params)
}

fn params(common_name: &str, now: Timestamp, lifetime: SignedDuration) -> CertificateParams {
    let date = |at: Timestamp| OffsetDateTime::UNIX_EPOCH + time::Duration::seconds(at.as_second());
    let mut params = CertificateParams::default();
    (params.not_before, params.not_after) = (date(now - BACKDATING), date(now + lifetime));
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, common_name);
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    params.use_authority_key_identifier_extension = true;
    params
}
