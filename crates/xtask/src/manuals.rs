//! Generates the manual pages and shell completions of the programs from their command lines.

use std::{fs, path::Path};

use anyhow::Context as _;
use clap::{Args as _, Command, CommandFactory as _};
use clap_complete::Shell;
use triton_http::monitoring::telemetry::LogArgs;

/// The directories below `share` in which the shells look for completions.
const COMPLETIONS: [(Shell, &str); 3] = [
    (Shell::Bash, "bash-completion/completions"),
    (Shell::Fish, "fish/vendor_completions.d"),
    (Shell::Zsh, "zsh/site-functions"),
];

/// Writes all files into a directory with the layout of `/usr/local/share`.
pub(crate) fn write(share: &Path) -> anyhow::Result<()> {
    for program in programs() {
        let name = program.get_name().to_owned();
        write_program(program.version(env!("CARGO_PKG_VERSION")), share)
            .with_context(|| format!("cannot write the files of {name} into {}", share.display()))?;
    }
    Ok(())
}

fn write_program(mut program: Command, share: &Path) -> anyhow::Result<()> {
    let pages = share.join("man/man1");
    fs::create_dir_all(&pages)?;
    // clap_mangen would list the flags that only `--help` shows without their text.
    clap_mangen::generate_to(program.clone().mut_args(|flag| flag.hide_short_help(false)), pages)?;
    let name = program.get_name().to_owned();
    for (shell, directory) in COMPLETIONS {
        let directory = share.join(directory);
        fs::create_dir_all(&directory)?;
        let file = clap_complete::generate_to(shell, &mut program, &name, &directory)?;
        // Debian expects the name of the program, without `.bash`.
        if shell == Shell::Bash {
            fs::rename(file, directory.join(&name))?;
        }
    }
    Ok(())
}

/// The command lines of the programs.
pub(crate) fn programs() -> [Command; 3] {
    // The binary of storage-svc adds the flags for logs to those of the node.
    let node = LogArgs::augment_args(storage_svc::Args::augment_args(Command::new("storage-svc")));
    let node = node.about("A storage node of TritonTube: immutable blobs over HTTP");
    [web_svc::config::Config::command(), node, admin_cli::command()]
}
