//! A stream, ffmpeg as its sender, and what its viewers get.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::atomic::{AtomicU32, Ordering},
};

use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use triton_media::live::Place;
use triton_testkit::{Process, Program, eventually};

use super::{
    callers::Caller,
    fixture::{click_times, clicks, frame_numbers, frame_numbers_through, make, numbered, words},
};
use crate::{READY_DEADLINE, SETTLE_DEADLINE};

pub(crate) struct Room {
    pub(crate) owner: Caller,
    /// The answer to the stream's creation.
    pub(crate) stream: Value,
    pub(crate) dir: TempDir,
    files: AtomicU32,
}

impl Room {
    pub(crate) async fn of(owner: &Caller, new: Value) -> Self {
        let stream = owner.send(Method::POST, "/api/v1/streams", new, 201).await;
        Self { owner: owner.clone(), stream, dir: tempfile::tempdir().unwrap(), files: AtomicU32::new(0) }
    }

    /// The path of the stream in the API.
    pub(crate) fn path(&self) -> String {
        format!("/api/v1/streams/{}", self.stream["id"].as_str().unwrap())
    }

    pub(crate) fn file(&self, extension: &str) -> PathBuf {
        self.dir.path().join(format!("{}.{extension}", self.files.fetch_add(1, Ordering::Relaxed)))
    }

    /// Numbered frames at 25 per second with reordering, and a click at each second.
    pub(crate) fn clip(&self, seconds: u32, size: &str, options: &str) -> PathBuf {
        let (clip, inputs) = (self.file("flv"), [numbered("25", seconds * 25, size), clicks(seconds.into())].concat());
        make(&clip, &inputs, &format!("-c:v libx264 -preset superfast -g 25 -c:a aac {options}"));
        clip
    }

    /// Sends to the web service that the owner uses. Without `-re` in `before`, it sends as fast as it can.
    pub(crate) async fn send(&self, before: &str, clip: &Path, after: &str) -> Process {
        let url = self.owner.json(&self.path()).await["rtmp_url"].take();
        let target = format!("{}/{}", url.as_str().unwrap(), self.stream["key"].as_str().unwrap());
        let program = Program::at("ffmpeg", self.file("log")).args(words("-nostdin -v error")).args(words(before));
        program.arg("-i").arg(clip).args(words("-c copy")).args(words(after)).args(["-f", "flv", &target]).start()
    }

    pub(crate) async fn send_all(&self, before: &str, clip: &Path, after: &str) {
        let mut sender = self.send(before, clip, after).await;
        assert!(sender.wait(READY_DEADLINE).success(), "{}", sender.log());
    }

    /// Checks that a sender is refused with these words.
    pub(crate) async fn assert_refused(&self, clip: &Path, words: &str) {
        assert_stopped(self.send("-re -stream_loop -1", clip, "").await, words);
    }

    /// Waits for a broadcast other than `former`, and returns its path in the API.
    pub(crate) async fn next_video(&self, former: &str) -> String {
        let current = || async {
            let id = self.owner.json(&self.path()).await["video"].take();
            id.as_str().map(|id| format!("/api/v1/videos/{id}")).filter(|path| path != former)
        };
        eventually(SETTLE_DEADLINE, || async { current().await.is_some() }).await;
        current().await.unwrap()
    }

    pub(crate) async fn wait(&self, path: &str, holds: impl Fn(&Value) -> bool) -> Value {
        eventually(READY_DEADLINE, || async { holds(&self.owner.json(path).await) }).await;
        self.owner.json(path).await
    }

    pub(crate) async fn end(&self, video: &str) -> Value {
        self.owner.send(Method::POST, &format!("{video}/end"), json!({}), 200).await
    }

    pub(crate) async fn ready(&self, video: &str) -> Value {
        self.owner.ready(video.rsplit('/').next().unwrap()).await
    }

