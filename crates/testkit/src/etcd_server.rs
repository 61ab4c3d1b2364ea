//! A real etcd cluster. It runs Debian's `etcd` with one child process per member.

use std::{
    ffi::OsString,
    net::{Ipv4Addr, SocketAddr},
    time::{Duration, Instant},
};

use tempfile::TempDir;

use crate::{Cut, EtcdCertificates, EtcdGateway, Process, Program, Proxy, free_port};

/// Time limit for the start of a cluster on a busy machine.
const START_DEADLINE: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The options of an etcd cluster. The default is one member that does not sync its files.
#[derive(Debug, Clone)]
pub struct EtcdOptions {
    /// The number of members.
    pub members: usize,
    /// Syncs files. Without it, a killed member still loses nothing, because the kernel keeps running.
    pub fsync: bool,
    /// Connects the members through proxies in this process, which [`Etcd::isolate`] requires. The runtime must not be
    /// blocked for longer than an election takes.
    pub proxied: bool,
    /// Demands TLS and a certificate from clients.
    pub tls: bool,
    /// Additional arguments for every member.
    pub args: Vec<String>,
}

impl Default for EtcdOptions {
    fn default() -> Self {
        Self { members: 1, fsync: false, proxied: false, tls: false, args: Vec::new() }
    }
}

/// An etcd cluster. Its data is deleted when this is dropped.
#[derive(Debug)]
pub struct Etcd {
    members: Vec<Member>,
    gateway: EtcdGateway,
    certificates: Option<EtcdCertificates>,
    temporary: TempDir,
}

#[derive(Debug)]
struct Member {
    process: Process,
    name: String,
    client: SocketAddr,
    peer_url: String,
    proxy: Option<Proxy>,
}

/// A member that has not been started yet. All members must know the addresses of all others at the start.
struct PlannedMember {
    name: String,
    client: SocketAddr,
    peer: SocketAddr,
    proxy: Option<Proxy>,
}

impl PlannedMember {
    async fn new(number: usize, proxied: bool) -> Self {
        let local = || SocketAddr::from((Ipv4Addr::LOCALHOST, free_port()));
        let (client, peer) = (local(), local());
        let proxy = if proxied { Some(Proxy::start(peer).await) } else { None };
        Self { name: format!("etcd-{}", number + 1), client, peer, proxy }
    }

    /// The address for the other members.
    fn peer_url(&self) -> String {
        format!("http://{}", self.proxy.as_ref().map_or(self.peer, |proxy| proxy.addr))
    }

    fn start(self, temporary: &TempDir, cluster: &str, options: &EtcdOptions) -> Member {
        let client_url = format!("{}://{}", if options.tls { "https" } else { "http" }, self.client);
        let log = temporary.path().join(format!("{}.log", self.name));
        let mut program = Program::at("etcd", log)
            .args(["--name", &self.name, "--logger", "zap", "--log-outputs", "stderr", "--log-level", "warn"])
            .args(["--listen-client-urls", &client_url, "--advertise-client-urls", &client_url])
            .args(["--listen-peer-urls", &format!("http://{}", self.peer)])
            .args(["--initial-advertise-peer-urls", &self.peer_url(), "--initial-cluster", cluster])
            // A unique token prevents a member of another test from joining if it used these ports before.
            .args(["--initial-cluster-state", "new", "--initial-cluster-token", &temporary.path().to_string_lossy()])
            .arg("--data-dir")
            .arg(temporary.path().join(&self.name))
            .args(&options.args);
        if !options.fsync {
            program = program.arg("--unsafe-no-fsync");
        }
        let peer_url = self.peer_url();
        Member { process: program.start(), name: self.name, client: self.client, peer_url, proxy: self.proxy }
    }
}

impl Etcd {
    /// Starts a cluster with this many members, and waits until all of them accept writes.
    pub async fn start(members: usize) -> Self {
        Self::start_with(EtcdOptions { members, ..EtcdOptions::default() }).await
    }

