//! Tests the order of jobs if there are more of them than workers.

use jiff::{SignedDuration, Timestamp};
use serde_json::json;
use triton_api::{
    Generation, UserId, VideoId,
    rest::{job::JobState, video::VideoState},
};
use triton_media_plan::Plan;
use triton_metadata::{
    journal::{Change, Expect, Journal, SqliteJournal},
    store::{Durability, RunnableWork, Store},
};
use triton_records::{Ability, JobKind, JobRecord, Line, RecordKey, VideoRecord};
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

    /// Adds a video of a new owner, with the jobs of a plan.
    async fn upload_as(&self, plan: &Plan) -> VideoId {
        self.add(UserId::generate(), plan, false).await
    }

    async fn add(&self, owner: UserId, plan: &Plan, is_bulk: bool) -> VideoId {
        let id = VideoId::generate();
        let uploading = VideoRecord::uploading(id, Some(owner), "a.mp4", Timestamp::now());
        let record = patched(&uploading, json!({"state": VideoState::Processing, "generation": FIRST}));
        self.journal
            .commit(Change::new().put_imported(RecordKey::video(id), Expect::Absent, &record).unwrap())
            .await
            .unwrap();
        let mut jobs = JobRecord::of_plan(id, FIRST, plan, Timestamp::now());
        self.store.queue_place(&record, Line::of(plan, is_bulk)).await.unwrap().assign(plan, &mut jobs);
        for batch in jobs.chunks(100) {
            let put = |change: Change, job: &JobRecord| {
                change.put(RecordKey::job(id, FIRST, &job.kind.to_string()), Expect::Absent, job).unwrap()
            };
            self.journal.commit(batch.iter().fold(Change::new(), put)).await.unwrap();
        }
        id
    }

    /// Works until a video is ready, and returns the videos of the chunks on the way.
    async fn chunks_until_ready(&self, id: VideoId) -> Vec<VideoId> {
        let mut videos = Vec::new();
        loop {
            match self.run_next().await {
                (video, JobKind::Finalize) if video == id => return videos,
                (video, JobKind::Chunk { .. }) => videos.push(video),
                _ => {}
            }
        }
    }

    /// Completes the next job. `finalize` makes the video ready.
    async fn run_next(&self) -> (VideoId, JobKind) {
        let runnable = self.store.runnable_jobs(Timestamp::now(), i64::MIN..i64::MAX, &Ability::ALL, 1).await.unwrap();
        let (key, stored) = runnable.into_iter().next().unwrap();
        let mut job = stored.value;
        job.state = JobState::Done;
        // A frame takes 40 ms, so the worker encodes in real time.
        job.took_ms = Some(job.cost_frames * 40);
        let mut change = Change::new().put(key, Expect::At(stored.revision), &job).unwrap();
        if job.kind == JobKind::Finalize {
            let video = self.store.video(job.video_id).await.unwrap().unwrap().value;
            let ready = patched(&video, json!({"state": VideoState::Ready}));
            change = change.put_imported(RecordKey::video(job.video_id), Expect::Anything, &ready).unwrap();
        }
        self.journal.commit(change).await.unwrap();
        (job.video_id, job.kind)
    }
}

#[tokio::test]
async fn owners_take_turns() {
    let queue = Queue::new().await;
    let long = queue.upload(3 * 3600).await;
    for _ in 0..20 {
        assert_eq!(queue.run_next().await.0, long);
    }
    let lesson = queue.upload(320).await;
    let videos = queue.chunks_until_ready(lesson).await;
    assert_eq!(videos[..4], [lesson; 4]);
    assert_eq!(videos.iter().filter(|video| **video == long).count(), 10, "320 s of it, in chunks of 32");
}

#[tokio::test]
async fn videos_of_one_owner_finish_one_after_the_other() {
    let queue = Queue::new().await;
    let owner = UserId::generate();
    let mut ids = Vec::new();
    for seconds in [200, 60, 100] {
        ids.push(queue.add(owner, &plan(seconds).with_early(), false).await);
    }
    for id in ids {
        assert!(queue.chunks_until_ready(id).await.iter().all(|video| *video == id));
    }
}

#[tokio::test]
async fn shortest_video_does_not_wait_for_a_long_one_of_its_owner() {
    let queue = Queue::new().await;
    let owner = UserId::generate();
    queue.add(owner, &plan(3600), false).await;
    let short = queue.add(owner, &plan(5), false).await;
    assert_eq!(queue.chunks_until_ready(short).await.len(), 4, "the first two chunks of both");
}

#[tokio::test]
async fn import_gives_way_to_an_upload_of_the_same_owner() {
    let queue = Queue::new().await;
    let owner = UserId::generate();
    let imported = queue.add(owner, &plan(60).with_early(), true).await;
    let lesson = queue.add(owner, &plan(200).with_early(), false).await;
    assert!(!queue.chunks_until_ready(lesson).await.contains(&imported));
    assert_eq!(queue.run_next().await.0, imported);
}

#[tokio::test]
async fn time_of_a_video_includes_the_work_before_it() {
    let queue = Queue::new().await;
    let imported = queue.add(UserId::generate(), &plan(630), true).await;
    let lesson = queue.upload(300).await;
    assert!(queue.store.slot_times().await.unwrap().is_empty());
    while queue.run_next().await.1 != (JobKind::Chunk { index: 3 }) {}
    let times = queue.store.slot_times().await.unwrap();
    assert_eq!([lesson, imported].map(|id| times[&id].as_secs() / 10), [27, 90]);
}

#[test]
fn beginning_of_a_video_includes_four_chunks() {
    let jobs = JobRecord::of_plan(VideoId::generate(), FIRST, &plan(600), Timestamp::now());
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

#[tokio::test]
async fn runnable_work_follows_the_speed_of_the_workers() {
    let queue = Queue::new().await;
    let work_seconds = async || queue.store.runnable_work(Timestamp::now(), &[]).await.unwrap().work_seconds;
    let first = queue.upload(20).await;
    assert!(work_seconds().await > 20.0, "an autoscaler has to start the first worker");
    queue.chunks_until_ready(first).await;
    assert!(work_seconds().await <= 0.0);
    queue.upload(600).await;
    let seconds = work_seconds().await;
    assert!((590.0..620.0).contains(&seconds), "the worker encodes in real time, but the estimate is {seconds}");
}

#[tokio::test]
async fn jobs_that_cannot_run_are_no_runnable_work() {
    let queue = Queue::new().await;
    let id = queue.upload(20).await;
    let now = Timestamp::now();
    let pause_end = now + SignedDuration::from_hours(1);
    let mut jobs =
        vec![JobRecord::new(id, FIRST, JobKind::Extra { index: 0 }, JobRecord::EXTRA_PRIORITY, Timestamp::now())];
    let planned = JobRecord::of_plan(id, FIRST, &plan(20), Timestamp::now())
        .into_iter()
        .filter(|job| job.kind != JobKind::Finalize);
    jobs.extend(planned.map(|job| JobRecord { not_before: pause_end, ..job }));
    let put = |change: Change, job: &JobRecord| change.put(job.key(), Expect::Anything, job).unwrap();
    queue.journal.commit(jobs.iter().fold(Change::new(), put)).await.unwrap();
    assert_eq!(queue.store.runnable_work(now, &[]).await.unwrap(), RunnableWork::default());

    let later = queue.store.runnable_work(pause_end + SignedDuration::from_mins(1), &[Ability::Av1]).await.unwrap();
    assert!((later.oldest_upload_seconds - 60.0).abs() < 0.01 && later.oldest_background_seconds > 3600.0, "{later:?}");
}
