//! `tritonctl video timeline`.

use triton_api::{
    VideoId,
    rest::{
        job::JobState,
        video::work_timeline::{TimelineFailure, TimelineStep, WorkTimeline},
    },
};

use crate::{
    connection::Session,
    failure::Failure,
    quantities::{counted, remaining, utc},
    table::{self, enum_name},
};

/// The width of the bars, which stands for the total time.
const BAR_CHARS: u64 = 20;

pub(super) async fn run(session: &Session, id: VideoId) -> Result<(), Failure> {
    session.output.show(&session.client.timeline(id).await?, render)
}

fn render(timeline: &WorkTimeline) -> String {
    let began_at = timeline.steps.iter().map(|step| step.due_at).min();
    let summary = table::fields(&[
        ("Title", timeline.title.clone()),
        ("State", enum_name(&timeline.state)),
        ("Reason", timeline.reason.clone().unwrap_or_default()),
        ("Began", began_at.map_or_default(utc)),
        ("Total", timeline.total_ms.map_or_default(duration)),
        ("Waited", timeline.waited_ms.map_or_default(duration)),
        ("Trace", timeline.trace_id.clone().unwrap_or_default()),
    ]);
    let mut rows = table::with_headings(&["STEP", ">JOBS", "STATE", "~MACHINE", ">WAITED", ">TOOK", ""]);
    for step in &timeline.steps {
        let due_ms = step.due_at.duration_since(began_at.unwrap_or(step.due_at)).as_millis().try_into().unwrap_or(0);
        let cells = [
            step.kind.clone(),
            step.jobs.to_string(),
            enum_name(&step.state),
            step.machine.clone().unwrap_or_default(),
            duration(step.waited_ms),
            if step.state == JobState::Waiting { String::new() } else { duration(step.took_ms) },
            match &step.waits_for {
                Some(reason) => format!("waits for {reason}"),
                None => bar(step, due_ms, timeline.total_ms.unwrap_or(0)),
            },
        ];
        table::add(&mut rows, cells);
    }
    let steps = table::render(&rows, "No steps are recorded. They stay for 7 days, and for 30 days after a failure.");
    [summary, steps].into_iter().chain(timeline.failures.iter().map(failure)).collect::<Vec<_>>().join("\n\n")
}

/// `..---####...`: a step waits, and then runs. Steps after the publication have no bar.
fn bar(step: &TimelineStep, due_ms: u64, total_ms: u64) -> String {
    let start_ms = due_ms.saturating_add(step.waited_ms);
    if start_ms >= total_ms {
        return String::new();
    }
    let column = |ms: u64| ms.saturating_mul(BAR_CHARS) / total_ms;
    let waiting = column(due_ms)..column(start_ms);
    let running = column(start_ms)..=column(start_ms.saturating_add(step.took_ms));
    let sign = |at| match at {
        at if running.contains(&at) => '#',
        at if waiting.contains(&at) => '-',
        _ => '.',
    };
    (0..BAR_CHARS).map(sign).collect()
}

fn failure(failure: &TimelineFailure) -> String {
    let machine = failure.machine.as_deref().unwrap_or("an unknown machine");
    let attempts = counted(failure.attempts as usize, "attempt");
    let heading = format!("{}: {attempts} failed on {machine}, the last at {}", failure.kind, utc(failure.at));
    [heading.as_str()].into_iter().chain(failure.error.lines()).map(table::plain).collect::<Vec<_>>().join("\n  ")
}

fn duration(ms: u64) -> String {
    if ms < 10_000 { format!("{}.{} s", ms / 1000, ms / 100 % 10) } else { remaining(ms / 1000) }
}
