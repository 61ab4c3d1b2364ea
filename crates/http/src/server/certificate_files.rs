//! Reads certificates and keys in the formats that authorities hand out.

use openssl::{
    pkcs7::Pkcs7,
    pkcs12::{ParsedPkcs12_2, Pkcs12},
    pkey::{PKey, Private},
    x509::X509,
};

use super::tls::CertificateError;

/// All certificates of a file in PEM, DER, PKCS #7 or PKCS #12 format.
pub fn chain(content: &[u8]) -> Result<Vec<X509>, CertificateError> {
    let chain = match archive(content)? {
        Some(archive) => Some(archive.cert.into_iter().chain(archive.ca.into_iter().flatten()).collect()),
        None => X509::stack_from_pem(content)
            .ok()
            .filter(|chain| !chain.is_empty())
            .or_else(|| X509::from_der(content).ok().map(|leaf| vec![leaf]))
            .or_else(|| bundle(content)),
    };
    chain.filter(|chain| !chain.is_empty()).ok_or(CertificateError::NoCertificate)
}

/// The private key of a file in PEM, DER or PKCS #12 format.
pub fn key(content: &[u8]) -> Result<PKey<Private>, CertificateError> {
    if let Some(archive) = archive(content)? {
        return archive.pkey.ok_or(CertificateError::NoKey);
    }
    let mut is_locked = false;
    // Without a callback, OpenSSL would ask the terminal for a password.
    let mut no_password = |_: &mut [u8]| {
        is_locked = true;
        Ok(0)
    };
    let key = PKey::private_key_from_pem_callback(content, &mut no_password)
        .or_else(|_| PKey::private_key_from_der(content))
        .or_else(|_| PKey::private_key_from_pkcs8_callback(content, &mut no_password));
    key.map_err(|_| if is_locked { CertificateError::LockedKey } else { CertificateError::NoKey })
}

/// Returns `None` if the file is not in PKCS #12 format.
fn archive(content: &[u8]) -> Result<Option<ParsedPkcs12_2>, CertificateError> {
    let Ok(archive) = Pkcs12::from_der(content) else { return Ok(None) };
    archive.parse2("").map(Some).map_err(|_| CertificateError::LockedArchive)
}

/// Windows saves a chain in PKCS #7 format, as `.p7b`.
fn bundle(content: &[u8]) -> Option<Vec<X509>> {
    let bundle = Pkcs7::from_pem(content).or_else(|_| Pkcs7::from_der(content)).ok()?;
    Some(bundle.signed()?.certificates()?.iter().map(ToOwned::to_owned).collect())
}
