//! Tells if the content of this node is too old to be used.
//!
//! Nodes forget a delete after a week. If another node has run almost that much longer than this one since their last
//! contact, this one was off or comes from a snapshot. Its blobs may have been deleted, and nobody could tell which.

use std::{
    collections::BTreeMap,
    path::Path,
    sync::{
        Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
};

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    NodeId,
    rest::{layout::NodeState, storage::may_have_forgotten_deletes},
};

use super::{
    Store, StoreError,
    disk::{
        Disk, DiskError,
        data_dir::{self, PEERS},
    },
};

/// The last contact with another node.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Contact {
    uptime_seconds: i64,
    own_uptime_seconds: i64,
    at: Timestamp,
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct PeersFile {
    is_outdated: bool,
    peers: BTreeMap<NodeId, Contact>,
}

#[derive(Debug)]
pub(super) struct PeerUptimes {
    contacts: Mutex<BTreeMap<NodeId, Contact>>,
    is_outdated: AtomicBool,
    /// Two writers would share one temporary file.
    saving: Mutex<()>,
}

impl PeerUptimes {
    pub(super) fn open(disk: &Disk) -> Result<Self, DiskError> {
        let parsed = disk.read_small(Path::new(PEERS))?.map(|content| serde_json::from_slice(&content));
        let file: PeersFile = parsed.unwrap_or_else(|| Ok(PeersFile::default())).unwrap_or_else(|error| {
            tracing::warn!(%error, "{PEERS} is damaged: this node cannot tell how long it was away");
            PeersFile::default()
        });
        if file.is_outdated {
            log_outdated();
        }
        Ok(Self { contacts: Mutex::new(file.peers), is_outdated: file.is_outdated.into(), saving: Mutex::default() })
    }

    fn contacts(&self) -> MutexGuard<'_, BTreeMap<NodeId, Contact>> {
        self.contacts.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Store {
    pub(crate) fn is_outdated(&self) -> bool {
        self.peers.is_outdated.load(Ordering::Acquire)
    }

    pub(crate) fn has_met(&self, peer: NodeId) -> bool {
        self.peers.contacts().contains_key(&peer)
    }

    /// Marks this node as outdated if the other one has run for too long without it. Returns true if that is new. The
    /// caller then saves the verdict.
    pub(crate) fn check_age(&self, peer: NodeId, uptime_seconds: i64) -> bool {
        let Some(contact) = self.peers.contacts().get(&peer).copied() else { return false };
        // A single replica has the only copies, and no delete succeeds without it.
        let Some(record) = self.layout().filter(|record| record.write_layout().replicas > 1) else { return false };
        // No contact is renewed with a node that has left, so every pause of this one would add to its lead.
        if record.node(peer).is_none_or(|node| node.state == NodeState::Down) {
            return false;
        }
        // Deletes are not sent to a node that is marked down, so its own time does not count then.
        let is_marked_down = record.node(self.id()).is_some_and(|node| node.state == NodeState::Down);
        let own_seconds =
            if is_marked_down { 0 } else { self.uptime_seconds().saturating_sub(contact.own_uptime_seconds).max(0) };
        let lead_seconds = uptime_seconds.saturating_sub(contact.uptime_seconds).saturating_sub(own_seconds);
        let by_date = Timestamp::now().duration_since(contact.at);
        let is_new = may_have_forgotten_deletes(SignedDuration::from_secs(lead_seconds), by_date)
            && !self.peers.is_outdated.swap(true, Ordering::AcqRel);
        if is_new {
            log_outdated();
        }
        is_new
    }

    /// Records a contact with a node whose deletes this one knows.
    pub(crate) fn record_contact(&self, peer: NodeId, uptime_seconds: i64) {
        let contact = Contact { uptime_seconds, own_uptime_seconds: self.uptime_seconds(), at: Timestamp::now() };
        let mut contacts = self.peers.contacts();
        // A lower uptime comes from a snapshot. If the operator undoes that, the jump back must not look like a lead.
        if contacts.get(&peer).is_none_or(|known| known.uptime_seconds <= uptime_seconds) {
            contacts.insert(peer, contact);
        }
    }

    /// Saves the contacts and the verdict.
    pub(crate) fn save_contacts(&self) -> Result<(), StoreError> {
        let _saving = self.peers.saving.lock().unwrap_or_else(PoisonError::into_inner);
        let file = PeersFile { is_outdated: self.is_outdated(), peers: self.peers.contacts().clone() };
        if self.disk.is_read_only() || file.peers.is_empty() {
            return Ok(());
        }
        let json = serde_json::to_vec(&file).expect("the contacts are plain JSON");
        Ok(data_dir::write_durably(&self.disk, Path::new(PEERS), json)?)
    }
}

fn log_outdated() {
    tracing::error!(
        "this node was away for more than six days, or comes from an old snapshot. It may have deleted videos, so it \
         serves nothing: start it with an empty directory, and add it again. docs/run/failures.md has the steps"
    );
}
