//! Finds the files of a folder that contain the same recording, such as OBS's `.mkv` and the `.mp4` that it becomes.

use std::{
    collections::HashMap,
    path::{Path, PathBuf},
};

use super::{Pool, yt_dlp};
use crate::import::{
    files::{SourceFile, duration::is_same_length},
    plan::Remarks,
};

/// Leaves out the intermediate files of downloads, such as `NAME.f137.mp4`, which has no audio.
pub(super) fn without_intermediates(mut files: Vec<SourceFile>, pool: &Pool, remarks: &mut Remarks) -> Vec<SourceFile> {
    let result_of = |folder: &Path, stem: &str| folder.join(yt_dlp::without_format(stem));
    let mut counts: HashMap<PathBuf, usize> = HashMap::new();
    for file in files.iter().chain(pool.iter().filter(|file| file.has_extension("part"))) {
        let name = file.name.trim_end_matches(".part");
        let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
        *counts.entry(result_of(file.folder(), stem)).or_default() += 1;
    }
    // A name such as `Race.f1.mp4` is no proof, so it needs an id or another file of the download.
    let is_intermediate = |file: &mut SourceFile| {
        let result = yt_dlp::without_format(file.stem());
        let is_download = yt_dlp::title_in_name(result).is_some() || counts[&file.folder().join(result)] > 1;
        result != file.stem() && is_download
    };
    for file in files.extract_if(.., is_intermediate) {
        remarks.note(file, "It is an intermediate file of a download. To import it anyway, rename it.");
    }
    files
}

/// The best file of each recording, and its other files. Files with the same stem follow each other in `files`.
pub(super) fn grouped(files: &[SourceFile], remarks: &mut Remarks) -> (Vec<SourceFile>, Vec<Vec<SourceFile>>) {
    let mut recordings: Vec<(SourceFile, Vec<SourceFile>)> = Vec::new();
    for namesakes in files.chunk_by(|a, b| a.folder() == b.folder() && a.stem() == b.stem()) {
        let first = recordings.len();
        let mut ranked = namesakes.to_vec();
        // Only these two formats allow a passthrough.
        ranked.sort_by_key(|file| (file.is_audio(), !file.has_extension("mp4 mov")));
        for file in ranked {
            if let Some((_, twins)) = recordings[first..].iter_mut().find(|(best, _)| is_twin(&file, best)) {
                remarks.note(&file, "It is the same recording as another file with its name and its length.");
                twins.push(file);
            } else {
                recordings.push((file, Vec::new()));
            }
        }
    }
    recordings.into_iter().unzip()
}

fn is_twin(file: &SourceFile, best: &SourceFile) -> bool {
    // After a crash of the recorder, a Matroska file states no length, and people remux it to repair that.
    let is_repaired = file.has_extension("mkv")
        && file.duration_ms().is_none()
        && best.has_extension("mp4 mov")
        && file.times.modified <= best.times.modified;
    is_repaired || is_same_length(file.duration_ms(), best.duration_ms())
}
