//! A fleet of containers. It uses the running containers of compose.yaml.

use std::{net::SocketAddr, time::Duration};

use anyhow::{Context as _, bail};
use triton_api::secret::ClusterSecret;
use triton_testkit::{Cut, EtcdGateway, Proxy};

use super::{
    Effect, Fault, Fleet, FleetInfo, HealthClient, Part, Parts, StorageAddress,
    docker::{Container, docker},
};

const WEB_PORT: u16 = 8080;
const STORAGE_PORT: u16 = 8090;
const ETCD_PORT: u16 = 2379;
const ETCD_CLIENT_DIR: &str = "/run/tritontube/etcd";
const SECRET_FILE: &str = "/run/tritontube/cluster.secret";
/// Time limit for the start of a spare node.
const SPARE_DEADLINE: Duration = Duration::from_secs(60);

/// The containers of a compose project and a spare storage node, `PROJECT-chaos-storage-5`, which is not removed
/// afterwards.
#[derive(Debug)]
pub struct Compose {
    network: String,
    webs: Vec<ProxiedContainer>,
    storage: Vec<ProxiedContainer>,
    workers: Vec<Container>,
    etcd: Vec<Container>,
    secret: ClusterSecret,
    replicas: u8,
    gateway: EtcdGateway,
    health: HealthClient,
}

/// A container behind a proxy of this process, because the container's address can change.
#[derive(Debug)]
struct ProxiedContainer {
    container: Container,
    port: u16,
    proxy: Proxy,
}

impl ProxiedContainer {
    async fn new(container: Container, port: u16) -> anyhow::Result<Self> {
        let proxy = Proxy::start(SocketAddr::from((container.ip().await?, port))).await;
        Ok(Self { container, port, proxy })
    }

    async fn refresh_address(&self) -> anyhow::Result<()> {
        self.proxy.redirect(SocketAddr::from((self.container.ip().await?, self.port)));
        Ok(())
    }

    fn origin(&self) -> String {
        format!("http://{}", self.proxy.addr)
    }
}

impl Compose {
    /// Finds the containers of a running project, and starts a spare storage node in its network.
    pub async fn find(project: &str, replicas: u8) -> anyhow::Result<Self> {
        let network = format!("{project}_cluster");
        let (mut webs, mut storage, mut etcd) = (Vec::new(), Vec::new(), Vec::new());
        for number in 1..=2 {
            let container = Container::find(project, &format!("web-{number}")).await?;
            webs.push(ProxiedContainer::new(container, WEB_PORT).await?);
        }
        for number in 1..=4 {
            let container = Container::find(project, &format!("storage-{number}")).await?;
            storage.push(ProxiedContainer::new(container, STORAGE_PORT).await?);
        }
        for number in 1..=3 {
            etcd.push(Container::find(project, &format!("etcd-{number}")).await?);
        }
        let workers = vec![Container::find(project, "worker-1").await?];
        let node = Container::find(project, "storage-1").await?;
        let secret = node.exec(&["cat", SECRET_FILE]).await.context("the cluster secret")?.parse()?;
        let read = async |name: &str| node.exec(&["cat", &format!("{ETCD_CLIENT_DIR}/{name}")]).await;
        // Older clusters have no certificates.
        let gateway = match read("ca.crt").await {
            Ok(ca) => EtcdGateway::with_tls(&ca, &read("client.crt").await?, &read("client.key").await?),
            Err(_) => EtcdGateway::new(),
        };
        let health = HealthClient::new()?;
        let mut fleet = Self { network, webs, storage, workers, etcd, secret, replicas, gateway, health };
        let spare = fleet.start_spare(project).await.context("the spare storage node")?;
        fleet.storage.push(spare);
        Ok(fleet)
    }

