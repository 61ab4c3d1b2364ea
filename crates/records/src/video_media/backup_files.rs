//! Expands the blob sets of a video into keys, which it groups as the files of a backup.

use std::path::Path;

use triton_api::{
    BlobHash, BlobKey,
    rest::{
        backup::{BackupFile, NumberedBlobs},
        transcription::TranscriptionState,
    },
};
use triton_media_plan::{DOWNLOAD_HEAD_FILE, DOWNLOAD_PARTS_FILE, INIT_FILE};

use crate::{BlobSet, CaptionRecord, Original, PART_BYTES, Published, TrackSummary, VideoRecord};

/// The maximum length of the extension that an original keeps.
const EXTENSION_BYTES_MAX: usize = 8;

impl VideoRecord {
    /// Returns true if a backup has these blobs of the video.
    pub fn backs_up(&self, set: &BlobSet, with_renditions: bool) -> bool {
        match set {
            BlobSet::Original(_) | BlobSet::Poster(_) => self.check_has_original().is_ok(),
            // Growing captions are replaced every few seconds, so a backup might never reach them. A restore writes them again.
            BlobSet::Caption(name) => {
                let is_growing =
                    self.transcription.as_ref().is_some_and(|one| one.state == TranscriptionState::Running);
                set.is_irreplaceable() || !is_growing || self.captions.iter().all(|shown| shown.file != *name)
            }
            BlobSet::Note(_) | BlobSet::Slices | BlobSet::Early(_) => false,
            // A restore finishes a pending edit first, which ends these slides.
            BlobSet::Slides(_) => {
                with_renditions
                    && !self.has_pending_edit()
                    && self.slides.as_ref().is_some_and(|slides| slides.is_complete)
            }
            // A former file is encoded again if somebody brings it back.
            BlobSet::Generation(generation) => {
                let is_stored = |one: &Published| one.generation == *generation && !one.needs_jobs(self.encode);
                with_renditions && self.published.iter().chain(self.uncut()).any(is_stored)
            }
        }
    }

    /// The files of a set. A generation needs its `tracks`, and has no files until it is complete.
    pub fn files_of(&self, set: &BlobSet, tracks: &[TrackSummary]) -> Vec<BackupFile> {
        let named = |name: String| set.key(self.id).map(|key| single(self, &name, key)).into_iter().collect();
        match set {
            BlobSet::Original(id) => {
                self.file(*id).filter(|file| file.len_bytes > 0).map(|file| original(self, file)).into_iter().collect()
            }
            BlobSet::Slices | BlobSet::Early(_) => Vec::new(),
            BlobSet::Caption(name) => named(format!("captions/{name}")),
            BlobSet::Poster(name) => named(format!("posters/{name}.jpg")),
            BlobSet::Note(name) => named(format!("notes/{name}")),
            BlobSet::Slides(name) => {
                let file =
                    |key| BackupFile { is_encoded: true, ..single(self, &format!("encoded/slides/{name}"), key) };
                set.key(self.id).map(file).into_iter().collect()
            }
            BlobSet::Generation(generation) => {
                let Some(published) = self.publication(*generation) else { return Vec::new() };
                let renditions = tracks.iter().filter_map(|track| rendition(self, published, track));
                stills_and_captions(self, published).into_iter().chain(renditions).collect()
            }
        }
    }
}

fn original(video: &VideoRecord, file: &Original) -> BackupFile {
    let (id, last) = (file.id(video.id), file.parts().saturating_sub(1));
    let mut name = original_name(&file.file_name);
    if let Some(upload) = file.upload {
        name = name.replacen("original", &format!("original-{upload}"), 1);
    }
    BackupFile {
        len_bytes_min: file.len_bytes,
        blob_bytes_max: file.len_bytes.min(PART_BYTES),
        further: Some(NumberedBlobs { prefix: format!("v/{id}/0/original-"), digits: 6, suffix: String::new(), last }),
        ..single(video, &name, VideoRecord::original_part(id, 0))
    }
}

