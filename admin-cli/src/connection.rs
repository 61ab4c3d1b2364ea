//! The connection to the web service for one command.

use std::{
    env,
    fmt::Display,
    fs,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    path::Path,
};

use reqwest::{Certificate, Url};
use triton_api::secret::ClusterSecret;
use triton_client::{Caller, WebClient};

use crate::{args::Connection, failure::Failure, output::Output, saved_tokens};

/// The settings of the Debian package.
const PACKAGE_SETTINGS: &str = "/etc/tritontube";

pub(crate) struct Session {
    pub(crate) client: WebClient,
    /// For signing in. The saved API token may have ended, or belong to another person.
    pub(crate) client_without_token: WebClient,
    pub(crate) output: Output,
    /// True if the user has set a cluster secret, which takes precedence over API tokens. The secret of the package does
    /// not count.
    pub(crate) has_cluster_secret: bool,
    server: String,
}

impl Session {
    pub(crate) fn open(connection: &Connection) -> Result<Self, Failure> {
        let secret = secret(connection)?;
        let has_cluster_secret = secret.is_some();
        let server = connection.server.as_str().trim_end_matches('/').to_owned();
        let token = saved_tokens::token(&server)?;
        let secret = match (secret, &token) {
            (None, None) => package_secret(Path::new(PACKAGE_SETTINGS), &connection.server),
            (secret, _) => secret,
        };
        let authorities = connection.ca_file.as_deref().map(authorities).transpose()?;
        let mut caller = Caller::trusting(authorities.unwrap_or_default(), secret, |_| {})?;
        let client_without_token = WebClient::new(caller.clone(), &server);
        if let Some(token) = token {
            let invalid = |_| Failure::Usage("The API token has invalid characters. Check TRITON_TOKEN.".to_owned());
            caller = caller.with_token(&token).map_err(invalid)?;
        }
        let client = WebClient::new(caller, &server);
        Ok(Self { client, client_without_token, output: Output::new(connection.json), has_cluster_secret, server })
    }

    /// The address of the web service.
    pub(crate) fn server(&self) -> &str {
        &self.server
    }

    /// The URL of a page or file, for people to open.
    pub(crate) fn link(&self, path: &str) -> String {
        format!("{}{path}", self.server)
    }
}

fn authorities(path: &Path) -> Result<Vec<Certificate>, Failure> {
    let unusable = |cause: &dyn Display| Failure::Usage(format!("--ca-file: cannot use {}: {cause}.", path.display()));
    let content = fs::read(path).map_err(|error| unusable(&error))?;
    let found = Certificate::from_pem_bundle(&content).ok().filter(|found| !found.is_empty());
    found.ok_or_else(|| unusable(&"it has no certificate in PEM format"))
}

fn secret(connection: &Connection) -> Result<Option<ClusterSecret>, Failure> {
    // The secret is only read from the environment or a file, because every user of the machine can see a process's
    // arguments.
    let text = match env::var("TRITON_CLUSTER_SECRET") {
        Ok(text) if !text.is_empty() => text,
        _ => {
            let Some(path) = &connection.cluster_secret_file else { return Ok(None) };
            fs::read_to_string(path).map_err(|error| {
                Failure::Usage(format!("--cluster-secret-file: cannot read {}: {error}.", path.display()))
            })?
        }
    };
    text.parse().map(Some).map_err(|error| Failure::Usage(format!("The cluster secret is invalid: {error}.")))
}

/// The secret of the package, if this user can read it and `server` is the web service of the package. Any other server
/// could pass a signed request on to the real one.
pub fn package_secret(directory: &Path, server: &Url) -> Option<ClusterSecret> {
    let settings = fs::read_to_string(directory.join("web.env")).ok()?;
    let listen = settings.lines().rev().find_map(|line| line.trim().strip_prefix("TRITON_LISTEN="));
    let listen = listen.unwrap_or("127.0.0.1:8080").trim_matches(['"', '\'']).parse().ok()?;
    if !reaches(server, listen) {
        return None;
    }
    fs::read_to_string(directory.join("cluster.secret")).ok()?.parse().ok()
}

/// Returns true if the URL leads directly to a service on this machine that listens on this address. Host names never
/// count, because they can stand for any address.
fn reaches(server: &Url, listen: SocketAddr) -> bool {
    let Some(Ok(host)) = server.host_str().map(|host| host.trim_matches(['[', ']']).parse::<IpAddr>()) else {
        return false;
    };
    let is_own_host = match listen.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => host == Ipv4Addr::LOCALHOST,
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => host == Ipv4Addr::LOCALHOST || host == Ipv6Addr::LOCALHOST,
        own => host == own,
    };
    is_own_host && server.scheme() == "http" && server.port_or_known_default() == Some(listen.port())
}