    /// Starts `storage-5` from the image of the other nodes.
    async fn start_spare(&self, project: &str) -> anyhow::Result<ProxiedContainer> {
        let name = format!("{project}-chaos-storage-5");
        // An earlier run may have left this container, and it may contain blobs.
        if docker(&["start", &name]).await.is_err() {
            self.create_spare(project, &name).await?;
        }
        let spare = ProxiedContainer::new(Container::known("storage-5", &name), STORAGE_PORT).await?;
        let began = std::time::Instant::now();
        while !self.health.answers(&format!("{}/healthz", spare.origin())).await {
            anyhow::ensure!(began.elapsed() < SPARE_DEADLINE, "the spare storage node does not answer");
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
        Ok(spare)
    }

    async fn create_spare(&self, project: &str, name: &str) -> anyhow::Result<()> {
        let image = Container::find(project, "storage-1").await?.inspect("{{.Config.Image}}").await?;
        let secret = format!("{project}_secret:/run/tritontube:ro");
        let (data, file) = (format!("{name}:/var/lib/tritontube"), format!("TRITON_CLUSTER_SECRET_FILE={SECRET_FILE}"));
        let args = ["run", "-d", "--name", name, "--network", &self.network, "--network-alias", "storage-5"];
        let rest = ["-v", &secret, "-v", &data, "-e", &file, "--cap-drop", "ALL", "--read-only", &image];
        docker(&[args.as_slice(), &rest].concat()).await.map(drop)
    }

    fn containers(&self, part: Part) -> anyhow::Result<Vec<&Container>> {
        let found = match part {
            Part::Storage(number) => self.storage.get(number).map(|proxied| &proxied.container),
            Part::Web(number) => self.webs.get(number).map(|proxied| &proxied.container),
            Part::Worker(number) => self.workers.get(number),
            Part::Etcd(number) | Part::EtcdLeader(number) => self.etcd.get(number),
            Part::AllEtcd => return Ok(self.etcd.iter().collect()),
            Part::Machine(_) | Part::AnyStorage | Part::Clients => None,
        };
        Ok(vec![found.with_context(|| format!("{part:?} is not a container"))?])
    }

    /// Runs a docker command for each container of a part.
    async fn run(&self, part: Part, args: &[&str]) -> anyhow::Result<()> {
        for container in self.containers(part)? {
            container.run(args).await?;
        }
        Ok(())
    }

    /// Blocks all traffic between a part and others. A member of etcd is not cut off from itself.
    async fn cut(&self, part: Part, others: Part, cut: Cut) -> anyhow::Result<()> {
        for container in self.containers(part)? {
            for other in self.containers(others)? {
                if other.service == container.service {
                    continue;
                }
                let ip = other.ip().await?.to_string();
                let rules: &[&[&str]] = match cut {
                    Cut::Swallow => {
                        &[&["-I", "OUTPUT", "-d", &ip, "-j", "DROP"], &["-I", "INPUT", "-s", &ip, "-j", "DROP"]]
                    }
                    Cut::Reject => &[
                        &["-I", "OUTPUT", "-p", "tcp", "-d", &ip, "-j", "REJECT", "--reject-with", "tcp-reset"],
                        &["-I", "INPUT", "-p", "tcp", "-s", &ip, "-j", "REJECT", "--reject-with", "tcp-reset"],
                    ],
                };
                for rule in rules {
                    container.iptables(rule).await?;
                }
            }
        }
        Ok(())
    }

    /// The containers may have new addresses after a restart.
    async fn refresh_addresses(&self) -> anyhow::Result<()> {
        for proxied in self.webs.iter().chain(&self.storage) {
            proxied.refresh_address().await?;
        }
        Ok(())
    }

    async fn etcd_endpoint(&self, member: usize) -> Option<String> {
        Some(format!("{}:{ETCD_PORT}", self.etcd.get(member)?.ip().await.ok()?))
    }
}

impl Fleet for Compose {
    fn parts(&self) -> Parts {
        Parts {
            storage: self.storage.len(),
            webs: self.webs.len(),
            workers: self.workers.len(),
            etcd: self.etcd.len(),
            has_clocks: false,
        }
    }

    fn info(&self) -> FleetInfo {
        let address = |node: &ProxiedContainer| {
            let cluster_url = format!("http://{}:{STORAGE_PORT}", node.container.service).parse().ok()?;
            // compose.yaml does not configure zones.
            Some(StorageAddress { cluster_url, direct_url: node.origin().parse().ok()?, zone: "default".to_owned() })
        };
        FleetInfo {
            webs: self.webs.iter().map(ProxiedContainer::origin).collect(),
            storage: self.storage.iter().filter_map(address).collect(),
            replicas: self.replicas,
            secret: Some(self.secret.clone()),
        }
    }

    async fn inject(&mut self, fault: Fault) -> anyhow::Result<()> {
        match (fault.part, fault.effect) {
            (part, Effect::Killed) => self.run(part, &["kill"]).await,
            (part, Effect::Terminated) => self.run(part, &["stop"]).await,
            (part, Effect::Suspended) => self.run(part, &["pause"]).await,
            (part @ Part::Storage(_), Effect::Isolated(_)) => {
                self.run(part, &["network", "disconnect", "-f", &self.network]).await
            }
            (part @ Part::Etcd(_), Effect::Isolated(cut)) => self.cut(part, Part::AllEtcd, cut).await,
            (part, Effect::CutFrom(peer, cut)) => self.cut(part, peer, cut).await,
            _ => bail!("containers cannot have this fault: {fault}"),
        }
    }

    async fn heal(&mut self, fault: Fault) -> anyhow::Result<()> {
        match (fault.part, fault.effect) {
            (part, Effect::Killed | Effect::Terminated) => self.run(part, &["start"]).await?,
            (part, Effect::Suspended) => self.run(part, &["unpause"]).await?,
            (part @ Part::Storage(_), Effect::Isolated(_)) => {
                for container in self.containers(part)? {
                    // Docker does not restore the alias by itself.
                    container.run(&["network", "connect", "--alias", &container.service, &self.network]).await?;
                }
            }
            (part, _) => {
                for container in self.containers(part)? {
                    // Removes all rules of this test. Docker's own rules are in another table.
                    container.iptables(&["-F"]).await?;
                }
            }
        }
        self.refresh_addresses().await
    }

    async fn is_healthy(&mut self, part: Part) -> bool {
        let url = match part {
            Part::Storage(number) => self.storage.get(number).map(|node| format!("{}/healthz", node.origin())),
            Part::Web(number) => self.webs.get(number).map(|web| format!("{}/readyz", web.origin())),
            Part::Worker(number) => {
                let Some(worker) = self.workers.get(number) else { return false };
                return worker.is_healthy().await;
            }
            Part::Etcd(number) | Part::EtcdLeader(number) => {
                let Some(endpoint) = self.etcd_endpoint(number).await else { return false };
                return self.gateway.takes_writes(&endpoint).await;
            }
            Part::Machine(_) | Part::AnyStorage | Part::AllEtcd | Part::Clients => None,
        };
        match url {
            Some(url) => self.health.answers(&url).await,
            None => false,
        }
    }

    async fn etcd_leader(&mut self) -> Option<usize> {
        let mut endpoints = Vec::new();
        for member in 0..self.etcd.len() {
            endpoints.extend(self.etcd_endpoint(member).await.map(|endpoint| (member, endpoint)));
        }
        self.gateway.leader(endpoints.into_iter()).await
    }
}
