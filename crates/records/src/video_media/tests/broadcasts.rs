//! Videos that begin as broadcasts.

use std::collections::BTreeSet;

use jiff::Timestamp;
use triton_api::{
    BlobHash, BlobKey, VideoId,
    rest::{storage::InventoryEntry, video::VideoState},
};
use triton_media_plan::{FrameRate, LiveFormat, ladder};

use super::world::{WHOLE, World, ranges, word};
use crate::{
    BlobSet, BroadcastEvent, BroadcastRecord, EndReason, Event, FoundFiles, FoundVideos, Mark, TrashRecord, VideoRecord,
};

fn format() -> LiveFormat {
    let frame_rate = FrameRate::ALL[4];
    LiveFormat { rungs: ladder(256, 144, frame_rate), frame_rate, codecs: Vec::new(), low_latency: false }
}

fn mark(slices: u32, segments: u32) -> Mark {
    Mark { slices, segments, bytes: 0 }
}

/// Run 2 dies before it stores anything.
fn three_runs() -> [BroadcastEvent; 4] {
    let continued = |run| BroadcastEvent::Continued { run, start: mark(10, 8), process: String::new() };
    let began = BroadcastEvent::Began { stream: None, is_over_http: false, low_latency: false, process: String::new() };
    [began, BroadcastEvent::Aired { run: 1, format: format() }, continued(2), continued(3)]
}

/// The last run has live captions for a while.
fn ending() -> [BroadcastEvent; 4] {
    let stopped = BroadcastEvent::Stopped { run: 3, stop: mark(20, 19), has_left: false };
    [
        BroadcastEvent::Captioned(true),
        BroadcastEvent::Captioned(false),
        BroadcastEvent::Ended(EndReason::Ended),
        stopped,
    ]
}

fn video_after(events: impl IntoIterator<Item = BroadcastEvent>) -> VideoRecord {
    let mut video = VideoRecord::uploading(VideoId::generate(), None, "", jiff::Timestamp::now());
    events.into_iter().for_each(|event| video.apply(Event::Broadcast(event), jiff::Timestamp::now()).unwrap());
    video
}

impl World {
    /// The live generation has a gap after its first part, as long as one part.
    pub(super) fn broadcast(&mut self, len_bytes: u64) {
        let (id, live) = (self.video.id, BroadcastRecord::GENERATION);
        self.plans.insert(live, (id, WHOLE));
        self.store(BlobSet::Slices, word(id, WHOLE));
        self.store(BlobSet::Generation(live), word(id, WHOLE));
        let gap = BroadcastEvent::Measured(ranges(0b10));
        for event in three_runs().into_iter().chain(ending()).chain([gap]) {
            assert!(self.commit(Event::Broadcast(event), Vec::new()));
        }
        let joined = BroadcastEvent::Joined { len_bytes, file_name: "a.flv".to_owned() };
        assert!(self.commit(Event::Broadcast(joined), vec![(BlobSet::Original(id), word(id, WHOLE))]));
        assert!(self.video.plays_broadcast());
    }
}

#[test]
fn each_slice_and_segment_belongs_to_one_run_and_ends_in_the_trash() {
    let video = video_after(three_runs().into_iter().chain(ending()));
    let (id, broadcast) = (video.id, video.broadcast.clone().unwrap());
    let name = |key: BlobKey| key.as_str().rsplit('/').next().unwrap().to_owned();
    assert_eq!([9, 10].map(|number| name(broadcast.slice(id, number))), ["live-1-000009", "live-3-000010"]);
    let segments = [0, 8, 9].map(|number| name(broadcast.segment(id, "144p", number).unwrap()));
    assert_eq!(segments, ["run-1-00000.m4s", "run-1-00008.m4s", "run-3-00009.m4s"]);

    let trash = TrashRecord { broadcast: Some(broadcast.clone()), ..TrashRecord::of_original(id, 0, Timestamp::now()) };
    let slices: BTreeSet<_> = trash.keys().collect();
    assert!((0..20).all(|number| slices.contains(&broadcast.slice(id, number))));
    assert!(slices.iter().all(|key| BlobSet::of(key) == Some((id, BlobSet::Slices))));
    assert!(slices.iter().any(|key| key.as_str().ends_with("live-2-000010")), "a late write of a dead run");
    let segments: BTreeSet<_> = TrashRecord { generation: BroadcastRecord::GENERATION, ..trash }.keys().collect();
    for rendition in ["144p", "audio-0"] {
        assert!((0..=19).all(|number| segments.contains(&broadcast.segment(id, rendition, number).unwrap())));
    }
    assert!((1..=19).all(|number| segments.contains(&broadcast.captions(id, number))));
    assert!(segments.is_disjoint(&slices));
}

