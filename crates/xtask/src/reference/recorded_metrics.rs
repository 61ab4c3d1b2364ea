//! Tests that `metric_list.rs` has exactly the metrics that the services record, and alerts use no others.
//!
//! The test reads the source, because a running service shows most metrics only after their event has happened.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
};

use triton_http::monitoring::metric_list::GROUPS;

use super::metrics_page::type_name;
use crate::root;

const PREFIXES: [&str; 2] = ["triton_", "http_"];
const TYPES: [&str; 3] = ["counter", "gauge", "histogram"];
/// These crates only test the services.
const TOOLS: [&str; 3] = ["faults", "testkit", "xtask"];

/// The types of each metric by its name. A name that only stands in a constant has none.
type Metrics = BTreeMap<String, BTreeSet<&'static str>>;

#[test]
fn every_metric_of_the_code_is_documented_with_its_type() {
    let documented = documented();
    for (name, types) in in_code() {
        let documented_type = documented.get(&name).unwrap_or_else(|| panic!("add {name} to metric_list.rs"));
        assert!(types.iter().all(|kind| kind == documented_type), "{name} is a {types:?}, not a {documented_type}");
    }
}

#[test]
fn every_documented_metric_is_in_the_code() {
    let in_code = in_code();
    let unknown: Vec<_> = documented().into_keys().filter(|name| !in_code.contains_key(name)).collect();
    assert!(unknown.is_empty(), "metric_list.rs lists metrics that no service records: {unknown:?}");
}

#[test]
fn alert_rules_and_the_dashboard_use_only_documented_metrics() {
    let documented = documented();
    for file in ["deploy/alerts.yml", "deploy/monitoring/dashboard.json"] {
        let text = fs::read_to_string(root().join(file)).unwrap();
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let used: BTreeSet<_> = words.filter(|word| PREFIXES.iter().any(|prefix| word.starts_with(prefix))).collect();
        let is_known = |name: &str| documented.contains_key(name.trim_end_matches("_bucket"));
        let unknown: Vec<_> = used.iter().filter(|name| !is_known(name)).collect();
        assert!(!used.is_empty() && unknown.is_empty(), "{file} uses unknown metrics: {unknown:?}");
    }
}

#[test]
fn descriptions_comments_and_tests_do_not_count_as_metrics() {
    let source = r#"
        const LAG: &str = "triton_lag";
        metrics::counter!(
            "other_total", "node" => node);
        gauge("triton_blobs", 1);
        describe_counter!("triton_described_total", "Never counted.");
        // counter!("triton_commented_total");
        #[cfg(test)]
        mod tests { counter!("triton_tested_total"); }
    "#;
    let mut metrics = Metrics::new();
    collect(source, &mut metrics);
    let found: Vec<_> = metrics.iter().map(|(name, types)| (name.as_str(), types.first().copied())).collect();
    assert_eq!(found, [("other_total", Some("counter")), ("triton_blobs", Some("gauge")), ("triton_lag", None)]);
}

/// The type of each metric in the list.
fn documented() -> BTreeMap<String, &'static str> {
    let mut metrics = BTreeMap::new();
    for metric in GROUPS.iter().flat_map(|group| group.metrics) {
        let earlier = metrics.insert(metric.name.to_owned(), type_name(metric.kind));
        assert!(earlier.is_none(), "{} is listed twice", metric.name);
    }
    metrics
}

fn in_code() -> Metrics {
    let mut pending = entries(&root().join("crates"));
    pending.retain(|path| !TOOLS.iter().any(|tool| path.ends_with(tool)));
    pending.extend(["web-svc/src", "storage-svc/src"].map(|folder| root().join(folder)));
    let mut metrics = Metrics::new();
    while let Some(path) = pending.pop() {
        if path.file_stem().is_some_and(|stem| stem == "tests" || stem == "metric_list") {
            continue;
        }
        if path.is_dir() {
            pending.extend(entries(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            collect(&fs::read_to_string(&path).unwrap(), &mut metrics);
        }
    }
    metrics
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect()
}

/// Finds the first argument of calls such as `counter!`, and all other strings that look like our names.
fn collect(source: &str, metrics: &mut Metrics) {
    let lines = source.lines().map(str::trim).filter(|line| !line.starts_with("//"));
    let code: String = lines.take_while(|line| !line.starts_with("mod tests {")).collect();
    let pieces: Vec<_> = code.split('"').collect();
    for (before, name) in pieces.iter().zip(&pieces[1..]) {
        let is_name = name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_');
        let callee = before.strip_suffix('(').unwrap_or_default().trim_end_matches('!');
        let callee = callee.rsplit(|c: char| !c.is_ascii_alphanumeric() && c != '_').next().unwrap_or_default();
        let kind = TYPES.into_iter().find(|kind| *kind == callee);
        let has_prefix = PREFIXES.iter().any(|prefix| name.starts_with(prefix));
        if is_name && !callee.starts_with("describe_") && (kind.is_some() || has_prefix) {
            metrics.entry((*name).to_owned()).or_default().extend(kind);
        }
    }
}
