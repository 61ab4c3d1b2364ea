//! Plans the videos that belong to no export, and a collection for each of their folders.

use std::{collections::BTreeMap, path::Path};

use super::{
    Defaults, Pool,
    meetings::{self, Meeting},
    nfo, yt_dlp,
};
use crate::import::{
    files::{SourceFile, name_of},
    plan::{Plan, PlannedVideo, Playlist, Remarks},
};

pub(super) fn read(pool: &mut Pool, plan: &mut Plan, defaults: &Defaults, remarks: &mut Remarks) {
    let (mut plain, mut downloaded) = (Vec::new(), Vec::new());
    for file in meetings::without_other_views(pool.take_all(SourceFile::is_media), remarks) {
        let mut video = PlannedVideo { visibility: defaults.visibility, ..PlannedVideo::of(file) };
        add_details(&mut video, pool, remarks);
        let Some(info) = pool.take_beside(&video.file, "info.json") else {
            plain.push(plan.add(video));
            continue;
        };
        match yt_dlp::apply(&info, &mut video, remarks) {
            Ok(membership) => downloaded.push((plan.add(video), membership)),
            // A later run would not add the details to the video.
            Err(error) => {
                remarks.error(info, format!("Cannot read it: {error}. Repair or remove it to import its video."));
            }
        }
    }
    plain.extend(yt_dlp::add_playlists(downloaded, pool, plan, remarks));
    add_collections(&plain, plan, defaults);
}

/// Takes the details from the name of the file, and from the files beside it.
fn add_details(video: &mut PlannedVideo, pool: &mut Pool, remarks: &mut Remarks) {
    let file = video.file.clone();
    if let Some(meeting) = Meeting::of(file.stem()) {
        video.set_title(&meeting.title());
        video.recorded_at = Some(meeting.began_at);
    } else if let Some(title) = yt_dlp::title_in_name(file.stem()) {
        video.set_title(title);
    }
    if let Some(details) = pool.take_beside(&file, "nfo") {
        match details.text() {
            Ok(text) if nfo::apply(&text, video) => {}
            Ok(_) => remarks.note(details, "It has no details in XML."),
            Err(error) => remarks.unreadable(details, error),
        }
    }
    if let Some(description) = pool.take_beside(&file, "description") {
        match description.text() {
            Ok(text) => text.trim().clone_into(&mut video.description),
            Err(error) => remarks.unreadable(description, error),
        }
    }
}

/// A subfolder with a single video gives it to the folder above, because many programs write one folder per recording.
fn add_collections(videos: &[usize], plan: &mut Plan, defaults: &Defaults) {
    let mut folders: BTreeMap<&Path, Vec<usize>> = BTreeMap::new();
    for index in videos.iter().filter(|index| plan.videos[**index].file.root.is_some()) {
        folders.entry(plan.videos[*index].file.folder()).or_default().push(*index);
    }
    let mut playlists = Vec::new();
    // Subfolders come after their parents in this order.
    while let Some((folder, mut videos)) = folders.pop_last() {
        if let ([video], Some(parent)) = (videos.as_slice(), folder.parent())
            && plan.videos[*video].file.root.as_deref() != Some(folder)
        {
            folders.entry(parent).or_default().push(*video);
            continue;
        }
        videos.sort_unstable();
        let name = name_of(folder);
        let title = name.strip_suffix(".zip").unwrap_or(&name).to_owned();
        let playlist = Playlist::private(format!("folder {}", folder.display()), title);
        playlists.push(Playlist { visibility: defaults.visibility, videos, ..playlist });
    }
    plan.playlists.extend(playlists.into_iter().rev());
}
