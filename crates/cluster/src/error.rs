//! The errors of the cluster control.

use thiserror::Error;
use triton_api::{Epoch, NodeId, NodeUrl, ProblemType};
use triton_http::ApiError;
use triton_placement::PlacementError;

use triton_client::ClientError;
use triton_metadata::{journal::JournalError, membership::OlderServiceError, store::StoreError};

/// The reasons why the cluster cannot start.
#[derive(Debug, Error)]
pub enum StartError {
    /// There is no layout yet, and no node to create one.
    #[error("no storage node is configured: name at least one with --storage")]
    NoNodes,
    /// A node of the first layout does not answer.
    #[error("the storage node {url} does not answer")]
    NoAnswer {
        /// The configured address.
        url: NodeUrl,
        #[source]
        source: Box<ClientError>,
    },
    /// A node of the first layout belongs to another installation.
    #[error(
        "the storage node {url} already belongs to a cluster (layout epoch {epoch}), but the metadata here is new: \
         if it was lost, run `web-svc recover` with the same data directory and storage, or restore it. Do \
         not delete the files of this node, because they contain your videos"
    )]
    NodeInUse {
        /// The address of the node.
        url: NodeUrl,
        /// The layout epoch that the node knows.
        epoch: Epoch,
    },
    /// The layout has nodes that this process cannot reach.
    #[error("the storage nodes use TLS, which needs the cluster secret: set TRITON_CLUSTER_SECRET_FILE")]
    TlsWithoutSecret,
    /// The configured nodes could not copy content from each other.
    #[error(transparent)]
    Unreachable(#[from] UnreachableNode),
    /// No layout can be created from the nodes.
    #[error("no layout can be created from these storage nodes")]
    Placement(#[from] PlacementError),
    /// The metadata cannot be written.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// The metadata cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// A node whose address works only on its own machine, although the cluster has nodes on other machines.
#[derive(Debug, Error)]
#[error(
    "{local} works only on its own machine, so {remote} cannot copy content from there: start each node with its own \
     address in the network, not with 0.0.0.0. For the embedded node of web-svc, this is `--node-listen IP:PORT`"
)]
pub struct UnreachableNode {
    pub(crate) local: NodeUrl,
    pub(crate) remote: NodeUrl,
}

/// The reasons why a change of the cluster is refused or failed.
#[derive(Debug, Error)]
pub enum ClusterError {
    /// The node is neither part of the cluster nor staged.
    #[error("There is no node {0} in the cluster.")]
    UnknownNode(NodeId),
    /// A parameter is out of range; the text is a full sentence.
    #[error("{0}")]
    Invalid(String),
    /// The current state does not allow it; the text is a sentence that says what to do.
    #[error("{0}")]
    Refused(String),
    /// A process is too old for the change.
    #[error(transparent)]
    OlderService(#[from] OlderServiceError),
    /// Only the cluster secret lets services trust a node's certificate.
    #[error("TLS needs a cluster secret: restart every service with the same TRITON_CLUSTER_SECRET_FILE.")]
    TlsWithoutSecret,
    /// The nodes could not copy content from each other.
    #[error("{0}.")]
    Unreachable(#[from] UnreachableNode),
    /// The changes do not give a valid layout.
    #[error("The cluster cannot be changed like this: {0}.")]
    Infeasible(#[from] PlacementError),
    /// The caller's decision was based on another epoch.
    #[error("The cluster is at epoch {found}, not {expected}: look at the plan again before you apply it.")]
    EpochMoved {
        /// The epoch that the caller expects.
        expected: Epoch,
        /// The newest epoch.
        found: Epoch,
    },
    /// The change would mark down nodes that have the only copies of some content.
    #[error(
        "{partitions} of 1024 partitions have content that exists only on {}, and would be lost. Start them again if \
         you can, and remove them without force. Otherwise see what is lost (`tritonctl rebalance losses`), then apply \
         with `accept_loss` (`--accept-loss`).",
        names(nodes)
    )]
    Loss {
        /// The number of partitions.
        partitions: usize,
        /// The only replicas of them, and other nodes that are marked down.
        nodes: Vec<NodeId>,
    },
    /// A node that is to be added, or that must be asked, does not answer.
    #[error("{url} does not answer as a storage node: {}.", source.to_string().trim_end_matches('.'))]
    NoAnswer {
        /// The address of the node.
        url: NodeUrl,
        source: Box<ClientError>,
    },
    /// The layout record has disappeared.
    #[error("the layout record is missing")]
    NoLayout,
    /// The metadata cannot be written.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// The metadata cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A computation on another thread panicked.
    #[error("a background computation panicked")]
    Panicked(#[from] tokio::task::JoinError),
}

fn names(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(NodeId::to_string).collect();
    format!("node{} {}", if names.len() == 1 { "" } else { "s" }, names.join(", "))
}

impl ClusterError {
    /// Returns true if another process changed the records meanwhile, so a new decision may succeed.
    pub(super) fn is_conflict(&self) -> bool {
        matches!(self, Self::Journal(JournalError::Conflict { .. }))
    }
}

impl From<ClusterError> for ApiError {
    fn from(error: ClusterError) -> Self {
        let kind = match &error {
            ClusterError::UnknownNode(_) => ProblemType::NotFound,
            ClusterError::Invalid(_) | ClusterError::NoAnswer { .. } | ClusterError::Unreachable(_) => {
                ProblemType::Unprocessable
            }
            ClusterError::Refused(_) | ClusterError::TlsWithoutSecret | ClusterError::Loss { .. } => {
                ProblemType::Conflict
            }
            ClusterError::OlderService(cause) => return (*cause).into(),
            ClusterError::Infeasible(_) => ProblemType::Infeasible,
            ClusterError::EpochMoved { .. } => ProblemType::PreconditionFailed,
            ClusterError::Journal(JournalError::Conflict { .. }) => {
                return Self::new(
                    ProblemType::Conflict,
                    "Somebody else changed the cluster at the same time: try again.",
                );
            }
            ClusterError::Journal(cause) if cause.is_outage() => {
                return Self::new(
                    ProblemType::Unavailable,
                    "The metadata cannot be changed right now. Try again in a moment.",
                )
                .with_cause(error);
            }
            ClusterError::NoLayout | ClusterError::Journal(_) | ClusterError::Store(_) | ClusterError::Panicked(_) => {
                return Self::internal(error);
            }
        };
        Self::new(kind, error.to_string())
    }
}
