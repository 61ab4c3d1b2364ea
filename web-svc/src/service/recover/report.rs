//! Tells the operator what a recovery has done.

use std::{fmt, path::PathBuf};

use jiff::Timestamp;
use triton_api::VideoId;

const CLOSED: &str = "Later changes are undone, so the site is closed, and all sessions have ended.\nSign in as an \
                      administrator, remove any access that you had removed since, and run `tritonctl site open`.";

/// The records with which a recovery began.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Origin {
    /// The catalog was good, or the records are in etcd.
    #[default]
    Current,
    /// The records were restored before the recovery.
    Older,
    /// A copy of this time.
    Copy(Timestamp),
    /// There was no good copy.
    Nothing,
}

#[derive(Debug, Default)]
pub(super) struct Report {
    pub(super) origin: Origin,
    /// The number of originals that became private videos.
    pub(super) adopted: u64,
    /// The number of current records that were older than their files.
    pub(super) corrected: u64,
    /// The number of videos that the copy has in the trash.
    pub(super) in_trash: u64,
    /// Videos whose original lacks a part.
    pub(super) incomplete: Vec<VideoId>,
    /// The videos that need a review, with their titles.
    pub(super) withheld: Vec<(VideoId, String)>,
    pub(super) was_migrating: bool,
    /// True if the marker in S3 does not match the recovered metadata.
    pub(super) needs_take_over: bool,
    /// The folder with the former catalog.
    pub(super) replaced: Option<PathBuf>,
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.origin {
            Origin::Current => writeln!(f, "The metadata is not damaged, and stays in use.")?,
            Origin::Older => writeln!(f, "The metadata is older than the storage. {CLOSED}")?,
            Origin::Copy(time) => {
                writeln!(f, "The catalog is now its copy of {} UTC. {CLOSED}", time.strftime("%Y-%m-%d %H:%M:%S"))?;
            }
            Origin::Nothing => writeln!(
                f,
                "There is no good copy of the catalog. The new one has no accounts, titles or links. If you have a \
                 backup, `tritonctl backup restore` brings them back in a new installation. Otherwise create the first \
                 administrator again; on a laptop, choose \"Protect this site\"."
            )?,
        }
        if let Some(folder) = &self.replaced {
            writeln!(f, "The former catalog is kept in {}.", folder.display())?;
        }
        match self.adopted {
            0 => writeln!(f, "No original needed a new video.")?,
            1 => writeln!(f, "1 original became a private video, which administrators can watch and share.")?,
            many => writeln!(f, "{many} originals became private videos, which administrators can watch and share.")?,
        }
        if self.corrected > 0 {
            writeln!(f, "Videos that got back a later cut, file or deletion: {}.", self.corrected)?;
        }
        if self.in_trash > 0 {
            writeln!(f, "Videos in the trash: {}. Within 30 days, take out those that should stay.", self.in_trash)?;
        }
        for id in &self.incomplete {
            writeln!(f, "Warning: a part of the original of {id} is missing. Only the bytes before it are used.")?;
        }
        for (id, title) in &self.withheld {
            writeln!(f, "Withheld, because its last edit is uncertain: {title:?}. Check and release it at /v/{id}")?;
        }
        if self.was_migrating {
            writeln!(f, "Warning: a rebalance was running. Repeat your last `tritonctl node` command.")?;
        }
        if self.needs_take_over {
            writeln!(f, "Make sure that no other installation uses this prefix, and run `web-svc take-over`.")?;
        }
        Ok(())
    }
}
