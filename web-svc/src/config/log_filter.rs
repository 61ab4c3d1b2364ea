//! Log targets name features, such as `web_svc::jobs`. A feature's folder may lie in any layer.

use triton_http::monitoring::telemetry::LogArgs;

use super::Config;

const CRATE: &str = "web_svc::";
const FEATURE_LAYERS: [&str; 5] = ["library", "ingest", "teaching", "messages", "operation"];

/// The targets of release 0.3.0 that name no feature of today. This list is closed.
const FORMER: [(&str, &str); 17] = [
    ("collections::deletion_day", "upkeep::deletion_days"),
    ("handover", "people::handover"),
    ("http", "base::http"),
    ("http", "service::router"),
    ("http", "mail::routes"),
    ("http", "playback::routes"),
    ("http", "site::routes"),
    ("http", "uploads::routes"),
    ("http", "videos::routes"),
    ("leader_tasks", "service::leader_tasks"),
    ("personal_data::export", "people::export"),
    ("personal_data::removal", "people::removal"),
    ("transfer::backup", "backup"),
    ("transfer::move_storage", "service::move_storage"),
    ("transfer::recover", "service::recover"),
    ("videos::caption_indexer", "search::caption_indexer"),
    ("year_end", "people::year_end"),
];

impl Config {
    /// The logging options, which find the modules of a feature, and print its name as their target.
    pub fn log_args(&self) -> LogArgs {
        LogArgs { filter: with_modules(&self.log.filter), target_of: Some(target_of), ..self.log.clone() }
    }
}

/// The feature of a module. Outside of the features, the target is the top folder, such as `web_svc::service`.
pub fn target_of(module: &str) -> Option<String> {
    let name = without_layer(module.strip_prefix(CRATE)?).split("::").next()?;
    Some(format!("{CRATE}{name}"))
}

/// Adds directives for the modules that the filter means, because tracing compares only their paths.
pub fn with_modules(filter: &str) -> String {
    let named = filter.split(',').filter_map(|directive| directive.trim().strip_prefix(CRATE));
    let mut named: Vec<_> = named.map(|one| one.split_at(one.find(['[', '=']).unwrap_or(one.len()))).collect();
    // Of two directives for the same module, the later one counts. That has to be the more specific one.
    named.sort_by_key(|(target, _)| target.len());
    let mut directives = Vec::new();
    for (target, rest) in named {
        directives.extend(modules(target).iter().map(|module| format!("{CRATE}{module}{rest}")));
    }
    directives.push(filter.to_owned());
    directives.join(",")
}

fn modules(target: &str) -> Vec<String> {
    let mut paths = Vec::new();
    // As a prefix, this former target would include `https`. An empty one would include everything.
    if !["http", ""].contains(&without_layer(target)) {
        paths.push(without_layer(target).to_owned());
    }
    for (former, present) in FORMER {
        if let Some(rest) = below(former, target) {
            paths.push(format!("{present}{rest}"));
        } else if below(target, former).is_some() {
            paths.push(present.to_owned());
        }
    }
    let in_layers = paths.iter().flat_map(|path| FEATURE_LAYERS.map(|layer| format!("{layer}::{path}")));
    in_layers.chain(paths.iter().cloned()).collect()
}

fn without_layer(path: &str) -> &str {
    path.split_once("::").filter(|(layer, _)| FEATURE_LAYERS.contains(layer)).map_or(path, |(_, rest)| rest)
}

/// The rest of a path that is this module or lies in it.
fn below<'a>(module: &str, path: &'a str) -> Option<&'a str> {
    path.strip_prefix(module).filter(|rest| rest.is_empty() || rest.starts_with("::"))
}
