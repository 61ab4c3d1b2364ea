//! Restricts access to files and TCP ports with Landlock (<https://docs.kernel.org/userspace-api/landlock.html>).

use std::path::Path;

use landlock::{
    ABI, Access, AccessFs, AccessNet, BitFlags, NetPort, Ruleset, RulesetAttr, RulesetCreatedAttr, RulesetError,
    RulesetStatus, Scope, make_bitflags, path_beneath_rules,
};

use super::Policy;

/// Directories of programs, their libraries and their data. They contain no secrets.
const SYSTEM_DIRECTORIES: [&str; 6] = ["/usr", "/lib", "/lib64", "/bin", "/nix/store", "/gnu/store"];
/// Files elsewhere that the loader and the C library read.
const SYSTEM_FILES: [&str; 3] = ["/etc/ld.so.cache", "/dev/urandom", "/dev/random"];

/// Blocks all files and ports except those granted. Returns `false` if this kernel does not support it.
///
/// Older kernels enforce only a part: files from Linux 5.13, TCP ports from 6.7, signals and abstract sockets from
/// 6.12. Seccomp blocks the last two as well.
pub(super) fn restrict(policy: &Policy, program: Option<&Path>) -> Result<bool, RulesetError> {
    let execute: BitFlags<AccessFs> = make_bitflags!(AccessFs::{Execute | ReadFile | ReadDir});
    let read_write: BitFlags<AccessFs> =
        make_bitflags!(AccessFs::{ReadFile | WriteFile | MakeReg | Truncate | RemoveFile});
    let mut rules = Ruleset::default()
        .handle_access(AccessFs::from_all(ABI::V5))?
        .handle_access(AccessNet::from_all(ABI::V4))?
        .scope(Scope::from_all(ABI::V6))?
        .create()?
        .add_rules(path_beneath_rules(SYSTEM_DIRECTORIES, execute))?
        .add_rules(path_beneath_rules(SYSTEM_FILES, AccessFs::ReadFile))?
        .add_rules(path_beneath_rules(["/dev/null"], AccessFs::ReadFile | AccessFs::WriteFile))?
        .add_rules(path_beneath_rules(&policy.reads, AccessFs::ReadFile))?
        .add_rules(path_beneath_rules(program, execute))?;
    if policy.writes {
        rules = rules.add_rules(path_beneath_rules(["."], read_write))?;
    }
    if let Some(port) = policy.connect_port {
        rules = rules.add_rule(NetPort::new(port, AccessNet::ConnectTcp))?;
    }
    Ok(rules.restrict_self()?.ruleset != RulesetStatus::NotEnforced)
}
