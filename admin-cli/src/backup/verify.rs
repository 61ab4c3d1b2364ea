//! `tritonctl backup verify`.

use std::{cell::RefCell, collections::HashSet};

use futures_util::TryStreamExt as _;
use serde::Serialize;
use triton_api::rest::backup::BackupFile;

use super::{
    counted,
    destination::{Destination, Found},
    record_file::RecordFile,
    stored_file::{self, FileError, path_id},
    summary::{self, Summary},
    workload::{Fault, VIDEOS_AT_ONCE, Workload},
};
use crate::{failure::Failure, output::Output, quantities};

#[derive(Debug, Default, Serialize)]
struct Report {
    backups: Vec<u64>,
    /// The backups whose records cannot be restored.
    damaged_backups: Vec<u64>,
    good_files: u64,
    good_bytes: u64,
    damaged: Vec<Fault>,
    /// Backups share most of their files, which are read once.
    #[serde(skip)]
    seen: HashSet<u128>,
}

pub(super) async fn run(output: Output, destination: &Destination, backup: Option<u64>) -> Result<(), Failure> {
    let all = summary::some_numbers(destination).await?;
    let backups = backup.map_or(all, |number| vec![number]);
    let report = RefCell::new(Report { backups: backups.clone(), ..Report::default() });
    for number in backups.into_iter().rev() {
        let records = match Summary::read(destination, number).await? {
            Some(summary) => RecordFile::of_backup(destination, &summary).await?,
            None => None,
        };
        let Some(mut records) = records else {
            report.borrow_mut().damaged_backups.push(number);
            continue;
        };
        let workload = Workload::new(&format!("Verifying backup {number}"), destination, records.bytes_min);
        let check = |files| check_video(destination, files, &workload, &report);
        records.videos().await?.try_for_each_concurrent(VIDEOS_AT_ONCE, check).await?;
    }
    let report = report.into_inner();
    output.show(&report, render)?;
    let advice = if report.damaged.iter().any(|fault| fault.is_encoded) {
        "Some files are damaged. `tritonctl backup create DEST --recheck --renditions` copies them again if the server \
         still has them."
    } else if !report.damaged.is_empty() {
        "Some files are damaged. `tritonctl backup create DEST --recheck` copies them again if the server still has them."
    } else if !report.damaged_backups.is_empty() {
        "Some backups are damaged. Create a new one. The others can still be restored."
    } else if !matches!(destination.owner().await?, Found::Good(_)) {
        "tritontube-backup.json is damaged or missing. `tritonctl backup create DEST --take-over` writes it again."
    } else {
        return Ok(());
    };
    Err(Failure::Failed(advice.to_owned()))
}

async fn check_video(
    destination: &Destination,
    files: Vec<BackupFile>,
    workload: &Workload,
    report: &RefCell<Report>,
) -> Result<(), Failure> {
    for file in &files {
        if !report.borrow_mut().seen.insert(path_id(&file.path)) {
            workload.skip(file);
            continue;
        }
        let checked = stored_file::check(destination, file, &mut workload.begin(file).await).await;
        let mut report = report.borrow_mut();
        match checked {
            Ok(len_bytes) => {
                (report.good_files, report.good_bytes) = (report.good_files + 1, report.good_bytes + len_bytes);
            }
            Err(FileError::Fault(cause)) => report.damaged.push(Fault::new(file, cause)),
            Err(FileError::Fatal(failure)) => return Err(failure),
        }
    }
    Ok(())
}

fn render(report: &Report) -> String {
    let backups = counted(report.backups.len() as u64, "backup");
    let files = format!("{} ({})", counted(report.good_files, "good file"), quantities::bytes(report.good_bytes));
    let verdict = if report.damaged.is_empty() && report.damaged_backups.is_empty() { ", and no damage" } else { "" };
    let records = report.damaged_backups.iter().map(|number| format!("\nThe records of backup {number} are damaged."));
    format!(
        "Read {backups}: {files}{verdict}.{}{}",
        records.collect::<Vec<_>>().concat(),
        Fault::table(&report.damaged)
    )
}
