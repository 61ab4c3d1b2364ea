//! The sandbox in which ffmpeg and ffprobe read uploaded files.
//!
//! The service does not start a confined program directly. It starts its own binary with the argument `confined`, a
//! [`Policy`] and the program's command line. That process drops all rights that the policy does not grant
//! ([`run_if_launcher`]). Then it becomes the program, which cannot get the rights back. The program may still:
//!
//! - read and run files in the system directories, read the files that its policy names, and write files in its working
//!   directory, if it has one (Landlock: `file_access.rs`);
//! - connect over TCP to the port of its source, on any host, and to no other port (Landlock; other kinds of sockets
//!   are refused by seccomp: `system_calls.rs`);
//! - start threads, but neither start processes nor leave its process group or session;
//! - use as much memory, processor time and disk space as `resource_limits.rs` grants.
//!
//! Version numbers do not prove that this works on a machine. So [`Sandbox::detect`] runs a launcher that attempts the
//! forbidden actions.

use std::ffi::OsString;
use std::fmt;
use std::path::{Path, PathBuf};

mod detect;
mod file_access;
mod launcher;
mod policy;
mod resource_limits;
mod system_calls;
mod trial;

pub use detect::SandboxError;
pub use launcher::run_if_launcher;
pub use policy::Policy;
pub use resource_limits::ProcessLimits;
pub use trial::Escape;

/// The first argument of a launcher. The service's process id, a policy and the program to run under it follow.
pub const CONFINED: &str = "confined";
/// The first argument of a launcher for a [`trial`]. A policy and the trial follow.
const TRIAL: &str = "confined-trial";

/// The requested level of confinement.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, clap::ValueEnum, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SandboxMode {
    /// Resource limits only.
    #[default]
    Off,
    /// As much as this machine supports.
    Auto,
    /// Full confinement, or the service does not start.
    Required,
}

/// How this process confines the programs that it starts. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Sandbox {
    mode: SandboxMode,
    launcher: Option<PathBuf>,
    escapes: Vec<Escape>,
}

impl Sandbox {
    /// No launcher: programs run without limits or confinement. For users of the library whose own binary is not a
    /// launcher.
    pub fn none() -> Self {
        Self::default()
    }

    /// The path of the running binary, which is its own launcher. The link leads to this binary even if the file has
    /// been replaced since.
    pub fn own_launcher() -> PathBuf {
        "/proc/self/exe".into()
    }

    /// The requested mode.
    pub fn mode(&self) -> SandboxMode {
        self.mode
    }

    /// The forbidden actions that a confined program could still do in the trial. Empty if confinement is complete or
    /// was not requested.
    pub fn escapes(&self) -> &[Escape] {
        &self.escapes
    }

    /// The program and arguments that run `program` under a policy. The policy's mode is replaced by that of this
    /// sandbox. The program dies with the *thread* that starts it, so its runtime must not use `block_in_place`.
    pub fn command(&self, program: &Path, policy: Policy, arguments: Vec<OsString>) -> (PathBuf, Vec<OsString>) {
        let Some(launcher) = &self.launcher else { return (program.to_owned(), arguments) };
        let policy = Policy { mode: self.mode, ..policy };
        let mut all =
            vec![CONFINED.into(), std::process::id().to_string().into(), policy.to_argument(), program.into()];
        all.extend(arguments);
        (launcher.clone(), all)
    }
}

/// The level of confinement, for the log.
impl fmt::Display for Sandbox {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match (&self.launcher, self.mode) {
            (None, _) => "not at all",
            (_, SandboxMode::Off) => "by resource limits only",
            _ if self.escapes.is_empty() => "by Landlock, seccomp and resource limits",
            _ => "in part",
        })
    }
}