    /// Starts a cluster with the given options.
    pub async fn start_with(mut options: EtcdOptions) -> Self {
        let certificates = options.tls.then(EtcdCertificates::create);
        let mut gateway = EtcdGateway::new();
        if let Some(files) = &certificates {
            let flags = [("trusted-ca", "ca.crt"), ("cert", "127.0.0.1.crt"), ("key", "127.0.0.1.key")];
            options.args.extend(flags.map(|(flag, name)| format!("--{flag}-file={}", files.file(name).display())));
            options.args.push("--client-cert-auth".to_owned());
            let read = |name| std::fs::read_to_string(files.file(name)).unwrap();
            gateway = EtcdGateway::with_tls(&read("ca.crt"), &read("client.crt"), &read("client.key"));
        }
        let temporary = tempfile::tempdir().unwrap();
        let mut planned = Vec::with_capacity(options.members);
        for number in 0..options.members {
            planned.push(PlannedMember::new(number, options.proxied).await);
        }
        let cluster: Vec<_> = planned.iter().map(|member| format!("{}={}", member.name, member.peer_url())).collect();
        let cluster = cluster.join(",");
        let members = planned.into_iter().map(|member| member.start(&temporary, &cluster, &options)).collect();
        let etcd = Self { members, gateway, certificates, temporary };
        etcd.wait_ready(START_DEADLINE).await;
        etcd
    }

    /// The addresses for clients, such as `127.0.0.1:2379`.
    pub fn endpoints(&self) -> Vec<String> {
        self.members.iter().map(|member| member.client.to_string()).collect()
    }

    /// The value for `web-svc --metadata`, such as `etcd://127.0.0.1:2379,127.0.0.1:2389`.
    pub fn url(&self) -> String {
        format!("etcd://{}", self.endpoints().join(","))
    }

    /// The certificates of a cluster with [`EtcdOptions::tls`].
    pub fn certificates(&self) -> &EtcdCertificates {
        self.certificates.as_ref().unwrap()
    }

    /// The environment with which `etcdctl` uses this cluster.
    pub fn etcdctl_env(&self) -> Vec<(&'static str, OsString)> {
        let mut env = vec![("ETCDCTL_ENDPOINTS", self.endpoints().join(",").into())];
        if let Some(files) = &self.certificates {
            let names = [("ETCDCTL_CACERT", "ca.crt"), ("ETCDCTL_CERT", "client.crt"), ("ETCDCTL_KEY", "client.key")];
            env.extend(names.map(|(variable, name)| (variable, files.file(name).into())));
        }
        env
    }

    /// The number of members, including dead ones.
    pub fn count(&self) -> usize {
        self.members.len()
    }

    /// The process of a member, by its number from 0.
    pub fn member(&mut self, number: usize) -> &mut Process {
        &mut self.members[number].process
    }

