//! An ffprobe or ffmpeg that takes as long as a test needs.

use std::{
    fs::{self, Permissions},
    os::unix::fs::PermissionsExt as _,
};

use tempfile::TempDir;

/// Runs the installed program, but waits while it is paused. The service needs `--sandbox off` and this `PATH`.
#[derive(Debug)]
pub struct PausableProgram {
    /// The value of `PATH` for the service.
    pub path: String,
    dir: TempDir,
}

impl PausableProgram {
    /// Creates an ffprobe. It is not paused.
    pub fn ffprobe() -> Self {
        Self::install("ffprobe", "*")
    }

    /// Creates an ffmpeg whose pauses affect only the chunks of ladders. It is not paused.
    pub fn ladder() -> Self {
        Self::install("ffmpeg", "*-keyint_min*")
    }

    /// Only runs whose arguments match the shell's `pattern` can pause.
    fn install(name: &str, pattern: &str) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let (program, installed) = (dir.path().join(name), std::env::var("PATH").unwrap());
        let script = format!(
            "#!/bin/sh\nPATH='{installed}' dir='{}'\ncase \"$*\" in {pattern}) ;; *) exec {name} \"$@\" ;; esac\n\
             if [ -e \"$dir/paused\" ]; then : >\"$dir/runs/$$\"; fi\n\
             while [ -e \"$dir/paused\" ]; do sleep 0.1; done\nexec {name} \"$@\"\n",
            dir.path().display()
        );
        fs::write(&program, script).unwrap();
        fs::create_dir(dir.path().join("runs")).unwrap();
        fs::set_permissions(&program, Permissions::from_mode(0o755)).unwrap();
        Self { path: format!("{}:{installed}", dir.path().display()), dir }
    }

    /// Pauses all runs that begin from now on.
    pub fn pause(&self) {
        fs::write(self.dir.path().join("paused"), "").unwrap();
    }

    /// Continues all runs.
    pub fn resume(&self) {
        fs::remove_file(self.dir.path().join("paused")).unwrap();
    }

    /// The number of runs that have been paused.
    pub fn paused_runs(&self) -> usize {
        // Each run creates an empty file, because the service does not let ffprobe write anything.
        fs::read_dir(self.dir.path().join("runs")).unwrap().count()
    }
}
