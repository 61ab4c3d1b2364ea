//! The progress of a video that comes from a row of an imported table.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{BlobHash, Language, UserId, VideoId, rest::video::Visibility};

use crate::{VideoAccess, VideoRecord, record_key::digest};

const CAPTIONS_MAX: usize = 100;

/// The part of a video's record that later runs of its import read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ImportRecord {
    pub old_id: Option<String>,
    pub fingerprint: Option<BlobHash>,
    /// Stands for all bytes of the row's file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub content_hash: Option<BlobHash>,
    /// The id of the row's file. Release 0.5.0 has not stored it, and the video's first file counts then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<VideoId>,
    /// The captions that it has got.
    pub captions: Vec<Language>,
    /// The names of the finished steps.
    done: Vec<String>,
    /// Stands for the owner, the audience and the home as the import has left them. So it notices every edit, also
    /// one of an older process.
    left_as: Option<String>,
}

/// A part of a row that is applied only once.
#[derive(Debug, Clone, Copy)]
pub enum ImportStep {
    Owner,
    Audience,
    Collection,
}

impl ImportStep {
    fn name(self) -> &'static str {
        match self {
            Self::Owner => "owner",
            Self::Audience => "audience",
            Self::Collection => "collection",
        }
    }
}

impl ImportRecord {
    /// Returns true if the step is finished.
    pub fn has(&self, step: ImportStep) -> bool {
        self.done.iter().any(|name| name == step.name())
    }

    /// Notes a finished step.
    pub fn finish(&mut self, step: ImportStep) {
        if !self.has(step) {
            self.done.push(step.name().to_owned());
        }
    }

    /// Lets a step happen again.
    pub fn reopen(&mut self, step: ImportStep) {
        self.done.retain(|name| name != step.name());
    }

    /// Notes captions that the video has got.
    pub fn add_captions(&mut self, languages: &[Language]) {
        for language in languages {
            if self.captions.len() < CAPTIONS_MAX && !self.captions.contains(language) {
                self.captions.push(language.clone());
            }
        }
    }

    /// Remembers the state after this change of the video.
    pub fn leave(&mut self, before: &VideoRecord, after: &VideoRecord, now: Timestamp) {
        let mut committed = after.clone();
        committed.end_lost_grants(before, now);
        self.left_as = Some(access_digest(&committed));
    }
}

impl VideoRecord {
    /// Returns true if it has the file of its row, and no other one is on its way.
    pub fn has_imported_file(&self) -> bool {
        let imported = self.import.as_ref().map_or(self.file_id(), |import| import.file.unwrap_or(self.id));
        imported == self.file_id() && self.replacement.is_none() && self.expected_files.is_none()
    }

    /// Returns true if nobody but an import has chosen its file, its owner, its audience and its home.
    pub fn is_left_to_import(&self, now: Timestamp) -> bool {
        if !self.has_imported_file() {
            return false;
        }
        if let Some(import) = &self.import {
            return import.left_as == Some(access_digest(self));
        }
        let is_shared = !self.access.users.is_empty() || !self.access.groups.is_empty();
        let has_guests = self.links.iter().any(|link| link.is_live(now));
        let is_in_collection = self.collection.is_some() || !self.loans.is_empty();
        self.visibility == Visibility::Private && !is_shared && !has_guests && !is_in_collection
    }
}

impl VideoAccess {
    /// Administrators may act as the owner of everything, but an import must not change other people's work.
    pub fn is_owned_by_other_than(&self, user: Option<UserId>) -> bool {
        self.owner.is_some() && self.owner != user
    }
}

/// With the epoch, it also changes if somebody shares the video and takes that back.
fn access_digest(video: &VideoRecord) -> String {
    let VideoAccess { owner, users, groups, epoch } = &video.access;
    digest(&[&serde_json::json!([video.visibility, owner, users, groups, epoch, video.collection]).to_string()])
}
