//! Divides the blobs of a video into the files of a backup.

use std::{collections::BTreeMap, path::Path};

use triton_api::{
    BlobKey, Generation, RecordKind,
    rest::{
        backup::{BackupFile, BackupQuery, NumberedBlobs},
        transcription::TranscriptionState,
        video::VideoState,
    },
};
use triton_media::INIT_FILE;
use triton_metadata::{
    journal::RecordKey,
    records::{CaptionRecord, Original, PART_BYTES, Published, TrackSummary, VideoRecord},
    store::{Snapshot, StoreError},
};

/// The maximum length of the extension that an original keeps.
const EXTENSION_BYTES_MAX: usize = 8;

/// The files of a video with the keys of their records. An unfinished upload has none.
pub(in crate::transfer) async fn of(
    snapshot: &mut Snapshot,
    video: &VideoRecord,
    query: BackupQuery,
) -> Result<BTreeMap<RecordKey, BackupFile>, StoreError> {
    if video.state == VideoState::Uploading {
        return Ok(BTreeMap::new());
    }
    let mut files = uploaded(video);
    // A former file is encoded again if somebody brings it back.
    let generations = video.published.iter().chain(video.cuts.iter().flat_map(|cuts| &cuts.uncut));
    for published in generations.filter(|published| query.renditions && published.growing_since.is_none()) {
        let tracks = snapshot.tracks(video.id, published.generation).await?;
        files.extend(tracks.iter().filter_map(|track| rendition(video, published.generation, track)));
        files.extend(stills_and_captions(video, published));
    }
    let key = |file: &BackupFile| RecordKey::from_stored(format!("{}/{}", RecordKind::BackupFile.name(), file.path));
    Ok(files.into_iter().map(|file| (key(&file), file)).collect())
}

/// The originals, the uploaded and automatic captions, and the chosen posters.
fn uploaded(video: &VideoRecord) -> Vec<BackupFile> {
    let id = video.id;
    // Growing captions are replaced every few seconds, so a backup might never reach them. A restore writes them again.
    let is_growing = video.transcription.as_ref().is_some_and(|one| one.state == TranscriptionState::Running);
    let captions = video
        .kept_captions()
        .filter(|caption| !(is_growing && caption.is_automatic() && video.captions.contains(caption)));
    let captions = captions.filter_map(|CaptionRecord { file, .. }| {
        Some(single(video, &format!("captions/{file}"), CaptionRecord::blob(id, Generation::new(0), file)?))
    });
    let poster = video.kept_posters().filter_map(|name| {
        Some(single(video, &format!("posters/{name}.jpg"), VideoRecord::chosen_poster_blob(id, name)?))
    });
    video.kept_originals().map(|file| original(video, file)).chain(captions).chain(poster).collect()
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

/// The init segment and all segments, which together are an MP4 file.
fn rendition(video: &VideoRecord, generation: Generation, track: &TrackSummary) -> Option<BackupFile> {
    let name = track.name.as_str();
    // After a restore, the number of a generation can come again with other content.
    let path = format!("encoded/{generation}/{name}-{}.mp4", track.sizes_hash);
    let (prefix, last) = (format!("v/{}/{generation}/{name}/seg-", video.id), track.durations.len() as u64);
    Some(BackupFile {
        is_encoded: true,
        len_bytes_min: track.len_bytes,
        blob_bytes_max: track.segment_bytes_max,
        further: Some(NumberedBlobs { prefix, digits: 5, suffix: ".m4s".to_owned(), last }),
        ..single(video, &path, VideoRecord::media_file(video.id, generation, name, INIT_FILE)?)
    })
}

fn stills_and_captions(video: &VideoRecord, published: &Published) -> Vec<BackupFile> {
    let (id, generation) = (video.id, published.generation);
    let stills = published.other_files().map(|name| (name.to_owned(), VideoRecord::still_file(id, generation, name)));
    let captions = published.captions.iter().filter_map(|CaptionRecord { file, .. }| {
        Some((format!("captions/{file}"), CaptionRecord::blob(id, generation, file)?))
    });
    let file =
        |(name, key)| BackupFile { is_encoded: true, ..single(video, &format!("encoded/{generation}/{name}"), key) };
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
        let mut video = VideoRecord::uploading(VideoId::generate(), None, "a.mp4");
        for (len_bytes, parts) in [(1, 1), (PART_BYTES, 1), (2 * PART_BYTES + 1, 3)] {
            video.original.len_bytes = len_bytes;
            let expected: Vec<BlobKey> = (0..parts).map(|part| VideoRecord::original_part(video.id, part)).collect();
            assert_eq!(uploaded(&video)[0].blobs().collect::<Vec<_>>(), expected);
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
