//! The certificate authority of the storage nodes, which every service derives from the cluster secret.
//!
//! A certificate proves only that its node knows the secret. It has no host name, because a node behind a proxy or in
//! a container does not know its own. It is valid at all times, so neither age nor a wrong clock can break it.
//!
//! While the secret is changed, clients trust two authorities with the same name. OpenSSL tries only one of them, so a
//! certificate names the key of its authority.

use openssl::{
    asn1::Asn1Time,
    bn::BigNum,
    error::ErrorStack,
    hash::MessageDigest,
    pkey::{Id, PKey, Private},
    x509::{
        X509, X509Name, X509Ref,
        extension::{AuthorityKeyIdentifier, BasicConstraints, SubjectKeyIdentifier},
    },
};
use triton_api::secret::ClusterSecret;

/// Clients find the authority by this name, so it never changes.
const AUTHORITY_NAME: &str = "TritonTube cluster";
const NODE_NAME: &str = "TritonTube storage node";
/// The date that RFC 5280 reserves for certificates without an end.
const NEVER: &str = "99991231235959Z";
/// X.509 counts its versions from 0.
const VERSION_3: i32 = 2;

/// Signs the certificates of the nodes that share a cluster secret.
#[derive(Debug)]
pub struct NodeAuthority(PKey<Private>);

impl NodeAuthority {
    /// Derives the authority. Equal secrets give equal authorities.
    pub fn of(secret: &ClusterSecret) -> Result<Self, ErrorStack> {
        PKey::private_key_from_raw_bytes(&secret.authority_seed(), Id::ED25519).map(Self)
    }

    /// The certificate that clients of nodes trust.
    pub fn certificate(&self) -> Result<X509, ErrorStack> {
        self.sign(1, AUTHORITY_NAME, &self.0, BasicConstraints::new().critical().ca(), None)
    }

    /// Creates a new key for a node, and its certificate.
    pub fn issue(&self) -> Result<(X509, PKey<Private>), ErrorStack> {
        let key = PKey::generate_ed25519()?;
        let issuer = self.certificate()?;
        Ok((self.sign(2, NODE_NAME, &key, BasicConstraints::new().critical(), Some(&issuer))?, key))
    }

    fn sign(
        &self,
        serial: u32,
        subject: &str,
        key: &PKey<Private>,
        constraints: &BasicConstraints,
        issuer: Option<&X509Ref>,
    ) -> Result<X509, ErrorStack> {
        let mut certificate = X509::builder()?;
        certificate.set_version(VERSION_3)?;
        certificate.set_serial_number(&*BigNum::from_u32(serial)?.to_asn1_integer()?)?;
        certificate.set_issuer_name(&*name(AUTHORITY_NAME)?)?;
        certificate.set_subject_name(&*name(subject)?)?;
        certificate.set_not_before(&*Asn1Time::from_unix(0)?)?;
        certificate.set_not_after(&*Asn1Time::from_str_x509(NEVER)?)?;
        certificate.set_pubkey(key)?;
        certificate.append_extension(constraints.build()?)?;
        let context = certificate.x509v3_context(issuer, None);
        let authority_key = match issuer {
            Some(_) => AuthorityKeyIdentifier::new().keyid(true).build(&context)?,
            None => SubjectKeyIdentifier::new().build(&context)?,
        };
        certificate.append_extension(authority_key)?;
        // Ed25519 has its own hash function.
        certificate.sign(&self.0, MessageDigest::null())?;
        Ok(certificate.build())
    }
}

fn name(common_name: &str) -> Result<X509Name, ErrorStack> {
    let mut name = X509Name::builder()?;
    name.append_entry_by_text("CN", common_name)?;
    Ok(name.build())
}

#[cfg(test)]
mod tests {
    use openssl::{
        stack::Stack,
        x509::{X509StoreContext, X509StoreContextRef, store::X509StoreBuilder, verify::X509VerifyParam},
    };

    use super::*;

    fn authority(secret: &str) -> NodeAuthority {
        NodeAuthority::of(&secret.parse().unwrap()).unwrap()
    }

    #[test]
    fn node_certificate_is_valid_at_any_time_but_only_with_its_secret() {
        let (node, _) = authority("correct horse battery").issue().unwrap();
        let is_trusted = |secret, unix_seconds| {
            let (mut store, mut rules) = (X509StoreBuilder::new().unwrap(), X509VerifyParam::new().unwrap());
            rules.set_time(unix_seconds);
            store.set_param(&rules).unwrap();
            store.add_cert(authority(secret).certificate().unwrap()).unwrap();
            let (mut context, others) = (X509StoreContext::new().unwrap(), Stack::new().unwrap());
            context.init(&store.build(), &node, &others, X509StoreContextRef::verify_cert).unwrap()
        };
        assert!(is_trusted("correct horse battery", 1) && is_trusted("correct horse battery", 200_000_000_000));
        assert!(!is_trusted("another secret, as long", 1));
    }

    /// Releases share a cluster during an upgrade.
    #[test]
    fn node_authority_of_a_secret_never_changes() {
        let key = authority("correct horse battery").0.raw_public_key().unwrap();
        assert_eq!(hex::encode(key), "3f3a9f1349547552aec9a4a5dd51fa040ac2eded059ccc068b121402ddf86d42");
    }
}
