//! Causes and ends the faults of processes.

use std::{fs, time::Duration};

use anyhow::Context as _;
use triton_api::rest::storage::DiskState;
use triton_testkit::{Cut, Etcd, Fault as LinkFault, Process};

use super::{
    Effect, Fault, Fleet, FleetInfo, Part, Parts, Processes, StorageAddress, node_disk::Tracer, wall_clock::Clock,
};

/// Time limit for the termination of a service.
const TERMINATE_DEADLINE: Duration = Duration::from_secs(60);
/// System calls that make a file durable, and system calls that only read files.
const SYNC_CALLS: &str = "fsync,fdatasync";
const READ_CALLS: &str = "pread64,preadv,preadv2,sendfile";

impl Fleet for Processes {
    fn parts(&self) -> Parts {
        let etcd = self.etcd.as_ref().map_or(0, Etcd::count);
        Parts {
            storage: self.nodes.len(),
            webs: self.webs.len(),
            workers: self.workers.len(),
            etcd,
            has_clocks: self.has_clocks,
        }
    }

    fn info(&self) -> FleetInfo {
        let storage = self.nodes.iter().enumerate().filter_map(|(number, node)| {
            let (cluster_url, direct_url) = (node.cluster_url().parse().ok()?, node.service.url.clone());
            let zone = if self.has_machines { "default".to_owned() } else { format!("zone-{}", number + 1) };
            Some(StorageAddress { cluster_url, direct_url, zone })
        });
        FleetInfo {
            webs: self.webs.iter().map(|web| web.origin.clone()).collect(),
            storage: storage.collect(),
            replicas: self.replicas,
            secret: None,
        }
    }

    async fn inject(&mut self, fault: Fault) -> anyhow::Result<()> {
        let part = fault.part;
        match (part, fault.effect) {
            (Part::AllEtcd, Effect::Killed) => self.etcd.iter_mut().for_each(Etcd::stop_all),
            (Part::Machine(_), Effect::Killed) => self.nodes_of(part).for_each(Process::kill),
            (Part::Machine(_), Effect::Suspended) => self.nodes_of(part).for_each(|node| node.suspend()),
            (_, Effect::Killed) => self.process(part)?.kill(),
            (_, Effect::Terminated) => {
                let process = self.process(part)?;
                // The proxies in this runtime must continue meanwhile.
                tokio::task::block_in_place(|| process.terminate(TERMINATE_DEADLINE));
            }
            (_, Effect::Suspended) => self.process(part)?.suspend(),
            (Part::Etcd(member), Effect::Isolated(cut)) => {
                self.etcd.iter_mut().for_each(|etcd| etcd.isolate(member, cut));
            }
            (_, Effect::Isolated(_) | Effect::CutFrom(..)) => {
                self.cuts.push(fault);
                self.apply_cuts().await;
            }
            (_, Effect::BadLink(fault)) => self.node(part)?.proxy.fault(fault),
            (_, Effect::ClockJump(seconds)) => self.clock(part)?.jump(seconds)?,
            (_, Effect::FullDisk(leave_bytes)) => {
                let disk = &self.node(part)?.disk;
                tokio::task::block_in_place(|| disk.fill(leave_bytes))?;
            }
            (_, Effect::FailingSyncs) => self.trace(part, SYNC_CALLS)?,
            (_, Effect::FailingReads) => self.trace(part, READ_CALLS)?,
            (_, Effect::FlippedBits(count)) => {
                let changed = self.node(part)?.disk.flip_bits(count);
                crate::log(&format!("flipped a bit in each of {changed} blobs"));
            }
            (_, Effect::LostFiles(count)) => {
                let removed = self.node(part)?.disk.remove_blobs(count);
                crate::log(&format!("removed the files of {removed} blobs"));
            }
            (_, Effect::OldSnapshot) => {
                let node = self.node(part)?;
                node.service.process.suspend();
                tokio::task::block_in_place(|| node.disk.take_snapshot())?;
                node.service.process.resume();
            }
            (_, Effect::LostDisk) => {
                let node = self.node(part)?;
                node.service.process.kill();
                tokio::task::block_in_place(|| node.disk.wipe())?;
            }
            (_, Effect::Aborted(step, skips)) => self.arm(step, skips)?,
        }
        Ok(())
    }

    async fn heal(&mut self, fault: Fault) -> anyhow::Result<()> {
        let part = fault.part;
        match (part, fault.effect) {
            (Part::AllEtcd, Effect::Killed) => {
                for member in 0..self.parts().etcd {
                    self.process(Part::Etcd(member))?.restart();
                }
            }
            (Part::Machine(_), Effect::Killed) => self.nodes_of(part).for_each(Process::restart),
            (Part::Machine(_), Effect::Suspended) => self.nodes_of(part).for_each(|node| node.resume()),
            (_, Effect::Killed | Effect::Terminated | Effect::LostDisk) => self.process(part)?.restart(),
            (_, Effect::OldSnapshot) => {
                let node = self.node(part)?;
                node.service.process.kill();
                tokio::task::block_in_place(|| node.disk.restore_snapshot())?;
                node.service.process.restart();
            }
            (_, Effect::Suspended) => self.process(part)?.resume(),
            (Part::Etcd(_), Effect::Isolated(_)) => self.etcd.iter().for_each(Etcd::reconnect),
            (_, Effect::Isolated(_) | Effect::CutFrom(..)) => self.cuts.retain(|cut| *cut != fault),
            (_, Effect::BadLink(_)) => self.node(part)?.proxy.fault(LinkFault::None),
            (_, Effect::ClockJump(_)) => self.clock(part)?.jump(0)?,
            (_, Effect::FullDisk(_)) => self.node(part)?.disk.free()?,
            (_, Effect::FailingReads) => self.node(part)?.tracer = None,
            (_, Effect::FailingSyncs) => {
                let node = self.node(part)?;
                node.tracer = None;
                // After a failed fsync, a disk only becomes writable again with a restart.
                let info = node.service.client().info().await;
                if info.is_ok_and(|info| info.disk == DiskState::ReadOnly) {
                    node.service.process.restart();
                }
            }
            // The caller disarms the step, and damaged blobs are left to the repair.
            (_, Effect::Aborted(..) | Effect::FlippedBits(_) | Effect::LostFiles(_)) => {}
        }
        // A restarted process must be cut off like the one before.
        self.apply_cuts().await;
        Ok(())
    }

