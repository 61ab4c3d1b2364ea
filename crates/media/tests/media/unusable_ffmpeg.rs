//! An ffmpeg that would fail on every video is refused at the start, with the cause.

use std::{os::unix::fs::PermissionsExt as _, path::Path};

use triton_media::{
    Pipeline, Settings,
    sandbox::{Sandbox, SandboxMode},
};

use crate::test_bench::LAUNCHER;

/// Returns the reason why a shell script in `directory` is refused as ffmpeg.
async fn refusal(directory: &Path, script: &str, sandbox: Sandbox) -> String {
    let ffmpeg = directory.join("ffmpeg");
    // A refusal does not wait for the other runs of an earlier script, and Linux refuses writes to a file while it starts it.
    std::fs::remove_file(&ffmpeg).ok();
    std::fs::write(&ffmpeg, format!("#!/bin/sh\n{script}\n")).unwrap();
    std::fs::set_permissions(&ffmpeg, std::fs::Permissions::from_mode(0o755)).unwrap();
    Pipeline::detect(Settings { ffmpeg, sandbox, ..Settings::default() }).await.unwrap_err().to_string()
}

#[tokio::test]
async fn old_ffmpeg_is_refused_with_the_version_needed() {
    let directory = tempfile::tempdir().unwrap();
    for (version, library) in [("4.4.2", "58.134.100"), ("5.0.3", "59. 18.100")] {
        let script = format!("printf 'ffmpeg version {version} Copyright\\n  libavcodec     {library}\\n' >&2");
        let refusal = refusal(directory.path(), &script, Sandbox::none()).await;
        assert!(refusal.contains(version) && refusal.contains("5.1 or later"), "{refusal}");
    }
}

#[tokio::test]
async fn message_names_the_sandbox_only_if_it_blocks_ffmpeg() {
    let directory = tempfile::tempdir().unwrap();
    let sandbox = Sandbox::detect(SandboxMode::Required, LAUNCHER.into(), directory.path().to_owned()).await.unwrap();
    let library = directory.path().join("library");
    let script = format!(". {}", library.display());
    let missing = refusal(directory.path(), &script, sandbox.clone()).await;
    assert!(missing.contains("does not run") && !missing.contains("--sandbox"), "{missing}");
    std::fs::write(library, "").unwrap();
    let blocked = refusal(directory.path(), &script, sandbox).await;
    assert!(blocked.contains("--sandbox") && blocked.contains("/usr/local"), "{blocked}");
}
