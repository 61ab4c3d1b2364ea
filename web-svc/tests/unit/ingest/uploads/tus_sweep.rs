//! Unit tests of `ingest::uploads::tus::sweep`.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use tokio::time::Instant;
use triton_api::{UnknownFields, VideoId};
use triton_metadata::{journal::Revision, store::Stored};
use triton_records::{UploadKind, UploadRecord, UploadState};
use web_svc::ingest::uploads::tus::{
    sweep::{LastChanges, Step, UNATTENDED_AFTER, step},
    touch::TOUCH_EVERY,
};

fn upload(kind: UploadKind, state: UploadState, offset_bytes: u64, left_s: i64) -> UploadRecord {
    let now = Timestamp::now();
    UploadRecord {
        v: 1,
        id: VideoId::generate(),
        kind,
        state,
        reason: None,
        refusal: None,
        refusal_code: None,
        hand_in_link: None,
        hand_in_token_hash: None,
        len_bytes: 10,
        is_length_deferred: false,
        traceparent: None,
        offset_bytes,
        token: 1,
        tail: None,
        tails: Vec::new(),
        client: None,
        owner: None,
        metadata: String::new(),
        pieces: Vec::new(),
        // Written by a machine whose clock is a day behind.
        touched_at: now - SignedDuration::from_hours(24),
        expires_at: now + SignedDuration::from_secs(left_s),
        rest: UnknownFields::new(),
    }
}

#[test]
fn expired_uploads_end_and_complete_ones_are_finished() {
    use UploadKind::{Final, Partial, Single};
    use UploadState::{Ended, Finished, Open};
    const WEEK_S: i64 = 7 * 24 * 3_600;
    for (kind, state, offset, unchanged_s, left_s, expected) in [
        (Single, Open, 5, 3_600, 1, None),
        (Single, Open, 5, 3_600, 0, Some(Step::End)),
        (Single, Open, 10, 59, 1, None),
        (Single, Open, 10, 60, 1, Some(Step::Finish)),
        (Single, Open, 10, 59, 0, None),
        (Single, Open, 10, 60, 0, Some(Step::Finish)),
        (Single, Open, 10, 60, -WEEK_S, Some(Step::End)),
        (Partial, Open, 10, 60, 1, None),
        (Partial, Open, 10, 60, 0, Some(Step::End)),
        (Final, Open, 5, 60, 1, Some(Step::Finish)),
        (Final, Open, 5, 60, 0, Some(Step::End)),
        (Single, Finished, 10, 60, 1, None),
        (Single, Finished, 10, 60, 0, Some(Step::CleanUp)),
        (Single, Ended, 5, 60, 0, Some(Step::CleanUp)),
    ] {
        let record = upload(kind, state, offset, left_s);
        let step = step(&record, Duration::from_secs(unchanged_s), Timestamp::now());
        assert_eq!(step, expected, "{kind:?} {state:?} {offset} {unchanged_s} {left_s}");
    }
}

#[test]
fn only_silent_recordings_are_finished_without_their_length() {
    use UploadKind::{Partial, Single};
    for (kind, metadata, is_length_deferred, unchanged_s, left_s, expected) in [
        (Single, "recording", true, 299, 1, None),
        (Single, "recording", true, 300, 1, Some(Step::FinishRecording)),
        (Single, "title YQ==,Recording MQ==", true, 300, 1, Some(Step::FinishRecording)),
        (Single, "recording", true, 299, 0, None),
        (Single, "recording", true, 300, 0, Some(Step::FinishRecording)),
        (Single, "recording", false, 300, 1, None),
        (Single, "recordings,title recording", true, 300, 1, None),
        (Partial, "recording", true, 300, 1, None),
    ] {
        let record = upload(kind, UploadState::Open, 5, left_s);
        let record = UploadRecord { metadata: metadata.to_owned(), is_length_deferred, ..record };
        let step = step(&record, Duration::from_secs(unchanged_s), Timestamp::now());
        assert_eq!(step, expected, "{kind:?} {metadata} {is_length_deferred} {unchanged_s} {left_s}");
    }
}

#[test]
fn unchanged_time_starts_when_a_revision_is_first_seen() {
    let record = upload(UploadKind::Single, UploadState::Open, 10, 3_600);
    let (mut last_changes, start) = (LastChanges::default(), Instant::now());
    let mut seen = |revision, after_s| {
        let upload = Stored { value: record.clone(), revision: Revision::new(revision) };
        last_changes.update(&[upload], start + Duration::from_secs(after_s))[0].as_secs()
    };
    assert_eq!([seen(1, 0), seen(1, 59), seen(1, 61)], [0, 59, 61]);
    // The record was updated.
    assert_eq!([seen(2, 62), seen(2, 70)], [0, 8]);
}

#[test]
fn touches_are_frequent_enough() {
    assert!(UNATTENDED_AFTER >= 3 * TOUCH_EVERY);
}
