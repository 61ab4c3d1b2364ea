//! Starts and stops the service: the order in which its parts open, and the owner of each task.

pub(crate) mod dirs;
mod error;
mod leader_tasks;
mod listeners;
pub mod move_storage;
pub(crate) mod open_metadata;
pub(crate) mod open_storage;
pub mod recover;
pub mod router;
pub mod send_queues;
mod state;
mod work_dir;

use std::{
    fs::File,
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use futures_util::{
    FutureExt as _,
    future::{LocalBoxFuture, OptionFuture},
};
use tokio_util::{
    sync::CancellationToken,
    task::{AbortOnDropHandle, TaskTracker},
};
use triton_accounts::{Accounts, AccountsConfig};
use triton_api::{
    rest::{cluster, feature::Feature},
    secret::ClusterSecret,
};
use triton_cluster::Cluster;
use triton_http::{
    SiteGuard, background,
    monitoring::metrics_guard::MetricsGuard,
    server::{health_routes::Readiness, listener::Drained, shutdown::StopState},
};
use triton_metadata::{
    journal::Journal,
    store::{Store, caption_index::CaptionIndex, eraser::Eraser},
};
use triton_ring::Ring;
use uuid::Uuid;

use self::{
    listeners::{Listeners, RtmpListeners},
    open_metadata::Metadata,
    open_storage::Node,
    work_dir::WorkDir,
};
use crate::{
    base::{
        Base,
        http::admission::Admission,
        watermark::{self, Gate},
    },
    config::{Config, Role, RtmpAddresses},
    ingest::{
        Ingest,
        jobs::Worker,
        live,
        speech::{ModelChoice, Preparer},
        uploads::UploadCleaner,
    },
    library::{Library, playback::original_server::Sources, search::caption_indexer::CaptionIndexer},
    operation::{
        Operations,
        closing::watermark_keeper::WatermarkKeeper,
        experience,
        https::{Renewer, routes::HttpsSite},
        upkeep::file_check,
    },
    service::{move_storage::move_storage, recover::recover},
    teaching::{Teaching, people::tasks::InterruptedTasks, statistics},
};

pub use self::error::StartError;

/// The time that background tasks have to end, after the last request.
const WORK_TIMEOUT: Duration = Duration::from_secs(10);

/// A service running in this process.
pub struct Running {
    address: SocketAddr,
    tls_address: Option<SocketAddr>,
    rtmp_addresses: RtmpAddresses,
    stop: CancellationToken,
    requests_ended: CancellationToken,
    stop_state: StopState,
    serving: AbortOnDropHandle<Drained>,
    tasks: TaskTracker,
    node: Option<Node>,
    cluster: Cluster,
    has_failed_recovery: bool,
    admission: Admission,
    captions: CaptionIndex,
    metadata: Metadata,
    _work_dir: WorkDir,
    _lock: File,
}

/// Starts the service. It accepts requests when this function returns.
pub fn start(config: &Config) -> LocalBoxFuture<'_, Result<Running, StartError>> {
    // The caller of an `async fn` would compile it again, with everything that it awaits.
    Box::pin(start_parts(config))
}

/// Runs the role if it is a command that ends by itself, and returns its text for the operator.
pub fn run_command(config: &Config) -> LocalBoxFuture<'_, anyhow::Result<Option<String>>> {
    Box::pin(async move {
        Ok(match &config.role {
            Some(Role::Recover) => Some(recover(config).await?),
            Some(Role::MoveStorage(args)) => Some(Box::pin(move_storage(config, args)).await?),
            Some(Role::TakeOver { empty_metadata }) => Some(open_storage::take_over(config, *empty_metadata).await?),
            Some(Role::Worker) | None => None,
        })
    })
}

