//! Lets log filters name a feature without its layer, as in `web_svc::jobs=debug`. Earlier releases had these targets.

use triton_http::monitoring::telemetry::LogArgs;

use super::Config;

const CRATE: &str = "web_svc::";

/// Each layer with its features.
const LAYERS: [(&str, &[&str]); 5] = [
    ("library", &["access", "collections", "links", "playback", "search", "site", "streams", "table_import", "videos"]),
    ("ingest", &["jobs", "live", "speech", "uploads"]),
    ("teaching", &["comments", "lti", "people", "statistics"]),
    ("messages", &["mail", "notices", "outbox", "webhooks"]),
    ("operation", &["backup", "experience", "https", "machines", "transfer", "upkeep"]),
];

/// Further earlier targets, and the modules that have their code. `http` also means the routes of every feature.
const MOVED: [(&str, &str); 12] = [
    ("collections::deletion_day", "operation::upkeep::deletion_days"),
    ("handover", "teaching::people::handover"),
    ("http", "base::http"),
    ("http", "service::router"),
    ("leader_tasks", "service::leader_tasks"),
    ("personal_data::export", "teaching::people::export"),
    ("personal_data::removal", "teaching::people::removal"),
    ("transfer::backup", "operation::backup"),
    ("transfer::move_storage", "service::move_storage"),
    ("transfer::recover", "service::recover"),
    ("videos::caption_indexer", "library::search::caption_indexer"),
    ("year_end", "teaching::people::year_end"),
];

impl Config {
    /// The logging options, with the full targets of the features that the filter names.
    pub fn log_args(&self) -> LogArgs {
        LogArgs { filter: with_full_targets(&self.log.filter), ..self.log.clone() }
    }
}

pub fn with_full_targets(filter: &str) -> String {
    let named = filter.split(',').filter_map(|directive| directive.trim().strip_prefix(CRATE));
    let mut named: Vec<_> = named.map(|one| one.split_at(one.find(['[', '=']).unwrap_or(one.len()))).collect();
    // Of two directives with the same full target, the later one counts. That has to be the more specific one.
    named.sort_by_key(|(target, _)| target.len());
    let mut directives = Vec::new();
    for (target, rest) in named {
        directives.extend(full_targets(target).iter().map(|full| format!("{CRATE}{full}{rest}")));
    }
    directives.push(filter.to_owned());
    directives.join(",")
}

pub fn full_targets(target: &str) -> Vec<String> {
    let mut found = Vec::new();
    for (layer, features) in LAYERS {
        for feature in features {
            if below(feature, target).is_some() {
                found.push(format!("{layer}::{target}"));
            } else if target == "http" {
                found.push(format!("{layer}::{feature}::routes"));
            }
        }
    }
    for (earlier, present) in MOVED {
        if let Some(rest) = below(earlier, target) {
            found.push(format!("{present}{rest}"));
        } else if below(target, earlier).is_some() {
            found.push(present.to_owned());
        }
    }
    found
}

/// The rest of a path that is this module or lies in it.
fn below<'a>(module: &str, path: &'a str) -> Option<&'a str> {
    path.strip_prefix(module).filter(|rest| rest.is_empty() || rest.starts_with("::"))
}
