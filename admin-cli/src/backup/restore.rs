//! `tritonctl backup restore`. It sends the files first, and then the records of what has arrived.

use std::{cell::RefCell, collections::HashSet, time::Duration};

use bytes::Bytes;
use futures_util::TryStreamExt as _;
use reqwest::Body;
use serde::Serialize;
use tokio_util::io::ReaderStream;
use triton_api::{
    ProblemType,
    rest::backup::{BackupFile, RestoreQuery, Restored},
};
use triton_client::ClientError;

use super::{
    counted,
    destination::Destination,
    record_file::RecordFile,
    stored_file::{FileError, StoredFile},
    summary::{self, Summary},
    workload::{self, Fault, VIDEOS_AT_ONCE, Workload},
};
use crate::{connection::Session, failure::Failure, retry_budget::RetryBudget};

const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// The number of bytes of the records that are sent at a time.
const CHUNK_BYTES: usize = 256 * 1024;

#[derive(Debug, Serialize)]
struct Report {
    number: u64,
    /// Absent if the backup was restored before.
    #[serde(flatten)]
    restored: Option<Restored>,
    damaged: Vec<Fault>,
}

pub(super) async fn run(
    session: &Session,
    destination: &Destination,
    backup: Option<u64>,
    skip_damaged: bool,
) -> Result<(), Failure> {
    let newest = summary::some_numbers(destination).await?.pop();
    let number = backup.or(newest).unwrap_or_default();
    let damaged =
        || Failure::Failed(format!("The records of backup {number} are damaged. Name another backup after DEST."));
    let summary = Summary::read(destination, number).await?.ok_or_else(damaged)?;
    let mut records = RecordFile::of_backup(destination, &summary).await?.ok_or_else(damaged)?;
    let query = RestoreQuery { backup: records.blake3 };
    let mut report = Report { number, restored: None, damaged: Vec::new() };
    if !session.client.begin_restore(query).await.map_err(refused)?.finished {
        session.output.note(&format!("Restoring backup {number} of {}.", summary.local_time()));
        report.damaged = Sender { session, destination, query }.send_files(&mut records).await?;
        if !skip_damaged && report.damaged.iter().any(|fault| !fault.is_encoded) {
            return Err(Failure::Failed(format!(
                "The restore is not finished, because some files are damaged. Put good copies in their place, or add \
                 --skip-damaged to go on without them.{}",
                Fault::table(&report.damaged)
            )));
        }
        report.restored = Some(send_records(session, query, &mut records, &report.damaged).await?);
    }
    session.output.show(&report, |report| render(report, destination))
}

/// Signing in, which the usual advice suggests, would not help.
fn refused(error: ClientError) -> Failure {
    if error.problem_type() != Some(ProblemType::Unauthorized) {
        return error.into();
    }
    let advice = "A restore needs a new, empty installation. On a server, it also needs the cluster secret in \
                  TRITON_CLUSTER_SECRET_FILE. If this installation has your videos and accounts, its restore is finished.";
    Failure::Failed(advice.to_owned())
}

async fn send_records(
    session: &Session,
    query: RestoreQuery,
    records: &mut RecordFile,
    damaged: &[Fault],
) -> Result<Restored, Failure> {
    let _spinner = workload::spinner("Restoring the records");
    let paths: HashSet<&str> = damaged.iter().map(|fault| fault.path.as_str()).collect();
    // The server encodes a video again if it gets none of its encoded files.
    let unplayable = damaged.iter().filter(|fault| fault.is_encoded || is_original(fault));
    let unplayable: HashSet<_> = unplayable.map(|fault| fault.video_id).collect();
    let is_left_out =
        |file: &BackupFile| paths.contains(&*file.path) || (file.is_encoded && unplayable.contains(&file.video_id));
    let (file, hash) = records.without(is_left_out).await?;
    let body = Body::wrap_stream(ReaderStream::with_capacity(file, CHUNK_BYTES));
    Ok(session.client.restore_records(query, body, hash).await?)
}

fn is_original(fault: &Fault) -> bool {
    fault.path.split('/').nth(2).is_some_and(|name| name.starts_with("original"))
}

fn render(report: &Report, destination: &Destination) -> String {
    let Some(Restored { videos, videos_to_encode, people }) = report.restored else {
        return format!("Backup {} was already restored here.", report.number);
    };
    let people = if people == 1 { "1 person".to_owned() } else { format!("{people} people") };
    let mut lines = vec![format!("Restored {} and {people}.", counted(videos, "video"))];
    if videos_to_encode > 0 {
        let videos = counted(videos_to_encode, "video");
        lines.push(format!("The server now encodes {videos} again. A video that somebody opens goes first."));
    }
    if !report.damaged.is_empty() {
        lines.push(format!("These files were left out:{}", Fault::table(&report.damaged)));
    }
    if report.damaged.iter().any(is_original) {
        let advice = "`web-svc recover` makes a private video of the intact beginning of each damaged original.";
        lines.push(advice.to_owned());
    }
    lines.push(
        "The site is closed. Remove any access that you have removed since this backup, then run `tritonctl site open`."
            .to_owned(),
    );
    let key = destination.key.as_ref().map_or_default(|key| format!(" --key-file {}", key.file.display()));
    lines
        .push(format!("To continue these backups, run `tritonctl backup create {destination}{key} --take-over` once."));
    lines.join("\n")
}

struct Sender<'a> {
    session: &'a Session,
    destination: &'a Destination,
    query: RestoreQuery,
}

impl Sender<'_> {
    /// Returns the files that are damaged.
    async fn send_files(&self, records: &mut RecordFile) -> Result<Vec<Fault>, Failure> {
        let (workload, damaged) =
            (Workload::new("Restoring", self.destination, records.bytes_min), RefCell::new(Vec::new()));
        let send_video = async |files: Vec<BackupFile>| {
            for file in &files {
                match self.send_file(file, &workload).await {
                    Ok(()) => {}
                    Err(FileError::Fault(cause)) => damaged.borrow_mut().push(Fault::new(file, cause)),
                    Err(FileError::Fatal(failure)) => return Err(failure),
                }
            }
            Ok(())
        };
        records.videos().await?.try_for_each_concurrent(VIDEOS_AT_ONCE, &send_video).await?;
        Ok(damaged.take())
    }

    async fn send_file(&self, file: &BackupFile, workload: &Workload) -> Result<(), FileError> {
        let mut work = workload.begin(file).await;
        let mut stored = StoredFile::open(self.destination, file).await?;
        // Blobs are sent in their order, so the last one proves that an earlier attempt has sent all of them.
        if let Some(last) = stored.sums.last()
            && self.session.client.has_blob(last).await
        {
            return Ok(());
        }
        while let Some((sums, content)) = stored.next().await? {
            let list = serde_json::to_vec(sums).map_err(|error| Failure::Failed(error.to_string()))?;
            let (batch, len_bytes) = ([&list, &b"\n"[..], &content].concat(), content.len() as u64);
            drop(content);
            self.send_batch(batch.into()).await?;
            work.advance(len_bytes);
        }
        Ok(())
    }

    /// Waits for a server that restarts.
    async fn send_batch(&self, batch: Bytes) -> Result<(), Failure> {
        let mut budget = RetryBudget::default();
        while let Err(error) = self.session.client.restore_blobs(self.query, batch.clone()).await {
            budget.spend(error)?;
            tokio::time::sleep(RETRY_PAUSE).await;
        }
        Ok(())
    }
}
