//! Reads the `.info.json` files that yt-dlp writes for videos and playlists.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    io,
    path::{Path, PathBuf},
};

use serde_json::Value;
use triton_api::rest::video::Visibility;

use super::{
    Pool,
    audience::{has_lengths, has_other_length},
    chapters_of, dates, items_of,
    takeout::is_video_id,
    text_of,
};
use crate::import::{
    files::SourceFile,
    plan::{Listing, Plan, PlannedVideo, Playlist, Remarks, narrower},
};

const ENDING: &str = ".info.json";

/// The result of the search for the `.info.json` of a video.
#[derive(Debug)]
pub(super) enum Pairing {
    Info(Box<SourceFile>),
    /// It may be a download, but has no details, for this reason.
    Doubtful(&'static str),
    Plain,
}

/// The fields that tell which video an `.info.json` describes. Whole files are too large to keep in memory.
struct Summary {
    file: SourceFile,
    listing: Listing,
    title: String,
    extension: String,
}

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

/// The parts of a name that could be ids: texts in brackets, and words with the shape of YouTube's ids.
pub(super) fn ids_in_name(stem: &str) -> Vec<&str> {
    let bracketed = stem.split('[').skip(1).filter_map(|rest| Some(rest.split_once(']')?.0));
    let words = stem.char_indices().filter_map(|(start, _)| {
        let (word, rest) = stem[start..].split_at_checked(11)?;
        let is_inside_word = stem[..start].ends_with(char::is_alphanumeric) || rest.starts_with(char::is_alphanumeric);
        (is_video_id(word) && !is_inside_word).then_some(word)
    });
    bracketed.chain(words).filter(|id| !id.is_empty()).collect()
}

/// The name without the mark of an intermediate file, such as `.f401` or `.temp`.
pub(super) fn without_format(stem: &str) -> &str {
    let is_mark = |word: &str| {
        matches!(word, "temp" | "orig" | "uncut")
            || word.strip_prefix('f').is_some_and(|id| id.starts_with(char::is_numeric))
    };
    stem.rsplit_once('.').filter(|(_, word)| is_mark(word)).map_or(stem, |(name, _)| name)
}

/// Gives each `.info.json` to at most one of these videos: to one with its name beside it, or to one with its id.
pub(super) fn pair(videos: &[SourceFile], pool: &mut Pool, plan: &mut Plan) -> Vec<Pairing> {
    let infos: Vec<Summary> = pool.iter().filter(|file| file.has_extension("json")).filter_map(Summary::of).collect();
    let by_id: HashMap<&str, &Summary> = infos.iter().map(|info| (info.listing.id.as_str(), info)).collect();
    let by_name: HashMap<(&Path, &str), &Summary> =
        infos.iter().map(|info| ((info.file.folder(), info.listing.name.as_str()), info)).collect();
    let folders: HashSet<&Path> = infos.iter().map(|info| info.file.folder()).collect();
    let (mut pairings, mut claims) = (Vec::new(), Vec::new());
    for (index, video) in videos.iter().enumerate() {
        let beside =
            [video.stem(), video.name.as_str()].into_iter().find_map(|name| by_name.get(&(video.folder(), name)));
        // Short ids, such as a year, are in other names by chance.
        let with_id = || ids_in_name(video.stem()).into_iter().filter(|id| id.len() > 7).find_map(|id| by_id.get(id));
        pairings.push(match beside.or_else(with_id).copied() {
            Some(info) if info.contradicts(video, beside.is_some()) => {
                Pairing::Doubtful("Its .info.json has another length or id")
            }
            Some(info)
                if beside.is_none()
                    && info.listing.name != video.stem()
                    && !has_lengths(video, info.listing.duration_ms) =>
            {
                Pairing::Doubtful("It has the id of a download, but no length proves that it is the same video")
            }
            Some(info) => {
                let is_other_format = !video.has_extension(&info.extension);
                claims.push(((beside.is_none(), video.stem().len(), is_other_format, video.is_audio()), index, info));
                Pairing::Doubtful("Its .info.json belongs to another file")
            }
            None if folders.contains(video.folder()) => {
                Pairing::Doubtful("It lies among downloads, but has no .info.json")
            }
            None => Pairing::Plain,
        });
    }
    claims.sort_by_key(|(rank, ..)| *rank);
    for (_, index, info) in claims {
        if let Some(file) = pool.take(&info.file.path) {
            pairings[index] = Pairing::Info(Box::new(file));
        }
    }
    plan.listings.extend(infos.into_iter().map(|info| info.listing));
    pairings
}

impl Summary {
    /// Returns `None` for playlists and for the files of other programs. An unreadable file lists a private video.
    fn of(file: &SourceFile) -> Option<Self> {
        let info = file.json().unwrap_or_default();
        let is_renamed = || info["extractor"].is_string().then(|| file.stem());
        let name = file.name.strip_suffix(ENDING).or_else(is_renamed).filter(|_| info["_type"] != "playlist")?;
        let seconds = text_of(&info["duration"]).split('.').next().and_then(|whole| whole.parse::<u64>().ok());
        let listing = Listing {
            id: text_of(&info["id"]),
            name: name.to_owned(),
            duration_ms: seconds.map(|seconds| seconds.saturating_mul(1000)),
            visibility: visibility(&info).unwrap_or(Visibility::Private),
        };
        Some(Self { file: file.clone(), listing, title: text_of(&info["title"]), extension: text_of(&info["ext"]) })
    }

    fn contradicts(&self, video: &SourceFile, is_beside: bool) -> bool {
        let (stem, id) = (video.stem(), self.listing.id.as_str());
        let has_id = ids_in_name(stem).contains(&id);
        let names_an_id = title_in_name(stem).is_some_and(|title| !self.title.contains(&stem[title.len()..]));
        if names_an_id && !has_id && !id.is_empty() {
            return true;
        }
        // yt-dlp can remove sections, so the name and the id together count more than the length.
        let is_certain = has_id && is_beside;
        !is_certain && has_other_length(video, self.listing.duration_ms)
    }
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
    video.listed_as = Some(text_of(&info["id"]));
    // A live stream counts as uploaded when it is announced.
    let live = (info["was_live"] == true).then_some(("release_timestamp", "release_date"));
    let fields = live.into_iter().chain([("timestamp", "upload_date")]);
    dates::apply(
        fields.flat_map(|(time, day)| [dates::text_of_seconds(&info[time]), text_of(&info[day])]),
        video,
        remarks,
    );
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
        let answers = described.iter().filter(is_own).map(|(_, playlist)| playlist.visibility);
        let visibility = answers.fold(Visibility::Public, narrower);
        let playlist = match described.iter().find(is_own) {
            Some((_, playlist)) => Playlist { visibility, ..playlist.clone() },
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
    for file in pool.take_all(|file| file.name.ends_with(ENDING)) {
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
