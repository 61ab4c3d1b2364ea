//! Measures searches and lists in a library with ten thousand videos and a million spoken lines.

use std::time::{Duration, Instant};

use anyhow::ensure;
use reqwest::Client;
use serde_json::Value;
use tokio::time::sleep;
use triton_testkit::WebService;

use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    library::{Library, WITHOUT_FILES, speech},
    spread::Spread,
};

/// The number of searches, and the maximum number of lines that each of them finds.
const SEARCHES: usize = 1000;
const MATCHES_MAX: usize = 1000;
/// The longest time until everything is indexed.
const INDEX_DEADLINE: Duration = Duration::from_secs(3600);

pub(super) fn million_lines(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(async {
        let web = WebService::start(WITHOUT_FILES).await;
        let library = Library::LARGE;
        fill_and_index(&web, library).await?;
        measure(&web.origin, library).await
    })
}

/// Adds the library, waits for its index, and prints the time and the size.
pub(super) async fn fill_and_index(web: &WebService, library: Library) -> anyhow::Result<()> {
    let began = library.fill(&web.origin).await?;
    loop {
        // The indexer pauses after a change, so the metric is not up to date at once.
        sleep(Duration::from_secs(1)).await;
        if web.text("/metrics").await.contains("\ntriton_captions_unindexed 0") {
            break;
        }
        ensure!(began.elapsed() < INDEX_DEADLINE, "the index is not complete");
    }
    let mib = |name: &str| web.data_dir().join(name).metadata().map(|file| file.len() >> 20);
    let (index_mib, log_mib) = (mib("captions.db")?, mib("captions.db-wal").unwrap_or(0));
    println!("the index takes {:.0?} to build, and has {index_mib} MiB and a log of {log_mib} MiB", began.elapsed());
    Ok(())
}

async fn measure(origin: &str, library: Library) -> anyhow::Result<Outcome> {
    let searches = speech::searches(library.videos, library.lines, SEARCHES, MATCHES_MAX);
    let (client, url) = (Client::new(), format!("{origin}/api/v1/search"));
    let mut found = 0;
    let mut times = Vec::with_capacity(searches.len());
    for words in &searches {
        let began = Instant::now();
        let page = get(&client, &url, words).await?;
        times.push(began.elapsed());
        found += usize::from(page["items"][0]["matches"].as_u64() > Some(0));
    }
    ensure!(found == searches.len(), "{} searches found nothing", searches.len() - found);
    let search = percentiles("searches for two words", times);
    let url = format!("{origin}/api/v1/videos");
    let mut times = Vec::new();
    for _ in 0..SEARCHES / 10 {
        let began = Instant::now();
        get(&client, &url, "").await?;
        times.push(began.elapsed());
    }
    let list = percentiles("lists of the newest videos", times);
    let finding = |goal, ms: f64| Finding { goal, value: Spread::of([ms]) };
    Ok(Outcome { findings: vec![finding("search-p99", search), finding("list-p99", list)], ..Outcome::default() })
}

/// Prints the distribution, and returns the 99th percentile in milliseconds.
pub(super) fn percentiles(what: &str, mut times: Vec<Duration>) -> f64 {
    times.sort_unstable();
    let at = |percent: usize| times[(times.len() * percent / 100).min(times.len() - 1)].as_secs_f64() * 1e3;
    println!("{} {what}: p50 {:.1} ms, p99 {:.1} ms, longest {:.1} ms", times.len(), at(50), at(99), at(100));
    at(99)
}

async fn get(client: &Client, url: &str, words: &str) -> anyhow::Result<Value> {
    Ok(client.get(url).query(&[("q", words)]).send().await?.error_for_status()?.json().await?)
}
