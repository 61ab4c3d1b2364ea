//! Timelines of jobs that are created at second 0, as they look at second 100.

use jiff::Timestamp;
use triton_api::{
    Generation, VideoId,
    rest::{job::JobState, video::work_timeline::WorkTimeline},
};

use crate::{Attempt, Event, JobKind, JobRecord, TimelineRecord, VideoRecord};

const CHUNK: JobKind = JobKind::Chunk { index: 0 };
const FIRST: Generation = Generation::new(1);

fn at(second: i64) -> Timestamp {
    Timestamp::from_second(second).unwrap()
}

fn waiting(kind: JobKind) -> JobRecord {
    JobRecord::new(VideoId::generate(), FIRST, kind, 0, at(0))
}

fn done(kind: JobKind, machine: &str, start: i64, seconds: u64) -> JobRecord {
    let attempt = Some(Attempt { token: 1, machine: Some(machine.to_owned()), began_at: at(start) });
    JobRecord { state: JobState::Done, leases: 1, attempt, took_ms: Some(seconds * 1000), ..waiting(kind) }
}

fn empty() -> TimelineRecord {
    TimelineRecord::new(FIRST, None, at(0))
}

fn view(record: &TimelineRecord, jobs: &[JobRecord]) -> WorkTimeline {
    let mut video = VideoRecord::uploading(VideoId::generate(), None, "a.mp4", at(0));
    video.apply(Event::Planned(FIRST), at(0)).unwrap();
    video.apply(Event::Leased(FIRST), at(0)).unwrap();
    record.view(&video, jobs, at(100))
}

fn rows(record: &TimelineRecord, jobs: &[JobRecord]) -> Vec<String> {
    let steps = view(record, jobs).steps.into_iter();
    let rows = steps.map(|step| {
        let [waited, took, worked] = [step.waited_ms, step.took_ms, step.worked_ms].map(|ms| ms / 1000);
        let machine = step.machine.as_deref().unwrap_or("none");
        format!("{} {} on {machine}: waited {waited}, took {took}, worked {worked}", step.jobs, step.kind)
    });
    rows.collect()
}

fn encoded() -> [JobRecord; 4] {
    [done(CHUNK, "a", 30, 5), done(CHUNK, "b", 12, 10), done(CHUNK, "a", 10, 5), done(JobKind::Finalize, "b", 37, 1)]
}

#[test]
fn jobs_become_one_step_for_each_kind_and_machine() {
    let expected = [
        "2 chunk on a: waited 10, took 25, worked 10",
        "1 chunk on b: waited 12, took 10, worked 10",
        "1 finalize on b: waited 2, took 1, worked 1",
    ];
    assert_eq!(rows(&empty(), &encoded()), expected);
}

#[test]
fn video_waits_only_while_none_of_its_jobs_runs() {
    assert_eq!(view(&empty(), &encoded()).waited_ms, Some((10 + 8 + 2) * 1000));
    assert_eq!(view(&empty(), &[done(CHUNK, "a", 10, 5), waiting(CHUNK)]).waited_ms, Some(95_000));
}

#[test]
fn waiting_steps_say_why() {
    let steps = view(&empty(), &[waiting(CHUNK), waiting(CHUNK), waiting(JobKind::Finalize)]).steps;
    let reasons: Vec<_> = steps.iter().map(|step| (step.waited_ms, step.waits_for.as_deref().unwrap())).collect();
    assert_eq!(reasons, [(100_000, "a free transcode slot"), (0, "2 other jobs of this video")]);
}

#[test]
fn kept_steps_look_the_same_while_their_jobs_are_deleted() {
    let mut record = empty();
    for remaining in (0..=4).rev() {
        let jobs = &encoded()[..remaining];
        record.keep_steps(jobs, at(40));
        assert_eq!(rows(&record, jobs), rows(&empty(), &encoded()));
        assert_eq!(view(&record, jobs).waited_ms, Some(20_000));
    }
}

#[test]
fn job_of_an_older_worker_is_not_blamed_on_the_machine_before_it() {
    let timeline = view(&empty(), &[JobRecord { leases: 2, ..done(CHUNK, "a", 10, 5) }]);
    assert_eq!(timeline.steps[0].machine, None);
    assert_eq!(timeline.waited_ms, None);
}

#[test]
fn repeated_error_does_not_displace_another_one() {
    let mut record = empty();
    record.add_failure("chunk", None, "the disk is full", at(1));
    for number in 0..100 {
        record.add_failure("chunk", None, &format!("cannot write the blob {number}"), at(2));
    }
    let failures = view(&record, &[]).failures;
    let counts: Vec<_> = failures.iter().map(|failure| (failure.attempts, failure.error.as_str())).collect();
    assert_eq!(counts, [(1, "the disk is full"), (100, "cannot write the blob 99")]);
}

#[test]
fn many_long_errors_keep_the_record_small() {
    let mut record = empty();
    for number in 0..100 {
        record.add_failure("chunk", None, &format!("{number} {}", "x".repeat(10_000)), at(2));
    }
    assert!(serde_json::to_vec(&record).unwrap().len() < 10_000);
}
