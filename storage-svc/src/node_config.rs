//! The settings of a node.

use std::{net::SocketAddr, num::NonZeroU64, path::PathBuf, time::Duration};

use clap::builder::BoolishValueParser;
use triton_api::secret::ClusterSecret;
use triton_http::{
    monitoring::metrics_guard::MetricsArgs,
    server::shutdown::{DRAIN_TIMEOUT, StopArgs},
    signature::{SecretArgs, SecretError},
};

/// The settings of a node, for programs that embed one.
#[derive(Debug, Clone)]
pub struct Config {
    /// The data directory. It is created if necessary.
    pub dir: PathBuf,
    /// The address to listen on. Port 0 selects a free port.
    pub listen: SocketAddr,
    /// The flag that sets `listen`, for error messages.
    pub listen_flag: &'static str,
    /// The cluster secret. Without one, the node only listens on loopback addresses.
    pub secret: Option<ClusterSecret>,
    /// A file with a secret for this node only, used if there is no cluster secret. Without either secret, every user
    /// of this machine can use the node.
    pub own_secret_file: Option<PathBuf>,
    /// True if the node refuses requests without TLS. With a cluster secret, it always accepts TLS.
    pub requires_tls: bool,
    /// The token with which other machines read the metrics.
    pub metrics: MetricsArgs,
    /// The name of this machine. By default, the node finds one itself.
    pub machine: Option<String>,
    /// The disk space to keep free, in bytes. The default is 1% of the disk, at most 1 GiB.
    pub reserve_bytes: Option<u64>,
    /// The rate limit for pulling blobs from other nodes, in bytes per second. There is none by default.
    pub pull_bytes_per_second: Option<NonZeroU64>,
    /// The rate limit for the scrub, in bytes per second; 0 turns the scrub off. By default, a pass takes 25 days.
    pub scrub_bytes_per_second: Option<u64>,
    /// The maximum memory for frequently requested blobs, in bytes; 0 turns the cache off. The default is a sixteenth
    /// of the machine's memory, or of the control group's limit.
    pub cache_bytes: Option<u64>,
    /// How long running requests may continue after a stop.
    pub drain_timeout: Duration,
    /// The commit from which the program was built.
    pub commit: Option<&'static str>,
}

impl Config {
    /// A node with default settings.
    pub fn new(dir: impl Into<PathBuf>, listen: SocketAddr) -> Self {
        Self {
            dir: dir.into(),
            listen,
            listen_flag: "--listen",
            secret: None,
            own_secret_file: None,
            requires_tls: false,
            metrics: MetricsArgs::default(),
            machine: None,
            reserve_bytes: None,
            pull_bytes_per_second: None,
            scrub_bytes_per_second: None,
            cache_bytes: None,
            drain_timeout: DRAIN_TIMEOUT,
            commit: None,
        }
    }
}

/// The command line of a node.
#[derive(Debug, Clone, clap::Args)]
pub struct Args {
    /// The directory for the blobs; created if necessary
    #[arg(value_name = "DIR", env = "TRITON_DIR")]
    dir: PathBuf,
    /// Address to listen on; port 0 picks a free one
    #[arg(long, env = "TRITON_LISTEN", value_name = "ADDR", default_value = "127.0.0.1:8090")]
    listen: SocketAddr,
    /// Refuse requests without TLS, except health checks and metrics; needs the cluster secret
    #[arg(long, env = "TRITON_REQUIRE_TLS", value_parser = BoolishValueParser::new())]
    require_tls: bool,
    /// The name of this machine, equal for all of its nodes; needed in containers [default: the host name and a
    /// fingerprint]
    #[arg(long, env = "TRITON_MACHINE", value_name = "NAME", value_parser = crate::parse_machine)]
    machine: Option<String>,
    /// Bytes of the disk to keep free [default: 1% of the disk, at most 1 GiB]
    #[arg(long, env = "TRITON_RESERVE_BYTES", value_name = "BYTES")]
    reserve_bytes: Option<u64>,
    /// The rate limit for pulling blobs from other nodes, in bytes per second [default: no limit]
    #[arg(long, env = "TRITON_PULL_BYTES_PER_SECOND", value_name = "BYTES")]
    pull_bytes_per_second: Option<NonZeroU64>,
    /// The rate limit for verifying the blobs, in bytes per second; 0 turns this off [default: a pass in 25 days, 64
    /// KiB to 64 MiB]
    #[arg(long, env = "TRITON_SCRUB_BYTES_PER_SECOND", value_name = "BYTES")]
    scrub_bytes_per_second: Option<u64>,
    /// The maximum memory for frequently requested blobs, in bytes; 0 for none [default: 1/16 of the memory]
    #[arg(long, env = "TRITON_CACHE_BYTES", value_name = "BYTES")]
    cache_bytes: Option<u64>,
    /// Let an outdated node serve its content from its next start on, and exit; deleted videos may then return
    #[arg(long)]
    pub accept_old_content: bool,
    #[command(flatten)]
    secret: SecretArgs,
    #[command(flatten)]
    metrics: MetricsArgs,
    /// The times of a stop.
    #[command(flatten)]
    pub stop: StopArgs,
}

impl Args {
    /// Converts the arguments to settings. Reads the secret from its file.
    pub fn config(&self) -> Result<Config, SecretError> {
        Ok(Config {
            secret: self.secret.load()?,
            requires_tls: self.require_tls,
            metrics: self.metrics.clone(),
            machine: self.machine.clone(),
            reserve_bytes: self.reserve_bytes,
            pull_bytes_per_second: self.pull_bytes_per_second,
            scrub_bytes_per_second: self.scrub_bytes_per_second,
            cache_bytes: self.cache_bytes,
            drain_timeout: self.stop.drain_timeout(),
            ..Config::new(&self.dir, self.listen)
        })
    }
}
