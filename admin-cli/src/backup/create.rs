//! `tritonctl backup create`.
//!
//! It takes the records of one moment, and copies the files that they name. If one of them was deleted meanwhile, it
//! takes newer records and copies the few files that are new. So a backup always shows one moment completely.

use std::{
    cell::{Cell, RefCell},
    collections::HashMap,
    os::unix::fs::PermissionsExt as _,
    path::PathBuf,
    time::Duration,
};

use bytes::Bytes;
use clap::{Args, builder::BoolishValueParser};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde::Serialize;
use triton_api::{
    BlobKey,
    rest::backup::{BackupFile, BackupQuery, BlobSum, DESTINATION_CHARS_MAX, Installation, LastBackup, disk_id},
};

use super::{
    content::ContentWriter,
    counted,
    destination::{BACKUPS, Destination, Found, VIDEOS},
    lock,
    record_file::RecordFile,
    stored_file::{self, FileError, path_id, stored_bytes_min, sums_name},
    summary::{self, Summary},
    workload::{Fault, FileWork, PIECE_BYTES, VIDEOS_AT_ONCE, Workload},
};
use crate::{connection::Session, failure::Failure, quantities, retry_budget::RetryBudget};

/// The maximum number of times that the records are taken.
const ROUNDS_MAX: u32 = 20;
/// With more files that the server cannot read, its storage has failed as a whole.
const UNREADABLE_FILES_MAX: u32 = 16;
/// The maximum number of small blobs of one file that are requested at once.
const BLOBS_AT_ONCE: u64 = 4;
/// S3 allows 10,000 parts. The rest is for the bytes that the records do not know.
const PARTS_MAX: u64 = 9_000;
const RETRY_PAUSE: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy, Args)]
pub(super) struct Options {
    /// Also copy the encoded files. They need more space, but restored videos play at once
    #[arg(long, env = "TRITON_BACKUP_RENDITIONS", value_parser = BoolishValueParser::new())]
    renditions: bool,
    /// Read the files that DEST already has, and copy the damaged ones again
    #[arg(long)]
    recheck: bool,
    /// Continue the backups of another installation, which this one replaces, or begin anew in an emptied DEST
    #[arg(long)]
    take_over: bool,
}

#[derive(Debug, Serialize)]
struct Report {
    #[serde(flatten)]
    summary: Summary,
    copied_files: u64,
    copied_bytes: u64,
    missing: Vec<Fault>,
}

pub(super) async fn run(session: &Session, destination: &Destination, options: Options) -> Result<(), Failure> {
    // A key that does not fit must not even begin a backup on the server.
    destination.owner().await?;
    check_key_is_elsewhere(destination)?;
    let installation = session.client.begin_backup().await?;
    // The first check protects the files of others from the lock's cleaning. The second one decides.
    is_owner(destination, &installation, options).await?;
    destination.check_apart_from_storage().await?;
    let disk = destination.dir.as_deref().and_then(disk_id);
    let on_video_disk = disk.as_ref().zip(installation.video_disk.as_ref()).map(|(backups, videos)| backups == videos);
    if on_video_disk == Some(true) {
        let advice = "If it breaks, you lose both. Choose another disk, or S3";
        session.output.note(&format!("Warning: {destination} is on the same disk as the videos. {advice}."));
    }
    let create = || async {
        if !is_owner(destination, &installation, options).await? {
            destination.set_owner(installation.id).await?;
        }
        destination.check_private().await?;
        Copier::new(session, destination, options).back_up().await
    };
    let report = lock::locked(destination, session.output, || Box::pin(create())).await?;
    let folder = destination.dir.as_ref().and_then(|dir| dir.join(BACKUPS).metadata().ok());
    if folder.is_some_and(|folder| folder.permissions().mode() & 0o007 != 0) {
        session.output.note(&format!("Warning: other users of this machine can read the backups in {destination}."));
    }
    session.output.show(&report, |report| render(report, destination))?;
    let Summary { taken_at, videos, bytes, missing_files, .. } = report.summary;
    if missing_files > 0 {
        return Err(Failure::Failed(format!(
            "The backup has everything except {} that the server cannot read. Check `tritonctl doctor`. If a video is \
             lost for good, delete it with --now, and upload it again.",
            counted(missing_files, "file")
        )));
    }
    let destination = destination.to_string().chars().take(DESTINATION_CHARS_MAX).collect();
    session.client.report_backup(&LastBackup { taken_at, destination, videos, bytes, on_video_disk }).await?;
    Ok(())
}

fn check_key_is_elsewhere(destination: &Destination) -> Result<(), Failure> {
    let key_file = destination.key.as_ref().and_then(|key| key.file.canonicalize().ok());
    if key_file.zip(destination.dir.as_ref()).is_some_and(|(key_file, dir)| key_file.starts_with(dir)) {
        let advice = "Everybody who gets the backups could read them. Move the key elsewhere";
        return Err(Failure::Failed(format!("The key file is inside {destination}. {advice}.")));
    }
    Ok(())
}

