//! A service without `triton-speech`, as after `cargo install web-svc`.

use std::{fs, os::unix::fs::PermissionsExt as _, path::Path};

use triton_testkit::{Program, speech_model_dir};

use super::{DEADLINE, await_finding, await_transcription, service, upload};

/// Puts a script in the place of the program. The service must never see half of it.
fn install_script(program: &Path, commands: &str) {
    let draft = program.with_extension("draft");
    fs::write(&draft, format!("#!/bin/sh\n{commands}\n")).unwrap();
    fs::set_permissions(&draft, fs::Permissions::from_mode(0o755)).unwrap();
    fs::rename(draft, program).unwrap();
}

#[tokio::test]
async fn missing_or_unusable_program_is_explained_and_a_good_one_is_found_without_a_restart() {
    // Hard links need the file system of the build.
    let bin = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let (built, program) = (Path::new(env!("CARGO_BIN_EXE_web-svc")), bin.path().join("triton-speech"));
    let lonely = bin.path().join("web-svc");
    fs::hard_link(built, &lonely).unwrap();
    // The sandbox would not let a script start the real program.
    let moved = |web_svc: Program| web_svc.moved_to(lonely).env("TRITON_SANDBOX", "off");
    let web = service(speech_model_dir().to_str().unwrap(), moved).await;
    let id = upload(&web).await;
    await_finding(&web, "speech-program-missing", "triton-speech is missing. Install").await;
    web.ready(id, DEADLINE).await;

    install_script(&program, "exit 4");
    await_finding(&web, "speech-processor", "AVX2").await;
    install_script(&program, "echo 'libstdc++.so.6 is missing' >&2; exit 127");
    await_finding(&web, "speech-model-failed", "does not run: libstdc++.so.6 is missing").await;

    // Only a job notices this fault.
    let real = built.with_file_name("triton-speech");
    let passes_checks = format!(r#"case $1 in check | convert) exec '{}' "$@" ;; esac"#, real.display());
    install_script(&program, &format!("{passes_checks}; echo 'The model is damaged.' >&2; exit 3"));
    await_finding(&web, "speech-model-failed", "The model is damaged. If this lasts").await;

    fs::remove_file(&program).unwrap();
    fs::hard_link(real, &program).unwrap();
    await_transcription(&web, id).await;
}

#[tokio::test]
async fn folder_with_parakeet_needs_its_program_and_a_whisper_model() {
    let bin = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let lonely = bin.path().join("web-svc");
    fs::hard_link(env!("CARGO_BIN_EXE_web-svc"), &lonely).unwrap();
    install_script(&bin.path().join("triton-speech"), "exit 0");
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("config.json"), r#"{"model_type": "parakeet_tdt"}"#).unwrap();
    let web = service(folder.path().to_str().unwrap(), |web_svc| web_svc.moved_to(lonely)).await;
    await_finding(&web, "speech-model-failed", "whisper/config.json cannot be read").await;

    std::os::unix::fs::symlink(speech_model_dir(), folder.path().join("whisper")).unwrap();
    await_finding(&web, "speech-program-missing", "triton-parakeet is missing").await;
    install_script(&bin.path().join("triton-parakeet"), "exit 0");
    await_finding(&web, "speech-model-failed", "these files of a Parakeet model").await;
}
