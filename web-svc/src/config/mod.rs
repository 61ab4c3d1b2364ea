//! The configuration: flags and environment variables. They are checked before the service opens anything.

pub mod audience_flags;
mod embed_origins;
mod etcd;
mod ladder;
mod live_flags;
pub mod log_filter;
pub mod mail_flags;
mod s3_flags;
pub mod stores;
pub mod tls_flags;

use std::{
    net::{Ipv4Addr, SocketAddr},
    num::NonZeroU64,
    path::PathBuf,
    str::FromStr,
    time::Duration,
};

use clap::{Parser, Subcommand, builder::BoolishValueParser};
use jiff::SignedDuration;
use triton_accounts::single_sign_on::ProviderArgs;
use triton_api::secret::{ClusterSecret, NODE_SECRET_FILE};
use triton_cluster::ClusterSettings;
use triton_http::{
    Clock, PublicUrl,
    monitoring::{metrics_guard::MetricsArgs, telemetry::LogArgs},
    public_url::PublicUrlError,
    request::client_address::ProxyArgs,
    server::shutdown::StopArgs,
    signature::SecretArgs,
};
use triton_media::sandbox::SandboxMode;
use triton_ring::hot_cache;

use self::embed_origins::EmbedOrigins;
use crate::{
    ingest::speech::ModelChoice,
    library::site::PageFiles,
    messages::{
        mail::smtp::Smtp,
        webhooks::{address_rule::AddressRule, sender::Sender},
    },
};

pub use etcd::EtcdArgsError;
pub(crate) use live_flags::RtmpAddresses;
pub use mail_flags::MailArgsError;
pub use s3_flags::MoveArgs;
pub use stores::{ConfigError, Metadata, Storage};
pub use tls_flags::TlsArgsError;
pub(crate) use tls_flags::{CertificateSource, TlsSettings};

/// The default port of the REST API and the web page.
const PORT: u16 = 8080;
/// The time between two probes of a storage node.
const PROBE_INTERVAL: Duration = Duration::from_secs(2);
/// The longest wait for the storage nodes at the first start.
const BOOTSTRAP_TIMEOUT: Duration = Duration::from_secs(30);
/// The shortest time between two replacements or returns of one storage node, whatever `--replace-after-seconds` says.
const REPLACE_INTERVAL_MIN: Duration = Duration::from_secs(60);
const NO_PAGE: PageFiles = |_| None;