/// Returns true if the destination belongs to this installation, and false if it may take it.
async fn is_owner(destination: &Destination, installation: &Installation, options: Options) -> Result<bool, Failure> {
    let refusal = match destination.owner().await? {
        Found::Good(owner) if owner.installation == installation.id => return Ok(true),
        Found::Good(_) | Found::Damaged if options.take_over => return Ok(false),
        Found::Good(_) => {
            "belongs to another installation. If this one replaces it, as after a restore, add --take-over. Otherwise \
             choose another destination"
        }
        Found::Damaged => "has a damaged tritontube-backup.json. If these backups are yours, add --take-over",
        Found::Missing if options.take_over && !summary::numbers(destination).await?.is_empty() => return Ok(false),
        Found::Missing if !options.take_over && installation.last_destination == Some(destination.to_string()) => {
            "had the last backup, but has none now. If its disk is not mounted, mount it. To begin anew there, add \
             --take-over"
        }
        Found::Missing => {
            let mut files = stream::iter([BACKUPS, VIDEOS]).flat_map(|name| destination.store.list(Some(&name.into())));
            // The library does not list every file of a directory.
            let has_folder = |dir: &PathBuf| [BACKUPS, VIDEOS].iter().any(|name| dir.join(name).exists());
            let first = files.try_next().await.map_err(|error| destination.failed("list", &error))?;
            if first.is_none() && !destination.dir.as_ref().is_some_and(has_folder) {
                return Ok(false);
            }
            "already has a folder `videos` or `backups` with other files. Choose an empty directory or prefix"
        }
    };
    Err(Failure::Failed(format!("{destination} {refusal}.")))
}

fn render(report: &Report, destination: &Destination) -> String {
    let Summary { number, videos, people, bytes, .. } = report.summary;
    let people = if people == 1 { "1 person".to_owned() } else { format!("{people} people") };
    let kind = if destination.key.is_some() { "Encrypted backup" } else { "Backup" };
    format!(
        "{kind} {number} in {destination} has {} and {people} ({}). Copied {} ({}).{}",
        counted(videos, "video"),
        quantities::bytes(bytes),
        counted(report.copied_files, "new file"),
        quantities::bytes(report.copied_bytes),
        Fault::table(&report.missing)
    )
}

struct Copier<'a> {
    session: &'a Session,
    destination: &'a Destination,
    options: Options,
    /// The length of each file that the destination has, or the reason why the server did not deliver it.
    known: RefCell<HashMap<u128, Result<u64, &'static str>>>,
    /// The number of files and of bytes that were copied.
    copied: Cell<(u64, u64)>,
    unreadable_files: Cell<u32>,
}

/// The files of one set of records.
#[derive(Default)]
struct Round {
    videos: u64,
    bytes: u64,
    missing: Vec<Fault>,
    /// True if a file is missing that was not missing before. Somebody may have deleted it just now.
    has_new_fault: bool,
}

impl<'a> Copier<'a> {
    fn new(session: &'a Session, destination: &'a Destination, options: Options) -> Self {
        let (known, copied, unreadable_files) = Default::default();
        Self { session, destination, options, known, copied, unreadable_files }
    }

    async fn back_up(&self) -> Result<Report, Failure> {
        let number = summary::numbers(self.destination).await?.last().map_or(1, |last| last + 1);
        let renditions = self.options.renditions;
        let query = BackupQuery { renditions, keys: self.destination.key.is_some() };
        let mut rounds = 0;
        let (mut records, Round { videos, bytes, missing, .. }) = loop {
            let mut records = RecordFile::of_server(self.session, query).await?;
            let (round, workload) =
                (RefCell::default(), Workload::new("Backing up", self.destination, records.bytes_min));
            let videos = records.videos().await?;
            videos.try_for_each_concurrent(VIDEOS_AT_ONCE, |files| self.copy_video(files, &workload, &round)).await?;
            let round: Round = round.into_inner();
            rounds += 1;
            if !round.has_new_fault || rounds == ROUNDS_MAX {
                break (records, round);
            }
        };
        records.save(self.destination, number).await?;
        let (taken_at, people, records_blake3) = (records.header.exported_at, records.people, records.blake3);
        // A restore makes encoded files again.
        let missing_files = missing.iter().filter(|fault| !fault.is_encoded).count() as u64;
        let summary = Summary { number, taken_at, videos, people, bytes, renditions, missing_files, records_blake3 };
        self.destination.write_json(&Summary::name(number), &summary).await?;
        let (copied_files, copied_bytes) = self.copied.get();
        Ok(Report { summary, copied_files, copied_bytes, missing })
    }