/// Only the extension is kept, because some file systems change or refuse other characters.
fn original_name(file_name: &str) -> String {
    let extension = Path::new(file_name).extension().and_then(|extension| extension.to_str()).unwrap_or_default();
    let is_plain = extension.bytes().all(|byte| byte.is_ascii_alphanumeric());
    if is_plain && (1..=EXTENSION_BYTES_MAX).contains(&extension.len()) {
        format!("original.{}", extension.to_ascii_lowercase())
    } else {
        "original".to_owned()
    }
}

/// The init segment and all segments, which together are an MP4 file. Excerpts stay as small as they are stored.
fn rendition(video: &VideoRecord, published: &Published, track: &TrackSummary) -> Option<BackupFile> {
    let generation = published.generation;
    let name = track.name.as_str();
    let has_excerpts = published.has_excerpts && track.position == 0;
    let extension = if has_excerpts { "excerpts" } else { "mp4" };
    let path = format!("encoded/{generation}/{name}-{}.{extension}", track.sizes_hash);
    let (prefix, last) = (format!("v/{}/{generation}/{name}/seg-", video.id), track.durations.len() as u64);
    Some(BackupFile {
        is_encoded: true,
        len_bytes_min: if has_excerpts { 0 } else { track.len_bytes },
        blob_bytes_max: track.segment_bytes_max,
        further: Some(NumberedBlobs { prefix, digits: 5, suffix: ".m4s".to_owned(), last }),
        ..single(video, &path, VideoRecord::media_file(video.id, generation, name, INIT_FILE)?)
    })
}

fn stills_and_captions(video: &VideoRecord, published: &Published) -> Vec<BackupFile> {
    let (id, generation, mut folder) = (video.id, published.generation, format!("encoded/{}", published.generation));
    // After a restore, version 0.2.0 has used the numbers of generations again. Its backups may have other files there.
    if published.is_cut() || video.original.upload.is_some() {
        let source = serde_json::json!([video.file_id(), published.is_cut().then_some(video.timeline().0)]);
        folder = format!("{folder}/{:.8}", BlobHash::of(source.to_string().as_bytes()).to_string());
    }
    let stills = [
        published.poster.then_some(&["poster.jpg"][..]),
        published.storyboard.then_some(&["storyboard.jpg", "storyboard.vtt"][..]),
        published.is_cut().then_some(&[DOWNLOAD_HEAD_FILE, DOWNLOAD_PARTS_FILE][..]),
    ];
    let stills = stills.into_iter().flatten().flatten();
    let stills = stills.map(|&name| (name.to_owned(), VideoRecord::still_file(id, generation, name)));
    let captions = published.captions.iter().filter_map(|CaptionRecord { file, .. }| {
        Some((format!("captions/{file}"), CaptionRecord::blob(id, generation, file)?))
    });
    let file = |(name, key)| BackupFile { is_encoded: true, ..single(video, &format!("{folder}/{name}"), key) };
    stills.chain(captions).map(file).collect()
}

/// A file with one blob. `name` is its path in the folder of the video.
fn single(video: &VideoRecord, name: &str, first: BlobKey) -> BackupFile {
    BackupFile {
        video_id: video.id,
        title: video.title.clone(),
        path: format!("videos/{}/{name}", video.id),
        is_encoded: false,
        len_bytes_min: 0,
        blob_bytes_max: 0,
        first,
        further: None,
    }
}

#[cfg(test)]
mod tests {
    use triton_api::VideoId;

    use super::*;

    #[test]
    fn original_has_all_its_parts() {
        let mut video = VideoRecord::uploading(VideoId::generate(), None, "a.mp4", jiff::Timestamp::now());
        for (len_bytes, parts) in [(1, 1), (PART_BYTES, 1), (2 * PART_BYTES + 1, 3)] {
            video.apply(crate::Event::Received(len_bytes), jiff::Timestamp::now()).unwrap();
            let expected: Vec<BlobKey> = (0..parts).map(|part| VideoRecord::original_part(video.id, part)).collect();
            assert_eq!(original(&video, &video.original).blobs().collect::<Vec<_>>(), expected);
        }
    }

    #[test]
    fn original_keeps_only_a_plain_extension() {
        assert_eq!(original_name("Übung 3.final.MOV"), "original.mov");
        for name in ["", "a", "a.", ".mp4", "a.mp4/../..", "a.mp#1", "a.vidéo", "a.verylongending"] {
            assert_eq!(original_name(name), "original", "{name}");
        }
    }
}
