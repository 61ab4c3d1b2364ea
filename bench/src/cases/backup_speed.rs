//! Compares a backup with a plain copy of the same files, and an encrypted backup with a plain one.

use std::{
    fs,
    path::Path,
    process::Command,
    time::{Duration, Instant},
};

use anyhow::{Context as _, ensure};
use serde_json::Value;
use triton_testkit::{Program, WebService, clips};

use super::transcode::run;
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    process_usage::peak_resident_bytes,
    spread::Spread,
};

/// The sizes of the originals in MB, which add up to 2 GB.
const ORIGINALS_MB: [u32; 8] = [800, 400, 300, 200, 150, 100, 40, 10];
const ROUNDS_MAX: u32 = 5;
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Backs up 2 GB twice, and restores them.
pub(super) fn two_gigabytes(bench: &Bench) -> anyhow::Result<Outcome> {
    let scratch = tempfile::tempdir_in(bench.scratch())?;
    let [originals, target] = ["originals", "target"].map(|name| scratch.path().join(name));
    let web = filled_service(bench, &originals)?;
    let (mut ratios, mut copied_again, mut memory_mib) = (Vec::new(), Vec::new(), Vec::new());
    for round in 0..bench.rounds.min(ROUNDS_MAX) {
        let mut seconds = [0.0; 2];
        for side in [round % 2, 1 - round % 2] {
            fs::remove_dir_all(&target).ok();
            run(&mut Command::new("sync"))?;
            let began = Instant::now();
            if side == 0 {
                run(Command::new("cp").args(["-r", "--reflink=never"]).args([&originals, &target]))?;
                run(&mut Command::new("sync"))?;
                seconds[0] = began.elapsed().as_secs_f64();
                continue;
            }
            let (first, peak_mib) = tritonctl(&web, "create --take-over", &target, None)?;
            seconds[1] = began.elapsed().as_secs_f64();
            ensure!(first["copied_bytes"].as_u64() > Some(2_000_000_000), "{first}");
            copied_again.extend(tritonctl(&web, "create", &target, None)?.0["copied_bytes"].as_f64());
            memory_mib.push(peak_mib.max(tritonctl(&empty_service(bench), "restore", &target, None)?.1));
        }
        println!("round {round}: cp and sync {:.2} s, backup {:.2} s", seconds[0], seconds[1]);
        ratios.push(seconds[1] / seconds[0]);
    }
    let findings = [("backup", ratios), ("backup-again", copied_again), ("backup-memory", memory_mib)];
    let findings = findings.map(|(goal, values)| Finding { goal, value: Spread::of(values) });
    Ok(Outcome { findings: findings.into(), ..Outcome::default() })
}

/// Backs up 2 GB with and without a key, and restores the encrypted backup.
pub(super) fn encrypted(bench: &Bench) -> anyhow::Result<Outcome> {
    let scratch = tempfile::tempdir_in(bench.scratch())?;
    let [originals, target, key] = ["originals", "target", "key"].map(|name| scratch.path().join(name));
    let web = filled_service(bench, &originals)?;
    tritonctl(&web, "keygen", &key, None)?;
    let (mut ratios, mut memory_mib) = (Vec::new(), Vec::new());
    for round in 0..bench.rounds.min(ROUNDS_MAX) {
        let mut seconds = [0.0; 2];
        for is_encrypted in [round % 2 == 1, round % 2 == 0] {
            fs::remove_dir_all(&target).ok();
            run(&mut Command::new("sync"))?;
            let (key, began) = (is_encrypted.then_some(key.as_path()), Instant::now());
            let (report, peak_mib) = tritonctl(&web, "create --take-over", &target, key)?;
            seconds[usize::from(is_encrypted)] = began.elapsed().as_secs_f64();
            ensure!(report["copied_bytes"].as_u64() > Some(2_000_000_000), "{report}");
            if is_encrypted {
                memory_mib.push(peak_mib.max(tritonctl(&empty_service(bench), "restore", &target, key)?.1));
            }
        }
        println!("round {round}: plain {:.2} s, encrypted {:.2} s", seconds[0], seconds[1]);
        ratios.push(seconds[1] / seconds[0]);
    }
    let findings = [("backup-encrypted", ratios), ("backup-encrypted-memory", memory_mib)];
    let findings = findings.map(|(goal, values)| Finding { goal, value: Spread::of(values) });
    Ok(Outcome { findings: findings.into(), ..Outcome::default() })
}

fn empty_service(bench: &Bench) -> WebService {
    bench.runtime.block_on(WebService::start(&["--transcode-slots", "0"]))
}

/// Writes the originals into a new directory, and uploads them.
fn filled_service(bench: &Bench, originals: &Path) -> anyhow::Result<WebService> {
    fs::create_dir(originals)?;
    let web = empty_service(bench);
    for megabytes in ORIGINALS_MB {
        let clip = clips::padded_clip(originals, &format!("{megabytes}.mp4"), megabytes * 1_000_000);
        bench.runtime.block_on(web.upload(&clip));
    }
    Ok(web)
}

/// Runs `tritonctl backup`. Returns its report, and its peak memory in MiB.
fn tritonctl(web: &WebService, command: &str, destination: &Path, key: Option<&Path>) -> anyhow::Result<(Value, f64)> {
    let log = tempfile::NamedTempFile::new()?;
    let program = Program::ours("tritonctl", log.path()).args(["--json", "--server", &web.origin, "backup"]);
    let program = program.args(command.split(' '));
    let program = key.into_iter().fold(program, |program, key| program.arg("--key-file").arg(key));
    let (mut process, mut peak_bytes) = (program.arg(destination).start(), 0);
    while !process.has_ended() {
        peak_bytes = peak_resident_bytes(process.pid()).unwrap_or(peak_bytes);
        std::thread::sleep(POLL_INTERVAL);
    }
    let report = serde_json::from_str(&process.log()).with_context(|| process.log())?;
    Ok((report, f64::from(u32::try_from(peak_bytes / 1024)?) / 1024.0))
}
