//! The disk of a node: a small tmpfs if this process may mount one, otherwise a directory.

use std::{
    fs::{self, File},
    io::{self, Read as _, Seek as _, SeekFrom, Write as _},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
};

use anyhow::Context as _;
use rand::{SeedableRng, rngs::StdRng, seq::SliceRandom};
use tempfile::TempDir;

/// The size of a disk that can be filled up.
const SIZE_MIB: u32 = 384;
/// The folders that are missing on a new disk.
const CONTENT: [&str; 3] = ["blobs", "tombstones", "quarantine"];
/// Minimum number of bytes after the payload in a blob's file: the description and one checksum.
const FOOTER_BYTES: u64 = 1024 + 4;

/// The location of a node's data directory.
#[derive(Debug)]
pub(super) struct Disk {
    dir: TempDir,
    mounted: bool,
    /// It is on another file system, so it takes none of the node's space.
    snapshot: Option<TempDir>,
}

impl Disk {
    /// A new directory, or a separate file system if `mounted` is true.
    pub(super) fn new(mounted: bool) -> anyhow::Result<Self> {
        let mut disk =
            Self { dir: tempfile::tempdir().context("no directory for a disk")?, mounted: false, snapshot: None };
        if !mounted {
            return Ok(disk);
        }
        let size = format!("size={SIZE_MIB}m,mode=0755");
        run("mount", &["-t", "tmpfs", "-o", &size, "tritontube-fault"], Some(disk.dir.path()))?;
        disk.mounted = true;
        Ok(disk)
    }

    /// Returns true if this process may mount file systems.
    pub(super) fn can_be_mounted() -> bool {
        Self::new(true).is_ok()
    }

    /// The node's data directory.
    pub(super) fn data(&self) -> PathBuf {
        self.dir.path().join("data")
    }

    fn ballast(&self) -> PathBuf {
        self.dir.path().join("ballast")
    }

    /// Fills the disk except for this many bytes.
    pub(super) fn fill(&self, leave_bytes: u64) -> anyhow::Result<()> {
        anyhow::ensure!(self.mounted, "only a separate file system can be filled");
        let mut ballast = File::create(self.ballast()).context("cannot create the file that fills the disk")?;
        let piece = vec![0; 1 << 20];
        loop {
            match ballast.write(&piece) {
                Ok(0) => break,
                Ok(_) => {}
                Err(error) if error.kind() == io::ErrorKind::StorageFull => break,
                Err(error) => return Err(error).context("cannot fill the disk"),
            }
        }
        let len_bytes = ballast.metadata()?.len();
        ballast.set_len(len_bytes.saturating_sub(leave_bytes)).context("cannot shorten the file that fills the disk")
    }

    /// Frees the space again.
    pub(super) fn free(&self) -> anyhow::Result<()> {
        fs::remove_file(self.ballast()).context("cannot delete the file that fills the disk")
    }

    /// Flips one bit in the payload of some blobs. Returns the number of changed blobs.
    pub(super) fn flip_bits(&self, count: usize) -> usize {
        // A blob may have been deleted meanwhile.
        self.some_blobs(count).iter().filter(|blob| flip_bit(blob).unwrap_or(false)).count()
    }

    /// Deletes the files of some blobs. Returns their number.
    pub(super) fn remove_blobs(&self, count: usize) -> usize {
        self.some_blobs(count).iter().filter(|blob| fs::remove_file(blob).is_ok()).count()
    }

    fn some_blobs(&self, count: usize) -> Vec<PathBuf> {
        let mut blobs = files(&self.data().join("blobs"));
        blobs.sort();
        blobs.shuffle(&mut StdRng::seed_from_u64(count as u64));
        blobs.truncate(count);
        blobs
    }

    /// Copies the data directory. The node must be suspended.
    pub(super) fn take_snapshot(&mut self) -> anyhow::Result<()> {
        let snapshot = tempfile::tempdir().context("no directory for a snapshot")?;
        run("cp", &["--archive", &self.data().to_string_lossy()], Some(snapshot.path()))?;
        self.snapshot = Some(snapshot);
        Ok(())
    }

    /// Replaces the data directory by its copy. The node must not be running.
    pub(super) fn restore_snapshot(&mut self) -> anyhow::Result<()> {
        let snapshot = self.snapshot.take().context("there is no snapshot")?;
        fs::remove_dir_all(self.data()).context("cannot delete the data directory")?;
        run("cp", &["--archive", &snapshot.path().join("data").to_string_lossy()], Some(self.dir.path()))
    }

    /// Deletes all content, as if the disk had been replaced. The node keeps its identity. It must not be running.
    pub(super) fn wipe(&self) -> anyhow::Result<()> {
        for folder in CONTENT {
            let path = self.data().join(folder);
            if path.exists() {
                fs::remove_dir_all(&path).with_context(|| format!("cannot delete {}", path.display()))?;
            }
        }
        Ok(())
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        if self.mounted && run("umount", &["--lazy"], Some(self.dir.path())).is_err() {
            crate::log("a tmpfs could not be unmounted");
        }
    }
}

fn flip_bit(path: &Path) -> io::Result<bool> {
    let mut file = File::options().read(true).write(true).open(path)?;
    let Some(payload) = file.metadata()?.len().checked_sub(FOOTER_BYTES).filter(|len| *len > 0) else {
        return Ok(false);
    };
    // The checksums are between the payload and the description, so the first half is always payload.
    file.seek(SeekFrom::Start(payload / 2))?;
    let mut byte = [0];
    file.read_exact(&mut byte)?;
    file.seek(SeekFrom::Start(payload / 2))?;
    file.write_all(&[byte[0] ^ 0x10])?;
    Ok(true)
}

fn files(dir: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.is_dir() { found.extend(files(&path)) } else { found.push(path) }
    }
    found
}

fn run(program: &str, args: &[&str], path: Option<&Path>) -> anyhow::Result<()> {
    let output = Command::new(program).args(args).args(path).stdin(Stdio::null()).output();
    let output = output.with_context(|| format!("cannot run {program}"))?;
    anyhow::ensure!(output.status.success(), "{program}: {}", String::from_utf8_lossy(&output.stderr).trim());
    Ok(())
}

/// Makes system calls of a running process fail by tracing it. Detaches when dropped.
#[derive(Debug)]
pub(super) struct Tracer(Child);

impl Tracer {
    /// Makes these system calls of a process and its threads fail with an error from now on.
    pub(super) fn attach(pid: u32, calls: &str, error: &str) -> anyhow::Result<Self> {
        let (trace, inject) = (format!("trace={calls}"), format!("inject={calls}:error={error}"));
        let child = Command::new("strace")
            .args(["-f", "-qq", "-o", "/dev/null", "-e", &trace, "-e", &inject, "-p", &pid.to_string()])
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn();
        Ok(Self(child.context("cannot run strace")?))
    }

    /// Returns true if processes can be traced here.
    pub(super) fn works() -> bool {
        Command::new("strace")
            .args(["-qq", "-o", "/dev/null", "true"])
            .stdin(Stdio::null())
            .status()
            .is_ok_and(|s| s.success())
    }
}

impl Drop for Tracer {
    fn drop(&mut self) {
        // SIGTERM makes strace detach from the process. SIGKILL does the same but may leave the process stopped.
        let pid = self.0.id().to_string();
        if run("kill", &["-TERM", &pid], None).is_err() || self.0.wait().is_err() {
            crate::log("strace had ended already");
        }
    }
}
