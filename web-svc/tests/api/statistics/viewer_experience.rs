//! Reports on how well videos play become metrics and a history.

use reqwest::Method;
use serde_json::json;
use triton_api::rest::experience::route::{HISTORY, REPORT};
use triton_testkit::Work;

use crate::support::{
    callers::Caller,
    test_app::{TestApp, service_log},
};

/// The sum of a field over all periods.
async fn total(web: &TestApp, field: &str) -> u64 {
    let history = Caller::anonymous(&web.origin).json(HISTORY).await;
    history["periods"].as_array().unwrap().iter().map(|period| period[field].as_u64().unwrap()).sum()
}

async fn player_series(web: &TestApp) -> Vec<String> {
    let metrics = web.text("/metrics").await;
    metrics.lines().filter_map(|line| line.strip_prefix("triton_player_")).map(str::to_owned).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_client_counts_as_five_viewers_and_adds_no_series() {
    let web = TestApp::start(&["--trusted-proxy=127.0.0.1"]).await;
    let anonymous = Caller::anonymous(&web.origin);
    let at = |host: u32| anonymous.with("viewer", "x-forwarded-for", format!("203.0.113.{host}"));
    web.round(Work::Experience).await;
    let series_count = player_series(&web).await.len();
    for host in 1..=100 {
        let good = json!({"played_ms": 19_500, "height": 800, "start": "played", "start_ms": 400, "newer": 1});
        at(host).send(Method::POST, REPORT, good, 204).await;
        let bad = json!({"live": true, "waited_ms": u32::MAX, "height": host, "start": "failed", "error": "browser"});
        at(200).send(Method::POST, REPORT, bad, 204).await;
    }
    anonymous.send(Method::POST, REPORT, json!({"error": "my own label"}), 422).await;
    anonymous.send(Method::POST, REPORT, json!({"newer": "x".repeat(9000)}), 413).await;
    web.round(Work::Experience).await;

    let series = player_series(&web).await;
    assert_eq!(series.len(), series_count);
    for line in [
        r#"played_seconds_total{kind="video",height="720"} 1950"#,
        r#"starts_total{kind="video",outcome="played"} 100"#,
        r#"start_seconds_bucket{kind="video",le="0.5"} 100"#,
        r#"waited_seconds_total{kind="live"} 100"#,
        r#"starts_total{kind="live",outcome="failed"} 5"#,
        r#"errors_total{kind="live",cause="browser"} 5"#,
    ] {
        assert!(series.iter().any(|one| one == line), "{line} is not in {series:#?}");
    }
    assert!(!service_log().contains("203.0.113."));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn history_adds_up_rounds_and_processes_for_a_day() {
    let mut web = TestApp::start(&[]).await;
    let report = async |web: &TestApp, height: u32, start_ms: u32| {
        // A player in a sandboxed frame has no origin.
        let player = Caller::anonymous(&web.origin).with("player", "origin", "null".to_owned());
        let body =
            json!({"played_ms": 1000, "waited_ms": 10, "height": height, "start": "played", "start_ms": start_ms});
        player.send(Method::POST, REPORT, body, 204).await;
    };
    report(&web, 360, 3000).await;
    assert_eq!(total(&web, "starts").await, 0, "a report is no commit");
    web.restart().await;
    for _ in 0..2 {
        report(&web, 720, 2500).await;
        web.round(Work::Experience).await;
    }
    for (field, sum) in [("played_ms", 3000), ("hd_ms", 2000), ("waited_ms", 30), ("starts", 3), ("slow_starts", 1)] {
        assert_eq!(total(&web, field).await, sum, "{field}");
    }
    web.pass_hours(24);
    report(&web, 720, 0).await;
    web.round(Work::Experience).await;
    assert_eq!(total(&web, "starts").await, 1);
}
