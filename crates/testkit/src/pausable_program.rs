//! An ffprobe or ffmpeg that takes as long as a test needs.

use std::{
    fs::{self, Permissions},
    os::unix::fs::PermissionsExt as _,
};

use tempfile::TempDir;

/// The encoder of audio reads two channels of 48,000 floats.
const SAMPLE_BYTES_PER_S: u32 = 2 * 48_000 * 4;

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
        Self::install("ffprobe", "*", "hold;")
    }

    /// Creates an ffmpeg whose pauses affect only the chunks of ladders. It is not paused.
    pub fn ladder() -> Self {
        Self::install("ffmpeg", "*-keyint_min*", "hold;")
    }

    /// Creates an ffmpeg whose pauses affect only the encoding of audio, after about this time of it. It is not paused.
    pub fn audio_after(seconds: u32) -> Self {
        let bytes = seconds * SAMPLE_BYTES_PER_S;
        Self::install("ffmpeg", "*pipe:0*aac_low*", &format!("{{ head -c {bytes}; hold; cat; }} |"))
    }

    /// Only runs whose arguments match the shell's `pattern` can pause. Their command follows `prefix`, in which
    /// `hold` waits for the end of the pause.
    fn install(name: &str, pattern: &str, prefix: &str) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let (program, installed) = (dir.path().join(name), std::env::var("PATH").unwrap());
        let script = format!(
            "#!/bin/sh\nPATH='{installed}' dir='{}'\nwhile [ -s \"$dir/paused\" ]; do sleep 0.1; done\n\
             case \"$*\" in {pattern}) ;; *) exec {name} \"$@\" ;; esac\n\
             hold() {{ if [ -e \"$dir/paused\" ]; then : >\"$dir/runs/$$\"; fi\n\
             while [ -e \"$dir/paused\" ]; do sleep 0.1; done; }}\n{prefix} exec {name} \"$@\"\n",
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

    /// Like [`Self::pause`], but for any arguments.
    pub fn pause_everything(&self) {
        fs::write(self.dir.path().join("paused"), "everything").unwrap();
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
