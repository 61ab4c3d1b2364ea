//! Measures the commits that the reports of 2,000 viewers cause, and checks that every report is counted.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep_until};
use triton_api::{
    VideoId,
    rest::{
        editing::TimeRange,
        statistics::{PlayReport, route},
        video::VideoQuery,
    },
};
use triton_client::{Caller, WebClient};
use triton_testkit::WebService;

use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    library::{self, Library, WITHOUT_FILES},
    spread::Spread,
};

const VIEWERS: u32 = 2_000;
/// The positions at which the page's player reports, in milliseconds.
const POSITIONS_MS: [u64; 6] = [0, 3_000, 23_000, 43_000, 63_000, 80_000];
/// The viewers begin one after the other, within 20 seconds.
const ARRIVAL_GAP: Duration = Duration::from_millis(10);
const CONNECTIONS: usize = 32;
/// Time limit for a start or a stop of the service.
const DEADLINE: Duration = Duration::from_secs(60);

pub(super) fn two_thousand(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(async {
        let (together, missed_together) = watch(1).await?;
        let (apart, missed_apart) = watch(VIEWERS).await?;
        let findings = [
            ("statistics-one-video", together),
            ("statistics-own-videos", apart),
            ("statistics-wrong", f64::from(missed_together + missed_apart)),
        ];
        let findings = findings.map(|(goal, value)| Finding { goal, value: Spread::of([value]) }).into();
        Ok(Outcome { findings, ..Outcome::default() })
    })
}

/// Returns the commits per second while the viewers watch this many videos, and the number of videos with wrong figures.
async fn watch(videos: u32) -> anyhow::Result<(f64, u32)> {
    let mut web = WebService::start(WITHOUT_FILES).await;
    // Twenty lines make a video of 80 seconds.
    Library { videos, lines: 20, ..Library::LARGE }.fill(&web.origin).await?;
    let ids = all_ids(&web).await?;
    ensure!(ids.len() == videos as usize, "the list has {} of {videos} videos", ids.len());
    let client = administrator(&web.origin).await?;
    web.process.restart_with("--trusted-proxy=127.0.0.1");
    web.process.wait_ready(&format!("{}/readyz", web.origin), DEADLINE).await;

    let (before, began) = (library::header(&client).await?.revision, Instant::now());
    send_reports(&web.origin, &ids, began).await?;
    let commits = u32::try_from(library::header(&client).await?.revision - before)?;
    let seconds = began.elapsed().as_secs_f64();

    let stopped = Instant::now();
    ensure!(web.process.terminate(DEADLINE).success(), "the service did not stop cleanly");
    println!("{videos} videos: {commits} commits in {seconds:.0} s, and {:.1?} for the stop", stopped.elapsed());
    web.restart().await;
    let (views, mut wrong) = (u64::from(VIEWERS / videos), 0);
    for id in ids {
        let figures = client.video_statistics(id).await?;
        let has_sums = (figures.views, figures.watched_ms) == (views, views * POSITIONS_MS[POSITIONS_MS.len() - 1]);
        let has_curve = figures.retention.iter().all(|point| point.plays == views);
        wrong += u32::from(!has_sums || !has_curve || figures.retention.is_empty() != (views == 1));
    }
    Ok((f64::from(commits) / seconds, wrong))
}

/// Sends the reports of all viewers in real time, each from an address of its own.
async fn send_reports(origin: &str, ids: &[VideoId], began: Instant) -> anyhow::Result<()> {
    let mut reports = Vec::new();
    for (viewer, id) in (0..VIEWERS).zip(ids.iter().cycle()) {
        for (&start_ms, &end_ms) in POSITIONS_MS.iter().zip(&POSITIONS_MS[1..]) {
            let report = PlayReport { begins_view: start_ms == 0, played: vec![TimeRange { start_ms, end_ms }] };
            reports.push((began + ARRIVAL_GAP * viewer + Duration::from_millis(end_ms), viewer, id, report));
        }
    }
    reports.sort_by_key(|(due, ..)| *due);
    let http = &reqwest::Client::builder().no_proxy().build()?;
    let sent = stream::iter(reports).map(|(due, viewer, id, report)| async move {
        sleep_until(due).await;
        let request = http.post(format!("{origin}{}", route::PLAYED.replace("{id}", &id.to_string())));
        let request = request.header("x-forwarded-for", format!("198.18.{}.{}", viewer / 256, viewer % 256));
        request.json(&report).send().await?.error_for_status().map(drop)
    });
    Ok(sent.buffer_unordered(CONNECTIONS).try_collect().await?)
}

/// Creates the first administrator. Behind a proxy, the service no longer trusts callers from its own machine.
async fn administrator(origin: &str) -> anyhow::Result<WebClient> {
    let post = |path: &str| reqwest::Client::new().post(format!("{origin}/api/v1/{path}"));
    let person = json!({"name": "admin", "password": "correct horse battery"});
    let created = post("setup").json(&person).send().await?.error_for_status()?;
    let cookie = created.headers().get("set-cookie").context("no session")?.to_str()?.split(';').next();
    let new = json!({"name": "bench", "scopes": ["read", "manage", "admin"]});
    let token = post("tokens").header("cookie", cookie.unwrap_or_default()).json(&new).send().await?;
    let token: Value = token.error_for_status()?.json().await?;
    Ok(WebClient::new(Caller::untraced(None)?.with_token(token["secret"].as_str().context("no token")?)?, origin))
}

async fn all_ids(web: &WebService) -> anyhow::Result<Vec<VideoId>> {
    let (mut ids, mut query) = (Vec::new(), VideoQuery { limit: Some(100), ..VideoQuery::default() });
    loop {
        let page = web.client().videos(&query).await?;
        ids.extend(page.items.iter().map(|video| video.id));
        query.cursor = page.next_cursor;
        if query.cursor.is_none() {
            return Ok(ids);
        }
    }
}
