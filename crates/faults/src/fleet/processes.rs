//! A fleet of processes on this machine, connected through proxies that can be cut.

use std::{fs, path::Path};

use anyhow::{Context as _, bail};
use tempfile::TempDir;
use triton_http::{MigrationStep, migration_step::FAIL_FILE};
use triton_testkit::{Etcd, EtcdOptions, Process, Program, Proxy, StorageNode, WebService};

use super::{
    Fault, HealthClient, Part,
    armed_step::fail_file,
    fleet_fault::NODES_PER_MACHINE,
    node_disk::{Disk, Tracer},
    wall_clock::Clock,
};

/// The reserve of a small disk. It is so small that some writes fill the disk halfway through.
const RESERVE_BYTES: &str = "65536";

/// The processes to start.
#[derive(Debug, Clone)]
pub struct ProcessesOptions {
    /// Storage nodes in the first layout.
    pub storage: usize,
    /// Storage nodes that the admin may add.
    pub spares: usize,
    /// Web services. Using more than one requires etcd.
    pub webs: usize,
    /// Processes that only transcode. They require etcd.
    pub workers: usize,
    /// Members of etcd. With 0, the only web service keeps its metadata in SQLite.
    pub etcd: usize,
    /// The configured number of replicas.
    pub replicas: u8,
    /// Additional arguments of the web services and workers.
    pub web_args: &'static [&'static str],
    /// Gives the storage nodes and the web services wall clocks that can jump.
    pub clocks: bool,
    /// Gives each storage node a small disk. It can only be filled if this process may mount file systems.
    pub small_disks: bool,
    /// Puts the storage nodes on several machines, without zones.
    pub machines: bool,
}

impl ProcessesOptions {
    /// One web service with SQLite, and several storage nodes.
    pub fn sqlite() -> Self {
        Self {
            storage: 4,
            spares: 1,
            webs: 1,
            workers: 0,
            etcd: 0,
            replicas: 3,
            web_args: &["--x264-preset", "ultrafast", "--transcode-slots", "1"],
            clocks: false,
            small_disks: false,
            machines: false,
        }
    }

    /// Four machines with several storage nodes each, and a spare machine.
    pub fn machines() -> Self {
        Self { storage: 4 * NODES_PER_MACHINE, spares: NODES_PER_MACHINE, machines: true, ..Self::sqlite() }
    }

    /// At least two instances of most services, with etcd.
    pub fn etcd() -> Self {
        Self { webs: 2, workers: 1, etcd: 3, clocks: Processes::can_change_clocks(), ..Self::sqlite() }
    }
}

/// The processes of a fleet. They end when this is dropped.
#[derive(Debug)]
pub struct Processes {
    // Fields are dropped in this order, so that dependent services end first.
    pub(super) webs: Vec<WebService>,
    pub(super) workers: Vec<WebService>,
    pub(super) nodes: Vec<Node>,
    pub(super) etcd: Option<Etcd>,
    pub(super) etcd_proxies: Vec<Proxy>,
    pub(super) has_clocks: bool,
    /// The wall clock of all web services.
    pub(super) web_clock: Clock,
    /// The current faults that cut connections.
    pub(super) cuts: Vec<Fault>,
    /// The armed step of a migration, and the directory with the file that arms it.
    pub(super) armed: Option<MigrationStep>,
    pub(super) step_dir: TempDir,
    pub(super) replicas: u8,
    pub(super) has_machines: bool,
    pub(super) health: HealthClient,
}

/// A storage node with its own disk and wall clock.
#[derive(Debug)]
pub(super) struct Node {
    pub(super) tracer: Option<Tracer>,
    pub(super) service: StorageNode,
    /// The address that all other services use.
    pub(super) proxy: Proxy,
    pub(super) clock: Clock,
    pub(super) disk: Disk,
    pub(super) isolated: bool,
}

impl Node {
    async fn start(mounts: bool, adapt: impl Fn(Program, &Clock) -> Program) -> anyhow::Result<Self> {
        let (disk, clock) = (Disk::new(mounts)?, Clock::new()?);
        let service = StorageNode::start_with(Some(&disk.data()), |program| adapt(program, &clock)).await;
        let proxy = Proxy::start(service.url.as_str().trim_start_matches("http://").parse()?).await;
        Ok(Self { tracer: None, service, proxy, clock, disk, isolated: false })
    }

    pub(super) fn cluster_url(&self) -> String {
        format!("http://{}", self.proxy.addr)
    }
}

/// Starts etcd, and a proxy for the clients of each member.
async fn start_etcd(members: usize) -> anyhow::Result<(Option<Etcd>, Vec<Proxy>)> {
    if members == 0 {
        return Ok((None, Vec::new()));
    }
    let etcd = Etcd::start_with(EtcdOptions { members, proxied: true, ..EtcdOptions::default() }).await;
    let mut proxies = Vec::new();
    for endpoint in etcd.endpoints() {
        proxies.push(Proxy::start(endpoint.parse()?).await);
    }
    Ok((Some(etcd), proxies))
}

