//! Certificates, and the server's side of the TLS handshake.

use std::{
    fmt,
    net::IpAddr,
    pin::Pin,
    sync::{Arc, PoisonError, RwLock},
};

use jiff::Timestamp;
use openssl::{
    asn1::{Asn1Time, Asn1TimeRef},
    error::ErrorStack,
    pkey::{PKeyRef, Private},
    ssl::{self, AlpnError, Ssl, SslAcceptor, SslMethod},
    stack::Stack,
    x509::{
        X509, X509StoreContext, X509StoreContextRef,
        store::X509StoreBuilder,
        verify::{X509VerifyFlags, X509VerifyParam},
    },
};
use thiserror::Error;
use tokio::{io::BufWriter, net::TcpStream};
use tokio_openssl::SslStream;

use super::certificate_files;

/// The protocols in the order of our preference, in the wire format of ALPN.
const PROTOCOLS: &[u8] = b"\x02h2\x08http/1.1";
/// OpenSSL writes each record of 16 KiB by itself. With this buffer, several records share a system call.
const WRITE_BUFFER_BYTES: usize = 68 * 1024;

/// An encrypted connection. It sends nothing before a flush.
pub type TlsStream = SslStream<BufWriter<TcpStream>>;

/// The extension of a request that arrived over TLS.
#[derive(Debug, Clone, Copy)]
pub struct Encrypted;

/// The reasons why a certificate cannot be used.
#[derive(Debug, Error)]
pub enum CertificateError {
    /// The text has no certificate.
    #[error("the certificate is missing or damaged. It has to be in PEM, DER or PKCS #12 format")]
    NoCertificate,
    /// The text has no key that can be read.
    #[error("the private key is missing or damaged. It has to be in PEM, DER or PKCS #12 format")]
    NoKey,
    /// The key has a password.
    #[error("the private key has a password. Remove it with `openssl pkey -in FILE -out site.key`")]
    LockedKey,
    /// A PKCS #12 file cannot be opened.
    #[error(
        "this PKCS #12 (PFX) file has a password, or uses an old cipher. Convert it with `openssl pkcs12 -legacy -noenc \
         -in FILE -out site.pem`, and use site.pem as both the certificate and the key"
    )]
    LockedArchive,
    /// The key belongs to another certificate.
    #[error("the private key does not belong to the certificate")]
    OtherKey,
    /// The certificate is for other names.
    #[error("the certificate is not for the name {0}")]
    OtherName(String),
    /// The certificate has ended, or has not begun.
    #[error("the certificate is valid only from {} to {} UTC", .0.strftime("%F %R"), .1.strftime("%F %R"))]
    OutOfDate(Timestamp, Timestamp),
    /// OpenSSL refuses it, for example because its key is too short.
    #[error("OpenSSL refuses the certificate: {0}")]
    Refused(#[from] ErrorStack),
}

/// A certificate with its key, ready for handshakes. Cloning is cheap.
#[derive(Clone)]
pub struct ServerCertificate {
    acceptor: SslAcceptor,
    leaf: X509,
    /// The beginning of its validity.
    pub begins_at: Timestamp,
    /// The end of its validity.
    pub expires_at: Timestamp,
}

impl ServerCertificate {
    /// Reads the content of two files, which may be the same one. The certificates of the chain may have any order.
    pub fn parse(chain: &[u8], key: &[u8]) -> Result<Self, CertificateError> {
        let chain = certificate_files::chain(chain)?;
        let key = certificate_files::key(key)?;
        Self::new(chain, &key)
    }

    /// Combines a key with a chain that contains its certificate.
    pub fn new(mut chain: Vec<X509>, key: &PKeyRef<Private>) -> Result<Self, CertificateError> {
        let is_own = |certificate: &X509| certificate.public_key().is_ok_and(|public| public.public_eq(key));
        let leaf = chain.remove(chain.iter().position(is_own).ok_or(CertificateError::OtherKey)?);
        let mut acceptor = SslAcceptor::mozilla_intermediate_v5(SslMethod::tls_server())?;
        acceptor.set_certificate(&leaf)?;
        acceptor.set_private_key(key)?;
        chain.into_iter().try_for_each(|issuer| acceptor.add_extra_chain_cert(issuer))?;
        acceptor.set_read_ahead(true);
        acceptor.set_alpn_select_callback(|_, asked| ssl::select_next_proto(PROTOCOLS, asked).ok_or(AlpnError::NOACK));
        let (begins_at, expires_at) = (timestamp(leaf.not_before())?, timestamp(leaf.not_after())?);
        Ok(Self { acceptor: acceptor.build(), leaf, begins_at, expires_at })
    }

    /// The certificate without its chain.
    pub fn leaf(&self) -> &X509 {
        &self.leaf
    }

    /// Checks that the certificate is valid at this time, and for this name or address. Its issuer is not checked.
    pub fn check(&self, name: &str, now: Timestamp) -> Result<(), CertificateError> {
        if !(self.begins_at..self.expires_at).contains(&now) {
            return Err(CertificateError::OutOfDate(self.begins_at, self.expires_at));
        }
        let mut rules = X509VerifyParam::new()?;
        rules.set_flags(X509VerifyFlags::PARTIAL_CHAIN | X509VerifyFlags::NO_CHECK_TIME)?;
        match name.parse::<IpAddr>() {
            Ok(address) => rules.set_ip(address)?,
            Err(_) => rules.set_host(name)?,
        }
        let mut trusted = X509StoreBuilder::new()?;
        trusted.add_cert(self.leaf.clone())?;
        trusted.set_param(&rules)?;
        let (trusted, others) = (trusted.build(), Stack::new()?);
        let is_valid =
            X509StoreContext::new()?.init(&trusted, &self.leaf, &others, X509StoreContextRef::verify_cert)?;
        if is_valid { Ok(()) } else { Err(CertificateError::OtherName(name.to_owned())) }
    }
}

impl fmt::Debug for ServerCertificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ServerCertificate").field("expires_at", &self.expires_at).finish_non_exhaustive()
    }
}

fn timestamp(time: &Asn1TimeRef) -> Result<Timestamp, ErrorStack> {
    let since = Asn1Time::from_unix(0)?.diff(time)?;
    Ok(Timestamp::from_second(i64::from(since.days) * 86_400 + i64::from(since.secs)).unwrap_or(Timestamp::MAX))
}

/// The certificate that a service shows. Clones share it.
#[derive(Debug, Clone)]
pub struct Tls(Arc<RwLock<ServerCertificate>>);

impl Tls {
    /// Begins with this certificate.
    pub fn new(certificate: ServerCertificate) -> Self {
        Self(Arc::new(RwLock::new(certificate)))
    }

    /// Shows another certificate to new connections. Open ones continue.
    pub fn replace(&self, certificate: ServerCertificate) {
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = certificate;
    }

    /// Performs the handshake. The caller limits its time. Clients may name any protocol in ALPN, or none.
    pub async fn accept(&self, stream: TcpStream) -> Result<TlsStream, ssl::Error> {
        let session = Ssl::new(self.0.read().unwrap_or_else(PoisonError::into_inner).acceptor.context())?;
        let mut stream = SslStream::new(session, BufWriter::with_capacity(WRITE_BUFFER_BYTES, stream))?;
        Pin::new(&mut stream).accept().await?;
        Ok(stream)
    }
}
