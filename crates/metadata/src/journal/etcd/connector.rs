//! Reads the certificates and the password, and prepares connections to the members of etcd.
//!
//! The client library offers rustls, which would be a second TLS library, and OpenSSL with pauses of up to four minutes
//! between attempts to connect. So it gets a ready connection from here.

use std::{
    error::Error,
    fs::File,
    io::Read as _,
    path::{Path, PathBuf},
    time::Duration,
};

use etcd_client::{Channel, Client, ConnectOptions, Error as ClientError};
use hyper_tls::HttpsConnector;
use hyper_util::client::legacy::connect::HttpConnector;
use native_tls::{Certificate, Identity, TlsConnector, TlsConnectorBuilder};
use openssl::{pkey::PKey, x509::X509};
use tonic::transport::Endpoint;

use super::{EtcdError, EtcdSettings, EtcdTls, error::During as _};

/// The longest wait for a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(1000);
/// The interval of pings on an idle connection. They detect a stopped member while the watch is silent.
const PING_INTERVAL: Duration = Duration::from_secs(2);
/// The longest wait for the answer to a ping.
const PING_TIMEOUT: Duration = Duration::from_secs(2);
/// The largest file with certificates, a key or a password.
const FILE_BYTES_MAX: u64 = 1024 * 1024;

type Cause = Box<dyn Error + Send + Sync>;

/// Everything that is needed to connect to a member.
pub(super) struct Connector {
    tls: Option<TlsConnector>,
    /// The client for etcd's `/metrics`, which gRPC does not offer.
    pub(super) http: reqwest::Client,
    /// The name and the password of the user.
    pub(super) credentials: Option<(String, String)>,
}

impl Connector {
    pub(super) fn new(settings: &EtcdSettings) -> Result<Self, EtcdError> {
        let failed = |source: Cause| EtcdError::Prepare { source };
        let mut http = reqwest::Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none());
        let mut tls = None;
        if let Some(files) = &settings.tls {
            let mut builder = tls_builder(files)?;
            http = http.tls_backend_preconfigured(builder.build().map_err(|error| failed(error.into()))?);
            tls = Some(builder.request_alpns(&["h2"]).build().map_err(|error| failed(error.into()))?);
        }
        let mut credentials = None;
        if let Some(user) = &settings.user {
            credentials = Some((user.name.clone(), read("the password", &user.password_file, first_line)?));
            if tls.is_none() {
                tracing::warn!("the password for etcd is sent without encryption: set --etcd-ca-file to use TLS");
            }
        }
        Ok(Self { tls, http: http.build().map_err(|error| failed(error.into()))?, credentials })
    }

    /// The URL of the member at `host:port`.
    pub(super) fn url(&self, member: &str) -> String {
        format!("{}://{member}", if self.tls.is_some() { "https" } else { "http" })
    }

    /// Creates a client. It does not connect yet, because the member may be down.
    pub(super) async fn client(&self, member: &str) -> Result<Client, EtcdError> {
        let operation = "preparing a connection";
        let endpoint = Endpoint::from_shared(self.url(member)).map_err(ClientError::from).during(operation)?;
        let endpoint = endpoint
            .connect_timeout(CONNECT_TIMEOUT)
            .http2_keep_alive_interval(PING_INTERVAL)
            .keep_alive_timeout(PING_TIMEOUT)
            .keep_alive_while_idle(true);
        let channel = match &self.tls {
            None => endpoint.connect_lazy(),
            Some(tls) => {
                let mut tcp = HttpConnector::new();
                tcp.enforce_http(false);
                tcp.set_nodelay(true);
                endpoint.connect_with_connector_lazy(HttpsConnector::from((tcp, tls.clone().into())))
            }
        };
        let options = ConnectOptions::new().with_require_leader(true).with_auto_token_refresh(true);
        Client::from_channel(Channel::Tonic(channel), Some(options)).await.during(operation)
    }
}

fn tls_builder(files: &EtcdTls) -> Result<TlsConnectorBuilder, EtcdError> {
    let mut builder = TlsConnector::builder();
    builder.disable_built_in_roots(true);
    let authorities = read("the CA certificate", &files.ca_file, |pem| {
        let convert = |certificate: &X509| Ok(Certificate::from_der(&certificate.to_der()?)?);
        certificates(pem)?.iter().map(convert).collect::<Result<Vec<_>, Cause>>()
    })?;
    for authority in authorities {
        builder.add_root_certificate(authority);
    }
    if let Some((certificate_file, key_file)) = &files.client_files {
        let (chain, public_key) = read("the client certificate", certificate_file, |pem| {
            let public_key = certificates(pem)?.swap_remove(0).public_key()?;
            Ok((pem.to_vec(), public_key))
        })?;
        builder.identity(read("the client key", key_file, |pem| {
            // Without a passphrase, OpenSSL would ask for one on the terminal.
            let key = PKey::private_key_from_pem_passphrase(pem, b"");
            let key = key.map_err(|_| "it has no private key in PEM format without a passphrase")?;
            if !key.public_eq(&public_key) {
                return Err("it does not belong to the client certificate".into());
            }
            // native-tls accepts only PKCS #8, but cfssl, which etcd's guide uses, writes older formats.
            Ok(Identity::from_pkcs8(&chain, &key.private_key_to_pem_pkcs8()?)?)
        })?);
    }
    Ok(builder)
}

/// Returns at least one certificate.
fn certificates(pem: &[u8]) -> Result<Vec<X509>, Cause> {
    let certificates = X509::stack_from_pem(pem).ok().filter(|certificates| !certificates.is_empty());
    Ok(certificates.ok_or("it has no certificate in PEM format")?)
}

fn first_line(content: &[u8]) -> Result<String, Cause> {
    let text = triton_api::password_file::decode(content)?;
    let line = text.lines().next().filter(|line| !line.is_empty());
    Ok(line.ok_or("its first line is empty")?.to_owned())
}

fn read<T>(content: &'static str, path: &Path, parse: impl FnOnce(&[u8]) -> Result<T, Cause>) -> Result<T, EtcdError> {
    let parsed = || {
        let mut bytes = Vec::new();
        let mut file = File::open(path)?.take(FILE_BYTES_MAX + 1);
        file.read_to_end(&mut bytes)?;
        if file.limit() == 0 { Err("it is larger than 1 MiB".into()) } else { parse(&bytes) }
    };
    parsed().map_err(|source| EtcdError::File { content, path: PathBuf::from(path), source })
}
