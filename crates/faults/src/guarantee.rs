//! The guarantees that the workloads check, and their violations.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// Maximum number of descriptions per guarantee. All violations are counted.
const DESCRIPTIONS_MAX: u64 = 20;

/// A violated guarantee. "At the end" means: after all faults have ended and the cluster had time to become stable.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Violation {
    /// A read failed, although at most one storage node was affected, and a web service was available.
    FailedRead,
    /// Reads took too long, although at most one storage node was affected.
    SlowRead,
    /// A read returned bytes that differ from the written ones, from earlier ones or from their checksum.
    WrongBytes,
    /// An acknowledged blob is missing.
    LostBlob,
    /// A write was acknowledged before a majority of the replicas had it.
    FewCopies,
    /// A deleted blob is served again.
    Resurrected,
    /// A request for a list, a search or a video got no answer.
    FailedListing,
    /// An acknowledged upload is missing, does not play or is not byte-identical.
    LostUpload,
    /// A valid clip was refused permanently.
    RefusedUpload,
    /// At the end, a video is neither ready nor failed for a valid reason.
    StuckVideo,
    /// Two layouts were seen with the same epoch.
    ConflictingLayouts,
    /// An acknowledged edit was overwritten by an edit that was based on an older version.
    LostUpdate,
    /// A write that was impossible got an answer other than 503 with Retry-After as problem+json.
    WrongOutageResponse,
    /// Writes did not work again in time.
    LateWrites,
    /// A part did not work again after its fault had ended.
    NotRecovered,
    /// At the end, a migration is still running.
    NotStable,
    /// At the end, a blob has fewer than R equal copies.
    MissingReplica,
    /// The site has closed, or has reported lost files, although nothing was restored or lost.
    FalseAlarm,
}

impl Violation {
    /// The description in the reports.
    pub(crate) const fn description(self) -> &'static str {
        match self {
            Self::FailedRead => "failed reads",
            Self::SlowRead => "runs with slow reads",
            Self::WrongBytes => "wrong bytes",
            Self::LostBlob => "acknowledged blobs lost",
            Self::FewCopies => "writes acknowledged without a majority of copies",
            Self::Resurrected => "deleted blobs that were served again",
            Self::FailedListing => "failed lists and searches",
            Self::LostUpload => "acknowledged uploads lost",
            Self::RefusedUpload => "valid uploads refused",
            Self::StuckVideo => "videos that were never finished",
            Self::ConflictingLayouts => "epochs with more than one committed layout",
            Self::LostUpdate => "lost updates",
            Self::WrongOutageResponse => "impossible writes without the correct 503 response",
            Self::LateWrites => "writes that worked again too late",
            Self::NotRecovered => "parts that did not recover",
            Self::NotStable => "runs that did not become stable",
            Self::MissingReplica => "blobs without R equal replicas",
            Self::FalseAlarm => "closed sites and lost files without a cause",
        }
    }
}

/// The violations of a run.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Violations {
    counts: BTreeMap<Violation, u64>,
    /// Descriptions of some of them.
    pub descriptions: Vec<String>,
}

impl Violations {
    pub(crate) fn add(&mut self, violation: Violation, text: &str) {
        let count = self.counts.entry(violation).or_default();
        *count += 1;
        if *count <= DESCRIPTIONS_MAX {
            self.descriptions.push(format!("{}: {text}", violation.description()));
        }
    }

    /// Returns true if no guarantee was violated.
    pub fn is_clean(&self) -> bool {
        self.counts.is_empty()
    }

    pub(crate) fn count(&self, violation: Violation) -> u64 {
        self.counts.get(&violation).copied().unwrap_or(0)
    }
}
