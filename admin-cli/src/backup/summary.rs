//! The summary of a backup. It is written last, so a backup exists only when all its files do.

use jiff::{Timestamp, tz::TimeZone};
use object_store::path::Path;
use serde::{Deserialize, Serialize};
use triton_api::{BlobHash, Page};

use super::{
    counted,
    destination::{BACKUPS, Destination, Found},
};
use crate::{failure::Failure, output::Output, quantities, table};

pub(super) const SUMMARY_FILE: &str = "backup.json";

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Summary {
    /// Backups are numbered, so that a wrong clock cannot change their order.
    pub(super) number: u64,
    /// The moment whose state it contains.
    pub(super) taken_at: Timestamp,
    pub(super) videos: u64,
    pub(super) people: u64,
    /// The size of all its files, including those that it shares with other backups.
    pub(super) bytes: u64,
    /// True if it contains the encoded files.
    pub(super) renditions: bool,
    /// The number of uploaded files that the server could not deliver. A complete backup has none.
    pub(super) missing_files: u64,
    /// The hash in the last line of its records.
    pub(super) records_blake3: BlobHash,
}

impl Summary {
    pub(super) fn name(number: u64) -> String {
        format!("{BACKUPS}/{number:06}/{SUMMARY_FILE}")
    }

    pub(super) fn records_name(number: u64) -> String {
        format!("{BACKUPS}/{number:06}/records.jsonl")
    }

    /// `None` if the summary is damaged.
    pub(super) async fn read(destination: &Destination, number: u64) -> Result<Option<Self>, Failure> {
        match destination.read_json::<Self>(&Self::name(number)).await? {
            Found::Good(summary) => Ok(Some(summary).filter(|summary| summary.number == number)),
            Found::Damaged => Ok(None),
            Found::Missing => Err(Failure::NotFound(format!(
                "There is no backup {number} in {destination}. `tritonctl backup list` shows the numbers."
            ))),
        }
    }

    /// The time in the zone of this machine.
    pub(super) fn local_time(&self) -> String {
        self.taken_at.to_zoned_datetime(TimeZone::system()).strftime("%Y-%m-%d %H:%M %Z").to_string()
    }
}

/// The numbers of all backups, in ascending order.
pub(super) async fn numbers(destination: &Destination) -> Result<Vec<u64>, Failure> {
    destination.owner().await?;
    let files = destination.list(&BACKUPS.into()).await?;
    let is_summary = |name: &str| name.rsplit('/').next() == Some(SUMMARY_FILE);
    let summaries = files.iter().filter(|file| destination.name_at(&file.location).is_some_and(is_summary));
    let mut numbers: Vec<u64> = summaries.filter_map(|file| number_of(&file.location)).collect();
    numbers.sort_unstable();
    Ok(numbers)
}

/// Like [`numbers`], but fails if there is no backup.
pub(super) async fn some_numbers(destination: &Destination) -> Result<Vec<u64>, Failure> {
    let none = || Failure::NotFound(format!("There is no finished backup in {destination}."));
    Some(numbers(destination).await?).filter(|numbers| !numbers.is_empty()).ok_or_else(none)
}

/// The number of the backup to which a file in `backups` belongs.
pub(super) fn number_of(path: &Path) -> Option<u64> {
    path.parts().nth(1)?.as_ref().parse().ok()
}

/// `tritonctl backup list`.
pub(super) async fn show_all(output: Output, destination: &Destination) -> Result<(), Failure> {
    let mut items = Vec::new();
    for number in numbers(destination).await? {
        match Summary::read(destination, number).await? {
            Some(summary) => items.push(summary),
            None => output.note(&format!("Backup {number} is damaged, and is not listed.")),
        }
    }
    output.show(&Page { items, next_cursor: None }, |page| {
        let mut table =
            table::with_headings(&[">BACKUP", "TAKEN", ">VIDEOS", ">PEOPLE", ">SIZE", "RENDITIONS", "STATE"]);
        for summary in &page.items {
            let state = match summary.missing_files {
                0 => "complete".to_owned(),
                missing => format!("lacks {}", counted(missing, "file")),
            };
            let [number, videos, people] = [summary.number, summary.videos, summary.people].map(|n| n.to_string());
            let (size, renditions) = (quantities::bytes(summary.bytes), if summary.renditions { "yes" } else { "no" });
            table::add(&mut table, [number, summary.local_time(), videos, people, size, renditions.to_owned(), state]);
        }
        table::render(&table, &format!("There is no backup in {destination}."))
    })
}
