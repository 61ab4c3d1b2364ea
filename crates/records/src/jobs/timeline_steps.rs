//! Condenses the jobs of a generation, which can be thousands, into a few steps.

use std::{collections::HashMap, ops::Range, time::Duration};

use jiff::Timestamp;
use triton_api::rest::{job::JobState, video::work_timeline::TimelineStep};

use crate::{JobRecord, JobRules, api_view};

/// The steps of the jobs with these rules.
pub(super) fn steps_of(rules: JobRules, jobs: &[JobRecord], now: Timestamp) -> Vec<TimelineStep> {
    let awaited = jobs.iter().filter(|job| rules.waits_for(job.kind.rules()));
    let free_at = awaited.map(|job| running_time(job, now).end).max().unwrap_or(Timestamp::MIN);
    // Later early pieces are made for viewers, and the video does not wait for them.
    let is_own =
        |job: &&JobRecord| job.kind.rules() == rules && job.kind.early_piece().is_none_or(|piece| piece.first == 1);
    let mut steps = Vec::new();
    let mut first_jobs = HashMap::new();
    for job in jobs.iter().filter(is_own) {
        add(&mut steps, step_of(job, job.created_at.max(free_at), now));
        first_jobs.entry(job.state).or_insert(job);
    }
    for step in &mut steps {
        step.waits_for = first_jobs.get(&step.state).and_then(|job| api_view::waits_for(job, jobs, now));
    }
    steps
}

pub(super) fn step_of(job: &JobRecord, due_at: Timestamp, now: Timestamp) -> TimelineStep {
    let machine = job.last_attempt().and_then(|attempt| attempt.machine.clone());
    TimelineStep { state: job.state, ..done_step(job.kind.label(), machine, due_at, running_time(job, now)) }
}

pub(super) fn done_step(kind: &str, machine: Option<String>, due_at: Timestamp, ran: Range<Timestamp>) -> TimelineStep {
    let took_ms = ms_between(ran.start, ran.end);
    TimelineStep {
        kind: kind.to_owned(),
        state: JobState::Done,
        machine,
        jobs: 1,
        due_at,
        waited_ms: ms_between(due_at, ran.start),
        took_ms,
        worked_ms: took_ms,
        waits_for: None,
    }
}

/// Joins `new` with the step of the same kind and machine, or appends it.
pub(super) fn add(steps: &mut Vec<TimelineStep>, new: TimelineStep) {
    let waits = |step: &TimelineStep| step.state == JobState::Waiting;
    let is_same =
        |step: &TimelineStep| step.kind == new.kind && step.machine == new.machine && waits(step) == waits(&new);
    let Some(step) = steps.iter_mut().find(|step| is_same(step)) else { return steps.push(new) };
    let began_at = start_of(step).min(start_of(&new));
    step.took_ms = ms_between(began_at, end_of(step).max(end_of(&new)));
    step.due_at = step.due_at.min(new.due_at);
    step.waited_ms = ms_between(step.due_at, began_at);
    step.worked_ms = step.worked_ms.saturating_add(new.worked_ms);
    step.jobs = step.jobs.saturating_add(new.jobs);
    if new.state != JobState::Done {
        step.state = new.state;
    }
}

/// The time in which no job that the video needs made progress. It is unknown if an older worker took part.
pub(super) fn idle_ms(jobs: &[JobRecord], now: Timestamp) -> Option<u64> {
    let needed = || jobs.iter().filter(|job| job.kind.rules().is_needed);
    if needed().any(|job| job.state != JobState::Waiting && job.last_attempt().is_none()) {
        return None;
    }
    let mut runs: Vec<_> = needed().map(|job| running_time(job, now)).collect();
    runs.sort_by_key(|run| run.start);
    let mut busy_until = needed().map(|job| job.created_at).min()?;
    let mut idle_ms = 0;
    for run in runs {
        idle_ms += ms_between(busy_until, run.start);
        busy_until = busy_until.max(run.end);
    }
    Some(idle_ms)
}

pub(super) fn running_time(job: &JobRecord, now: Timestamp) -> Range<Timestamp> {
    let began_at = job.last_attempt().map_or(job.created_at, |attempt| attempt.began_at);
    match job.state {
        JobState::Waiting => now..now,
        JobState::Running => began_at..now,
        _ => began_at..later(began_at, job.took_ms.unwrap_or(0)),
    }
}

pub(super) fn start_of(step: &TimelineStep) -> Timestamp {
    later(step.due_at, step.waited_ms)
}

pub(super) fn end_of(step: &TimelineStep) -> Timestamp {
    later(start_of(step), step.took_ms)
}

/// The clocks of machines differ, so `to` may be earlier. The result is 0 then.
pub(super) fn ms_between(from: Timestamp, to: Timestamp) -> u64 {
    (to.as_millisecond() - from.as_millisecond()).try_into().unwrap_or(0)
}

fn later(time: Timestamp, ms: u64) -> Timestamp {
    time.checked_add(Duration::from_millis(ms)).unwrap_or(time)
}