/// TritonTube's web service: upload, transcode and play videos; without any flag all in one process.
#[derive(Debug, Clone, Parser)]
#[command(name = "web-svc", max_term_width = 120)]
pub struct Config {
    /// The task of this process; all tasks if absent
    #[command(subcommand)]
    pub role: Option<Role>,
    /// The commit from which the program was built.
    #[arg(skip)]
    pub commit: Option<&'static str>,
    /// The files of the web page, which the binary contains.
    #[arg(skip = NO_PAGE)]
    pub page_files: PageFiles,
    /// The program that confines ffmpeg. A test that runs the service in its own process names `web-svc` here.
    #[arg(skip = triton_media::sandbox::Sandbox::own_launcher())]
    pub launcher: PathBuf,
    /// The clock of the service, which a test can move.
    #[arg(skip)]
    pub clock: Clock,
    /// If true, a slow machine keeps all frames of a broadcast, so that a test can count them.
    #[arg(skip)]
    pub keeps_live_frames: bool,
    /// Address of the REST API and the page [default: 127.0.0.1:8080; of a worker: any free port of 127.0.0.1]
    #[arg(long, global = true, env = "TRITON_LISTEN", value_name = "ADDR")]
    listen: Option<SocketAddr>,
    /// The public URL of this installation, such as `https://videos.example.com`. Set it if people use a domain name,
    /// as with HTTPS or behind a proxy
    #[arg(long, env = "TRITON_PUBLIC_URL", value_name = "URL", default_value = "", hide_default_value = true,
          value_parser = public_url)]
    pub public_url: IfSet<PublicUrl>,
    #[command(flatten)]
    tls: tls_flags::TlsArgs,
    #[command(flatten)]
    pub live: live_flags::LiveArgs,
    #[command(flatten)]
    mail: mail_flags::MailArgs,
    #[command(flatten)]
    pub(crate) audience: audience_flags::AudienceArgs,
    /// The sites that may embed videos, such as `https://www.example.com`; `none` for no site [default: all sites]
    #[arg(long, env = "TRITON_EMBED_ORIGINS", value_name = "URL,...", default_value = "", hide_default_value = true,
          value_parser = EmbedOrigins::from_str)]
    embed_origins: EmbedOrigins,
    /// Addresses or networks (10.0.0.0/8) that webhooks may reach although they are not public
    #[arg(long, env = "TRITON_WEBHOOK_ALLOW", value_name = "CIDR,...", value_parser = AddressRule::parse)]
    webhook_allow: Vec<AddressRule>,
    /// The directory for all local data
    #[arg(long, global = true, env = "TRITON_DATA_DIR", default_value = "data", value_name = "DIR")]
    pub data_dir: PathBuf,
    /// The metadata store: sqlite:PATH for one process, etcd://HOST:PORT,... for several [default: sqlite: with
    /// `catalog.db` in the data directory]
    #[arg(long, global = true, env = "TRITON_METADATA", value_name = "sqlite:PATH|etcd://HOST:PORT,...")]
    metadata: Option<Metadata>,
    /// The storage for blobs: `embedded` for a storage node in this process, the URLs of the first storage nodes, or a
    /// prefix in S3 with the server and the keys in the `AWS_*` variables
    #[arg(
        long,
        global = true,
        env = "TRITON_STORAGE",
        default_value = "embedded",
        value_name = "embedded|URL,URL,...|s3://BUCKET/PREFIX"
    )]
    pub storage: Storage,
    #[command(flatten)]
    pub s3: s3_flags::S3Args,
    /// Replicas of every blob, 1 to 7, on distinct nodes; as many as there are nodes while there are fewer
    #[arg(long, global = true, env = "TRITON_REPLICAS", default_value_t = 3, value_name = "N",
          value_parser = clap::value_parser!(u8).range(1..=7))]
    pub replicas: u8,
    /// Address of the embedded storage node. If there are nodes on other machines, they must be able to reach it
    #[arg(long, global = true, env = "TRITON_NODE_LISTEN", default_value = "127.0.0.1:8090", value_name = "ADDR")]
    pub node_listen: SocketAddr,
    /// Make the embedded storage node refuse requests without TLS, except health checks and metrics; needs the cluster
    /// secret
    #[arg(long, global = true, env = "TRITON_NODE_REQUIRE_TLS", value_parser = BoolishValueParser::new())]
    pub node_require_tls: bool,
    /// The name of this machine, for its storage node and its jobs; needed in containers [default: the host name and a
    /// fingerprint]
    #[arg(long, global = true, env = "TRITON_MACHINE", value_name = "NAME", value_parser = storage_svc::parse_machine)]
    pub machine: Option<String>,
    /// The maximum memory of the embedded storage node for frequently requested blobs, in bytes; 0 for none
    #[arg(long, env = "TRITON_NODE_CACHE_BYTES", default_value_t = 64 * 1024 * 1024, value_name = "BYTES")]
    pub node_cache_bytes: u64,
    /// Bytes of the disk that the embedded storage node keeps free [default: 1% of the disk, at most 1 GiB]
    #[arg(long, env = "TRITON_RESERVE_BYTES", value_name = "BYTES")]
    pub reserve_bytes: Option<u64>,
    /// The rate limit for the embedded storage node when it pulls blobs from other nodes, in bytes per second [default:
    /// no limit]
    #[arg(long, env = "TRITON_PULL_BYTES_PER_SECOND", value_name = "BYTES")]
    pub pull_bytes_per_second: Option<NonZeroU64>,
    /// The rate limit for the embedded storage node when it verifies its blobs, in bytes per second; 0 turns this off
    /// [default: a pass in 25 days]
    #[arg(long, env = "TRITON_SCRUB_BYTES_PER_SECOND", value_name = "BYTES")]
    pub scrub_bytes_per_second: Option<u64>,
    /// Transcode jobs at once, 0 for none. Two more may run for the beginning of new videos, and audio tracks need no
    /// slot [default: one for every four cores and one more; 2 for two or three cores]
    #[arg(long, global = true, env = "TRITON_TRANSCODE_SLOTS", value_name = "N")]
    pub transcode_slots: Option<usize>,
    /// x264's preset: slower ones make smaller files. Without this flag, `--ladder auto` also shortens the search for motion
    /// [default: veryfast]
    #[arg(long, global = true, env = "TRITON_X264_PRESET", value_name = "NAME", value_parser = [
        "ultrafast", "superfast", "veryfast", "faster", "fast", "medium", "slow", "slower", "veryslow"])]
    pub x264_preset: Option<String>,
    /// Encode new videos in AV1 as well, after the H.264 renditions of all videos. This takes more work, but players
    /// that support AV1 load smaller files. The service does not start if ffmpeg has no libsvtav1
    #[arg(long, global = true, env = "TRITON_AV1", value_parser = BoolishValueParser::new())]
    pub av1: bool,
    #[command(flatten)]
    pub ladder: ladder::LadderArgs,
    /// The model for automatic captions. It is downloaded from huggingface.co, or the mirror in `HF_ENDPOINT`, when the
    /// first video needs it. `auto` takes `small` with 8 processors and 8 GiB of memory, and otherwise `base`. `parakeet`
    /// makes far fewer mistakes in 25 European languages, and needs a download of 2.8 GB. DIR is a
    /// folder with the files of a model, for sites without internet
    #[arg(
        long,
        global = true,
        env = "TRITON_SPEECH_MODEL",
        default_value = "auto",
        value_name = "auto|tiny|base|small|parakeet|DIR|off"
    )]
    speech_model: ModelChoice,
    /// The model for live captions in a web service that transcribes no videos, as with `--speech-model off`. It takes the
    /// same values, and is ignored in a service that has a model for videos
    #[arg(long, env = "TRITON_LIVE_SPEECH_MODEL", default_value = "off", value_name = "MODEL")]
    pub live_speech_model: ModelChoice,
    /// Find the slides in videos, and read their text for the search. This needs the program tesseract
    #[arg(long, global = true, env = "TRITON_SLIDES", default_value = "on", value_name = "on|off", value_parser = ["on", "off"], hide_possible_values = true)]
    slides: String,
    /// The sandbox for ffmpeg, which reads files from strangers: `auto` uses all that this machine supports and warns
    /// about the rest, `required` refuses to start if anything is missing, `off` only limits resources
    #[arg(long, global = true, env = "TRITON_SANDBOX", default_value = "auto", value_name = "MODE")]
    pub sandbox: SandboxMode,
    /// The longest upload, in bytes
    #[arg(long, env = "TRITON_UPLOAD_BYTES_MAX", default_value_t = 64 * 1024 * 1024 * 1024, value_name = "BYTES",
          value_parser = clap::value_parser!(u64).range(1..))]
    pub upload_bytes_max: u64,
    /// An incomplete resumable upload is removed this long after its last byte, in hours
    #[arg(long, env = "TRITON_UPLOAD_EXPIRY_HOURS", default_value_t = 24, value_name = "HOURS",
          value_parser = clap::value_parser!(u32).range(1..=24 * 365))]
    pub upload_expiry_hours: u32,
    /// The maximum total length of one person's videos that wait for processing, in minutes. Then the person has to
    /// wait before the next upload. Administrators have no limit
    #[arg(long, env = "TRITON_QUEUED_MINUTES_MAX", default_value_t = 6_000, value_name = "MINUTES",
          value_parser = clap::value_parser!(u32).range(1..))]
    pub queued_minutes_max: u32,
    /// Time for which packing waits for older processes after an upgrade of a cluster, in minutes. Watch positions are
    /// packed after 24 times as long. If this flag is given, the finished jobs of a video are deleted and its records
    /// are packed after this time instead of after a day [default: 60]
    #[arg(long, env = "TRITON_PACK_AFTER_MINUTES", value_name = "MINUTES",
          value_parser = clap::value_parser!(u32).range(..=525_600))]
    pack_after_minutes: Option<u32>,
    /// Memory for segments that several viewers request, in bytes; 0 for none [default: 1/16 of the memory of the
    /// machine or container, at least 64 MiB]
    #[arg(long, env = "TRITON_CACHE_BYTES", value_name = "BYTES")]
    cache_bytes: Option<u64>,
    /// The zone of this process. It prefers to read replicas in the same zone; without a zone, all replicas are alike
    #[arg(long, global = true, env = "TRITON_ZONE", value_name = "NAME")]
    pub zone: Option<String>,
    /// The rate limit for all copies of rebalances and repairs together, in bytes per second; 0 for no limit
    #[arg(long, env = "TRITON_REBALANCE_BYTES_PER_SECOND", default_value_t = 0, value_name = "BYTES")]
    pub rebalance_bytes_per_second: u64,
    /// How long former replicas are kept after a rebalance, in seconds
    #[arg(long, env = "TRITON_RECLAIM_GRACE_SECONDS", default_value_t = 5, value_name = "SECONDS")]
    pub reclaim_grace_seconds: u64,
    /// Other nodes replace a storage node that is down for this long, in seconds; 0 for never
    #[arg(long, env = "TRITON_REPLACE_AFTER_SECONDS", default_value_t = 900, value_name = "SECONDS")]
    pub replace_after_seconds: u64,
    /// An empty storage node takes the place of the node at its address after this time, if the others have all content;
    /// at most 86400, and 0 for never
    #[arg(long, env = "TRITON_REJOIN_EMPTY_AFTER_SECONDS", default_value_t = 0, value_name = "SECONDS",
          value_parser = clap::value_parser!(u64).range(..=24 * 3600))]
    pub rejoin_empty_after_seconds: u64,
    /// How often the replicas of each partition are compared, and repaired if they differ, in seconds
    #[arg(long, env = "TRITON_REPAIR_INTERVAL_SECONDS", default_value_t = 10, value_name = "SECONDS",
          value_parser = clap::value_parser!(u64).range(1..=24 * 3600))]
    pub repair_interval_seconds: u64,
    /// How often all videos are compared with the storage to find lost files, in seconds. With 0, only a failed read finds them
    #[arg(long, env = "TRITON_FILE_CHECK_SECONDS", default_value_t = 24 * 60 * 60, value_name = "SECONDS")]
    pub file_check_seconds: u64,
    /// How often the service looks for blobs without metadata, in seconds
    #[arg(long, env = "TRITON_ORPHAN_INTERVAL_SECONDS", default_value_t = 6 * 60 * 60, value_name = "SECONDS",
          value_parser = clap::value_parser!(u64).range(1..))]
    pub orphan_interval_seconds: u64,
    /// The minimum age of such a blob before it is moved aside, in seconds. It must also have been found twice
    #[arg(long, env = "TRITON_ORPHAN_AGE_SECONDS", default_value_t = 24 * 60 * 60, value_name = "SECONDS")]
    pub orphan_age_seconds: u64,
    /// The connection to etcd
    #[command(flatten)]
    pub etcd: etcd::EtcdArgs,
    /// The proxies in front of this service
    #[command(flatten)]
    pub proxies: ProxyArgs,
    /// The identity provider
    #[command(flatten)]
    pub provider: ProviderArgs,
    /// The secret of the cluster
    #[command(flatten)]
    pub secret: SecretArgs,
    /// The token for the metrics
    #[command(flatten)]
    pub metrics: MetricsArgs,
    /// The times of a stop.
    #[command(flatten)]
    pub stop: StopArgs,
    /// Logging
    #[command(flatten)]
    pub log: LogArgs,
}

