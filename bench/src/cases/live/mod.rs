//! Measures live streams: the delay of the picture, and the costs of many viewers and of a long broadcast.

mod captions;
mod costs;
mod latency;

use anyhow::Context as _;
use serde_json::{Value, json};
use triton_testkit::{WebService, rtmp_argument};

use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
};

/// The options of the case `live`.
#[derive(Debug, Clone, clap::Args)]
pub(crate) struct LiveOptions {
    /// Duration of each measurement of a broadcast, in seconds. The commits need a multiple of 30
    #[arg(long, default_value_t = 30, value_name = "SECONDS", value_parser = clap::value_parser!(u32).range(1..=600))]
    live_seconds: u32,
    /// Length of the long broadcast, in minutes. It is sent as fast as the service reads it
    #[arg(long, default_value_t = 120, value_name = "MINUTES", value_parser = clap::value_parser!(u32).range(1..=690))]
    live_minutes: u32,
}

pub(super) fn latency(bench: &Bench) -> anyhow::Result<Outcome> {
    Ok(outcome(latency::beside_other_servers(bench)?))
}

pub(super) fn captions(bench: &Bench) -> anyhow::Result<Outcome> {
    Ok(outcome(captions::with_both_models(bench)?))
}

pub(super) fn viewers(bench: &Bench) -> anyhow::Result<Outcome> {
    Ok(outcome(bench.runtime.block_on(costs::commits_of_viewers(bench))?))
}

pub(super) fn length(bench: &Bench) -> anyhow::Result<Outcome> {
    Ok(outcome(bench.runtime.block_on(costs::late_and_early(bench))?))
}

/// The id of each goal, and its value.
type Figures = Vec<(&'static str, f64)>;

fn outcome(figures: Figures) -> Outcome {
    let findings = figures.into_iter().map(|(goal, value)| Finding { goal, value: Spread::of([value]) }).collect();
    Outcome { findings, ..Outcome::default() }
}

/// A service with one public stream.
struct Room {
    web: WebService,
    /// The stream's address in the API.
    stream_url: String,
    /// The address for senders, with the key.
    rtmp_url: String,
}

impl Room {
    async fn open(arguments: &[&str]) -> anyhow::Result<Self> {
        let web = WebService::start_with_default_preset(&[&[rtmp_argument().as_str()], arguments].concat()).await;
        let streams = format!("{}/api/v1/streams", web.origin);
        let request = reqwest::Client::new().post(&streams).json(&json!({"title": "Hall", "visibility": "public"}));
        let stream: Value = request.send().await?.error_for_status()?.json().await?;
        let text = |field: &str| stream[field].as_str().with_context(|| format!("the stream has no {field}"));
        let (stream_url, rtmp_url) =
            (format!("{streams}/{}", text("id")?), [text("rtmp_url")?, text("key")?].join("/"));
        Ok(Self { web, stream_url, rtmp_url })
    }

    async fn change(&self, patch: &Value) -> anyhow::Result<()> {
        reqwest::Client::new().patch(&self.stream_url).json(patch).send().await?.error_for_status()?;
        Ok(())
    }
}
