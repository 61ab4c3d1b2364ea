//! A video that a test cuts, and reads back as a viewer.

use std::{fs, ops::Range, path::PathBuf};

use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::{
    callers::Caller,
    fixture::{clicks, frame_numbers, make, numbered},
};

pub(crate) struct EditedVideo {
    pub(crate) id: String,
    pub(crate) owner: Caller,
    pub(crate) dir: TempDir,
}

/// A clip with numbered frames and a click at each second. Its container rules out passthrough.
pub(crate) fn numbered_clip(dir: &TempDir, rate: &str, frames: u32, size: &str) -> PathBuf {
    let clip = dir.path().join(format!("{frames}.mkv"));
    let options = "-c:v libx264 -preset ultrafast -g 50 -c:a flac -shortest";
    make(&clip, &[numbered(rate, frames, size), clicks(60.0)].concat(), options);
    clip
}

pub(crate) fn keep(parts_ms: &[Range<u64>]) -> Value {
    parts_ms.iter().map(|part| json!({"start_ms": part.start, "end_ms": part.end})).collect()
}

impl EditedVideo {
    /// A public video of 12 seconds, in which each frame lasts 40 ms.
    pub(crate) async fn of(owner: &Caller) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let clip = numbered_clip(&dir, "25", 300, "320:180");
        Self::upload(owner, dir, &clip).await
    }

    pub(crate) async fn upload(owner: &Caller, dir: TempDir, clip: &std::path::Path) -> Self {
        let id = owner.upload(clip, "public").await;
        owner.ready(&id).await;
        Self { id, owner: owner.clone(), dir }
    }

    /// A path below that of the video in the API.
    pub(crate) fn path(&self, rest: &str) -> String {
        format!("/api/v1/videos/{}{rest}", self.id)
    }

    pub(crate) async fn send(&self, method: Method, rest: &str, body: Value, status: u16) -> Value {
        self.owner.send(method, &self.path(rest), body, status).await
    }

    /// Cuts the video, and returns it when viewers get the cuts.
    pub(crate) async fn cut(&self, parts_ms: &[Range<u64>]) -> Value {
        let queued = self.send(Method::PUT, "/cuts", json!({"keep": keep(parts_ms)}), 202).await;
        assert_eq!(queued["cuts"]["keep"], keep(parts_ms));
        let video = self.owner.ready(&self.id).await;
        assert_eq!(video["cuts"], json!({"keep": keep(parts_ms), "pending": false}));
        video
    }

    pub(crate) async fn text(&self, path: &str) -> String {
        let (status, content) = self.owner.get(path).await;
        assert_eq!(status, 200, "{path}");
        String::from_utf8(content).unwrap()
    }

    /// The paths of the init segment and the segments of each rendition that plays.
    pub(crate) async fn renditions(&self) -> Vec<(String, Vec<String>)> {
        let master = self.text(&format!("/media/{}/master.m3u8", self.id)).await;
        let mut folders: Vec<_> =
            master.split(['\n', '"']).filter_map(|word| word.strip_suffix("/index.m3u8")).collect();
        folders.dedup();
        let mut renditions = Vec::new();
        for folder in folders {
            let path = |file: &str| format!("/media/{}/{folder}/{file}", self.id);
            let playlist = self.text(&path("index.m3u8")).await;
            let files = std::iter::once("init.mp4").chain(playlist.lines().filter(|line| line.starts_with("seg-")));
            renditions.push((folder.split_once('/').unwrap().1.to_owned(), files.map(path).collect()));
        }
        renditions
    }

    /// Joins the contents of these paths in a file.
    pub(crate) async fn save(&self, caller: &Caller, paths: &[String]) -> String {
        let mut content = Vec::new();
        for path in paths {
            let (status, part) = caller.get(path).await;
            assert_eq!(status, 200, "{path}");
            content.extend(part);
        }
        let file = self.dir.path().join(format!("{}.mp4", blake3::hash(&content)));
        fs::write(&file, content).unwrap();
        file.to_str().unwrap().to_owned()
    }

    /// Checks that every video rendition shows exactly these frames.
    pub(crate) async fn assert_shows(&self, frames: &[Range<u32>]) {
        let expected: Vec<u32> = frames.iter().cloned().flatten().collect();
        let mut renditions = self.renditions().await;
        renditions.retain(|(name, _)| !name.starts_with("audio"));
        assert!(!renditions.is_empty());
        for (name, paths) in renditions {
            assert_eq!(frame_numbers(&self.save(&self.owner, &paths).await), expected, "{name}");
        }
    }
}
