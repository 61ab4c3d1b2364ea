//! Unit tests of `ingest::jobs::slots`.

use tokio_util::sync::CancellationToken;
use triton_media::{EarlyPiece, EarlyTrack};
use triton_records::{JobKind, JobRecord, Piece};
use web_svc::ingest::jobs::slots::{BULK_PAUSE_MIN, Running, Standing};

/// The priority end of a worker with two slots that runs these jobs.
fn priority_end(jobs: &[JobKind]) -> Option<i64> {
    let mut running = Running::default();
    for job in jobs {
        running.start(*job, Standing::Regular, CancellationToken::new(), std::future::pending());
    }
    running.priority_end(2)
}

#[tokio::test]
async fn beginning_of_a_video_has_extra_slots_and_delays_other_jobs() {
    let [first, second, later] = [0, 1, 9].map(|index| JobKind::Chunk { index });
    let urgent = Some(JobRecord::URGENT_PRIORITY_END);
    assert_eq!((priority_end(&[later]), priority_end(&[first])), (Some(i64::MAX), urgent));
    assert_eq!(priority_end(&[later; 2]), Some(JobRecord::BEGINNING_PRIORITY_END));
    assert_eq!((priority_end(&[later, second]), priority_end(&[later; 3])), (urgent, urgent));
    assert_eq!(priority_end(&[later; 4]), None);
    assert_eq!(Running::default().priority_end(0), None);
}

#[tokio::test]
async fn speech_takes_only_free_slots_and_yields_to_any_job_that_a_video_needs() {
    let speech = JobKind::Speech(Piece { run: 1, index: 0, start_ms: 0, end_ms: None });
    assert_eq!(
        (priority_end(&[speech]), priority_end(&[speech; 2])),
        (Some(i64::MAX), Some(JobRecord::OPTIONAL_PRIORITY))
    );
    let (mut running, cancel) = (Running::default(), CancellationToken::new());
    running.start(speech, Standing::Regular, cancel.clone(), std::future::pending());
    running.start(JobKind::Extra { index: 0 }, Standing::Regular, CancellationToken::new(), std::future::pending());
    assert!(!cancel.is_cancelled());
    running.start(JobKind::Chunk { index: 9 }, Standing::Regular, CancellationToken::new(), std::future::pending());
    assert!(cancel.is_cancelled());
}

#[tokio::test]
async fn long_recordings_of_sound_leave_the_slots_to_other_jobs() {
    let (audio, chunk) = (JobKind::Audio { index: 0 }, JobKind::Chunk { index: 9 });
    assert_eq!(priority_end(&[[audio; 8].as_slice(), &[chunk]].concat()), Some(i64::MAX));
    assert_eq!(priority_end(&[audio; 12]), None);
}

#[tokio::test]
async fn viewers_and_new_videos_cannot_take_the_slots_of_each_other_or_of_ladders() {
    let may_start = |first, jobs| {
        let early = JobKind::Early(EarlyPiece { track: EarlyTrack::Video, first, count: 1 });
        let mut running = Running::default();
        for _ in 0..jobs {
            running.start(early, Standing::Regular, CancellationToken::new(), std::future::pending());
        }
        assert_eq!(running.priority_end(2), Some(i64::MAX));
        [JobRecord::VIEWER_PRIORITY, JobRecord::HEAD_PRIORITY].map(|one| running.early_priorities(2).contains(&one))
    };
    assert_eq!([may_start(9, 4), may_start(9, 5)], [[true, true], [false, true]]);
    assert_eq!([may_start(1, 2), may_start(1, 3)], [[true, true], [true, false]]);
    assert!(Running::default().early_priorities(0).is_empty());
}

fn start_chunk(running: &mut Running, standing: Standing) -> CancellationToken {
    let cancel = CancellationToken::new();
    running.start(JobKind::Chunk { index: 9 }, standing, cancel.clone(), std::future::pending());
    running.reclaim_slots(2);
    cancel
}

#[tokio::test]
async fn upload_takes_the_slot_of_the_import_that_loses_least() {
    let mut running = Running::default();
    let imports = [Standing::Borrower; 2].map(|standing| start_chunk(&mut running, standing));
    assert_eq!(running.priority_end(2), Some(JobRecord::OPTIONAL_PRIORITY));
    start_chunk(&mut running, Standing::Regular);
    assert_eq!(imports.map(|cancel| cancel.is_cancelled()), [false, true]);
}

#[tokio::test(start_paused = true)]
async fn import_that_gets_no_slot_for_a_minute_gets_one_to_keep() {
    let mut running = Running::default();
    start_chunk(&mut running, Standing::Regular);
    assert!(!running.takes_bulk_turn(2));
    tokio::time::advance(BULK_PAUSE_MIN).await;
    assert!(running.takes_bulk_turn(2));
    let turn = start_chunk(&mut running, Standing::BulkTurn);
    start_chunk(&mut running, Standing::Regular);
    assert!(!turn.is_cancelled());
}
