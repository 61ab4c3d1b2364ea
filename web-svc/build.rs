//! Keeps the page up to date, so that `cargo run` and `cargo install` give a complete server.

use std::{env, fs, path::PathBuf, process::Command};

/// Set by the scripts and the images, which build the page themselves. A change of the page then recompiles no library.
const PAGE_IS_BUILT: &str = "TRITON_PAGE_IS_BUILT";

fn main() {
    // Without this line, cargo would compile the library again after a change of any file in the package.
    // Checkouts with the same target directory share this output. The absolute path makes cargo notice another checkout.
    let package = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default());
    println!("cargo::rerun-if-changed={}", package.join("build.rs").display());
    // The compiler notices a change of an embedded file, but not a new one.
    println!("cargo::rerun-if-changed={}", package.join("languages").display());
    println!("cargo::rustc-env=OPT_LEVEL={}", env::var("OPT_LEVEL").unwrap_or_default());
    println!("cargo::rerun-if-env-changed={PAGE_IS_BUILT}");
    // On another system, triton-ids stops the build.
    if env::var_os(PAGE_IS_BUILT).is_some() || is_clippy() || !cfg!(target_os = "linux") {
        return;
    }
    if let Err(reason) = update_page() {
        for line in format!("cannot build the page: {reason}").lines() {
            println!("cargo::error={line}");
        }
    }
}

fn is_clippy() -> bool {
    env::var_os("RUSTC_WORKSPACE_WRAPPER").is_some_and(|wrapper| PathBuf::from(wrapper).ends_with("clippy-driver"))
}

fn update_page() -> Result<(), String> {
    for source in run_script(&["--sources"])?.lines() {
        println!("cargo::rerun-if-changed=ui/{source}");
    }
    run_script(&[])?;
    // This file marks a checkout of `cargo install --git`. Cargo keeps one for each commit.
    if fs::exists("../.cargo-ok").unwrap_or(false) && fs::exists("ui/node_modules").unwrap_or(false) {
        fs::remove_dir_all("ui/node_modules").map_err(|error| format!("cannot remove its packages: {error}"))?;
    }
    Ok(())
}

fn run_script(arguments: &[&str]) -> Result<String, String> {
    match Command::new("bash").arg("../scripts/ui.sh").args(arguments).output() {
        Ok(output) if output.status.success() => Ok(String::from_utf8_lossy(&output.stdout).into_owned()),
        Ok(output) => Err(String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()),
        Err(error) => Err(format!("cannot run scripts/ui.sh: {error}")),
    }
}
