//! The rights of a confined program. The service writes the policy and the launcher reads it; both are the same
//! binary.

use std::ffi::{OsStr, OsString};

use serde::{Deserialize, Serialize};

use super::{ProcessLimits, SandboxMode};

/// The resources that one run of a program may use.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// The level of confinement.
    pub mode: SandboxMode,
    /// Limits on memory, processor time and disk space.
    pub limits: ProcessLimits,
    /// True if the program may read and write files in its working directory. Otherwise it cannot write any file.
    pub writes: bool,
    /// Further files that the program may read. A path need not be UTF-8.
    pub reads: Vec<OsString>,
    /// The only TCP port that the program may connect to.
    pub connect_port: Option<u16>,
}

impl Policy {
    /// Encodes the policy as one argument of a command line.
    #[expect(clippy::expect_used, reason = "numbers, strings and booleans always serialize")]
    pub(super) fn to_argument(&self) -> OsString {
        serde_json::to_string(self).expect("plain values").into()
    }

    /// Decodes the result of [`Policy::to_argument`].
    pub(super) fn from_argument(argument: &OsStr) -> Result<Self, serde_json::Error> {
        serde_json::from_slice(argument.as_encoded_bytes())
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn policy_survives_the_command_line() {
        let limits =
            ProcessLimits { memory_bytes_max: 1, file_bytes_max: 2, cpu_time_max: Duration::from_secs(3), niceness: 4 };
        let reads = vec![std::os::unix::ffi::OsStringExt::from_vec(b"/srv/mod\xe8le".to_vec())];
        let policy = Policy { mode: SandboxMode::Required, limits, writes: true, reads, connect_port: Some(4) };
        assert_eq!(Policy::from_argument(&policy.to_argument()).unwrap(), policy);
        assert!(Policy::from_argument(OsStr::new("{}")).is_err());
    }
}
