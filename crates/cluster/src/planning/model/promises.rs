//! Compares the cluster's claims with the simulated disks. These checks use none of its calculations.

use std::collections::{BTreeMap, BTreeSet};

use rand::seq::IndexedRandom;
use triton_api::NodeId;
use triton_placement::movement;

use super::world::{Condition, Node, REPLICAS, World};
use crate::{
    changes::change_plan::Proposal,
    planning::survival::{self, Survival, Unit},
};

impl World {
    fn survival(&self) -> Survival {
        survival::of(&self.situation(), &|_| false)
    }

    fn groups(&self, unit: Unit) -> Vec<Vec<NodeId>> {
        let fail_together = |one: &Node, other: &Node| match unit {
            Unit::Disk => one.entry.id == other.entry.id,
            Unit::Machine => one.machine == other.machine,
            Unit::Zone => one.entry.zone == other.entry.zone,
        };
        let groups: BTreeSet<_> = self.serving().map(|one| self.select(|other| fail_together(one, other))).collect();
        groups.into_iter().collect()
    }

    pub(super) fn check_blobs(&self) {
        let is_kept = self.acknowledged.iter().zip(self.kept()).all(|(promised, kept)| promised & !kept == 0);
        assert!(is_kept, "an acknowledged blob is lost");
        assert!(self.union(self.serving()).iter().all(|blobs| blobs & self.deleted == 0), "a deleted blob is back");
    }

    /// No failure that the verdict allows takes the last copy of an acknowledged blob.
    pub(super) fn check_survival(&self) {
        // The verdict learns of lost files from the next read or scrub.
        if self.has_stale_digests() {
            return;
        }
        let (Survival::Heals(unit)
        | Survival::NoSpare(unit)
        | Survival::NoRoom(unit, ..)
        | Survival::UploadsStop(unit, _)) = self.survival()
        else {
            return;
        };
        let all = self.union(self.serving());
        for group in self.groups(unit) {
            let left = self.union(self.serving().filter(|node| !group.contains(&node.entry.id)));
            assert!(left == all, "the failure of {group:?} would lose a blob");
        }
    }

    /// Destroys a machine or a disk in a copy of the cluster. Uploads go on, and new copies are made if that was
    /// promised.
    pub(super) fn check_healing(&self) {
        let verdict = self.survival();
        let (Survival::Heals(unit) | Survival::NoSpare(unit) | Survival::NoRoom(unit, ..)) = verdict else { return };
        let mut world = self.clone();
        let accepted_uploads = self.clone().upload();
        let groups = self.groups(if unit == Unit::Zone { Unit::Machine } else { unit });
        let lost = groups.choose(&mut world.random).unwrap();
        world.set(lost, Condition::Destroyed);
        world.settle();
        if matches!(verdict, Survival::Heals(_)) {
            world.check_copies();
        }
        assert!(world.upload() || !accepted_uploads, "uploads fail without {lost:?}");
    }

    pub(super) fn check_receivers_answer(&self, proposal: &Proposal) {
        for id in movement(&proposal.current, &proposal.next).arriving.keys() {
            assert!(self.nodes[id].is_up(), "a plan gives content to the silent node {id}");
        }
    }

    /// Every node that receives content still accepts uploads at the peak of the migration.
    pub(super) fn check_fit(&self, proposal: &Proposal) {
        let all = self.union(self.serving());
        let mut arriving: BTreeMap<NodeId, u64> = BTreeMap::new();
        for change in movement(&proposal.current, &proposal.next).partitions {
            for id in change.arriving.into_iter().filter(|id| self.nodes[id].is_up()) {
                let lacking = all[usize::from(change.partition.get())] & !self.nodes[&id].blobs(change.partition);
                *arriving.entry(id).or_default() += self.bytes(change.partition, lacking);
            }
        }
        for (id, bytes) in arriving {
            assert!(bytes <= self.nodes[&id].upload_bytes(), "a plan overfills node {id}");
        }
    }

    /// The new replicas have everything that readers could find during the migration.
    pub(super) fn check_commit(&self) {
        let next = self.record.write_layout();
        for partition in next.partitions() {
            let found = |is_asked: &dyn Fn(NodeId) -> bool| {
                self.serving().filter(|node| is_asked(node.entry.id)).fold(0, |all, node| all | node.blobs(partition))
            };
            let before = found(&|id| {
                self.record.replanned || self.record.current.replicas_of(partition).any(|node| node.id == id)
            });
            let after = found(&|id| next.replicas_of(partition).any(|node| node.id == id));
            assert_eq!(before & !after, 0, "the commit hides a blob of partition {partition}");
        }
    }

    fn check_copies(&self) {
        assert!(self.migration.is_none(), "a migration is stuck");
        let layout = &self.record.current;
        for (partition, all) in layout.partitions().zip(self.union(self.serving())) {
            for node in layout.replicas_of(partition).map(|entry| &self.nodes[&entry.id]) {
                assert!(node.is_up() && node.blobs(partition) == all, "partition {partition} lacks a copy");
            }
        }
    }

    /// All copies exist, on as many machines as possible, and uploads work.
    pub(super) fn check_health(&self) {
        self.check_copies();
        let layout = &self.record.current;
        let machines: BTreeSet<usize> = layout.active_nodes().map(|node| self.nodes[&node.id].machine).collect();
        for partition in layout.partitions() {
            let used: BTreeSet<usize> =
                layout.replicas_of(partition).map(|node| self.nodes[&node.id].machine).collect();
            assert_eq!(used.len(), machines.len().min(REPLICAS.into()), "copies share a machine");
        }
        assert!(self.clone().upload(), "uploads fail");
    }
}
