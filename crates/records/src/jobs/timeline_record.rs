//! The record of a timeline: the trace of a generation, and the facts that have to outlive its jobs.

use std::ops::Range;

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    Generation, UnknownFields, keeps_unknown_fields,
    rest::{
        job::JobState,
        video::{
            VideoState,
            work_timeline::{TimelineFailure, TimelineStep, WorkTimeline},
        },
    },
};

use super::timeline_steps::{add, done_step, end_of, idle_ms, ms_between, running_time, start_of, step_of, steps_of};
use crate::{JobKind, JobRecord, JobRules, VideoRecord};

/// A large import must not fill etcd with the timelines of videos that went well.
const KEPT_WHEN_READY: SignedDuration = SignedDuration::from_hours(7 * 24);
const KEPT_OTHERWISE: SignedDuration = SignedDuration::from_hours(30 * 24);
const FAILURES_MAX: usize = 12;
const ERROR_CHARS_MAX: usize = 600;
/// Errors that begin with the same characters are counted together. Keys and numbers come later.
const COMPARED_CHARS: usize = 20;

/// The work on the latest generation of a video.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct TimelineRecord {
    /// The version of this shape.
    v: u32,
    pub generation: Generation,
    /// The trace that the jobs continue.
    pub traceparent: Option<String>,
    /// The steps that have ended.
    steps: Vec<TimelineStep>,
    failures: Vec<TimelineFailure>,
    /// The time at which the video became ready or failed.
    ended_at: Option<Timestamp>,
    waited_ms: Option<u64>,
    expires_at: Timestamp,
    /// Fields of newer versions.
    #[serde(skip)]
    rest: UnknownFields,
}

keeps_unknown_fields!(TimelineRecord);

impl TimelineRecord {
    pub const UPLOAD: &str = "upload";
    pub const PLAN: &str = "plan";

    pub fn new(generation: Generation, traceparent: Option<String>, now: Timestamp) -> Self {
        Self {
            v: 1,
            generation,
            traceparent,
            steps: Vec::new(),
            failures: Vec::new(),
            ended_at: None,
            waited_ms: None,
            expires_at: now + KEPT_OTHERWISE,
            rest: UnknownFields::new(),
        }
    }

    pub fn has_ended(&self) -> bool {
        self.ended_at.is_some()
    }

    /// Adds the upload or the plan. It has waited since the step before it.
    pub fn add_step(&mut self, kind: &str, machine: Option<String>, ran: Range<Timestamp>) {
        let due_at = self.steps.last().map_or(ran.start, end_of);
        add(&mut self.steps, done_step(kind, machine, due_at, ran));
    }

    /// Adds a job that deletes itself when it has finished, as it was leased.
    pub fn add_finished(&mut self, job: &JobRecord, now: Timestamp) {
        add(&mut self.steps, TimelineStep { state: JobState::Done, ..step_of(job, job.created_at, now) });
        if !self.has_ended() {
            self.expires_at = now + KEPT_WHEN_READY;
        }
    }

    pub fn add_failure(&mut self, kind: &str, machine: Option<String>, error: &str, at: Timestamp) {
        let begins_alike = |other: &str| other.chars().take(COMPARED_CHARS).eq(error.chars().take(COMPARED_CHARS));
        let same =
            self.failures.iter().position(|old| old.kind == kind && old.machine == machine && begins_alike(&old.error));
        let attempts = same.map_or(0, |index| self.failures.remove(index).attempts).saturating_add(1);
        if self.failures.len() >= FAILURES_MAX {
            self.failures.remove(0);
        }
        let error = error.chars().take(ERROR_CHARS_MAX).collect();
        self.failures.push(TimelineFailure { kind: kind.to_owned(), machine, attempts, at, error });
    }

    /// Copies the steps that will not change any more, because their jobs are deleted after a failure, or after a day.
    pub fn keep_steps(&mut self, jobs: &[JobRecord], now: Timestamp) {
        let has_failed = jobs.iter().any(|job| job.state == JobState::Failed);
        let has_ended = |job: &JobRecord| matches!(job.state, JobState::Done | JobState::Failed);
        let ended: Vec<_> = jobs.iter().filter(|job| has_ended(job)).cloned().collect();
        for rules in JobRules::ALL {
            let is_complete = has_failed || jobs.iter().filter(|job| job.kind.rules() == rules).all(has_ended);
            if is_complete && !rules.yields && !self.has_kept(rules) {
                self.steps.extend(steps_of(rules, &ended, now));
            }
        }
        if !self.has_ended() {
            self.ended_at = end_of_work(jobs, now);
            self.waited_ms = idle_ms(jobs, now);
        }
        self.expires_at = now + if has_failed { KEPT_OTHERWISE } else { KEPT_WHEN_READY };
    }

    /// The timeline with the jobs that still exist, and without the trace id.
    pub fn view(&self, video: &VideoRecord, jobs: &[JobRecord], now: Timestamp) -> WorkTimeline {
        let mut steps = self.steps.clone();
        for rules in JobRules::ALL.into_iter().filter(|rules| rules.yields || !self.has_kept(*rules)) {
            for step in steps_of(rules, jobs, now) {
                add(&mut steps, step);
            }
        }
        if video.state == VideoState::Uploading {
            let upload = done_step(Self::UPLOAD, None, video.created_at, video.created_at..now);
            steps.push(TimelineStep { state: JobState::Running, ..upload });
        } else if video.state == VideoState::Queued && jobs.is_empty() {
            let plan = done_step(Self::PLAN, None, steps.last().map_or(now, end_of), now..now);
            let waits_for = Some("its turn among the restored and edited videos".to_owned());
            steps.push(TimelineStep { state: JobState::Waiting, waits_for, ..plan });
        }
        steps.sort_by_key(|step| start_of(step).as_millisecond());
        let is_in_work = !matches!(video.state, VideoState::Ready | VideoState::Failed);
        let until = if is_in_work { Some(now) } else { self.ended_at.or_else(|| end_of_work(jobs, now)) };
        let since = steps.iter().map(|step| step.due_at).min();
        WorkTimeline {
            title: video.title.clone(),
            state: video.state,
            reason: video.reason.clone(),
            trace_id: None,
            total_ms: since.zip(until).map(|(since, until)| ms_between(since, until)),
            waited_ms: if self.has_ended() { self.waited_ms } else { idle_ms(jobs, now) },
            steps,
            failures: self.failures.clone(),
        }
    }

    fn has_kept(&self, rules: JobRules) -> bool {
        self.steps.iter().any(|step| step.kind == rules.label)
    }
}

/// The end of the job that has published the video, or has failed it.
fn end_of_work(jobs: &[JobRecord], now: Timestamp) -> Option<Timestamp> {
    let has_published = |job: &JobRecord| job.kind == JobKind::Finalize && job.state == JobState::Done;
    let last = jobs.iter().find(|job| has_published(job) || job.state == JobState::Failed)?;
    last.last_attempt().map(|_| running_time(last, now).end)
}
