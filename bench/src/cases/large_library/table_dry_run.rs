//! Compares the dry runs of two tables of videos.

use std::{
    fmt::Write as _,
    fs,
    path::Path,
    time::{Duration, Instant},
};

use anyhow::ensure;
use triton_testkit::{Program, WebService};

use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
};

const SIZES: [usize; 2] = [10_000, 100_000];
const OWNERS: usize = 20;
const COLLECTION_ROWS: usize = 50;
const ROUNDS_MAX: u32 = 3;
const DEADLINE: Duration = Duration::from_mins(30);

pub(in crate::cases) fn growth(bench: &Bench) -> anyhow::Result<Outcome> {
    let scratch = tempfile::tempdir_in(bench.scratch())?;
    let folder = scratch.path();
    let web = bench.runtime.block_on(WebService::start(&["--transcode-slots", "0"]));
    let tritonctl = |command: &str, file: &str| {
        let log = tempfile::NamedTempFile::new()?;
        let program = Program::ours("tritonctl", log.path()).env("XDG_CONFIG_HOME", folder);
        let mut process =
            program.args(["--server", &web.origin]).args(command.split(' ')).arg(folder.join(file)).start();
        ensure!(process.wait(DEADLINE).success(), "{:.2000}", process.log());
        Ok(process.log())
    };
    write_files(folder)?;
    tritonctl("user add admin --role admin --password-file", "password")?;
    tritonctl("login admin --password-file", "password")?;
    for owner in 0..OWNERS {
        tritonctl(&format!("user add teacher{owner} --role creator --group class{owner} --password-file"), "password")?;
    }
    let seconds_of = |rows: usize| {
        let began = Instant::now();
        let report = tritonctl("import --dry-run", &format!("{rows}.csv"))?;
        ensure!(report.contains(&format!("Would upload {rows} videos")), "the dry run has left out rows");
        Ok(began.elapsed().as_secs_f64())
    };
    let mut ratios = Vec::new();
    let mut times = Vec::new();
    for round in 0..bench.rounds.min(ROUNDS_MAX) {
        let small = seconds_of(SIZES[0])?;
        let large = seconds_of(SIZES[1])?;
        println!("round {round}: {small:.1} s and {large:.1} s");
        ratios.push(large / small);
        times.push(large);
    }
    let findings = [("table-growth", ratios), ("table-time", times)];
    let findings = findings.map(|(goal, values)| Finding { goal, value: Spread::of(values) });
    Ok(Outcome { findings: findings.into(), ..Outcome::default() })
}

fn write_files(folder: &Path) -> anyhow::Result<()> {
    fs::write(folder.join("password"), "a password for the benchmark")?;
    fs::write(folder.join("talk.en.vtt"), "WEBVTT")?;
    let mut table =
        "file,title,description,recorded_at,owner,collection,visibility,groups,captions,old_id\n".to_owned();
    for row in 1..=SIZES[1] {
        fs::write(folder.join(format!("{row}.mp4")), row.to_string())?;
        let course = row / COLLECTION_ROWS;
        let owner = course % OWNERS;
        write!(table, "{row}.mp4,Lesson {row},A lesson of the former platform,2024-03-01,")?;
        writeln!(table, "teacher{owner},Course {course},private,class{owner},talk.en.vtt,{row}")?;
        if SIZES.contains(&row) {
            fs::write(folder.join(format!("{row}.csv")), &table)?;
        }
    }
    Ok(())
}