    /// The current leader. Waits for one if necessary.
    ///
    /// # Panics
    ///
    /// If there is no leader for a minute.
    pub async fn leader(&self) -> usize {
        let began = Instant::now();
        loop {
            if let Some(leader) = self.leader_now().await {
                return leader;
            }
            assert!(began.elapsed() < START_DEADLINE, "etcd has no leader");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// The member that considers itself the leader. If there are several because one is cut off, returns the one with
    /// the latest term.
    pub async fn leader_now(&self) -> Option<usize> {
        let alive = self.members.iter().enumerate().filter(|(_, member)| member.process.is_running());
        self.gateway.leader(alive.map(|(number, member)| (number, member.client.to_string()))).await
    }

    /// Kills the leader and returns its number. [`Process::restart`] starts it again.
    pub async fn kill_leader(&mut self) -> usize {
        let leader = self.leader().await;
        self.member(leader).kill();
        leader
    }

    /// Kills all members at once.
    pub fn stop_all(&mut self) {
        self.members.iter_mut().for_each(|member| member.process.kill());
    }

    /// Restarts all members that are not running, with their old data, and waits until each accepts writes.
    pub async fn restart_all(&mut self) {
        let processes = self.members.iter_mut().map(|member| &mut member.process);
        processes.filter(|process| !process.is_running()).for_each(Process::restart);
        self.wait_ready(START_DEADLINE).await;
    }

    /// Saves the snapshot for [`Self::restore_snapshot`].
    pub fn save_snapshot(&self) {
        let endpoint = self.members[0].client.to_string();
        self.etcdctl(&["--endpoints", &endpoint, "snapshot", "save", &self.path("snapshot")]);
    }

    /// Replaces the data of all members by the snapshot, and starts them again.
    pub async fn restore_snapshot(&mut self) {
        self.stop_all();
        let cluster: Vec<_> =
            self.members.iter().map(|member| format!("{}={}", member.name, member.peer_url)).collect();
        for Member { name, peer_url, .. } in &self.members {
            std::fs::remove_dir_all(self.path(name)).unwrap();
            self.etcdctl(&[
                "snapshot",
                "restore",
                &self.path("snapshot"),
                &format!("--name={name}"),
                &format!("--data-dir={}", self.path(name)),
                &format!("--initial-cluster={}", cluster.join(",")),
                &format!("--initial-advertise-peer-urls={peer_url}"),
            ]);
        }
        self.restart_all().await;
    }

    fn path(&self, name: &str) -> String {
        self.temporary.path().join(name).display().to_string()
    }

    fn etcdctl(&self, arguments: &[&str]) {
        let (status, output) = Program::at("etcdctl", self.path("etcdctl.log")).args(arguments).run(START_DEADLINE);
        assert!(status.success(), "{output}");
    }

    /// Waits until every member accepts writes.
    ///
    /// # Panics
    ///
    /// If a member does not within `deadline`.
    pub async fn wait_ready(&self, deadline: Duration) {
        let began = Instant::now();
        for member in &self.members {
            while !self.takes_writes(member).await {
                assert!(began.elapsed() < deadline, "etcd at {} does not accept writes", member.client);
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        }
    }

    /// Waits until any member accepts writes. Returns the waiting time.
    ///
    /// # Panics
    ///
    /// If none does within `deadline`.
    pub async fn wait_healthy(&self, deadline: Duration) -> Duration {
        let began = Instant::now();
        loop {
            for member in self.members.iter().filter(|member| member.process.is_running()) {
                if self.takes_writes(member).await {
                    return began.elapsed();
                }
            }
            assert!(began.elapsed() < deadline, "no member of etcd accepts writes");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// The latest revision.
    pub async fn revision(&self) -> u64 {
        let leader = self.leader().await;
        self.gateway.status(&self.members[leader].client.to_string()).await.unwrap().revision
    }

    /// Compacts the history before this revision.
    pub async fn compact(&self, revision: u64) {
        let leader = self.leader().await;
        self.gateway.compact(&self.members[leader].client.to_string(), revision).await;
    }

    /// Cuts the network between a member and all others. Clients can still reach it. [`Self::reconnect`] restores the
    /// connections.
    ///
    /// # Panics
    ///
    /// If the cluster was started without [`EtcdOptions::proxied`].
    pub fn isolate(&mut self, number: usize, cut: Cut) {
        let pid = self.members[number].process.pid();
        let others = self.members.iter().map(|member| member.process.pid()).filter(|other| *other != pid).collect();
        for (other, member) in self.members.iter().enumerate() {
            let blocked = if other == number { Vec::clone(&others) } else { vec![pid] };
            member.proxy.as_ref().unwrap().bar(blocked, cut);
        }
    }

    /// Restores the connections that [`Self::isolate`] has cut.
    pub fn reconnect(&self) {
        self.members.iter().filter_map(|member| member.proxy.as_ref()).for_each(Proxy::admit);
    }

    /// Returns true if this member currently accepts writes, which requires a reachable quorum.
    pub async fn member_takes_writes(&self, number: usize) -> bool {
        self.takes_writes(&self.members[number]).await
    }

    async fn takes_writes(&self, member: &Member) -> bool {
        self.gateway.takes_writes(&member.client.to_string()).await
    }
}