async fn start_parts(config: &Config) -> Result<Running, StartError> {
    let (secret, tls, smtp) = (config.secret.load()?, config.tls()?, config.smtp()?.map(Arc::new));
    let stop = CancellationToken::new();
    let requests_ended = CancellationToken::new();
    let listeners = Listeners::start(config, tls.as_ref(), secret.as_ref(), &stop).await?;
    let rtmp = RtmpListeners::bind(config.rtmp()?).await?;
    let (address, tls_address, rtmp_addresses) = (listeners.address, listeners.tls_address, rtmp.addresses);
    dirs::make_dir(&config.data_dir)?;
    let lock = dirs::lock(&config.data_dir)?;
    dirs::keep_private(&config.data_dir);
    let work_dir = WorkDir::open(&config.data_dir)?;
    let process = Uuid::now_v7();
    let metadata = Metadata::open(config, process, description(config, process)).await?;

    let tasks = TaskTracker::new();
    let gate = Gate::default();
    let opened = Box::pin(async {
        let start_renewer =
            |(settings, tls)| Renewer::start(settings, tls, metadata.store.clone(), Arc::clone(&metadata.journal));
        let renewer =
            OptionFuture::from(tls.zip(listeners.certificate.clone()).map(start_renewer)).await.transpose()?;
        Ok((renewer, open_storage::open(config, &metadata, secret.clone(), &gate, &tasks, &requests_ended).await?))
    });
    let (renewer, (ring, cluster, node)) = match opened.await {
        Ok(opened) => opened,
        Err(error) => {
            // Otherwise the cluster would count this process as running until its lease ends.
            metadata.close().await;
            return Err(error);
        }
    };
    let has_failed_recovery = watermark::needs_recovery(&metadata.store).await?;
    let (sources, source_listener) = Sources::bind(ring.clone()).await.map_err(StartError::Sources)?;
    let accounts = accounts(config, address, &metadata, secret.clone(), smtp.is_some())?;
    let opened = state::Opened {
        metadata: &metadata,
        accounts,
        ring,
        gate,
        sources: sources.clone(),
        rtmp_addresses,
        smtp,
        https: renewer.as_ref().map(|renewer| renewer.https.clone()),
        work_dir: &work_dir,
        tasks: &tasks,
        shutdown: stop.clone(),
        requests_ended: requests_ended.clone(),
    };
    let app = state::build(config, opened).await?;
    if let Some(renewer) = renewer {
        tasks.spawn(background::run(renewer, stop.clone()));
    }
    // Uploads that arrive during shutdown are still probed, so originals must stay readable until serving has ended.
    tasks.spawn(sources.serve(source_listener, requests_ended.clone()).boxed());
    if config.role.is_none() {
        // The last requests bring reports, too.
        tasks.spawn(WatermarkKeeper::new(Base::clone(&app), cluster.clone()).run().boxed());
        tasks.spawn(experience::record_until(app.clone(), requests_ended.clone()).boxed());
        tasks.spawn(statistics::commit_until(Teaching::clone(&app), requests_ended.clone()).boxed());
    }
    let readiness = readiness(&metadata, &app.ring, &cluster);
    let service = choose_service(config, &listeners, secret, readiness, &app, &cluster).await;
    let admission = app.admission.clone();
    let captions = app.captions.clone();
    rtmp.spawn(&tasks, &app, &config.proxies.trusted());
    spawn_tasks(&tasks, config, &app, cluster.clone(), metadata.resignation());
    tasks.spawn(background::run(Eraser::new(metadata.store.clone(), captions.clone()), stop.clone()));
    if let Some(copies) = metadata.copies.clone() {
        tasks.spawn(background::run(copies, stop.clone()));
    }
    Ok(Running {
        address,
        tls_address,
        rtmp_addresses,
        stop,
        requests_ended,
        stop_state: listeners.starting.finish_start(service),
        serving: listeners.serving,
        tasks,
        node,
        cluster,
        has_failed_recovery,
        admission,
        captions,
        metadata,
        _work_dir: work_dir,
        _lock: lock,
    })
}

fn accounts(
    config: &Config,
    address: SocketAddr,
    metadata: &Metadata,
    secret: Option<ClusterSecret>,
    has_smtp: bool,
) -> Result<Accounts, StartError> {
    let is_local = address.ip().is_loopback() && config.public_url.is_none() && config.proxies.trusted().is_empty();
    let sends_mail = has_smtp && config.public_url.is_some();
    let accounts_config = AccountsConfig {
        secret,
        public_url: config.public_url.clone(),
        provider: config.provider.load()?,
        local_address: is_local.then_some(address),
        sends_mail,
    };
    let (store, journal) = (metadata.store.clone(), Arc::clone(&metadata.journal));
    Ok(Accounts::new(store, journal, metadata.membership.clone(), accounts_config))
}

