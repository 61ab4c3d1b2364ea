//! Unit tests of `teaching::statistics::counters`.

use jiff::{
    ToSpan as _,
    civil::{Date, date},
};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use serde_json::json;
use triton_api::{VideoId, rest::editing::TimeRange};
use triton_records::{CutsRecord, Deflated, VideoRecord};
use triton_testkit::patched;
use web_svc::teaching::statistics::{Played, counters::Counters};

const TODAY: Date = date(2026, 12, 27);

/// A video of 200 seconds.
fn video() -> VideoRecord {
    let published = json!({"generation": 1, "duration_ms": 200_000, "width": 640, "height": 360, "renditions": [],
        "poster": true, "storyboard": true});
    patched(
        &VideoRecord::uploading(VideoId::generate(), None, "a.mp4", jiff::Timestamp::now()),
        json!({"published": published}),
    )
}

fn view(video: &VideoRecord, start_ms: u64, end_ms: u64, today: Date) -> Counters {
    let ranges_ms = std::iter::once(start_ms..end_ms).collect();
    Counters::of_report(
        video,
        &Played { begins_view: true, ranges_ms, duration_ms: end_ms, fits_curve: true },
        true,
        today,
    )
}

#[test]
fn curve_follows_cuts_and_their_undo() {
    let uncut = video();
    let applied = [(10_000, 12_000), (50_000, 52_000)].map(|(start_ms, end_ms)| TimeRange { start_ms, end_ms });
    let cuts = CutsRecord { applied: applied.into(), uncut: uncut.published.clone(), ..CutsRecord::default() };
    let cut = patched(&uncut, json!({"cuts": cuts}));
    let mut counters = view(&uncut, 0, 11_000, TODAY);
    counters.add(view(&cut, 0, 3_000, TODAY));

    let curve = counters.curve.unwrap();
    assert_eq!(curve.kept(cut.timeline()), [(500, 2), (1_500, 1), (2_500, 1), (3_500, 0)]);
    let undone = curve.kept(uncut.timeline());
    assert_eq!([9, 10, 12, 50].map(|at| undone[at]), [(9_500, 1), (10_500, 2), (12_500, 0), (50_500, 1)]);
}

#[test]
fn new_file_begins_a_new_curve_and_keeps_the_views() {
    let old = video();
    let new = patched(&old, json!({"original": {"upload": VideoId::generate()}}));
    let mut counters = view(&old, 0, 200_000, TODAY).up_to_date(new.file_id(), TODAY);
    assert_eq!(counters.curve, None);
    counters.add(view(&new, 0, 1_000, TODAY));
    // Another web service commits its reports about the old file late.
    counters.add(view(&old, 0, 200_000, TODAY).up_to_date(new.file_id(), TODAY));
    assert_eq!(counters.periods.sums(), (3, 401_000));
    assert_eq!(counters.curve.unwrap().plays[..2], [1, 0]);
}

#[test]
fn record_of_a_video_with_views_on_every_day_stays_small() {
    let (video, mut random, mut counters) = (video(), StdRng::seed_from_u64(1), Counters::default());
    for today in date(2022, 1, 1).series(1.day()).take(5 * 365 - 3) {
        for _ in 0..random.random_range(1..5) {
            let start_ms = random.random_range(0..100_000);
            counters.add(view(&video, start_ms, start_ms + random.random_range(1..100_000), today));
        }
        counters = counters.up_to_date(video.file_id(), today);
    }
    let stored = json!(Deflated(&counters)).to_string();
    assert!(stored.len() < 2560, "{} bytes", stored.len());
    assert_eq!(serde_json::from_str::<Deflated<Counters>>(&stored).unwrap().0, counters);
}
