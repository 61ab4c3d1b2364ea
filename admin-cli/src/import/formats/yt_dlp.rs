//! Reads the `.info.json` files that yt-dlp writes for videos and playlists.

use std::{collections::BTreeMap, io, path::PathBuf};

use jiff::Timestamp;
use serde_json::Value;
use triton_api::rest::video::Visibility;

use super::{Pool, chapters_of, items_of, takeout::is_video_id, text_of, time_of};
use crate::import::{
    files::SourceFile,
    plan::{Plan, PlannedVideo, Playlist, Remarks},
};

/// The place of a video in a playlist.
#[derive(Debug)]
pub(super) struct Membership {
    id: String,
    title: String,
    index: Option<u64>,
}

/// The title in `TITLE [ID]`.
pub(super) fn title_in_name(stem: &str) -> Option<&str> {
    let (title, id) = stem.strip_suffix(']')?.rsplit_once(" [")?;
    is_video_id(id).then_some(title)
}

/// Takes the details of a video from its `.info.json`.
pub(super) fn apply(file: &SourceFile, video: &mut PlannedVideo, remarks: &mut Remarks) -> io::Result<Membership> {
    let info = file.json()?;
    if ["id", "title"].iter().all(|field| text_of(&info[field]).is_empty()) {
        return Err(io::Error::other("it has neither `id` nor `title`, so it is not from yt-dlp"));
    }
    video.set_title(&text_of(&info["title"]));
    if let Some(description) = info["description"].as_str() {
        description.trim().clone_into(&mut video.description);
    }
    video.visibility = remarks.privacy(&video.file, visibility(&info));
    video.tags = items_of(&info["tags"]).map(text_of).collect();
    let exact = info["timestamp"].as_i64().and_then(|second| Timestamp::from_second(second).ok());
    let exact = exact.and_then(|time| time_of(&time.to_string()));
    video.recorded_at = exact.or_else(|| time_of(&text_of(&info["upload_date"])));
    video.add_chapters(&chapters_of(&info["chapters"], "start_time"));
    let title =
        ["playlist_title", "playlist"].into_iter().map(|field| text_of(&info[field])).find(|text| !text.is_empty());
    let title = title.unwrap_or_default();
    let id = Some(text_of(&info["playlist_id"])).filter(|id| !id.is_empty()).unwrap_or_else(|| title.clone());
    Ok(Membership { id, title, index: text_of(&info["playlist_index"]).parse().ok() })
}

/// Plans the playlists of these videos. Returns the videos that are in none.
pub(super) fn add_playlists(
    mut members: Vec<(usize, Membership)>,
    pool: &mut Pool,
    plan: &mut Plan,
    remarks: &mut Remarks,
) -> Vec<usize> {
    let described = described_playlists(pool, remarks);
    let (mut playlists, mut others) = (BTreeMap::new(), Vec::new());
    members.sort_by_key(|(_, member)| member.index.unwrap_or(u64::MAX));
    for (video, member) in members {
        let is_own = |(folder, playlist): &&(PathBuf, Playlist)| match member.id.as_str() {
            "" => member.index.is_some() && folder == plan.videos[video].file.folder(),
            id => playlist.key == key(id),
        };
        let playlist = match described.iter().find(is_own) {
            Some((_, playlist)) => playlist.clone(),
            None if member.id.is_empty() => {
                others.push(video);
                continue;
            }
            None => Playlist::private(key(&member.id), member.title),
        };
        playlists.entry(playlist.key.clone()).or_insert(playlist).videos.push(video);
    }
    plan.playlists.extend(playlists.into_values());
    others
}

/// The playlists that have a file of their own, each with its folder.
fn described_playlists(pool: &mut Pool, remarks: &mut Remarks) -> Vec<(PathBuf, Playlist)> {
    let mut playlists = Vec::new();
    for file in pool.take_all(|file| file.name.ends_with(".info.json")) {
        match file.json() {
            Ok(info) if info["_type"] == "playlist" => {
                let playlist = Playlist {
                    description: text_of(&info["description"]),
                    visibility: remarks.privacy(&file, visibility(&info)),
                    ..Playlist::private(key(&text_of(&info["id"])), text_of(&info["title"]))
                };
                playlists.push((file.folder().to_owned(), playlist));
            }
            Ok(_) => remarks.note(file, "The file of this video is missing."),
            Err(error) => remarks.unreadable(file, error),
        }
    }
    playlists
}

fn key(id: &str) -> String {
    format!("playlist {id}")
}

/// Videos for members or subscribers become private.
fn visibility(info: &Value) -> Option<Visibility> {
    match text_of(&info["availability"]).to_lowercase().as_str() {
        "public" => Some(Visibility::Public),
        "unlisted" => Some(Visibility::Unlisted),
        "private" | "premium_only" | "subscriber_only" | "needs_auth" => Some(Visibility::Private),
        _ => None,
    }
}
