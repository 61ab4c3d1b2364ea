//! The metrics of players. All series exist from the start: a report cannot add one, and alerts see the first increase.

use std::time::Duration;

use metrics::{Counter, Histogram, counter, histogram};
use triton_api::rest::experience::{ExperienceReport, StartOutcome};

/// The lowest height of each class of pictures.
const HEIGHTS: [u32; 6] = [0, 360, 480, 720, 1080, 1440];
/// The labels, in the order of their enums.
const OUTCOMES: [&str; 3] = ["played", "failed", "abandoned"];
const CAUSES: [&str; 2] = ["network", "browser"];

pub(super) struct PlayerMetrics {
    video: Series,
    live: Series,
}

struct Series {
    played: [Seconds; HEIGHTS.len()],
    waited: Seconds,
    starts: [Counter; OUTCOMES.len()],
    start_time: Histogram,
    errors: [Counter; CAUSES.len()],
}

/// Counters take only whole numbers, but short waits have to add up.
struct Seconds {
    counter: Counter,
    rest_ms: u64,
}

impl PlayerMetrics {
    pub(super) fn new() -> Self {
        // A series created before the recorder is installed would never count anything.
        triton_http::monitoring::metrics::init();
        Self { video: Series::new("video"), live: Series::new("live") }
    }

    pub(super) fn add(&mut self, report: &ExperienceReport) {
        let series = if report.live { &mut self.live } else { &mut self.video };
        let class = HEIGHTS.iter().rposition(|lowest| *lowest <= report.height).unwrap_or(0);
        series.played[class].add(report.played_ms);
        series.waited.add(report.waited_ms);
        if let Some(outcome) = report.start {
            series.starts[outcome as usize].increment(1);
        }
        if report.start == Some(StartOutcome::Played) {
            series.start_time.record(Duration::from_millis(report.start_ms.into()));
        }
        if let Some(cause) = report.error {
            series.errors[cause as usize].increment(1);
        }
    }
}

impl Series {
    fn new(kind: &'static str) -> Self {
        let seconds = |counter| Seconds { counter, rest_ms: 0 };
        Self {
            played: HEIGHTS.map(|height| {
                seconds(counter!("triton_player_played_seconds_total", "kind" => kind, "height" => height.to_string()))
            }),
            waited: seconds(counter!("triton_player_waited_seconds_total", "kind" => kind)),
            starts: OUTCOMES
                .map(|outcome| counter!("triton_player_starts_total", "kind" => kind, "outcome" => outcome)),
            start_time: histogram!("triton_player_start_seconds", "kind" => kind),
            errors: CAUSES.map(|cause| counter!("triton_player_errors_total", "kind" => kind, "cause" => cause)),
        }
    }
}

impl Seconds {
    fn add(&mut self, time_ms: u32) {
        self.rest_ms += u64::from(time_ms);
        self.counter.increment(self.rest_ms / 1000);
        self.rest_ms %= 1000;
    }
}