/// An option that may be an empty text, which `VARIABLE=` in an environment file results in. clap recognises the name
/// `Option` and would refuse the empty text.
type IfSet<T> = Option<T>;

fn public_url(text: &str) -> Result<Option<PublicUrl>, PublicUrlError> {
    if text.is_empty() { Ok(None) } else { text.parse().map(Some) }
}

/// The task of a process.
#[derive(Debug, Clone, PartialEq, Eq, Subcommand)]
pub enum Role {
    /// Transcodes only: leases jobs that other processes queue, on the metadata of --metadata etcd://...
    Worker,
    /// Repairs a lost or damaged catalog, and ends: takes its newest good copy, and adds a private video for every
    /// original that the copy does not know. Stop the service first, and use its data directory, storage and secret
    Recover,
    /// Moves the videos from storage nodes to S3 or back, and ends. Use the settings of the service. It can be
    /// interrupted and repeated. Without --copy-only, stop all web services and workers first
    MoveStorage(MoveArgs),
    /// Makes this installation the owner of the prefix in --storage, and ends. Stop the former owner first
    TakeOver {
        /// Accept metadata that was never used, because you will import or restore it afterwards
        #[arg(long)]
        empty_metadata: bool,
    },
}

impl Config {
    /// The address to listen on.
    pub fn listen(&self) -> SocketAddr {
        let port = if self.role == Some(Role::Worker) { 0 } else { PORT };
        self.listen.unwrap_or_else(|| (Ipv4Addr::LOCALHOST, port).into())
    }

