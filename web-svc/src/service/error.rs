//! Errors that prevent the service from starting.

use thiserror::Error;
use triton_accounts::single_sign_on::ProviderError;
use triton_http::{error_chain, server::listener::BindError, signature::SecretError};

use triton_client::ClientError;
use triton_media::{PipelineError, sandbox::SandboxError};
use triton_metadata::{journal::EtcdError, store::StoreError};

/// Reasons for the service not to start. Each message is a sentence for the operator.
#[derive(Debug, Error)]
pub enum StartError {
    /// The secret is missing although other machines can reach the service, or it cannot be read.
    #[error(transparent)]
    Secret(#[from] SecretError),
    /// The settings of the identity provider are unusable.
    #[error(transparent)]
    Provider(#[from] ProviderError),
    /// The flags for HTTPS do not fit together.
    #[error(transparent)]
    TlsArgs(#[from] crate::config::TlsArgsError),
    /// The flags for mail are unusable.
    #[error(transparent)]
    MailArgs(#[from] crate::config::MailArgsError),
    /// A file for HTTPS is unusable.
    #[error("HTTPS: {0}")]
    Https(#[from] crate::operation::https::HttpsError),
    /// The service cannot listen on the address.
    #[error(transparent)]
    Bind(#[from] BindError),
    /// The address of the listener is unknown.
    #[error("cannot tell the address that was bound: {0}")]
    Address(#[source] std::io::Error),
    /// A directory cannot be created.
    #[error("--data-dir (TRITON_DATA_DIR): cannot create {path}: {source}")]
    Directory { path: String, source: std::io::Error },
    /// The directory exists, but the service cannot write to it.
    #[error(
        "--data-dir (TRITON_DATA_DIR): cannot write to {path}: {source}. The user of web-svc must own this directory, \
         and its disk must be writable"
    )]
    NotWritable { path: String, source: std::io::Error },
    /// Another process is using the directory.
    #[error("--data-dir (TRITON_DATA_DIR): {path} is in use by another web-svc. Stop it, or use another directory")]
    InUse { path: String },
    /// The database cannot be opened.
    #[error("--metadata (TRITON_METADATA): {}", error_chain(.0))]
    Store(#[from] StoreError),
    /// The copy of a catalog cannot be prepared for its use.
    #[error("--metadata (TRITON_METADATA): {}", error_chain(.0))]
    Journal(#[from] triton_metadata::journal::JournalError),
    /// The embedded storage node does not start.
    #[error("the embedded storage node: {0}")]
    Node(#[from] storage_svc::StartError),
    /// The HTTP client cannot be created.
    #[error("cannot create an HTTP client: {0}")]
    Client(#[from] ClientError),
    /// The first layout cannot be created.
    #[error("--storage (TRITON_STORAGE): {}", error_chain(.0))]
    Cluster(#[from] triton_cluster::StartError),
    /// The S3 server cannot be used.
    #[error("--storage (TRITON_STORAGE): {0}")]
    Bucket(#[from] triton_ring::bucket::BucketError),
    /// The prefix in S3 is not that of this installation.
    #[error("--storage (TRITON_STORAGE): {0}")]
    Ownership(#[from] triton_cluster::in_s3::ownership::OwnershipError),
    /// The flag names nodes, and the metadata a prefix in S3.
    #[error("--storage (TRITON_STORAGE): this installation keeps its videos in S3. Start it with --storage {0}")]
    InBucket(String),
    /// Only a prefix has an owner.
    #[error("take-over needs the prefix: add --storage s3://BUCKET/PREFIX (TRITON_STORAGE)")]
    TakeOverWithoutS3,
    /// The service could not use the files that this user would create.
    #[error("{0} belongs to another user: run this command as that user")]
    OtherUser(String),
    /// ffmpeg is missing or too old.
    #[error(transparent)]
    Pipeline(#[from] PipelineError),
    /// The sandbox for ffmpeg does not work.
    #[error("--sandbox (TRITON_SANDBOX): {0}")]
    Sandbox(#[from] SandboxError),
    /// The connection to etcd failed.
    #[error("--metadata (TRITON_METADATA): {}. {}", error_chain(.0), etcd_advice(.0))]
    Etcd(#[from] EtcdError),
    /// The options for etcd do not fit together.
    #[error(transparent)]
    EtcdArgs(#[from] crate::config::EtcdArgsError),
    /// A worker was started without etcd, so it has no source of jobs.
    #[error("a worker gets its jobs from etcd: set --metadata etcd://HOST:PORT,... (TRITON_METADATA)")]
    WorkerWithoutEtcd,
    /// The loopback server for ffmpeg does not start.
    #[error("cannot listen on a loopback port for ffmpeg: {0}")]
    Sources(#[source] std::io::Error),
}

fn etcd_advice(error: &EtcdError) -> &'static str {
    match error {
        EtcdError::File { .. } | EtcdError::Prepare { .. } => "Check the options that begin with --etcd.",
        _ => error.advice().unwrap_or("Is etcd running there? Set --etcd-ca-file if it uses TLS, and only then."),
    }
}
