//! Tests that the crates depend on each other as ARCHITECTURE.md describes.

use std::process::Command;

use serde_json::Value;

/// Each crate, without the prefix `triton-`, and the crates that it may use outside of its tests.
const ALLOWED: &[(&str, &[&str])] = &[
    ("ids", &[]),
    ("version", &[]),
    ("shared-features", &[]),
    ("speech-core", &[]),
    ("speech", &["speech-core"]),
    ("parakeet", &["speech-core"]),
    ("s3", &[]),
    ("rtmp", &[]),
    ("spreadsheet", &[]),
    ("api", &["ids"]),
    ("client", &["api"]),
    ("placement", &["api"]),
    ("http", &["api"]),
    ("captions", &["api"]),
    ("media-plan", &["api"]),
    ("media", &["api", "captions", "media-plan"]),
    ("admin-cli", &["api", "client", "s3", "spreadsheet", "version"]),
    ("ring", &["api", "client", "http", "placement", "s3"]),
    ("storage-svc", &["api", "client", "http", "placement", "version"]),
    ("records", &["api", "captions", "media-plan"]),
    ("metadata", &["api", "http", "captions", "media-plan", "records"]),
    ("accounts", &["api", "http", "records", "metadata", "spreadsheet"]),
    ("cluster", &["api", "client", "http", "placement", "ring", "s3", "records", "metadata"]),
    (
        "web-svc",
        &[
            "api",
            "client",
            "http",
            "captions",
            "media",
            "ring",
            "rtmp",
            "s3",
            "storage-svc",
            "records",
            "metadata",
            "accounts",
            "cluster",
            "version",
        ],
    ),
    ("testkit", &["api", "client", "placement"]),
    ("faults", &["api", "client", "http", "placement", "ring", "testkit"]),
    (
        "bench",
        &[
            "api",
            "client",
            "placement",
            "captions",
            "media",
            "ring",
            "s3",
            "storage-svc",
            "records",
            "metadata",
            "testkit",
        ],
    ),
    ("xtask", &["admin-cli", "api", "http", "storage-svc", "web-svc"]),
];

#[test]
fn dependencies_point_in_one_direction() {
    let arguments = ["metadata", "--no-deps", "--offline", "--format-version", "1"];
    let output = Command::new(env!("CARGO")).args(arguments).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let metadata: Value = serde_json::from_slice(&output.stdout).unwrap();
    for package in metadata["packages"].as_array().unwrap() {
        let name = short_name(package);
        let Some((_, allowed)) = ALLOWED.iter().find(|(listed, _)| *listed == name) else {
            panic!("add {name} to ALLOWED and to ARCHITECTURE.md");
        };
        for dependency in package["dependencies"].as_array().unwrap() {
            if dependency["path"].is_string() && dependency["kind"] != "dev" {
                let used = short_name(dependency);
                assert!(allowed.contains(&used), "{name} must not depend on {used}: see ARCHITECTURE.md");
            }
        }
    }
}

#[test]
fn records_reach_neither_reqwest_nor_tokio() {
    let arguments = ["tree", "--package", "triton-records", "--edges", "normal", "--prefix", "none", "--offline"];
    let output = Command::new(env!("CARGO")).args(arguments).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8(output.stdout).unwrap();
    let reached: Vec<&str> = tree.lines().filter_map(|line| line.split(' ').next()).collect();
    assert!(reached.contains(&"triton-ids"), "the indirect dependencies are missing:\n{tree}");
    for name in ["reqwest", "tokio"] {
        assert!(!reached.contains(&name), "`cargo tree --package triton-records --invert {name}` shows the way");
    }
}

fn short_name(package: &Value) -> &str {
    package["name"].as_str().unwrap().trim_start_matches("triton-")
}