/// A worker only reports its health. Other processes serve the whole API and the page.
async fn choose_service(
    config: &Config,
    &Listeners { address, plain_port, ref connections, .. }: &Listeners,
    secret: Option<ClusterSecret>,
    readiness: Readiness,
    app: &Operations,
    cluster: &Cluster,
) -> triton_http::Service {
    let metrics = MetricsGuard::new(&config.metrics, address);
    if config.role == Some(Role::Worker) {
        return router::worker_service(readiness, metrics);
    }
    let guard = SiteGuard::of_website(address, config.public_url.clone(), config.audience.media_url.clone(), secret);
    let own = if address.ip().is_unspecified() { (Ipv4Addr::LOCALHOST, address.port()).into() } else { address };
    let origin = config.public_url.as_ref().map_or_else(|| format!("http://{own}"), ToString::to_string);
    let has_others = config.public_url.is_none() && address.ip().is_unspecified();
    if let Err(error) = app.accounts.announce_setup(&origin, has_others).await {
        tracing::warn!(?error, "cannot create the address for the first administrator");
    }
    let proxies = config.proxies.trusted();
    let https = app.https.clone().map(|https| HttpsSite { https, listen: address, plain_port, proxies });
    let watch_load = app.admission.clone().watch(connections.clone(), app.membership.clone(), app.clock().clone());
    app.tasks.spawn(app.shutdown.clone().run_until_cancelled_owned(watch_load));
    router::service(app.clone(), cluster, readiness, guard, metrics, https)
}

/// Starts the background tasks, which run until `app.shutdown`.
fn spawn_tasks(
    tasks: &TaskTracker,
    config: &Config,
    app: &Operations,
    cluster: Cluster,
    resignation: CancellationToken,
) {
    // A long upload outlasts the shutdown, and nodes refuse writes with an outdated layout.
    let (follower, ring, stop) = (cluster.clone(), app.ring.clone(), app.requests_ended.clone());
    tasks.spawn(async move { follower.follow(ring, stop).await }.boxed());
    if config.role.is_none() {
        let (accounts, stop) = (app.accounts.clone(), app.shutdown.clone());
        tasks.spawn(stop.run_until_cancelled_owned(async move { accounts.check_provider().await }).boxed());
        // Another process has to lead while this one finishes its requests.
        tasks.spawn(leader_tasks::run(app.clone(), cluster).map(move |()| resignation.cancel()).boxed());
        let wake_streams = app.followers.clone().dispatch(app.store.subscribe());
        tasks.spawn(app.shutdown.clone().run_until_cancelled_owned(wake_streams));
        tasks.spawn(live::report(Ingest::clone(app)).boxed());
        tasks.spawn(background::run(CaptionIndexer::new(Library::clone(app)), app.shutdown.clone()));
        tasks.spawn(background::run(InterruptedTasks::new(Teaching::clone(app)), app.shutdown.clone()));
        let (detached, cleaner) = (app.tasks.clone(), UploadCleaner(Ingest::clone(app)));
        let stop = app.shutdown.clone();
        let requests_ended = app.requests_ended.clone();
        tasks.spawn(
            async move {
                background::run(cleaner, stop).await;
                requests_ended.cancelled().await;
                detached.close();
                detached.wait().await;
            }
            .boxed(),
        );
    }
    tasks.spawn(file_check::follow_failed_reads(Library::clone(app)).boxed());
    if let Some(preparer) = Preparer::new(app, config.speech_model(), &config.live_speech_model, &config.data_dir) {
        tasks.spawn(background::run(preparer, app.shutdown.clone()));
    }
    let (slots, _) = config.slots_and_threads();
    tasks.spawn(Worker::new(Ingest::clone(app), slots).run().boxed());
}

