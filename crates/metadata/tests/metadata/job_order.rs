//! Tests the order of jobs if there are more of them than workers.

use jiff::{SignedDuration, Timestamp};
use serde_json::json;
use triton_api::{
    Generation, VideoId,
    rest::{job::JobState, video::VideoState},
};
use triton_media::Plan;
use triton_metadata::{
    journal::{Change, Expect, Journal, RecordKey, SqliteJournal},
    records::{Ability, JobKind, JobRecord, VideoRecord},
    store::{Durability, Store},
};
use triton_testkit::patched;

const FIRST: Generation = Generation::new(1);

/// The queue of an installation, with a worker that has one slot.
struct Queue {
    store: Store,
    journal: SqliteJournal,
    _dir: tempfile::TempDir,
}

fn plan(seconds: u64) -> Plan {
    let start = json!({"ticks": 0, "numerator": 1, "denominator": 1000});
    let video = json!({"index": 0, "codec": "h264", "width": 1280, "height": 720, "frame_rate": "25",
        "frames": 25 * seconds, "start": start, "interlaced": false, "pixel_format": "yuv420p", "colour": "bt709"});
    let audio = json!({"index": 1, "codec": "aac", "channels": 2});
    Plan::new(serde_json::from_value(json!({"demuxer": "mov", "video": video, "audio": [audio]})).unwrap())
}

impl Queue {
    async fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        Self { journal: SqliteJournal::new(store.clone()), store, _dir: dir }
    }

    /// Adds a video of this length, whose jobs wait.
    async fn upload(&self, seconds: u64) -> VideoId {
        self.upload_as(&plan(seconds)).await
    }

    /// Adds a video with the jobs of a plan.
    async fn upload_as(&self, plan: &Plan) -> VideoId {
        let id = VideoId::generate();
        let uploading = VideoRecord::uploading(id, None, "a.mp4");
        let record = patched(&uploading, json!({"state": VideoState::Processing, "generation": FIRST}));
        self.journal.commit(Change::new().put(RecordKey::video(id), Expect::Absent, &record).unwrap()).await.unwrap();
        for batch in JobRecord::of_plan(id, FIRST, plan).chunks(100) {
            let put = |change: Change, job: &JobRecord| {
                change.put(RecordKey::job(id, FIRST, &job.kind.to_string()), Expect::Absent, job).unwrap()
            };
            self.journal.commit(batch.iter().fold(Change::new(), put)).await.unwrap();
        }
        id
    }

    /// Completes the next job. `finalize` makes the video ready.
    async fn run_next(&self) -> (VideoId, JobKind) {
        let runnable = self.store.runnable_jobs(Timestamp::now(), i64::MIN..i64::MAX, &Ability::ALL, 1).await.unwrap();
        let (key, stored) = runnable.into_iter().next().unwrap();
        let mut job = stored.value;
        job.state = JobState::Done;
        let mut change = Change::new().put(key, Expect::At(stored.revision), &job).unwrap();
        if job.kind == JobKind::Finalize {
            let video = self.store.video(job.video_id).await.unwrap().unwrap().value;
            let ready = patched(&video, json!({"state": VideoState::Ready}));
            change = change.put(RecordKey::video(job.video_id), Expect::Anything, &ready).unwrap();
        }
        self.journal.commit(change).await.unwrap();
        (job.video_id, job.kind)
    }
}

#[tokio::test]
async fn long_video_does_not_delay_a_short_one() {
    let queue = Queue::new().await;
    let long = queue.upload(3 * 3600).await;
    for _ in 0..20 {
        assert_eq!(queue.run_next().await.0, long);
    }
    let short = queue.upload(60).await;
    let mut jobs_of_short = Vec::new();
    while jobs_of_short.last() != Some(&JobKind::Finalize) {
        let (video, kind) = queue.run_next().await;
        assert_eq!(video, short, "{kind} of the long video ran before the short one was ready");
        jobs_of_short.push(kind);
    }
    let beginning = [JobKind::Chunk { index: 0 }, JobKind::Audio { index: 0 }, JobKind::Chunk { index: 1 }];
    assert_eq!(jobs_of_short[..3], beginning);
    assert_eq!(queue.run_next().await.0, long);
}

