//! An installation for fault injection: its parts, the faults that they can have, and how to cause and end them.

mod armed_step;
mod compose;
mod docker;
mod fleet_fault;
mod node_disk;
mod process_faults;
mod processes;
mod wall_clock;

use std::time::Duration;

use triton_api::{NodeUrl, secret::ClusterSecret};

pub use compose::Compose;
pub use fleet_fault::{Effect, Fault, Part, Parts};
pub use processes::{Processes, ProcessesOptions};

const HEALTH_TIMEOUT: Duration = Duration::from_secs(2);

/// The addresses and settings of a fleet, as its clients need them.
#[derive(Debug, Clone)]
pub struct FleetInfo {
    /// The origins of the web services, `http://host:port`. They do not change after a restart.
    pub webs: Vec<String>,
    /// The storage nodes, including spare ones.
    pub storage: Vec<StorageAddress>,
    /// The configured number of replicas.
    pub replicas: u8,
    /// Signs the requests to nodes and admin routes.
    pub secret: Option<ClusterSecret>,
}

/// The addresses of a storage node.
#[derive(Debug, Clone)]
pub struct StorageAddress {
    /// The address that the cluster uses.
    pub cluster_url: NodeUrl,
    /// An address for the test itself, which is never cut.
    pub direct_url: NodeUrl,
    /// Its failure zone.
    pub zone: String,
}

/// An installation for fault injection: processes on this machine, or containers.
pub trait Fleet: Send {
    /// The parts that faults can affect.
    fn parts(&self) -> Parts;

    /// The addresses and settings of the fleet.
    fn info(&self) -> FleetInfo;

    /// Starts a fault.
    fn inject(&mut self, fault: Fault) -> impl Future<Output = anyhow::Result<()>> + Send;

    /// Ends a fault. Killed processes are restarted with their old data, and may need a moment until they answer.
    fn heal(&mut self, fault: Fault) -> impl Future<Output = anyhow::Result<()>> + Send;

    /// Returns true if a part runs and answers.
    fn is_healthy(&mut self, part: Part) -> impl Future<Output = bool> + Send;

    /// The current leader of etcd.
    fn etcd_leader(&mut self) -> impl Future<Output = Option<usize>> + Send;

    /// Saves a snapshot of etcd. Returns false if the fleet cannot restore one.
    fn save_etcd(&mut self) -> bool {
        false
    }

    /// Stops the services, restores the snapshot, and starts the services again.
    fn restore_etcd(&mut self) -> impl Future<Output = anyhow::Result<()>> + Send {
        async { anyhow::bail!("the fleet has no snapshot of etcd") }
    }
}

/// Asks services if they are healthy.
#[derive(Debug)]
struct HealthClient(reqwest::Client);

impl HealthClient {
    fn new() -> reqwest::Result<Self> {
        reqwest::Client::builder().no_proxy().timeout(HEALTH_TIMEOUT).build().map(Self)
    }

    async fn answers(&self, url: &str) -> bool {
        self.0.get(url).send().await.is_ok_and(|response| response.status().is_success())
    }
}