    /// The settings for HTTPS, if this process offers it.
    pub fn tls(&self) -> Result<Option<TlsSettings>, TlsArgsError> {
        if self.role.is_some() { Ok(None) } else { self.tls.settings(self.public_url.as_ref(), self.listen()) }
    }

    /// The mail server, if this process uses one.
    pub(crate) fn smtp(&self) -> Result<Option<Smtp>, MailArgsError> {
        if self.role.is_some() { Ok(None) } else { self.mail.load(self.public_url.as_ref(), &self.clock) }
    }

    /// The addresses on which this process receives live streams.
    pub fn rtmp(&self) -> Result<RtmpAddresses, TlsArgsError> {
        if self.role.is_some() { Ok(RtmpAddresses::default()) } else { self.live.addresses(self.tls()?.is_some()) }
    }

    /// The time for which packing waits for older processes.
    pub fn pack_after(&self) -> SignedDuration {
        SignedDuration::from_mins(self.pack_after_minutes.map_or(60, i64::from))
    }

    /// The time for which finished jobs stay. By default, a daily report sees all of them.
    pub fn keep_jobs_for(&self) -> SignedDuration {
        SignedDuration::from_mins(self.pack_after_minutes.map_or(24 * 60, i64::from))
    }

    pub(crate) fn webhook_sender(&self) -> Sender {
        Sender::new(AddressRule::union(&self.webhook_allow), self.clock.clone())
    }

