//! Transcribes a whole video with workers that have one core each.

use std::{
    path::Path,
    time::{Duration, Instant},
};

use anyhow::Context as _;
use triton_testkit::{Etcd, StorageNode, WebService};

use super::{DEADLINE, is_done, watch};
use crate::process_usage;

/// The figures count from the moment when the video is ready. Processor time and memory are those of the first worker.
pub(super) struct Transcribed {
    pub(super) duration: Duration,
    pub(super) cpu_time: Duration,
    pub(super) peak_bytes: u64,
    pub(super) words: usize,
}

pub(super) async fn transcribe(model: &str, workers: usize, video: &Path) -> anyhow::Result<Transcribed> {
    let etcd = Etcd::start(1).await;
    let node = StorageNode::start(None).await;
    let metadata = etcd.url();
    let args = ["--metadata", metadata.as_str(), "--transcode-slots", "0", "--speech-model", model];
    let web = WebService::start_on(std::slice::from_ref(&node.url), &args).await;
    let mut running = Vec::with_capacity(workers);
    for core in 0..workers {
        let pin = ["-c".to_owned(), core.to_string()];
        let args = ["--transcode-slots", "1", "--speech-model", model];
        running.push(WebService::worker_with(&metadata, &args, |program| program.under("taskset", pin)).await);
    }
    let pid = running[0].process.pid();
    let cpu_time = || anyhow::Ok(process_usage::cpu_time(pid)? + process_usage::ended_children_cpu_time(pid)?);
    let id = web.upload(video).await.id;
    web.ready(id, DEADLINE).await;
    let (began, cpu_before) = (Instant::now(), cpu_time()?);
    let peak_bytes = watch(&web, id, pid, is_done).await?;
    let (duration, cpu_time) = (began.elapsed(), cpu_time()?.saturating_sub(cpu_before));

    let captions = web.client().captions(id).await?.items;
    let language = &captions.first().context("the video has no captions")?.language;
    let words = web.text(&format!("/media/{id}/captions/{language}.txt")).await.split_whitespace().count();
    Ok(Transcribed { duration, cpu_time, peak_bytes, words })
}
