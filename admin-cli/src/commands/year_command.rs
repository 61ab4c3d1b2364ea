//! `tritonctl year`.

use std::{
    fs::File,
    io::{BufReader, Read as _},
    path::{Path, PathBuf},
};

use clap::Subcommand;
use triton_api::rest::year_end::{LeaverFate, YearPerson, YearPlan, YearPreview, YearRun};

use crate::{connection::Session, failure::Failure, output, table};

/// The server accepts no larger request.
const PLAN_BYTES_MAX: u64 = 2 * 1024 * 1024;

#[derive(Debug, Subcommand)]
pub(crate) enum YearCommand {
    /// Print a plan that follows from the names of the groups. Save it in a file, and edit it
    Propose,
    /// Run a plan: leavers go, courses are archived, and groups move up
    ///
    /// A plan runs once. The same command continues an interrupted run, and changes nothing after its end.
    End {
        /// The JSON file with the plan
        plan: PathBuf,
        /// Only check the plan, and show its effects
        #[arg(long)]
        dry_run: bool,
    },
    /// Show the progress of the last run
    Status,
    /// Continue an interrupted run
    Continue,
    /// Drop the remaining steps of an interrupted run
    Cancel,
}

pub(crate) async fn run(session: &Session, command: YearCommand) -> Result<(), Failure> {
    let (client, out) = (&session.client, session.output);
    match command {
        YearCommand::Propose => {
            let plan = serde_json::to_string_pretty(&client.year_end().await?.proposal);
            output::print(&plan.map_err(|error| Failure::Failed(error.to_string()))?)
        }
        YearCommand::End { plan, dry_run: true } => {
            let plan = read(&plan)?;
            let preview = client.preview_year_end(&plan).await?;
            out.show(&preview, |preview| render_preview(&plan, preview))?;
            if preview.problems.is_empty() { Ok(()) } else { Err(Failure::Failed("The plan cannot run.".to_owned())) }
        }
        YearCommand::End { plan, dry_run: false } => out.show(&client.end_year(&read(&plan)?).await?, render_run),
        YearCommand::Status => out.show(&client.year_end().await?.last, |last| {
            last.as_ref().map_or_else(|| "No year has ended yet.".to_owned(), render_run)
        }),
        YearCommand::Continue => out.show(&client.continue_year_end().await?, render_run),
        YearCommand::Cancel => out.show(&client.cancel_year_end().await?, render_run),
    }
}

fn read(path: &Path) -> Result<YearPlan, Failure> {
    let file =
        File::open(path).map_err(|error| Failure::Failed(format!("Cannot read {}: {error}.", path.display())))?;
    serde_json::from_reader(BufReader::new(file.take(PLAN_BYTES_MAX)))
        .map_err(|error| Failure::Usage(format!("{} is not a plan: {error}.", path.display())))
}

fn render_preview(plan: &YearPlan, preview: &YearPreview) -> String {
    let mut rows = table::with_headings(&["GROUP", "CHANGE"]);
    let moves = plan.moves.iter().map(|one| (&one.from, format!("becomes {}", one.to)));
    let leaving = plan.leaving.iter().map(|group| (group, "leaves".to_owned()));
    let losing = plan.end_shares.iter().map(|group| (group, "loses its shares".to_owned()));
    for (group, change) in moves.chain(leaving).chain(losing) {
        table::add(&mut rows, [group.clone(), change]);
    }
    let mut lines = vec![table::render(&rows, "No group changes.").trim_end().to_owned(), String::new()];
    let YearPreview { problems, leavers, staying, videos, collections, ended_shares } = preview;
    if !leavers.is_empty() {
        let fate = if plan.leavers == LeaverFate::Remove { "Remove" } else { "Disable" };
        lines.push(format!("{fate} ({}): {}", leavers.len(), names(leavers)));
        let heir = plan.heir.as_deref().unwrap_or("nobody");
        lines.push(format!("Hand over to {heir}: videos ({videos}), collections ({collections})"));
    }
    if !staying.is_empty() {
        lines.push(format!("Keep their account ({}): {}", staying.len(), names(staying)));
    }
    lines.push(format!("Collections to archive: {}", plan.archive.len()));
    lines.push(format!("Videos, collections and streams that lose a group: {ended_shares}"));
    lines.extend(problems.iter().map(|problem| format!("Problem: {}", problem.detail)));
    lines.join("\n")
}

fn names(people: &[YearPerson]) -> String {
    people.iter().map(|person| person.name.as_str()).collect::<Vec<_>>().join(", ")
}

fn render_run(run: &YearRun) -> String {
    let YearRun { number, steps, steps_done, ended_at, .. } = run;
    match ended_at.map(|at| at.strftime("%F %R UTC").to_string()) {
        Some(at) if steps_done == steps => format!("Plan {number} finished at {at}."),
        Some(at) => format!("Plan {number} was cancelled at {at}, after {steps_done} of {steps} steps."),
        None => format!("Plan {number} has done {steps_done} of {steps} steps. `tritonctl year continue` finishes it."),
    }
}
