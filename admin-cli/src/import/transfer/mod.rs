//! Carries out a plan. Every step first looks if it is needed, so that a run can be repeated at any point.

pub mod collections;
mod history;
mod known_files;
mod recordings;
mod scopes;
mod sending;
pub(super) mod table_rows;
mod videos;
pub(super) mod watched_videos;

use std::time::Duration;

use indicatif::ProgressBar;
use triton_api::{ProblemType, rest::account::User};
use triton_client::ClientError;

use self::history::History;
use super::{
    plan::Plan,
    report::{Outcome, Report},
};
use crate::{connection::Session, failure::Failure, progress_bar, retry_budget::RetryBudget, table::plain};

const OLD_SERVER: &str = "An import needs TritonTube 0.6.0 or later on every web service.";
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(15);

struct Transfer<'a> {
    session: &'a Session,
    /// `None` without accounts, and with the cluster secret.
    user: Option<User>,
    /// False if the API token lacks the scope `manage`.
    can_manage: bool,
    is_of_table: bool,
    include_deleted: bool,
    history: History,
    report: &'a mut Report,
    bar: ProgressBar,
}

pub(super) async fn run(
    session: &Session,
    plan: &Plan,
    include_deleted: bool,
    report: &mut Report,
) -> Result<(), Failure> {
    let total_bytes = plan.videos.iter().map(|video| video.file.len_bytes).sum();
    let mut transfer = Transfer { include_deleted, ..Transfer::open(session, total_bytes, report).await? };
    let result = transfer.run(plan, &(0..plan.videos.len()).collect::<Vec<_>>()).await;
    transfer.bar.finish_and_clear();
    result.map(drop)
}

impl<'a> Transfer<'a> {
    async fn open(session: &'a Session, total_bytes: u64, report: &'a mut Report) -> Result<Self, Failure> {
        let caller = session.client.session().await?;
        let user = caller.user.filter(|_| !caller.open);
        let history = History::open(session, user.as_ref(), report.dry_run);
        let bar = progress_bar::transfer(total_bytes, "");
        Ok(Self { session, user, can_manage: true, is_of_table: false, include_deleted: false, history, report, bar })
    }

    /// Imports the videos of the plan with these indexes. Returns those for which a step was refused.
    async fn run(&mut self, plan: &Plan, indexes: &[usize]) -> Result<Vec<usize>, Failure> {
        let needs_manage = plan.playlists.iter().any(|playlist| !playlist.videos.is_empty())
            || plan.videos.iter().any(|video| video.downloads_off || !video.captions.is_empty());
        self.check_scopes(needs_manage).await?;
        let mut arrivals: Vec<_> = plan.videos.iter().map(|_| None).collect();
        let mut refused = Vec::new();
        let mut done_bytes = 0;
        for (number, &index) in (1..).zip(indexes) {
            let video = &plan.videos[index];
            let count = format!("{number} of {}", indexes.len());
            self.bar.set_message(count.clone());
            let remarks_before = self.report.remarks.0.len();
            let arrival = self.import_video(video).await?;
            if self.has_errors_since(remarks_before) {
                refused.push(index);
            }
            done_bytes += video.file.len_bytes;
            self.bar.set_position(done_bytes);
            let outcome = match arrival.as_ref().map(|arrival| arrival.outcome) {
                Some(Outcome::New) => "uploaded",
                Some(Outcome::Present) => "already there",
                None => "left out",
            };
            if !self.report.dry_run {
                self.note(&format!("{count} {outcome}: {}", plain(&video.title)));
            }
            arrivals[index] = arrival;
        }
        let remarks_before = self.report.remarks.0.len();
        self.import_playlists(plan, &arrivals).await?;
        Ok(if self.has_errors_since(remarks_before) { indexes.to_vec() } else { refused })
    }

    fn has_errors_since(&self, remarks_before: usize) -> bool {
        self.report.remarks.0[remarks_before..].iter().any(|remark| remark.is_error)
    }

    fn note(&self, text: &str) {
        self.bar.suspend(|| self.session.output.note(text));
    }

    /// Repeats a request during a short outage, and for as long as the server asks to wait.
    async fn patiently<T>(&self, mut request: impl AsyncFnMut() -> Result<T, ClientError>) -> Result<T, StepError> {
        let (mut retries, mut pause) = (RetryBudget::default(), PAUSE_MIN);
        loop {
            match request().await {
                Ok(answer) => return Ok(answer),
                Err(error) if error.problem_type() == Some(ProblemType::TooManyRequests) => {
                    if pause == PAUSE_MIN {
                        self.note(&format!("{error} The import waits, and continues by itself."));
                    }
                    retries.reset();
                }
                Err(ClientError::Problem(problem)) if concerns_one_step(problem.status) => {
                    return Err(StepError::Refused(problem.detail));
                }
                // Proxies have their own limits, and their own pages.
                Err(ClientError::Unexpected { status, .. }) if status.as_u16() == 413 => {
                    return Err(StepError::Refused("It is too large for the proxy in front of the server.".to_owned()));
                }
                Err(error) => retries.spend(error)?,
            }
            tokio::time::sleep(pause).await;
            pause = PAUSE_MAX.min(2 * pause);
        }
    }

    /// Notes a refusal, after which the import continues.
    fn unless_refused<T>(
        &mut self,
        source: impl std::fmt::Display,
        result: Result<T, StepError>,
    ) -> Result<Option<T>, Failure> {
        match result {
            Ok(value) => Ok(Some(value)),
            Err(StepError::Refused(reason)) => {
                self.report.remarks.error(source, reason);
                Ok(None)
            }
            Err(StepError::Fatal(failure)) => Err(failure),
        }
    }
}

/// Returns true if other files may still succeed after this status.
fn concerns_one_step(status: u16) -> bool {
    matches!(status, 400 | 404 | 409 | 410 | 413 | 415 | 422 | 507)
}

#[derive(Debug)]
enum StepError {
    /// This file or playlist cannot be imported, for this reason.
    Refused(String),
    /// The import cannot continue.
    Fatal(Failure),
}

impl From<Failure> for StepError {
    fn from(failure: Failure) -> Self {
        Self::Fatal(failure)
    }
}

impl From<std::io::Error> for StepError {
    fn from(error: std::io::Error) -> Self {
        Self::Refused(format!("Cannot read it: {error}."))
    }
}

/// An older server does not say whose work it is. A guess would take other people's, or upload everything again.
fn is_own(can_own: bool, is_own: Option<bool>) -> Result<bool, Failure> {
    if can_own && is_own.is_none() {
        return Err(Failure::Failed(OLD_SERVER.to_owned()));
    }
    Ok(is_own == Some(true))
}

/// Turns "not found" into `None`.
fn if_found<T>(result: Result<T, ClientError>) -> Result<Option<T>, ClientError> {
    match result {
        Err(error) if error.is_not_found() => Ok(None),
        result => result.map(Some),
    }
}