#[test]
fn broadcast_refuses_late_runs_and_everything_that_needs_a_file() {
    let mut video = video_after(three_runs());
    let late = [
        Event::Broadcast(BroadcastEvent::Stopped { run: 2, stop: mark(11, 9), has_left: true }),
        Event::Broadcast(BroadcastEvent::Continued { run: 3, start: mark(11, 9), process: String::new() }),
        Event::Broadcast(BroadcastEvent::Joined { len_bytes: 1, file_name: String::new() }),
        Event::Planned(video.next_generation()),
        Event::Cut(ranges(1)),
        Event::Replaced(video.original.clone()),
        Event::Restored(&BTreeSet::from([BlobSet::Slices])),
    ];
    for event in late {
        assert!(video.apply(event.clone(), jiff::Timestamp::now()).is_err(), "{event:?}");
    }
    assert!(video.is_on_air() && video.shown_download().is_none());
    assert!(video.blobs().iter().all(|set| !video.backs_up(set, true) || video.files_of(set, &[]).is_empty()));
}

#[test]
fn fillers_extend_a_stopped_run_until_the_sender_returns_or_the_broadcast_ends() {
    let stopped = BroadcastEvent::Stopped { run: 3, stop: mark(20, 19), has_left: false };
    let filled = |segment| Event::Broadcast(BroadcastEvent::Filled { run: 3, segment });
    let returned = BroadcastEvent::Continued { run: 4, start: mark(20, 19), process: String::new() };
    for next in [returned, BroadcastEvent::Ended(EndReason::Ended)] {
        let mut video = video_after(three_runs().into_iter().chain([stopped.clone()]));
        assert_eq!(
            [21, 20, 20].map(|segment| video.apply(filled(segment), jiff::Timestamp::now()).is_ok()),
            [false, true, false]
        );
        video.apply(Event::Broadcast(next), jiff::Timestamp::now()).unwrap();
        assert!(video.apply(filled(21), jiff::Timestamp::now()).is_err());
        assert_eq!(video.arriving().unwrap().reached(), mark(20, 20));
    }
}

#[test]
fn recovery_ends_a_broadcast_with_the_slices_or_the_parts_that_exist() {
    let complete = video_after(three_runs());
    let id = complete.id;
    let found = |keys: Vec<BlobKey>| {
        let mut all = FoundVideos::new();
        for key in keys {
            let entry = InventoryEntry { key, hash: BlobHash::of(b""), len_bytes: 7, deleted: false, age_ms: 0 };
            FoundFiles::add(&mut all, &entry, None);
        }
        all
    };
    let slices =
        |video: &VideoRecord| (0..15).map(|number| video.arriving().unwrap().slice(id, number)).collect::<Vec<_>>();
    let mut outdated = VideoRecord::uploading(id, None, "", jiff::Timestamp::now());
    three_runs()
        .into_iter()
        .take(2)
        .for_each(|event| outdated.apply(Event::Broadcast(event), jiff::Timestamp::now()).unwrap());
    for copy in [VideoRecord::uploading(id, None, "", jiff::Timestamp::now()), outdated] {
        let late: BlobKey = format!("v/{id}/0/live-1-000010").parse().unwrap();
        let mut video = copy.clone();
        video
            .apply(Event::Recovered(&found([slices(&complete), vec![late]].concat())), jiff::Timestamp::now())
            .unwrap();
        assert_eq!((slices(&video), video.arriving().unwrap().reached().slices), (slices(&complete), 15));
        assert!(!video.is_on_air());

        let mut video = copy;
        video.apply(Event::Recovered(&found(vec![VideoRecord::original_part(id, 0)])), jiff::Timestamp::now()).unwrap();
        assert_eq!((video.state, video.original.len_bytes, video.arriving()), (VideoState::Queued, 7, None));
        assert_eq!(video.published, None);
    }
}
