//! Builds the page if `ui/dist` is missing, so that `cargo install` gives a complete server.
//!
//! An existing page is left alone: `scripts/ui.sh` keeps it up to date, and the images build it in a stage of their own.

use std::{
    env, fs, io,
    path::{Path, PathBuf},
    process::Command,
};

const PAGE: &str = "ui/dist";
const INSTALL_NODE: &str = "Install Node.js 22.12 or later with npm (https://nodejs.org), and build again. \
     In a checkout, `make run` does this for you.";

fn main() {
    // Without this line, cargo would compile the library again after a change of any file in the package.
    // Checkouts with the same target directory share this output. The absolute path makes cargo notice another checkout.
    let package = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default());
    println!("cargo::rerun-if-changed={}", package.join("build.rs").display());
    // The compiler notices a change of an embedded file, but not a new one.
    println!("cargo::rerun-if-changed={}", package.join("languages").display());
    if Path::new(PAGE).is_dir() || is_clippy() {
        return;
    }
    if let Err(reason) = check_tools().and_then(|()| build_page()) {
        for line in format!("cannot build the page: {reason}").lines() {
            println!("cargo::error={line}");
        }
    }
}

fn is_clippy() -> bool {
    env::var_os("RUSTC_WORKSPACE_WRAPPER").is_some_and(|wrapper| Path::new(&wrapper).ends_with("clippy-driver"))
}

fn check_tools() -> Result<(), String> {
    let node = version_of("node")?;
    let mut numbers = node.trim_start_matches('v').split('.').map(|number| number.parse::<u32>().ok());
    // These are the versions that Vite 8 supports.
    match (numbers.next().flatten(), numbers.next().flatten()) {
        (Some(20), Some(19..)) | (Some(22), Some(12..)) | (Some(23..), _) => version_of("npm").map(drop),
        _ => Err(format!("Node.js {node} is too old. {INSTALL_NODE}")),
    }
}

fn version_of(program: &str) -> Result<String, String> {
    match Command::new(program).arg("--version").output() {
        Ok(output) if output.status.success() => Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned()),
        Ok(output) => Err(format!("`{program} --version` failed ({}). {INSTALL_NODE}", output.status)),
        Err(error) => Err(format!("cannot run `{program}`: {error}. {INSTALL_NODE}")),
    }
}

/// Builds in a copy of the source, so that the packages of npm do not stay in cargo's checkout.
fn build_page() -> Result<(), String> {
    let source = PathBuf::from(env::var_os("OUT_DIR").ok_or("OUT_DIR is not set")?).join("source");
    let copy = source.join("web-svc/ui");
    remove_folder(&source)?;
    copy_folder(Path::new("../docs"), &source.join("docs"))
        .map_err(|error| format!("cannot copy the manual: {error}"))?;
    copy_folder(Path::new("ui"), &copy).map_err(|error| format!("cannot copy its source: {error}"))?;
    // With `NODE_ENV=production`, npm would leave out Vite.
    npm(&copy, &["ci", "--include=dev", "--no-audit", "--no-fund"])?;
    npm(&copy, &["run", "build"])?;
    publish(&copy.join("dist")).map_err(|error| format!("cannot write {PAGE}: {error}"))?;
    remove_folder(&source)
}

fn npm(folder: &Path, arguments: &[&str]) -> Result<(), String> {
    let command = format!("npm {}", arguments.join(" "));
    match Command::new("npm").args(arguments).current_dir(folder).output() {
        Ok(output) if output.status.success() => Ok(()),
        Ok(output) => Err(format!("`{command}` failed:\n{}", String::from_utf8_lossy(&output.stderr))),
        Err(error) => Err(format!("cannot run `{command}`: {error}")),
    }
}

/// Creates the page in one step, because the next build would accept half a page.
fn publish(built: &Path) -> io::Result<()> {
    let incomplete = PathBuf::from(format!("{PAGE}.{}", std::process::id()));
    copy_folder(built, &incomplete)?;
    match fs::rename(&incomplete, PAGE) {
        // Another build was faster.
        Err(_) if Path::new(PAGE).is_dir() => fs::remove_dir_all(&incomplete),
        result => result,
    }
}

fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let name = entry.file_name();
        if name == "node_modules" {
            continue;
        }
        if entry.file_type()?.is_dir() {
            copy_folder(&entry.path(), &to.join(name))?;
        } else {
            fs::copy(entry.path(), to.join(name))?;
        }
    }
    Ok(())
}

fn remove_folder(folder: &Path) -> Result<(), String> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(format!("cannot remove {}: {error}", folder.display()))
        }
        _ => Ok(()),
    }
}
