//! Fills a running installation with thousands of videos that have captions and a picture, but cannot be played.
//!
//! Captions and pictures go to the storage nodes, and the records are imported. So this takes a minute instead of days.

pub(crate) mod bilingual;
pub(crate) mod speech;

use std::{fmt::Write as _, process::Command, sync::Arc, time::Instant};

use anyhow::{Context as _, ensure};
use bytes::{Bytes, BytesMut};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use jiff::{SignedDuration, Timestamp};
use serde_json::json;
use tokio::sync::watch;
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::{
    BlobHash, BlobKey, Generation, UserId, VideoId,
    metadata::{ImportQuery, MetadataHeader, Writer},
};
use triton_client::{Caller, WebClient};
use triton_records::{CaptionRecord, RecordKey, VideoRecord};
use triton_ring::{Ring, RingLimits};

/// The arguments of a service with invented videos. It would otherwise find that their files are lost.
pub(crate) const WITHOUT_FILES: &[&str] = &["--transcode-slots=0", "--file-check-seconds=0"];
/// The number of videos that are written at the same time.
const WRITERS: usize = 16;
/// The time between two lines.
pub(crate) const LINE_SECONDS: u64 = 4;
/// One of this many private videos is shared with the group `course 0`.
pub(crate) const SHARED_STEP: u32 = 100;

/// The size of an invented library.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Library {
    pub(crate) videos: u32,
    /// The number of lines that are said in each video.
    pub(crate) lines: u32,
    /// Makes the videos private and [`bilingual`], and saves the time for their pictures.
    pub(crate) is_for_questions: bool,
}

impl Library {
    /// Ten thousand videos with a million lines.
    pub(crate) const LARGE: Self = Self { videos: 10_000, lines: 100, is_for_questions: false };

    /// Adds the videos to the installation at `origin`. It must accept changes without signing in.
    /// Returns the time at which the import of the records began.
    pub(crate) async fn fill(self, origin: &str) -> anyhow::Result<Instant> {
        let began = Instant::now();
        let client = WebClient::new(Caller::untraced(None)?, origin);
        let header = header(&client).await.context("cannot read the installation's layout")?;
        let (tasks, stop) = (TaskTracker::new(), CancellationToken::new());
        let (_layout, known) = watch::channel(Arc::new(header.layout.clone()));
        let ring = Ring::new(Caller::untraced(None)?, known, RingLimits::default(), tasks.clone(), stop.clone());
        let picture = picture()?;
        let videos = stream::iter(0..self.videos).map(|number| self.store(&ring, number, &picture));
        let mut records: Vec<(RecordKey, String)> = videos.buffer_unordered(WRITERS).try_collect().await?;
        stop.cancel();
        tasks.close();
        tasks.wait().await;
        println!("the files of {} videos stored after {:.0?}", records.len(), began.elapsed());
        records.sort();
        let (mut writer, mut file) = (Writer::default(), BytesMut::new());
        writer.header(&header, &mut file)?;
        for (key, json) in &records {
            writer.record(key.as_str(), json, &mut file)?;
        }
        writer.trailer(&mut file)?;
        let hash = BlobHash::of(&file);
        let import_began = Instant::now();
        let imported = client.import_metadata(&ImportQuery::new(&[], true), file.freeze().into(), hash).await?;
        ensure!(imported.imported == u64::from(self.videos), "{imported:?}");
        println!("{} videos with {} lines each after {:.0?}", self.videos, self.lines, began.elapsed());
        Ok(import_began)
    }

    /// Stores the captions and the picture of a video, and returns its record.
    async fn store(self, ring: &Ring, number: u32, picture: &Bytes) -> anyhow::Result<(RecordKey, String)> {
        let (language, lines) = if self.is_for_questions {
            (bilingual::language(number), bilingual::lines(number, self.lines))
        } else {
            ("en", speech::lines(number, self.lines))
        };
        let (id, language) = (VideoId::generate(), language.parse()?);
        let mut webvtt = String::from("WEBVTT\n");
        for (index, line) in (0..).zip(&lines) {
            let second = index * LINE_SECONDS;
            let time = |second: u64| format!("{:02}:{:02}:{:02}.000", second / 3600, second / 60 % 60, second % 60);
            write!(webvtt, "\n{} --> {}\n{line}\n", time(second), time(second + LINE_SECONDS))?;
        }
        let (file, webvtt) = (CaptionRecord::new_file(&language), Bytes::from(webvtt));
        let captions: BlobKey = CaptionRecord::blob(id, Generation::new(0), &file).context("a valid name")?;
        let blake3 = BlobHash::of(&webvtt);
        ring.put(&captions, webvtt).await?;
        let title: String = lines[0].trim_end_matches('.').chars().take(60).collect();
        let created_at = Timestamp::now() - SignedDuration::from_mins(10 * i64::from(number));
        let mut record = json!({
            "v": 1, "id": id, "title": format!("{title} ({number})"), "description": lines[1..4].join("\n"),
            "visibility": "public", "state": "ready", "created_at": created_at, "generation": 1,
            "original": {"len_bytes": 1, "file_name": format!("{number}.mp4")},
            "captions": [{"language": language, "kind": "subtitles", "file": file, "blake3": blake3}],
            "published": {
                "generation": 1, "duration_ms": u64::from(self.lines) * LINE_SECONDS * 1000, "width": 1280, "height": 720,
                "renditions": [{"name": "720p", "width": 1280, "height": 720, "bitrate_bps": 1, "codecs": "avc1.64001f"}],
                "poster": !self.is_for_questions, "storyboard": false,
            },
        });
        if self.is_for_questions {
            let group = if number.is_multiple_of(SHARED_STEP) { "course 0" } else { "others" };
            record["visibility"] = json!("private");
            record["access"] = json!({"owner": UserId::LOCAL, "groups": [group]});
        } else {
            ring.put(&VideoRecord::still_file(id, Generation::new(1), "poster.jpg"), picture.clone()).await?;
        }
        Ok((RecordKey::video(id).into(), record.to_string()))
    }
}

/// The first line of an export, which contains the layout of the storage nodes.
pub(crate) async fn header(client: &WebClient) -> anyhow::Result<MetadataHeader> {
    let mut export = client.export_metadata(false).await?;
    let mut line = BytesMut::new();
    while !line.contains(&b'\n') {
        line.extend_from_slice(&export.try_next().await?.context("the export is empty")?);
    }
    let end = line.iter().position(|byte| *byte == b'\n').unwrap_or(line.len());
    Ok(serde_json::from_slice(&line[..end])?)
}

/// A small picture.
fn picture() -> anyhow::Result<Bytes> {
    let made = Command::new("ffmpeg")
        .args(["-v", "error", "-f", "lavfi", "-i", "gradients=size=640x360:seed=7", "-frames:v", "1"])
        .args(["-f", "mjpeg", "-"])
        .output()
        .context("cannot run ffmpeg")?;
    ensure!(made.status.success(), "ffmpeg failed: {}", String::from_utf8_lossy(&made.stderr));
    Ok(made.stdout.into())
}