    async fn copy_video(
        &self,
        files: Vec<BackupFile>,
        workload: &Workload,
        round: &RefCell<Round>,
    ) -> Result<(), Failure> {
        let known = |file: &BackupFile| self.known.borrow().get(&path_id(&file.path)).copied();
        let mut stored = HashMap::new();
        if let Some(file) = files.iter().find(|file| known(file).is_none()) {
            let listed = self.destination.list(&format!("{VIDEOS}/{}", file.video_id).into()).await?;
            stored.extend(listed.into_iter().map(|file| (file.location, file.size)));
        }
        for file in &files {
            let outcome = if let Some(outcome) = known(file) {
                workload.skip(file);
                outcome
            } else {
                let name = self.destination.name_of(file);
                let has_sums = stored.contains_key(&self.destination.locate(&sums_name(name)));
                let stored_bytes = stored.get(&self.destination.locate(name)).filter(|_| has_sums);
                let outcome = match self.copy_if_needed(file, stored_bytes.copied(), workload).await {
                    Ok(len_bytes) => Ok(len_bytes),
                    Err(FileError::Fault(cause)) => Err(cause),
                    Err(FileError::Fatal(failure)) => return Err(failure),
                };
                round.borrow_mut().has_new_fault |= outcome.is_err();
                self.known.borrow_mut().insert(path_id(&file.path), outcome);
                outcome
            };
            match outcome {
                Ok(len_bytes) => round.borrow_mut().bytes += len_bytes,
                Err(cause) => round.borrow_mut().missing.push(Fault::new(file, cause)),
            }
        }
        round.borrow_mut().videos += 1;
        Ok(())
    }

    /// Returns the length of the file in the destination.
    async fn copy_if_needed(
        &self,
        file: &BackupFile,
        stored_bytes: Option<u64>,
        workload: &Workload,
    ) -> Result<u64, FileError> {
        let least_bytes = stored_bytes_min(self.destination, file.len_bytes_min);
        if let Some(len_bytes) = stored_bytes.filter(|len| !self.options.recheck && *len >= least_bytes) {
            workload.skip(file);
            return Ok(len_bytes);
        }
        let mut work = workload.begin(file).await;
        if stored_bytes.is_some() {
            match stored_file::check(self.destination, file, &mut work).await {
                Err(FileError::Fault(_)) => {}
                checked => return checked,
            }
        }
        let name = self.destination.name_of(file);
        let mut writer = ContentWriter::new(self.destination, name, PIECE_BYTES.max(file.len_bytes_min / PARTS_MAX))?;
        let sums = match self.copy_blobs(file, &mut writer, &mut work).await {
            Ok(sums) => sums,
            Err(error) => {
                writer.abort().await;
                return Err(error);
            }
        };
        let len_bytes = writer.finish().await?;
        self.destination.write_json(&sums_name(name), &sums).await?;
        let (files, bytes) = self.copied.get();
        self.copied.set((files + 1, bytes + len_bytes));
        Ok(len_bytes)
    }

    async fn copy_blobs(
        &self,
        file: &BackupFile,
        writer: &mut ContentWriter<'_>,
        work: &mut FileWork<'_>,
    ) -> Result<Vec<BlobSum>, FileError> {
        let at_once = usize::try_from((PIECE_BYTES / file.blob_bytes_max.max(1)).clamp(1, BLOBS_AT_ONCE)).unwrap_or(1);
        let mut blobs = stream::iter(file.blobs()).map(|key| self.fetch(key)).buffered(at_once);
        let (mut sums, mut cached_bytes) = (Vec::new(), 0);
        while let Some((sum, pieces)) = blobs.try_next().await? {
            writer.write(pieces).await?;
            cached_bytes += sum.len_bytes;
            if cached_bytes >= PIECE_BYTES {
                self.destination.write_back(self.destination.name_of(file)).await;
                cached_bytes = 0;
            }
            work.advance(sum.len_bytes);
            sums.push(sum);
        }
        Ok(sums)
    }

    /// Waits for a server that restarts.
    async fn fetch(&self, key: BlobKey) -> Result<(BlobSum, Vec<Bytes>), FileError> {
        let (client, mut budget) = (&self.session.client, RetryBudget::default());
        loop {
            let error = match client.blob(key.clone()).await {
                Ok(blob) => return Ok(blob),
                Err(error) if error.is_not_found() => return Err(FileError::Fault("the server has lost it")),
                Err(error) => error,
            };
            if let Err(failure) = budget.spend(error) {
                // One unreadable blob must not keep all other videos from being saved.
                self.unreadable_files.update(|files| files + 1);
                let is_alone = self.unreadable_files.get() <= UNREADABLE_FILES_MAX && client.nodes().await.is_ok();
                return Err(if is_alone { FileError::Fault("the server cannot read it") } else { failure.into() });
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }
}
