//! Records and blobs as version 0.2.0 has left them.

use jiff::Timestamp;
use serde_json::{Value, json};
use triton_api::{BlobHash, Generation, VideoId, rest::storage::InventoryEntry};
use triton_testkit::patched;

use super::{steps::published, world::ranges};
use crate::{
    BlobSet, Event, FoundFiles, FoundVideos, PositionRecord, VideoRecord,
    video::caption_record::tests::{caption, published_video},
};

fn file(upload: Option<VideoId>) -> Value {
    json!({"len_bytes": 1, "file_name": "a.mp4", "upload": upload})
}

/// The video after the first round of the janitor.
fn upgraded(fields: Value) -> VideoRecord {
    let mut video = patched(&published_video(), fields);
    video.apply(Event::FormerFilesExpired(Timestamp::MIN), jiff::Timestamp::now()).unwrap();
    assert!(!video.is_withheld(jiff::Timestamp::now()) && video.missing_note().is_some());
    video
}

#[test]
fn only_a_frame_of_a_replaced_file_is_hidden() {
    let (frame, picture) = (VideoRecord::new_poster_name(Some(0)), VideoRecord::new_poster_name(None));
    let original = file(Some(VideoId::generate()));
    for (name, is_shown) in [(frame, false), (picture, true), (VideoRecord::new_poster_name(Some(0)), true)] {
        let video = upgraded(json!({"original": original, "chosen_poster": name}));
        assert_eq!(video.shown_poster().is_some(), is_shown, "{name}");
        assert!(video.blobs().contains(&BlobSet::Poster(name)));
    }
}

#[test]
fn complete_captions_outlive_their_lost_cut_text() {
    let complete = json!([{"record": caption("en", "en-1.vtt"), "cut_blake3": BlobHash::of(b"")}]);
    let cuts = json!({"keep": ranges(1), "applied": ranges(1), "is_pending": false, "captions": complete});
    let mut video = upgraded(json!({"cuts": cuts}));
    video.apply(Event::CutsUndone(Vec::new()), jiff::Timestamp::now()).unwrap();
    assert!(video.blobs().contains(&BlobSet::Caption("en-1.vtt".to_owned())));
}

#[test]
fn positions_from_before_a_replacement_keep_the_time_that_viewers_saw() {
    let cuts = json!({"keep": ranges(0b1100), "applied": ranges(0b1100), "is_pending": false});
    let former = json!([{"original": file(None), "cuts": cuts, "replaced_at": "2026-06-01T00:00:00Z"}]);
    let original = file(Some(VideoId::generate()));
    let mut video = upgraded(json!({"original": original, "former_files": former, "published": {"duration_ms": 8000}}));
    let shown = |video: &VideoRecord, position_ms, watched_at: &str| {
        video.shown_position(PositionRecord { v: 1, position_ms, watched_at: watched_at.parse().unwrap() }).position_ms
    };
    for _ in 0..2 {
        assert_eq!(
            (shown(&video, 5000, "2026-05-01T00:00:00Z"), shown(&video, 3000, "2026-07-01T00:00:00Z")),
            (1000, 3000)
        );
        video.apply(Event::BroughtBack(video.former_files[0].original.id(video.id)), jiff::Timestamp::now()).unwrap();
    }
}

#[test]
fn recovery_repeats_all_edits_and_withholds_the_video() {
    let mut labelled = caption("en", "en-1.vtt");
    labelled.label = Some("With sounds".to_owned());
    let mut video =
        patched(&published_video(), json!({"captions": [labelled], "description": "0:00 Hello\n0:02 Marks"}));
    let (id, second, third, mut found) = (video.id, VideoId::generate(), VideoId::generate(), FoundVideos::new());
    let mut add = |key: String, note: Value| {
        let entry = InventoryEntry {
            key: key.parse().unwrap(),
            hash: BlobHash::of(b""),
            len_bytes: 1,
            deleted: false,
            age_ms: 0,
        };
        FoundFiles::add(&mut found, &entry, Some(note.to_string().into()));
    };
    // Generation 9 is the step without cuts of an earlier recovery.
    for (generation, upload, keep) in
        [(6, None, ranges(1)), (9, None, vec![]), (12, Some(second), vec![]), (15, Some(third), vec![])]
    {
        add(format!("v/{}/0/original-000000", upload.unwrap_or(id)), Value::Null);
        add(format!("v/{id}/{generation}/source.json"), json!({"original": file(upload), "keep": keep}));
    }
    let texts = ["en-1.vtt", "en-2.vtt", "en-3.vtt"];
    for name in texts {
        add(format!("v/{id}/0/captions/{name}"), Value::Null);
    }
    video.apply(Event::Recovered(&found), jiff::Timestamp::now()).unwrap();
    assert!(video.is_withheld(jiff::Timestamp::now()));
    video.apply(Event::FormerFilesExpired(Timestamp::MAX), jiff::Timestamp::now()).unwrap();
    assert_eq!((video.file_id(), video.former_files.len(), video.description.as_str()), (third, 2, "0:00 Hello"));
    assert_eq!((video.captions[0].file.as_str(), &video.captions[0].label), ("en-3.vtt", &labelled.label));
    assert!(texts.iter().all(|name| video.blobs().contains(&BlobSet::Caption((*name).to_owned()))));
    video.apply(Event::BroughtBack(id), jiff::Timestamp::now()).unwrap();
    assert_eq!(video.timeline().0, ranges(1));
}

#[test]
fn backups_tell_two_cuts_with_the_same_number_apart() {
    let [first, second] = [1, 2].map(|set| {
        let cuts = json!({"keep": ranges(set), "applied": ranges(set), "is_pending": false});
        let video = upgraded(json!({"cuts": cuts, "published": published(Generation::new(3), set)}));
        video.files_of(&BlobSet::Generation(video.generation), &[]).remove(0).path
    });
    assert_ne!(first, second);
}

#[test]
fn poster_of_an_unknown_kind_stays_with_a_new_file() {
    let mut video = upgraded(
        json!({"chosen_poster": "abc", "replacement": file(Some(VideoId::generate())), "state": "processing"}),
    );
    video
        .apply(Event::Encoded(published(video.generation, 0b1111), Vec::new(), Vec::new()), jiff::Timestamp::now())
        .unwrap();
    assert_eq!((video.former_files.len(), video.shown_poster()), (1, Some("abc")));
}
