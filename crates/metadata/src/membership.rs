//! The processes of an installation: which of them live, and which one leads.
//!
//! On SQLite there is one, and it leads. On etcd every process has a lease, and an election decides who leads.

use std::{collections::BTreeMap, sync::Arc};

use thiserror::Error;
use tokio::sync::watch;
use triton_api::rest::{
    cluster::Worker,
    feature::Feature,
    slides::SlideSupport,
    transcription::{SpeechState, SpeechStatus},
};

use crate::journal::{EtcdCondition, Term};

/// Processes by their ids.
pub(crate) type Processes = Arc<BTreeMap<String, Worker>>;

/// A process of the installation does not know a feature yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[error("A service of this installation still runs an older version, which would {}. Update all services first.", .0.harm())]
pub struct OlderServiceError(Feature);

/// The knowledge of one process about all processes. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct Membership {
    own: watch::Sender<Worker>,
    /// All processes by their ids, as far as they are known; `None` if there is only this process.
    processes: Option<watch::Receiver<Option<Processes>>>,
    leader: watch::Receiver<Option<String>>,
    /// Keeps the channel open: a single process has no other sender.
    term: watch::Sender<Option<Term>>,
    etcd: watch::Receiver<EtcdCondition>,
}

impl Membership {
    /// Creates the membership of a single process, which leads as long as it lives.
    pub fn alone(own: Worker) -> Self {
        let leader = watch::Sender::new(Some(own.id.clone())).subscribe();
        let term = watch::Sender::new(Some(Term::sole()));
        let etcd = watch::Sender::default().subscribe();
        Self { own: watch::Sender::new(own), processes: None, leader, term, etcd }
    }

    /// Creates the membership of one process among others.
    pub(crate) fn in_cluster(
        own: watch::Sender<Worker>,
        processes: watch::Receiver<Option<Processes>>,
        leader: watch::Receiver<Option<String>>,
        term: watch::Sender<Option<Term>>,
        etcd: watch::Receiver<EtcdCondition>,
    ) -> Self {
        Self { own, processes: Some(processes), leader, term, etcd }
    }

    /// The name of the machine of this process.
    pub fn own_machine(&self) -> Option<String> {
        self.own.borrow().machine.clone()
    }

    /// The id of this process, which is never used again.
    pub fn own_id(&self) -> String {
        self.own.borrow().id.clone()
    }

    /// All living processes, as far as this one knows.
    pub fn processes(&self) -> Vec<Worker> {
        match &self.processes {
            Some(processes) => processes.borrow().iter().flat_map(|processes| processes.values().cloned()).collect(),
            None => vec![self.own.borrow().clone()],
        }
    }

    /// The gate for new features. Call it before a change that older processes would ignore or misread.
    ///
    /// # Errors
    /// A web service or a worker does not know the feature.
    pub fn require(&self, feature: Feature) -> Result<(), OlderServiceError> {
        if self.processes().iter().all(|process| process.knows(feature)) {
            return Ok(());
        }
        Err(OlderServiceError(feature))
    }

    /// Tells operators which features cannot be used, and which processes they have to update.
    pub fn feature_warnings(&self) -> Vec<String> {
        let processes = self.processes();
        let warning = |feature: Feature| {
            let older = processes.iter().filter(|process| !process.knows(feature));
            let older = older.map(|process| process.id.as_str()).collect::<Vec<_>>().join(", ");
            let (action, harm) = (feature.action(), feature.harm());
            (!older.is_empty())
                .then(|| format!("{action} is refused, because older processes would {harm}. Update these: {older}."))
        };
        Feature::ALL.into_iter().filter_map(warning).collect()
    }

    /// Returns true if a process lives, as far as this one knows. Before the first read of the others, every process
    /// counts as alive.
    pub fn is_live(&self, id: &str) -> bool {
        match &self.processes {
            Some(processes) => processes.borrow().as_ref().is_none_or(|processes| processes.contains_key(id)),
            None => self.own.borrow().id == id,
        }
    }

    /// Returns true if the installation can have only one process, because its metadata is in SQLite.
    pub fn is_alone(&self) -> bool {
        self.processes.is_none()
    }

    /// The size and the version of etcd at the last check. Without etcd, there is nothing to warn about.
    pub fn etcd_condition(&self) -> EtcdCondition {
        self.etcd.borrow().clone()
    }

    /// The id of the leader.
    pub fn leader(&self) -> Option<String> {
        self.leader.borrow().clone()
    }

    /// Follows the term in which this process leads.
    pub fn term(&self) -> watch::Receiver<Option<Term>> {
        self.term.subscribe()
    }

    /// Publishes the state of this process's speech recognition.
    pub fn set_speech(&self, speech: Option<SpeechStatus>) {
        self.own.send_if_modified(|own| std::mem::replace(&mut own.speech, speech) != own.speech);
    }

    /// Returns true if any process transcribes, or will when it has its program and its model.
    pub fn has_speech(&self) -> bool {
        self.processes()
            .iter()
            .filter_map(|process| process.speech.as_ref())
            .any(|speech| speech.state != SpeechState::UnsupportedProcessor)
    }

    /// Publishes that this process is meant to read slides, and if it can.
    pub fn set_reads_slides(&self, has_tesseract: bool) {
        self.own.send_modify(|own| own.reads_slides = Some(has_tesseract));
    }

    /// Tells if any process reads slides.
    pub fn slide_support(&self) -> SlideSupport {
        // The others may not have heard of this process's ability yet.
        let own = self.own.borrow().reads_slides;
        match self.processes().iter().filter_map(|process| process.reads_slides).chain(own).max() {
            Some(true) => SlideSupport::On,
            Some(false) => SlideSupport::Missing,
            None => SlideSupport::Off,
        }
    }

    /// Publishes that this process has refused newcomers.
    pub fn set_overloaded_at(&self, time: jiff::Timestamp) {
        self.own.send_modify(|own| own.overloaded_at = Some(time));
    }

    /// Publishes the number of occupied slots.
    pub fn set_occupied_slots(&self, slots: u32) {
        self.own.send_if_modified(|own| std::mem::replace(&mut own.running, slots) != slots);
    }
}
