//! Tests that all records keep the fields of newer versions.

use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use triton_api::{UnknownFields, rest::layout::LayoutRecord};
use triton_media::Plan;
use triton_records::{JobRecord, TrackRecord, TrashRecord, VideoRecord};

use crate::{changes::staged::StagedLayout, migration::MigrationRecord, nodes::replacement::Replacements};

const VIDEO: &str = "AZkAAAAAcACAAAAAAAAAAQ";
const NODE: &str = "01990000-0000-7000-8000-000000000002";
const TIMESTAMP: &str = "2026-01-02T03:04:05Z";

fn node() -> Value {
    json!({"id": NODE, "url": "http://127.0.0.1:8090", "zone": "z", "weight": 100, "state": "active"})
}

fn layout() -> Value {
    json!({"epoch": 1, "replicas": 1, "nodes": [node(), node()], "table": [[0], [1]], "digest": "d"})
}

fn video() -> Value {
    let rendition = json!({"name": "360p", "width": 640, "height": 360, "bitrate_bps": 1, "codecs": "avc1"});
    let caption =
        json!({"language": "en", "label": null, "kind": "subtitles", "file": "0.vtt", "blake3": "00".repeat(32)});
    let published = json!({"generation": 1, "duration_ms": 1, "width": 640, "height": 360, "poster": true,
        "storyboard": true, "renditions": [rendition, rendition], "captions": [caption]});
    json!({"v": 1, "id": VIDEO, "title": "t", "description": "", "visibility": "public", "state": "ready",
        "reason": null, "created_at": TIMESTAMP, "original": {"len_bytes": 1, "file_name": "f"}, "generation": 1,
        "published": published, "captions": [caption, caption], "uploader": null})
}

fn job() -> Value {
    json!({"v": 1, "video_id": VIDEO, "generation": 1, "kind": {"name": "chunk", "index": 0}, "priority": 0,
        "cost_frames": 1, "state": "running", "failures": 0, "lost_leases": 0, "leases": 1,
        "lease": {"worker": "w", "token": 1, "expires_at": TIMESTAMP}, "not_before": TIMESTAMP, "progress": 0.5,
        "last_error": null, "result": {"tracks": [{"a": 1}]}, "created_at": TIMESTAMP})
}

fn plan() -> Plan {
    let start = json!({"ticks": 0, "numerator": 1, "denominator": 1});
    let video = json!({"index": 0, "codec": "h264", "width": 854, "height": 480, "frame_rate": "30", "frames": 90,
        "start": start, "interlaced": false, "pixel_format": "yuv420p", "colour": "bt709"});
    let track = json!({"index": 2, "codec": "subrip", "language": null, "title": "t", "hearing_impaired": true});
    let info = json!({"demuxer": "mov", "video": video, "audio": [], "captions": [track]});
    Plan::new(serde_json::from_value(info).unwrap())
}

/// Adds a field to every object, at any depth.
fn add_unknown_fields(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.values_mut().for_each(add_unknown_fields);
            fields.insert("future".to_owned(), json!({"of": ["any", {"shape": 1}]}));
        }
        Value::Array(values) => values.iter_mut().for_each(add_unknown_fields),
        _ => {}
    }
}

#[track_caller]
fn assert_keeps_fields<T: Serialize + DeserializeOwned>(plain: &Value) -> T {
    let mut newer = plain.clone();
    add_unknown_fields(&mut newer);
    for value in [plain, &newer] {
        let record: T = serde_json::from_str(&value.to_string()).unwrap();
        let written: Value = serde_json::from_str(&serde_json::to_string(&record).unwrap()).unwrap();
        assert_eq!(written, *value);
    }
    serde_json::from_value(newer).unwrap()
}

#[test]
fn every_record_keeps_fields_of_newer_versions_at_every_depth() {
    assert_keeps_fields::<VideoRecord>(&video());
    let mut shared = video();
    shared["access"] = json!({"owner": VIDEO, "users": [VIDEO], "groups": ["g"], "epoch": 1});
    shared["links"] = json!([{"id": VIDEO, "token": "t", "name": "n", "password_hash": null, "download": true,
        "expires_at": null, "created_at": TIMESTAMP, "created_by": VIDEO, "ended_at": null}]);
    shared["deleted_at"] = json!(TIMESTAMP);
    shared["chosen_poster"] = json!("a");
    assert_keeps_fields::<VideoRecord>(&shared);
    assert_keeps_fields::<JobRecord>(&job());
    for kind in [
        json!({"name": "video", "width": 1, "height": 1, "frame_rate": "30"}),
        json!({"name": "audio", "language": null, "title": "t"}),
    ] {
        assert_keeps_fields::<TrackRecord>(&json!({"v": 1, "position": 0, "name": "360p", "codecs": "c",
            "timescale": 1, "segments": [[1, 2], [3, 4]], "kind": kind}));
    }
    assert_keeps_fields::<TrashRecord>(&json!({"v": 1, "video_id": VIDEO, "generation": 1, "parts": 1,
        "renditions": ["360p"], "segments": 1, "captions": ["0.vtt"], "chosen_poster": "a",
        "not_before": TIMESTAMP}));
    assert_keeps_fields::<LayoutRecord>(&json!({"current": layout(), "next": layout()}));
    assert_keeps_fields::<StagedLayout>(&json!({"nodes": [{"node": node(), "remove": true}]}));
    assert_keeps_fields::<MigrationRecord>(&json!({"from": 1, "to": 2, "phase": "copying", "paused": false,
        "aborting": false, "partitions_total": 1, "done": "00".repeat(128), "bytes_total": 1, "bytes_done": 0,
        "bytes_per_second": 0, "errors": ["e"], "removals": [NODE], "reason": null, "started_at": TIMESTAMP,
        "committed_at": null}));
    assert_keeps_fields::<Replacements>(&json!({"nodes": [{"id": NODE, "down_since": TIMESTAMP,
        "replaced_at": TIMESTAMP, "taken_back_at": null}]}));
    let (plain, with_extra) = (json!(plan()), json!(plan().with_extra()));
    assert!(plain.get("extra").is_none(), "older versions do not know this field");
    assert_eq!(assert_keeps_fields::<Plan>(&plain).extra, []);
    assert_eq!(assert_keeps_fields::<Plan>(&with_extra).extra.len(), 1);
}

#[test]
fn unknown_fields_stay_with_unchanged_parts_and_go_with_replaced_ones() {
    let mut job: JobRecord = assert_keeps_fields(&job());
    job.lease = None;
    job.failures = 3;
    let written = serde_json::to_value(&job).unwrap();
    assert_eq!((&written["lease"], &written["failures"]), (&Value::Null, &json!(3)));
    assert!(written["kind"].get("future").is_some() && written.get("future").is_some());
    let video: VideoRecord = assert_keeps_fields(&video());
    let mut video = triton_testkit::patched(&video, json!({"state": "processing"}));
    let mut published = video.published.clone().unwrap();
    published.renditions.pop();
    (published.generation, published.rest) = (video.generation, UnknownFields::new());
    video.apply(triton_records::Event::Encoded(published, Vec::new(), Vec::new()), jiff::Timestamp::now()).unwrap();
    let written = serde_json::to_value(&video).unwrap();
    assert!(written["original"].get("future").is_some());
    assert_eq!(written["published"].get("future"), None, "the next generation inherits nothing");
}
