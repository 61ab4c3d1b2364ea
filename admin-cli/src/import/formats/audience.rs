//! Compares everything that an import has read about the privacy of each video. The narrowest answer wins.

use std::{
    collections::{HashMap, HashSet},
    path::Path,
};

use triton_api::rest::video::Visibility;

use super::{Pool, takeout::Titles, yt_dlp};
use crate::import::{
    files::{IGNORE_FILES, Skipped, SourceFile, name_of, without_part_number},
    plan::{Plan, PlannedVideo, Remarks, narrower},
};

/// Exports have whole seconds, and another encoder has measured them.
pub(super) const DIFFERENCE_MS_MAX: u64 = 2_000;

/// Returns true if both lengths are known, and belong to different videos.
pub(super) fn has_other_length(file: &SourceFile, listed_ms: Option<u64>) -> bool {
    listed_ms.filter(|ms| *ms > 0).is_some_and(|listed_ms| {
        file.duration_ms().is_some_and(|own_ms| own_ms.abs_diff(listed_ms) > DIFFERENCE_MS_MAX.max(listed_ms / 1000))
    })
}

/// Returns true if both lengths are known. A name that fits only loosely needs them as a proof.
pub(super) fn has_lengths(file: &SourceFile, listed_ms: Option<u64>) -> bool {
    listed_ms.is_some_and(|ms| ms > 0) && file.duration_ms().is_some()
}

/// `default` is the visibility of plain files.
pub(super) fn narrow(pool: &mut Pool, plan: &mut Plan, default: Visibility, remarks: &mut Remarks) {
    by_folders(pool, plan, remarks);
    by_listings(plan, remarks);
    by_copies(plan, default, remarks);
    let by_key = narrowest(plan.playlists.iter().map(|playlist| (playlist.key.clone(), playlist.visibility)));
    for playlist in plan.playlists.iter_mut().filter(|playlist| playlist.visibility != by_key[&playlist.key]) {
        playlist.visibility = by_key[&playlist.key];
        remarks.note(&playlist.title, "Another export gives this playlist a narrower audience, which counts.");
    }
}

fn by_folders(pool: &mut Pool, plan: &mut Plan, remarks: &mut Remarks) {
    let markers = pool.take_all(|file| IGNORE_FILES.contains(&file.name.as_str()));
    let marked: HashMap<&Path, &SourceFile> = markers.iter().map(|file| (file.folder(), file)).collect();
    for video in &mut plan.videos {
        if let Some(marker) = video.file.path.ancestors().find_map(|folder| marked.get(folder)) {
            let cause = format!("The file {marker} may hide it in other programs");
            video.make_private(&cause, remarks);
        } else if video.file.path.ancestors().any(|path| matches!(Skipped::of(&name_of(path)), Some(Skipped::Deleted)))
        {
            // A pattern such as `share/*` names the bin, too.
            video.make_private("It is in a recycle bin or a snapshot", remarks);
        } else if video.listed_as.is_none() && video.file.folder().ends_with("videos/video-files") {
            video.make_private("It is from PeerTube, and peertube/videos.json is missing", remarks);
        }
    }
}

/// A listing never widens an audience here, so a name is enough, wherever the file is.
fn by_listings(plan: &mut Plan, remarks: &mut Remarks) {
    let Plan { videos, listings, .. } = plan;
    let with_id = listings.iter().filter(|listing| !listing.id.is_empty());
    let by_id = narrowest(with_id.map(|listing| (listing.id.clone(), listing.visibility)));
    let names = Titles::new(listings.iter().map(|listing| listing.name.as_str()));
    for video in videos.iter_mut().filter(|video| video.visibility != Visibility::Private) {
        let stem = yt_dlp::without_format(video.file.stem());
        let ids = yt_dlp::ids_in_name(stem).into_iter().chain([stem]).chain(video.listed_as.as_deref());
        let mut answers: HashSet<Visibility> = ids.filter_map(|id| by_id.get(id)).copied().collect();
        if video.listed_as.is_none() {
            let found = without_part_number(stem).into_iter().chain([stem]).flat_map(|name| names.candidates(name, 1));
            let found = found.map(|index| &listings[index]);
            let fitting = found.filter(|listing| !has_other_length(&video.file, listing.duration_ms));
            answers.extend(fitting.map(|listing| by_id.get(&listing.id).copied().unwrap_or(listing.visibility)));
        }
        let answer = answers.into_iter().fold(Visibility::Public, narrower);
        restrict(video, answer, "An export lists its id or its name with a narrower audience, which counts.", remarks);
    }
}

/// Equal files become one video, which would get the audience of the first one.
fn by_copies(plan: &mut Plan, default: Visibility, remarks: &mut Remarks) {
    // The default says nothing about a video that an export describes.
    let stated = |video: &PlannedVideo| {
        if video.listed_as.is_none() && video.visibility == default { Visibility::Public } else { video.visibility }
    };
    let mut videos: Vec<&mut PlannedVideo> = plan.videos.iter_mut().collect();
    videos.sort_by_key(|video| video.file.len_bytes);
    for group in videos.chunk_by_mut(|a, b| a.file.len_bytes == b.file.len_bytes) {
        if group.iter().all(|video| video.visibility == group[0].visibility) {
            continue;
        }
        // The upload reports the files that cannot be read.
        let hash = |file: &SourceFile| file.hashes().map_or_default(|hashes| hashes.content_hash().to_string());
        let hashes: Vec<String> = group.iter().map(|video| hash(&video.file)).collect();
        let by_hash = narrowest(group.iter().zip(&hashes).map(|(video, hash)| (hash.clone(), stated(video))));
        for (video, hash) in group.iter_mut().zip(&hashes) {
            restrict(video, by_hash[hash], "A copy of this file has a narrower audience, which counts.", remarks);
        }
    }
}

fn narrowest(answers: impl Iterator<Item = (String, Visibility)>) -> HashMap<String, Visibility> {
    let mut by_key = HashMap::new();
    for (key, answer) in answers {
        let known = by_key.entry(key).or_insert(answer);
        *known = narrower(*known, answer);
    }
    by_key
}

fn restrict(video: &mut PlannedVideo, answer: Visibility, reason: &str, remarks: &mut Remarks) {
    let visibility = narrower(video.visibility, answer);
    if visibility != video.visibility {
        video.visibility = visibility;
        remarks.note(&video.file, reason);
    }
}
