//! Starts and stops a node.

use std::{io, net::SocketAddr, path::Path, sync::Arc, time::Duration};

use thiserror::Error;
use tokio_util::{sync::CancellationToken, task::AbortOnDropHandle};
use triton_api::NodeId;
use triton_client::{Caller, ClientError};
use triton_http::{
    Service,
    monitoring::trace,
    private,
    rate_limit::RateLimit,
    server::{
        listener::{BindError, Drained, bind},
        shutdown::StopState,
        tls::CertificateError,
    },
    signature::{SecretError, check_listen},
};

use crate::{
    blocking,
    http::{self, signature_guard::Guard},
    maintenance::{background_tasks, low_priority::BackgroundRuntime},
    memory_cache::{Cache, cache_size},
    node::Node,
    node_config::Config,
    store::{OpenError, Store},
};

/// How long the start waits for counting the blobs. The rest is counted afterwards.
const COUNT_BUDGET: Duration = Duration::from_millis(500);

/// Reasons for a node not to start. Each message is a sentence for the operator.
#[derive(Debug, Error)]
pub enum StartError {
    /// There is no secret, although other machines could reach the node.
    #[error(transparent)]
    Secret(#[from] SecretError),
    /// The node would refuse every request.
    #[error("the node cannot require TLS without a cluster secret: set TRITON_CLUSTER_SECRET_FILE")]
    TlsWithoutSecret,
    /// The node's certificate cannot be created.
    #[error("cannot set up TLS: {0}")]
    Tls(#[from] CertificateError),
    /// The node cannot listen on the address.
    #[error(transparent)]
    Bind(#[from] BindError),
    /// The address of the listener is unknown.
    #[error("cannot tell the address that was bound: {0}")]
    Address(#[source] io::Error),
    /// The threads for background work cannot be started.
    #[error("cannot start threads: {0}")]
    Threads(#[source] io::Error),
    /// The data directory cannot be opened.
    #[error("cannot open the data directory: {0}")]
    Open(#[from] OpenError),
    /// The HTTP client for other nodes cannot be created.
    #[error("cannot make an HTTP client: {0}")]
    Client(#[from] ClientError),
}

/// A node running in this process. Dropping it interrupts its requests. To stop it cleanly, cancel its token and wait.
#[derive(Debug)]
pub struct Running {
    address: SocketAddr,
    id: NodeId,
    stop_state: StopState,
    task: AbortOnDropHandle<Drained>,
}

impl Running {
    /// The address on which the node listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// The node's id, which is kept in its data directory.
    pub fn id(&self) -> NodeId {
        self.id
    }

    /// The state through which a signal fails the node's health checks.
    pub fn stop_state(&self) -> StopState {
        self.stop_state.clone()
    }

    /// Waits until the node has stopped. To stop it, cancel the token given to [`serve`].
    ///
    /// # Panics
    /// Panics if the node panicked.
    pub async fn stopped(self) -> Drained {
        blocking::finish(self.task).await
    }
}

/// Starts a node. It accepts requests when this function returns. Cancelling `stop` lets running
/// requests finish, then stops it.
pub async fn serve(config: Config, stop: CancellationToken) -> Result<Running, StartError> {
    check_listen(config.listen_flag, config.listen, config.secret.as_ref())?;
    if config.requires_tls && config.secret.is_none() {
        return Err(StartError::TlsWithoutSecret);
    }
    let guard = Guard::new(config.secret.as_ref(), config.own_secret_file.as_deref())?;
    let listener = bind(config.listen_flag, config.listen).await?;
    let address = listener.local_addr().map_err(StartError::Address)?;
    let starting = config.secret.iter().try_fold(Service::starting(), http::encryption::with_tls)?;
    let serving = triton_http::server::listener::serve(listener, starting.clone(), stop.clone(), config.drain_timeout);
    let serving = AbortOnDropHandle::new(tokio::spawn(serving));
    let (dir, reserve_bytes) = (config.dir, config.reserve_bytes);
    let store = blocking::run(move || open(&dir, reserve_bytes)).await?;
    let caller = Caller::new(config.secret.clone(), trace::outgoing)?;
    let id = store.id();
    let cache_bytes = config.cache_bytes.unwrap_or_else(cache_size::default_cache_bytes);
    let cache = Cache::new(store.clone(), cache_bytes).map(Arc::new);
    let background = BackgroundRuntime::start().map_err(StartError::Threads)?;
    let pull_rate_limit = RateLimit::new(config.pull_bytes_per_second);
    let node = Node::new(store.clone(), cache, caller, pull_rate_limit, background, config.commit, config.machine);
    let mut service = http::service(node.clone(), guard, address, &config.metrics);
    if config.requires_tls {
        service = http::encryption::requiring_tls(service);
    }
    let stop_state = starting.finish_start(service);
    let tasks = background_tasks::BackgroundTasks { node, scrub_bytes_per_second: config.scrub_bytes_per_second };
    let task = tokio::spawn(async move {
        let (drained, ()) = tokio::join!(blocking::finish(serving), tasks.run(stop));
        background_tasks::save_uptime(store.clone()).await;
        background_tasks::save_ledger(store, None).await;
        drained
    });
    Ok(Running { address, id, stop_state, task: AbortOnDropHandle::new(task) })
}

/// Opens the store. Counts its blobs right away if there are few.
fn open(dir: &Path, reserve_bytes: Option<u64>) -> Result<Store, OpenError> {
    let store = Store::open(dir, reserve_bytes)?;
    // Do this only now that it is known to be a node's directory. Its permissions protect everything inside.
    if let Err(error) = private::remove_others_access(dir) {
        tracing::warn!(%error, dir = %dir.display(), "other users of this machine may be able to read the data directory");
    }
    store.count_for(COUNT_BUDGET).map_err(OpenError::Count)?;
    Ok(store)
}