    /// The sites that may show embedded videos, as a source list of a content security policy; `None` for all sites.
    /// The service's own pages always may.
    pub fn embed_origins(&self) -> Option<String> {
        match &self.embed_origins {
            EmbedOrigins::All => None,
            EmbedOrigins::These(sites) => {
                let sites = sites.iter().map(|site| format!(" {site}"));
                Some(std::iter::once("'self'".to_owned()).chain(sites).collect())
            }
        }
    }

    /// The metadata store. By default, a SQLite database in the data directory.
    pub fn metadata(&self) -> Metadata {
        self.metadata.clone().unwrap_or_else(|| Metadata::Sqlite(self.data_dir.join("catalog.db")))
    }

    /// The path of the local copy of etcd's metadata. It differs from the path of a SQLite installation's database.
    pub fn etcd_copy_path(&self) -> PathBuf {
        self.data_dir.join("replica.db")
    }

    /// The memory for segments that several viewers request. A worker needs none, because it has no viewers.
    pub fn cache_bytes(&self) -> u64 {
        match self.role {
            Some(_) => 0,
            None => self.cache_bytes.unwrap_or_else(hot_cache::default_bytes),
        }
    }

    /// The settings of the cluster control.
    pub fn cluster(&self) -> ClusterSettings {
        let replace_after = Duration::from_secs(self.replace_after_seconds);
        ClusterSettings {
            replicas: self.replicas,
            release_grace: Duration::from_secs(self.reclaim_grace_seconds),
            probe_interval: PROBE_INTERVAL,
            repair_interval: Duration::from_secs(self.repair_interval_seconds),
            bootstrap_timeout: BOOTSTRAP_TIMEOUT,
            replace_after: Some(replace_after).filter(|time| !time.is_zero()),
            replace_interval_min: replace_after.max(REPLACE_INTERVAL_MIN),
            rejoin_after: Some(Duration::from_secs(self.rejoin_empty_after_seconds)).filter(|time| !time.is_zero()),
            file_check_interval: Some(Duration::from_secs(self.file_check_seconds)).filter(|time| !time.is_zero()),
            orphan_interval: Duration::from_secs(self.orphan_interval_seconds),
            orphan_age: Duration::from_secs(self.orphan_age_seconds),
            copy_bytes_per_second: NonZeroU64::new(self.rebalance_bytes_per_second),
        }
    }

