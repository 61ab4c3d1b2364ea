//! Unit tests of `teaching::statistics::attendance::attendance_record`.

use jiff::Timestamp;
use triton_api::VideoId;
use triton_records::FileNumber;
use web_svc::teaching::statistics::{
    attendance::{
        VIDEOS_MAX,
        attendance_record::{AttendanceRecord, Edition},
    },
    watched::Watched,
};

const ALL_PARTS: u64 = (1 << 50) - 1;

fn report(video: VideoId, version: u32, edition: u32) -> AttendanceRecord {
    AttendanceRecord::of_report(
        Timestamp::UNIX_EPOCH,
        video,
        FileNumber { version, edition },
        Watched { parts: ALL_PARTS, live: None },
        Timestamp::now(),
    )
}

#[test]
fn first_edition_keeps_the_form_that_older_releases_read() {
    let video = VideoId::generate();
    assert_eq!(serde_json::json!(report(video, 2, 1))["parts"][video.to_string()], ALL_PARTS);
}

#[test]
fn full_record_takes_a_new_edition_and_keeps_it_after_a_late_report() {
    let video = VideoId::generate();
    let mut record = report(video, 1, 1);
    for _ in 1..VIDEOS_MAX {
        record.add(&report(VideoId::generate(), 1, 1), Timestamp::now());
    }
    record.add(&report(video, 2, 2), Timestamp::now());
    record.add(&report(video, 1, 1), Timestamp::now());
    assert!(record.has_finished(Edition { video, number: 2 }));
    assert!(record.is_within_limits());
}
