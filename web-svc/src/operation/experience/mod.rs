//! Tells operators how well videos play. The reports of players name no person and no video.
//!
//! `samples` keeps a few reports of each network. Every round adds them to the metrics and to the `history`.

mod history;
mod player_metrics;
pub(crate) mod routes;
pub mod samples;

use std::time::Duration;

use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_http::background::{self, BackgroundWork};

pub(crate) use self::samples::Samples;
use self::{history::OwnHistory, player_metrics::PlayerMetrics};
use crate::operation::Operations;

/// Players report at this interval, too. So one report in a round stands for one viewer.
const ROUND_MS: u32 = 20_000;

/// Records the reports of this process until `stop`, and then the rest.
pub(crate) async fn record_until(app: Operations, stop: CancellationToken) {
    let mut recorder = &mut Recorder { app, metrics: PlayerMetrics::new(), history: OwnHistory::default() };
    background::run(&mut *recorder, stop.clone()).await;
    recorder.work(&stop).await;
}

struct Recorder {
    app: Operations,
    metrics: PlayerMetrics,
    history: OwnHistory,
}

impl BackgroundWork for &mut Recorder {
    const NAME: &'static str = "record the experience";

    async fn wait(&mut self) {
        sleep(Duration::from_millis(ROUND_MS.into())).await;
    }

    async fn work(&mut self, _: &CancellationToken) {
        let now = self.app.now();
        for report in self.app.experience.end_round() {
            self.metrics.add(&report);
            self.history.add(&report, now);
        }
        if let Err(error) = self.history.save(&self.app).await {
            tracing::warn!(%error, "cannot save the experience of viewers; the next round tries again");
        }
    }
}