    /// The settings of the embedded storage node.
    pub fn node(&self, secret: Option<ClusterSecret>) -> storage_svc::Config {
        storage_svc::Config {
            listen_flag: "--node-listen",
            requires_tls: self.node_require_tls,
            metrics: self.metrics.clone(),
            machine: self.machine.clone(),
            secret,
            own_secret_file: Some(self.data_dir.join(NODE_SECRET_FILE)),
            reserve_bytes: self.reserve_bytes,
            pull_bytes_per_second: self.pull_bytes_per_second,
            scrub_bytes_per_second: self.scrub_bytes_per_second,
            cache_bytes: Some(self.node_cache_bytes),
            commit: self.commit,
            ..storage_svc::Config::new(self.data_dir.join("node"), self.node_listen)
        }
    }

    /// The model for automatic captions, unless this process runs no jobs.
    pub fn speech_model(&self) -> Option<&ModelChoice> {
        let (slots, _) = self.slots_and_threads();
        (slots > 0).then_some(&self.speech_model)
    }

    /// Returns true if this process is meant to read slides.
    pub fn reads_slides(&self) -> bool {
        self.slides == "on" && self.slots_and_threads().0 > 0
    }

    /// The number of concurrent transcode jobs, and the number of threads for each.
    pub fn slots_and_threads(&self) -> (usize, u32) {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        divide_cores(cores, self.transcode_slots)
    }
}

/// Divides the machine's cores among jobs. There is one job for every four cores, and an additional one. It uses the
/// cores while another job waits for data or for the ring, or has work for only one thread. All jobs together get 1.5
/// threads per core. This is also x264's default, because some threads always wait for a frame.
pub fn divide_cores(cores: usize, slots: Option<usize>) -> (usize, u32) {
    let default_slots = (cores / 4 + 1).max(cores.min(2));
    let slots = slots.unwrap_or(default_slots);
    let threads = (cores * 3 / 2).div_ceil(slots.max(1)).max(1);
    (slots, u32::try_from(threads).unwrap_or(1))
}
