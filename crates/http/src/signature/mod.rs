//! The cluster secret in a service: loads it and checks the signatures of requests.

mod seen_signatures;
mod signature_check;
mod signed_body;

use std::{
    fs::{self, OpenOptions},
    io::Write as _,
    net::SocketAddr,
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
};

use clap::builder::{OsStringValueParser, TypedValueParser as _};
use thiserror::Error;
use triton_api::secret::{ClusterSecret, WeakSecretError};
use uuid::Uuid;

use crate::private::read_secret;

pub use self::{
    signature_check::{SignatureCheck, require_signature, verify},
    signed_body::{checked_body, is_without_body},
};

/// The source of the cluster secret. Flatten this into a service's arguments.
#[derive(Clone, Default, clap::Args)]
pub struct SecretArgs {
    /// The secret that all services of the cluster share (better in a file: arguments are visible to every user)
    #[arg(
        long,
        global = true,
        env = "TRITON_CLUSTER_SECRET",
        value_name = "TEXT",
        hide_env_values = true,
        hide_short_help = true
    )]
    cluster_secret: Option<String>,
    /// A file with the secret that all services of the cluster share
    // The parser of `PathBuf` refuses an empty text, which `VARIABLE=` in an environment file results in.
    #[arg(
        long,
        global = true,
        env = "TRITON_CLUSTER_SECRET_FILE",
        value_name = "FILE",
        value_parser = OsStringValueParser::new().map(PathBuf::from)
    )]
    cluster_secret_file: Option<PathBuf>,
    /// A file with a second secret, which is also accepted while you change the cluster secret
    #[arg(
        long,
        global = true,
        env = "TRITON_SECOND_SECRET_FILE",
        value_name = "FILE",
        value_parser = OsStringValueParser::new().map(PathBuf::from),
        hide_short_help = true
    )]
    second_secret_file: Option<PathBuf>,
}

impl std::fmt::Debug for SecretArgs {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SecretArgs").field("cluster_secret_file", &self.cluster_secret_file).finish_non_exhaustive()
    }
}

/// Reasons for the cluster secret to be unusable.
#[derive(Debug, Error)]
pub enum SecretError {
    /// The secret is set in two ways.
    #[error(
        "TRITON_CLUSTER_SECRET and TRITON_CLUSTER_SECRET_FILE are both set. Unset one (--cluster-secret, --cluster-secret-file)."
    )]
    Both,
    /// The file cannot be read.
    #[error("--cluster-secret-file (TRITON_CLUSTER_SECRET_FILE): cannot read {}: {source}", path.display())]
    Read {
        /// The file's path.
        path: PathBuf,
        source: std::io::Error,
    },
    /// The secret is too short.
    #[error("TRITON_CLUSTER_SECRET or the file of TRITON_CLUSTER_SECRET_FILE: {0}")]
    Weak(#[from] WeakSecretError),
    /// The second secret cannot be read, or it is too short.
    #[error("--second-secret-file (TRITON_SECOND_SECRET_FILE): cannot use {}: {source}", path.display())]
    Second {
        /// The file's path.
        path: PathBuf,
        source: std::io::Error,
    },
    /// There is a second secret, but none to sign with.
    #[error("--second-secret-file (TRITON_SECOND_SECRET_FILE) needs a cluster secret: set TRITON_CLUSTER_SECRET_FILE")]
    OnlySecond,
    /// The node's own secret cannot be created.
    #[error("cannot create {}, the secret of the embedded storage node: {source}", path.display())]
    Generate {
        /// The file's path.
        path: PathBuf,
        source: std::io::Error,
    },
    /// There is no secret, although other machines could reach the service.
    #[error(
        "{flag} {address} can be reached from other machines, and there is no cluster secret. Set TRITON_CLUSTER_SECRET_FILE \
         (--cluster-secret-file) to a file with the same secret for every service (`openssl rand -hex 32` makes one), or \
         listen on 127.0.0.1."
    )]
    Exposed {
        /// The flag that sets the address.
        flag: &'static str,
        address: SocketAddr,
    },
}

impl SecretArgs {
    /// The secret, if one is set. An empty text counts as not set.
    pub fn load(&self) -> Result<Option<ClusterSecret>, SecretError> {
        let Some(path) = self.second_secret_file.as_deref().filter(|path| *path != Path::new("")) else {
            return self.load_first();
        };
        let unusable = |source| SecretError::Second { path: path.into(), source };
        let text = read_secret(path).map_err(unusable)?;
        let second = text.parse::<ClusterSecret>().map_err(std::io::Error::other).map_err(unusable)?;
        let first = self.load_first()?.ok_or(SecretError::OnlySecond)?;
        tracing::warn!("a second cluster secret is accepted: unset TRITON_SECOND_SECRET_FILE at the end of the change");
        Ok(Some(first.also_accepting(&second)))
    }

    fn load_first(&self) -> Result<Option<ClusterSecret>, SecretError> {
        let text = self.cluster_secret.as_deref().filter(|text| !text.is_empty());
        let file = self.cluster_secret_file.as_deref().filter(|path| *path != Path::new(""));
        match (text, file) {
            (Some(_), Some(_)) => Err(SecretError::Both),
            (Some(text), None) => Ok(Some(text.parse()?)),
            (None, Some(path)) => {
                let text = read_secret(path).map_err(|source| SecretError::Read { path: path.into(), source })?;
                Ok(Some(text.parse()?))
            }
            (None, None) => Ok(None),
        }
    }
}

/// Reads the service's own secret from a file that only its user can read. Creates the file if necessary.
pub fn own_secret(path: &Path) -> Result<ClusterSecret, SecretError> {
    let known = fs::read_to_string(path).ok().and_then(|text| text.parse().ok());
    if let Some(secret) = known {
        return Ok(secret);
    }
    let text = [(); 2].map(|()| Uuid::new_v4().simple().to_string()).concat();
    let failed = |source| SecretError::Generate { path: path.into(), source };
    // Write to a temporary name first, so that a crash cannot leave an incomplete file.
    let unfinished = path.with_extension("unfinished");
    fs::remove_file(&unfinished).ok();
    let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&unfinished);
    file.and_then(|mut file| writeln!(file, "{text}")).map_err(failed)?;
    fs::rename(&unfinished, path).map_err(failed)?;
    Ok(text.parse()?)
}

/// Refuses to listen without a secret on an address that other machines can reach. The error names `flag`, such as
/// `--listen`.
pub fn check_listen(
    flag: &'static str,
    address: SocketAddr,
    secret: Option<&ClusterSecret>,
) -> Result<(), SecretError> {
    if address.ip().is_loopback() || secret.is_some() {
        return Ok(());
    }
    Err(SecretError::Exposed { flag, address })
}