#[test]
fn beginning_of_a_video_includes_four_chunks() {
    let jobs = JobRecord::of_plan(VideoId::generate(), FIRST, &plan(600));
    let beginning = jobs.iter().filter(|job| job.priority < JobRecord::BEGINNING_PRIORITY_END);
    assert_eq!(beginning.filter(|job| matches!(job.kind, JobKind::Chunk { .. })).count(), 4);
}

#[tokio::test]
async fn worker_whose_clock_is_behind_starts_new_jobs() {
    let queue = Queue::new().await;
    queue.upload(60).await;
    let behind = Timestamp::now() - SignedDuration::from_mins(5);
    assert_eq!(queue.store.runnable_jobs(behind, i64::MIN..i64::MAX, &Ability::ALL, 1).await.unwrap().len(), 1);
}

#[tokio::test]
async fn all_waiting_videos_become_playable_before_any_is_finished() {
    let queue = Queue::new().await;
    for _ in 0..10 {
        queue.upload(600).await;
    }
    let mut order = Vec::new();
    for _ in 0..20 {
        order.push(queue.run_next().await.1);
    }
    assert!(order[..10].iter().all(|kind| *kind == JobKind::Chunk { index: 0 }), "{order:?}");
    assert!(order[10..].iter().all(|kind| *kind == JobKind::Audio { index: 0 }), "{order:?}");
}

#[tokio::test]
async fn extra_set_runs_after_the_ladders_of_all_videos() {
    let queue = Queue::new().await;
    let with_av1 = queue.upload_as(&plan(60).with_extra()).await;
    let without_av1 = queue.upload(60).await;
    let (mut ladders, mut rest) = (Vec::new(), Vec::new());
    while ladders.iter().filter(|(_, kind)| *kind == JobKind::Finalize).count() < 2 {
        ladders.push(queue.run_next().await);
    }
    assert!(ladders.iter().all(|(_, kind)| kind.rules().is_needed), "{ladders:?}");
    assert!(ladders.contains(&(with_av1, JobKind::Finalize)) && ladders.contains(&(without_av1, JobKind::Finalize)));
    while rest.last() != Some(&JobKind::FinalizeExtra) {
        let (video, kind) = queue.run_next().await;
        assert_eq!(video, with_av1);
        rest.push(kind);
    }
    let extra = (0..plan(60).grid.chunks.len()).map(|index| JobKind::Extra { index: u32::try_from(index).unwrap() });
    assert_eq!(rest, extra.chain([JobKind::FinalizeExtra]).collect::<Vec<_>>());
}

#[tokio::test]
async fn worker_without_av1_skips_the_extra_set_and_keeps_its_inputs() {
    let queue = Queue::new().await;
    let with_av1 = queue.upload_as(&plan(60).with_extra()).await;
    while queue.run_next().await.1 != JobKind::Finalize {}
    let now = Timestamp::now();
    let for_worker =
        async |abilities| queue.store.runnable_jobs(now, i64::MIN..i64::MAX, abilities, 100).await.unwrap().len();
    assert_eq!(
        (for_worker(&[Ability::Speech]).await, for_worker(&[Ability::Av1]).await),
        (0, plan(60).grid.chunks.len())
    );
    let later = now + SignedDuration::from_hours(1);
    let idle = async || queue.store.idle_jobs(later, 100).await.unwrap().len();
    assert_eq!(idle().await, 0, "the publication of the extra set needs the results of finished jobs");
    while queue.run_next().await != (with_av1, JobKind::FinalizeExtra) {}
    assert_eq!(idle().await, queue.store.jobs_of(with_av1, FIRST).await.unwrap().len());
}
