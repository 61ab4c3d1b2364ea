//! Remembers the finished steps of earlier imports on this computer.
//!
//! The server shows that captions or a place in a collection are missing, but not why. With the history, a later run
//! completes what an interrupted one has left, and does not bring back what somebody has removed since.

use std::{
    collections::HashMap,
    fmt::Display,
    fs::{self, File},
    io::{self, Read as _, Write as _},
    os::unix::fs::OpenOptionsExt as _,
    str::FromStr,
};

use triton_api::{BlobHash, CollectionId, Language, VideoId, rest::account::User};

use super::StepError;
use crate::{connection::Session, failure::Failure, upload::state_folder};

#[derive(Debug, Clone, Copy)]
pub(super) enum Step<'a> {
    /// The bytes with this hash belong to a video.
    Bytes(BlobHash),
    /// Some of those bytes have this size.
    Size(u64),
    /// A file with this size and this first part has become a video. Release 0.6.0 has written this instead of `Bytes`.
    Upload(u64, BlobHash),
    /// The latest recording with this name. The result is JSON.
    Recording(BlobHash),
    /// The result is the hash of the first part of the file with this stamp.
    Start(BlobHash),
    /// The file with this stamp has become a video.
    File(BlobHash),
    /// The file with this stamp was read completely. The result is the hash of its content.
    Content(BlobHash),
    /// A watched folder has had a video in this state, and its import is complete.
    Watched(BlobHash),
    Captions(VideoId, &'a Language),
    /// The playlist with this key has become a collection.
    Collection(&'a str),
    /// The video has got its place in the playlist with this key.
    Place(&'a str, VideoId),
}

impl Step<'_> {
    fn key(self) -> String {
        match self {
            Self::Bytes(content) => format!("bytes/{content}"),
            Self::Size(len_bytes) => format!("size/{len_bytes}"),
            Self::Recording(name) => format!("recording/{name}"),
            Self::Start(stamp) => format!("start/{stamp}"),
            Self::Upload(len_bytes, start) => format!("upload/{len_bytes}/{start}"),
            Self::File(stamp) => format!("file/{stamp}"),
            Self::Content(stamp) => format!("content/{stamp}"),
            Self::Watched(state) => format!("watched/{state}"),
            Self::Captions(video, language) => format!("captions/{video}/{language}"),
            Self::Collection(playlist) => format!("collection/{}", BlobHash::of(playlist.as_bytes())),
            Self::Place(playlist, video) => format!("place/{}/{video}", BlobHash::of(playlist.as_bytes())),
        }
    }
}

/// The file has one line per step: its key, a space, and the id of its result.
#[derive(Debug, Default)]
pub(super) struct History {
    steps: HashMap<String, String>,
    file: Option<File>,
}

impl History {
    /// Each person has one history per server. An import also works without it.
    pub(super) fn open(session: &Session, user: Option<&User>, is_read_only: bool) -> Self {
        let owner = format!("{} {}", session.server(), user.map_or_default(|user| user.id.to_string()));
        Self::load(&BlobHash::of(owner.as_bytes()).to_string(), is_read_only).unwrap_or_else(|error| {
            if !is_read_only {
                session.output.note(&format!("Cannot keep a history of this import: {error}. Set XDG_STATE_HOME."));
            }
            Self::default()
        })
    }

    fn load(name: &str, is_read_only: bool) -> io::Result<Self> {
        let folder = state_folder()?.join("imports");
        if !is_read_only {
            fs::create_dir_all(&folder)?;
        }
        let mut options = File::options();
        let mut file =
            options.read(true).append(!is_read_only).create(!is_read_only).mode(0o600).open(folder.join(name))?;
        let mut text = String::new();
        file.read_to_string(&mut text)?;
        let steps = text.lines().filter_map(|line| line.split_once(' '));
        let steps = steps.map(|(key, result)| (key.to_owned(), result.to_owned())).collect();
        Ok(Self { steps, file: (!is_read_only).then_some(file) })
    }

    pub(super) fn has(&self, step: Step<'_>) -> bool {
        self.steps.contains_key(&step.key())
    }

    pub(super) fn result<Id: FromStr>(&self, step: Step<'_>) -> Option<Id> {
        self.steps.get(&step.key())?.parse().ok()
    }

    /// Calls `read` unless an earlier run has done that.
    pub(super) fn hash(
        &mut self,
        step: Step<'_>,
        read: impl FnOnce() -> io::Result<BlobHash>,
    ) -> Result<BlobHash, StepError> {
        let hash = self.result(step).map_or_else(read, Ok)?;
        self.add(step, hash)?;
        Ok(hash)
    }

    pub(super) fn add(&mut self, step: Step<'_>, result: impl Display) -> Result<(), Failure> {
        let (key, result) = (step.key(), result.to_string());
        if let Some(file) = self.file.as_mut().filter(|_| self.steps.get(&key) != Some(&result)) {
            // The line break comes first, so that a line that a crash has cut does not spoil this one.
            file.write_all(format!("\n{key} {result}").as_bytes())
                .map_err(|error| Failure::Failed(format!("Cannot write the history of the import: {error}.")))?;
        }
        self.steps.insert(key, result);
        Ok(())
    }

    pub(super) fn add_places(
        &mut self,
        playlist: &str,
        collection: CollectionId,
        videos: &[VideoId],
    ) -> Result<(), Failure> {
        videos.iter().try_for_each(|video| self.add(Step::Place(playlist, *video), collection))
    }
}
