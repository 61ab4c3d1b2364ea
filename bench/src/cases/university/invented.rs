//! Invents the records of lectures in 1080p, and of people who watch them.

use jiff::{SignedDuration, Timestamp};
use rand::{RngExt as _, rngs::StdRng, seq::IndexedRandom as _};
use serde_json::{Value, json};
use triton_api::{BlobHash, Generation, UserId, VideoId};
use triton_media::{Grid, Plan};
use triton_metadata::journal::{Change, Expect};
use triton_records::{Deflated, HistoryRecord, PositionRecord, RecordKey, RenditionsRecord, VideoRecord};

use crate::library::speech;

const FPS: u32 = 30;
const FIRST: Generation = Generation::new(1);
const POSITIONS: usize = 500;

/// The records that depend only on the uploaded file.
pub(super) struct Recording {
    plan: Value,
    renditions: Value,
    published: Value,
}

impl Recording {
    /// One of `count` recordings of 10 to 50 minutes, with the full ladder. Every fourth has the irregular segments of a
    /// source whose own keyframes define them.
    pub(super) fn new(number: u32, count: u32, random: &mut StdRng) -> anyhow::Result<Self> {
        let frames = u64::from(FPS * (600 + 2400 * number / (count - 1)));
        let video = json!({"index": 0, "codec": "h264", "width": 1920, "height": 1080, "frame_rate": FPS.to_string(),
            "frames": frames, "start": {"ticks": 0, "numerator": 1, "denominator": 1000}, "interlaced": false,
            "pixel_format": "yuv420p", "colour": "bt709", "read_size": [1920, 1080]});
        let audio = json!({"index": 1, "codec": "aac", "channels": 2, "language": "eng"});
        let mut plan = Plan::new(serde_json::from_value(json!({"demuxer": "mov", "video": video, "audio": [audio]}))?);
        if number.is_multiple_of(4) {
            let starts = std::iter::successors(Some(0), |start| Some(start + random.random_range(60..180)));
            plan.grid = Grid::from_boundaries(&starts.take_while(|start| *start < frames).collect::<Vec<_>>(), frames);
        }
        let mut track = |position: u32, name: &str, codecs: &str, timescale: u64, unit_ticks: u64, kind: Value| {
            let ticks = plan.grid.boundaries().into_iter().map(|frame| frame * timescale / u64::from(FPS));
            let ticks: Vec<u64> = ticks.map(|ticks| ticks / unit_ticks * unit_ticks).collect();
            let segment = |pair: &[u64]| (pair[1] - pair[0], random.random_range(50_000..2_000_000));
            let segments: Vec<(u64, u64)> = ticks.windows(2).map(segment).collect();
            serde_json::from_value(json!({"v": 1, "position": position, "name": name, "codecs": codecs,
                "timescale": timescale, "segments": segments, "kind": kind}))
        };
        let mut renditions = RenditionsRecord::default();
        for (position, rung) in (0..).zip(&plan.rungs) {
            let kind =
                json!({"name": "video", "width": rung.width, "height": rung.height, "frame_rate": FPS.to_string()});
            renditions.merge([track(position, rung.name.as_str(), "avc1.640028", 30_000, 1000, kind)?]);
        }
        renditions.merge([track(
            100,
            "audio-0",
            "mp4a.40.2",
            48_000,
            1024,
            json!({"name": "audio", "language": "eng"}),
        )?]);
        let listed = renditions.tracks.iter().map(|track| {
            json!({"name": track.name, "width": 1920, "height": 1080, "bitrate_bps": track.bandwidth.average_bps,
                "codecs": track.codecs})
        });
        let published = json!({"generation": 1, "duration_ms": frames * 1000 / u64::from(FPS), "width": 1920,
            "height": 1080, "renditions": listed.collect::<Value>(), "poster": true, "storyboard": true});
        Ok(Self { plan: json!(Deflated(&plan)), renditions: json!(Deflated(renditions)), published })
    }

    /// A video with a description and automatic captions.
    pub(super) fn video(&self, id: VideoId, owner: UserId, number: u32) -> anyhow::Result<Change> {
        let lines = speech::lines(number, 5);
        let (file, blake3) = (format!("en-{number:032x}.auto.vtt"), BlobHash::of(&number.to_le_bytes()));
        let mut video: VideoRecord = serde_json::from_value(json!({
            "v": 1, "id": id, "title": lines[0], "description": lines[1..].join("\n"), "tags": ["lecture", "winter term"],
            "visibility": "public", "state": "ready", "created_at": Timestamp::now(), "generation": 1,
            "original": {"len_bytes": 900_000_000, "file_name": format!("Recording {number}.mp4")},
            "captions": [{"language": "en", "kind": "captions", "file": file, "blake3": blake3}],
            "transcription": {"run": Timestamp::now().as_microsecond(), "occasion": "upload", "state": "done",
                "language": "en", "done_ms": self.published["duration_ms"], "has_words": true},
            "published": self.published,
        }))?;
        video.access.owner = Some(owner);
        let change = Change::new().put_imported(RecordKey::video(id), Expect::Absent, &video)?;
        let change = change.put(RecordKey::plan(id, FIRST), Expect::Absent, &self.plan)?;
        Ok(change.put(RecordKey::renditions(id, FIRST), Expect::Absent, &self.renditions)?)
    }
}

/// A person who is signed in and has a full history. Every second one has also watched two videos today.
pub(super) fn person(id: UserId, number: u32, videos: &[VideoId], random: &mut StdRng) -> anyhow::Result<Change> {
    let (now, name) = (Timestamp::now(), format!("student{number}@example.edu"));
    let digest = BlobHash::of(name.as_bytes()).to_string();
    let user = json!({"v": 1, "id": id, "name": name, "display_name": format!("Student {number}"), "role": "viewer",
        "groups": ["students", format!("course {}", number % 1000)], "password_hash": digest.repeat(2),
        "quota_bytes": null, "disabled": false, "created_at": now});
    let session = json!({"v": 1, "user_id": id, "expires_at": now + SignedDuration::from_hours(720), "is_extended": true,
        "created_at": now, "user_agent": "Firefox on Linux"});
    let mut change = Change::new().put(RecordKey::user(id), Expect::Absent, &user)?;
    change = change.put(RecordKey::user_name(&digest), Expect::Absent, &json!({"v": 1, "user_id": id}))?;
    change = change.put(RecordKey::session(id, &digest), Expect::Absent, &session)?;
    let watched: Vec<VideoId> = videos.sample(random, POSITIONS).copied().collect();
    let mut position = |hours_ago: i64| {
        let watched_at = now - SignedDuration::from_hours(hours_ago);
        PositionRecord { v: 1, position_ms: random.random_range(0..600_000), watched_at }
    };
    for video in watched.iter().take(2).filter(|_| number.is_multiple_of(2)) {
        change = change.put(RecordKey::position(id, *video), Expect::Absent, &position(0))?;
    }
    let positions = watched.into_iter().zip(24..).map(|(video, hours_ago)| (video, position(hours_ago))).collect();
    Ok(change.put(RecordKey::history(id), Expect::Absent, &HistoryRecord { positions, ..HistoryRecord::default() })?)
}
