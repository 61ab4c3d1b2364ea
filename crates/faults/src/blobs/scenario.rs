//! The combination of faults in a run, in the style of the set tests that Garage runs under Jepsen.

use std::{fmt, str::FromStr};

use anyhow::bail;

use crate::fleet::Processes;

/// A kind of fault, with its letter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(super) enum FaultKind {
    /// `c`: nodes are killed (SIGKILL) or stopped (SIGSTOP).
    Crash,
    /// `p`: links are cut or slow, or break in the middle of a response.
    Partition,
    /// `d`: wall clocks jump.
    Clock,
    /// `r`: the layout changes, and the leader is killed.
    Reconfigure,
    /// `f`: disks are full, fail, have flipped bits, lose files, return to a snapshot or are replaced.
    Disk,
    /// `m`: all nodes of a machine are killed or stopped. It needs a larger fleet, so `all` leaves it out.
    Machine,
}

impl FaultKind {
    const ALL: [Self; 5] = [Self::Crash, Self::Partition, Self::Clock, Self::Reconfigure, Self::Disk];

    const fn letter(self) -> char {
        match self {
            Self::Crash => 'c',
            Self::Partition => 'p',
            Self::Clock => 'd',
            Self::Reconfigure => 'r',
            Self::Disk => 'f',
            Self::Machine => 'm',
        }
    }
}

/// A set of faults, written as letters (`cpr`) or as `all`.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Scenario(Vec<FaultKind>);

/// The scenarios in the order in which seeds use them. Crashes of nodes and of machines also appear alone, because the
/// guarantees for reads matter most there.
const SEED_SCENARIOS: [&str; 16] =
    ["c", "r", "cr", "p", "cpr", "f", "m", "cp", "d", "pr", "cdp", "fr", "all", "cdpr", "cf", "mr"];

impl Scenario {
    /// The scenario of a seed.
    pub(super) fn of_seed(seed: u64) -> Self {
        let index = usize::try_from(seed % SEED_SCENARIOS.len() as u64).unwrap_or(0);
        SEED_SCENARIOS[index].parse().unwrap_or_else(|_| Self(FaultKind::ALL.to_vec()))
    }

    /// Returns true if the scenario includes this kind of fault.
    pub(super) fn has(&self, kind: FaultKind) -> bool {
        self.0.contains(&kind)
    }

    /// The kinds of faults.
    pub(super) fn kinds(&self) -> &[FaultKind] {
        &self.0
    }

    /// The faults of the scenario that this machine can simulate, and the reasons for leaving out the others.
    pub(super) fn supported(&self) -> (Self, Vec<String>) {
        let (mut supported, mut left_out) = (self.clone(), Vec::new());
        let mut leave_out = |kind: FaultKind, reason: &str| {
            supported.0.retain(|known| *known != kind);
            left_out.push(reason.to_owned());
        };
        if self.has(FaultKind::Clock) && !Processes::can_change_clocks() {
            leave_out(FaultKind::Clock, "clocks: libfaketime is not installed (Debian's package faketime)");
        }
        if self.has(FaultKind::Disk) && !Processes::can_break_disks() {
            leave_out(FaultKind::Disk, "disks: this process may not mount a tmpfs, or strace is not installed");
        }
        (supported, left_out)
    }
}

impl FromStr for Scenario {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text == "all" {
            return Ok(Self(FaultKind::ALL.to_vec()));
        }
        let kinds = || FaultKind::ALL.into_iter().chain([FaultKind::Machine]);
        let is_known = |letter| kinds().any(|kind| kind.letter() == letter);
        if text.is_empty() || !text.chars().all(is_known) {
            bail!("`{text}` is not a scenario: use some of the letters c, p, d, r, f and m, or `all`");
        }
        Ok(Self(kinds().filter(|kind| text.contains(kind.letter())).collect()))
    }
}

impl fmt::Display for Scenario {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 == FaultKind::ALL {
            return f.write_str("all");
        }
        // In the order that Garage uses.
        let order = [
            FaultKind::Machine,
            FaultKind::Crash,
            FaultKind::Clock,
            FaultKind::Partition,
            FaultKind::Disk,
            FaultKind::Reconfigure,
        ];
        order.iter().filter(|kind| self.has(**kind)).try_for_each(|kind| write!(f, "{}", kind.letter()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parsing_reverses_formatting() {
        for name in SEED_SCENARIOS {
            assert_eq!(name.parse::<Scenario>().unwrap().to_string(), name);
        }
        assert!("cx".parse::<Scenario>().is_err() && "".parse::<Scenario>().is_err());
    }
}
