//! Plans the videos that belong to no export, and a collection for each of their folders.

use std::{
    collections::{BTreeMap, HashMap},
    path::{Path, PathBuf},
};

use jiff::tz::TimeZone;
use triton_api::{local_time::clock_time_in, rest::video::Visibility};

use super::{
    Defaults, Pool, dates,
    meetings::{self, Meeting},
    nfo,
    photos::Libraries,
    twins,
    yt_dlp::{self, Pairing},
};
use crate::import::{
    files::{SourceFile, name_of},
    plan::{Plan, PlannedVideo, Playlist, Remarks},
};

/// Returns the videos that are in no playlist.
pub(super) fn read(pool: &mut Pool, plan: &mut Plan, defaults: &Defaults, remarks: &mut Remarks) -> Vec<usize> {
    let files = meetings::without_other_views(pool.take_all(SourceFile::is_media), remarks);
    let (files, twins) = twins::grouped(&twins::without_intermediates(files, pool, remarks), remarks);
    let pairings = yt_dlp::pair(&files, pool, plan);
    let libraries = Libraries::read(pool, remarks);
    let mut counts: HashMap<PathBuf, usize> = HashMap::new();
    for file in &files {
        *counts.entry(file.folder().to_owned()).or_default() += 1;
    }
    let (mut plain, mut downloaded) = (Vec::new(), Vec::new());
    for ((file, twins), pairing) in files.into_iter().zip(twins).zip(pairings) {
        let is_alone = counts[file.folder()] == 1;
        let mut video = PlannedVideo { twins, visibility: defaults.visibility, ..PlannedVideo::of(file) };
        add_details(&mut video, is_alone, pool, remarks);
        let mut membership = None;
        match pairing {
            Pairing::Plain => {}
            Pairing::Doubtful(cause) => video.make_private(cause, remarks),
            Pairing::Info(info) => match yt_dlp::apply(&info, &mut video, remarks) {
                Ok(found) => membership = Some(found),
                // A later run would not add the details to the video.
                Err(error) => {
                    remarks.error(info, format!("Cannot read it: {error}. Repair or remove it to import its video."));
                    continue;
                }
            },
        }
        libraries.apply(&mut video, pool, remarks);
        match membership {
            Some(membership) => downloaded.push((plan.add(video), membership)),
            None => plain.push(plan.add(video)),
        }
    }
    plain.extend(yt_dlp::add_playlists(downloaded, pool, plan, remarks));
    plain
}

/// Takes the details from the name of the file, and from the files beside it.
fn add_details(video: &mut PlannedVideo, is_alone: bool, pool: &mut Pool, remarks: &mut Remarks) {
    let file = video.file.clone();
    if let Some(meeting) = Meeting::of(file.stem()).or_else(|| Meeting::on_computer(&file)) {
        video.set_title(&meeting.title());
        video.recorded_at = Some(meeting.began_at);
        if meeting.subject.is_some() && !file.name.contains("UTC") {
            video.recorded_at = Some(clock_time_in(&TimeZone::system(), meeting.began_at));
            remarks.note(&file, dates::WITHOUT_ZONE);
        }
    } else if let Some(title) = yt_dlp::title_in_name(file.stem()) {
        video.set_title(title);
    }
    let of_folder = is_alone.then(|| file.folder().join("movie.nfo"));
    if let Some(details) = pool.take_beside(&file, "nfo").or_else(|| pool.take(&of_folder?)) {
        match details.text() {
            Ok(text) if nfo::apply(&text, video, remarks) => {}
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
pub(super) fn add_collections(videos: &[usize], plan: &mut Plan, defaults: &Defaults) {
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
        // The name of a hidden folder is private, too.
        let is_hidden = videos.iter().all(|video| plan.videos[*video].visibility == Visibility::Private);
        let visibility = if is_hidden { Visibility::Private } else { defaults.visibility };
        playlists.push(Playlist { visibility, videos, ..playlist });
    }
    plan.playlists.extend(playlists.into_iter().rev());
}
