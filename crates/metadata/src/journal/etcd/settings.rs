//! The settings for the use of etcd, apart from its address.

use std::{path::PathBuf, time::Duration};

/// The time between two checks of etcd's size and history.
const CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// The settings for the use of etcd. The default connects without TLS and without a password.
#[derive(Debug, Clone)]
pub struct EtcdSettings {
    /// The files for TLS.
    pub tls: Option<EtcdTls>,
    /// The user that signs in with a password.
    pub user: Option<EtcdUser>,
    /// The leader compacts history that is older than this; `None` if it never compacts.
    pub history: Option<Duration>,
    /// True if the leader keeps the history while other programs may use etcd, unless etcd is almost full.
    pub spares_shared_history: bool,
    /// The quota of members that do not report theirs.
    pub quota_bytes: u64,
    /// The time between two checks of etcd's size and history.
    pub check_interval: Duration,
}

impl EtcdSettings {
    /// The default of [`Self::history`], in seconds.
    pub const HISTORY_SECONDS: u64 = 60 * 60;
    /// The default quota of etcd.
    pub const QUOTA_BYTES: u64 = 2 * 1024 * 1024 * 1024;
}

impl Default for EtcdSettings {
    fn default() -> Self {
        Self {
            tls: None,
            user: None,
            history: Some(Duration::from_secs(Self::HISTORY_SECONDS)),
            spares_shared_history: true,
            quota_bytes: Self::QUOTA_BYTES,
            check_interval: CHECK_INTERVAL,
        }
    }
}

/// The PEM files for TLS.
#[derive(Debug, Clone)]
pub struct EtcdTls {
    /// The only authorities that are trusted to sign the certificates of the members.
    pub ca_file: PathBuf,
    /// The files of the client certificate and of its key.
    pub client_files: Option<(PathBuf, PathBuf)>,
}

/// A user of etcd.
#[derive(Debug, Clone)]
pub struct EtcdUser {
    pub name: String,
    /// The file whose first line is the password.
    pub password_file: PathBuf,
}