    async fn is_healthy(&mut self, part: Part) -> bool {
        let url = match part {
            Part::Storage(number) => self.nodes.get(number).map(|node| node.service.url.join("/healthz")),
            Part::Web(number) => self.webs.get(number).map(|web| format!("{}/readyz", web.origin)),
            Part::Worker(number) => self.workers.get(number).map(|worker| format!("{}/healthz", worker.origin)),
            Part::Etcd(number) | Part::EtcdLeader(number) => {
                let Some(etcd) = &self.etcd else { return false };
                return etcd.member_takes_writes(number).await;
            }
            Part::Machine(_) | Part::AnyStorage | Part::AllEtcd | Part::Clients => None,
        };
        match url {
            Some(url) => self.health.answers(&url).await,
            None => false,
        }
    }

    async fn etcd_leader(&mut self) -> Option<usize> {
        self.etcd.as_ref()?.leader_now().await
    }

    fn save_etcd(&mut self) -> bool {
        self.etcd.as_ref().map(|etcd| tokio::task::block_in_place(|| etcd.save_snapshot())).is_some()
    }

    async fn restore_etcd(&mut self) -> anyhow::Result<()> {
        for service in self.webs.iter_mut().chain(&mut self.workers) {
            service.process.kill();
            for entry in fs::read_dir(service.data_dir())? {
                let entry = entry?;
                if entry.file_name().to_string_lossy().starts_with("replica.db") {
                    fs::remove_file(entry.path())?;
                }
            }
        }
        self.etcd.as_mut().context("the fleet has no etcd")?.restore_snapshot().await;
        for service in self.webs.iter_mut().chain(&mut self.workers) {
            service.restart().await;
        }
        Ok(())
    }
}

impl Processes {
    fn nodes_of(&mut self, machine: Part) -> impl Iterator<Item = &mut Process> {
        self.nodes[machine.nodes()].iter_mut().map(|node| &mut node.service.process)
    }

    fn clock(&mut self, part: Part) -> anyhow::Result<&Clock> {
        if matches!(part, Part::Web(_)) {
            return Ok(&self.web_clock);
        }
        Ok(&self.node(part)?.clock)
    }

    fn trace(&mut self, part: Part, calls: &str) -> anyhow::Result<()> {
        let node = self.node(part)?;
        node.tracer = Some(Tracer::attach(node.service.process.pid(), calls, "EIO")?);
        Ok(())
    }

    /// Configures the proxies for the combination of all current cuts.
    pub(super) async fn apply_cuts(&mut self) {
        for number in 0..self.nodes.len() {
            let part = Part::Storage(number);
            let (pids, cut) = self.cut_off_from(part);
            let isolated = self.cuts.iter().find_map(|fault| match fault.effect {
                Effect::Isolated(cut) if fault.part == part => Some(cut),
                _ => None,
            });
            let node = &mut self.nodes[number];
            node.proxy.bar(pids, cut);
            match isolated {
                Some(Cut::Reject) => node.proxy.kill().await,
                Some(Cut::Swallow) => node.proxy.fault(LinkFault::Stall),
                None if node.isolated => {
                    node.proxy.fault(LinkFault::None);
                    node.proxy.revive().await;
                }
                None => {}
            }
            node.isolated = isolated.is_some();
        }
        let (pids, cut) = self.cut_off_from(Part::AllEtcd);
        self.etcd_proxies.iter().for_each(|proxy| proxy.bar(pids.clone(), cut));
    }

    /// The processes that cannot reach a part. If there are several cuts, the last one determines the kind.
    fn cut_off_from(&mut self, part: Part) -> (Vec<u32>, Cut) {
        let (mut pids, mut last_cut) = (Vec::new(), Cut::Reject);
        for fault in self.cuts.clone() {
            let (peer, cut) = match fault.effect {
                Effect::Isolated(cut) if fault.part != part => (fault.part, cut),
                Effect::CutFrom(peer, cut) if fault.part == part => (peer, cut),
                Effect::CutFrom(peer, cut) if peer == part => (fault.part, cut),
                _ => continue,
            };
            pids.push(match peer {
                Part::Clients => std::process::id(),
                _ => self.process(peer).map_or(0, |process| process.pid()),
            });
            last_cut = cut;
        }
        (pids, last_cut)
    }
}
