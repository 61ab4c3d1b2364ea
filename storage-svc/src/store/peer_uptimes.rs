//! Tells if the content of this node is too old to be used.
//!
//! Nodes forget a delete after a week. If another node has run almost that much longer than this one since their last
//! contact, this one was off or comes from a snapshot. Its blobs may have been deleted, and nobody could tell which.
//!
//! Both nodes remember a contact. A snapshot can be older than the first one, and then the other node's record counts.

use std::{
    collections::BTreeMap,
    path::Path,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
};

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    NodeId,
    rest::{
        layout::NodeState,
        storage::{Contact, may_have_forgotten_deletes},
    },
};

use super::{
    OpenError, Store, StoreError,
    disk::{
        Disk, DiskError,
        data_dir::{self, DataDir, LAYOUT, PEERS},
        file_system::OsFileSystem,
    },
    uptime::LOST_UPTIME_SECONDS_MAX,
};

#[derive(Debug, Default, Serialize, Deserialize)]
struct PeersFile {
    is_outdated: bool,
    /// True if the other nodes' records of contacts do not count.
    #[serde(default)]
    ignores_others: bool,
    peers: BTreeMap<NodeId, Contact>,
}

impl PeersFile {
    fn new_beginning() -> Self {
        Self { ignores_others: true, ..Self::default() }
    }

    fn save(&self, disk: &Disk) -> Result<(), DiskError> {
        let json = serde_json::to_vec(self).expect("the contacts are plain JSON");
        data_dir::write_durably(disk, Path::new(PEERS), json)
    }
}

/// Lets a stopped node serve its content again, however old it is.
pub fn accept_old_content(root: &Path) -> Result<(), OpenError> {
    if matches!(root.join(LAYOUT).try_exists(), Ok(false)) {
        return Err(OpenError::Unused(root.to_owned()));
    }
    let dir = DataDir::open(root, Arc::new(OsFileSystem), None)?;
    Ok(PeersFile::new_beginning().save(&dir.disk)?)
}

#[derive(Debug)]
pub(super) struct PeerUptimes {
    contacts: Mutex<BTreeMap<NodeId, Contact>>,
    is_outdated: AtomicBool,
    ignores_others: bool,
    /// Two writers would share one temporary file.
    saving: Mutex<()>,
}

impl PeerUptimes {
    pub(super) fn open(disk: &Disk) -> Result<Self, DiskError> {
        let parsed = disk.read_small(Path::new(PEERS))?.map(|content| serde_json::from_slice(&content));
        let file: PeersFile = parsed.unwrap_or_else(|| Ok(PeersFile::default())).unwrap_or_else(|error| {
            tracing::warn!(%error, "{PEERS} is damaged: this node cannot tell how long it was away");
            // The uptime may be lost, too. To the others, that looks like a snapshot.
            PeersFile::new_beginning()
        });
        if file.is_outdated {
            log_outdated();
        }
        Ok(Self {
            contacts: Mutex::new(file.peers),
            is_outdated: file.is_outdated.into(),
            ignores_others: file.ignores_others,
            saving: Mutex::default(),
        })
    }

    fn contacts(&self) -> MutexGuard<'_, BTreeMap<NodeId, Contact>> {
        self.contacts.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Store {
    pub(crate) fn is_outdated(&self) -> bool {
        self.peers.is_outdated.load(Ordering::Acquire)
    }

    pub(crate) fn contact_with(&self, peer: NodeId) -> Option<Contact> {
        self.peers.contacts().get(&peer).copied()
    }

    /// Marks this node as outdated if the other one has run for too long without it. Returns true if that is new. The
    /// caller then saves the verdict. `theirs` is the other node's record of their last contact.
    pub(crate) fn check_age(&self, peer: NodeId, uptime_seconds: i64, theirs: Option<Contact>) -> bool {
        let own = self.contact_with(peer);
        let theirs = theirs.filter(|_| !self.peers.ignores_others).map(from_other_side);
        let Some(contact) = own.or(theirs) else { return false };
        // A single replica has the only copies, and no delete succeeds without it.
        let Some(record) = self.layout().filter(|record| record.write_layout().replicas > 1) else { return false };
        // No contact is renewed with a node that has left, so every pause of this one would add to its lead.
        if record.node(peer).is_none_or(|node| node.state == NodeState::Down) {
            return false;
        }
        // Deletes are not sent to a node that is marked down, so its own time does not count then.
        let is_marked_down = record.node(self.id()).is_some_and(|node| node.state == NodeState::Down);
        let own_seconds = self.uptime_seconds().saturating_sub(contact.own_uptime_seconds);
        // If its own record is ahead of the uptime, this node has lost only the uptime.
        let has_gone_back = own.is_none() && own_seconds < -LOST_UPTIME_SECONDS_MAX;
        let mut lead_seconds = uptime_seconds.saturating_sub(contact.uptime_seconds);
        if has_gone_back || (own_seconds > 0 && !is_marked_down) {
            lead_seconds = lead_seconds.saturating_sub(own_seconds);
        }
        // A snapshot from before the contact has an unknown date.
        let by_date = if has_gone_back { SignedDuration::MAX } else { Timestamp::now().duration_since(contact.at) };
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
        let file = PeersFile {
            is_outdated: self.is_outdated(),
            ignores_others: self.peers.ignores_others,
            peers: self.peers.contacts().clone(),
        };
        if self.disk.is_read_only() || (file.peers.is_empty() && !file.is_outdated) {
            return Ok(());
        }
        Ok(file.save(&self.disk)?)
    }
}

fn from_other_side(contact: Contact) -> Contact {
    Contact { uptime_seconds: contact.own_uptime_seconds, own_uptime_seconds: contact.uptime_seconds, at: contact.at }
}

fn log_outdated() {
    tracing::error!(
        "this node was away for more than six days, or comes from an old snapshot. It may have deleted videos, so it \
         serves nothing: start it with an empty directory, and add it again. docs/run/failures.md has the steps"
    );
}