/// The description of this process for the other members of the cluster.
pub(crate) fn description(config: &Config, process: Uuid) -> cluster::Worker {
    let (slots, _) = config.slots_and_threads();
    let slots = u32::try_from(slots).unwrap_or(u32::MAX);
    cluster::Worker {
        id: process.to_string(),
        machine: Some(storage_svc::shown_machine(config.machine.as_deref())),
        slots,
        running: 0,
        started_at: config.clock.now(),
        knows_accounts: true,
        features: Feature::ALL.map(|feature| feature.name().to_owned()).into(),
        version: Some(env!("CARGO_PKG_VERSION").to_owned()),
        commit: config.commit.map(str::to_owned),
        speech: config.speech_model().and_then(ModelChoice::first_status),
        reads_slides: None,
        overloaded_at: None,
    }
}

/// The service is ready if the database answers, changes can be committed, and the storage can be reached. Load
/// balancers should use `/trafficz` instead, because media can be served without the journal.
fn readiness(metadata: &Metadata, ring: &Ring, cluster: &Cluster) -> Readiness {
    let cluster = cluster.clone();
    let (store, journal, ring) = (metadata.store.clone(), Arc::clone(&metadata.journal), ring.clone());
    Readiness::new(move || ready(store.clone(), Arc::clone(&journal), ring.clone(), cluster.clone()))
}

async fn ready(store: Store, journal: Arc<dyn Journal>, ring: Ring, cluster: Cluster) -> Result<(), String> {
    store.revision().await.map_err(|error| error.to_string())?;
    if let Some(obstacle) = journal.obstacle() {
        return Err(obstacle);
    }
    if let Some(fault) = store.try_write().await.err().and_then(|error| error.disk_fault()) {
        return Err(fault.to_owned());
    }
    if let Some(readiness) = cluster.bucket_readiness() {
        return readiness;
    }
    let health = ring.health();
    if health.iter().any(|peer| peer.circuit != triton_ring::Circuit::Open) {
        return Ok(());
    }
    Err(format!("none of the {} storage nodes answers", health.len()))
}

impl Running {
    /// Returns if this process has to end without draining.
    pub fn failure(&self) -> LocalBoxFuture<'static, StartError> {
        if self.cluster.bucket_readiness().is_some() {
            return Box::pin(std::future::pending());
        }
        let store = self.metadata.store.clone();
        Box::pin(async move { open_storage::moved_to_bucket(&store).await })
    }

    /// Returns if the metadata has gone back in time. Stop the service then, and start it again.
    pub fn restart_needed(&self) -> LocalBoxFuture<'static, ()> {
        Box::pin(recover::at_start::recovery_needed(
            self.metadata.store.clone(),
            self.cluster.clone(),
            self.has_failed_recovery,
        ))
    }

    /// The state through which a signal fails the service's health checks.
    pub fn stop_state(&self) -> StopState {
        self.stop_state.clone()
    }

    /// The address on which the service listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// The address on which the service offers HTTPS.
    pub fn tls_address(&self) -> Option<SocketAddr> {
        self.tls_address
    }

    /// The address on which the service receives RTMP.
    pub fn rtmp_address(&self) -> Option<SocketAddr> {
        self.rtmp_addresses.plain
    }

    /// The address on which the service receives RTMPS.
    pub fn rtmps_address(&self) -> Option<SocketAddr> {
        self.rtmp_addresses.encrypted
    }

    /// The service's view of its load.
    pub fn admission(&self) -> &Admission {
        &self.admission
    }

    /// The records of the service.
    pub fn store(&self) -> &Store {
        &self.metadata.store
    }

    /// The journal that changes its records.
    pub fn journal(&self) -> &dyn Journal {
        &*self.metadata.journal
    }

    /// Stops the service: finishes requests, returns jobs to the queue, then stops the embedded storage node.
    pub async fn stop(self) -> Drained {
        self.stop.cancel();
        let drained = match self.serving.await {
            Ok(drained) => drained,
            Err(error) => {
                tracing::error!(%error, "serving panicked");
                Drained { finished: 0, cut: 0 }
            }
        };
        self.requests_ended.cancel();
        self.tasks.close();
        if tokio::time::timeout(WORK_TIMEOUT, self.tasks.wait()).await.is_err() {
            tracing::warn!(tasks = self.tasks.len(), "some background work did not end in time");
        }
        if let Some(node) = self.node {
            node.stop().await;
        }
        self.captions.close().await;
        self.metadata.close().await;
        drained
    }
}
