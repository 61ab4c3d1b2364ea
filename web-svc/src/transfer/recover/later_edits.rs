//! Applies the cuts and the replacements that the records of a copy do not know.

use std::collections::HashMap;

use triton_api::VideoId;
use triton_metadata::records::{CompleteCaption, Original, SourceNote, VideoRecord};

use super::found_files::FoundFiles;
use crate::videos::lifecycle::continue_work;

/// The blobs of all videos, and of all replacements.
pub(super) type Found = HashMap<VideoId, FoundFiles>;

/// Returns true if the storage has none of the originals that the record or the newest generation names.
pub(super) fn is_gone(video: &VideoRecord, found: &Found) -> bool {
    let noted = found.get(&video.id).and_then(FoundFiles::newest_note).map(|(_, note)| &note.original);
    !video.kept_originals().chain(noted).any(|original| exists(video.id, original, found))
}

/// Gives a video the file and the cuts of its newest generation, and forgets files that were deleted. Returns true if it has to be
/// encoded again.
pub(super) fn catch_up(video: &mut VideoRecord, found: &Found) -> bool {
    let (id, before) = (video.id, (video.file_id(), video.timeline().0.to_vec()));
    let note = found.get(&id).and_then(FoundFiles::newest_note).filter(|(generation, note)| {
        exists(id, &note.original, found) && video.kept_publications().all(|known| known.generation != *generation)
    });
    if let Some((_, note)) = note {
        apply(video, note);
    }
    video.replacement.take_if(|replacement| !exists(id, replacement, found));
    video.former_files.retain(|former| exists(id, &former.original, found));
    if !exists(id, &video.original, found)
        && let Some(former) = video.former_files.pop()
    {
        video.bring_back(former);
        video.former_files.pop();
    }
    let has_changed = before != (video.file_id(), video.timeline().0.to_vec());
    if has_changed {
        continue_work(video);
    }
    has_changed
}

fn apply(video: &mut VideoRecord, SourceNote { original, keep }: &SourceNote) {
    if original.upload != video.original.upload {
        match video.take_former_file(original.id(video.id)) {
            Some(former) => video.bring_back(former),
            None => video.switch_file(original.clone()),
        }
    }
    if keep.is_empty() || video.timeline().0 == keep {
        return;
    }
    // The known captions may have removed words. The storage has the newer, cut ones.
    let (was_cut, known) = (video.timeline().is_cut(), std::mem::take(&mut video.captions));
    let cuts = video.cuts.get_or_insert_default();
    if !was_cut {
        cuts.captions = known.into_iter().map(|record| CompleteCaption { record, cut_blake3: None }).collect();
    }
    (cuts.keep, cuts.is_pending) = (keep.clone(), true);
    video.apply_cuts(keep.clone());
}

fn exists(video: VideoId, original: &Original, found: &Found) -> bool {
    found.get(&original.id(video)).is_some_and(|files| !files.is_gone())
}
