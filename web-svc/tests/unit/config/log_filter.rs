//! Unit tests of `config::log_filter`.

use clap::Parser as _;
use serde_json::Value;
use triton_http::monitoring::telemetry;
use web_svc::config::{
    Config,
    log_filter::{target_of, with_modules},
};

/// The level of the last directive that names exactly this module.
fn level(filter: &str, module: &str) -> Option<String> {
    let start = format!("web_svc::{module}=");
    with_modules(filter).split(',').rev().find_map(|directive| directive.strip_prefix(&start).map(str::to_owned))
}

#[test]
fn lines_name_their_feature_in_any_layer() {
    let log = tempfile::NamedTempFile::new().unwrap();
    let filter = "warn,web_svc::jobs=debug,web_svc::ingest::live::audience=info,web_svc::http=off";
    let config = Config::parse_from(["web-svc", "--log", filter, "--log-format", "json"]);
    telemetry::init_to_file(&config.log_args(), log.reopen().unwrap()).unwrap();

    tracing::debug!(target: "web_svc::ingest::jobs::worker", "names web_svc::ingest::jobs::worker");
    tracing::debug!(target: "web_svc::operation::jobs::worker", "moved");
    tracing::debug!(target: "web_svc::ingest::uploads", "hidden");
    tracing::info!(target: "web_svc::library::live::audience", "moved");
    tracing::warn!(target: "web_svc::library::videos::routes::video_events", "hidden");
    tracing::warn!(target: "web_svc::operation::https", "similar");
    tracing::warn!(target: "audit", "other");

    let text = std::fs::read_to_string(log.path()).unwrap();
    let lines = text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let lines: Vec<_> = lines.map(|line| format!("{} {}", line["target"], line["message"]).replace('"', "")).collect();
    assert_eq!(
        lines,
        [
            "web_svc::jobs names web_svc::ingest::jobs::worker",
            "web_svc::jobs moved",
            "web_svc::live moved",
            "web_svc::https similar",
            "audit other"
        ]
    );
}

#[test]
fn code_outside_of_the_features_has_the_target_of_its_top_folder() {
    assert_eq!(target_of("web_svc::service::recover::report").unwrap(), "web_svc::service");
    assert_eq!(target_of("web_svc"), None);
}

#[test]
fn directive_keeps_its_span() {
    assert!(with_modules("web_svc::live::run[run]=trace").contains("web_svc::ingest::live::run[run]=trace"));
}

#[test]
fn more_specific_target_counts_in_any_order() {
    assert_eq!(level("web_svc::transfer::backup=debug,web_svc::transfer=warn", "operation::backup").unwrap(), "debug");
    assert_eq!(level("web_svc::ingest::jobs=off,web_svc::jobs=debug", "ingest::jobs").unwrap(), "off");
}

#[test]
fn other_filters_stay_as_they_are() {
    for filter in ["", "info", "web_svc=debug", "audit=info", "web_svc::=,,"] {
        assert_eq!(with_modules(filter), filter);
    }
}

#[test]
fn divided_module_means_all_its_parts() {
    for part in ["operation::transfer", "operation::backup", "service::move_storage", "service::recover"] {
        assert_eq!(level("web_svc::transfer=debug", part).unwrap(), "debug");
    }
    assert_eq!(level("web_svc::transfer::recover::report=off", "service::recover::report").unwrap(), "off");
}

#[test]
fn every_module_of_release_0_3_leads_to_code() {
    let modules = "access collections comments handover http https jobs leader_tasks links live lti machines mail notices \
                   outbox personal_data playback site speech statistics streams transfer upkeep uploads videos webhooks \
                   year_end";
    let source = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let exists = |target: &str| {
        let path = source.join(target.trim_start_matches("web_svc::").replace("::", "/"));
        path.is_dir() || path.with_extension("rs").is_file()
    };
    for module in modules.split_whitespace() {
        assert!(with_modules(&format!("web_svc::{module}")).split(',').any(exists), "{module}");
    }
}
