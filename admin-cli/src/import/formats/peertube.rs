//! Reads a person's export from PeerTube. It also contains passwords and stream keys, so only named fields are read.

use std::{collections::HashMap, path::Path};

use serde_json::Value;
use triton_api::rest::{caption::CaptionQuery, video::Visibility};

use super::{Pool, chapters_of, items_of, text_of, time_of};
use crate::import::{
    files::{SourceFile, resolve_inside},
    plan::{Listing, Plan, PlannedCaption, PlannedVideo, Playlist, Remarks},
};

const FOLDER: &str = "peertube";

pub(super) fn read(pool: &mut Pool, plan: &mut Plan, remarks: &mut Remarks) {
    for list in pool.take_all(|file| file.name == "videos.json" && file.folder().ends_with(FOLDER)) {
        let Some(root) = list.folder().parent() else { continue };
        let mut export = Export { root, pool, remarks, by_address: HashMap::new() };
        for entry in export.entries(&list, "videos") {
            export.add_video(&entry, plan);
        }
        if let Some(playlists) = export.pool.take(&list.folder().join("video-playlists.json")) {
            for entry in export.entries(&playlists, "videoPlaylists") {
                plan.playlists.push(export.playlist(&entry));
            }
        }
        // Without this, the files of unreadable entries would be imported as plain files.
        for file in pool.take_all(|file| file.path.starts_with(root.join("files"))) {
            remarks.note(file, "The export does not list it as a video or as captions.");
        }
    }
}

struct Export<'a> {
    root: &'a Path,
    pool: &'a mut Pool,
    remarks: &'a mut Remarks,
    /// The planned videos by the last part of their addresses.
    by_address: HashMap<String, usize>,
}

impl Export<'_> {
    fn entries(&mut self, file: &SourceFile, field: &str) -> Vec<Value> {
        match file.json().map(|mut json| json.get_mut(field).map(Value::take)) {
            Ok(Some(Value::Array(entries))) => return entries,
            Ok(_) => self.remarks.unreadable(file, format!("it has no list `{field}`")),
            Err(error) => self.remarks.unreadable(file, error),
        }
        Vec::new()
    }

    fn add_video(&mut self, entry: &Value, plan: &mut Plan) {
        let (title, files) = (text_of(&entry["name"]), &entry["archiveFiles"]);
        plan.listings.push(Listing {
            id: text_of(&entry["uuid"]),
            name: title.clone(),
            duration_ms: entry["duration"].as_u64().map(|seconds| seconds.saturating_mul(1000)),
            visibility: visibility(&entry["privacy"]).unwrap_or(Visibility::Private),
        });
        let Some(file) = self.take_file(&files["videoFile"], &title) else { return };
        let mut video = PlannedVideo {
            description: text_of(&entry["description"]),
            visibility: self.remarks.privacy(&file, visibility(&entry["privacy"])),
            recorded_at: ["originallyPublishedAt", "publishedAt"]
                .iter()
                .find_map(|field| time_of(&text_of(&entry[field]))),
            tags: items_of(&entry["tags"]).map(text_of).collect(),
            listed_as: Some(text_of(&entry["uuid"])),
            downloads_off: entry["downloadEnabled"] == false,
            ..PlannedVideo::of(file)
        };
        video.set_title(&title);
        video.add_chapters(&chapters_of(&entry["chapters"], "timecode"));
        for (language, path) in files["captions"].as_object().into_iter().flatten() {
            let Some(file) = self.take_file(path, &format!("{title}: captions in {language}")) else { continue };
            match language.parse() {
                Ok(language) => video.captions.push(PlannedCaption { file, language, query: CaptionQuery::default() }),
                Err(error) => self.remarks.note(file, format!("{error}.")),
            }
        }
        let index = plan.add(video);
        let addresses = ["uuid", "url"].iter().map(|field| last_part(&entry[field])).filter(|part| !part.is_empty());
        self.by_address.extend(addresses.map(|part| (part, index)));
    }

    fn take_file(&mut self, path: &Value, source: &str) -> Option<SourceFile> {
        let path = text_of(path);
        let resolved = resolve_inside(self.root, &format!("{FOLDER}/{path}")).filter(|_| !path.starts_with('/'));
        let Some(resolved) = resolved else {
            self.remarks.error(source, "The path of its file leaves the archive.");
            return None;
        };
        let file = self.pool.take(&resolved);
        if file.is_none() {
            self.remarks.note(source, "The export does not contain its file.");
        }
        file
    }

    fn playlist(&mut self, entry: &Value) -> Playlist {
        let title = text_of(&entry["displayName"]);
        let found = items_of(&entry["elements"]).map(|element| self.by_address.get(&last_part(&element["videoUrl"])));
        let videos: Vec<usize> = found.flatten().copied().collect();
        self.remarks.missing_in_playlist(&title, items_of(&entry["elements"]).count() - videos.len());
        let key = format!("peertube {} {title}", text_of(&entry["uuid"]));
        let description = text_of(&entry["description"]);
        let visibility = self.remarks.privacy(&title, visibility(&entry["privacy"]));
        Playlist { key, title, description, visibility, videos }
    }
}

fn last_part(address: &Value) -> String {
    text_of(address).rsplit('/').next().unwrap_or_default().to_owned()
}

/// Videos with a password become private.
fn visibility(privacy: &Value) -> Option<Visibility> {
    match text_of(privacy).as_str() {
        "1" => Some(Visibility::Public),
        "2" => Some(Visibility::Unlisted),
        "4" => Some(Visibility::Internal),
        "3" | "5" => Some(Visibility::Private),
        _ => None,
    }
}
