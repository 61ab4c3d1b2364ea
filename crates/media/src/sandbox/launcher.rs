//! The launcher: it confines itself and then becomes the program.

use std::ffi::{OsStr, OsString};
use std::io::{self, Write as _};
use std::os::unix::process::{CommandExt as _, parent_id};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use rustix::process::{Signal, set_parent_process_death_signal};

use super::{
    CONFINED, Policy, SandboxMode, TRIAL, file_access,
    resource_limits::drop_privileges,
    system_calls::{self, SeccompError},
    trial::{self, Trial},
};

/// The exit code of a shell that cannot run a program.
const CANNOT_RUN: u8 = 126;
/// The first file descriptor after standard input, output and error.
const FIRST_FILE: i32 = 3;

/// Why the program was not run.
#[derive(Debug, thiserror::Error)]
enum LaunchError {
    #[error("the policy cannot be read: {0}")]
    Policy(#[from] serde_json::Error),
    #[error("no program is named")]
    NoProgram,
    #[error("the service has ended")]
    NoService,
    #[error("the limits cannot be set: {0}")]
    Limits(#[source] io::Error),
    #[error("privileges cannot be dropped: {0}")]
    Privileges(#[source] io::Error),
    #[error("Landlock: {0}")]
    Files(#[from] landlock::RulesetError),
    #[error("this kernel has no Landlock")]
    NoLandlock,
    #[error("seccomp: {0}")]
    Calls(#[from] SeccompError),
    #[error("{program}: {source}")]
    Run { program: String, source: io::Error },
}

/// Does the launcher's work if this process was started as one. Otherwise it does nothing and returns `None`.
///
/// Call this first in `main`, before a second thread exists: the restrictions apply only to the calling thread and to
/// the program that it becomes.
pub fn run_if_launcher(mut arguments: impl Iterator<Item = OsString>) -> Option<ExitCode> {
    let mode = arguments.nth(1)?;
    let outcome = match mode.to_str()? {
        CONFINED => become_program(arguments),
        TRIAL => run_trial(arguments),
        _ => return None,
    };
    Some(outcome.map_or_else(
        |error| {
            // If nobody reads the pipe, the exit code still reports the failure.
            writeln!(io::stderr(), "web-svc confined: {error}").ok();
            ExitCode::from(CANNOT_RUN)
        },
        |()| ExitCode::SUCCESS,
    ))
}

fn become_program(mut arguments: impl Iterator<Item = OsString>) -> Result<(), LaunchError> {
    set_parent_process_death_signal(Some(Signal::KILL)).map_err(|error| LaunchError::Limits(error.into()))?;
    // The signal never comes if the service has died before this point.
    if arguments.next() != Some(OsString::from(parent_id().to_string())) {
        return Err(LaunchError::NoService);
    }
    let policy = Policy::from_argument(&arguments.next().unwrap_or_default())?;
    let program = find(&arguments.next().ok_or(LaunchError::NoProgram)?);
    // Files opened by this service close on exec, but files that it inherited do not.
    close_fds::set_fds_cloexec(FIRST_FILE, &[]);
    confine(&policy, Some(&program))?;
    let source = Command::new(&program).args(arguments).exec();
    Err(LaunchError::Run { program: program.display().to_string(), source })
}

fn run_trial(mut arguments: impl Iterator<Item = OsString>) -> Result<(), LaunchError> {
    let policy = Policy::from_argument(&arguments.next().unwrap_or_default())?;
    let trial: Trial = serde_json::from_slice(arguments.next().unwrap_or_default().as_encoded_bytes())?;
    confine(&policy, None)?;
    serde_json::to_writer(io::stdout(), &trial::run(&trial))?;
    Ok(())
}

/// Drops all rights that the policy does not grant.
fn confine(policy: &Policy, program: Option<&Path>) -> Result<(), LaunchError> {
    policy.limits.apply().map_err(LaunchError::Limits)?;
    if policy.mode == SandboxMode::Off {
        return Ok(());
    }
    let required = policy.mode == SandboxMode::Required;
    // Unless confinement is required, each step may fail: the service logged what is missing when it started.
    drop_privileges().map_err(LaunchError::Privileges).or_else(|error| error_if(required, error))?;
    match file_access::restrict(policy, program) {
        Ok(false) if required => return Err(LaunchError::NoLandlock),
        Ok(_) => {}
        Err(error) => error_if(required, error.into())?,
    }
    system_calls::restrict().or_else(|error| error_if(required, error.into()))
}

fn error_if(required: bool, error: LaunchError) -> Result<(), LaunchError> {
    if required { Err(error) } else { Ok(()) }
}

/// Finds the path of a program as a shell would, because Landlock grants files by path.
fn find(program: &OsStr) -> PathBuf {
    let path = Path::new(program);
    if path.components().count() > 1 {
        return path.to_owned();
    }
    let directories = std::env::var_os("PATH").unwrap_or_default();
    let found = std::env::split_paths(&directories).map(|directory| directory.join(path)).find(|path| path.is_file());
    found.unwrap_or_else(|| path.to_owned())
}
