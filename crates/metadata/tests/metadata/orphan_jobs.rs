//! Jobs without a video that wants them: never leased, and cleaned up.
use jiff::{SignedDuration, Timestamp};
use serde_json::json;
use triton_api::{
    Generation, UnknownFields, VideoId,
    rest::{job::JobState, video::VideoState},
};
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::{JobKind, JobRecord, RecordKey, VideoRecord};
use triton_testkit::patched;

fn video(state: VideoState, generation: u32) -> VideoRecord {
    let uploading = VideoRecord::uploading(VideoId::generate(), None, "a.mp4", Timestamp::now());
    patched(&uploading, json!({"state": state, "generation": Generation::new(generation)}))
}

fn job(video_id: VideoId, generation: u32) -> JobRecord {
    let now = Timestamp::now() - SignedDuration::from_secs(1);
    JobRecord {
        v: 1,
        video_id,
        generation: Generation::new(generation),
        kind: JobKind::Chunk { index: 0 },
        priority: 0,
        cost_frames: 1,
        work: None,
        took_ms: None,
        line_end: None,
        is_short: false,
        state: JobState::Waiting,
        failures: 0,
        lost_leases: 0,
        leases: 0,
        lease: None,
        attempt: None,
        not_before: now,
        progress: 0.0,
        last_error: None,
        result: None,
        created_at: now,
        rest: UnknownFields::new(),
    }
}

#[tokio::test]
async fn only_jobs_of_the_current_generation_are_leased_and_jobs_without_a_video_are_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
    let journal = SqliteJournal::new(store.clone());
    let current = video(VideoState::Queued, 2);
    let others = [video(VideoState::Failed, 1), video(VideoState::Uploading, 1), video(VideoState::Ready, 1)];
    let mut jobs = vec![job(current.id, 2), job(current.id, 1)];
    jobs.extend(others.iter().map(|video| job(video.id, 1)));
    let orphans: Vec<_> = (0..10).map(|_| job(VideoId::generate(), 1)).collect();
    let mut change = Change::new();
    for video in others.iter().chain([&current]) {
        change = change.put_imported(RecordKey::video(video.id), Expect::Absent, video).unwrap();
    }
    for job in jobs.iter().chain(&orphans) {
        let key = RecordKey::job(job.video_id, job.generation, &job.kind.to_string());
        change = change.put(key, Expect::Absent, job).unwrap();
    }
    journal.commit(change).await.unwrap();
    let runnable = store.runnable_jobs(Timestamp::now(), i64::MIN..i64::MAX, &[], 8).await.unwrap();
    let leased: Vec<_> = runnable.iter().map(|(_, job)| (job.value.video_id, job.value.generation.get())).collect();
    assert_eq!(leased, [(current.id, 2)]);
    let idle = store.idle_jobs(Timestamp::now() - SignedDuration::from_hours(1), 100).await.unwrap();
    assert_eq!(idle.len(), orphans.len());
}
