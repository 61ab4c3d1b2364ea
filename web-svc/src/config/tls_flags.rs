//! The flags for HTTPS.

use std::{net::SocketAddr, path::PathBuf};

use thiserror::Error;
use triton_http::PublicUrl;
use url::{Host, Url};

const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";
const HTTP_PORT: u16 = 80;
const HTTPS_PORT: u16 = 443;

/// The flags for HTTPS.
#[derive(Debug, Clone, clap::Args)]
pub(super) struct TlsArgs {
    /// Offer HTTPS for the name in --public-url. `acme` gets the certificate from Let's Encrypt, and accepts its terms.
    /// `local` creates an authority that your devices have to install [default: off]
    #[arg(long, env = "TRITON_TLS", value_name = "acme|local|off", value_parser = ["acme", "local", "off", ""], hide_possible_values = true)]
    tls: Option<String>,
    /// Offer HTTPS with your own certificate, followed by its chain, or with a PKCS #12 file. Both files are read again when they change
    #[arg(long, env = "TRITON_TLS_CERT", value_name = "FILE")]
    tls_cert: Option<PathBuf>,
    /// The private key of that certificate [default: the same file]
    #[arg(long, env = "TRITON_TLS_KEY", value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// Address for HTTPS [default: that of --listen with the port of --public-url; beside port 443, port 80 works like
    /// --listen]
    #[arg(long, env = "TRITON_TLS_LISTEN", value_name = "ADDR")]
    tls_listen: Option<SocketAddr>,
    /// The authority for --tls acme
    #[arg(long, env = "TRITON_ACME_DIRECTORY", value_name = "URL", default_value = LETS_ENCRYPT)]
    acme_directory: Url,
    /// A PEM file with the root certificate of that authority's own website, if this machine does not trust it
    #[arg(long, env = "TRITON_ACME_CA", value_name = "FILE")]
    acme_ca: Option<PathBuf>,
}

/// The flags for HTTPS do not fit together.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum TlsArgsError {
    /// There are two sources for the certificate.
    #[error("--tls (TRITON_TLS) and --tls-cert (TRITON_TLS_CERT) both choose the certificate: set only one of them")]
    TwoSources,
    /// There is none.
    #[error("--tls-listen (TRITON_TLS_LISTEN) needs a certificate: add --tls acme, --tls local or --tls-cert")]
    NoSource,
    /// There is none for RTMPS.
    #[error("--rtmps-listen (TRITON_RTMPS_LISTEN) needs a certificate: add --tls acme, --tls local or --tls-cert")]
    RtmpsWithoutSource,
    /// The name is unknown.
    #[error(
        "HTTPS needs the address that people open: set --public-url (TRITON_PUBLIC_URL) to one that begins with https://"
    )]
    NoName,
}

/// The origin of the certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum CertificateSource {
    Acme { directory: Url, ca_file: Option<PathBuf> },
    Local,
    Files { chain: PathBuf, key: PathBuf },
}

/// The checked flags.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TlsSettings {
    pub(crate) source: CertificateSource,
    pub(crate) public_url: PublicUrl,
    /// The name or the address in the certificate, without brackets.
    pub name: String,
    pub listen: SocketAddr,
    /// A further address for plain HTTP. Authorities, and people who type only the name, use port 80.
    pub plain_listen: Option<SocketAddr>,
}

impl TlsArgs {
    /// Returns `None` without HTTPS.
    pub(super) fn settings(
        &self,
        public_url: Option<&PublicUrl>,
        listen: SocketAddr,
    ) -> Result<Option<TlsSettings>, TlsArgsError> {
        let source = match (self.tls.as_deref(), self.tls_cert.clone()) {
            (Some("acme"), None) => {
                CertificateSource::Acme { directory: self.acme_directory.clone(), ca_file: self.acme_ca.clone() }
            }
            (Some("local"), None) => CertificateSource::Local,
            (Some("acme" | "local"), Some(_)) => return Err(TlsArgsError::TwoSources),
            (Some("off"), _) => return Ok(None),
            (_, Some(chain)) => {
                CertificateSource::Files { key: self.tls_key.clone().unwrap_or_else(|| chain.clone()), chain }
            }
            (_, None) if self.tls_listen.is_some() => return Err(TlsArgsError::NoSource),
            (_, None) => return Ok(None),
        };
        let public_url = public_url.ok_or(TlsArgsError::NoName)?.clone();
        let url = Url::parse(public_url.as_str()).ok().filter(|url| url.scheme() == "https");
        let url = url.ok_or(TlsArgsError::NoName)?;
        let name = match url.host() {
            Some(Host::Ipv6(address)) => address.to_string(),
            _ => public_url.host().to_owned(),
        };
        let port = url.port().unwrap_or(HTTPS_PORT);
        let adds_port = self.tls_listen.is_none() && port == HTTPS_PORT && listen.port() != HTTP_PORT;
        let plain_listen = adds_port.then(|| SocketAddr::new(listen.ip(), HTTP_PORT));
        let listen = self.tls_listen.unwrap_or_else(|| SocketAddr::new(listen.ip(), port));
        Ok(Some(TlsSettings { source, public_url, name, listen, plain_listen }))
    }
}
