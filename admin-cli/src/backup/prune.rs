//! `tritonctl backup prune`. It deletes summaries first and files last, so an interruption leaves no broken backup.

use std::{collections::HashSet, future::ready, num::NonZeroUsize};

use futures_util::TryStreamExt as _;
use serde::Serialize;
use triton_api::{VideoId, rest::backup::BackupFile};

use super::{
    counted,
    destination::{BACKUPS, Destination, VIDEOS},
    lock,
    record_file::RecordFile,
    stored_file::{SUMS_SUFFIX, path_id},
    summary::{self, Summary},
    workload::{self, VIDEOS_AT_ONCE},
};
use crate::{failure::Failure, output::Output, quantities};

#[derive(Debug, Default, Serialize)]
struct Report {
    kept: Vec<u64>,
    deleted: Vec<u64>,
    freed_bytes: u64,
}

pub(super) async fn run(
    output: Output,
    destination: &Destination,
    keep: NonZeroUsize,
    force: bool,
) -> Result<(), Failure> {
    // A directory without backups is not ours to clean.
    summary::some_numbers(destination).await?;
    let report = lock::locked(destination, output, || Box::pin(prune(destination, keep, force))).await?;
    output.show(&report, |report| {
        let [deleted, kept] = [&report.deleted, &report.kept].map(|numbers| counted(numbers.len() as u64, "backup"));
        format!("Deleted {deleted}, and freed {}. Kept {kept}.", quantities::bytes(report.freed_bytes))
    })
}

async fn prune(destination: &Destination, keep: NonZeroUsize, force: bool) -> Result<Report, Failure> {
    let (mut report, mut complete) = (Report::default(), 0);
    let (mut needed, mut newest) = (HashSet::new(), None::<(u64, HashSet<VideoId>)>);
    for number in summary::some_numbers(destination).await?.into_iter().rev() {
        let is_kept = complete < keep.get();
        let summary = Summary::read(destination, number).await?;
        let mut videos = HashSet::new();
        let is_whole = each_file(destination, summary.as_ref(), |file| {
            videos.insert(file.video_id);
            needed.extend(is_kept.then(|| path_id(destination.name_of(file))));
        });
        if !is_whole.await? {
            // Nobody knows which files it needs, and they may be the last copies of some videos.
            if !force {
                let advice = "so nothing was deleted. To delete it with the files that only it needs, add --force";
                return Err(Failure::Failed(format!("The records of backup {number} are damaged, {advice}.")));
            }
            report.deleted.push(number);
            continue;
        }
        // Incomplete backups stay while they are newer than the oldest one that counts.
        let counts = summary.is_some_and(|summary| summary.missing_files == 0);
        if is_kept {
            report.kept.push(number);
            complete += usize::from(counts);
            newest = newest.or_else(|| counts.then_some((number, videos)));
            continue;
        }
        report.deleted.push(number);
        if let Some((newest, kept)) = &newest
            && let lacking = videos.difference(kept).count()
            && 2 * lacking > videos.len()
            && !force
        {
            return Err(Failure::Failed(format!(
                "Backup {newest} lacks {lacking} of the {} in backup {number}, so nothing was deleted. If these videos \
                 were deleted on purpose, add --force.",
                counted(videos.len() as u64, "video")
            )));
        }
    }
    if complete == 0 {
        return Err(Failure::Failed(format!("No backup in {destination} is complete, so nothing was deleted.")));
    }
    report.freed_bytes = delete(destination, &report, &needed).await?;
    Ok(report)
}

/// Visits the files of a backup. Returns false if its records are damaged.
async fn each_file(
    destination: &Destination,
    summary: Option<&Summary>,
    mut visit: impl FnMut(&BackupFile),
) -> Result<bool, Failure> {
    let Some(summary) = summary else { return Ok(false) };
    let Some(mut records) = RecordFile::of_backup(destination, summary).await? else { return Ok(false) };
    let videos = records.videos().await?;
    videos.map_ok(|files| files.iter().for_each(&mut visit)).try_collect::<()>().await?;
    Ok(true)
}

/// Returns the number of bytes that were freed.
async fn delete(destination: &Destination, report: &Report, needed: &HashSet<u128>) -> Result<u64, Failure> {
    let (_spinner, mut freed_bytes) = (workload::spinner("Deleting"), 0);
    for number in &report.deleted {
        destination.delete(&destination.locate(&Summary::name(*number))).await?;
    }
    for file in destination.list(&BACKUPS.into()).await? {
        if summary::number_of(&file.location).is_some_and(|number| !report.kept.contains(&number)) {
            destination.delete(&file.location).await?;
            freed_bytes += file.size;
        }
    }
    let files = destination.store.list(Some(&VIDEOS.into())).map_err(|error| destination.failed("list", &error));
    let unneeded = files
        .try_filter(|file| ready(destination.name_at(&file.location).is_some_and(|name| is_unneeded(name, needed))));
    let deletes = unneeded.map_ok(|file| async move { destination.delete(&file.location).await.map(|()| file.size) });
    deletes.try_buffer_unordered(VIDEOS_AT_ONCE).try_fold(freed_bytes, |sum, bytes| ready(Ok(sum + bytes))).await
}

/// Only files in the folder of a video are ever deleted.
fn is_unneeded(path: &str, needed: &HashSet<u128>) -> bool {
    let is_of_video = path.split('/').nth(1).is_some_and(|folder| folder.parse::<VideoId>().is_ok());
    let is_needed = |path| needed.contains(&path_id(path));
    is_of_video && !is_needed(path) && !path.strip_suffix(SUMS_SUFFIX).is_some_and(is_needed)
}
