//! The leader's task that publishes the runnable work, for autoscalers and alerts.

use std::time::{Duration, Instant};

use metrics::gauge;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::rest::transcription::SpeechState;
use triton_http::background::BackgroundWork;
use triton_metadata::store::RunnableWork;
use triton_records::Ability;

use crate::operation::Operations;

/// The pause after a reading is this time, or this many times as long as the reading took, up to the maximum.
const PAUSE_MIN: Duration = Duration::from_secs(10);
const PAUSE_FACTOR: u32 = 50;
const PAUSE_MAX: Duration = Duration::from_secs(60);

/// Keeps the gauges up to date, and clears them when it is dropped at the end of a term.
pub(crate) struct QueueGauges {
    app: Operations,
    pause: Duration,
}

impl QueueGauges {
    pub(crate) fn new(app: Operations) -> Self {
        Self { app, pause: Duration::ZERO }
    }

    /// Sets the values of a web service that does not lead.
    pub(crate) fn clear() {
        publish(&RunnableWork::default());
    }

    /// The abilities of the running processes. More workers would not help with jobs that need another one.
    fn abilities(&self) -> Vec<Ability> {
        let processes = self.app.membership.processes();
        let workers = || processes.iter().filter(|process| process.slots > 0);
        let exists = |ability: &Ability| match ability {
            // Processes do not announce their encoders.
            Ability::Av1 => self.app.pipeline.toolchain().has_av1(),
            Ability::Speech => {
                workers().any(|worker| worker.speech.as_ref().is_some_and(|speech| speech.state == SpeechState::Ready))
            }
            Ability::Slides => workers().any(|worker| worker.reads_slides == Some(true)),
        };
        Ability::ALL.into_iter().filter(exists).collect()
    }
}

impl BackgroundWork for QueueGauges {
    const NAME: &'static str = "measure the queue";

    async fn wait(&mut self) {
        sleep(self.pause).await;
    }

    async fn work(&mut self, _: &CancellationToken) {
        let began = Instant::now();
        match self.app.store.runnable_work(self.app.now(), &self.abilities()).await {
            Ok(work) => publish(&work),
            Err(error) => tracing::warn!(%error, "cannot measure the queue; the next round tries again"),
        }
        self.pause = (began.elapsed() * PAUSE_FACTOR).clamp(PAUSE_MIN, PAUSE_MAX);
    }
}

impl Drop for QueueGauges {
    fn drop(&mut self) {
        Self::clear();
    }
}

fn publish(work: &RunnableWork) {
    gauge!("triton_runnable_work_seconds").set(work.work_seconds);
    for (queue, seconds) in [("uploads", work.oldest_upload_seconds), ("background", work.oldest_background_seconds)] {
        gauge!("triton_oldest_runnable_job_seconds", "queue" => queue).set(seconds);
    }
}