    pub(crate) async fn text(&self, path: &str) -> String {
        let (status, content) = self.owner.get(path).await;
        assert_eq!(status, 200, "{path}");
        String::from_utf8(content).unwrap()
    }

    /// The folder of a rendition in the present manifests, which ends with a slash.
    pub(crate) async fn folder(&self, video: &Value, rendition: &str) -> String {
        let master = video["playback"]["hls"].as_str().unwrap();
        let (text, end) = (self.text(master).await, format!("/{rendition}/index.m3u8"));
        let generation = text.split(['\n', '"']).find_map(|word| word.strip_suffix(&end)).expect(&text);
        format!("{}{generation}/{rendition}/", master.strip_suffix("master.m3u8").unwrap())
    }

    /// The place of the last live segment.
    pub(crate) async fn edge(&self, folder: &str) -> Place {
        let number = self.text(&format!("{folder}index.m3u8")).await.matches("\nseg-").count();
        let (_, audio) = self.owner.get(&format!("{folder}../audio-0/seg-{number:05}.m4s")).await;
        Place::of(number.try_into().unwrap(), &audio)
    }

    /// The number of live segments, without fillers.
    pub(crate) async fn segments(&self, folder: &str) -> usize {
        self.edge(folder).await.recorded as usize
    }

    pub(crate) async fn wait_for_segments(&self, folder: &str, count: usize) {
        eventually(READY_DEADLINE, || async { self.segments(folder).await >= count }).await;
    }

    /// Saves all listed segments of a rendition as one file.
    pub(crate) async fn save(&self, folder: &str) -> String {
        let (playlist, mut content, file) =
            (self.text(&format!("{folder}index.m3u8")).await, Vec::new(), self.file("mp4"));
        for name in std::iter::once("init.mp4").chain(playlist.lines().filter(|line| line.starts_with("seg-"))) {
            let (status, part) = self.owner.get(&format!("{folder}{name}")).await;
            assert_eq!(status, 200, "{folder}{name}");
            content.extend(part);
        }
        fs::write(&file, content).unwrap();
        file.to_str().unwrap().to_owned()
    }

    pub(crate) async fn frames(&self, video: &Value, rendition: &str) -> Vec<u32> {
        let file = self.save(&self.folder(video, rendition).await).await;
        // The frames of fillers last longer.
        if video["live"].is_null() { frame_numbers(&file) } else { frame_numbers_through(&file, "fps=25") }
    }

    /// Checks that every live segment repeats the parameter sets of its init segment.
    pub(crate) async fn assert_fits_init(&self, folder: &str) {
        let init = self.owner.get(&format!("{folder}init.mp4")).await.1;
        let mut lists = &init[init.windows(4).position(|name| name == b"avcC").unwrap() + 9..];
        let sets = [(); 2].map(|()| {
            let (set, rest) = lists[3..].split_at(lists[2].into());
            lists = rest;
            set
        });
        for number in 1..=self.edge(folder).await.number {
            let segment = self.owner.get(&format!("{folder}seg-{number:05}.m4s")).await.1;
            assert!(sets.iter().all(|set| segment.windows(set.len()).any(|bytes| bytes == *set)), "segment {number}");
        }
    }

    /// Checks that the clicks of these seconds are heard with their frames.
    pub(crate) async fn assert_in_sync(&self, video: &Value, frames: &[u32], seconds: &[u32]) {
        let clicks = click_times(&self.save(&self.folder(video, "audio-0").await).await);
        for second in seconds {
            let shown = frames.iter().position(|frame| *frame == second * 25).unwrap() as f64 / 25.0;
            assert!(clicks.iter().any(|click| (click - shown).abs() <= 0.05), "second {second} at {shown}: {clicks:?}");
        }
    }
}

#[track_caller]
pub(crate) fn assert_stopped(mut sender: Process, words: &str) {
    sender.wait(SETTLE_DEADLINE);
    assert!(sender.log().contains(words), "{}", sender.log());
}