impl Processes {
    /// Starts everything and waits until it is ready. The programs must have been built before.
    pub async fn start(options: &ProcessesOptions) -> anyhow::Result<Self> {
        // Without the hook, no step would fail, and the run would prove less than its report says.
        for name in ["web-svc", "storage-svc"] {
            let has_hook = Program::ours(name, "/dev/null").contains(FAIL_FILE);
            anyhow::ensure!(has_hook, "{name} lacks the feature system-tests: run `scripts/test.sh build-system`");
        }
        let step_dir = tempfile::tempdir().context("no directory for migration steps")?;
        let fail_file = fail_file(&step_dir);
        let adapt = |program: Program, clock: &Clock| {
            let program = program.env(FAIL_FILE, &fail_file);
            if options.clocks { clock.under(program) } else { program }
        };
        let adapt_node = |program: Program, clock: &Clock| {
            let program = adapt(program, clock);
            if options.small_disks { program.args(["--reserve-bytes", RESERVE_BYTES]) } else { program }
        };
        // On tmpfs if possible, because each run of the ring creates and deletes thousands of directories. Power
        // failures are tested elsewhere.
        let mounts = options.small_disks && Disk::can_be_mounted();
        let mut nodes = Vec::new();
        for number in 0..options.storage + options.spares {
            let machine = format!("{:?}", Part::machine_of(if options.machines { number } else { 0 }));
            nodes.push(
                Node::start(mounts, |program, clock| adapt_node(program, clock).args(["--machine", &machine])).await?,
            );
        }
        let (etcd, etcd_proxies) = start_etcd(options.etcd).await?;
        let endpoints: Vec<_> = etcd_proxies.iter().map(|proxy| proxy.addr.to_string()).collect();
        let metadata = format!("etcd://{}", endpoints.join(","));
        let first_nodes: Vec<_> = nodes.iter().take(options.storage).map(Node::cluster_url).collect();
        let (storage, replicas) = (first_nodes.join(","), options.replicas.to_string());
        let mut args = vec!["--storage", storage.as_str(), "--replicas", replicas.as_str()];
        args.extend(options.web_args);
        if etcd.is_some() {
            args.extend(["--metadata", metadata.as_str()]);
        }
        let (mut webs, mut workers, web_clock) = (Vec::new(), Vec::new(), Clock::new()?);
        for _ in 0..options.webs {
            webs.push(WebService::start_with(&args, |program| adapt(program, &web_clock)).await);
        }
        for _ in 0..options.workers {
            // A worker gets the addresses of the nodes from the metadata.
            workers.push(WebService::worker(&metadata, options.web_args).await);
        }
        let (replicas, health) = (options.replicas, HealthClient::new()?);
        let (cuts, armed) = (Vec::new(), None);
        let has_machines = options.machines;
        Ok(Self {
            webs,
            workers,
            nodes,
            etcd,
            etcd_proxies,
            has_clocks: options.clocks,
            web_clock,
            cuts,
            armed,
            step_dir,
            replicas,
            has_machines,
            health,
        })
    }

    /// Returns true if this machine can make wall clocks jump.
    pub fn can_change_clocks() -> bool {
        Clock::library().is_some()
    }

    /// Returns true if this machine can fill disks and make them fail.
    pub fn can_break_disks() -> bool {
        Disk::can_be_mounted() && Tracer::works()
    }

    pub(super) fn process(&mut self, part: Part) -> anyhow::Result<&mut Process> {
        let process = match part {
            Part::Storage(number) => self.nodes.get_mut(number).map(|node| &mut node.service.process),
            Part::Web(number) => self.webs.get_mut(number).map(|web| &mut web.process),
            Part::Worker(number) => self.workers.get_mut(number).map(|worker| &mut worker.process),
            Part::Etcd(number) | Part::EtcdLeader(number) => self.etcd.as_mut().map(|etcd| etcd.member(number)),
            Part::Machine(_) | Part::AnyStorage | Part::AllEtcd | Part::Clients => None,
        };
        process.with_context(|| format!("{part:?} is not a process of this fleet"))
    }

    pub(super) fn node(&mut self, part: Part) -> anyhow::Result<&mut Node> {
        let Part::Storage(number) = part else { bail!("{part:?} is not a storage node") };
        self.nodes.get_mut(number).with_context(|| format!("there is no {part:?}"))
    }

    /// Saves the logs of the web services and the storage nodes.
    pub fn keep_logs(&self, dir: &Path) -> anyhow::Result<()> {
        fs::create_dir_all(dir).with_context(|| format!("cannot create {}", dir.display()))?;
        for (number, web) in self.webs.iter().enumerate() {
            fs::write(dir.join(format!("{:?}.log", Part::Web(number))), web.process.log())?;
        }
        for (number, node) in self.nodes.iter().enumerate() {
            let name = format!("{:?}-{}.log", Part::Storage(number), node.service.id);
            fs::write(dir.join(name), node.service.process.log())?;
        }
        Ok(())
    }
}
