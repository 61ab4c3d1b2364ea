use serde_json::{Value, json};
use triton_api::ProblemType;

use crate::{run, scripted_server::Server};

pub(crate) const HEALTH: &str = "GET /api/v1/admin/health";

pub(crate) fn health(severity: &str) -> Value {
    let summary = json!({"code": "new", "severity": severity, "values": {}, "text": "It is so.", "advice": "Do this."});
    let advice = json!({"code": "tip", "severity": "advice", "values": {}, "text": "A tip.", "advice": "Or this."});
    let switch_off = json!({"answer": "not-now", "code": "moving", "values": {}, "text": "Videos are moving."});
    json!({
        "summary": summary, "findings": [summary, advice], "version": "9.9.9",
        "machines": [{
            "name": "gym", "runs_website": false, "capacity_bytes": 9, "free_bytes": 5, "nodes": [],
            "switch_off": switch_off,
        }],
        "space": {"used_bytes": 1, "history": []},
        "queue": {"failed": 1, "processing": 2, "waiting": 3, "videos": []},
        "rebalance": {
            "phase": "stable", "epoch": 1, "partitions_done": 0, "partitions_total": 0, "bytes_done": 0,
            "bytes_total": 0, "bytes_per_second": 0, "errors": [], "staged": [],
        },
    })
}

#[tokio::test]
async fn doctor_exits_with_1_only_if_something_needs_an_administrator() {
    for (severity, code) in [("good", 0), ("warning", 1), ("critical", 1), ("of-a-newer-server", 1)] {
        let server = Server::start().await;
        server.on(HEALTH, 200, &health(severity));
        let text = run(&server.url, &["doctor"]).await;
        assert_eq!(text.code, code, "{severity}: {}", text.stderr);
        for part in ["It is so.", "Do this.", "A tip.", "not now: Videos are moving.", "3 waiting", "9.9.9"] {
            assert_eq!(text.stdout.matches(part).count(), 1, "{part} in {}", text.stdout);
        }
        let json = run(&server.url, &["--json", "doctor"]).await;
        assert_eq!((json.code, &json.json()["summary"]["code"]), (code, &json!("new")));
    }
}

#[tokio::test]
async fn doctor_says_that_a_server_is_too_old() {
    let server = Server::start().await;
    server.on_problem(HEALTH, ProblemType::NotFound, "There is nothing here.");
    let refused = run(&server.url, &["doctor"]).await;
    assert!(refused.code == 1 && refused.stderr.contains("too old"), "{}: {}", refused.code, refused.stderr);
}

#[tokio::test]
async fn doctor_says_once_what_the_cluster_would_survive() {
    let survival = json!({"code": "x", "severity": "good", "values": {}, "text": "One may fail.", "advice": ""});
    for findings in [json!([]), json!([survival])] {
        let mut verdicts = health("good");
        verdicts["survival"] = survival.clone();
        verdicts["findings"] = findings;
        let server = Server::start().await;
        server.on(HEALTH, 200, &verdicts);
        let text = run(&server.url, &["doctor"]).await;
        assert_eq!(text.stdout.matches("One may fail.").count(), 1, "{}", text.stdout);
    }
}
