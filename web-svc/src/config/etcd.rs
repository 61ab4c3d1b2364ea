//! The options for etcd: TLS, a password, and the compaction of its history.

use std::{path::PathBuf, time::Duration};

use clap::{
    Args,
    builder::{OsStringValueParser, TypedValueParser},
};
use thiserror::Error;
use triton_metadata::journal::{EtcdSettings, EtcdTls, EtcdUser};

/// The longest history, in seconds: a week.
const HISTORY_SECONDS_MAX: u64 = 7 * 24 * 60 * 60;

/// The options for etcd.
#[derive(Debug, Clone, Args)]
pub struct EtcdArgs {
    /// Connect to etcd with TLS, and trust only the authorities in this PEM file
    #[arg(long = "etcd-ca-file", global = true, env = "TRITON_ETCD_CA_FILE", value_name = "FILE",
          value_parser = path())]
    ca_file: Option<PathBuf>,
    /// A PEM file with the client certificate for etcd
    #[arg(long = "etcd-cert-file", global = true, env = "TRITON_ETCD_CERT_FILE", value_name = "FILE",
          value_parser = path())]
    cert_file: Option<PathBuf>,
    /// A PEM file with the key of that certificate
    #[arg(long = "etcd-key-file", global = true, env = "TRITON_ETCD_KEY_FILE", value_name = "FILE",
          value_parser = path())]
    key_file: Option<PathBuf>,
    /// The user that signs in to etcd with a password
    #[arg(long, global = true, env = "TRITON_ETCD_USER", value_name = "NAME")]
    etcd_user: Option<String>,
    /// A file whose first line is the password of that user
    #[arg(long, global = true, env = "TRITON_ETCD_PASSWORD_FILE", value_name = "FILE", value_parser = path())]
    etcd_password_file: Option<PathBuf>,
    /// The leader compacts etcd's history after this time, or sooner if it grows fast; 0 turns this off. Compaction
    /// affects every program that uses this etcd. So without this flag, the leader only compacts an etcd that has no
    /// other keys or is almost full [default: 3600]
    #[arg(long = "etcd-history-seconds", env = "TRITON_ETCD_HISTORY_SECONDS", value_name = "SECONDS",
          value_parser = clap::value_parser!(u64).range(..=HISTORY_SECONDS_MAX))]
    history_seconds: Option<u64>,
    /// The quota of etcd. It is only used for members whose `/metrics` cannot be read
    #[arg(long, global = true, env = "TRITON_ETCD_QUOTA_BYTES", value_name = "BYTES",
          default_value_t = EtcdSettings::QUOTA_BYTES, value_parser = clap::value_parser!(u64).range(1..))]
    etcd_quota_bytes: u64,
}

/// The options for etcd do not fit together.
#[derive(Debug, Error)]
#[error("{0}")]
pub struct EtcdArgsError(&'static str);

impl EtcdArgs {
    /// Checks the options. An empty value counts as none, because `VARIABLE=` in an environment file results in one.
    pub(crate) fn settings(&self) -> Result<EtcdSettings, EtcdArgsError> {
        let file = |path: &Option<PathBuf>| path.clone().filter(|path| !path.as_os_str().is_empty());
        let tls = match (file(&self.ca_file), file(&self.cert_file), file(&self.key_file)) {
            (None, None, None) => None,
            (Some(ca_file), None, None) => Some(EtcdTls { ca_file, client_files: None }),
            (Some(ca_file), Some(cert), Some(key)) => Some(EtcdTls { ca_file, client_files: Some((cert, key)) }),
            _ => {
                return Err(EtcdArgsError(
                    "a client certificate needs all of --etcd-ca-file, --etcd-cert-file and --etcd-key-file",
                ));
            }
        };
        let user = match (self.etcd_user.clone().filter(|name| !name.is_empty()), file(&self.etcd_password_file)) {
            (None, None) => None,
            (Some(name), Some(password_file)) => Some(EtcdUser { name, password_file }),
            _ => return Err(EtcdArgsError("set both --etcd-user and --etcd-password-file, or neither")),
        };
        let seconds = self.history_seconds.unwrap_or(EtcdSettings::HISTORY_SECONDS);
        let history = (seconds > 0).then(|| Duration::from_secs(seconds));
        Ok(EtcdSettings {
            tls,
            user,
            history,
            spares_shared_history: self.history_seconds.is_none(),
            quota_bytes: self.etcd_quota_bytes,
            ..EtcdSettings::default()
        })
    }
}

/// Unlike the parser of `PathBuf`, this one accepts an empty text.
fn path() -> impl TypedValueParser<Value = PathBuf> {
    OsStringValueParser::new().map(PathBuf::from)
}
