//! One recording gives one video, whatever the order and the pauses of its files.
//!
//! The files of a recording differ only in their extensions. A second file with the same extension either continues the
//! first one, or comes from a recorder that reuses its names.

use std::io;

use serde::{Deserialize, Serialize};
use triton_api::{
    BlobHash, VideoId,
    rest::{
        library::FileIdentity,
        video::{Video, Visibility},
    },
};

use super::{
    StepError, Transfer,
    history::Step,
    known_files::{Known, WantedFile},
    videos::has_wider_audience,
};
use crate::import::{
    files::{SourceFile, duration::is_same_length},
    plan::PlannedVideo,
};

const KEPT: &str = "A part of this recording is already a video, which was edited, shared or given away, or comes from \
                    a table. `tritonctl video replace` gives it the whole file.";
const BUSY: &str = "Its video is still getting another file. A later run continues.";

/// The latest recording with a name, and the file that its video has got.
#[derive(Debug, Serialize, Deserialize)]
struct Recording {
    video: VideoId,
    len_bytes: u64,
    start: BlobHash,
    body: BlobHash,
    is_audio: bool,
    duration_ms: Option<u64>,
    /// The extensions of all its files so far. The first is that of the video's file.
    extensions: Vec<String>,
}

impl Recording {
    fn is_continued_by(&self, planned: &PlannedVideo) -> io::Result<bool> {
        let grown = planned
            .files()
            .find(|file| self.extensions.first() == Some(&file.extension()) && file.len_bytes > self.len_bytes);
        grown.map_or(Ok(false), |file| Ok(file.hashes_up_to(self.len_bytes)?.body == self.body))
    }
}

impl Transfer<'_> {
    /// Looks for the file itself, and then for the other files of its recording.
    pub(super) async fn look_up_recording(
        &mut self,
        planned: &PlannedVideo,
        wanted: WantedFile<'_>,
    ) -> Result<Known, StepError> {
        let file = &planned.file;
        let known = self.look_up(wanted).await?;
        let earlier = self.recording(planned);
        let may_have_grown = |earlier: &&Recording| match &known {
            Known::Present(video) => video.id == earlier.video && video.original_bytes == earlier.len_bytes,
            other => matches!(other, Known::New),
        };
        if let Some(earlier) = earlier.as_ref().filter(may_have_grown)
            && earlier.is_continued_by(planned)?
        {
            return self.completion(planned, earlier).await;
        }
        if !matches!(known, Known::New) {
            return Ok(known);
        }
        if let Some(earlier) = earlier {
            let is_reused_name = earlier.extensions.contains(&file.extension());
            let is_twin = !is_reused_name && is_same_length(earlier.duration_ms, file.duration_ms());
            let is_unfinished_copy = earlier.start == wanted.start && file.len_bytes < earlier.len_bytes;
            if is_twin && earlier.is_audio && !file.is_audio() {
                return self.completion(planned, &earlier).await;
            } else if is_twin || is_unfinished_copy {
                return self.look_up_video(file, earlier.video).await;
            } else if is_reused_name {
                return Ok(Known::New);
            }
        }
        for twin in planned.twins.iter().filter(|twin| twin.is_audio() == file.is_audio()) {
            let wanted = self.wanted(twin)?;
            match self.look_up(wanted).await? {
                Known::New => {}
                known => return Ok(known),
            }
        }
        Ok(Known::New)
    }

    /// Decides if the planned file may replace the incomplete one. That must undo nobody's edit, and reach nobody new.
    async fn completion(&self, planned: &PlannedVideo, earlier: &Recording) -> Result<Known, StepError> {
        let id = earlier.video;
        let Some(video) = self.video(id).await? else { return Ok(self.gone(id)) };
        if video.files.as_ref().is_some_and(|files| files.replacement.is_some()) {
            return Err(StepError::Refused(BUSY.to_owned()));
        }
        let identity = FileIdentity { len_bytes: earlier.len_bytes, part_hashes: vec![earlier.start] };
        let has_file = self.video_with(&identity, Some(id), false).await?.is_some_and(|found| found.id == id);
        let is_untouched =
            has_file && video.is_own == Some(true) && video.cuts.is_none() && !is_shared(planned, &video);
        Ok(if is_untouched && !self.is_of_table { Known::Incomplete(id) } else { Known::LeftOut(id, KEPT) })
    }

    /// `has_file` is false if the video has another file of the recording.
    pub(super) fn remember_recording(
        &mut self,
        planned: &PlannedVideo,
        video: VideoId,
        has_file: bool,
    ) -> Result<(), StepError> {
        if self.report.dry_run {
            return Ok(());
        }
        let file = &planned.file;
        let hashes = file.hashes()?;
        // The files of an archive arrive together, and reading their length would unpack them again.
        if !file.is_in_archive() {
            let earlier = self.recording(planned).filter(|earlier| earlier.video == video && !has_file);
            let mut recording = earlier.unwrap_or_else(|| Recording {
                video,
                len_bytes: file.len_bytes,
                start: hashes.parts[0],
                body: hashes.body,
                is_audio: file.is_audio(),
                duration_ms: None,
                extensions: Vec::new(),
            });
            recording.duration_ms = recording.duration_ms.max(file.duration_ms());
            recording.extensions.extend(planned.files().map(SourceFile::extension));
            self.history.add(Step::Recording(name_of(planned)), serde_json::json!(recording))?;
        }
        planned.files().try_for_each(|file| self.remember(file, video))
    }

    fn recording(&self, planned: &PlannedVideo) -> Option<Recording> {
        serde_json::from_value(self.history.result(Step::Recording(name_of(planned)))?).ok()
    }
}

/// Two videos that an export or a table lists with their own ids are two recordings.
fn name_of(planned: &PlannedVideo) -> BlobHash {
    let stem = planned.file.path.with_extension("");
    let id = planned.listed_as.as_deref().unwrap_or_default();
    BlobHash::of(&[stem.as_os_str().as_encoded_bytes(), b"\0", id.as_bytes()].concat())
}

/// Returns true if the video has viewers that a new one would not get.
fn is_shared(planned: &PlannedVideo, video: &Video) -> bool {
    let Some(audience) = &video.audience else { return true };
    let mut viewers = [&audience.own, &audience.home, &audience.lent, &audience.editors].into_iter().flatten();
    let names_people = viewers.any(|part| !["you", "owner", "unlisted", "internal"].contains(&part.kind.as_str()));
    planned.visibility != Visibility::Public && (names_people || has_wider_audience(planned, video))
}
