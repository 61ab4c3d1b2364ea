//! The faults of a fleet. Each one consists of a part and of the effect on it.

use std::{fmt, ops::Range};

use triton_http::MigrationStep;
use triton_testkit::{Cut, Fault as LinkFault};

/// The storage nodes of each machine, in a fleet with machines.
pub(super) const NODES_PER_MACHINE: usize = 2;

/// A part of a fleet, numbered from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    /// A storage node.
    Storage(usize),
    /// All storage nodes of a machine.
    Machine(usize),
    /// The storage node that reaches a migration step first.
    AnyStorage,
    /// A web service.
    Web(usize),
    /// A process that only transcodes.
    Worker(usize),
    /// A member of etcd.
    Etcd(usize),
    /// The member of etcd that leads when the fault begins. A schedule cannot know its number.
    EtcdLeader(usize),
    /// All members of etcd.
    AllEtcd,
    /// The clients in the process of the test.
    Clients,
}

/// The number of parts of each kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Parts {
    /// Storage nodes, including spare ones.
    pub storage: usize,
    /// Web services.
    pub webs: usize,
    /// Processes that only transcode.
    pub workers: usize,
    /// Members of etcd. 0 if the metadata are in SQLite.
    pub etcd: usize,
    /// True if their wall clocks can jump.
    pub has_clocks: bool,
}

/// The effect of a fault. Containers only have the first five.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Effect {
    /// SIGKILL. Ends with a restart with the same data.
    Killed,
    /// SIGTERM. Ends with a restart.
    Terminated,
    /// SIGSTOP: connections stay open, but nothing answers.
    Suspended,
    /// The part and all others cannot reach each other. Clients can still reach members of etcd.
    Isolated(Cut),
    /// The part and another one cannot reach each other. Others can reach both.
    CutFrom(Part, Cut),
    /// Responses are slow or end early.
    BadLink(LinkFault),
    /// The wall clock jumps by this many seconds, and back when the fault ends.
    ClockJump(i64),
    /// The disk is filled up except for this many bytes.
    FullDisk(u64),
    /// Every fsync fails. The node must be restarted afterwards.
    FailingSyncs,
    /// Every read of a file fails.
    FailingReads,
    /// One bit is flipped in each of this many blobs, which the node does not notice.
    FlippedBits(usize),
    /// The files of this many blobs vanish, which the node does not notice.
    LostFiles(usize),
    /// The node works on, and then restarts from a snapshot of the fault's beginning.
    OldSnapshot,
    /// The node returns with an empty disk and its old identity.
    LostDisk,
    /// The process aborts at this migration step, after this many earlier occurrences. It is restarted at once.
    Aborted(MigrationStep, u32),
}

/// A fault, which is ended later.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Fault {
    pub part: Part,
    pub effect: Effect,
}

impl Fault {
    pub const fn new(part: Part, effect: Effect) -> Self {
        Self { part, effect }
    }

    /// Returns true if clients cannot rely on the part during the fault.
    pub fn affects_clients(self) -> bool {
        match self.effect {
            Effect::CutFrom(peer, _) => peer == Part::Clients,
            Effect::ClockJump(_) => false,
            _ => true,
        }
    }

    /// Returns true if only the repair can undo the damage to the node's content. The fault then lasts until the end.
    pub const fn is_permanent(self) -> bool {
        matches!(self.effect, Effect::FlippedBits(_)) || self.loses_content()
    }

    /// Returns true if the node reports acknowledged blobs as missing.
    pub const fn loses_content(self) -> bool {
        matches!(self.effect, Effect::LostFiles(_) | Effect::OldSnapshot | Effect::LostDisk)
    }

    /// The description without numbers, for the reports.
    pub fn kind(self) -> String {
        let effect = match self.effect {
            Effect::Killed => "killed",
            Effect::Terminated => "terminated",
            Effect::Suspended => "suspended",
            Effect::Isolated(_) => "cut off from all others",
            Effect::CutFrom(peer, _) => return format!("{} cut off from {}", self.part.noun(), peer.noun()),
            Effect::BadLink(LinkFault::Delay(_)) => "with a slow link",
            Effect::BadLink(LinkFault::Throttle(_)) => "with a throttled link",
            Effect::BadLink(_) => "with a link that is cut during a response",
            Effect::ClockJump(_) => "with a jumping clock",
            Effect::FullDisk(_) => "with a full disk",
            Effect::FailingSyncs => "with failing fsyncs",
            Effect::FailingReads => "with failing reads",
            Effect::FlippedBits(_) => "with flipped bits in blobs",
            Effect::LostFiles(_) => "with lost files",
            Effect::OldSnapshot => "restarted from a snapshot",
            Effect::LostDisk => "with a lost disk",
            Effect::Aborted(..) => "aborted at a migration step",
        };
        format!("{} {effect}", self.part.noun())
    }
}

impl Part {
    /// The machine of a storage node.
    pub const fn machine_of(node: usize) -> Self {
        Self::Machine(node / NODES_PER_MACHINE)
    }

    /// The numbers of its storage nodes.
    pub const fn nodes(self) -> Range<usize> {
        match self {
            Self::Storage(number) => number..number + 1,
            Self::Machine(number) => number * NODES_PER_MACHINE..(number + 1) * NODES_PER_MACHINE,
            _ => 0..0,
        }
    }

    const fn noun(self) -> &'static str {
        match self {
            Self::Storage(_) | Self::AnyStorage => "storage node",
            Self::Machine(_) => "machine",
            Self::Web(_) => "web service",
            Self::Worker(_) => "worker",
            Self::Etcd(_) => "etcd member",
            Self::EtcdLeader(_) => "etcd leader",
            Self::AllEtcd => "all of etcd",
            Self::Clients => "clients",
        }
    }
}

impl Parts {
    /// Returns true if the fleet has a part of this kind. Faults of a single member of etcd must leave a quorum.
    pub const fn include(self, part: Part) -> bool {
        match part {
            Part::Storage(_) | Part::AnyStorage | Part::Machine(_) => self.storage > 0,
            Part::Web(_) => self.webs > 0,
            Part::Worker(_) => self.workers > 0,
            Part::Etcd(_) | Part::EtcdLeader(_) => self.etcd >= 3,
            Part::AllEtcd => self.etcd > 0,
            Part::Clients => true,
        }
    }
}

impl fmt::Debug for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Numbered from one, like in compose.yaml.
        match self {
            Self::Storage(number) => write!(f, "storage-{}", number + 1),
            Self::Machine(number) => write!(f, "machine-{}", number + 1),
            Self::Web(number) => write!(f, "web-{}", number + 1),
            Self::Worker(number) => write!(f, "worker-{}", number + 1),
            Self::Etcd(number) | Self::EtcdLeader(number) => write!(f, "etcd-{}", number + 1),
            Self::AnyStorage | Self::AllEtcd | Self::Clients => f.write_str(self.noun()),
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} {:?}", self.part, self.effect)
    }
}
