//! The leader's task that publishes the verdicts as metrics, and keeps the history of the used space.

use std::time::Duration;

use metrics::gauge;
use serde::{Deserialize, Serialize};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::{
    PartitionId, UnknownFields,
    rest::{
        health::{Health, Severity, SpaceSample},
        layout::PARTITIONS,
    },
};
use triton_cluster::Cluster;
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;

use super::{facts, verdicts};
use crate::{messages::notices::warnings, operation::Operations};

const ROUND_INTERVAL: Duration = Duration::from_secs(60);

/// The record of the used space.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct SpaceHistory {
    pub(super) samples: Vec<SpaceSample>,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

/// Judges the installation at intervals. Only the leader runs this.
pub(crate) struct HealthRecorder {
    app: Operations,
    cluster: Cluster,
}

impl HealthRecorder {
    pub(crate) fn new(app: Operations, cluster: Cluster) -> Self {
        Self { app, cluster }
    }

    async fn round(&self) -> Result<(), ApiError> {
        let facts = facts::collect(&self.app, &self.cluster).await?;
        let health = verdicts::judge(&facts);
        publish(&health);
        warnings::update(&self.app, &health.findings).await?;
        // The sample would be too small if no replica of a partition answered.
        let is_whole =
            (0..PARTITIONS).map(PartitionId::new).zip(&facts.survey.partitions).all(|(partition, copies)| {
                facts.survey.layout.current.replicas_of(partition).any(|node| copies.readable_on.contains(&node.id))
            });
        if is_whole && health.space.used_bytes > 0 {
            self.record(SpaceSample { at: facts.now, used_bytes: health.space.used_bytes }).await?;
        }
        Ok(())
    }

    async fn record(&self, sample: SpaceSample) -> Result<(), ApiError> {
        let stored = self.app.store.get::<SpaceHistory>(&RecordKey::space_history()).await?;
        let expect = stored.as_ref().map_or(Expect::Absent, |stored| Expect::At(stored.revision));
        let history = stored.map_or_default(|stored| stored.value);
        if let Some(samples) = verdicts::space::with_sample(&history.samples, sample) {
            let change = Change::new().put(RecordKey::space_history(), expect, &SpaceHistory { samples, ..history })?;
            self.app.journal.commit(change).await?;
        }
        Ok(())
    }
}

impl BackgroundWork for HealthRecorder {
    const NAME: &'static str = "record the health";

    async fn wait(&mut self) {
        sleep(ROUND_INTERVAL).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Some(Err(error)) = stop.run_until_cancelled(Box::pin(self.round())).await {
            tracing::warn!(?error, "cannot record the health of the installation; the next round tries again");
        }
    }
}

#[expect(clippy::cast_precision_loss, reason = "gauges are floating-point numbers")]
fn publish(health: &Health) {
    for (severity, name) in
        [(Severity::Advice, "advice"), (Severity::Warning, "warning"), (Severity::Critical, "critical")]
    {
        let count = health.findings.iter().filter(|finding| finding.severity == severity).count();
        gauge!("triton_findings", "severity" => name).set(count as f64);
    }
    for code in verdicts::SURVIVAL_CODES {
        let holds = health.survival.as_ref().is_some_and(|survival| survival.code == code);
        gauge!("triton_cluster_survival", "verdict" => code).set(u8::from(holds));
    }
    gauge!("triton_space_free_bytes").set(health.space.free_bytes.unwrap_or(0) as f64);
    gauge!("triton_space_days_left").set(health.space.days_left.map_or(-1.0, |days| days as f64));
    let backup_seconds = health.last_backup.as_ref().map_or(0, |backup| backup.taken_at.as_second());
    gauge!("triton_last_backup_timestamp_seconds").set(backup_seconds as f64);
}
